import type { RowKey } from "@coterie/core";
import type { DamagedRows } from "../leaves/damaged-rows.ts";
import type { MerkleLeaves } from "../leaves/merkle-leaves.ts";
import type { HeldRow } from "../row-format/held-row.ts";
import type { OrderedTransaction } from "../store/ordered-store.ts";

/** What a shard knows about its rows besides the store. */
export interface RowIndexes {
  readonly leaves: MerkleLeaves;
  readonly damagedRows: DamagedRows;
}

/** Deletes one row, and takes it out of the leaves and the list of damaged rows. `held`: what the store has for it. */
export function deleteRow(
  transaction: OrderedTransaction,
  { leaves, damagedRows }: RowIndexes,
  partition: number,
  row: RowKey,
  held: HeldRow,
): void {
  leaves.stage(transaction, partition, row, held, undefined);
  damagedRows.forget(row);
  transaction.delete("rows", row);
}
