import { expect, it } from "vitest";
import { type AnsweredQuery, faultOfQuery, type IndexedWrite } from "../../src/checkers/queries.ts";

/** Write `id` has the rank `id`, and is acknowledged. It replaces the earlier writes of its key. */
function put(id: number, more: Partial<IndexedWrite> = {}): IndexedWrite {
  const facts = { isStrict: true, expiresAtMs: 100 * id, beganMs: id, acknowledgedMs: id + 0.5 };
  return { value: { id, rank: id }, ...facts, replaces: (other) => other.beganMs < id, ...more };
}

const WRITES = new Map([
  ["a", [put(1)]],
  ["b", [put(2), put(3)]],
]);

/** `shown` is such as "a1 b3". */
function faultOf(shown: string, more: Partial<AnsweredQuery> = {}, writes = WRITES): string {
  const matches = shown
    .split(" ")
    .map(([key, id]) => ({ key: key!, values: [put(Number(id)).value!] }));
  const query = { fields: ["rank"], equals: [], reverse: false, strict: true, beganMs: 9 };
  const answered = {
    ...query,
    expired: { surelyMs: 0, perhapsMs: 9 },
    isWhole: true,
    isOnePage: false,
    matches,
    ...more,
  };
  return faultOfQuery(answered, writes)?.join(": ") ?? "none";
}

it.each([
  ["a1 b3", {}, "none"],
  ["a1", {}, "b: its acknowledged value 3 matches, and is missing"],
  ["a1 b2", {}, "b: it has a value that an acknowledged write has replaced"],
  ["b3 a1", {}, "a: it is out of order"],
  ["a1 a1 b3", {}, "a: it comes twice with the same values"],
  ["a1 b3", { to: 3 }, "b: none of its values matches"],
  ["a1 b4", {}, "b: it has a value that was never written to it"],
  ["b2", { strict: false }, "none"],
  [
    "b3",
    { expired: { surelyMs: 0, perhapsMs: 99 } },
    "a: its acknowledged value 1 matches, and is missing",
  ],
  ["b3", { expired: { surelyMs: 0, perhapsMs: 100 } }, "none"],
  ["a1 b3", { expired: { surelyMs: 99, perhapsMs: 100 } }, "none"],
  ["a1 b3", { expired: { surelyMs: 100, perhapsMs: 100 } }, "a: it has a value that has expired"],
])("the keys %s of a query with %o have the fault: %s", (shown, more, fault) => {
  expect(faultOf(shown, more)).toBe(fault);
});

it("a later write excuses a missing key if it is in doubt, but not if it was refused", () => {
  const { acknowledgedMs: _, ...inDoubt } = put(3);
  const after = (later: IndexedWrite): string =>
    faultOf("a1", {}, new Map(WRITES).set("b", [put(2), later]));
  expect(after(inDoubt)).toBe("none");
  expect(after({ ...inDoubt, isRefused: true })).toMatch(/value 2 matches, and is missing/);
});

it("one page must have a key that is being edited, unless the edit takes it out of the query", () => {
  const writes = new Map(WRITES).set("b", [put(2), put(3, { acknowledgedMs: 10 })]);
  expect(faultOf("a1", { isOnePage: true }, writes)).toMatch(/^b: it matches before and after/);
  expect(faultOf("a1", { isOnePage: true, to: 3 }, writes)).toBe("none");
});
