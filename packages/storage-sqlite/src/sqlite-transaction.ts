import { assert } from "@coterie/core";
import type { AnySpace, Entry, Gap, OrderedTransaction } from "@coterie/shard-engine";
import type { Layout } from "./layout/direct-layout.ts";
import type { Span } from "./prefetch/prefetcher.ts";

/** What a transaction needs of its store. */
export interface TransactionHost {
  /** Commits a transaction with this many writes. */
  commit(writes: number): void;
  rollback(): void;
  mend(gap: Gap): void;
  /** Rolls the transaction back and throws the `StorageError`. */
  fail(error: unknown): never;
  layoutOf(space: AnySpace): Layout;
  /** May throw, to put the read off. The transaction stays open then. */
  beforeRange(space: AnySpace, span: Omit<Span, "table">): void;
  noteRead(ms: number, rows: number, bytes: number): void;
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
      const startedMs = performance.now();
      const value = this.#host.layoutOf(space).get(space, key);
      this.#host.noteRead(performance.now() - startedMs, 1, value?.length ?? 0);
      return value;
    } catch (error) {
      return this.#fail(error);
    }
  }

  put(space: AnySpace, key: Uint8Array, value: Uint8Array, isBulk?: boolean): void {
    this.#check();
    try {
      this.#host.layoutOf(space).put(space, key, value, isBulk);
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
    isDescending = false,
  ): readonly Entry[] {
    this.#check();
    this.#host.beforeRange(space, { from, to, isDescending });
    try {
      const startedMs = performance.now();
      const layout = this.#host.layoutOf(space);
      const entries = layout[isDescending ? "rangeDescending" : "range"](space, from, to, limit);
      const bytes = entries.reduce((sum, { value }) => sum + value.length, 0);
      this.#host.noteRead(performance.now() - startedMs, entries.length, bytes);
      return entries;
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
    return this.range(space, from, to, limit, true);
  }

  mend(gap: Gap): void {
    this.#check();
    try {
      this.#host.mend(gap);
    } catch (error) {
      this.#fail(error);
    }
    this.#writes++;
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
