import { ByteWriter, compareBytes } from "@coterie/core";
import { layoutOfBucket } from "@coterie/hash-ring/internal";
import { type KeyRange, PAGE_BYTES_MAX, rangeAfter } from "@coterie/versions/internal";
import type { IndexScan, ScannedEntries, WhyUnanswered } from "../commands/index-commands.ts";
import { isRefused, type Refused } from "../commands/refusal.ts";
import type { ShardMeta } from "../meta/shard-meta.ts";
import { ringOfEpoch } from "../ring/ring-check.ts";
import { partitionOfRow } from "../row-format/row-key.ts";
import type { AnySpace, OrderedTransaction } from "../store/ordered-store.ts";
import { ID_BYTES, keyAtPosition, NO_BYTES } from "./entry-format.ts";
import type { Index } from "./index-catalog.ts";
import { rowOfPosition } from "./terms.ts";

/** An answer ends after this many entries, of whatever partitions, because the shard's writes wait meanwhile. */
const LOOKED_AT_MAX = 4_096;
/** Entries that are read from the store at a time. */
const READ_ENTRIES_MAX = 256;

/**
 * Answers a scan. The entries of all partitions lie mixed in the order of their terms. So a scan needs one search
 * however many partitions it asks for, and passes over the entries of the others. `index` is undefined if the shard
 * has none that it trusts.
 */
export function scanEntries(
  transaction: OrderedTransaction<AnySpace>,
  scan: IndexScan,
  index: Index | undefined,
  meta: ShardMeta,
): ScannedEntries | Refused {
  const shardRing = ringOfEpoch(meta, scan.epoch);
  if (isRefused(shardRing)) return shardRing;
  const { ring, self, primaryOf } = shardRing;
  const { partitions } = meta;
  const { bucket, linearizable } = scan.index;
  const home = linearizable ? layoutOfBucket(ring.record, bucket)?.home : undefined;
  const hasOwnRing = linearizable && ring.regions.length > 1;
  const built = builtPartitions(index, partitions);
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
  for (const partition of scan.partitions) {
    if (partition % meta.shards !== meta.shard) continue;
    const why = partition < partitions ? whyUnanswered(partition) : "notPrimary";
    if (why === undefined) isWanted[partition] = 1;
    else unanswered.push({ partition, why });
  }
  if (index === undefined || !isWanted.includes(1))
    return { type: "entries", positions: NO_BYTES, bound: undefined, unanswered };
  const { positions, bound } = readPositions(transaction, scan, index.id, isWanted);
  return { type: "entries", positions, bound, unanswered };
}

/** Rows lie in the order of their partitions, so the index is built in all partitions below this number. */
function builtPartitions(index: Index | undefined, partitions: number): number {
  if (index === undefined) return 0;
  return index.unbuiltFrom === undefined
    ? partitions
    : partitionOfRow(index.unbuiltFrom, partitions);
}

function readPositions(
  transaction: OrderedTransaction<AnySpace>,
  { from, to, reverse, limit }: IndexScan,
  id: number,
  isWanted: Uint8Array,
): Pick<ScannedEntries, "positions" | "bound"> {
  const positions = new ByteWriter(1_024);
  let [found, lookedAt] = [0, 0];
  let last: Uint8Array | undefined;
  let rest: KeyRange = { from: keyAtPosition(id, from), to: keyAtPosition(id, to), reverse };
  while (compareBytes(rest.from, rest.to) < 0) {
    // One entry beyond the limit shows whether more follow. Each read is as long as all before, if those fell short.
    const count = Math.min(Math.max(limit + 1 - found, lookedAt), READ_ENTRIES_MAX);
    const entries = reverse
      ? transaction.rangeDescending!("indexEntries", rest.from, rest.to, count)
      : transaction.range("indexEntries", rest.from, rest.to, count);
    for (const { key } of entries) {
      const isFull =
        found >= limit || lookedAt >= LOOKED_AT_MAX || positions.length >= PAGE_BYTES_MAX;
      if (isFull && last !== undefined)
        return { positions: positions.finish(), bound: new Uint8Array(last) };
      last = key.subarray(ID_BYTES);
      lookedAt++;
      if (isWanted[partitionOfRow(rowOfPosition(last), isWanted.length)] === 0) continue;
      positions.block(last);
      found++;
    }
    if (entries.length < count) break;
    rest = rangeAfter(rest, entries.at(-1)!.key);
  }
  return { positions: positions.finish(), bound: undefined };
}
