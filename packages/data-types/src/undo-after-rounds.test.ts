// Undos of a counter with any windows, while rounds drop its notes and collect its row.
import { EMPTY_VERSIONS, mergeVersions, UndoDots, type VersionSet } from "@coterie/versions";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { Replica } from "../test/replica.ts";
import { encodeEntry } from "./entry.ts";
import { spentNotes } from "./spent-notes.ts";
import { countText } from "./tally.ts";
import { undoEntries } from "./undo-entries.ts";

const ACTS = ["count", "delete", "round", "round", "undo", "undo the last step", "repeat"] as const;
/** The numbers choose the window of an undo. */
type Step = readonly [act: (typeof ACTS)[number], a?: number, b?: number];

function afterRound(set: VersionSet): VersionSet {
  const spent = new Set(spentNotes(set));
  const siblings = set.siblings.filter((each) => !spent.has(each));
  return siblings.every(({ tombstone }) => tombstone) ? EMPTY_VERSIONS : { ...set, siblings };
}

/** Each increment is another power of four. So a digit of the value says how often that increment counts. */
function play(steps: readonly Step[]): void {
  const node = new Replica(1);
  const states = [node.set];
  const windows: [number, number][] = [];
  let tally = { series: "0".repeat(16), number: 0, total: 0 };
  for (const [act, a = 0, b = 0] of steps) {
    const time = states.length;
    if (act === "count") {
      tally = { ...tally, number: time, total: tally.total + 4 ** time };
      const text = countText({ type: "tally", tally });
      node.change([{ type: "write", entry: encodeEntry({ kind: "counter", path: [], text }) }], {
        wallMs: time,
      });
    } else if (act === "delete") node.remove({ type: "all", path: [] });
    else if (act === "round") {
      node.set = afterRound(node.set);
      tally = { series: `${time}`.padStart(16, "0"), number: 0, total: 0 };
    } else {
      const last = act === "undo the last step" && [Math.max(0, time - 2), time - 1];
      const repeated = act === "repeat" && windows[a % windows.length];
      const [from = 0, to = 0] = last || repeated || [a % time, b % time].sort((x, y) => x - y);
      windows.push([from, to]);
      const key = { before: states[from]!, after: states[to]!, now: node.set };
      const dots = new UndoDots(`${time}`.padStart(9, "0"));
      const { set } = undoEntries(key, { nowMs: time, endMs: to, dots });
      if (set !== undefined) node.set = mergeVersions("types", node.set, set);
    }
    expect(Number(node.value ?? 0).toString(4), `step ${time}`).toMatch(/^[01]+$/);
    states.push(node.set);
  }
}

const UNDONE_TWICE: Step[] = [["count"], ["delete"], ["undo", 1, 2], ["undo", 2, 3]];

test.each<[string, Step[]]>([
  ["a round comes after the last undo", [["undo", 3, 4], ["round"], ["undo", 1, 2]]],
  ["the notes of the window are gone", [["round"], ["undo", 3, 4], ["undo", 1, 2]]],
  [
    "a correction was made and noted within the window",
    [["round"], ["undo", 1, 4], ["undo", 1, 2]],
  ],
  ["the name of a correction is used again", [["round"], ["undo", 1, 2], ["undo", 3, 4]]],
])("a deleted counter comes back once if %s", (_, steps) => play([...UNDONE_TWICE, ...steps]));

test("whatever rounds have dropped, no increment counts twice or is taken back twice", async () => {
  const step = fc.tuple(fc.constantFrom(...ACTS), fc.nat(19), fc.nat(19));
  const steps = fc.array(step, { minLength: 1, maxLength: 20, size: "max" });
  await fc.assert(
    fc.property(steps, (each) => play([["count"], ...each])),
    { numRuns: 200 },
  );
});
