import { VirtualTime } from "@coterie/core/testing";
import { expect, test } from "vitest";
import { StoreFailure } from "../storage/store-failure.ts";
import { PassLoop } from "./pass-loop.ts";

/** A loop whose passes begin every 10 ms, and take as long as the test says. */
function looping() {
  const time = new VirtualTime();
  const state = { takesMs: 0, pauseMs: 10 as number | undefined, isFull: false };
  const begunMs: number[] = [];
  const failures: string[] = [];
  const loop = new PassLoop({
    timers: time,
    pauseMs: () => state.pauseMs,
    pass: async () => {
      begunMs.push(time.monotonicMs());
      await new Promise<void>((resolve) => time.after(state.takesMs, resolve));
      if (state.isFull) throw new StoreFailure("the disk is full");
    },
    onStoreFailure: ({ message }) => failures.push(message),
  });
  return { time, state, begunMs, failures, loop };
}

test("the pause begins when a pass has ended, however often the loop is started", async () => {
  const { time, state, begunMs, loop } = looping();
  state.takesMs = 5;
  loop.start();
  loop.start();
  await time.run(12);
  loop.start();
  await time.run(30);
  expect(begunMs).toEqual([10, 25, 40]);
});

test("a pass that is asked for during another one follows it at once", async () => {
  const { time, state, begunMs, loop } = looping();
  state.takesMs = 5;
  loop.passNow();
  loop.passNow();
  loop.passNow();
  await time.run(19);
  expect(begunMs).toEqual([0, 5]);
});

test("without a pause the loop rests until it is started again", async () => {
  const { time, state, begunMs, loop } = looping();
  state.pauseMs = undefined;
  loop.start();
  await time.run(100);
  state.pauseMs = 10;
  loop.start();
  await time.run(15);
  expect(begunMs).toEqual([110]);
});

test("after a pass that the store failed, the next one tries again", async () => {
  const { time, state, begunMs, failures, loop } = looping();
  state.isFull = true;
  loop.start();
  await time.run(25);
  expect([begunMs, failures]).toEqual([
    [10, 20],
    ["the disk is full", "the disk is full"],
  ]);
});

test("a loop that was stopped begins no pass any more", async () => {
  const { time, state, begunMs, loop } = looping();
  state.takesMs = 5;
  loop.start();
  await time.run(12);
  loop.passNow();
  loop.stop();
  await time.run(20);
  loop.start();
  loop.passNow();
  await time.run(20);
  expect([begunMs, loop.isStopped]).toEqual([[10], true]);
});
