// What cells add to the orders of operators: when they are chosen, and what an operator is told about them.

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
  const advice = regionsOf(first.next).flatMap((region) => {
    const [before, after] = [ownersIn(first.owners, region), ownersIn(first.next, region)];
    const [old, next] = [cellsOf(before), cellsOf(after)];
    if (next.size === 1 && next.has("") && cellsOf(regroupCells(after, rules)).size > 1) {
      return "Each owner shares partitions with all others. `coterie ring regroup --plan` shows what it takes to form cells, which make requests cheaper and survive more failures.";
    }
    const named = [...before, ...after].filter(({ id }) => nodes.includes(id));
    if (named.length === 0 || (old.size <= 1 && next.size === 1)) return [];
    const matesIn = (cells: Map<string, Owner[]>, owner: Owner) => cells.get(owner.cell ?? "")!;
    const isNamed = ({ id }: Owner): boolean => nodes.includes(id);
    if (kind === "join" && !named.every((owner) => matesIn(next, owner).every(isNamed))) {
      const zones = after.some(({ zone }) => zone !== after[0]!.zone)
        ? ", in different zones,"
        : "";
      return `Cheaper for each node: ${rules.size} nodes that join in one command${zones} become a new cell, and only they copy data.`;
    }
    if (kind === "weight") {
      return "A cell gets only as many partitions as all its owners can hold. To change its share, give them all the same weight.";
    }
    const cells = new Map(after.map(({ id, cell }) => [id, cell]));
    const moved = before.filter(({ id, cell }) => cells.has(id) && cells.get(id) !== cell);
    if (moved.length === 0 || (kind !== "leave" && kind !== "remove")) return [];
    const whole = new Set(named.flatMap((owner) => matesIn(old, owner).map(({ id }) => id)));
    const why = `To keep all cells complete, ${moved.map(({ id }) => id).join(", ")} must change cells.`;
    if (kind === "remove")
      return `${why} Cheaper: with \`coterie ring replace OLD NEW\`, only the new node copies data.`;
    return next.size < old.size && whole.size < before.length
      ? `${why} Cheaper for each node: let whole cells leave, as in \`coterie ring leave ${[...whole].join(" ")}\`.`
      : `${why} Cheaper: let a node leave whose cell has more than ${rules.size} owners.`;
  });
  return [...new Set(advice)];
}
