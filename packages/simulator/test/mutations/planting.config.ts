// Runs tests with the bug of PLANTED_EDITS. Vitest plants it in sources, and Node in built modules.
import { dirname, join } from "node:path";
import { defineConfig } from "vitest/config";
import { common } from "../../../../vitest.config.ts";
import { TEST_FLAGS } from "../test-flags.ts";
import { plant } from "./plant.ts";

const simulator = join(import.meta.dirname, "../..");

export default defineConfig({
  plugins: [
    {
      name: "plant",
      enforce: "pre",
      // Scenarios get the built simulator. Its sources would be compiled again for each bug.
      resolveId(specifier, importer = "") {
        const path = join(dirname(importer), specifier);
        if (!specifier.startsWith(".") || !path.startsWith(`${simulator}/src/`)) return undefined;
        return path.replace(`${simulator}/src/`, `${simulator}/dist/`).replace(/ts$/, "js");
      },
      transform: (source, path) => plant(path, () => source),
    },
  ],
  test: {
    reporters: [["json", { stdout: true }]],
    server: common.server,
    execArgv: [...TEST_FLAGS, "--import", new URL("./register.ts", import.meta.url).href],
    tags: [{ name: "long" }],
    testTimeout: 180_000,
    // The usual tests order their files by the durations in this cache.
    cache: false,
    // A module that was transformed with one bug would be used for the next.
    fsModuleCache: false,
  },
});
