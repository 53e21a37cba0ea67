import { spawnSync } from "node:child_process";
import { expect, it } from "vitest";
import { FAULT_KINDS } from "../src/faults/fault.ts";
import { simulate } from "../src/simulation.ts";
import type { SimulationOptions } from "../src/simulation-report.ts";
import { loseDiskDuringJoin, loseMajority } from "./scenarios/recovery-drill.ts";

/** Each commit has other seeds, and each run of a commit has the same ones. So what failed once fails again. */
const FIRST = Number.parseInt(commit().slice(0, 7), 16);
/** When each of `FEATURES` has had a seed, no further one begins after this time. */
const SECONDS = 60;

/** Seeds take these in turn. Ambushes get fewer operations, because their clients are slow. */
const FEATURES: readonly Partial<SimulationOptions>[] = [
  {},
  { types: true },
  { linearizable: true },
  { sdk: true },
  { watches: true },
  { bookmarks: true, deletes: true, ringChanges: true },
  { bookmarks: true, regions: true, nodes: 3 },
  { expiry: true },
  { sdk: true, linearizable: true, ringChanges: true },
  { ranges: true, deletes: true },
  { ranges: true, ringChanges: true },
  { feed: true, deletes: true, ringChanges: true },
  { upgrades: true },
  { regions: true, nodes: 4, ringChanges: true, deletes: true },
  { regions: true, nodes: 3, linearizable: true, types: true },
  { lifecycle: true, deletes: true, sdk: true },
  { lifecycle: true, linearizable: true, ringChanges: true },
  { deletes: true, types: true },
  { ringChanges: true, linearizable: true, types: true },
  { operations: 200, ambushes: true },
  { operations: 200, ambushes: true, deletes: true },
  { operations: 200, ambushes: true, ringChanges: true, nodes: 7 },
  { ringChanges: true, faults: ["ringForce", "ringReplace", "crash", "reset"] },
  { disasters: true, nodes: 4, operations: 40, ringChanges: true },
  {
    disasters: true,
    nodes: 3,
    operations: 100,
    deletes: true,
    ringChanges: true,
    linearizable: true,
    types: true,
    sdk: true,
    ranges: true,
    feed: true,
    watches: true,
    bookmarks: true,
    expiry: true,
    lifecycle: true,
  },
];

function optionsOf(seed: number): SimulationOptions {
  const features = FEATURES[seed % FEATURES.length];
  return { seed, nodes: 5, operations: 300, faults: FAULT_KINDS, ...features };
}

function commandOf({ seed, nodes, operations, faults, ...features }: SimulationOptions): string {
  const flags = Object.keys(features).map(
    (name) => `--${name.replace(/[A-Z]/g, "-$&").toLowerCase()}`,
  );
  if (faults !== FAULT_KINDS) flags.push(`--faults ${faults.join(",")}`);
  const numbers = `--seed ${seed} --nodes ${nodes} --ops ${operations}`;
  return ["npx coterie simulate", numbers, ...flags].join(" ");
}

function commit(): string {
  const { status, stdout } = spawnSync("git", ["rev-parse", "HEAD"], { encoding: "utf8" });
  return status === 0 ? stdout : "0"; // the sources have no history
}

it(`fresh seeds, from ${FIRST} on, keep what is promised`, async () => {
  const endMs = performance.now() + SECONDS * 1_000;
  for (let seed = FIRST; seed < FIRST + FEATURES.length || performance.now() < endMs; seed++) {
    const options = optionsOf(seed);
    const again = commandOf(options);
    const { violations } = await simulate(options).catch((error) => {
      throw new Error(`${error} (again: ${again})`, { cause: error });
    });
    expect(violations, `again: ${again}`).toEqual([]);
  }
}, 300_000);

it.each([FIRST, FIRST + 1, FIRST + 2])(
  "the recoveries of the manual end, seed %i",
  async (seed) => {
    await loseMajority(seed);
    await loseDiskDuringJoin(seed);
  },
  300_000,
);
