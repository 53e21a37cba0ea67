import { describe, expect, test } from "vitest";
import { COUNT_RULES, playCounts } from "../test/count-history.ts";
import { playHistory, RULES } from "../test/play-history.ts";

const SEEDS = 1_000;

for (const [seeds, tags] of [
  [200, []],
  [SEEDS, ["long"]],
] as [number, string[]][]) {
  describe(`in ${seeds} histories`, { tags }, () => {
    test("whatever replicas go through, a set has what a plain account of its operations says", () => {
      for (let seed = 1; seed <= seeds; seed++)
        expect(playHistory(seed), `seed ${seed}`).toBeUndefined();
    });

    test("whatever replicas go through, a counter has what a plain account of its increments says", () => {
      for (let seed = 1; seed <= seeds; seed++)
        expect(playCounts(seed), `seed ${seed}`).toBeUndefined();
    });
  });
}

describe("each rule of counters is needed", () => {
  test.each(Object.keys(COUNT_RULES))("%s", (rule) => {
    const rules = { ...COUNT_RULES, [rule]: false };
    let seed = 1;
    while (seed <= SEEDS && playCounts(seed, rules) === undefined) seed++;
    expect(seed).toBeLessThanOrEqual(SEEDS);
  });
});

describe("each rule of sets is needed", () => {
  test.each(Object.keys(RULES))("%s", (rule) => {
    const rules = { ...RULES, [rule]: false };
    let seed = 1;
    while (seed <= SEEDS && playHistory(seed, rules) === undefined) seed++;
    expect(seed).toBeLessThanOrEqual(SEEDS);
  });
});
