import { VirtualTime } from "@coterie/core/testing";
import { expect, test } from "vitest";
import { NodesClock } from "./nodes-clock.ts";

/** Lets a node whose clock is an hour ahead answer after this time. Most of it passes before the node is reached. */
function ask(time: VirtualTime, clock: NodesClock, tripMs: number, wasOpen = true): number {
  const askedMs = time.monotonicMs();
  time.advance(tripMs - 10);
  const wallMs = time.nowMs() + 3_600_000;
  time.advance(10);
  clock.learn({ wallMs }, askedMs, wasOpen);
  return clock.nowMs === 0 ? Number.NaN : clock.nowMs - time.nowMs() - 3_600_000;
}

test("an answer that had to wait does not set the clock", () => {
  const time = new VirtualTime();
  const clock = new NodesClock(time);
  expect(ask(time, clock, 4_000, false)).toBeNaN();
  expect(ask(time, clock, 20)).toBe(0);
  expect(ask(time, clock, 600)).toBe(0);
  time.advance(20_000);
  expect(ask(time, clock, 40)).toBe(10);
});

test("where every answer takes long, one that takes no longer than usual sets it", () => {
  const time = new VirtualTime();
  const clock = new NodesClock(time);
  expect(ask(time, clock, 200)).toBeNaN();
  expect(ask(time, clock, 250)).toBe(115);
  expect(ask(time, clock, 900)).toBe(115);
});

test("a client that has moved away from the nodes learns the longer way", () => {
  const time = new VirtualTime();
  const clock = new NodesClock(time);
  expect(ask(time, clock, 20)).toBe(0);
  const errors = Array.from({ length: 8 }, () => ask(time, clock, 300));
  expect(errors.at(-1)).toBe(140);
});

test("the bounds hold from a slow first answer on, and while the machine sleeps", () => {
  const own = { wallMs: 5, monotonicMs: 4_000 };
  const clock = new NodesClock({ nowMs: () => own.wallMs, monotonicMs: () => own.monotonicMs });
  clock.learn({ wallMs: 1e12, passedMs: 1e12 - 50 }, 0, false);
  expect([clock.earliestMs, clock.latestMs]).toEqual([1e12 - 50, 1e12 + 4_000]);
  own.wallMs += 3_600_000;
  expect([clock.earliestMs, clock.latestMs]).toEqual([1e12 - 50, 1e12 + 3_604_000]);
});
