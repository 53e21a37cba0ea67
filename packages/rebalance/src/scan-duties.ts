import type { NodeId } from "@coterie/core";
import type { RingRecord, RingView } from "@coterie/hash-ring";
import { countToOverlapEveryQuorum, type QuorumRules } from "./quorum-rules.ts";

/** What one node must scan before the ring may switch. A *scan* is the reading of a partition in order to copy it. */
export interface ScanDuty {
  readonly node: NodeId;
  readonly partition: number;
  /** The old primaries without `node` itself, in the order of preference. */
  readonly sources: readonly NodeId[];
  /** Number of sources to read. Together with `node`, they have every write that the old primaries acknowledged. */
  readonly required: number;
}

/**
 * Lists the scans that a change in `joining` needs: each gainer scans its new partitions, for each N. `rules` has one
 * entry for each N in use (`weakestRules`). One scan can meet several duties, because it reads the rows of all buckets.
 *
 * If fewer than N owners remain, those that stay scan each other and the nodes that leave. Otherwise, a write that one
 * leaving and one staying node acknowledged would have fewer copies after each change.
 */
export function scanDuties(ring: RingView, rules: readonly QuorumRules[]): readonly ScanDuty[] {
  const cacheKey = rules.map(({ n, wMin }) => `${n} ${wMin}`).join();
  const cached = dutiesCache.get(ring.record);
  if (cached?.cacheKey === cacheKey) return cached.duties;
  const duties = listDuties(ring, rules);
  dutiesCache.set(ring.record, { cacheKey, duties });
  return duties;
}

/** A cache, because several parts of a node ask for the duties of the same record. Records are immutable. */
const dutiesCache = new WeakMap<RingRecord, { cacheKey: string; duties: readonly ScanDuty[] }>();

function listDuties(ring: RingView, rules: readonly QuorumRules[]): readonly ScanDuty[] {
  const duties: ScanDuty[] = [];
  for (const { n, wMin } of rules) {
    const next = ring.nextRing(n);
    if (next === undefined) continue;
    const old = ring.ownersRing(n);
    for (let partition = 0; partition < ring.record.partitions; partition++) {
      const before = old.primaries(partition);
      const after = next.primaries(partition);
      const shrinks = after.length < before.length;
      // N − wMin + 1: this many old primaries include one of every write quorum.
      const required = countToOverlapEveryQuorum(before.length, wMin);
      for (const node of after) {
        const isOldPrimary = before.includes(node);
        if (isOldPrimary && !shrinks) continue;
        const sources = before.filter((id) => id !== node);
        // A node that holds the partition already counts as one of its sources.
        const sourcesNeeded = Math.min(sources.length, isOldPrimary ? required - 1 : required);
        if (sourcesNeeded > 0) duties.push({ node, partition, sources, required: sourcesNeeded });
      }
    }
  }
  return duties;
}
