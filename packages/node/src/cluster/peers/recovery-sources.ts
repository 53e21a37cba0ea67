import type { NodeId } from "@coterie/core";
import type { RingView } from "@coterie/hash-ring";
import { nodesAcceptedAsLost, oldPrimariesFor, ownZoneFirst } from "@coterie/rebalance";

/** The replicas from which a recovering primary gets its rows, or its linearizable keys. */
export interface RecoverySources {
  readonly others: readonly NodeId[];
  /** How many of them have, together, every acknowledged write. */
  readonly required: number;
  /** All other primaries that were not given up, in all regions. A recovery that accepts loss reads them all. */
  readonly survivors: readonly NodeId[];
  /** Fewer than `required` are left, and the operator of the running ring change has accepted that. */
  readonly isLossAccepted: boolean;
}

/**
 * A node recovers within its region, whose quorums it was part of. It reads from other regions only if its own
 * is still joining, or has too few complete replicas left.
 *
 * During a ring change, a gainer reads from the old primaries until the ring has switched, then from the new ones.
 * The change waits for the recoveries of its gainers. So a recovery must not wait for nodes that the change gives up.
 */
export function recoverySources(
  ring: RingView,
  { self, partition, n }: { self: NodeId; partition: number; n: number },
  givenUp: ReadonlySet<NodeId>,
  requiredOf: (group: readonly NodeId[]) => number,
): RecoverySources {
  const readers = ring.readGroups(partition, n).find((each) => each.includes(self));
  const group = readers ?? oldPrimariesFor(ring, ring.regionOf(self) ?? "", partition, n);
  const lost = nodesAcceptedAsLost(ring.record, givenUp);
  const others = ownZoneFirst(ring.record)(self, group).filter(
    (id) => id !== self && !lost.includes(id),
  );
  const required = requiredOf(group);
  const survivors = ring
    .allPrimaries(partition, n)
    .filter((id) => id !== self && !lost.includes(id) && !givenUp.has(id));
  const isLossAccepted = group.some((id) => lost.includes(id)) && others.length < required;
  return { others, required, survivors, isLossAccepted };
}
