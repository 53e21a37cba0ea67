import type { NodeId } from "@coterie/core";
import type { RingView } from "@coterie/hash-ring";

/**
 * The region in which `node` has its `local` requests carried out: its own, if that answers reads. A node that owns
 * nothing, or whose region is joining or has been switched off, uses the first region that does. The choice depends
 * only on the ring, so that a client of such a node reads its own writes.
 */
export function requestRegion(ring: RingView, node: NodeId): string {
  if (ring.regions.length === 1) return ring.regions[0]!;
  const { readRegions } = ring;
  const own = ring.regionOf(node);
  return own !== undefined && readRegions.includes(own) ? own : readRegions[0]!;
}
