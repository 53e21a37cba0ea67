// Which test files `npm test` runs (the tier `quick`), and which `npm run test:full` does. A file is in exactly one.
// Both skip the tests with the tag `long`, which `npm run proof -- long-tests` runs.
import { readdirSync } from "node:fs";
import { join, relative } from "node:path";
import { configDefaults } from "vitest/config";

const root = join(import.meta.dirname, "..");

/** In packages, apps and tools, these files are left to the full tier. The names lack the ending `.test.ts`. */
export const SLOW: Readonly<Record<string, readonly string[]>> = {
  // Explorers, and long runs of random cases.
  "packages/backup": ["test/log"],
  "packages/caspaxos": ["src/explorer", "src/schedule"],
  "packages/client": ["test/attempt-orders", "test/windows"],
  "packages/node": ["test/collection-explorer"],
  "packages/quorum": [
    "src/linearizable/explorer",
    "src/linearizable/floors",
    "src/replicated/never-wrong",
  ],
  "packages/rebalance": ["src/cell-histories", "src/choose-cells", "src/explorer"],
  "packages/data-types": ["src/histories"],
  "packages/hash-ring": ["src/cells", "src/ring"],
  "packages/shard-engine": ["src/indexes/shard-indexes"],
  "packages/versions": ["src/histories"],
  "packages/peer-session": ["src/peer-session.chaos"],
  "packages/swim": ["proof/acceptance"],
  "packages/simulator": [
    "test/availability",
    "test/determinism",
    "test/many-nodes/many-nodes",
    "test/one-bad-node/one-bad-node",
    "test/seeds",
    "test/simulate-seeds",
  ],
  // Thousands of calls, many megabytes, or a profiled process.
  "packages/testing": [
    "src/large-siblings",
    "test/faults",
    "test/long-contexts",
    "test/object-shapes",
    "test/time",
  ],
  "packages/transport-grpc": ["src/codec", "src/compression", "src/receive-window", "src/resets"],
  "apps/gateway": ["test/collections", "test/keys", "test/neighbours", "test/server"],
  // Real files that are damaged or copied, and many threads and processes that are started or killed.
  "packages/storage-sqlite": [
    "src/files/private-files",
    "src/layout/logged-layout",
    "src/open-shards",
    "test/any-damage",
    "test/backup",
    "test/damage",
    "test/damaged-log",
    "test/failed-sync",
    "test/full-disk",
    "test/kill",
    "test/slow-disk",
    "test/space",
    "test/unchanged",
  ],
  "apps/storage-node": ["src/open-data"],
  "apps/cli": [
    "src/cluster/status/outages",
    "src/develop/lab-command",
    "src/develop/simulate/simulate-command",
    "src/import-export/read-records",
    "src/launcher",
  ],
  // Every scene played to its end, and pages in a browser.
  "apps/lab": [
    "src/page/visit",
    "src/world/verdict",
    "src/scenes/answers",
    "test/other-pages",
    "test/page",
    "test/reloads",
  ],
  // Each runs compilers over many files.
  tools: [
    "checks/planted",
    "checks/request-paths",
    "checks/short-way",
    "packing/pack",
    "reference/reference-pages",
    "site/site",
  ],
};

/** Of the simulator's scenarios, only this sample for each feature is in the quick tier. */
export const SCENARIOS: readonly string[] = [
  "backup/linearizable-backup",
  "buckets/new-buckets",
  "cluster/members",
  "cluster/upgrades",
  "collection/minority-of-clocks",
  "feed/feed-in-sdk",
  "hints/failures",
  "indexes/index-definitions",
  "linearizable/linearizable-rounds",
  "overload/hot-key",
  "regions/regions-founding",
  "repair/trees",
  "requests/data-types/typed-keys",
  "requests/last-write-wins",
  "requests/quorums",
  "requests/versions",
  "ring-changes/ring-changes",
  "ring/cell-placement",
  "sdk/sdk-calls",
];

/** In test/, only these are in the quick tier. */
const QUICK = [
  "client/{keys-after-a-ring-change,retries}.test.ts",
  "cluster/command-line/commands.test.ts",
  "proof/**/*.test.ts",
  "releases/released-{exports,flags,routes}.test.ts",
];

/** The slow files of the suite that runs in this folder of the repository. */
function slowFiles(folder: string): string[] {
  const listed = (SLOW[folder] ?? []).map((name) => `${name}.test.ts`);
  if (folder !== "packages/simulator") return listed;
  const sample = SCENARIOS.map((name) => `${name}.test.ts`);
  const others = readdirSync(join(root, folder, "test/scenarios"), {
    recursive: true,
    encoding: "utf8",
  }).filter((file) => file.endsWith(".test.ts") && !sample.includes(file));
  return [...listed, ...others.map((file) => `test/scenarios/${file}`)];
}

interface TierOptions {
  tags: { name: string }[];
  tagsFilter?: string[];
  include?: string[];
  exclude?: string[];
  passWithNoTests?: boolean;
}

/** Options of vitest for the suite in `directory` and the tier in COTERIE_TIER. Without a tier, all tests run. */
export function filesOfTier(directory: string): TierOptions {
  const tier = process.env["COTERIE_TIER"];
  const tags = [{ name: "long" }];
  if (tier === undefined) return { tags };
  // The option `skip` of a tag would not do, because `test.runIf` overrides it.
  const short = { tags, tagsFilter: ["!long"] };
  const folder = relative(root, directory);
  const [usualTier, exceptions] =
    folder === "test" ? ["full", QUICK] : ["quick", slowFiles(folder)];
  if (tier === usualTier) return { ...short, exclude: [...configDefaults.exclude, ...exceptions] };
  return { ...short, include: exceptions, passWithNoTests: true };
}
