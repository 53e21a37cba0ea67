import { VirtualTime } from "@coterie/core/testing";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { compareTimestamps, type HlcTimestamp, ZERO_TIMESTAMP } from "./hlc-timestamp.ts";
import { HybridClock } from "./hybrid-clock.ts";

const START_MS = 1_000_000;

function clockAt(maxDriftMs = 500): { time: VirtualTime; clock: HybridClock } {
  const time = new VirtualTime(START_MS);
  return { time, clock: new HybridClock({ clock: time, maxDriftMs }) };
}

describe("now [Kulkarni 2014]", () => {
  test("a timestamp is wall time while that moves on, and counts up while it stands still", () => {
    const { time, clock } = clockAt();
    expect(clock.now()).toEqual({ wallMs: START_MS, logical: 0 });
    expect(clock.now()).toEqual({ wallMs: START_MS, logical: 1 });
    time.advance(3);
    expect(clock.now()).toEqual({ wallMs: START_MS + 3, logical: 0 });
  });

  test("when wall time jumps back timestamps go on from where they were", () => {
    const { time, clock } = clockAt();
    clock.now();
    time.jumpWallMs(-60_000);
    expect(clock.now()).toEqual({ wallMs: START_MS, logical: 1 });
  });

  test("fractions of a millisecond of wall time are dropped", () => {
    const clock = new HybridClock({ clock: { nowMs: () => 7.9 }, maxDriftMs: 0 });
    expect(clock.now()).toEqual({ wallMs: 7, logical: 0 });
    expect(clock.mintAbove()).toEqual({ type: "timestamp", timestamp: { wallMs: 7, logical: 1 } });
  });

  test("a full logical part moves the milliseconds on by one and never wraps", () => {
    const { time, clock } = clockAt();
    clock.observe({ wallMs: START_MS, logical: 0xfffe });
    expect(clock.now()).toEqual({ wallMs: START_MS, logical: 0xffff });
    expect(clock.now()).toEqual({ wallMs: START_MS + 1, logical: 0 });
    time.advance(1);
    expect(clock.now()).toEqual({ wallMs: START_MS + 1, logical: 1 });
  });
});

describe("mintAbove", () => {
  test("a timestamp for people follows a clock that was ahead and has been set back", () => {
    const { time, clock } = clockAt(500);
    expect(clock.nearWallTime()).toEqual({ wallMs: START_MS, logical: 0 });
    expect(clock.nearWallTime()).toEqual({ wallMs: START_MS, logical: 1 });
    time.jumpWallMs(-60_000);
    expect(clock.nearWallTime()).toEqual({ wallMs: START_MS - 60_000, logical: 0 });
    expect(clock.now()).toEqual({ wallMs: START_MS, logical: 2 });
  });

  test("a timestamp is above the clock and above each timestamp it is given", () => {
    const { clock } = clockAt();
    const row = { wallMs: START_MS + 20, logical: 4 };
    expect(clock.mintAbove({ wallMs: START_MS + 9, logical: 9 }, row)).toEqual({
      type: "timestamp",
      timestamp: { wallMs: START_MS + 20, logical: 5 },
    });
    expect(clock.now()).toEqual({ wallMs: START_MS + 20, logical: 6 });
  });

  test("timestamps of the past change nothing", () => {
    const { clock } = clockAt();
    expect(clock.mintAbove({ wallMs: START_MS - 9, logical: 9 }, ZERO_TIMESTAMP)).toEqual({
      type: "timestamp",
      timestamp: { wallMs: START_MS, logical: 0 },
    });
  });

  test("up to the drift it mints, beyond it refuses, says by how much, and is as before", () => {
    const { clock } = clockAt(500);
    const limit = { wallMs: START_MS + 500, logical: 0xfffe };
    expect(clock.mintAbove({ wallMs: START_MS + 501, logical: 0 })).toEqual({
      type: "drift",
      aheadMs: 501,
    });
    expect(clock.last).toEqual(ZERO_TIMESTAMP);
    expect(clock.mintAbove(limit).type).toBe("timestamp");
    // The last logical value is taken. The next timestamp would go into the next millisecond, beyond the limit.
    expect(clock.mintAbove()).toEqual({ type: "drift", aheadMs: 501 });
    expect(clock.now()).toEqual({ wallMs: START_MS + 501, logical: 0 });
  });

  test("after a jump back by more than the drift it refuses until wall time has caught up", () => {
    const { time, clock } = clockAt(500);
    clock.now();
    time.jumpWallMs(-800);
    expect(clock.mintAbove()).toEqual({ type: "drift", aheadMs: 800 });
    time.advance(300);
    expect(clock.mintAbove().type).toBe("timestamp");
  });
});

