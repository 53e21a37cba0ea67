// Lets a cluster grow old under a steady load, and measures what it stores, holds and sends after N and 5N days.
import type { Store } from "@coterie/client/core";
import { below, pick } from "@coterie/core";
import {
  type Call,
  callsOf,
  endOfDay,
  followForEver,
  heartbeatOf,
  KEYS,
  NEW,
  succeeds,
  useBuckets,
} from "./daily-work.ts";
import { heapTables } from "./heap-tables.ts";
import { FIRST_OWNERS, Figures, LastingCluster, PASS_MS } from "./lasting-cluster.ts";

export interface GrowthOptions {
  /** The day of the first measurement. */
  readonly days: number;
  readonly directory: string;
  readonly onDay: (day: number) => void;
}

export interface Growth {
  readonly early: ReadonlyMap<string, number>;
  readonly late: ReadonlyMap<string, number>;
  /** How often each kind of call has succeeded. */
  readonly calls: Record<string, number>;
}

/** The second measurement finds the cluster so many times as old. */
export const AGE_FACTOR = 5;
/** The run leaks on purpose here, a small object for each tenth call. A run that does not find this has failed. */
export const PLANTED_LEAK = "heap: Days.#plantedLeak in Days";

const DAY_MS = 86_400_000;
const CALL_PAUSE_MS = 100;
const FAULT_PAUSE_MS = 500;
const BEAT_MS = 2_000;
/** After the night, sessions open again and deleted keys are collected. */
const MORNING_MS = 2 * PASS_MS + 2_000;
/** So short that the follower has deleted yesterday's files by the end of the morning. */
const BACKUP_KEEP_MS = 10_000;
/** These belong to the simulation, or are measured in another way. */
const NO_TABLES = /^(EventLog|Immediate|MemoryNetwork|MemoryVolume|Figures)$/;

export async function measureGrowth({ days, directory, onDay }: GrowthOptions): Promise<Growth> {
  const cluster = new LastingCluster(directory);
  const run = new Days(cluster);
  await run.begin();
  const samples: Map<string, number>[] = [];
  let traffic = new Figures();
  for (let day = 1; day <= AGE_FACTOR * days; day++) {
    // Some messages are rare, so those of the first N days are compared with those of the last N.
    const isCounted = day <= days || day > (AGE_FACTOR - 1) * days;
    cluster.traffic = isCounted ? traffic : undefined;
    await run.live(day);
    if (isCounted && day % days === 0) {
      const stored = await cluster.stored();
      const heap = [...(await heapTables("Days", NO_TABLES))];
      samples.push(
        new Map([
          ...[...traffic].map(
            ([name, sum]) =>
              [name, name.startsWith("largest") ? sum : Math.round(sum / days)] as const,
          ),
          ...stored,
          ...heap.map(([name, bytes]) => [`heap: ${name}`, bytes] as const),
        ]),
      );
      traffic = new Figures();
    }
    onDay(day);
  }
  return { early: samples[0]!, late: samples[1]!, calls: run.calls };
}

/**
 * Two programs, a follower and two nodes run all the time. Each day, the third node restarts, the fourth is replaced
 * by a new one, and a new program runs until it is killed. At night all processes are frozen.
 */
class Days {
  readonly calls: Record<string, number> = {};
  readonly #cluster: LastingCluster;
  readonly #programs: { readonly store: Store; readonly calls: Record<string, Call> }[] = [];
  readonly #plantedLeak: object[] = [];
  #beat: () => Promise<unknown> = async () => {};
  #callCount = 0;

  constructor(cluster: LastingCluster) {
    this.#cluster = cluster;
  }

  async begin(): Promise<void> {
    const cluster = this.#cluster;
    await this.#until(Promise.all(FIRST_OWNERS.map((id) => cluster.start(id))));
    await cluster.world.run(MORNING_MS);
    await this.#until(this.#join(0));
    for (const name of ["shop", "office"]) {
      const store = await this.#open("app", name);
      this.#programs.push({ store, calls: callsOf(store) });
    }
    const { store, calls } = this.#programs[0]!;
    await this.#until(followForEver(store));
    this.#beat = heartbeatOf(store);
    cluster.follow(BACKUP_KEEP_MS);
    for (const name of Object.keys(calls)) this.calls[name] = 0;
  }

