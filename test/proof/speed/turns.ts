import { readFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { cpuUsOf, rssBytesOf } from "@coterie/bench/internal";
import type { Load, LoadProgram, Outcome } from "./load.ts";

/** A cluster on this machine, with its load program. */
export interface Store {
  readonly name: string;
  readonly load: LoadProgram;
  /** Its puts make new keys, so it is not filled before. */
  readonly putsNewKeys?: boolean;
  pids(): readonly number[];
  /** Brings its files into the state in which each turn begins. */
  beforeTurn?(): Promise<void> | void;
}

/** What one store did in one turn. */
export interface Turn extends Outcome {
  readonly perSecond: number;
  /** CPU of all nodes for one request. */
  readonly cpuUs: number;
  /** Memory of the largest node. */
  readonly mebibytes: number;
  /** Bytes that a node wrote to its disk since the end of its last turn, on average. */
  readonly writtenBytes: number;
  /** The cores that the load program kept busy. */
  readonly loadCores: number;
}

const LOOK_MS = 100;
/** A process that uses less of a core than this is at rest. */
const RESTING_CORES = 0.07;
const REST_WAIT_MS = 2_000;

const writtenBefore = new WeakMap<Store, number>();

/**
 * Lets the sides take turns. A side finds the machine as the last one has left it. So another one begins each round,
 * and every second round runs backwards. Resolves to the results of each side. A turn that fails is undefined, and
 * the others go on.
 */
export async function alternate<T>(
  turns: number,
  sides: readonly (() => Promise<T>)[],
  onFailure: (error: unknown) => void,
): Promise<(T | undefined)[][]> {
  const results = sides.map(() => new Array<T | undefined>(turns).fill(undefined));
  for (let turn = 0; turn < turns; turn++) {
    for (let step = 0; step < sides.length; step++) {
      const side = (turn + (turn % 2 === 0 ? step : sides.length - step)) % sides.length;
      try {
        results[side]![turn] = await sides[side]!();
      } catch (error) {
        onFailure(error);
      }
    }
  }
  return results;
}

/** Work that the store does right after its last answer counts for its CPU, and does not disturb the next store. */
export async function takeTurn(store: Store, load: Load): Promise<Turn> {
  const pids = store.pids();
  const [nodesUs, loadUs] = [cpuUs(pids), cpuUs([store.load.pid])];
  const outcome = await store.load.run(load);
  const { operations, seconds, firstError } = outcome;
  if (operations === 0) throw new Error(`${store.name}: no request succeeded: ${firstError}`);
  const mebibytes = Math.max(...pids.map((pid) => rssBytesOf(pid) ?? 0)) / 2 ** 20;
  const loadCores = (cpuUs([store.load.pid]) - loadUs) / 1e6 / seconds;
  await rest(store, load);
  const written = pids.reduce((sum, pid) => sum + writtenBytesOf(pid), 0) / pids.length;
  const writtenBytes = written - (writtenBefore.get(store) ?? 0);
  writtenBefore.set(store, written);
  return {
    ...outcome,
    perSecond: operations / seconds,
    cpuUs: (cpuUs(pids) - nodesUs) / operations,
    mebibytes,
    writtenBytes,
    loadCores,
  };
}

/** Lets the store finish the work that this load has left. */
export async function rest(store: Store, load: Load): Promise<void> {
  if (store.name === "etcd" && !["get", "range"].includes(load.operation))
    await store.load.run({ ...load, operation: "tidy" });
  const pids = store.pids();
  for (let waitedMs = 0; waitedMs < REST_WAIT_MS; waitedMs += LOOK_MS) {
    const before = cpuUs(pids);
    await sleep(LOOK_MS);
    if (cpuUs(pids) - before < RESTING_CORES * pids.length * LOOK_MS * 1_000) return;
  }
}

function cpuUs(pids: readonly number[]): number {
  return pids.reduce((sum, pid) => sum + (cpuUsOf(pid) ?? Number.NaN), 0);
}

function writtenBytesOf(pid: number): number {
  return Number(/^write_bytes: (\d+)/m.exec(readFileSync(`/proc/${pid}/io`, "utf8"))?.[1]);
}
