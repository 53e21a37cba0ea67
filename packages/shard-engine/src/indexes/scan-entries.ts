import { layoutOfBucket } from "@coterie/hash-ring/internal";
import type { IndexScan, ScannedEntries, WhyUnanswered } from "../commands/index-commands.ts";
import { isRefused, type Refused } from "../commands/refusal.ts";
import type { ShardMeta } from "../meta/shard-meta.ts";
import { ringOfEpoch } from "../ring/ring-check.ts";
import { partitionOfRow } from "../row-format/row-key.ts";
import type { AnySpace, OrderedStore, OrderedTransaction } from "../store/ordered-store.ts";
import { EntryWalk } from "./entry-walk.ts";
import { FoundEntries } from "./found-entries.ts";
import type { Index } from "./index-catalog.ts";
import { isKeyOrder } from "./key-order.ts";
import { walkKeys } from "./key-walk.ts";
import { unindexedRow } from "./several-lists.ts";

/**
 * Answers a scan. The entries of all partitions lie mixed in the order of their terms. So a scan needs one search
 * however many partitions it asks for, and passes over the entries of the others. `index` is undefined if the shard
 * has none that it trusts. The result is undefined if the scan finds the index damaged.
 */
export function scanEntries(
  transaction: OrderedTransaction<AnySpace>,
  scan: IndexScan,
  index: Index | undefined,
  { meta, store }: { readonly meta: ShardMeta; readonly store: Pick<OrderedStore, "isSlow"> },
): ScannedEntries | Refused | undefined {
  const shardRing = ringOfEpoch(meta, scan.epoch);
  if (isRefused(shardRing)) return shardRing;
  const { ring, self, primaryOf } = shardRing;
  const { partitions } = meta;
  const { bucket, linearizable } = scan.index;
  const home = linearizable ? layoutOfBucket(ring.record, bucket)?.home : undefined;
  const hasOwnRing = linearizable && ring.regions.length > 1;
  // An incomplete index answers queries, but tells operators and `ready` that it is still being built.
  const built = builtPartitions(index, partitions, scan.withSize);
  const whyUnanswered = (partition: number): WhyUnanswered | undefined => {
    const isPrimary = hasOwnRing
      ? ring.atHome(home).isPrimary(self, partition, scan.n)
      : primaryOf.has(partition, scan.n);
    if (!isPrimary) return "notPrimary";
    if (meta.isCommittedAsRecovering(partition)) return "recovering";
    return partition < built ? undefined : "building";
  };
  const isWanted = new Uint8Array(partitions);
  const unanswered: ScannedEntries["unanswered"][number][] = [];
  for (let at = 0; at < scan.partitions.length; at++) {
    const partition = scan.partitions[at]!;
    if (partition % meta.shards !== meta.shard) continue;
    const why = partition < partitions ? whyUnanswered(partition) : "notPrimary";
    if (why === undefined) isWanted[partition] = 1;
    else unanswered.push({ partition, why });
  }
  const found = new FoundEntries(transaction, scan, isWanted, store);
  let read: Pick<ScannedEntries, "bound" | "tooManyAlike"> | undefined = { bound: undefined };
  if (index !== undefined && isWanted.includes(1)) {
    read = isKeyOrder(scan.index)
      ? { bound: walkKeys(transaction, scan, index.id, found) }
      : new EntryWalk(transaction, scan, index, found).read();
  }
  const [positions, rows] = [found.positions.finish(), found.rows.finish()];
  const unindexed = index && unindexedRow(transaction, scan, index, isWanted);
  return read && { type: "entries", positions, rows, unanswered, unindexed, ...read };
}

/** Rows lie in the order of their partitions, so the index is built in all partitions below this number. */
function builtPartitions(
  index: Index | undefined,
  partitions: number,
  isCompleting = false,
): number {
  if (index === undefined) return 0;
  const from = index.unbuiltFrom ?? (isCompleting ? index.incompleteFrom : undefined);
  if (from === undefined) return partitions;
  return from.length === 0 ? 0 : partitionOfRow(from, partitions);
}
