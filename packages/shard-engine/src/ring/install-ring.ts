import { bytesEqual, decodeOrUndefined, isNodeId } from "@coterie/core";
import { RingView } from "@coterie/hash-ring";
import { decodeRingRecord } from "@coterie/hash-ring/internal";
import { type Refused, refused } from "../commands/refusal.ts";
import type { InstallRingCommand } from "../commands/shard-commands.ts";
import type { LinearizableStore } from "../linearizable/linearizable-store.ts";
import type { ShardMeta } from "../meta/shard-meta.ts";
import type { OrderedTransaction } from "../store/ordered-store.ts";

/**
 * Stages a ring, or says why not. If the ring is already in force, it writes nothing and returns no error.
 *
 * A node becomes an owner in the phase `joining` and copies its partitions then. The change goes on only when these
 * copies are complete. So a node that finds itself an owner without having served in that phase has lost what it
 * copied. All its partitions recover.
 */
export function installRing(
  meta: ShardMeta,
  linearizable: LinearizableStore,
  transaction: OrderedTransaction,
  { self, record: bytes }: InstallRingCommand,
): Refused | undefined {
  const record = decodeOrUndefined(decodeRingRecord, bytes);
  if (record === undefined) return refused("invalid", "the ring record cannot be decoded");
  if (!isNodeId(self)) return refused("invalid", `"${self}" is not a node id`);
  const { shardRing } = meta;
  if (shardRing !== undefined) {
    const { partitions } = shardRing.ring.record;
    if (record.epoch < meta.epoch) {
      return refused("epoch", `epoch ${record.epoch} is over: the shard has epoch ${meta.epoch}`);
    }
    if (self !== shardRing.self || record.partitions !== partitions) {
      return refused(
        "invalid",
        `the store belongs to ${shardRing.self} in a ring of ${partitions} partitions, not to ${self} in one of ${record.partitions}`,
      );
    }
    if (record.epoch === meta.epoch) {
      if (bytesEqual(bytes, shardRing.record)) return undefined;
      return refused("invalid", `two different rings have epoch ${record.epoch}`);
    }
    const isNewOwner =
      !shardRing.ring.isOldOrNewOwner(self) && new RingView(record).isOldOrNewOwner(self);
    if (isNewOwner && record.phase !== "joining") meta.stageRecovering(transaction, "all", true);
  }
  if (record.linearizable !== undefined) {
    linearizable.discardBeforeGain(transaction, new RingView(record), self);
  }
  meta.stageRing(transaction, self, bytes);
  return undefined;
}
