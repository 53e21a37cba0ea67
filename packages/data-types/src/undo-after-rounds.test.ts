// Undos of a counter with any windows, while rounds drop its notes and collect its row.
import {
  EMPTY_VERSIONS,
  mergeVersions,
  UndoDots,
  type Version,
  type VersionSet,
} from "@coterie/versions";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { Replica } from "../test/replica.ts";
import { encodeEntry } from "./entry.ts";
import { spentNotes } from "./spent-notes.ts";
import { countText, isNote, type Tally } from "./tally.ts";
import { undoEntries } from "./undo-entries.ts";

/** In a `raced undo`, a round drops the spent notes after the undo has read them. */
const UNDOS = ["undo", "raced undo"] as const;
/** A `short round` comes when only the oldest spent note is due. */
const OTHERS = ["count", "delete", "round", "short round"] as const;
/** A round of release 0.9.0 dropped notes beside corrections too. */
type Act = (typeof UNDOS)[number] | (typeof OTHERS)[number] | "round of 0.9.0";
/** The window of an undo lies between the states after these two steps. */
type Step = readonly [act: Act, from?: number, to?: number];

/** Each increment is another power of four. So a digit of the value says how often that increment counts. */
function digitsOf(value: unknown): string[] {
  const digits = Number(value ?? 0).toString(4);
  return [...digits.padStart(24, "0")];
}

class CounterHistory {
  readonly #node = new Replica(1);
  readonly #states: VersionSet[] = [EMPTY_VERSIONS];
  readonly #values: unknown[] = [undefined];
  #tally: Tally = { series: "0".repeat(16), number: 0, total: 0 };
  /** What the first wrong step has done. */
  fault: string | undefined;

  constructor(steps: readonly Step[]) {
    for (const step of steps) {
      this.#take(step);
      this.#states.push(this.#node.set);
      this.#values.push(this.#node.value);
    }
    this.fault &&= `${this.fault}: ${JSON.stringify(steps)}`;
  }

  get notes(): Version[] {
    return this.#node.set.siblings.filter((each) => !each.tombstone && isNote(each.value));
  }

  get hasLastStepChanged(): boolean {
    return this.#states.at(-1) !== this.#states.at(-2);
  }

  #take([act, from = 0, to = 0]: Step): void {
    const node = this.#node;
    const time = this.#states.length;
    if (act === "count") {
      this.#tally = { ...this.#tally, number: time, total: this.#tally.total + 4 ** time };
      const text = countText({ type: "tally", tally: this.#tally });
      const entry = encodeEntry({ kind: "counter", path: [], text });
      node.change([{ type: "write", entry }], { wallMs: time });
    } else if (act === "delete") {
      if (node.value !== undefined) node.remove({ type: "all", path: [] });
    } else if (act === "undo" || act === "raced undo") this.#undo(from, to, act === "raced undo");
    else {
      const spent = act === "round of 0.9.0" ? this.notes : spentNotes(node.set);
      const oldestFirst = spent.toSorted((a, b) => this.#timeOf(a) - this.#timeOf(b));
      this.#drop(act === "short round" ? oldestFirst.slice(0, 1) : spent);
      if (spent.length > 0 && node.set.siblings.every(({ tombstone }) => tombstone))
        node.set = EMPTY_VERSIONS;
    }
  }

  #timeOf({ operationId }: Version): number {
    return this.#states.findIndex(({ siblings }) =>
      siblings.some((each) => each.operationId === operationId),
    );
  }

