// Which owners share their partitions. A cell is *sound* if it has N owners, in N zones or in all that its region has.
// Each function here leaves all cells sound, unless a region has only one. Smaller cells are better: their owners have
// more requests in common, and fewer failures meet in one partition.

import { type Owner, Ring } from "@coterie/hash-ring";
import { cellsOf, fairParts, isSoundCell, ownersIn, regionsOf } from "@coterie/hash-ring/internal";

interface CellRules {
  /** The fewest owners of a cell. */
  readonly size: number;
  readonly partitions: number;
}

/** The rules within one region. `zones`: how many zones a cell needs. */
type RegionRules = CellRules & { readonly zones: number };
type Cells = Map<string, Owner[]>;

/** From this many owners on, a region without cells keeps its placement until an operator regroups it. */
const UNGROUPED_OWNERS = 6;
/** The names that are given here: c1, c2, … */
const NUMBERED = /^c(\d{1,15})$/;
/** Cells must be able to carry this part of what their owners could carry as one cell. */
const CAPACITY_MIN = 0.9;

/** Cells fit the default N. A bucket with a larger N borrows from the next cell, and regroups nothing. */
export function cellRules(partitions: number, defaultN = 3): CellRules {
  return { partitions, size: Math.max(3, defaultN) };
}

/**
 * Gives cells to the owners `after` a change in which some have come or gone. `before` is empty for a new cluster.
 *
 * 1. A cell that is no longer sound is refilled. If the owners are too few for that, it is dissolved.
 * 2. The owners that are left over become new cells if they can, and else join the cells that need them most.
 * 3. A cell that has become large enough is split.
 */
export function chooseCells(
  before: readonly Owner[],
  after: readonly Owner[],
  rules: CellRules,
): Owner[] {
  return inEachRegion(after, rules, (owners, regionRules, region) => {
    const old = ownersIn(before, region);
    const [[first, members] = ["", []], ...others] = cellsOf(old);
    const wasOne = others.length === 0;
    if (wasOne && staysWhole(first, members)) return inCells(new Map([[first, owners]]));
    const oldIds = new Set(old.map(({ id }) => id));
    const staying = owners.filter(({ id }) => oldIds.has(id));
    const spare = owners.filter(({ id }) => !oldIds.has(id));
    // The name of an only cell does not affect the placement, so it gets one for free.
    const cells = wasOne && staying.length > 0 ? new Map([["c1", staying]]) : cellsOf(staying);
    const whole = [...cells].filter((cell) => staysWhole(...cell)).map(([name]) => name);
    mend(cells, spare, regionRules);
    if (cells.size === 0 || mostCells(spare, regionRules) > 0) {
      for (const cell of formCells(spare, regionRules)) cells.set(freeName(cells), cell);
    } else {
      for (const owner of spare) neediest(cells, owner).push(owner);
    }
    for (const [name, cell] of [...cells].filter(([name]) => !whole.includes(name))) {
      const parts = formCells(cell, regionRules);
      for (const [i, part] of parts.entries()) cells.set(i === 0 ? name : freeName(cells), part);
    }
    if (wasOne && cells.size === 1) return inCells(new Map([[first, owners]]));
    return withFewestMoves(old, inCells(cells), rules);
  });
}

/** The owners in as many cells as they can form. A present cell that is like one of those stays as it is. */
export function regroupCells(before: readonly Owner[], rules: CellRules): Owner[] {
  return inEachRegion(before, rules, (owners, regionRules) => {
    const present = [...cellsOf(owners)].map(([name, cell]) => ({ name, shape: shapeOf(cell) }));
    const cells: Cells = new Map();
    const unnamed: Owner[][] = [];
    for (const cell of formCells(owners, regionRules)) {
      const shape = shapeOf(cell);
      const like = present.find((each) => each.shape === shape && !cells.has(each.name));
      if (like === undefined) unnamed.push(cell);
      else cells.set(like.name, cell);
    }
    for (const cell of unnamed) cells.set(freeName(cells), cell);
    return withFewestMoves(owners, inCells(cells), rules);
  });
}

