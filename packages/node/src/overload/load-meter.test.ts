import { sleep } from "@coterie/core";
import { VirtualTime } from "@coterie/core/testing";
import type { ShardWrite } from "@coterie/shard-engine";
import { beforeEach, expect, test } from "vitest";
import { LoadMeter } from "./load-meter.ts";

let time: VirtualTime;
let meter: LoadMeter;
/** By how much the timers of the node are late. */
let lagMs: number;

beforeEach(() => {
  time = new VirtualTime();
  lagMs = 0;
  meter = new LoadMeter("n1", time, {
    after: (delayMs, callback) => time.after(delayMs + lagMs, callback),
    endOfTurn: (callback) => time.endOfTurn(callback),
  });
});

async function callsFor(ms: number): Promise<void> {
  for (let i = 0; i < ms; i++) {
    meter.noteCall();
    await time.run(1);
  }
}

/** Writes one after the other. Each waits for its shard, and then for its sync. */
async function writes(waitMs: number, syncMs: number): Promise<void> {
  for (let i = 0; i < 5; i++) {
    const write = { staged: sleep(time, waitMs), committed: sleep(time, waitMs + syncMs) };
    meter.follow(write as unknown as ShardWrite);
    await time.run(waitMs + syncMs);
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

test("a shard whose writes only wait for slow syncs is not busy", async () => {
  await writes(300, 300);
  expect(meter.busy).toBeUndefined();
});

test("a shard is busy while its writes wait longer than its syncs explain", async () => {
  await writes(100, 10);
  expect(meter.busy).toEqual({ what: "a shard of n1", queueMs: 80 });
  await time.run(200);
  expect(meter.busy).toBeUndefined();
});

test("a shard is busy while its reads wait long", async () => {
  for (let i = 0; i < 3; i++) {
    meter.follow(sleep(time, 60));
    await time.run(60);
  }
  expect(meter.busy).toEqual({ what: "a shard of n1", queueMs: 60 });
});
