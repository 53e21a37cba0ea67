// Cells apply consistent hashing with bounded loads twice. First the cells of a region share the partitions, as if each
// were one owner. Then the members of each cell share its partitions. So an owner shares data with a few others, and
// not with all (copysets, Cidon et al. 2013).
import { type Bounds, boundsOf, ceilingOf, type Fraction, fairParts } from "./bounds.ts";
import type { Owner } from "./owner.ts";
import { placeBounded } from "./place-bounded.ts";
import { moveToFront, type Walks, walkOrders, walksIn } from "./walk.ts";

/** The capacity of N owners of weight 1. Every N up to 7 divides it, and all products here stay below 2^53. */
const CAPACITY_UNIT = 420;

interface Cell {
  readonly name: string;
  /** Indexes of its owners. */
  readonly members: readonly number[];
  /** How many replicas of a partition it can hold. It borrows owners of other cells for the rest. */
  readonly copies: number;
  /** For each member, the part of the cell's partitions that is its fair share. */
  readonly parts: readonly Fraction[];
  /** What the cell can carry, relative to others. The member with the most load for its weight sets the limit. */
  readonly capacity: number;
}

/** What `placeBounded` needs to place the partitions of one region. */
export interface Plan {
  readonly bounds: Bounds;
  readonly passes: readonly Walks[];
  /** The walks over all owners. Those of the partition's own cell come first, and then one cell after the other. */
  readonly walks: Walks;
}

/** The members of each cell among the owners of one region, with c2 before c10. `""` has the owners without a cell. */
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
  return copiesIn(members, n, Math.max(0, n - zoneCount(owners))) === n;
}

/**
 * If all cells are sound, a partition may take owners of its own cell only, and the caps leave room for that.
 * Otherwise the caps are those of a ring without cells. All partitions then take what their own cells can give before
 * any borrows, so that a borrower does not push a partition out of its cell.
 */
export function planOf(owners: readonly Owner[], partitions: number, replicas: number): Plan {
  const bounds = boundsOf(owners, partitions, replicas);
  const walks = walksIn(walkOrders(owners, partitions), owners.length);
  const named = [...cellsOf(owners)];
  if (named.length === 1) return { bounds, passes: [walks], walks };
  const cells = named.map(([name, members]) => cellOf(name, members, owners, bounds));
  const { cellCaps, caps } = capsOf(cells, owners.length, partitions);
  const cellWalks = walksOverCells(cells, cellCaps, partitions);
  sortByCell(walks, cellWalks, cells, partitions);
  const ownCell: Walks = (partition) =>
    walks(partition).subarray(0, cells[cellWalks(partition)[0]!]!.members.length);
  return cells.every(({ copies }) => copies === bounds.copies)
    ? { bounds: { ...bounds, caps }, passes: [ownCell], walks }
    : { bounds, passes: [ownCell, walks], walks };
}

function cellOf(
  name: string,
  members: readonly Owner[],
  owners: readonly Owner[],
  bounds: Bounds,
): Cell {
  const copies = copiesIn(members, bounds.copies, bounds.zoneRepeats);
  const parts = fairParts(members, copies);
  const limits = parts.map(({ numerator, denominator }, i) =>
    ceilingOf(CAPACITY_UNIT * members[i]!.weight * denominator, numerator),
  );
  const indexes = members.map((member) => owners.indexOf(member));
  return { name, members: indexes, copies, parts, capacity: Math.min(...limits) };
}

function copiesIn(members: readonly Owner[], copies: number, zoneRepeats: number): number {
  return Math.min(copies, members.length, zoneCount(members) + zoneRepeats);
}

function zoneCount(owners: readonly Owner[]): number {
  return new Set(owners.map(({ zone }) => zone)).size;
}

/**
 * Both levels share one slack of 5 %. An owner's cap is ⌈1.05 × its fair share⌉, and a cell takes no more partitions
 * than the caps of its members allow. But it must be able to take ⌈its share⌉. If that is below 20, this can raise the
 * cap of a member by one.
 */
function capsOf(
  cells: readonly Cell[],
  owners: number,
  partitions: number,
): { cellCaps: Int32Array; caps: Int32Array } {
  const total = cells.reduce((sum, { capacity }) => sum + capacity, 0);
  const caps = new Int32Array(owners);
  const cellCaps = Int32Array.from(cells, ({ members, parts, capacity }) => {
    const fairCaps = parts.map(({ numerator, denominator }) =>
      ceilingOf(21 * partitions * capacity * numerator, 20 * total * denominator),
    );
    const allowed = parts.map(({ numerator, denominator }, i) =>
      Math.floor((fairCaps[i]! * denominator) / numerator),
    );
    const cap = Math.max(ceilingOf(partitions * capacity, total), Math.min(...allowed));
    parts.forEach(({ numerator, denominator }, i) => {
      const needed = ceilingOf(cap * numerator, denominator);
      caps[members[i]!] = Math.min(partitions, Math.max(fairCaps[i]!, needed));
    });
    return cap;
  });
  return { cellCaps, caps };
}

/** For each partition: the cell that gets it, and then the others in the order of its walk over their tokens. */
function walksOverCells(cells: readonly Cell[], caps: Int32Array, partitions: number): Walks {
  // A cell of equal owners has as many tokens as they have together, so that its tokens do not depend on N.
  const copies = Math.max(...cells.map((cell) => cell.copies));
  const weighted = cells.map(({ name, capacity }) => {
    return { id: name, weight: (capacity * copies) / CAPACITY_UNIT };
  });
  const walks = walksIn(walkOrders(weighted, partitions), cells.length);
  const bounds = { copies: 1, zoneRepeats: 0, zoneOf: new Uint16Array(cells.length), caps };
  const assignment = placeBounded([walks], bounds, partitions);
  for (let partition = 0; partition < partitions; partition++) {
    const walk = walks(partition);
    moveToFront(walk, walk.find((cell) => assignment.holds(cell, partition))!);
  }
  return walks;
}

/** Sorts the owners of each walk by the order of their cells. Those of one cell keep their order. */
function sortByCell(
  walks: Walks,
  cellWalks: Walks,
  cells: readonly Cell[],
  partitions: number,
): void {
  const cellOfOwner = new Uint16Array(walks(0).length);
  cells.forEach(({ members }, cell) => {
    for (const owner of members) cellOfOwner[owner] = cell;
  });
  const nextPlace = new Uint16Array(cells.length);
  for (let partition = 0; partition < partitions; partition++) {
    let place = 0;
    for (const cell of cellWalks(partition)) {
      nextPlace[cell] = place;
      place += cells[cell]!.members.length;
    }
    const walk = walks(partition);
    for (const owner of walk.slice()) walk[nextPlace[cellOfOwner[owner]!]!++] = owner;
  }
}
