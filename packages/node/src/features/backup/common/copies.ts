import type { NodeId } from "@coterie/core";
import type { RingView } from "@coterie/hash-ring";
import type { Bucket } from "@coterie/quorum";

/** An acknowledged write of the bucket is on at least this many nodes of one region. */
export function copiesOf({ w, wLowest = w, wMin }: Bucket): number {
  return Math.min(wLowest, wMin);
}

/** Whether a write with this many copies may be on these owners only. A small region has fewer copies to give. */
export function mayHide(ring: RingView, unread: readonly NodeId[], copies: number): boolean {
  return ring.regions.some((region) => {
    const { owners } = ring.inRegion(region).record;
    const count = unread.filter((id) => ring.regionOf(id) === region).length;
    return count >= Math.min(copies, owners.length || copies);
  });
}
