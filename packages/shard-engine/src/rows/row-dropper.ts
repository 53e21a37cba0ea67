import { isRefused, refused } from "../commands/refusal.ts";
import type { DropDamagedCommand, DropRowCommand, Staged } from "../commands/shard-commands.ts";
import type { ShardMeta } from "../meta/shard-meta.ts";
import { ringOfEpoch } from "../ring/ring-check.ts";
import { getRow } from "../row-format/held-row.ts";
import { partitionOfRow, partitionsOfDamagedKey } from "../row-format/row-key.ts";
import type { OrderedTransaction } from "../store/ordered-store.ts";
import { deleteRow, type RowIndexes } from "./delete-row.ts";

/** Drops rows that this replica must not keep: leftovers of a ring change, and damaged rows. */
export class RowDropper {
  readonly #meta: ShardMeta;
  readonly #indexes: RowIndexes;

  constructor(meta: ShardMeta, indexes: RowIndexes) {
    this.#meta = meta;
    this.#indexes = indexes;
  }

  /**
   * Deletes a row that this node lost in a ring change. Epoch and primaries are checked in the transaction, so a node
   * that is a primary again keeps the row (unless the deprecated `regained` is set).
   */
  dropLeftover(transaction: OrderedTransaction, command: DropRowCommand): Staged {
    const { epoch, row, n, regained } = command;
    const shardRing = ringOfEpoch(this.#meta, epoch);
    if (isRefused(shardRing)) return shardRing;
    const { ring, self } = shardRing;
    const held = getRow(transaction, row);
    if (held.state === "absent") return { type: "accepted" };
    if (held.stored === undefined) {
      return refused("invalid", "the row is damaged: nobody can tell whose it is");
    }
    const partition = partitionOfRow(row, ring.record.partitions);
    if (!regained && ring.isPrimary(self, partition, n)) {
      return refused("invalid", `${self} is a primary of partition ${partition} in epoch ${epoch}`);
    }
    deleteRow(transaction, this.#indexes, partition, row, held);
    return { type: "accepted" };
  }

  /** Deletes the damaged rows of a partition that were found. Their contents are lost, so the partition recovers. */
  dropDamaged(transaction: OrderedTransaction, { partition }: DropDamagedCommand): Staged {
    for (const row of this.#indexes.damagedRows.in(partition, this.#meta.partitions)) {
      const held = getRow(transaction, row);
      if (held.state !== "damaged") {
        this.#indexes.damagedRows.forget(row);
        continue;
      }
      deleteRow(transaction, this.#indexes, partition, row, held);
      this.#meta.stageRecovering(transaction, partition, true);
    }
    return { type: "accepted" };
  }

  /**
   * Deletes the rows with damaged keys that were found. Nobody knows which rows are missing instead of them, so whole
   * partitions recover.
   *
   * If other keys beside such a row are damaged, too, no search finds it, and it stays. The store reports those keys
   * when they are read. The partition is not read again at once, because that would only find the same row.
   */
  dropRowsWithDamagedKeys(transaction: OrderedTransaction): void {
    const { shard, shards, partitions } = this.#meta;
    for (const row of this.#indexes.damagedRows.withDamagedKeys) {
      const isFound = transaction.get("rows", row) !== undefined;
      transaction.delete("rows", row);
      this.#indexes.damagedRows.forget(row);
      for (const partition of partitionsOfDamagedKey(row, partitions)) {
        if (partition % shards !== shard) continue;
        if (isFound) this.recoverLost(transaction, partition);
        else this.#meta.stageRecovering(transaction, partition, true);
      }
    }
  }

  /**
   * Rows of the partition are gone from the disk. Its Merkle leaves may still include them, so these are computed
   * again.
   */
  recoverLost(transaction: OrderedTransaction, partition: number): void {
    this.#indexes.leaves.stageDoubt(transaction, partition);
    this.#meta.stageRecovering(transaction, partition, true);
  }
}
