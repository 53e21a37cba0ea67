// Lets Node plant the bug of PLANTED_EDITS in the built modules as a scenario loads them.
import { fileURLToPath } from "node:url";
import usual from "../../../../vitest.config.ts";
import { plant } from "./plant.mjs";

const built = fileURLToPath(new URL("../../dist", import.meta.url));

const edits = JSON.parse(process.env.PLANTED_EDITS ?? "[]").filter(({ module }) =>
  module.endsWith(".ts"),
);

export default {
  // Sources are loaded by vitest, and not by Node.
  plugins: [
    {
      name: "plant",
      enforce: "pre",
      transform: (source, path) => plant(edits, path, { source }).source,
    },
  ],
  test: {
    reporters: [["json", { stdout: true }]],
    server: usual.test.server,
    // Scenarios get the built simulator. Its sources would be compiled again for each bug.
    alias: [{ find: /^\.\.\/\.\.\/src\/(.*)\.ts$/, replacement: `${built}/$1.js` }],
    execArgv: [...usual.test.execArgv, "--import", new URL("./register.mjs", import.meta.url).href],
    testTimeout: 180_000,
    // The usual tests order their files by the durations in this cache.
    cache: false,
    // A module that was transformed with one bug would be used for the next.
    fsModuleCache: false,
  },
};
