import type { NodeId } from "@coterie/core";
import type { Owner } from "@coterie/hash-ring";

/** Where the machines of a cluster stand. */
export interface Layout {
  /** The first owners of each region, in place of `nodes` and `owners`. `{ eu: 3 }` gives eu1, eu2 and eu3. */
  readonly regions?: Readonly<Record<string, number>>;
  /** Further nodes that own nothing at first, in those regions or in others. */
  readonly spares?: Readonly<Record<string, number>>;
  /** The nodes of each region take these zones in turn. Default: no zones. */
  readonly zones?: readonly string[];
  /** The one cell of all first owners. By default, six or more owners of a region form cells. */
  readonly cell?: string;
}

/** A place for a machine, and what its node is in the ring when it is an owner. */
export interface Place {
  readonly id: NodeId;
  readonly owner: Owner;
  readonly isFirstOwner: boolean;
}

export function placesOf({
  nodes,
  owners = nodes,
  regions,
  spares = {},
  zones = [""],
  cell,
}: Layout & { readonly nodes: number; readonly owners?: number }): Place[] {
  const placesIn = (region: string | undefined, length: number, firstOwners: number): Place[] =>
    Array.from({ length }, (_, i) => {
      const id = `${region ?? "n"}${i + 1}`;
      const owner = {
        id,
        weight: 1,
        zone: zones[i % zones.length]!,
        ...(region && { region }),
        ...(cell && { cell }),
      };
      return { id, owner, isFirstOwner: i < firstOwners };
    });
  if (regions === undefined) return placesIn(undefined, nodes, owners);
  return Object.keys({ ...regions, ...spares }).flatMap((region) => {
    const firstOwners = regions[region] ?? 0;
    return placesIn(region, firstOwners + (spares[region] ?? 0), firstOwners);
  });
}
