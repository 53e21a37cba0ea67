import type { NodeId } from "@coterie/core";
import type { RingView } from "@coterie/hash-ring";

/**
 * The region in which `node` has its `local` requests carried out: its own, if that serves. A region that joins serves
 * once the ring is stable, and one that leaves until the ring has switched. Other nodes use the first region that
 * serves. The choice depends only on the ring, so that a client of such a node reads its own writes.
 */
export function requestRegion(ring: RingView, node: NodeId): string {
  const { regions } = ring;
  if (regions.length === 1) return regions[0]!;
  const serving = servingRegions(ring);
  const own = ring.regionOf(node);
  return own !== undefined && serving.includes(own) ? own : serving[0]!;
}

/** The regions that carry out `local` requests. */
export function servingRegions({ regions, readRegions, record }: RingView): readonly string[] {
  if (record.phase === "stable" || regions.length === 1) return regions;
  return readRegions.filter((name) => record.owners.some(({ region }) => region === name));
}

/** Whether both nodes are owners, and in different regions. */
export function areFarApart(ring: RingView, a: NodeId, b: NodeId): boolean {
  return (
    ring.regionOf(a) !== ring.regionOf(b) && ring.isOldOrNewOwner(a) && ring.isOldOrNewOwner(b)
  );
}

/** The largest number of these owners in one region. Quorums count within a region, so this many can hide a write. */
export function mostInOneRegion(ring: RingView, nodes: readonly NodeId[]): number {
  return Math.max(
    ...ring.regions.map(
      (name) => nodes.filter((id) => (ring.regionOf(id) ?? name) === name).length,
    ),
  );
}
