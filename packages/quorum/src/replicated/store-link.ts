import { sleep, type Timers } from "@coterie/core";
import { EMPTY_VERSIONS, mergeVersions, type VersionSet } from "@coterie/versions";
import type { Unanswered } from "../replica-failure.ts";
import { type QuorumStore, recordIn, swapIn } from "./quorum-store.ts";
import { ForeignRecord, fromRecord, toRecord } from "./record.ts";

/** A call that has failed. `notSent`: the store was not told to change anything. */
export type StoreFailure = Unanswered & {
  /** The store works, but this key holds something else than a record. */
  readonly isOfKey: boolean;
};

/** What a store has of a key. */
export interface Held {
  readonly type: "held";
  readonly record: string | undefined;
  readonly set: VersionSet;
}

export type Stored = { readonly type: "durable"; readonly isChanged: boolean } | StoreFailure;

/** The merges of one key at one store. At most one runs, and all that come meanwhile share the next one. */
interface MergeQueue {
  last: Promise<Stored>;
  /** What the next merge will store. Undefined if none waits. */
  waiting: VersionSet | undefined;
}

interface Attempt {
  /** The time is over, so nothing more may be sent. */
  isOver: boolean;
  mayHaveWritten: boolean;
}

/** Makes a replica of a user's store: it merges version sets by compare-and-set, in bounded time. No method rejects. */
export class StoreLink {
  readonly store: QuorumStore;
  readonly #timers: Timers;
  readonly #timeoutMs: number;
  readonly #queues = new Map<string, MergeQueue>();

  constructor(store: QuorumStore, timers: Timers, timeoutMs: number) {
    this.store = store;
    this.#timers = timers;
    this.#timeoutMs = timeoutMs;
  }

  read(key: string): Promise<Held | StoreFailure> {
    return this.inTime(() => this.#held(key));
  }

  /** Merges `set` into the key's record. Without the queue, k writes of one key would take about k² calls. */
  merge(key: string, set: VersionSet): Promise<Stored> {
    const queue = this.#queues.get(key);
    if (queue === undefined) {
      const first: MergeQueue = { last: this.#mergeNow(key, set), waiting: undefined };
      this.#queues.set(key, first);
      return first.last;
    }
    const { waiting } = queue;
    queue.waiting = mergeVersions("siblings", waiting ?? set, set);
    if (waiting === undefined) {
      queue.last = queue.last.then(() => {
        const gathered = queue.waiting!;
        queue.waiting = undefined;
        return this.#mergeNow(key, gathered);
      });
    }
    return queue.last;
  }

  /** Removes the key, unless its record has changed since it was read. */
  remove(key: string, { record }: Held): Promise<Stored> {
    return this.inTime(async () => ({
      type: "durable",
      isChanged: await swapIn(this.store, key, record, undefined),
    }));
  }

  /** Runs calls to the store. An error, or no answer in time, becomes a result. */
  inTime<T>(work: (attempt: Attempt) => Promise<T>): Promise<T | StoreFailure> {
    return new Promise((resolve) => {
      const attempt: Attempt = { isOver: false, mayHaveWritten: false };
      const fail = (error: unknown): void => {
        attempt.isOver = true;
        const type = attempt.mayHaveWritten ? "lost" : "notSent";
        resolve({ type, reason: reasonIn(error), isOfKey: error instanceof ForeignRecord });
      };
      const timer = this.#timers.after(this.#timeoutMs, () =>
        fail(`not done within ${this.#timeoutMs} ms`),
      );
      void work(attempt)
        .then(resolve, fail)
        .finally(() => timer.cancel());
    });
  }

  async #mergeNow(key: string, set: VersionSet): Promise<Stored> {
    const stored = await this.inTime(async (attempt): Promise<Stored> => {
      for (let refusals = 0; ; refusals++) {
        const held = await this.#held(key);
        const merged = mergeVersions("siblings", held.set, set);
        if (merged === held.set) return { type: "durable", isChanged: false };
        if (attempt.isOver) throw new Error("too late");
        // A refusal does not take this back. A client library that resends a call reports its own write as a refusal.
        attempt.mayHaveWritten = true;
        if (await swapIn(this.store, key, held.record, toRecord(merged)))
          return { type: "durable", isChanged: true };
        // Lets timers run, so that a store which always refuses at once cannot block the process.
        if (refusals > 0) await sleep(this.#timers, 1);
      }
    });
    if (this.#queues.get(key)?.waiting === undefined) this.#queues.delete(key);
    return stored;
  }

  async #held(key: string): Promise<Held> {
    const record = await recordIn(this.store, key);
    const set = record === undefined ? EMPTY_VERSIONS : fromRecord(key, record);
    return { type: "held", record, set };
  }
}

/** Errors of connections to several addresses have no message of their own. */
function reasonIn(error: unknown): string {
  const { message, code } = Object(error) as { message?: unknown; code?: unknown };
  return String(message || code || error);
}