/** Says why the cells that an operator has named cannot be built. */
export function whyCellsUnsound(all: readonly Owner[], { size }: CellRules): string | undefined {
  for (const region of regionsOf(all)) {
    const owners = ownersIn(all, region);
    const cells = [...cellsOf(owners)];
    const unsound = cells.find(([, members]) => !isSoundCell(members, owners, size));
    if (unsound === undefined || cells.length === 1) continue;
    const [name, members] = unsound;
    const cell = name === "" ? "the cell without a name" : `cell ${name}`;
    const zones = Math.min(size, byZone(owners).length);
    const needs = members.length < size ? `${size} owners` : `owners in ${zones} zones`;
    return `${cell} would have only ${members.map(({ id }) => id).join(", ")}, but each cell needs ${needs}`;
  }
  return undefined;
}

function inEachRegion(
  all: readonly Owner[],
  rules: CellRules,
  choose: (owners: Owner[], rules: RegionRules, region: string) => Owner[],
): Owner[] {
  const chosen = regionsOf(all).flatMap((region) => {
    const owners = ownersIn(all, region);
    const zones = Math.min(rules.size, byZone(owners).length);
    return choose(owners, { ...rules, zones }, region);
  });
  return chosen.sort(byId);
}

/** Only an operator splits a cell that an operator has named, or a large cluster from before there were cells. */
function staysWhole(name: string, members: readonly Owner[]): boolean {
  return name === "" ? members.length >= UNGROUPED_OWNERS : !NUMBERED.test(name);
}

/** Makes the cells sound. It takes owners from `spare` and puts those of dissolved cells there. */
function mend(cells: Cells, spare: Owner[], rules: RegionRules): void {
  // A zone counts double, so that a cell gives up an owner of a zone that it has twice, and is refilled in turn.
  const lack = (cell: readonly Owner[]): number =>
    cell === spare
      ? 0
      : Math.max(0, rules.size - cell.length) + 2 * Math.max(0, rules.zones - byZone(cell).length);
  const most = mostCells([...cells.values(), spare].flat(), rules);
  while (cells.size > 0) {
    const [name, needy] = best([...cells], ([, cell]) => [lack(cell), -cell.length]);
    if (lack(needy) === 0) return;
    const moves = [spare, ...cells.values()].flatMap((from) =>
      (from === needy ? [] : from).map((owner) => {
        const harm = from === spare ? 0 : lack(from.filter((each) => each !== owner)) - lack(from);
        return { from, owner, gain: lack(needy) - lack([...needy, owner]) - harm };
      }),
    );
    const useful = cells.size > most ? [] : moves.filter(({ gain }) => gain > 0);
    if (useful.length > 0) {
      const { from, owner } = best(useful, (move) => [
        move.gain,
        move.from === spare ? Infinity : move.from.length,
        -Math.abs(move.owner.weight - needy[0]!.weight),
      ]);
      needy.push(...from.splice(from.indexOf(owner), 1));
    } else if (cells.size > 1) {
      spare.push(...needy);
      cells.delete(name);
    } else return;
  }
}

/** A cell carries only as much as its weakest zone. So an owner goes where its zone is behind, or to the smallest. */
function neediest(cells: Cells, { zone }: Owner): Owner[] {
  return best([...cells.values()], (cell) => [
    byZone(cell)[0]!.length - cell.filter((each) => each.zone === zone).length,
    -cell.length,
  ]);
}

/** How many sound cells these owners can form. A zone helps each cell once. */
function mostCells(owners: readonly Owner[], { size, zones }: RegionRules): number {
  const counts = byZone(owners).map(({ length }) => length);
  let cells = Math.floor(owners.length / size);
  while (sum(counts.map((count) => Math.min(count, cells))) < cells * zones) cells--;
  return cells;
}

