import { VirtualTime } from "@coterie/core/testing";
import { beforeEach, expect, test } from "vitest";
import { LoadMeter } from "./load-meter.ts";

let time: VirtualTime;
let meter: LoadMeter;
/** By how much the timers of the node are late. */
let lagMs: number;
/** Since when a question waits for its shard. */
let askedMs: number;

beforeEach(() => {
  time = new VirtualTime();
  lagMs = 0;
  askedMs = Number.POSITIVE_INFINITY;
  meter = new LoadMeter(
    "n1",
    time,
    {
      after: (delayMs, callback) => time.after(delayMs + lagMs, callback),
      endOfTurn: (callback) => time.endOfTurn(callback),
    },
    (monotonicMs) => Math.max(0, monotonicMs - askedMs),
  );
});

async function callsFor(ms: number): Promise<void> {
  for (let i = 0; i < ms; i++) {
    meter.noteCall();
    await time.run(1);
  }
}

test("the event loop is busy once its timers have kept coming late, and until one is prompt", async () => {
  lagMs = 30;
  await callsFor(90);
  expect(meter.busy).toBeUndefined();
  await callsFor(90);
  expect(meter.busy).toMatchObject({ what: "the event loop of n1" });
  lagMs = 0;
  await time.run(60);
  expect(meter.busy).toBeUndefined();
});

test("a shard is busy while its work keeps waiting long", async () => {
  for (let i = 0; i < 3; i++) {
    await time.run(60);
    meter.noteShardWait(60, time.monotonicMs());
  }
  expect(meter.busy).toEqual({ what: "a shard of n1", queueMs: 60, isOwn: true });
  await time.run(200);
  expect(meter.busy).toBeUndefined();
});

test("a shard is busy before it answers a question that waits long, unless that hangs", async () => {
  askedMs = time.monotonicMs();
  await time.run(60);
  expect(meter.busy).toBeUndefined();
  await time.run(240);
  // Another shard is idle.
  meter.noteShardWait(1, time.monotonicMs());
  expect(meter.busy).toEqual({ what: "a shard of n1", queueMs: 300, isOwn: true });
  await time.run(3_000);
  expect(meter.busy).toBeUndefined();
});
