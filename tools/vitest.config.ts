import { defineConfig } from "vitest/config";
import { TEST_FLAGS } from "../packages/simulator/test/test-flags.ts";
import { filesOfTier } from "./test-tiers.ts";

// Each of these tests runs a real tool on a copy of the repository.
export default defineConfig({
  test: {
    ...filesOfTier(import.meta.dirname),
    setupFiles: ["measure-cpu.ts"],
    execArgv: [...TEST_FLAGS],
    testTimeout: 60_000,
    hookTimeout: 60_000,
    // Node loads built packages much faster than vitest transforms them.
    server: { deps: { external: [/\/(packages|apps)\/[^/]+\/dist\//] } },
  },
});