  async live(day: number): Promise<void> {
    const cluster = this.#cluster;
    const { world, marks } = cluster;
    const name = `job-${1_000 + day}`;
    const job = await this.#open("job", name);
    const programs = [...this.#programs.map(({ calls }) => calls), callsOf(job)];
    const work = async (): Promise<void> => {
      await Promise.all(this.#programs.map(({ store }, i) => useBuckets(store, `${name}${i}`)));
      // That has begun a new epoch. Deleted linearizable keys need a pass in it, before their primaries change.
      await world.sleep(PASS_MS);
      await Promise.all([this.#disturb(day), ...programs.map((calls) => this.#callAll(calls))]);
      await endOfDay(job, name);
    };
    await this.#whileBeating(work());
    cluster.kill(job);
    await cluster.freeze(DAY_MS - (world.time.monotonicMs() % DAY_MS));
    await this.#whileBeating(world.sleep(MORNING_MS));
    if (cluster.marks === marks) throw new Error(`the follower has saved nothing on day ${day}`);
  }

  /** Makes each call twice: with a lasting key, and with a new one. */
  async #callAll(calls: Record<string, Call>): Promise<void> {
    const { world } = this.#cluster;
    for (const [name, call] of Object.entries(calls)) {
      for (const key of [pick(world.random, KEYS), `${NEW}${1e6 + this.#callCount}`]) {
        if (this.#callCount++ % 10 === 0) this.#plantedLeak.push({ key });
        if (await succeeds(() => call(key, 100 + below(world.random, 900)))) this.calls[name]!++;
        await world.sleep(CALL_PAUSE_MS);
      }
    }
  }

  /** A crash, a partition, answers that are held back, and a new machine in place of an old one. */
  async #disturb(day: number): Promise<void> {
    const cluster = this.#cluster;
    const { network, random } = cluster.world;
    const pause = () => cluster.world.sleep(FAULT_PAUSE_MS);
    const hold = async (...links: [from: string, to: string][]): Promise<void> => {
      for (const link of links) network.hold(...link);
      await cluster.world.sleep(2_500);
      for (const link of links) network.release(...link);
      await pause();
    };
    // So the faults meet other calls each day.
    await cluster.world.sleep(below(random, 3_000));
    cluster.crash("n3");
    await pause();
    await cluster.start("n3");
    await pause();
    await hold(["n2", "n1"], ["n2", "n3"], ["n1", "n2"], ["n3", "n2"]);
    await hold(["n1/clients", "app"]);
    await this.#join(day);
    await cluster.changeRing({ kind: "leave", nodes: [machineOf(day - 1)] });
    await pause();
    cluster.scrap(machineOf(day - 1));
  }

  async #join(day: number): Promise<void> {
    const id = machineOf(day);
    await this.#cluster.start(id);
    await this.#cluster.world.sleep(FAULT_PAUSE_MS);
    await this.#cluster.changeRing({ kind: "join", nodes: [{ id, weight: 1, zone: "n4" }] });
  }

  /** Some keys are written from the first moment of a day to its last, so no node ever sees them at rest. */
  async #whileBeating(work: Promise<unknown>): Promise<void> {
    let isOver = false;
    const beating = async (): Promise<void> => {
      while (!isOver) await Promise.all([this.#beat(), this.#cluster.world.sleep(BEAT_MS)]);
    };
    await this.#until(
      Promise.all([
        beating(),
        work.finally(() => {
          isOver = true;
        }),
      ]),
    );
  }

  async #open(address: "app" | "job", name: string): Promise<Store> {
    const store = this.#cluster.open(address, name);
    await this.#until(store.ready(10_000));
    return store;
  }

  #until<T>(work: Promise<T>): Promise<T> {
    return this.#cluster.world.until(work, 600_000);
  }
}

/** All ids have the same length. */
function machineOf(day: number): string {
  return `m${1_000 + day}`;
}
