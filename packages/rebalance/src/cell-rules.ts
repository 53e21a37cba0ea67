// What makes cells good. A cell is *complete* if it has N owners, in N zones or in all that its region has. Then its
// partitions need no other owner. Smaller cells are better: their owners have more requests in common, and fewer
// failures meet in one partition. But even loads rank above all that.

import { type Owner, Ring } from "@coterie/hash-ring";
import { cellsOf, fairParts } from "@coterie/hash-ring/internal";

/** Cells fit the default N. A bucket with a larger N borrows from the next cell, and regroups nothing. */
export interface CellRules {
  readonly n: number;
  readonly partitions: number;
}

/** The cells of one region, by name. */
export type Cells = ReadonlyMap<string, readonly Owner[]>;

/** Cells may give an owner this many times the share that it would have without them. */
const LOAD_MAX = 1.09;
/** The names that the cluster gives: c1, c2, … */
const NUMBERED = /^c(\d{1,15})$/;

/** How many more owners a cell needs to be complete. `zones` are those of its region. */
export function lackOf(cell: readonly Owner[], zones: readonly string[], n: number): number {
  return Math.max(0, n - cell.length, Math.min(n, zones.length) - zonesOf(cell).length);
}

/** The incomplete cells of a region. An only cell lacks nothing that another one could have. */
export function incompleteCells(region: readonly Owner[], n: number): [string, Owner[]][] {
  const [cells, zones] = [[...cellsOf(region)], zonesOf(region)];
  return cells.length <= 1 ? [] : cells.filter(([, cell]) => lackOf(cell, zones, n) > 0);
}

/**
 * The share of each owner of a region, as a multiple of its share without cells. A complete cell carries only as much
 * as its weakest member allows. While any cell is incomplete, the ring uses the shares without cells.
 */
export function loadsOf(region: readonly Owner[], n: number): Map<Owner, number> {
  if (incompleteCells(region, n).length > 0) return new Map(region.map((owner) => [owner, 1]));
  const cells = [...cellsOf(region).values()];
  const total = sum(cells.map((cell) => capacityOf(cell, n)));
  const fair = sharesOf(region, n);
  return new Map(
    cells.flatMap((cell) => {
      const ofCell = capacityOf(cell, n) / total;
      return [...sharesOf(cell, n)].map(([owner, part]) => [
        owner,
        (ofCell * part) / fair.get(owner)!,
      ]);
    }),
  );
}

export function isBalanced(region: readonly Owner[], n: number): boolean {
  return Math.max(...loadsOf(region, n).values()) <= LOAD_MAX;
}

/** Whether each of these owners holds about as much as its weight asks for, if they are one cell. */
export function isEven(cell: readonly Owner[], n: number): boolean {
  return LOAD_MAX * n * capacityOf(cell, n) >= sum(cell.map(({ weight }) => weight));
}

/** How much a cell holds when its fullest owner holds as much as its weight. */
function capacityOf(cell: readonly Owner[], n: number): number {
  return Math.min(...Array.from(sharesOf(cell, n), ([{ weight }, part]) => weight / part));
}

function sharesOf(owners: readonly Owner[], n: number): Map<Owner, number> {
  const parts = fairParts(owners, Math.min(n, owners.length));
  return new Map(
    parts.map(({ numerator, denominator }, i) => [owners[i]!, numerator / denominator]),
  );
}

/** The placement of the owners of one region. */
export function ringOf(region: readonly Owner[], { n, partitions }: CellRules): Ring {
  return Ring.build(region, { partitions, replicas: n, cells: true });
}

/** The owner as a member of this cell. `""` is the cell without a name. */
export function inCell({ cell: _, ...owner }: Owner, cell: string): Owner {
  return cell === "" ? owner : { ...owner, cell };
}

export function inCells(cells: Cells): Owner[] {
  return [...cells].flatMap(([name, members]) => members.map((owner) => inCell(owner, name)));
}

export function isNamedByOperator(cell = ""): boolean {
  return cell !== "" && !NUMBERED.test(cell);
}

/** The name of a new cell. It decides which partitions the cell gets. `skipped`: how many names to leave out. */
export function freeName(cells: Cells, skipped = 0): string {
  const numbers = [...cells.keys()].map((name) => Number(NUMBERED.exec(name)?.[1] ?? 0));
  return `c${Math.max(0, ...numbers) + 1 + skipped}`;
}

export function zonesOf(owners: readonly Owner[]): string[] {
  return [...new Set(owners.map(({ zone }) => zone))];
}

/** n9 comes before n10, so that the nodes with the highest numbers get into one cell, and can leave together. */
export function byNumber(a: Owner, b: Owner): number {
  return a.id.length - b.id.length || (a.id < b.id ? -1 : 1);
}

export function sum(numbers: readonly number[]): number {
  return numbers.reduce((total, each) => total + each, 0);
}
