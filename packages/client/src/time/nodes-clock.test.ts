import { expect, test } from "vitest";
import { NodesClock } from "./nodes-clock.ts";

function machine() {
  const own = { wallMs: 5, monotonicMs: 4_000, nodesMs: 1e12 };
  const clock = new NodesClock({ nowMs: () => own.wallMs, monotonicMs: () => own.monotonicMs });
  const pass = (ms: number, isAwake = true): void => {
    own.wallMs += ms;
    own.nodesMs += ms;
    if (isAwake) own.monotonicMs += ms;
  };
  /** Returns whether the clock wants to ask again. */
  const ask = (thereMs: number, backMs: number): boolean => {
    const asked = clock.ownTime;
    pass(thereMs);
    const wallMs = own.nodesMs;
    pass(backMs);
    return clock.learn({ wallMs, passedMs: wallMs - 50 }, asked);
  };
  return { own, clock, pass, ask, aheadMs: () => clock.now().dateMs - own.nodesMs };
}

test.each([
  [1, 1],
  [900, 1],
  [1, 900],
])(
  "after a trip of %d and %d ms, a date is not early, and a repeat waits for it",
  (there, back) => {
    const { own, clock, ask, aheadMs } = machine();
    ask(there, back);
    expect(aheadMs()).toBe(there);
    expect(clock.repeatableAtMs(clock.now().dateMs) - own.monotonicMs).toBeGreaterThanOrEqual(
      there + 150,
    );
  },
);

test("a slow answer replaces a quick one only if it contradicts it", () => {
  const { own, ask, aheadMs } = machine();
  ask(2, 2);
  ask(300, 300);
  expect(aheadMs()).toBe(2);
  own.nodesMs += 5_000;
  ask(300, 300);
  expect(aheadMs()).toBe(300);
});

test("it asks again after a slow answer, unless all take that long", () => {
  const { ask } = machine();
  expect([ask(400, 400), ask(100, 100), ask(95, 95), ask(1, 1)]).toEqual([
    true,
    true,
    false,
    false,
  ]);
});

test("the bounds hold while the machine sleeps, and the nodes are asked before the next write", () => {
  const { own, clock, pass, ask } = machine();
  ask(10, 10);
  pass(3_600_000, false);
  expect([clock.earliestMs, clock.latestMs]).toEqual([1e12 - 40, own.nodesMs + 9]);
  expect(clock.now().isVague).toBe(true);
  ask(30, 30);
  expect(clock.now().isVague).toBe(false);
});

test("an answer from before the sleep does not count as a fresh one", () => {
  const { own, clock, pass } = machine();
  const [asked, wallMs] = [clock.ownTime, own.nodesMs];
  pass(3_600_000, false);
  clock.learn({ wallMs }, asked);
  expect(clock.now().isVague).toBe(true);
});
