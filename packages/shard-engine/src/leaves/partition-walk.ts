import { compareBytes, type RowKey } from "@coterie/core";
import type { LeafSpace, TreeShape } from "@coterie/merkle-tree";
import { decodeFoundRow } from "../row-format/row-codec.ts";
import { partitionRange, tokenOf } from "../row-format/row-key.ts";
import { successor } from "../store/entries-of.ts";
import type { OrderedTransaction } from "../store/ordered-store.ts";
import { type CountedRow, countedRow, PartitionLeaves } from "./partition-leaves.ts";

/** Rows are read a few at a time, and about this many bytes, so that large ones do not fill the memory. */
const STEP_ROWS = { first: 4, max: 64 };
const STEP_BYTES = 1 << 20;

/**
 * Adds up the rows of one partition, a few at a time, while writes continue. Rows before the cursor are counted, and so
 * are their changes.
 */
export class PartitionWalk {
  readonly partition: number;
  readonly found: PartitionLeaves;
  /** Whether a row could not be read. It is missing in the sums. */
  hasMetDamage = false;
  readonly #space: LeafSpace;
  readonly #end: Uint8Array | undefined;
  #cursor: Uint8Array;
  /** How many rows are read next, by the size of the last ones. */
  #rowsNext = STEP_ROWS.first;

  constructor(partition: number, space: LeafSpace, shape: TreeShape) {
    this.partition = partition;
    this.found = new PartitionLeaves(shape);
    this.#space = space;
    const { from, to } = partitionRange(partition, space.partitions);
    this.#cursor = from;
    this.#end = to;
  }

  /** Reads on, at most `rowsMax` rows. Calls `noteDamaged` for each damaged one. */
  step(
    transaction: OrderedTransaction,
    rowsMax: number,
    noteDamaged: (rowKey: RowKey) => void,
  ): { readonly rows: number; readonly bytes: number; readonly ended: boolean } {
    const limit = Math.min(this.#rowsNext, rowsMax);
    const entries = transaction.range("rows", this.#cursor, this.#end, limit);
    let bytes = 0;
    for (const { key, value } of entries) {
      bytes += key.length + value.length;
      const stored = decodeFoundRow(key, value);
      if (stored === undefined) {
        noteDamaged(key);
        this.hasMetDamage = true;
        this.found.countDamaged(key.length + value.length);
      } else {
        const counted = countedRow(key, stored, value.length);
        this.found.replace(this.#space.leafOf(tokenOf(key)), undefined, counted);
      }
    }
    const fitting = Math.floor((entries.length * STEP_BYTES) / (bytes + 1));
    this.#rowsNext = Math.max(1, Math.min(fitting, 4 * this.#rowsNext, STEP_ROWS.max));
    const last = entries.at(-1);
    if (last !== undefined) this.#cursor = successor(last.key);
    return { rows: entries.length, bytes, ended: entries.length < limit };
  }

  /**
   * Call this when the walk has ended, and its sums are not those that were known. A damaged key can look like one of a
   * later partition, and end the range too early. The store notices that its keys are out of order when it reads on.
   */
  lookAhead(transaction: OrderedTransaction): void {
    transaction.range("rows", this.#cursor, undefined, 2);
  }

  /**
   * Called when a row of the partition has changed. Rows after the cursor need nothing: the walk will read them as they
   * are then.
   */
  replace(
    rowKey: RowKey,
    leaf: number,
    before: CountedRow | undefined,
    after: CountedRow | undefined,
  ): void {
    if (compareBytes(rowKey, this.#cursor) < 0) this.found.replace(leaf, before, after);
  }
}
