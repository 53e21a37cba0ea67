import { CoterieError, counter, flag, map, register, type Store, set } from "@coterie/client/core";
import { below, pick, type Random } from "@coterie/core";
import type { Violation } from "../checkers/violation.ts";
import type { World } from "../world/world.ts";
import { strictCallOf } from "./first-region.ts";

/** How a program uses one kind of key. */
interface Calls {
  readonly write: () => Promise<unknown>;
  readonly remove: () => Promise<unknown>;
  /** How often the write shows in the key. */
  readonly count: () => Promise<number>;
}

const FIELDS = {
  set: set<number>(),
  flag: flag(),
  register: register<number>(),
  counter: counter(),
};
const KINDS = ["siblings", "lww", "set", "flag", "register", "counter"] as const;
type Kind = (typeof KINDS)[number];
const READS_MAX = 20;

function callsOf(store: Store, kind: Kind, key: string, { farStore }: SingleWritesOptions): Calls {
  const strict = strictCallOf(store, farStore);
  if (kind === "siblings" || kind === "lww") {
    const bucket = store.rawBucket(`sdk-${kind}`);
    return {
      write: () =>
        bucket.put(key, { bytes: Uint8Array.of(1), encoding: "bytes" }, "unseen", strict),
      remove: async () => bucket.delete(key, await bucket.get(key, strict), strict),
      count: async () => (await bucket.get(key, strict)).siblings.length,
    };
  }
  const bucket = store.bucket("sdk-types", { type: map(FIELDS) });
  const change: Parameters<typeof bucket.update>[1] = (fields) => {
    if (kind === "set") fields.set.add(1);
    else if (kind === "flag") fields.flag.enable();
    else if (kind === "register") fields.register.set(1);
    else fields.counter.increment();
  };
  return {
    write: () => bucket.update(key, change, strict),
    remove: () => bucket.delete(key, strict),
    count: async () => Number((await bucket.get(key, strict)).value[kind] ?? 0),
  };
}

/** Returns the error of the SDK in place of the result. Any other error is a bug, and is thrown. */
export function orError<T>(call: Promise<T>): Promise<T | CoterieError> {
  return call.catch((error: unknown) => {
    if (error instanceof CoterieError) return error;
    throw error;
  });
}

export interface SingleWritesOptions {
  readonly world: World;
  readonly random: Random;
  readonly areClocksRight: boolean;
  /** Whether no delete is forgotten. Otherwise a late copy may be taken for a new write, so nothing is removed. */
  readonly keepsDeletes: boolean;
  /** The store of a process outside the first region. */
  readonly farStore?: Store | undefined;
}

/**
 * Checks that a call of the SDK takes effect as its result says: once, never, or at most once. Each key is written by
 * one call. Often another process removes it as soon as that call has returned, and no late copy may bring it back.
 */
export class SingleWrites {
  readonly #options: SingleWritesOptions;
  readonly #ends: { key: string; kind: Kind; story: string; counts: readonly number[] }[] = [];
  #keys = 0;

  constructor(options: SingleWritesOptions) {
    this.#options = options;
  }

  async writeOne(writer: Store, remover: Store): Promise<void> {
    const { world, random, areClocksRight, keepsDeletes } = this.#options;
    const kind = pick(random, KINDS);
    const key = `${kind}${++this.#keys}`;
    const end = (story: string, ...counts: number[]): void => {
      world.log.add("sdk", story, key);
      this.#ends.push({ key, kind, story, counts });
    };
    const written = await orError(callsOf(writer, kind, key, this.#options).write());
    if (written instanceof CoterieError) {
      return written.inDoubt ? end("its write was in doubt", 0, 1) : end("its write failed", 0);
    }
    const mayRemove = keepsDeletes && (areClocksRight || kind !== "lww");
    if (!mayRemove || below(random, 4) === 0) return end("it was written once", 1);
    const removed = await orError(callsOf(remover, kind, key, this.#options).remove());
    if (!(removed instanceof CoterieError)) end("it was removed after its write had returned", 0);
    else if (removed.inDoubt) end("its removal was in doubt", 0, 1);
    else end("its removal failed", 1);
  }

  /** Call this when everything has healed. */
  async judge(reader: Store): Promise<Violation[]> {
    const violations: Violation[] = [];
    for (const { key, kind, story, counts } of this.#ends) {
      const { count } = callsOf(reader, kind, key, this.#options);
      let found = await orError(count());
      for (let reads = 1; found instanceof CoterieError && reads < READS_MAX; reads++) {
        await this.#options.world.sleep(500);
        found = await orError(count());
      }
      if (typeof found === "number" && counts.includes(found)) continue;
      violations.push({ checker: "once", key, detail: `${story}, and a read counts: ${found}` });
    }
    return violations;
  }
}
