import type { NodeId } from "@coterie/core";
import type { RingView } from "@coterie/hash-ring";
import { compareRings } from "@coterie/hash-ring";
import { ownersIn, regionsOf } from "@coterie/hash-ring/internal";
import { nodesToRemove } from "./blockers.ts";
import { sum } from "./cell-rules.ts";
import type { QuorumRules } from "./quorum-rules.ts";
import { scanDuties } from "./scan-duties.ts";

/** What a ring change will do, before anything moves. */
export interface ChangePlan {
  /** One for each N of a bucket, in ascending order. */
  readonly placements: readonly PlacementPlan[];
  /** The nodes that gain or lose partitions, sorted by id. */
  readonly nodes: readonly NodePlan[];
  /** The bytes that all nodes copy together. */
  readonly bytes: number;
}

/** What happens to the placement of one N. */
interface PlacementPlan {
  readonly n: number;
  /** How many replicas of partitions are copied. */
  readonly moved: number;
  /** The smallest number of copies that could give each node as many partitions as it will have. */
  readonly minimum: number;
  /** The new owner that is closest to its cap: how many partitions it will hold, and how many it may hold. */
  readonly fullest: { readonly node: NodeId; readonly holds: number; readonly cap: number };
  /** Replicas of a partition in each region afterwards. If fewer than N, strict requests that need more fail. */
  readonly copies: number;
  /**
   * Copies that cannot be proved complete, because too few old primaries are left without the lost nodes. The change
   * waits there, unless it accepts loss. Then a write that only the lost nodes acknowledged is lost.
   */
  readonly unproven: number;
}

interface NodePlan {
  readonly id: NodeId;
  /** How many partitions the node gains and loses, for each N in the order of `placements`. */
  readonly gained: readonly number[];
  readonly lost: readonly number[];
  /** The bytes that the node copies. */
  readonly bytes: number;
}

/**
 * Plans the change that `ring` shows. `rules` has one entry for each N. `bytesOf` estimates the bytes that the rows of
 * one partition take up in buckets of this N.
 */
export function planChange(
  ring: RingView,
  rules: readonly QuorumRules[],
  bytesOf: (n: number, partition: number) => number,
): ChangePlan {
  const moves = rules.map(({ n }) => {
    const next = ring.nextRing(n) ?? ring.ownersRing(n);
    return { n, next, change: compareRings(ring.ownersRing(n), next) };
  });
  const placements = moves.map(({ n, next, change }, i) => ({
    n,
    moved: change.movedReplicas,
    minimum: change.minimumReplicas,
    fullest: next.owners
      .map(({ id }) => ({ node: id, holds: next.partitionsOf(id).length, cap: next.capOf(id) }))
      .reduce((most, each) => (each.holds * most.cap > most.holds * each.cap ? each : most)),
    copies: Math.min(
      n,
      ...regionsOf(next.owners).map((region) => ownersIn(next.owners, region).length),
    ),
    unproven: unprovenCopies(ring, rules[i]!),
  }));
  const ids = new Set(
    moves.flatMap(({ change }) => [...change.gained.keys(), ...change.lost.keys()]),
  );
  const nodes = [...ids].sort().map((id) => ({
    id,
    gained: moves.map(({ change }) => change.gained.get(id)?.length ?? 0),
    lost: moves.map(({ change }) => change.lost.get(id)?.length ?? 0),
    bytes: sum(
      moves.map(({ n, change }) => sum((change.gained.get(id) ?? []).map((p) => bytesOf(n, p)))),
    ),
  }));
  return { placements, nodes, bytes: sum(nodes.map(({ bytes }) => bytes)) };
}

function unprovenCopies(ring: RingView, rules: QuorumRules): number {
  const gone = nodesToRemove(ring.record);
  return scanDuties(ring, [rules]).filter(
    ({ sources, required }) => sources.filter((id) => !gone.includes(id)).length < required,
  ).length;
}
