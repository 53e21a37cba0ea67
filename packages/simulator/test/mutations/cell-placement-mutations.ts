import { edit, type Mutation, mutationShownBy } from "./mutation.ts";

const CELLS = "hash-ring/cells.js";
const file = "ring/cell-placement.test.ts";
const WHOLE = { file, title: "keeps every partition in one of them" };
const BORROWING = { file, title: "and borrows two" };

export const CELL_PLACEMENT_MUTATIONS: readonly Mutation[] = [
  mutationShownBy(
    WHOLE,
    "placement in cells: nodes ignore the cells of their ring",
    edit("hash-ring/ring-view.js", "cells: true", "cells: false"),
  ),
  mutationShownBy(
    WHOLE,
    "placement in cells: the ring record forgets them",
    edit("hash-ring/ring-record.js", "encodeUtf8(cell)", 'encodeUtf8("")'),
  ),
  mutationShownBy(
    WHOLE,
    "placement in cells: a cap pushes a replica out of a sound cell",
    edit(CELLS, "cells.every(({ copies }) => copies === bounds.copies)", "false"),
  ),
  mutationShownBy(
    BORROWING,
    "placement in cells: a cell that is too small does not borrow",
    edit(CELLS, "cells.every(({ copies }) => copies === bounds.copies)", "true"),
  ),
  mutationShownBy(
    BORROWING,
    "placement in cells: a borrower pushes a partition out of its cell",
    edit(CELLS, "[ownCell, walks]", "[walks]"),
  ),
];
