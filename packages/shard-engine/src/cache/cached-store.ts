import type { RowKey } from "@coterie/core";
import type {
  Entry,
  Gap,
  OrderedStore,
  OrderedTransaction,
  Space,
  StoreStats,
} from "../store/ordered-store.ts";
import { RowSlab } from "./row-slab.ts";

/**
 * Longer values are not cached. Each would push out hundreds of others, and save little compared with the time of its
 * write.
 */
const VALUE_BYTES_MAX = 8 << 10;

/**
 * A store that caches the rows that were read or written last. A write reads its row first, and through the SQLite
 * driver this takes longer than the write itself. A cluster takes 5 to 10 % more puts with it.
 *
 * Invariant: the cache has what the store would return in the open transaction, or in the next one. Every write goes to
 * both. If a transaction with writes does not commit, the next one starts with an empty cache. `range` always reads the
 * store, because it serves the checks of what is on the disk. If such a check finds damaged or lost rows, it calls
 * `forget`. Otherwise a repair would find these rows in the cache and write nothing.
 */
export class CachedStore implements Required<Omit<OrderedStore, "whyFull">> {
  readonly #store: OrderedStore;
  readonly #rows: RowSlab;
  /** Whether the cache has a write that is not committed. */
  #written = false;

  /** `bytesMax`: memory for rows. */
  constructor(store: OrderedStore, bytesMax: number) {
    this.#store = store;
    this.#rows = new RowSlab(bytesMax);
  }

  begin(): OrderedTransaction {
    const transaction = this.#store.begin();
    if (this.#written) this.#rows.clear();
    this.#written = false;
    return new CachedTransaction(transaction, this);
  }

  close(): void {
    this.#store.close();
  }

  forget(): void {
    this.#rows.clear();
  }

  get whyFull(): string | undefined {
    return this.#store.whyFull;
  }

  get isSlow(): boolean {
    return this.#store.isSlow === true;
  }

  stats(): StoreStats | undefined {
    return this.#store.stats?.();
  }

  sync(): void {
    this.#store.sync();
  }

  upgradeLayout(featureLevel?: number): void {
    this.#store.upgradeLayout(featureLevel);
  }

  scrub(isThorough?: boolean): void {
    this.#store.scrub?.(isThorough);
  }

  get hasJournal(): boolean {
    return this.#store.hasJournal;
  }

  get hasIndexEntries(): boolean {
    return this.#store.hasIndexEntries;
  }

  has(rowKey: RowKey): boolean {
    return this.#rows.find(rowKey) !== undefined;
  }

  /** Reads a row in the open transaction, from the cache if possible. */
  recall(transaction: OrderedTransaction, key: Uint8Array): Uint8Array | undefined {
    const at = this.#rows.find(key);
    if (at !== undefined) return this.#rows.versionsAt(at);
    const value = transaction.get("rows", key);
    this.#keep(key, value);
    return value;
  }

  /** Called when a row was written. `value` is undefined if it was deleted. */
  remember(key: Uint8Array, value: Uint8Array | undefined): void {
    this.#written = true;
    this.#keep(key, value);
  }

  committed(): void {
    this.#written = false;
  }

  #keep(rowKey: RowKey, value: Uint8Array | undefined): void {
    if (value !== undefined && value.length > VALUE_BYTES_MAX) this.#rows.drop(rowKey);
    else this.#rows.keep({ rowKey, value: value, n: 0, era: undefined });
  }
}

class CachedTransaction implements OrderedTransaction {
  readonly #transaction: OrderedTransaction;
  readonly #cache: CachedStore;

  constructor(transaction: OrderedTransaction, cache: CachedStore) {
    this.#transaction = transaction;
    this.#cache = cache;
  }

  get(space: Space, key: Uint8Array): Uint8Array | undefined {
    if (space !== "rows") return this.#transaction.get(space, key);
    return this.#cache.recall(this.#transaction, key);
  }

  put(space: Space, key: Uint8Array, value: Uint8Array, isBulk?: boolean): void {
    this.#transaction.put(space, key, value, isBulk);
    if (space === "rows") this.#cache.remember(key, value);
  }

  delete(space: Space, key: Uint8Array): void {
    this.#transaction.delete(space, key);
    if (space === "rows") this.#cache.remember(key, undefined);
  }

  range(
    space: Space,
    from: Uint8Array,
    to: Uint8Array | undefined,
    limit: number,
  ): readonly Entry[] {
    return this.#transaction.range(space, from, to, limit);
  }

  rangeDescending(
    space: Space,
    from: Uint8Array,
    to: Uint8Array | undefined,
    limit: number,
  ): readonly Entry[] {
    return this.#transaction.rangeDescending(space, from, to, limit);
  }

  mend(gap: Gap): void {
    this.#transaction.mend(gap);
  }

  commit(): void {
    this.#transaction.commit();
    this.#cache.committed();
  }

  rollback(): void {
    this.#transaction.rollback();
  }
}
