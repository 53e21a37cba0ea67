import { edit, type Mutation, mutationIn, mutationShownBy } from "./mutation.ts";

const LIST_KEYS = "node/requests/list-keys.js";
const file = "forwarding/cells-down.test.ts";

export const CELL_MUTATIONS: readonly Mutation[] = [
  mutationIn(
    { cells: true },
    "cells: a node that is no primary lists its own rows",
    edit(LIST_KEYS, "!isAway && primaries.includes(self)", "!isAway"),
  ),
  mutationShownBy(
    { file, title: "with the N of their bucket" },
    "cells: a listing takes the primaries of the default N",
    edit(LIST_KEYS, "(linearizable ?? settings).n", "3"),
  ),
  mutationShownBy(
    { file, title: "only one primary answers" },
    "cells: one primary is enough for a listing in place of all",
    edit("node/requests/list-at-primaries.js", "whole >= required", "whole >= 1"),
  ),
  mutationShownBy(
    { file, title: "names only one silent owner" },
    "cells: a client without cells hears of no silent owner",
    edit("node/requests/topology.js", ".slice(1)", ""),
  ),
];
