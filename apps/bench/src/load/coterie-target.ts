import { type Basis, CoterieError, type Read, type Store, type Written } from "@coterie/client";
import type { BenchPlan } from "../plan.ts";
import { type LoadTarget, nameOf } from "./load-target.ts";

/**
 * The bucket under load. Each update has the context that was last seen of its key, in a read or a write. Clients that
 * know what they change do the same.
 */
export class CoterieTarget implements LoadTarget {
  readsBeforeWrites = 0;
  readonly conflicts = 0;
  readonly #store: Store;
  readonly #seen: Map<number, Uint8Array>;
  readonly #get: (key: string) => Promise<Read<Uint8Array>>;
  readonly #put: (key: string, value: Uint8Array, basis: Basis) => Promise<Written>;

  /** `close` also closes `store`. The target shares the contexts that it sees with `peer`. */
  constructor(store: Store, plan: BenchPlan, peer?: CoterieTarget) {
    this.#seen = peer ? peer.#seen : new Map();
    this.#store = store;
    const { n, r, w, bucket: name, timeoutMs } = plan;
    const definition = n === undefined ? {} : { n };
    const each = { strict: plan.strict, timeoutMs };
    const reads = r === undefined ? each : { ...each, r };
    const writes = w === undefined ? each : { ...each, w };
    if (plan.mode === "lww") {
      const bucket = store.bucket(name, { encoding: "bytes", mode: "lww", definition });
      this.#get = (key) => bucket.get(key, reads);
      this.#put = (key, value, basis) => bucket.put(key, value, { ...writes, basis });
    } else {
      const bucket = store.bucket(name, { encoding: "bytes", definition });
      this.#get = (key) => bucket.get(key, reads);
      this.#put = (key, value, basis) => bucket.put(key, value, basis, writes);
    }
  }

  async read(key: number): Promise<number> {
    const read = await this.#get(nameOf(key));
    this.#seen.set(key, read.context);
    return read.kind === "siblings" ? read.siblings.length : read.kind === "value" ? 1 : 0;
  }

  async insert(key: number, value: Uint8Array): Promise<void> {
    this.#seen.set(key, (await this.#put(nameOf(key), value, "unseen")).context);
  }

  async update(key: number, value: Uint8Array): Promise<void> {
    if (!this.#seen.has(key)) {
      this.readsBeforeWrites++;
      await this.read(key);
    }
    const basis = { context: this.#seen.get(key)! };
    try {
      this.#seen.set(key, (await this.#put(nameOf(key), value, basis)).context);
    } catch (error) {
      // The key has siblings that this context does not cover. The next update reads them, and so replaces them.
      if (error instanceof CoterieError && (error.inDoubt || !error.retryable))
        this.#seen.delete(key);
      throw error;
    }
  }

  close(): void {
    this.#store.close();
  }
}
