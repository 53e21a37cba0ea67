import type { HintStore } from "../hints/hint-store.ts";
import { getRow } from "../row-format/held-row.ts";
import { partitionRange } from "../row-format/row-key.ts";
import { deleteRow, type RowIndexes } from "../rows/delete-row.ts";
import { entriesOf } from "../store/entries-of.ts";
import type { OrderedTransaction } from "../store/ordered-store.ts";

export interface PartitionIndexes extends RowIndexes {
  readonly hints: HintStore;
}

/**
 * Deletes all rows and hints of a partition. They are from before a collection round, and could bring back what it has
 * deleted.
 */
export function discardPartition(
  transaction: OrderedTransaction,
  indexes: PartitionIndexes,
  partition: number,
  partitions: number,
): void {
  const { from, to } = partitionRange(partition, partitions);
  for (const { key } of entriesOf(transaction, "rows", from, to)) {
    deleteRow(transaction, indexes, partition, key, getRow(transaction, key));
  }
  indexes.hints.discard(transaction, from, to);
}
