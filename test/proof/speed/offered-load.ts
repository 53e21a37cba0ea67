// A crowd offers a store a multiple of its capacity. The proofs `overload` and `bulkheads`, and the row `goodput` of
// `speed`, consist of these steps.
import { cpuUsOf } from "@coterie/bench/internal";
import type { Course, LoadProgram, Outcome } from "./load.ts";
import { LOAD_CORES_MAX, Run, type Work } from "./run.ts";
import { type Apart, Stores } from "./stores.ts";
import { type Store, takeTurn } from "./turns.ts";

/** The outcome of an open loop. */
export interface Offered extends Outcome {
  readonly course: Course;
  readonly perSecond: number;
  /** The cores that the load program kept busy. */
  readonly loadCores: number;
}

/** The capacity of a store is its rate under this load. */
const PUT: Work = {
  operation: "put",
  bucket: "crowd",
  mode: "lww",
  keys: 10_000,
  valueBytes: 100,
  crowd: 32,
  clients: 256,
};
export const CROWD_PUTS = {
  put: PUT,
  "linearizable put": { ...PUT, bucket: "crowd-linearizable", mode: "linearizable" },
} as const satisfies Record<string, Work>;

/** In lengths of a turn. On one core, V8 needs this long for the code of each mode. */
const WARM_UP = 10;
const CAPACITY = { length: 2, stepsMax: 5, ratioMax: 1.1 };
/** Beyond either of these, the load program may have been the limit. */
const LOAD_MAX = { cores: LOAD_CORES_MAX, behindMs: 250 };

const warmModes = new WeakMap<Store, Set<string>>();

/** Writes the keys, and warms the store up. Resolves to the work, which has fewer keys in a quick run. */
export async function prepareCrowd(run: Run, store: Store, asked: Work): Promise<Work> {
  const work = run.pace.isQuick ? { ...asked, keys: 500 } : asked;
  await run.fill([store], work);
  const modes = warmModes.get(store) ?? new Set();
  const isCold = !modes.has(work.mode) && store.name !== "etcd" && !run.pace.isQuick;
  warmModes.set(store, modes.add(work.mode));
  const seconds = (isCold ? WARM_UP : 2) * run.pace.seconds;
  await takeTurn(store, { ...work, seconds });
  return work;
}

/** The mean of two turns. More follow while the last two disagree, because all loads and goals depend on it. */
export async function capacityOf(run: Run, store: Store, work: Work): Promise<number> {
  const rates: number[] = [];
  const disagree = ([a = 0, b = 0] = rates.slice(-2)): boolean =>
    Math.max(a, b) > CAPACITY.ratioMax * Math.min(a, b);
  do rates.push((await run.turn(store, work, CAPACITY.length)).perSecond);
  while (!run.pace.isQuick && disagree() && rates.length < CAPACITY.stepsMax);
  return mean(rates.slice(-2));
}

/** To be called within `withSlowNodes`. Full nodes take other paths through their code, which V8 must compile first. */
export async function slowCapacityOf(run: Run, store: Store, work: Work): Promise<number> {
  if (store.name !== "etcd" && !run.pace.isQuick)
    await takeTurn(store, { ...work, seconds: WARM_UP * run.pace.seconds });
  return capacityOf(run, store, work);
}

/** Calls that fail are part of the result. */
export async function offer(
  program: LoadProgram,
  work: Work,
  perSecond: number,
  seconds: number,
): Promise<Offered> {
  const beforeUs = cpuUsOf(program.pid)!;
  const outcome = await program.run({ ...work, perSecond, seconds });
  const loadCores = (cpuUsOf(program.pid)! - beforeUs) / 1e6 / seconds;
  return { ...outcome, course: outcome.course!, perSecond, loadCores };
}

/** A sentence, if the figures may say more about the load program than about the store. */
export function whyClientsLimit({
  loadCores,
  course: { behindMs },
}: Pick<Offered, "loadCores" | "course">): string | undefined {
  if (loadCores < LOAD_MAX.cores && behindMs < LOAD_MAX.behindMs) return undefined;
  return `the clients' core may have been the limit: they used ${loadCores.toFixed(2)} of it, and began calls up to ${Math.round(behindMs)} ms late`;
}

/** A clause, if the load was not the multiple of the capacity that it should be. A shared machine changes its speed. */
export function whyDisturbed(
  offered: Offered,
  capacityBefore: number,
  capacityAfter: number,
): string | undefined {
  const ratio = Math.max(capacityBefore / capacityAfter, capacityAfter / capacityBefore);
  if (ratio <= CAPACITY.ratioMax) return whyClientsLimit(offered);
  return `the capacity changed from ${Math.round(capacityBefore)} to ${Math.round(capacityAfter)}`;
}

/** The lowest share of the successes of a reference, in any `span` seconds that follow each other. */
export function lowestShare(
  eachSecond: readonly number[],
  reference: readonly number[],
  span: number,
): number {
  const shareAt = (from: number): number =>
    mean(eachSecond.slice(from, from + span)) / mean(reference.slice(from, from + span));
  return Math.min(...eachSecond.slice(span - 1).map((_, from) => shareAt(from)));
}

/**
 * The second from which at most one call in a hundred was slow or failed. Undefined unless that lasted for `calmMin`
 * seconds until the end.
 */
export function calmFrom(
  slow: readonly number[],
  perSecond: number,
  calmMin: number,
): number | undefined {
  const from = slow.findLastIndex((count) => count > perSecond / 100) + 1;
  return slow.length - from >= calmMin ? from : undefined;
}

export function mean(numbers: readonly number[]): number {
  return numbers.reduce((sum, each) => sum + each, 0) / numbers.length;
}

/** Runs a proof on three nodes. `measure` resolves to the goals that were missed. */
export async function proveWithCrowd(
  measure: (run: Run, store: Apart) => Promise<string[]>,
): Promise<void> {
  if (process.platform !== "linux") throw new Error("this proof needs Linux: it reads /proc");
  const isQuick = process.argv.includes("--quick");
  const stores = new Stores(undefined, "");
  const run = new Run(stores, { turns: isQuick ? 1 : 5, seconds: isQuick ? 0.5 : 2, isQuick });
  process.once("SIGINT", () => void stores.close().finally(() => process.exit(130)));
  try {
    const missed = [...(await measure(run, await stores.apart())), ...run.failures];
    console.log(
      ["", ...missed.map((each) => `Missed: ${each}`)].join("\n") || "\nAll goals were met.",
    );
    if (isQuick) console.log("With `--quick` the nodes stay cold, so the goals do not count.");
    else if (missed.length > 0) process.exitCode = 1;
  } finally {
    await stores.close();
  }
}
