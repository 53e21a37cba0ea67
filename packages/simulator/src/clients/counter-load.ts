import { CoterieError, type CounterBucket, counter, type Store } from "@coterie/client/core";
import { below, type SeededRandom, sleep, type Timers } from "@coterie/core";
import { faultOfCounter, type Increment } from "../checkers/data-types.ts";
import type { Violation } from "../checkers/violation.ts";
import type { EventLog } from "../world/event-log.ts";

export interface CounterLoadOptions {
  readonly stores: readonly Store[];
  readonly log: EventLog;
  readonly random: SeededRandom;
  readonly timers: Timers;
  /** The time limit of each call. */
  readonly timeoutMs: number;
  /** Each client stops after this many increments. Default: when it is told to. */
  readonly stepsMax?: number;
}

export const COUNTERS_BUCKET = "counters";
/** The default, which the bucket has. */
const N = 3;
const CLIENTS = 6;
/** Each increment of a key is another power of four, so one that counts twice shows. The sum stays below 2^53. */
const INCREMENTS_PER_KEY = 25;
const THINK_MS = 200;
const READS_MAX = 60;
const READ_AGAIN_MS = 500;

/** Clients that count through the SDK. An increment that succeeds must count once, and no other more than once. */
export class CounterLoad {
  readonly #options: CounterLoadOptions;
  readonly #increments = new Map<string, Increment[]>();
  readonly #violations: Violation[] = [];
  readonly #working: Promise<unknown>;
  #calls = 0;
  #isOver = false;

  constructor(options: CounterLoadOptions) {
    const { stores, random } = options;
    this.#options = options;
    const workers = Array.from({ length: CLIENTS }, (_, i) =>
      this.#work(`counter${i + 1}`, bucketOf(stores[i % stores.length]!), random.fork()),
    );
    this.#working = Promise.all(workers);
  }

  /** Number of increments by outcome. */
  get tally(): Readonly<Record<string, number>> {
    const tally: Record<string, number> = {};
    for (const { outcome } of [...this.#increments.values()].flat())
      tally[`increment ${outcome}`] = (tally[`increment ${outcome}`] ?? 0) + 1;
    return tally;
  }

  /** Resolves when no call is in progress any more. */
  async stop(): Promise<void> {
    this.#isOver = true;
    await this.#working;
  }

  /** Call this when everything has healed. It reads all replicas: N, unless the ring has fewer `owners`. */
  async judge(owners: number = N): Promise<readonly Violation[]> {
    for (const [key, increments] of this.#increments) {
      const value = await this.#read(key, Math.min(N, owners));
      if (value instanceof CoterieError) {
        this.#blame(key, `it cannot be read, though all has healed: ${value.message}`);
        break;
      }
      this.#blame(key, faultOfCounter(increments, value));
    }
    return this.#violations;
  }

  async #work(name: string, bucket: CounterBucket, random: SeededRandom): Promise<void> {
    const { timers, timeoutMs, log, stepsMax = Number.POSITIVE_INFINITY } = this.#options;
    for (let steps = 0; steps < stepsMax && !this.#isOver; steps++) {
      await sleep(timers, below(random, THINK_MS));
      const key = `count${Math.floor(this.#calls++ / INCREMENTS_PER_KEY)}`;
      const increments = this.#increments.get(key) ?? [];
      const increment: Increment = { by: 4 ** increments.length, outcome: "pending" };
      this.#increments.set(key, increments);
      increments.push(increment);
      const strict = below(random, 2) === 0;
      try {
        const { value } = await bucket.increment(key, increment.by, { timeoutMs, strict });
        increment.outcome = "ok";
        log.add(name, `counts ${increment.by}: ok, it is ${value}`, key);
        // The value must have this increment, and may lack any other.
        const mayLack = (each: Increment): Increment =>
          each !== increment && each.outcome === "ok" ? { ...each, outcome: "pending" } : each;
        this.#blame(key, faultOfCounter(increments.map(mayLack), value));
      } catch (error) {
        if (!(error instanceof CoterieError)) throw error;
        increment.outcome = error.inDoubt ? "inDoubt" : "failed";
        log.add(name, `counts ${increment.by}: ${increment.outcome}, ${error.message}`, key);
      }
    }
  }

  async #read(key: string, r: number): Promise<number | CoterieError> {
    const { stores, timers } = this.#options;
    for (let reads = 1; ; reads++) {
      try {
        return (await bucketOf(stores[0]!).get(key, { r, strict: true })).value;
      } catch (error) {
        if (!(error instanceof CoterieError)) throw error;
        if (reads === READS_MAX) return error;
        await sleep(timers, READ_AGAIN_MS);
      }
    }
  }

  #blame(key: string, detail: string | undefined): void {
    if (detail !== undefined) this.#violations.push({ checker: "counters", key, detail });
  }
}

function bucketOf(store: Store): CounterBucket {
  return store.bucket(COUNTERS_BUCKET, { type: counter() });
}