describe("mintBeyondDrift", () => {
  test("is above a timestamp however far ahead, and leaves the clock where it is", () => {
    const { clock } = clockAt(500);
    const future = { wallMs: START_MS + 7_200_000, logical: 3 };
    expect(clock.mintBeyondDrift(future)).toEqual({
      type: "timestamp",
      timestamp: { ...future, logical: 4 },
    });
    expect(clock.now()).toEqual({ wallMs: START_MS, logical: 0 });
  });

  test("refuses a timestamp above the last possible one", () => {
    const { clock } = clockAt();
    expect(clock.mintBeyondDrift({ wallMs: 2 ** 48 - 1, logical: 0xffff }).type).toBe("drift");
  });
});

describe("observe", () => {
  test("a timestamp minted after an observed timestamp is later", () => {
    const { clock } = clockAt();
    clock.observe({ wallMs: START_MS + 400, logical: 7 });
    expect(clock.now()).toEqual({ wallMs: START_MS + 400, logical: 8 });
  });

  test("a timestamp further ahead than the drift is not adopted", () => {
    const { clock } = clockAt(500);
    clock.observe({ wallMs: START_MS + 501, logical: 0 });
    expect(clock.now()).toEqual({ wallMs: START_MS, logical: 0 });
  });

  test("an earlier timestamp is not adopted", () => {
    const { clock } = clockAt();
    const given = clock.now();
    clock.observe({ wallMs: START_MS, logical: 0 });
    clock.observe({ wallMs: START_MS - 1, logical: 99 });
    expect(clock.last).toEqual(given);
  });
});

test("whatever is observed and however wall time jumps, each timestamp is later than all before", async () => {
  const foreign = fc.record({
    wallMs: fc.integer({ min: START_MS - 900, max: START_MS + 900 }),
    logical: fc.constantFrom(0, 1, 0xfffe, 0xffff),
  });
  const act = fc.oneof(
    fc.record({ type: fc.constant("now" as const) }),
    fc.record({ type: fc.constant("mint" as const), above: fc.array(foreign, { maxLength: 3 }) }),
    fc.record({ type: fc.constant("observe" as const), timestamp: foreign }),
    fc.record({ type: fc.constant("jump" as const), byMs: fc.integer({ min: -300, max: 300 }) }),
  );
  await fc.assert(
    fc.property(fc.array(act, { maxLength: 40 }), (acts) => {
      const { time, clock } = clockAt(200);
      let last = ZERO_TIMESTAMP;
      const later = (timestamp: HlcTimestamp): void => {
        expect(compareTimestamps(timestamp, last)).toBeGreaterThan(0);
        expect(timestamp.logical).toBeLessThanOrEqual(0xffff);
        expect(timestamp.wallMs).toBeGreaterThanOrEqual(time.nowMs());
        last = timestamp;
      };
      for (const step of acts) {
        if (step.type === "now") later(clock.now());
        if (step.type === "jump") time.jumpWallMs(step.byMs);
        if (step.type === "observe") {
          const adopted = step.timestamp.wallMs <= time.nowMs() + 200;
          clock.observe(step.timestamp);
          if (adopted)
            expect(compareTimestamps(clock.last, step.timestamp)).toBeGreaterThanOrEqual(0);
          last = clock.last;
        }
        if (step.type === "mint") {
          const minted = clock.mintAbove(...step.above);
          if (minted.type === "timestamp") {
            later(minted.timestamp);
            for (const floor of step.above) {
              expect(compareTimestamps(minted.timestamp, floor)).toBeGreaterThan(0);
            }
            expect(minted.timestamp.wallMs - time.nowMs()).toBeLessThanOrEqual(200);
          } else {
            expect(minted.aheadMs).toBeGreaterThan(200);
          }
        }
        expect(clock.last).toEqual(last);
      }
    }),
    { numRuns: 300 },
  );
});
