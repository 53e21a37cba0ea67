// Runs all features for days on the same few keys, and finds the tables, rows and files that keep growing.
import type { Store } from "@coterie/client/core";
import { callOne, callsOf, chores, followForEver } from "./daily-work.ts";
import { heapTables } from "./heap-tables.ts";
import { LastingCluster } from "./lasting-cluster.ts";

export interface GrowthOptions {
  /** A multiple of 8, so that each sample finds the same ring. */
  readonly days: number;
  /** How long the programs work each day. For the rest of it, all processes are frozen. */
  readonly workMs: number;
  readonly directory: string;
  readonly onDay: (day: number) => void;
}

export interface Growth {
  /** The bytes of each table, after each quarter of the days. */
  readonly sizes: Record<string, readonly number[]>;
  readonly growing: readonly string[];
  /** How often each kind of call has succeeded. */
  readonly calls: Record<string, number>;
}

/** The run leaks on purpose here, a small object for each call. A run that does not find this table has failed. */
export const PLANTED_LEAK = "Days.#plantedLeak in Days";

const DAY_MS = 86_400_000;
const QUARTERS = 4;
const CALL_PAUSE_MS = 100;
/** A small table may rise by this much in a quarter by chance. Slower leaks need a longer run. */
const NOISE_BYTES = 4_096;
/** After the night, sessions open again and deleted keys are collected. */
const MORNING_MS = 15_000;

/**
 * The one table that is known to grow, and by how many bytes a day it may. One node restarts each day, and leaves a
 * tally in each of four counters, on three replicas. Rarely, an increment that stays in doubt leaves one more.
 */
export const COUNTERS = { table: "bucket visits", bytesPerDayMax: 1_000 };

/** The last 32 starts of each node, and 32 that have ended, which are also in its hello. They fill in so many days. */
const LIVES = { tables: /Lives|ServerSession\.#peer/, days: 64 };

export async function measureGrowth(options: GrowthOptions): Promise<Growth> {
  const { days, workMs, directory, onDay } = options;
  const run = new Days(new LastingCluster(directory));
  await run.begin();
  const samples: Map<string, number>[] = [];
  for (let day = 1; day <= days; day++) {
    await run.live(day, workMs);
    if (day % (days / QUARTERS) === 0) samples.push(await run.measure());
    onDay(day);
  }
  const sizes = [...samples.at(-1)!.keys()].map(
    (name) => [name, samples.map((sample) => sample.get(name) ?? 0)] as const,
  );
  const growing = sizes.filter(([name, bytes]) => keepsGrowing(name, bytes, days / QUARTERS));
  return {
    sizes: Object.fromEntries(sizes),
    growing: growing.map(([name]) => name),
    calls: run.calls,
  };
}

/**
 * A table that grows evenly doubles in the second quarter, and again in the second half. Half of that counts as growth.
 * Shorter times would not do, because arrays and maps grow in steps.
 */
function keepsGrowing(name: string, bytes: readonly number[], daysApart: number): boolean {
  if (LIVES.tables.test(name) && LIVES.days > 2 * daysApart) return false;
  const [first, second, third, last] = bytes as [number, number, number, number];
  const allowed = name === COUNTERS.table ? COUNTERS.bytesPerDayMax * daysApart : 0;
  const riseMax = Math.max(NOISE_BYTES, last / 8, allowed);
  const hasRisen = second - first > riseMax && last - second > 2 * riseMax;
  return hasRisen && second <= third && third <= last;
}

/** Two programs and three nodes run all the time. One program and one node start anew each day. */
class Days {
  readonly calls: Record<string, number> = {};
  readonly #cluster: LastingCluster;
  readonly #programs: ReturnType<typeof callsOf>[] = [];
  readonly #plantedLeak: object[] = [];

  constructor(cluster: LastingCluster) {
    this.#cluster = cluster;
  }

  async begin(): Promise<void> {
    await this.#until(Promise.all(["n1", "n2", "n3", "n4"].map((id) => this.#cluster.start(id))));
    await this.#cluster.world.run(MORNING_MS);
    const stores = [await this.#open(), await this.#open()];
    await this.#until(followForEver(stores[0]!));
    this.#programs.push(...stores.map(callsOf));
    for (const name of Object.keys(this.#programs[0]!)) this.calls[name] = 0;
  }

  async live(day: number, workMs: number): Promise<void> {
    const { world } = this.#cluster;
    const job = await this.#open();
    let isOver = false;
    const workers = [...this.#programs, callsOf(job)].map(async (calls) => {
      while (!isOver) {
        const name = await callOne(calls, world.random);
        if (name !== undefined) this.#plantedLeak.push({ number: this.calls[name]!++ });
        await world.sleep(CALL_PAUSE_MS);
      }
    });
    await this.#until(this.#disturb(day, workMs / 8));
    isOver = true;
    await this.#until(Promise.all(workers));
    await this.#until(chores(job));
    this.#cluster.close(job);
    await this.#cluster.freeze(DAY_MS - (world.time.monotonicMs() % DAY_MS));
    await world.run(MORNING_MS);
  }

  async measure(): Promise<Map<string, number>> {
    const inMemory = await heapTables("Days", /^(EventLog|Immediate)$/);
    return new Map([...(await this.#cluster.diskTables()), ...inMemory]);
  }

  /** A crash, a partition, answers that are held back, and a change of the ring. */
  async #disturb(day: number, stepMs: number): Promise<void> {
    const cluster = this.#cluster;
    const { network } = cluster.world;
    const pause = () => cluster.world.sleep(stepMs);
    const hold = async (...links: [from: string, to: string][]): Promise<void> => {
      for (const link of links) network.hold(...link);
      await cluster.world.sleep(Math.max(stepMs, 2_500));
      for (const link of links) network.release(...link);
      await pause();
    };
    await pause();
    cluster.crash("n3");
    await pause();
    await cluster.start("n3");
    await pause();
    await hold(["n2", "n1"], ["n2", "n3"], ["n1", "n2"], ["n3", "n2"]);
    await hold(["n1/clients", "app"]);
    await cluster.changeRing(
      day % 2 === 1
        ? { kind: "join", nodes: [{ id: "n4", weight: 1, zone: "n4" }] }
        : { kind: "leave", nodes: ["n4"] },
    );
    await pause();
  }

  async #open(): Promise<Store> {
    const store = this.#cluster.open();
    await this.#until(store.ready(10_000));
    return store;
  }

  #until<T>(work: Promise<T>): Promise<T> {
    return this.#cluster.world.until(work, DAY_MS);
  }
}
