import type { NodeId } from "@coterie/core";
import type { RingRecord, RingView } from "@coterie/hash-ring";

/** What a message between two nodes crosses. Providers charge for both. */
export type Boundary = "zone" | "region";

/** Returns a function that says what lies between this node and another. Undefined: nothing that the ring knows. */
export function boundariesOf(cluster: {
  readonly self: NodeId;
  readonly hasRing: boolean;
  readonly ring: RingView;
}): (id: NodeId) => Boundary | undefined {
  const boundaries = new Map<NodeId, Boundary>();
  let record: RingRecord | undefined;
  return (other) => {
    if (cluster.hasRing && cluster.ring.record !== record) {
      record = cluster.ring.record;
      boundaries.clear();
      const owners = [...record.next, ...record.owners];
      const own = owners.find(({ id }) => id === cluster.self);
      if (own === undefined) return undefined;
      for (const { id, region, zone } of owners) {
        if (region !== own.region) boundaries.set(id, "region");
        else if (zone !== own.zone && zone !== "" && own.zone !== "") boundaries.set(id, "zone");
      }
    }
    return boundaries.get(other);
  };
}
