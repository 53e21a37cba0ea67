import type { RowKey } from "@coterie/core";
import type { RowChanger } from "../changes/row-changer.ts";
import { isRefused, refused } from "../commands/refusal.ts";
import type { DropDamagedCommand, DropRowCommand, Staged } from "../commands/shard-commands.ts";
import type { DamagedRows } from "../leaves/damaged-rows.ts";
import type { MerkleLeaves } from "../leaves/merkle-leaves.ts";
import type { ShardMeta } from "../meta/shard-meta.ts";
import { ringOfEpoch } from "../ring/ring-check.ts";
import { foundRow, getRow } from "../row-format/held-row.ts";
import { partitionOfRow, partitionsOfDamagedKey } from "../row-format/row-key.ts";
import type { OrderedTransaction } from "../store/ordered-store.ts";

const space = "rows";

/** Drops rows that this replica must not keep: leftovers of a ring change or of a dropped bucket, and damaged rows. */
export class RowDropper {
  readonly #meta: ShardMeta;
  readonly #changer: RowChanger;
  readonly #leaves: MerkleLeaves;
  readonly #damagedRows: DamagedRows;

  constructor(
    meta: ShardMeta,
    changer: RowChanger,
    leaves: MerkleLeaves,
    damagedRows: DamagedRows,
  ) {
    this.#meta = meta;
    this.#changer = changer;
    this.#leaves = leaves;
    this.#damagedRows = damagedRows;
  }

  /**
   * Deletes a row that this node lost in a ring change. Epoch and primaries are checked in the transaction, so a node
   * that is a primary again keeps the row (unless `ofDroppedBucket` is set).
   */
  dropLeftover(transaction: OrderedTransaction, command: DropRowCommand): Staged {
    const { epoch, rowKey, n, ofDroppedBucket } = command;
    const shardRing = ringOfEpoch(this.#meta, epoch);
    if (isRefused(shardRing)) return shardRing;
    const { ring, self } = shardRing;
    const before = getRow(transaction, rowKey);
    if (before.state === "absent") return { type: "accepted" };
    if (before.stored === undefined) {
      return refused("invalid", "the row is damaged: nobody can tell whose it is");
    }
    const partition = partitionOfRow(rowKey, ring.record.partitions);
    if (!ofDroppedBucket && ring.isPrimary(self, partition, n)) {
      return refused("invalid", `${self} is a primary of partition ${partition} in epoch ${epoch}`);
    }
    const cause = ofDroppedBucket ? "dropped" : "moved";
    this.#changer.change(transaction, { space, partition, rowKey, before, cause });
    return { type: "accepted" };
  }

  /** Deletes the damaged rows of a partition that were found. Their contents are lost, so the partition recovers. */
  dropDamaged(transaction: OrderedTransaction, { partition }: DropDamagedCommand): Staged {
    for (const rowKey of this.#damagedRows.in(partition, this.#meta.partitions)) {
      const before = getRow(transaction, rowKey);
      if (before.state !== "damaged") {
        this.#damagedRows.forget(rowKey);
        continue;
      }
      this.#changer.change(transaction, { space, partition, rowKey, before, cause: "damaged" });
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
    for (const rowKey of this.#damagedRows.withDamagedKeys) {
      const before = foundRow(rowKey, transaction.get(space, rowKey));
      const isFound = before.state !== "absent";
      const change = { space, partition: undefined, rowKey, before, cause: "damaged" } as const;
      if (isFound) this.#changer.change(transaction, change);
      else this.#damagedRows.forget(rowKey);
      for (const partition of partitionsOfDamagedKey(rowKey, partitions)) {
        if (partition % shards !== shard) continue;
        if (isFound) this.recoverLost(transaction, partition);
        else this.#meta.stageRecovering(transaction, partition, true);
      }
    }
  }

  /** Lets the partition of a damaged row recover at once, because something else now lacks what the row holds. */
  recoverDamaged(transaction: OrderedTransaction, rowKey: RowKey): void {
    const { shard, shards, partitions } = this.#meta;
    this.#damagedRows.add(rowKey);
    for (const partition of partitionsOfDamagedKey(rowKey, partitions))
      if (partition % shards === shard) this.recoverLost(transaction, partition);
  }

  /**
   * Rows of the partition are gone from the disk. Its Merkle leaves may still include them, so these are computed
   * again.
   */
  recoverLost(transaction: OrderedTransaction, partition: number): void {
    this.#leaves.stageDoubt(transaction, partition);
    this.#meta.stageRecovering(transaction, partition, true);
  }
}
