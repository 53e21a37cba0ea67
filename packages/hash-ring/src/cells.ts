import { type Bounds, boundsOf, ceilingOf, fairParts } from "./bounds.ts";
import type { Owner } from "./owner.ts";
import { placeBounded } from "./place-bounded.ts";
import { type Walks, walkOrders, walksIn } from "./walk.ts";

/** Capacities are integers of this many units for each unit of weight. Every N up to 10 divides it. */
const UNITS = 2520;

/** What `placeBounded` needs to place the partitions of one region. */
export interface Plan {
  readonly bounds: Bounds;
  readonly passes: readonly Walks[];
  /** The walks over all owners. */
  readonly walks: Walks;
}

/** The members of each cell, for the owners of one region. The cell `""` has the owners without one. */
export function cellsOf(owners: readonly Owner[]): Map<string, Owner[]> {
  const names = [...new Set(owners.map(({ cell = "" }) => cell))];
  names.sort((a, b) => a.length - b.length || (a < b ? -1 : 1));
  const cells = new Map(names.map((name): [string, Owner[]] => [name, []]));
  for (const owner of owners) cells.get(owner.cell ?? "")!.push(owner);
  return cells;
}

/** Whether a cell can hold all replicas of a partition, in as many zones as the `owners` of its region could. */
export function isSoundCell(
  members: readonly Owner[],
  owners: readonly Owner[],
  n: number,
): boolean {
  return members.length >= n && zoneCount(members) >= Math.min(n, zoneCount(owners));
}

export function planOf(owners: readonly Owner[], partitions: number, replicas: number): Plan {
  const bounds = boundsOf(owners, partitions, replicas);
  const orders = walkOrders(owners, partitions);
  const walks = walksIn(orders, owners.length);
  const named = [...cellsOf(owners)];
  if (named.length === 1) return { bounds, passes: [walks], walks };
  const cells = named.map(([id, members]) => {
    const copies = Math.min(bounds.copies, members.length, zoneCount(members) + bounds.zoneRepeats);
    const parts = fairParts(members, copies);
    const capacity = Math.min(
      ...parts.map(({ numerator, denominator }, i) =>
        ceilingOf(UNITS * members[i]!.weight * denominator, numerator),
      ),
    );
    return { id, members: members.map((each) => owners.indexOf(each)), copies, parts, capacity };
  });
  const total = cells.reduce((sum, { capacity }) => sum + capacity, 0);
  const most = Math.max(...cells.map(({ copies }) => copies));
  const cellWalks = walksIn(
    walkOrders(
      cells.map(({ id, capacity }) => ({ id, weight: (capacity * most) / UNITS })),
      partitions,
    ),
    cells.length,
  );
  const cellCaps = Int32Array.from(cells, ({ capacity }) =>
    Math.min(partitions, ceilingOf(21 * partitions * capacity, 20 * total)),
  );
  const zoneOf = new Uint16Array(cells.length);
  const homes = placeBounded(
    [cellWalks],
    { copies: 1, zoneRepeats: 0, zoneOf, caps: cellCaps },
    partitions,
  );
  const cellOf = new Uint16Array(owners.length);
  const caps = new Int32Array(owners.length);
  cells.forEach(({ members, parts }, cell) => {
    members.forEach((owner, i) => {
      cellOf[owner] = cell;
      caps[owner] = ceilingOf(cellCaps[cell]! * parts[i]!.numerator, parts[i]!.denominator);
    });
  });
  const sizes = new Uint16Array(partitions);
  const next = new Uint16Array(cells.length);
  for (let partition = 0; partition < partitions; partition++) {
    const home = cellWalks(partition).find((cell) => homes.holds(cell, partition))!;
    let filled = cells[home]!.members.length;
    sizes[partition] = filled;
    for (const cell of cellWalks(partition)) {
      next[cell] = cell === home ? 0 : filled;
      if (cell !== home) filled += cells[cell]!.members.length;
    }
    const walk = walks(partition);
    for (const owner of walk.slice()) walk[next[cellOf[owner]!]!++] = owner;
  }
  const atHome: Walks = (partition) => walks(partition).subarray(0, sizes[partition]);
  return cells.every(({ copies }) => copies === bounds.copies)
    ? { bounds: { ...bounds, caps }, passes: [atHome], walks }
    : { bounds, passes: [atHome, walks], walks };
}

function zoneCount(owners: readonly Owner[]): number {
  return new Set(owners.map(({ zone }) => zone)).size;
}
