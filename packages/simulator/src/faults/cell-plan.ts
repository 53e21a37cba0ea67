import { below, type NodeId, pick, type SeededRandom, shuffle } from "@coterie/core";
import type { Layout } from "../cluster/layout.ts";
import type { Fault, FaultKind } from "./fault.ts";
import { type Plan, plan } from "./fault-schedule.ts";
import { OWNERS_MIN } from "./ring-order.ts";

/** The fewest owners that form cells. */
export const TWO_CELLS = 2 * OWNERS_MIN;
/** The name with which an operator keeps all owners in one cell. */
export const ONE_CELL = "all";

/**
 * Six to ten nodes. With regions, the first has six or seven, and the second three or six. If the ring changes,
 * some nodes own nothing at first, and some clusters begin as one cell.
 */
export function drawCellLayout(
  random: SeededRandom,
  { regions = false }: { readonly regions?: boolean },
  changesRing: boolean,
): Layout & { readonly nodes: number; readonly owners: number } {
  const nodes = TWO_CELLS + below(random, regions ? 2 : 5);
  const owners = changesRing ? pick(random, [OWNERS_MIN, TWO_CELLS, nodes]) : nodes;
  const isOneCell = changesRing && below(random, 3) === 0;
  return {
    nodes,
    owners,
    zones: pick(random, [[""], ["a", "b", "c"]]),
    ...(isOneCell && { cell: ONE_CELL }),
    ...(regions && {
      regions: { eu: owners, us: pick(random, [1, 1, 2]) * OWNERS_MIN },
      spares: { eu: nodes - owners },
    }),
  };
}

/** Plans what only cells call for: a node of each one crashes, many nodes move at once, and the ring is regrouped. */
export function* planCellFaults(
  random: SeededRandom,
  places: readonly NodeId[],
  faults: readonly FaultKind[],
): Plan {
  const shuffled = (): NodeId[] => shuffle(random, [...places]);
  const draws: (() => Fault)[] = [];
  if (faults.includes("crash"))
    draws.push(() => ({
      kind: "cellCrash",
      nodes: shuffled(),
      downMs: 50 * 2 ** below(random, 8),
    }));
  if (faults.includes("ringMove")) {
    draws.push(
      () => ({ kind: "ringMove", nodes: shuffled(), at: pick(random, places) }),
      () => ({ kind: "ringRegroup", asOne: below(random, 3) === 0, at: pick(random, places) }),
    );
  }
  if (draws.length > 0)
    yield* plan(random, 500 * 2 ** below(random, 3), () => pick(random, draws)());
}
