import { edit, type Mutation, mutationShownBy } from "./mutation.ts";

const file = "cell-changes.test.ts";
const CHOICE = "rebalance/choose-cells.js";

/** Bugs in the choice of cells. */
export const CELL_CHANGE_MUTATIONS: readonly Mutation[] = [
  mutationShownBy(
    { file, title: "three nodes that join become a cell" },
    "choice of cells: a small cluster never gets cells",
    edit(CHOICE, "members.length >= UNGROUPED_OWNERS", "members.length > 0"),
  ),
  mutationShownBy(
    { file, title: "a lost node of each cell" },
    "choice of cells: a cell that has lost an owner stays as it is",
    edit(CHOICE, "mend(cells, spare, regionRules);", ""),
  ),
  mutationShownBy(
    { file, title: "a lost node of each cell" },
    "choice of cells: a cell is refilled from any zone",
    edit(CHOICE, "2 * Math.max(0, rules.zones - byZone(cell).length)", "0"),
  ),
  mutationShownBy(
    { file, title: "only when it is regrouped" },
    "choice of cells: a join regroups a large cluster",
    edit(CHOICE, "members.length >= UNGROUPED_OWNERS", "false"),
  ),
];
