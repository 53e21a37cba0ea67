import { fromHex, type RowKey, toHex } from "@coterie/core";

/** A bucket is small up to this many rows in one shard. */
const ROWS_MAX = 128;
/** Of all buckets together. Beyond that, the oldest bucket is forgotten. */
const ALL_ROWS_MAX = 2_048;

/**
 * The row keys of the small buckets that have begun since the shard started. The rows of all buckets are mixed, so
 * without these keys, an index of one row would have to read the whole shard. That would happen even to an index that
 * is declared with its bucket, because the first writes can reach a shard before the definition does.
 *
 * A list has all rows of its bucket. It may also have rows that were deleted, or never committed.
 */
export class SmallBuckets {
  /** By `bucketIdOf`, the oldest first. */
  readonly #rows = new Map<string, Set<string>>();
  #size = 0;

  /** To be called when the bucket is known to have no rows. */
  begin(id: string): void {
    this.#forget(id);
    this.#rows.set(id, new Set());
  }

  add(id: string, rowKey: RowKey): void {
    const rows = this.#rows.get(id);
    if (rows === undefined) return;
    this.#size -= rows.size;
    this.#size += rows.add(toHex(rowKey)).size;
    if (rows.size > ROWS_MAX) this.#forget(id);
    if (this.#size > ALL_ROWS_MAX) this.#forget(this.#rows.keys().next().value!);
  }

  /** Forgets the buckets that have no rows any more. */
  keepOnly(filled: ReadonlyMap<string, unknown>): void {
    for (const id of this.#rows.keys()) if (!filled.has(id)) this.#forget(id);
  }

  /** Undefined if the bucket is not small, or began earlier. */
  rowsOf(id: string): RowKey[] | undefined {
    const rows = this.#rows.get(id);
    return rows && [...rows].map((hex) => fromHex(hex)!);
  }

  #forget(id: string): void {
    this.#size -= this.#rows.get(id)?.size ?? 0;
    this.#rows.delete(id);
  }
}
