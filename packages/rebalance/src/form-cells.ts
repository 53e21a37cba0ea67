// Divides owners into complete cells: for a new cluster, for a regrouping, and for nodes that join together.

import type { Owner } from "@coterie/hash-ring";
import { cellsOf } from "@coterie/hash-ring/internal";
import {
  byNumber,
  type CellRules,
  type Cells,
  freeName,
  inCell,
  inCells,
  incompleteCells,
  isBalanced,
  lackOf,
  ringOf,
  sum,
  zonesOf,
} from "./cell-rules.ts";

/** If no division makes all cells complete, at least this share of the owners must get into complete ones. */
const COMPLETE_MIN = 0.75;

/**
 * Divides owners into as many complete cells as even loads allow. If their zones or weights allow none, it leaves a few
 * owners in incomplete cells, or else returns all as one.
 */
export function formCells(owners: readonly Owner[], n: number): (readonly Owner[])[] {
  // With one replica, owners share no partitions.
  if (n === 1 || mostCells(owners, n) < 2) return [owners];
  for (let count = mostCells(owners, n); count > 1; count--) {
    const cells = deal(owners, count);
    if (isBalanced(inCells(new Map(cells.map((cell, i) => [`c${i}`, cell]))), n)) return cells;
  }
  const filled = fillCells(new Map(), owners, n);
  const isWorthIt = completeShare(filled, n) >= COMPLETE_MIN && isBalanced(filled, n);
  return isWorthIt ? [...cellsOf(filled).values()] : [owners];
}

/**
 * Each newcomer joins the cell that is nearest to complete, or begins a new one. It must have the weight of its mates,
 * because all owners of a cell of N hold the same partitions.
 */
export function fillCells(present: Cells, newcomers: readonly Owner[], n: number): Owner[] {
  const cells = new Map(present);
  const zones = zonesOf([...present.values(), newcomers].flat());
  const lack = (cell: readonly Owner[]): number => lackOf(cell, zones, n);
  for (const owner of newcomers.toSorted(byNumber)) {
    const [[name, mates] = [freeName(cells), []]] = [...cells]
      .filter(([, cell]) => cell.every(({ weight }) => weight === owner.weight))
      .filter(([, cell]) => lack([...cell, owner]) < lack(cell))
      .sort(([, a], [, b]) => lack(a) - lack(b));
    cells.set(name, [...mates, owner]);
  }
  return inCells(cells);
}

/**
 * The owners of a region in the cells of `formCells`. A present cell that is like one of those stays as it is. Returns
 * `owners` itself if they have incomplete cells, and those cells would be no better.
 */
export function regroupCells(owners: readonly Owner[], rules: CellRules): readonly Owner[] {
  const present = [...cellsOf(owners)].map(([name, cell]) => ({ name, shape: shapeOf(cell) }));
  const cells = new Map<string, readonly Owner[]>();
  const unnamed: (readonly Owner[])[] = [];
  for (const cell of formCells(owners, rules.n)) {
    const shape = shapeOf(cell);
    const like = present.find((each) => each.shape === shape && !cells.has(each.name));
    if (like === undefined) unnamed.push(cell);
    else cells.set(like.name, cell);
  }
  for (const cell of unnamed) cells.set(freeName(cells), cell);
  const next = inCells(cells);
  // Without cells, each owner has about as much of any new cell. So the owners stay in the order of their numbers.
  if (present.length === 1) return next;
  const share = completeShare(owners, rules.n);
  // Incomplete cells are better than none, unless each owner has every partition anyway.
  const isBetter = cells.size > 1 ? completeShare(next, rules.n) > share : owners.length <= rules.n;
  return share === 1 || isBetter ? withFewestMoves(owners, next, rules) : owners;
}

function completeShare(owners: readonly Owner[], n: number): number {
  return 1 - incompleteCells(owners, n).flatMap(([, cell]) => cell).length / owners.length;
}

/** How many complete cells these owners can form. A zone helps each cell once. */
function mostCells(owners: readonly Owner[], n: number): number {
  const counts = byZone(owners).map(({ length }) => length);
  const zones = Math.min(n, counts.length);
  let cells = Math.floor(owners.length / n);
  while (sum(counts.map((count) => Math.min(count, cells))) < cells * zones) cells--;
  return cells;
}

/**
 * Deals the places of each zone to the cells in turn, so that all get nearly the same zones and size. The heaviest
 * owners take the places in the first cells. Like weights belong together, because all owners of a cell of N hold the
 * same partitions.
 */
function deal(owners: readonly Owner[], count: number): Owner[][] {
  const cells = Array.from({ length: count }, (): Owner[] => []);
  const zones = byZone(owners);
  // Owners that have a zone to themselves can take each other's places.
  const alone = zones.filter(({ length }) => length === 1).flat();
  let dealt = 0;
  for (const zone of [...zones.filter(({ length }) => length > 1), alone]) {
    const places = zone.map(() => dealt++ % count).sort((a, b) => a - b);
    zone.sort((a, b) => b.weight - a.weight || byNumber(a, b));
    for (const [i, owner] of zone.entries()) cells[places[i]!]!.push(owner);
  }
  return cells;
}

/**
 * Owners of the same zone and weight can swap cells, and each cell keeps its partitions. This swaps them as long as
 * they then have more of their new partitions already.
 */
function withFewestMoves(before: readonly Owner[], after: Owner[], rules: CellRules): Owner[] {
  const cells = new Map(after.map(({ id, cell = "" }) => [id, cell]));
  if (before.every(({ id, cell = "" }) => (cells.get(id) ?? cell) === cell)) return after;
  const [old, next] = [ringOf(before, rules), ringOf(after, rules)];
  const seats = after.map((owner) => {
    const held = new Map<string, number>();
    for (const partition of old.partitionsOf(owner.id)) {
      const home = cells.get(next.primaries(partition)[0]!)!;
      held.set(home, (held.get(home) ?? 0) + 1);
    }
    return { owner, cell: owner.cell ?? "", holds: (cell: string) => held.get(cell) ?? 0 };
  });
  for (let swapped = true; swapped;) {
    swapped = false;
    for (const a of seats) {
      for (const b of seats) {
        if (a.owner.zone !== b.owner.zone || a.owner.weight !== b.owner.weight) continue;
        if (a.holds(b.cell) + b.holds(a.cell) <= a.holds(a.cell) + b.holds(b.cell)) continue;
        [a.cell, b.cell, swapped] = [b.cell, a.cell, true];
      }
    }
  }
  return seats.map(({ owner, cell }) => inCell(owner, cell));
}

function shapeOf(cell: readonly Owner[]): string {
  return JSON.stringify(cell.map(({ zone, weight }) => `${weight} ${zone}`).sort());
}

/** The owners of each zone, the largest zone first. */
function byZone(owners: readonly Owner[]): Owner[][] {
  const zones = zonesOf(owners).map((name) => owners.filter(({ zone }) => zone === name));
  return zones.sort((a, b) => b.length - a.length || byNumber(a[0]!, b[0]!));
}
