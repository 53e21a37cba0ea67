import { expect, test } from "vitest";
import { restoredEpoch } from "./restored-epoch.ts";

const DAY_MS = 86_400_000;
const own = { epoch: 40, ageMs: DAY_MS, isOtherCluster: false };

test("an older backup skips more epochs, but a wrong clock neither uses them up nor skips too few", () => {
  const after = (days: number): number =>
    restoredEpoch({ ...own, isOtherCluster: true, ageMs: days * DAY_MS });
  expect([-5, 0, 1, 36_500].map(after)).toEqual([10_040, 10_040, 10_184, 100_040]);
});

test("a cluster that takes its own backup skips no epochs, unless a higher token is named", () => {
  expect(restoredEpoch(own)).toBe(40);
  expect(restoredEpoch({ ...own, aboveToken: 77 * 2 ** 32 + 5 })).toBe(78);
});