/** Divides owners into as many sound cells as their weights allow, or returns them as one. */
function formCells(owners: Owner[], rules: RegionRules): Owner[][] {
  for (let count = mostCells(owners, rules); count > 1; count--) {
    const cells = deal(owners, count);
    const capacity = sum(cells.map((cell) => capacityOf(cell, rules)));
    if (capacity >= CAPACITY_MIN * capacityOf(owners, rules)) return cells;
  }
  return [owners];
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
    // n9 comes before n10, so that the nodes with the highest numbers can leave as a whole cell.
    zone.sort((a, b) => b.weight - a.weight || a.id.length - b.id.length || byId(a, b));
    for (const [i, owner] of zone.entries()) cells[places[i]!]!.push(owner);
  }
  return cells;
}

/** How much a cell holds when its fullest owner holds as much as its weight. */
function capacityOf(cell: readonly Owner[], { size }: CellRules): number {
  const parts = fairParts(cell, size);
  return Math.min(...parts.map((part, i) => (cell[i]!.weight * part.denominator) / part.numerator));
}

/**
 * Owners of the same zone and weight can swap cells, and each cell keeps its partitions. This swaps them as long as
 * they then have more of their new partitions already.
 */
function withFewestMoves(before: readonly Owner[], after: Owner[], rules: CellRules): Owner[] {
  const cells = new Map(after.map(({ id, cell = "" }) => [id, cell]));
  if (before.every(({ id, cell = "" }) => (cells.get(id) ?? cell) === cell)) return after;
  const options = { partitions: rules.partitions, replicas: rules.size, cells: true };
  const [old, next] = [Ring.build(before, options), Ring.build(after, options)];
  const seats = after.map((owner) => {
    const held = new Map<string, number>();
    for (const partition of old.partitionsOf(owner.id)) {
      const home = cells.get(next.primaries(partition)[0]!)!;
      held.set(home, (held.get(home) ?? 0) + 1);
    }
    return { owner, cell: owner.cell ?? "", holds: (cell: string) => held.get(cell) ?? 0 };
  });
  for (let swapped = true; swapped; ) {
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

/** The owner as a member of this cell. `""` is the cell without a name. */
export function inCell({ cell: _, ...owner }: Owner, cell: string): Owner {
  return cell === "" ? owner : { ...owner, cell };
}

function inCells(cells: Cells): Owner[] {
  return [...cells].flatMap(([name, members]) => members.map((owner) => inCell(owner, name)));
}

function freeName(cells: Cells): string {
  const numbers = [...cells.keys()].map((name) => Number(NUMBERED.exec(name)?.[1] ?? 0));
  return `c${Math.max(0, ...numbers) + 1}`;
}

function shapeOf(cell: readonly Owner[]): string {
  return JSON.stringify(cell.map(({ zone, weight }) => `${weight} ${zone}`).sort());
}

/** The owners of each zone, the largest zone first. */
function byZone(owners: readonly Owner[]): Owner[][] {
  const zones = new Map<string, Owner[]>();
  for (const owner of owners) {
    if (!zones.has(owner.zone)) zones.set(owner.zone, []);
    zones.get(owner.zone)!.push(owner);
  }
  return [...zones.values()].sort((a, b) => b.length - a.length || byId(a[0]!, b[0]!));
}

/** The first item with the highest score. Later numbers of a score break ties. */
function best<T>(items: readonly T[], scoreOf: (item: T) => readonly number[]): T {
  const scored = items.map((item) => ({ item, score: scoreOf(item) }));
  return scored.reduce((a, b) => {
    const at = a.score.findIndex((each, i) => each !== b.score[i]);
    return at >= 0 && b.score[at]! > a.score[at]! ? b : a;
  }).item;
}

function byId(a: Owner, b: Owner): number {
  return a.id < b.id ? -1 : 1;
}

function sum(numbers: readonly number[]): number {
  return numbers.reduce((total, each) => total + each, 0);
}
