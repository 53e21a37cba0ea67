import { IntervalClock } from "@coterie/vector-clock";
import { describe, expect, test } from "vitest";
import {
  type DotsOf,
  EVERYTHING,
  faultOfCounter,
  faultOfOwnSet,
  faultOfRegister,
  faultsOfSet,
  type TypedChange,
} from "../../src/checkers/data-types.ts";

const ACTOR = "00000000000000aa";
const dot = (counter: number) => ({ actor: ACTOR, counter });
const clockOf = (...counters: number[]): IntervalClock =>
  counters.reduce((clock, counter) => clock.add(dot(counter)), IntervalClock.EMPTY);

function add(id: string, over: Partial<TypedChange> = {}): TypedChange {
  const during = { strict: false, beganMs: 1, endMs: 2 };
  return { id, client: "c1", element: "milk", seen: undefined, ...during, outcome: "ok", ...over };
}

function remove(id: string, counters: number[], over: Partial<TypedChange> = {}): TypedChange {
  const taken = { context: clockOf(...counters), follows: [] };
  return add(id, { taken, beganMs: 3, endMs: 4, ...over });
}

const dotsOf: DotsOf = (id) => ({ A: [dot(1)], B: [dot(2)], T: [dot(7), dot(8)] })[id] ?? [];

function faults(changes: readonly TypedChange[], live: readonly string[]): string {
  const shown = live.length > 0 ? ["milk"] : [];
  return faultsOfSet(changes, { live }, shown, dotsOf).join("; ");
}

describe("an acknowledged addition", () => {
  test("may not be lost", () => {
    expect(faults([add("A")], [])).toContain("milk, which A has added, is lost");
    expect(faults([add("A")], ["A"])).toBe("");
  });

  test("may be removed by whoever has seen it, and by nobody else", () => {
    expect(faults([add("A"), remove("R", [1])], [])).toBe("");
    expect(faults([add("A"), remove("R", [2])], [])).toContain("is lost");
    expect(faults([add("A"), remove("R", [1], { outcome: "failed" })], [])).toContain("is lost");
  });

  test("may give way to another one of the same element that has seen it", () => {
    const again = add("B", { seen: { context: clockOf(1), follows: [] } });
    expect(faults([add("A"), again], ["B"])).toBe("");
    expect(faults([add("A"), again, remove("R", [2])], [])).toBe("");
    expect(faults([add("A"), again], [])).toContain("milk, which B has added, is lost");
    expect(faults([add("A"), add("B")], ["B"])).toContain("milk, which A has added, is lost");
  });
});

describe("a removed element", () => {
  test("may not come back", () => {
    expect(faults([add("A"), remove("R", [1])], ["A"])).toContain(
      "is back though R has removed it",
    );
    expect(faults([add("A"), remove("R", [1], { outcome: "inDoubt" })], ["A"])).toBe("");
  });

  test("may come back by a late attempt that only another client knows of", () => {
    const removal = remove("R", [7]);
    expect(faults([add("T"), removal], ["T"])).toContain("is back");
    expect(faults([add("T"), { ...removal, client: "c2" }], ["T"])).toBe("");
  });
});

test("a strict removal takes what strict additions had added", () => {
  const strict = { strict: true };
  expect(faults([add("A", strict), remove("R", [], strict)], ["A"])).toContain("not seen A");
  expect(faults([add("A", strict), remove("R", [])], ["A"])).toBe("");
  expect(faults([add("A", { ...strict, endMs: 3 }), remove("R", [], strict)], ["A"])).toBe("");
});

test("a register shows no value that ended before another one began", () => {
  const old = add("A", { element: "old" });
  const next = add("B", { element: "new", beganMs: 3, endMs: 4 });
  expect(faultOfRegister([old, next], ["new"])).toBeUndefined();
  expect(faultOfRegister([old, next], ["old"])).toContain("new began after that had ended");
  expect(faultOfRegister([old, { ...next, beganMs: 2 }], ["old"])).toBeUndefined();
  expect(faultOfRegister([old], [])).toContain("absent");
  expect(faultOfRegister([old], ["other"])).toContain("nobody has written");
  expect(faultOfRegister([{ ...old, outcome: "failed" }], ["old"])).toContain("nothing was done");
});

test("a counter has each acknowledged increment once, and those in doubt once at most", () => {
  const increments = [
    { by: 1, outcome: "ok" },
    { by: 2, outcome: "inDoubt" },
    { by: 4, outcome: "ok" },
    { by: 8, outcome: "failed" },
  ] as const;
  expect(faultOfCounter(increments, 5)).toBeUndefined();
  expect(faultOfCounter(increments, 7)).toBeUndefined();
  expect(faultOfCounter(increments, 1)).toContain("4 was lost");
  expect(faultOfCounter(increments, 6)).toContain("1 was lost or counted twice");
  expect(faultOfCounter(increments, 13)).toContain("nobody has counted 8");
});

test("what a read shows must be what the rows have", () => {
  expect(faultsOfSet([add("A")], { live: ["A"] }, [], dotsOf)).toHaveLength(1);
});

describe("a set that only one client changes", () => {
  const clear = (over: Partial<TypedChange>) => remove("C", [], { element: EVERYTHING, ...over });

  test("has what its last changes say", () => {
    expect(faultOfOwnSet([add("A"), remove("R", [1])], [])).toBeUndefined();
    expect(faultOfOwnSet([add("A"), remove("R", [1])], ["milk"])).toContain("milk is there");
    expect(faultOfOwnSet([clear({}), add("A")], [])).toContain("milk is missing");
  });

  test("may have an element again whose addition can still arrive", () => {
    const changes = [add("A", { mayComeAgain: true }), remove("R", [1])];
    expect(faultOfOwnSet(changes, ["milk"])).toBeUndefined();
  });

  test("may lose a later element to a clear in doubt, but only if a node looks that up", () => {
    const after = (isLookedUpByNode: boolean) => [
      clear({ outcome: "inDoubt", isLookedUpByNode }),
      add("A"),
    ];
    expect(faultOfOwnSet(after(true), [])).toBeUndefined();
    expect(faultOfOwnSet(after(false), [])).toContain("milk is missing");
  });
});
