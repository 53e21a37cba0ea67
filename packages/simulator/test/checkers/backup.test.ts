import { expect, it } from "vitest";
import { checkItems, checkReceiptsAddUp, checkSavedHistory } from "../../src/checkers/backup.ts";
import { historyOf, MINTED_ONCE, written } from "./hand-made.ts";

const MARK = { firstMs: 10, secondMs: 20 };
const SPANS = {
  before: { startMs: 1, doneMs: 9 },
  during: { startMs: 9, doneMs: 11 },
  after: { startMs: 21, doneMs: 22 },
  never: { startMs: Infinity, doneMs: Infinity },
};

it.each([
  ["before", "never", [true]],
  ["before", "after", [true]],
  ["before", "during", [true, false]],
  ["before", "before", [false]],
  ["during", "never", [true, false]],
  ["after", "never", [false]],
] as const)("a key that is put %s a mark and removed %s may be in it: %j", (put, removal, may) => {
  const item = { bucket: "b", key: "k", put: SPANS[put], removal: SPANS[removal] };
  const isAccepted = (isThere: boolean): boolean =>
    checkItems([item], new Map(isThere ? [["k", ["v"]]] : []), MARK).length === 0;
  expect([true, false].filter(isAccepted)).toEqual(may);
});

it("a mark has each earlier write or its successor, nothing that they replaced, and no later write", () => {
  const history = historyOf(
    written("a", [1, 2]),
    written("b", [3, 4], { covers: ["a"] }),
    written("c", [15, 25], { covers: ["b"] }),
    written("d", [26, 27], { covers: ["c"] }),
  );
  const isAccepted = (values: string[]): boolean =>
    checkSavedHistory(history, MINTED_ONCE, new Map([["cart", values]]), MARK).length === 0;
  const states = [[], ["a"], ["a", "b"], ["b"], ["c"], ["c", "d"]];
  expect(states.filter(isAccepted)).toEqual([["b"], ["c"]]);
});

it("a mark has all three keys of a payment, or none", () => {
  const keys = Object.entries({ a: "-5", b: "5", receipt: '{"from":"a","to":"b","amount":5}' });
  const isAccepted = (count: number): boolean => {
    const contents = new Map(keys.slice(0, count).map(([key, text]) => [key, [text]]));
    return checkReceiptsAddUp(contents, MARK).length === 0;
  };
  expect([0, 1, 2, 3].filter(isAccepted)).toEqual([0, 3]);
});
