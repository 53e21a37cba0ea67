import type { ShardStats } from "@coterie/shard-engine";
import type { Core } from "../../cluster/core/core.ts";

export interface RecoveringCountParts extends Pick<Core, "self"> {
  readonly installedRing: Pick<Core["installedRing"], "ring">;
}

/**
 * How many partitions operators see as recovering. A node that owns nothing lacks nothing, so it shows none.
 *
 * Such a node has marks all the same: from its first start, or after damage, until a majority of the owners confirms
 * that it is no owner (see `RecoveryEpochs`). They show as soon as it learns of a ring in which it is one.
 */
export function recoveringCount(
  { self, installedRing }: RecoveringCountParts,
  shards: readonly ShardStats[],
): number {
  if (installedRing.ring?.isOldOrNewOwner(self) === false) return 0;
  return shards.reduce((sum, shard) => sum + shard.recoveringPartitions.length, 0);
}
