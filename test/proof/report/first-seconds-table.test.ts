import { expect, test } from "vitest";
import { type FirstSecondsTurn, firstSecondsTable } from "./first-seconds-table.ts";

const GOOD: FirstSecondsTurn = { startS: 1, cold: 4_000, warm: 5_000, commandS: 0.2 };

test("one bad turn of three misses no goal, and shows as the lowest or highest", () => {
  const bad = { startS: 3, cold: 1_000, warm: 5_000, commandS: 0.5 };
  const { table, missed } = firstSecondsTable([GOOD, bad, GOOD]);
  expect(missed).toEqual([]);
  expect(table).toMatch(/share of warm +\| 0\.80 +\| 0\.20 +\| 0\.80 +\| at least 0\.7 /);
});

test("each goal that the median misses is named", () => {
  const { missed } = firstSecondsTable([{ startS: 2.5, cold: 3_000, warm: 5_000, commandS: 0.3 }]);
  expect(missed).toEqual([
    "start, s: 2.50, and the goal is at most 2",
    "cold, as a share of warm: 0.60, and the goal is at least 0.7",
    "`coterie get`, s: 0.30, and the goal is at most 0.25",
  ]);
});

test("the cold rate is compared with the warm rate of its own turn", () => {
  const turns = [
    { ...GOOD, cold: 1_000, warm: 2_000 },
    { ...GOOD, cold: 3_000, warm: 3_000 },
    { ...GOOD, cold: 4_000, warm: 8_000 },
  ];
  expect(firstSecondsTable(turns).missed).toEqual([
    "cold, as a share of warm: 0.50, and the goal is at least 0.7",
  ]);
});
