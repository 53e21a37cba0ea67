import { assert, type RowKey } from "@coterie/core";
import { isRefused, type Refused, refused } from "../commands/refusal.ts";
import type { BucketRules } from "../commands/shard-commands.ts";
import type { ShardMeta, ShardRing } from "../meta/shard-meta.ts";
import { partitionOfRow } from "../row-format/row-key.ts";

/** The fields that every command on a row has. */
interface RowCommand {
  readonly epoch: number;
  readonly rowKey: RowKey;
  readonly bucket: Pick<BucketRules, "n">;
}

/**
 * Returns the partition of a command's row, if this node is a primary of it under the command's epoch. The check is in
 * the transaction that reads or writes the row. If it came earlier, a write that waits in a queue could be carried out
 * under the old ring, after a gainer has copied the partition.
 */
export function partitionIfPrimary(meta: ShardMeta, command: RowCommand): number | Refused {
  const shardRing = ringOfEpoch(meta, command.epoch);
  if (isRefused(shardRing)) return shardRing;
  const { ring, self, primaryOf } = shardRing;
  const partition = partitionOfRow(command.rowKey, ring.record.partitions);
  assert(partition % meta.shards === meta.shard, "a row came to a shard that does not keep it");
  if (primaryOf.has(partition, command.bucket.n)) return partition;
  return refused(
    "notPrimary",
    `${self} is none of the ${command.bucket.n} primaries of partition ${partition} in epoch ${meta.epoch}`,
  );
}

/** The ring of the shard, if it has the command's epoch. */
export function ringOfEpoch(meta: ShardMeta, epoch: number): ShardRing | Refused {
  const { shardRing } = meta;
  if (shardRing !== undefined && meta.epoch === epoch) return shardRing;
  return refused(
    "epoch",
    `the command is for epoch ${epoch}, and this shard ${describeOwnRing(meta)}`,
  );
}

function describeOwnRing({ epoch }: ShardMeta): string {
  return epoch === 0 ? "has no ring yet" : `has the ring of epoch ${epoch}`;
}
