import type { NodeId } from "@coterie/core";
import type { RingView } from "@coterie/hash-ring";
import { layoutsOf } from "@coterie/hash-ring/internal";

/** The numbers of a bucket that decide how much of a ring change must be done before the next step. */
export interface QuorumRules {
  /** N: the replicas of each key. There are fewer if the ring has fewer owners. */
  readonly n: number;
  /** The lowest R that a strict read may use. */
  readonly rMin: number;
  /** The lowest W that a strict write may use. */
  readonly wMin: number;
}

/** The rules of a bucket that is created by its first use. */
export const DEFAULT_RULES: QuorumRules = { n: 3, rMin: 2, wMin: 2 };

/**
 * Returns, for each N of a bucket, the smallest quorums that a strict request may use. What is safe for them is safe
 * for larger ones.
 */
export function weakestRules(
  reports: ReadonlyMap<NodeId, { readonly rules: readonly QuorumRules[] }>,
): readonly QuorumRules[] {
  const weakest = new Map<number, QuorumRules>([[DEFAULT_RULES.n, DEFAULT_RULES]]);
  for (const { rules } of reports.values()) {
    for (const { n, rMin, wMin } of rules) {
      const other = weakest.get(n) ?? { n, rMin, wMin };
      weakest.set(n, {
        n,
        rMin: Math.min(rMin, other.rMin),
        wMin: Math.min(wMin, other.wMin),
      });
    }
  }
  return [...weakest.values()].sort((a, b) => a.n - b.n);
}

/**
 * How many of `copies` replicas are enough to include a member of every quorum: `copies - quorum + 1`. If the ring has
 * fewer owners than a quorum needs, each owner has every acknowledged write, and one is enough.
 */
export function countToOverlapEveryQuorum(copies: number, quorum: number): number {
  return copies - Math.min(copies, quorum) + 1;
}

/**
 * Where the linearizable buckets of a cluster with several regions are, and their quorums. Reports leave them out,
 * because the rules of a report hold in every region.
 */
export function homeRules(
  ring: RingView,
): readonly { view: RingView; n: number; majority: number }[] {
  if (ring.regions.length === 1) return [];
  return layoutsOf(ring.record).map(({ n, home }) => ({
    view: ring.atHome(home),
    n,
    majority: Math.floor(n / 2) + 1,
  }));
}
