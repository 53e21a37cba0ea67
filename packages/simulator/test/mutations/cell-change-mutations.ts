import { edit, type Mutation, mutationShownBy } from "./mutation.ts";

const file = "ring-changes/cell-changes.test.ts";
const CHOICE = "rebalance/choose-cells.js";

/** Bugs in the choice of cells. */
export const CELL_CHANGE_MUTATIONS: readonly Mutation[] = [
  mutationShownBy(
    { file, title: "three nodes that join become a cell" },
    "choice of cells: a small cluster never gets cells",
    edit(CHOICE, "before.length >= UNGROUPED_OWNERS", "before.length > 0"),
  ),
  mutationShownBy(
    { file, title: "one node at a time" },
    "choice of cells: a single node never completes a cell",
    edit("rebalance/form-cells.js", "lack([...cell, owner]) < lack(cell)", "false"),
  ),
  mutationShownBy(
    { file, title: "a change of weight" },
    "choice of cells: cells never give way to balance",
    edit(CHOICE, "isBalanced(after, rules.n)", "true"),
  ),
  mutationShownBy(
    { file, title: "only when it is regrouped" },
    "choice of cells: a join regroups a large cluster",
    edit(CHOICE, "before.length >= UNGROUPED_OWNERS", "false"),
  ),
];
