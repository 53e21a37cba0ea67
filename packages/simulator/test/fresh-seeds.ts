import { spawnSync } from "node:child_process";
import { expect } from "vitest";
import { FAULT_KINDS } from "../src/faults/fault.ts";
import { simulate } from "../src/simulation.ts";
import type { SimulationOptions } from "../src/simulation-report.ts";

/** Each commit has other seeds, and each run of a commit has the same ones. So what failed once fails again. */
export const FIRST = Number.parseInt(commit().slice(0, 7), 16);

/** Seeds take these in turn. Ambushes get fewer operations, because their clients are slow. */
export const FEATURES: readonly Partial<SimulationOptions>[] = [
  {},
  { nodes: 3 },
  { types: true },
  { linearizable: true },
  { sdk: true },
  { watches: true, indexes: true, operations: 150 },
  { bookmarks: true, deletes: true, ringChanges: true },
  { bookmarks: true, regions: true, nodes: 3 },
  { expiry: true, backup: true, operations: 150 },
  { sdk: true, linearizable: true, ringChanges: true },
  { ranges: true, deletes: true },
  { ranges: true, ringChanges: true },
  { feed: true, deletes: true, ringChanges: true },
  { consumers: true, ringChanges: true, operations: 150 },
  { numbers: true, ringChanges: true, operations: 150 },
  { numbers: true, regions: true, nodes: 3, operations: 100 },
  { listings: true, deletes: true, ringChanges: true, operations: 150 },
  { listings: true, upgrades: true, operations: 150 },
  { upgrades: true },
  { backup: true, upgrades: true, operations: 150 },
  { pages: true, deletes: true, ringChanges: true, operations: 150 },
  { pages: true, regions: true, nodes: 3, operations: 100 },
  { transactions: true, ringChanges: true },
  { transactions: true, upgrades: true },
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
  { crowds: true, nodes: 3, operations: 100 },
  { cells: true, operations: 100, ringChanges: true },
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
    transactions: true,
  },
];

function optionsOf(seed: number): SimulationOptions {
  const features = FEATURES[seed % FEATURES.length];
  return { seed, nodes: 5, operations: 300, faults: FAULT_KINDS, ...features };
}

/** One disaster alone can take minutes. */
export function takesLong(seed: number): boolean {
  return optionsOf(seed).disasters === true;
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

export async function expectNoViolation(seed: number): Promise<void> {
  const options = optionsOf(seed);
  const again = commandOf(options);
  const { violations } = await simulate(options).catch((error) => {
    throw new Error(`${error} (again: ${again})`, { cause: error });
  });
  expect(violations, `again: ${again}`).toEqual([]);
}

/** Runs the seeds from `first` on. No further seed begins after this time. */
export async function expectNoViolationFor(seconds: number, first: number): Promise<void> {
  const endMs = performance.now() + seconds * 1_000;
  for (let seed = first; performance.now() < endMs; seed++) {
    if (!takesLong(seed)) await expectNoViolation(seed);
  }
}
