import type { NodeId } from "@coterie/core";
import type { InstalledRing } from "../ring/installed/installed-ring.ts";

type Ring = Pick<InstalledRing, "ring" | "givenUp">;

/** The old or new owners of whom a majority decides on buckets. Those that `ring force` has given up do not count. */
export function countedOwners(
  { ring, givenUp }: Ring,
  side: "owners" | "next" = "owners",
): readonly NodeId[] {
  return (ring?.record[side] ?? []).map(({ id }) => id).filter((id) => !givenUp.has(id));
}

/** Whether these nodes are a majority of the owners, and during a ring change also of the new ones. */
export function isMajority(ring: Ring, isAmong: (id: NodeId) => boolean): boolean {
  return [countedOwners(ring), countedOwners(ring, "next")].every(
    (group) => group.length === 0 || 2 * group.filter(isAmong).length > group.length,
  );
}
