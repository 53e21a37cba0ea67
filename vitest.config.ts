// vitest finds this file from each package that has no configuration of its own.
import { getPriority, setPriority } from "node:os";
import { basename, join } from "node:path";
import { defineConfig } from "vitest/config";
import { BaseSequencer, type TestSpecification } from "vitest/node";
import { TEST_FLAGS } from "./packages/simulator/test/test-flags.ts";
import { filesOfTier } from "./tools/test-tiers.ts";

// These tests run beside clusters of real processes (tools/bootstrap/test.mjs). On virtual time, they can wait.
if (process.env["COTERIE_TIER"] === "full" && basename(process.cwd()) === "simulator")
  setPriority(Math.min(19, getPriority() + 10));

/** Runs the longest file of a suite first. Otherwise it would run alone at the end. */
class LongestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const sorted = await super.sort(files);
    const isLongest = ({ moduleId }: TestSpecification): boolean =>
      /\/(fresh-seeds|mixed-builds)\.test\.ts$/.test(moduleId);
    return [...sorted.filter(isLongest), ...sorted.filter((file) => !isLongest(file))];
  }
}

/** The options that test/ has as well. */
export const common = {
  sequence: { sequencer: LongestFirst },
  setupFiles: [join(import.meta.dirname, "tools/seed-properties.ts")],
  // Node loads built packages itself. Transformed by Vite, they take several times as long to load, and run slower.
  server: { deps: { external: [/\/(packages|apps)\/[^/]+\/dist\//] } },
};

export default defineConfig({
  test: { ...filesOfTier(process.cwd()), ...common, execArgv: [...TEST_FLAGS] },
});
