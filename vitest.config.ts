// vitest finds this file from each package that has no configuration of its own.
import { defineConfig } from "vitest/config";
import { filesOfTier } from "./tools/test-tiers.ts";

export default defineConfig({
  test: {
    ...filesOfTier("quick"),
    // Node loads built packages itself. Transformed by Vite, they take several times as long to load, and run slower.
    server: { deps: { external: [/\/(packages|apps)\/[^/]+\/dist\//] } },
  },
});