  /** The series of the client ends with its note. */
  #drop(notes: readonly Version[]): void {
    if (notes.length === 0) return;
    const { context, siblings } = this.#node.set;
    this.#node.set = { context, siblings: siblings.filter((each) => !notes.includes(each)) };
    this.#tally = { series: `${this.#states.length}`.padStart(16, "0"), number: 0, total: 0 };
  }

  #undo(from: number, to: number, isRaced: boolean): void {
    const node = this.#node;
    const time = this.#states.length;
    const key = { before: this.#states[from]!, after: this.#states[to]!, now: node.set };
    const dots = new UndoDots(`${time}`.padStart(9, "0"));
    const { set, isChangedAgain } = undoEntries(key, { nowMs: time, endMs: to, dots });
    if (set !== undefined) {
      if (isRaced) this.#drop(spentNotes(node.set));
      node.set = mergeVersions("types", node.set, set);
    }
    const [first, left, present] = [from, to, time - 1].map((at) => digitsOf(this.#values[at]));
    const wanted = present!.map((digit, at) => (first![at] === left![at] ? digit : first![at]));
    const allowed = [wanted, ...(isChangedAgain ? [present!] : [])].map((each) => each.join(""));
    const found = digitsOf(node.value).join("");
    if (!allowed.includes(found)) this.fault ??= `step ${time} gives ${found}, not ${allowed[0]}`;
  }
}

function faultOf(steps: readonly Step[]): string | undefined {
  return new CounterHistory(steps).fault;
}

const DELETED: Step[] = [["count"], ["delete"]];
const UNDONE_TWICE: Step[] = [...DELETED, ["undo", 1, 2], ["undo", 2, 3]];

test.each<[string, Step[]]>([
  ["a round comes after the last undo", [["undo", 3, 4], ["round"], ["undo", 1, 2]]],
  ["the notes of the window are gone", [["round"], ["undo", 3, 4], ["undo", 1, 2]]],
  [
    "a correction was made and noted within the window",
    [["round"], ["undo", 1, 4], ["undo", 1, 2]],
  ],
  ["the name of a correction is used again", [["round"], ["undo", 1, 2], ["undo", 3, 4]]],
])("a deleted counter comes back once if %s", (_, steps) => {
  expect(faultOf([...UNDONE_TWICE, ...steps])).toBeUndefined();
});

test("a correction that release 0.9.0 has left without the note of its series counts once", () => {
  const orphaned: Step[] = [...DELETED, ["undo", 1, 2], ["round of 0.9.0"]];
  const steps: Step[] = [
    ["undo", 2, 3],
    ["undo", 4, 5],
    ["undo", 1, 2],
    ["undo", 2, 3],
  ];
  expect(faultOf([...orphaned, ...steps])).toBeUndefined();
});

test("repeated undos do not pile up notes", () => {
  const sizeAfter = (pairs: number): number => {
    const pair: Step[] = [
      ["undo", 1, 2],
      ["undo", 3, 4],
    ];
    const steps = Array.from({ length: pairs }, () => pair).flat();
    return new CounterHistory([...DELETED, ["count"], ...steps]).notes.length;
  };
  expect(sizeAfter(8)).toBe(sizeAfter(1));
});

for (const length of [3, 4])
  test(`in every order of ${length} steps, an undo puts back exactly the increments of its window`, {
    tags: length === 3 ? [] : ["long"],
  }, () => {
    const explore = (steps: readonly Step[], left: number): string | undefined => {
      const history = new CounterHistory(steps);
      if (history.fault !== undefined || left === 0 || !history.hasLastStepChanged)
        return history.fault;
      const undos = UNDOS.flatMap((act) => steps.map((_, at): Step => [act, at, at + 1]));
      for (const step of [...OTHERS.map((act): Step => [act]), ...undos]) {
        const fault = explore([...steps, step], left - 1);
        if (fault !== undefined) return fault;
      }
      return undefined;
    };
    expect(explore(DELETED, length)).toBeUndefined();
  });

test("whatever rounds have dropped, no increment counts twice or is taken back twice", async () => {
  const act = fc.constantFrom(...OTHERS, ...UNDOS, ...UNDOS);
  const window = fc.constantFrom("any", "the last step", "repeated");
  const drawn = fc.array(fc.tuple(act, window, fc.nat(19), fc.nat(19)), {
    minLength: 1,
    maxLength: 20,
    size: "max",
  });
  const property = fc.property(drawn, (choices) => {
    const steps: Step[] = [["count"]];
    for (const [act, window, a, b] of choices) {
      const last = steps.length;
      const undos = steps.filter((step) => step.length > 1);
      const repeated = window === "repeated" && undos[a % undos.length]?.slice(1);
      const any = [a % (last + 1), b % (last + 1)].sort((x, y) => x - y);
      const [from, to] = window === "the last step" ? [last - 1, last] : repeated || any;
      steps.push(act.endsWith("undo") ? [act, Number(from), Number(to)] : [act]);
    }
    expect(faultOf(steps)).toBeUndefined();
  });
  await fc.assert(property, { numRuns: 200 });
});
