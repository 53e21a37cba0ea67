import type { ShardStats } from "@coterie/shard-engine";
import type { Core } from "../../cluster/core/core.ts";

export interface ShownAsRecoveringParts extends Pick<Core, "self"> {
  readonly installedRing: Pick<Core["installedRing"], "ring">;
}

/**
 * The partitions that operators see as recovering. A node that owns nothing lacks nothing, so it shows none.
 *
 * Such a node has marks all the same: from its first start, or after damage, until a majority of the owners confirms
 * that it is no owner (see `RecoveryEpochs`). They show as soon as it learns of a ring in which it is one.
 */
export function shownAsRecovering(
  { self, installedRing }: ShownAsRecoveringParts,
  shards: readonly ShardStats[],
): number[] {
  if (installedRing.ring?.isOldOrNewOwner(self) === false) return [];
  return shards.flatMap((shard) => shard.recoveringPartitions);
}
