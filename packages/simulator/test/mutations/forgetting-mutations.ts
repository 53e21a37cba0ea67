import { edit, editOfFile, type Mutation, mutationShownBy } from "./mutation.ts";

const UNDO_COUNTER = "packages/data-types/src/undo-counter.ts";

function bug(title: string, name: string, ...change: Parameters<typeof edit>): Mutation {
  const scenario = { file: "backup/forgetting.test.ts", title };
  return mutationShownBy(scenario, `forgetting: ${name}`, edit(...change));
}

function bugOfUndo(title: string, name: string, find: string, replace: string): Mutation {
  const test = { folder: "packages/data-types/src", file: "undo-after-rounds.test.ts", title };
  return mutationShownBy(test, `forgetting: ${name}`, editOfFile(UNDO_COUNTER, find, replace));
}

/** Bugs of what carries an old clock or tally across a round. */
export const FORGETTING_MUTATIONS: readonly Mutation[] = [
  bug(
    "overwritten and folded",
    "a fold leaves no trace",
    "shard-engine/collection/row-fold.js",
    ".join(count)",
    "",
  ),
  bug(
    "has lost",
    "a merge takes every unknown version for replaced",
    "versions/unreplaced.js",
    "mayHaveForgotten ||",
    "true ||",
  ),
  bug(
    "restored counter",
    "a series goes on after an earlier tally",
    "node/requests/data-types/counter-series.js",
    " && tally.number >= each.number",
    "",
  ),
  bug(
    "counts once",
    "a corrected counter loses its notes",
    "data-types/spent-notes.js",
    "isCorrected ||",
    "",
  ),
  bug(
    "removed since",
    "a fold takes the dots of undos",
    "versions/fold.js",
    "UndoDots.isOfUndo(actor)",
    "false",
  ),
  bug(
    "a folded key",
    "a bookmark waits for folded dots",
    "shard-engine/collection/shard-collector.js",
    "folded.join(collected)",
    "collected",
  ),
  bug(
    "a collected key",
    "a bookmark waits for collected dots",
    "shard-engine/collection/shard-collector.js",
    "folded.join(collected)",
    "folded",
  ),
  bugOfUndo(
    "within the window",
    "an undo does not write the notes of its window again",
    "[...before, ...after]",
    "before",
  ),
  bugOfUndo(
    "used again",
    "an old note hides a new correction",
    "now.set(name, read.get(name)!)",
    "void name",
  ),
  bugOfUndo(
    "in every order",
    "an undo relies on the notes that it has read",
    "...copiesOfNotes(path, part.now),",
    "...copiesOfNotes(path, part.now.filter(isNoteOfUndo)),",
  ),
  bugOfUndo(
    "without the note of its series",
    "an undo misses the correction of a correction",
    "timesAt(second.counted, spansOf(names[1], state))",
    "Number(second.noted.number === 0)",
  ),
];
