// What cells add to the orders of operators: when they are chosen, and which named ones are refused.

import type { NodeId } from "@coterie/core";
import type { Owner, RingRecord } from "@coterie/hash-ring";
import { ownersIn, regionsOf } from "@coterie/hash-ring/internal";
import { incompleteCells, zonesOf } from "./cell-rules.ts";
import { chooseCells } from "./choose-cells.ts";
import { regroupCells } from "./form-cells.ts";

/**
 * The owners `after` a change of `record` with their cells, or a sentence that says why they cannot have them. With
 * `"named"`, the operator has chosen the cells, and they are only checked. `full` owners have no room for more data.
 */
export function withCells(
  { owners, partitions }: Pick<RingRecord, "owners" | "partitions">,
  after: readonly Owner[],
  choice: "chosen" | "named" | "regrouped",
  n = 3,
  full?: ReadonlySet<NodeId>,
): readonly Owner[] | string {
  if (choice === "named") {
    const isJoin = owners.length > 0 && after.length > owners.length;
    return (isJoin ? undefined : whyCellsIncomplete(after, n, owners)) ?? after;
  }
  const chosen = regionsOf(after).flatMap((region) => {
    const [old, next] = [ownersIn(owners, region), ownersIn(after, region)];
    if (choice === "regrouped") return regroupCells(next, { n, partitions });
    const isUntouched = old.length === next.length && old.every((owner) => next.includes(owner));
    return isUntouched ? next : chooseCells(old, next, { n, partitions }, full);
  });
  return chosen.sort((a, b) => (a.id < b.id ? -1 : 1));
}

/** An operator who names more incomplete cells than there were `before` has probably mistyped one. */
export function whyCellsIncomplete(
  all: readonly Owner[],
  n: number,
  before: readonly Owner[] = [],
): string | undefined {
  for (const region of regionsOf(all)) {
    const owners = ownersIn(all, region);
    const [old, next] = [incompleteCells(ownersIn(before, region), n), incompleteCells(owners, n)];
    if (next.length <= old.length) continue;
    const [name, members] = next.find(([each]) => !old.some(([other]) => other === each))!;
    const cell = name === "" ? "the cell without a name" : `cell ${name}`;
    const zones = Math.min(n, zonesOf(owners).length);
    const needs = members.length < n ? `${n} owners` : `owners in ${zones} zones`;
    return `${cell} would have only ${members.map(({ id }) => id).join(", ")}, but each cell needs ${needs}`;
  }
  return undefined;
}
