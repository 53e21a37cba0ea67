import { VirtualTime } from "@coterie/core/testing";
import { expect, test } from "vitest";
import { ClockCheck } from "./clock-check.ts";

const HOUR_MS = 3_600_000;

/** Returns the clocks of a node whose peers have clocks that differ from its own by these times. */
function heard(...offsetsMs: readonly number[]) {
  const time = new VirtualTime();
  const epochMs = time.nowMs() - time.monotonicMs();
  const changes: (string | undefined)[] = [];
  const clocks = new ClockCheck(time, (reason) => changes.push(reason));
  const hear = (): void => {
    const wallMs = time.monotonicMs() + epochMs;
    for (const [i, offsetMs] of offsetsMs.entries()) {
      clocks.hear(`n${i}`, wallMs + offsetMs, time.monotonicMs());
    }
  };
  return { time, clocks, changes, hear };
}

test("a clock that agrees with most others is right, even if one of them differs", () => {
  const { clocks, hear, changes } = heard(2 * HOUR_MS, 5);
  hear();
  expect([clocks.whyUntrusted, clocks.trouble, changes]).toEqual([undefined, undefined, []]);
});

test("a clock that jumps is found wrong at once, and right again when it is put back", () => {
  const { time, clocks, hear, changes } = heard(0, 0);
  hear();
  time.jumpWallMs(2 * HOUR_MS);
  expect(clocks.whyUntrusted).toBe("its clock is 7200 s ahead of those of most nodes");
  hear();
  time.jumpWallMs(-2 * HOUR_MS);
  expect(clocks.whyUntrusted).toBeUndefined();
  hear();
  expect(changes).toEqual([expect.stringContaining("7200 s ahead"), undefined]);
});

test("with only two nodes, neither clock counts as wrong", () => {
  const { clocks, hear } = heard(-2 * HOUR_MS);
  hear();
  expect(clocks.whyUntrusted).toBeUndefined();
});

test("a peer that was not heard for a minute does not count", () => {
  const { time, clocks, hear } = heard(-2 * HOUR_MS, -2 * HOUR_MS);
  hear();
  expect(clocks.whyUntrusted).toBeDefined();
  time.advance(60_001);
  expect(clocks.whyUntrusted).toBeUndefined();
});

test("a single wrong clock lets nothing expire early, however few nodes are heard", () => {
  for (const peers of [[0], [0, 0], [0, 0, 0], [0, 0, 0, 0]]) {
    for (const wrongMs of [8_000, HOUR_MS]) {
      const { time, clocks, hear } = heard(...peers);
      const rightMs = time.nowMs();
      hear();
      time.jumpWallMs(wrongMs);
      expect(clocks.clusterMs, `${peers.length} peers`).toBe(rightMs);
      time.advance(12 * HOUR_MS);
      expect(clocks.clusterMs, "peers that are away").toBe(rightMs + 12 * HOUR_MS);
      time.jumpWallMs(-2 * wrongMs);
      expect(clocks.clusterMs, "behind").toBeLessThanOrEqual(rightMs + 12 * HOUR_MS);
    }
  }
});

test("a node whose clock is right does not follow a wrong one ahead", () => {
  const { time, clocks, hear } = heard(HOUR_MS);
  hear();
  expect(clocks.clusterMs).toBe(time.nowMs());
});
