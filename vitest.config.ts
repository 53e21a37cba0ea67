// The configuration of all packages and apps. The vitest.config.ts of each one exports it.
import { getPriority, setPriority } from "node:os";
import { basename, join } from "node:path";
import { defineConfig } from "vitest/config";
import { BaseSequencer, type TestSpecification } from "vitest/node";
import { TEST_FLAGS } from "./packages/simulator/test/test-flags.ts";
import { filesOfTier } from "./tools/test-tiers.ts";

// These tests run beside clusters of real processes (tools/bootstrap/test.mjs). On virtual time, they can wait.
if (process.env["COTERIE_TIER"] === "full" && basename(process.cwd()) === "simulator")
  setPriority(Math.min(19, getPriority() + 10));

/** The files that take longest. Those that mostly wait stand between those that need much CPU. */
const LONGEST = [
  "fresh-seeds",
  "seeds",
  "mixed-builds",
  "old-clusters",
  "full-disk",
  "bad-network",
  "host-names",
  "stored-data",
  "growth",
];

/** Runs the longest files of a suite first. Otherwise one of them would run alone at the end. */
class LongestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const place = ({ moduleId }: TestSpecification): number => {
      const index = LONGEST.indexOf(basename(moduleId, ".test.ts"));
      return index < 0 ? LONGEST.length : index;
    };
    return (await super.sort(files)).sort((a, b) => place(a) - place(b));
  }
}

/** The options that test/ has as well. */
export const common = {
  sequence: { sequencer: LongestFirst },
  setupFiles: ["measure-cpu", "seed-properties"].map((name) =>
    join(import.meta.dirname, `tools/${name}.ts`),
  ),
  // Node loads built packages itself. Transformed by Vite, they take several times as long to load, and run slower.
  server: { deps: { external: [/\/(packages|apps)\/[^/]+\/dist\//] } },
};

export default defineConfig({
  test: { ...filesOfTier(process.cwd()), ...common, execArgv: [...TEST_FLAGS] },
});
