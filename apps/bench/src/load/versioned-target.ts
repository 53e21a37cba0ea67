import { CoterieError, type LinearizableBucket, type Store } from "@coterie/client";
import type { BenchPlan } from "../plan.ts";
import { type LoadTarget, nameOf } from "./load-target.ts";

/**
 * A linearizable bucket under load. An update is a compare-and-set of the last version that this process has seen. It
 * counts when it has succeeded: if another process was faster, it goes on with the version that it was told. Updates of
 * one key take turns, because only one of them could succeed. The SDK's `update` does the same.
 */
export class VersionedTarget implements LoadTarget {
  readsBeforeWrites = 0;
  conflicts = 0;
  readonly #store: Store;
  readonly #bucket: LinearizableBucket<Uint8Array>;
  readonly #timeoutMs: number;
  readonly #seen: Map<number, number>;
  /** The last update of each key that has one under way. */
  readonly #updates: Map<number, Promise<void>>;

  /** `close` also closes `store`. The target shares the versions that it sees, and the turns, with `peer`. */
  constructor(store: Store, { bucket, n, timeoutMs }: BenchPlan, peer?: VersionedTarget) {
    this.#seen = peer ? peer.#seen : new Map();
    this.#updates = peer ? peer.#updates : new Map();
    this.#store = store;
    const definition = n === undefined ? {} : { n };
    this.#bucket = store.bucket(bucket, { mode: "linearizable", encoding: "bytes", definition });
    this.#timeoutMs = timeoutMs;
  }

  async read(key: number): Promise<number> {
    const { version } = await this.#bucket.get(nameOf(key), { timeoutMs: this.#timeoutMs });
    this.#see(key, version);
    return version === 0 ? 0 : 1;
  }

  insert(key: number, value: Uint8Array): Promise<void> {
    return this.#put(key, value, undefined);
  }

  async update(key: number, value: Uint8Array): Promise<void> {
    const replace = (): Promise<void> => this.#replace(key, value);
    const update = this.#updates.get(key)?.then(replace, replace) ?? replace();
    this.#updates.set(key, update);
    try {
      await update;
    } finally {
      if (this.#updates.get(key) === update) this.#updates.delete(key);
    }
  }

  close(): void {
    this.#store.close();
  }

  async #put(key: number, value: Uint8Array, ifVersion: number | undefined): Promise<void> {
    const options = { ifVersion, timeoutMs: this.#timeoutMs };
    this.#see(key, (await this.#bucket.put(nameOf(key), value, options)).version);
  }

  async #replace(key: number, value: Uint8Array): Promise<void> {
    if (!this.#seen.has(key)) {
      this.readsBeforeWrites++;
      await this.read(key);
    }
    const endMs = performance.now() + this.#timeoutMs;
    do {
      try {
        return await this.#put(key, value, this.#seen.get(key));
      } catch (error) {
        if (!(error instanceof CoterieError) || error.code !== "VERSION_MISMATCH") throw error;
        if (error.version === undefined) await this.read(key);
        else this.#see(key, error.version);
      }
      this.conflicts++;
    } while (performance.now() < endMs);
    throw Object.assign(new Error(`others wrote ${nameOf(key)} first all the time`), {
      code: "OUTRUN",
    });
  }

  /** Answers can overtake each other. */
  #see(key: number, version: number): void {
    this.#seen.set(key, Math.max(version, this.#seen.get(key) ?? 0));
  }
}
