import { assert } from "@coterie/core";
import type { Entry, OrderedTransaction } from "@coterie/shard-engine";
import type { AnySpace } from "@coterie/shard-engine/internal";
import type { Layout } from "./layout/direct-layout.ts";

/** What a transaction needs of its store. */
export interface TransactionHost {
  /** Commits a transaction with this many writes. */
  commit(writes: number): void;
  rollback(): void;
  /** Rolls the transaction back and throws the `StorageError`. */
  fail(error: unknown): never;
  layoutOf(space: AnySpace): Layout;
}

export class SqliteTransaction implements OrderedTransaction<AnySpace> {
  readonly #host: TransactionHost;
  #writes = 0;
  #over = false;

  constructor(host: TransactionHost) {
    this.#host = host;
  }

  get(space: AnySpace, key: Uint8Array): Uint8Array | undefined {
    this.#check();
    try {
      return this.#host.layoutOf(space).get(space, key);
    } catch (error) {
      return this.#fail(error);
    }
  }

  put(space: AnySpace, key: Uint8Array, value: Uint8Array): void {
    this.#check();
    try {
      this.#host.layoutOf(space).put(space, key, value);
    } catch (error) {
      this.#fail(error);
    }
    this.#writes++;
  }

  delete(space: AnySpace, key: Uint8Array): void {
    this.#check();
    try {
      this.#host.layoutOf(space).delete(space, key);
    } catch (error) {
      this.#fail(error);
    }
    this.#writes++;
  }

  range(
    space: AnySpace,
    from: Uint8Array,
    to: Uint8Array | undefined,
    limit: number,
  ): readonly Entry[] {
    this.#check();
    try {
      return this.#host.layoutOf(space).range(space, from, to, limit);
    } catch (error) {
      return this.#fail(error);
    }
  }

  rangeDescending(
    space: AnySpace,
    from: Uint8Array,
    to: Uint8Array | undefined,
    limit: number,
  ): readonly Entry[] {
    this.#check();
    try {
      return this.#host.layoutOf(space).rangeDescending(space, from, to, limit);
    } catch (error) {
      return this.#fail(error);
    }
  }

  commit(): void {
    this.#check();
    this.#over = true;
    try {
      this.#host.commit(this.#writes);
    } catch (error) {
      this.#host.fail(error);
    }
  }

  rollback(): void {
    this.#check();
    this.#over = true;
    try {
      this.#host.rollback();
    } catch (error) {
      this.#host.fail(error);
    }
  }

  #check(): void {
    assert(!this.#over, "a transaction that is over was used");
  }

  #fail(error: unknown): never {
    this.#over = true;
    return this.#host.fail(error);
  }
}
