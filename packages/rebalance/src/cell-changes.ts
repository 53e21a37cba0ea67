// What cells add to the orders of operators: when they are chosen, and what an operator is told about them.

import { nodesInWords } from "@coterie/core/internal";
import type { Owner, RingRecord } from "@coterie/hash-ring";
import { CELLS_LEVEL, cellsOf, ownersIn, regionsOf } from "@coterie/hash-ring/internal";
import { changeAsOrdered } from "./change-orders.ts";
import { cellRules, chooseCells, regroupCells, whyCellsUnsound } from "./choose-cells.ts";

/**
 * The owners `after` a change of `record` with their cells, or a sentence that says why they cannot have them. With
 * `"named"`, the operator has chosen the cells, and they are only checked.
 */
export function withCells(
  {
    owners,
    partitions,
    featureLevel = 1,
  }: Pick<RingRecord, "owners" | "partitions" | "featureLevel">,
  after: readonly Owner[],
  choice: "chosen" | "named" | "regrouped",
  defaultN?: number,
): readonly Owner[] | string {
  if (featureLevel < CELLS_LEVEL) {
    return choice === "chosen"
      ? after
      : `cells need feature level ${CELLS_LEVEL}: run "coterie upgrade finalize" when all nodes have this release`;
  }
  const rules = cellRules(partitions, defaultN);
  if (choice === "named") return whyCellsUnsound(after, rules) ?? after;
  return choice === "chosen" ? chooseCells(owners, after, rules) : regroupCells(after, rules);
}

/** Sentences for the plan of the change that begins with `first`: cheaper or better ways to the same end. */
export function cellAdvice(first: RingRecord, defaultN?: number): string[] {
  if (first.change === undefined || (first.featureLevel ?? 1) < CELLS_LEVEL) return [];
  const { kind, nodes } = changeAsOrdered(first);
  const rules = cellRules(first.partitions, defaultN);
  const isNamed = ({ id }: Owner): boolean => nodes.includes(id);
  const advice = regionsOf(first.next).map((region) => {
    const [before, after] = [ownersIn(first.owners, region), ownersIn(first.next, region)];
    const [old, next] = [cellsOf(before), cellsOf(after)];
    if (next.size === 1 && next.has("") && cellsOf(chooseCells([], after, rules)).size > 1) {
      return "Each owner shares partitions with all others. `coterie ring regroup --plan` shows what it takes to form cells, which make requests cheaper and survive more failures.";
    }
    if (![...before, ...after].some(isNamed) || (old.size <= 1 && next.size === 1)) return [];
    const change = { before, after, isNamed, size: rules.size, dissolves: next.size < old.size };
    if (kind === "join") return cheaperJoin(change);
    if (kind === "leave" || kind === "remove") return cheaperExit(change, kind);
    return kind === "weight"
      ? "A cell gets only as many partitions as all its owners can hold. To change its share, give them all the same weight."
      : [];
  });
  return [...new Set(advice.flat())];
}

/** A change within one region. */
interface CellChange {
  readonly before: readonly Owner[];
  readonly after: readonly Owner[];
  readonly isNamed: (owner: Owner) => boolean;
  readonly size: number;
  readonly dissolves: boolean;
}

function cheaperJoin({ before, after, isNamed, size, dissolves }: CellChange): string | [] {
  if (dissolves) {
    return "Cells are dissolved, because each would need an owner of the new zone. Cheaper: join a zone that the cluster has, or one node of the new zone for each cell.";
  }
  const zones = new Set(before.map(({ zone }) => zone));
  const mixed = [...cellsOf(after).values()].filter((cell) => !cell.every(isNamed)).flat();
  if (!mixed.some((owner) => isNamed(owner) && zones.has(owner.zone))) return [];
  const where = zones.size > 1 ? ", in different zones," : "";
  return `Cheaper for each node: ${size} nodes that join in one command${where} become a new cell, and the other owners copy almost nothing.`;
}

function cheaperExit(change: CellChange, kind: "leave" | "remove"): string | [] {
  const { before, after, isNamed, size, dissolves } = change;
  const cells = new Map(after.map(({ id, cell }) => [id, cell]));
  const moved = before.filter(({ id, cell }) => cells.has(id) && cells.get(id) !== cell);
  if (moved.length === 0) return [];
  const why = `To keep all cells complete, ${nodesInWords(moved.map(({ id }) => id))} must change cells.`;
  if (kind === "remove")
    return `${why} Cheaper: with \`coterie ring replace OLD NEW\`, only the new node copies data.`;
  const whole = [...cellsOf(before).values()].filter((cell) => cell.some(isNamed)).flat();
  if (dissolves && whole.length < before.length)
    return `${why} Cheaper for each node: let whole cells leave, as in \`coterie ring leave ${whole.map(({ id }) => id).join(" ")}\`.`;
  return `${why} Cheaper: let a whole cell leave, or a node whose cell has more than ${size} owners.`;
}
