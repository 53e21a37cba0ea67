import { expect, it } from "vitest";
import { excuse } from "../../src/checkers/excuses.ts";
import { checkLostWrites } from "../../src/checkers/lost-writes.ts";
import { checkStaleReads } from "../../src/checkers/stale-reads.ts";
import { endedWith, historyOf, MINTED_ONCE, read, receipt, written } from "./hand-made.ts";

const US = ["us1", "us2"];

/** The checkers that object to a write which is gone, after `us` was lost at 10 ms. */
function objections(atMs: number, quorum: string[], holders: string[]): string[] {
  const write = written("a", [atMs, atMs + 1], { receipts: [receipt(quorum)] });
  const loss = {
    atMs: 10,
    holders: new Map([["a", holders]]),
    isLost: (id: string) => US.includes(id),
  };
  const history = excuse(historyOf(write, read([], [30, 31])), loss);
  const violations = [
    ...checkLostWrites(history, endedWith([])),
    ...checkStaleReads(history, MINTED_ONCE),
  ];
  return violations.map(({ checker }) => checker);
}

it("a write that only lost machines had may be gone", () => {
  expect(objections(0, US, US)).toEqual([]);
});

it("a write whose copy had reached a survivor must be there in the end", () => {
  expect(objections(0, US, [...US, "eu1"])).toEqual(["lost writes"]);
});

it("a write that a survivor has acknowledged keeps all its promises", () => {
  expect(objections(0, [...US, "eu1"], [...US, "eu1"])).toEqual(["lost writes", "stale reads"]);
});

it("machines that have come back have no excuse for later writes", () => {
  expect(objections(20, US, [])).toEqual(["lost writes", "stale reads"]);
});
