// Which test files `npm test` runs (the tier `quick`), and which `npm run test:full` does. A file is in exactly one.
import { configDefaults } from "vitest/config";

/** In packages, apps and tools, only these are left to the full tier. */
const SLOW = [
  "**/explorer.test.ts",
  // Runs of many seeds.
  "test/{seeds,simulate-seeds}.test.ts",
  "test/many-nodes/*.test.ts",
  // It creates 1,000 linearizable buckets.
  "test/scenarios/advice-limits.test.ts",
  // Planted bugs quote built text, which a rename changes.
  "test/mutations/mutations.test.ts",
  // In a browser.
  "test/{page,other-pages}.test.ts",
  // Real files that are damaged, and processes that are killed or profiled.
  "test/{any-damage,damage,damaged-log,kill,object-shapes,space}.test.ts",
  // Each runs compilers over many files.
  "checks/{planted,deprecated-names}.test.ts",
  "packing/pack.test.ts",
];

/** In test/, only these are in the quick tier. */
const QUICK = [
  "client/*.test.ts",
  "cluster/commands.test.ts",
  "proof/**/*.test.ts",
  "releases/released-{exports,flags,routes}.test.ts",
];

interface Files {
  include?: string[];
  exclude?: string[];
  passWithNoTests?: boolean;
}

/** Options of vitest for the tier in COTERIE_TIER. Without that variable, all files run. */
export function filesOfTier(usualTier: "quick" | "full"): Files {
  const tier = process.env["COTERIE_TIER"];
  if (tier === undefined) return {};
  const exceptions = usualTier === "quick" ? SLOW : QUICK;
  if (tier === usualTier) return { exclude: [...configDefaults.exclude, ...exceptions] };
  return { include: exceptions, passWithNoTests: true };
}
