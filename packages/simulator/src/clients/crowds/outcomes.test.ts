import { expect, it } from "vitest";
import { type Outcome, Outcomes } from "./outcomes.ts";

const REFUSED = { code: "OVERLOADED", inDoubt: false } as const;
const IN_DOUBT = { code: "OVERLOADED", inDoubt: true } as const;

/** Writes in a period of three seconds that begins at 10,000 ms. */
function outcomesOf(
  ...calls: [atMs: number, tookMs: number, error?: Outcome["error"]][]
): Outcomes {
  const outcomes = new Outcomes(10_000, 3);
  for (const [atMs, tookMs, error] of calls)
    outcomes.add({ beganMs: 10_000 + atMs, endedMs: 10_000 + atMs + tookMs, isWrite: true, error });
  return outcomes;
}

it("a success counts in the second in which it ends, and not after the period", () => {
  const outcomes = outcomesOf(
    [0, 10],
    [900, 1_200],
    [2_000, 20],
    [2_100, 5, REFUSED],
    [2_900, 500],
  );
  expect(outcomes.successesBySecond).toEqual([1, 0, 2]);
  expect(outcomes.successRate(1)).toBe(1);
  expect(outcomes.latencyMs(0.5)).toBe(20);
});

it("a write is in doubt whatever its code is, and reads do not lower the share", () => {
  const outcomes = outcomesOf([0, 1], [0, 1, REFUSED], [0, 1, REFUSED], [0, 1, IN_DOUBT]);
  outcomes.add({ beganMs: 10_000, endedMs: 10_001, isWrite: false, error: undefined });
  expect(outcomes.failures).toEqual({ OVERLOADED: 2, IN_DOUBT: 1 });
  expect(outcomes.shareInDoubt).toBe(0.25);
});

it("the recovery lasts until the last call that is slow or fails", () => {
  const earlier = outcomesOf([0, 10], [100, 30]);
  expect(outcomesOf([0, 50], [700, 20]).recoveryMs(earlier)).toBe(0);
  expect(outcomesOf([700, 100], [900, 50]).recoveryMs(earlier)).toBe(700);
  expect(outcomesOf([700, 100], [1_500, 1, REFUSED]).recoveryMs(earlier)).toBe(1_500);
});
