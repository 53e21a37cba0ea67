import { expect, test } from "vitest";
import { isWholeRun, resultOf, withRow } from "./results-table.ts";

const page = `# Results

| proof | result |
| --- | --- |
| swim | passed |
| chaos | passed |
`;

test("a proof's row replaces its earlier one and keeps its place", () => {
  expect(withRow(page, ["swim", "merkle", "chaos"], ["swim", "**failed**"])).toBe(
    page.replace("| swim | passed |", "| swim | **failed** |"),
  );
});

test("a proof that never ran gets a row in the order of the proofs", () => {
  const rows = withRow(page, ["swim", "merkle", "chaos"], ["merkle", "passed"]).split("\n");
  expect(rows.slice(4, 7)).toEqual([
    "| swim | passed |",
    "| merkle | passed |",
    "| chaos | passed |",
  ]);
});

test("a proof that was stopped before its end has not passed", () => {
  const pieces = { done: 2_500, total: 10_000, seconds: 60, nodeVersions: ["20.20.2"] };
  expect(resultOf(0, pieces)).toBe("unfinished: 2,500 of 10,000");
  expect(resultOf(1, pieces)).toBe("**failed**");
  expect(resultOf(0, { ...pieces, done: 10_000 })).toBe("passed");
});

test("a run of some rows, or a quick one, does not stand for its proof", () => {
  const runs = [[], ["--turns", "3"], ["--rows", "cas"], ["--rows=cas"], ["--quick"]];
  expect(runs.map(isWholeRun)).toEqual([true, true, false, false, false]);
});
