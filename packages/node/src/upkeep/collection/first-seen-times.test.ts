import { expect, test } from "vitest";
import { FirstSeenTimes } from "./first-seen-times.ts";

test("what is seen again and again keeps the time of its first sight", () => {
  const sights = new FirstSeenTimes(100, 10);
  expect([0, 60, 120, 180, 240, 300].map((atMs) => sights.see(7, atMs))).toEqual(Array(6).fill(0));
});

test("what is seen rarely is still known at the next sight", () => {
  const sights = new FirstSeenTimes(100, 10);
  expect([0, 5_000, 10_000].map((atMs) => sights.see(7, atMs))).toEqual([0, 0, 0]);
});

test("what is not seen for two periods is forgotten", () => {
  const sights = new FirstSeenTimes(100, 10);
  for (const atMs of [0, 100, 200]) sights.see(atMs === 0 ? 7 : 8, atMs);
  expect(sights.see(7, 250)).toBe(250);
});

test("beyond the limit, new things get no time, and get one when there is room again", () => {
  const sights = new FirstSeenTimes(100, 2);
  expect([1, 2, 3, 1].map((thing) => sights.see(thing, 0))).toEqual([0, 0, undefined, 0]);
  expect(sights.see(3, 100)).toBe(100);
  expect(sights.see(1, 100)).toBe(0);
  expect(sights.see(2, 100)).toBe(0);
});
