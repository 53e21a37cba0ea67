import type { Clock } from "@coterie/core";
import { VirtualTime } from "@coterie/core/testing";
import { expect, test } from "vitest";
import { SlownessMonitor } from "./slowness-monitor.ts";

/** A monitor of a process that can be stopped. */
class Fixture {
  readonly time = new VirtualTime();
  readonly lags: number[] = [];
  readonly changes: (string | undefined)[] = [];
  stalledMs = 0;
  readonly clock: Clock = {
    nowMs: () => this.time.nowMs() + this.stalledMs,
    monotonicMs: () => this.time.monotonicMs() + this.stalledMs,
  };
  readonly slowness = new SlownessMonitor({
    clock: this.clock,
    timers: this.time,
    onLag: (ms) => this.lags.push(ms),
    onChange: (reason) => this.changes.push(reason),
  });

  constructor() {
    this.slowness.start();
  }

  commitIn(ms: number): void {
    this.slowness.commitBegan(this.clock.monotonicMs());
    this.time.after(ms, () => this.slowness.commitEnded(this.clock.monotonicMs()));
  }
}

test("a process that stood still notices it, doubts itself, reports it, and recovers", async () => {
  const f = new Fixture();
  await f.time.run(1_100);
  expect(f.slowness.trouble).toBeUndefined();
  f.stalledMs += 800;
  await f.time.run(250);
  expect(f.lags).toEqual([800]);
  expect(f.slowness.trouble).toBe("its event loop was busy or stood still for 800 ms");
  expect(f.slowness.slownessMs).toBe(800);
  await f.time.run(6_000);
  expect(f.slowness.trouble).toBeUndefined();
  expect(f.changes).toEqual(["its event loop was busy or stood still for 800 ms", undefined]);
});

test("a disk that hangs shows before its commit ends", async () => {
  const f = new Fixture();
  f.commitIn(4_000);
  await f.time.run(1_300);
  expect(f.slowness.trouble).toMatch(/^its disk takes 1\d{3} ms to commit$/);
  expect(f.lags.length).toBeGreaterThan(0);
  await f.time.run(10_000);
  expect(f.slowness.trouble).toBeUndefined();
});

test("fast commits and short delays are not reported", async () => {
  const f = new Fixture();
  for (let i = 0; i < 100; i++) {
    f.commitIn(20);
    f.stalledMs += 5;
    await f.time.run(50);
  }
  expect(f.changes).toEqual([]);
  expect(f.lags).toEqual([]);
});

test("a commit that waited for a process that stood still is not held against the disk", async () => {
  const f = new Fixture();
  f.commitIn(300);
  await f.time.run(100);
  f.stalledMs += 30_000;
  await f.time.run(150);
  expect(f.slowness.trouble).toMatch(/event loop/);
  await f.time.run(6_000);
  expect(f.slowness.trouble).toBeUndefined();
});

test("after `stop` there is no timer", async () => {
  const f = new Fixture();
  await f.time.run(600);
  f.slowness.stop();
  expect(f.time.nextMs).toBe(Number.POSITIVE_INFINITY);
});
