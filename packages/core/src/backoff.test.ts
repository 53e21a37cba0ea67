import { expect, test } from "vitest";
import { Backoff, backoffMs } from "./backoff.ts";

const LIMITS = { first: 10, max: 50 };

test("pauses double up to the maximum, and begin again after a reset", () => {
  const backoff = new Backoff(LIMITS);
  expect(Array.from({ length: 5 }, () => backoff.nextMs())).toEqual([10, 20, 40, 50, 50]);
  backoff.reset();
  expect(backoff.nextMs()).toBe(10);
});

test("a random pause lies in the upper half of its ceiling", () => {
  expect(backoffMs(LIMITS, 2, { uint32: () => 0 })).toBe(20);
  expect(backoffMs(LIMITS, 2, { uint32: () => 0xffff_ffff })).toBeCloseTo(40);
});

test("a pause is still a number after thousands of failures", () => {
  expect(backoffMs(LIMITS, 5_000)).toBe(50);
  expect(backoffMs({ first: 0, max: 50 }, 5_000)).toBe(0);
});
