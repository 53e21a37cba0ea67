// The cells of one region after a join, a leave, a removal or a new weight. Such a change moves only the owners that it
// names. So cells fill and empty one owner at a time, and stay incomplete meanwhile. `regroupCells` tidies them.

import type { NodeId } from "@coterie/core";
import { compareRings, type Owner } from "@coterie/hash-ring";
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
  isEven,
  isNamedByOperator,
  lackOf,
  loadsOf,
  ringOf,
  zonesOf,
} from "./cell-rules.ts";
import { fillCells, formCells } from "./form-cells.ts";

/** From this many owners on, a region without cells keeps its placement until an operator regroups it. */
const UNGROUPED_OWNERS = 6;
/** In a join, an old owner may gain this share of the partitions that it has. Chance alone can give it a few. */
const GAIN_MAX = { share: 0.15, partitions: 12 };
/** It may copy this many times what the new shares need at least. */
const MOVED_MAX = 1.45;
/** For an owner with a full disk, so many names of a new cell are tried. Each name gives the cell other partitions. */
const NAMES_TRIED = 24;
/** The node builds a ring for each name, and does nothing else meanwhile. This limits names × owners × partitions. */
const WORK_MAX = 2 ** 20;
/** So many of the smallest cells are tried as a last resort for newcomers. */
const CELLS_TRIED = 4;

/** Gives cells to the owners `after` a change. `before` is empty for a new region. `full` owners have no room. */
export function chooseCells(
  before: readonly Owner[],
  after: readonly Owner[],
  rules: CellRules,
  full: ReadonlySet<NodeId> = new Set(),
): readonly Owner[] {
  const old = new Map(before.map((owner) => [owner.id, owner]));
  const newcomers = after.filter(({ id }) => !old.has(id));
  if (newcomers.length === 0) {
    const reweighed = after.filter(({ id, weight }) => old.get(id)!.weight !== weight);
    return isBalanced(after, rules.n) ? after : giveWay(after, reweighed, rules.n);
  }
  const names = Math.min(NAMES_TRIED, Math.ceil(WORK_MAX / (after.length * rules.partitions)));
  const layouts = layoutsOfJoin(before, newcomers, rules.n, full.size > 0 ? names : 1);
  const balanced = layouts.filter((layout) => isBalanced(layout, rules.n));
  return balanced.length === 1 ? balanced[0]! : cheapEnough(before, balanced, rules, full);
}

/**
 * Complete cells would load some owners too much. One owner gets a cell of its own, which is incomplete, and so brings
 * back the shares without cells. It is the owner with the new weight, or else the one that its cell uses least.
 */
function giveWay(
  owners: readonly Owner[],
  reweighed: readonly Owner[],
  n: number,
): readonly Owner[] {
  const loads = loadsOf(owners, n);
  const [apart] = (reweighed.length > 0 ? reweighed : owners)
    .filter(({ cell }) => !isNamedByOperator(cell))
    .sort((a, b) => loads.get(a)! - loads.get(b)! || byNumber(b, a));
  const name = freeName(cellsOf(owners));
  return owners.map((owner) => (owner === apart ? inCell(owner, name) : owner));
}

/** The ways to place newcomers, the best first. At least one of them is balanced. */
function layoutsOfJoin(
  before: readonly Owner[],
  newcomers: readonly Owner[],
  n: number,
  namesTried: number,
): Owner[][] {
  const all = [...before, ...newcomers];
  const present = cellsOf(before);
  const [name = ""] = present.keys();
  const asOne = present.size > 1 ? [] : [all.map((owner) => inCell(owner, name))];
  const staysWhole = name === "" ? before.length >= UNGROUPED_OWNERS : isNamedByOperator(name);
  if (present.size <= 1 && (staysWhole || n === 1)) return asOne;
  if (before.length < n) {
    // So far every owner has every partition. So no old owner can gain one, whichever cell it gets.
    const cells = formCells(all, n);
    return cells.length === 1 && asOne.length > 0 ? asOne : [withNewCells(new Map(), cells)];
  }
  // The name of an only cell does not affect the placement, so it gets one for free.
  const cells: Cells = present.size === 1 ? new Map([[name || "c1", before]]) : present;
  const filled = fillCells(cells, newcomers, n);
  const together = withNewCells(cells, formCells(newcomers, n));
  const singles = newcomers.map((owner) => [owner]);
  const alone = Array.from({ length: namesTried }, (_, i) => withNewCells(cells, singles, i));
  // Nodes that are enough for a cell stay together, so that they can replace all the old ones.
  const fillsFirst =
    lackOf(newcomers, zonesOf(all), n) > 0 || incompleteCells(filled, n).length === 0;
  const enlarged = [...cells]
    .sort(([, a], [, b]) => a.length - b.length)
    .slice(0, CELLS_TRIED)
    .map(([each, mates]) => inCells(new Map(cells).set(each, [...mates, ...newcomers])));
  const first = fillsFirst ? [filled, together] : [together, filled];
  const layouts = [...first, ...alone, ...(asOne.length > 0 ? [] : enlarged)];
  // An uneven cell would spoil the balance as soon as the next one is complete.
  return isEven(before, n) ? [...layouts, ...asOne] : [...asOne, ...layouts];
}

function withNewCells(present: Cells, added: readonly (readonly Owner[])[], skipped = 0): Owner[] {
  const cells = new Map(present);
  for (const [i, cell] of added.entries()) cells.set(freeName(cells, i === 0 ? skipped : 0), cell);
  return inCells(cells);
}

/**
 * The first layout that copies little and for which all old owners have room, or else the one that comes nearest. An
 * owner keeps what it gives up until the change ends, so it needs room for all that it gains.
 */
function cheapEnough(
  before: readonly Owner[],
  layouts: readonly Owner[][],
  rules: CellRules,
  full: ReadonlySet<NodeId>,
): Owner[] {
  const old = ringOf(before, rules);
  let best = { layout: layouts[0]!, atFull: Number.POSITIVE_INFINITY, excess: 0 };
  for (const layout of layouts) {
    const { gained, movedReplicas, minimumReplicas } = compareRings(old, ringOf(layout, rules));
    const movesAllowed = MOVED_MAX * minimumReplicas + GAIN_MAX.partitions * rules.n;
    let [atFull, excess] = [0, Math.max(0, movedReplicas / movesAllowed - 1)];
    for (const { id } of before) {
      const gains = gained.get(id)?.length ?? 0;
      const allowed = Math.max(GAIN_MAX.partitions, GAIN_MAX.share * old.partitionsOf(id).length);
      if (full.has(id) && gains > 0) atFull++;
      excess = Math.max(excess, gains / allowed - 1);
    }
    if (atFull === 0 && excess === 0) return layout;
    if (atFull < best.atFull || (atFull === best.atFull && excess < best.excess))
      best = { layout, atFull, excess };
  }
  return best.layout;
}
