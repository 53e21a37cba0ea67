import { type RowKey, toHex } from "@coterie/core";
import { isPlainRow, isRowKey, partitionOfRow } from "../row-format/row-key.ts";

/** The keys of at most this many damaged rows are remembered. */
const DAMAGED_ROWS_MAX = 10_000;

/** The damaged rows that were found and not yet overwritten. */
export class DamagedRows {
  readonly #rows = new Map<string, Uint8Array>();
  readonly #onMet: () => void;
  #forgotten: string[] = [];
  #found = 0;

  /** `onMet` is called for each damaged row that the store returns, also if it is known already. */
  constructor(onMet: () => void) {
    this.#onMet = onMet;
  }

  get count(): number {
    return this.#rows.size;
  }

  /** How many were found since the start, with those that are repaired by now. */
  get found(): number {
    return this.#found;
  }

  /** The partitions that have damaged rows. `count`: how many partitions there are. */
  partitions(count: number): number[] {
    if (this.#rows.size === 0) return [];
    const met = new Set([...this.#rows.values()].map((rowKey) => partitionOfRow(rowKey, count)));
    return [...met].sort((a, b) => a - b);
  }

  /** The keys of the damaged rows in a partition. `count`: how many partitions there are. */
  in(partition: number, count: number): readonly Uint8Array[] {
    return [...this.#rows.values()].filter((rowKey) => partitionOfRow(rowKey, count) === partition);
  }

  /** The rows whose keys may be damaged. Nobody can ask for such a row, and another one is missing instead. */
  get withDamagedKeys(): readonly Uint8Array[] {
    return [...this.#rows.values()].filter((rowKey) => !isPlainRow(rowKey) || !isRowKey(rowKey));
  }

  /** Returns false if the row is known already. */
  add(rowKey: RowKey): boolean {
    this.#onMet();
    const before = this.#rows.size;
    if (before < DAMAGED_ROWS_MAX) this.#rows.set(toHex(rowKey), rowKey.slice());
    this.#found += this.#rows.size - before;
    return this.#rows.size > before;
  }

  /** To be called when the row is overwritten or deleted. */
  forget(rowKey: RowKey): void {
    if (this.#rows.size > 0) this.#forgotten.push(toHex(rowKey));
  }

  /** To be called when the transaction has ended. */
  afterTransaction(committed: boolean): void {
    if (committed) for (const row of this.#forgotten) this.#rows.delete(row);
    this.#forgotten = [];
  }
}
