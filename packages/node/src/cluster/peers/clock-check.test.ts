import { VirtualTime } from "@coterie/core/testing";
import { expect, test } from "vitest";
import { ClockCheck } from "./clock-check.ts";

const HOUR_MS = 3_600_000;

/** Returns the clocks of an owner. The clocks of the other owners differ from its own by these times. */
function heard(...offsetsMs: readonly number[]) {
  return among(["self", ...offsetsMs.map((_, i) => `n${i}`)], offsetsMs);
}

/** `hear` lets the node hear n0, n1 and so on, one for each offset. */
function among(ids: readonly string[], offsetsMs: readonly number[]) {
  const time = new VirtualTime();
  const epochMs = time.nowMs() - time.monotonicMs();
  const changes: (string | undefined)[] = [];
  const owners = ids.map((id) => ({ id }));
  const clocks = new ClockCheck({
    self: "self",
    clock: time,
    owners: () => owners,
    onChange: (reason) => changes.push(reason),
  });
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

/** Each way to give `count` clocks one of these errors. */
function errorsOf(count: number): number[][] {
  if (count === 0) return [[]];
  return errorsOf(count - 1).flatMap((rest) =>
    [0, 3_000, HOUR_MS, -HOUR_MS].map((ms) => [ms, ...rest]),
  );
}

test("no minority of the owners' clocks makes a time pass early, whichever of them are heard", () => {
  for (let size = 1; size <= 6; size++) {
    for (const isOwner of [true, false]) {
      const others = Array.from({ length: isOwner ? size - 1 : size }, (_, i) => `n${i}`);
      for (let known = 0; known <= Math.min(4, others.length); known++) {
        for (const [ownMs, ...offsetsMs] of errorsOf(known + 1) as [number, ...number[]][]) {
          const errorsMs = isOwner ? [ownMs, ...offsetsMs] : offsetsMs;
          if (2 * errorsMs.filter((ms) => ms !== 0).length >= size) continue;
          const { time, clocks, hear } = among(isOwner ? ["self", ...others] : others, offsetsMs);
          const rightMs = time.nowMs();
          time.jumpWallMs(ownMs);
          hear();
          const story = `${size} owners, own ${ownMs}, heard ${offsetsMs}`;
          expect(Math.max(clocks.clusterMs, clocks.earliestMs), story).toBeLessThanOrEqual(rightMs);
          expect(clocks.startOfTtl(0, rightMs), story).toBeGreaterThanOrEqual(rightMs);
          if (errorsMs.length === size) expect(clocks.likeliestMs, story).toBe(rightMs);
        }
      }
    }
  }
});

test("half of the owners hide what has expired, and only a majority deletes it", () => {
  const { time, clocks, hear } = among(["self", "n0", "n1", "n2"], [0]);
  expect([clocks.earliestMs, clocks.clusterMs]).toEqual([0, 0]);
  hear();
  expect([clocks.earliestMs, clocks.clusterMs]).toEqual([time.nowMs(), 0]);
  clocks.hear("n1", time.nowMs(), time.monotonicMs());
  expect([clocks.earliestMs, clocks.clusterMs]).toEqual([time.nowMs(), time.nowMs()]);
});

test("owners are asked for their time until they were heard, and again while they disagree", () => {
  const { time, clocks, hear } = among(["self", "n0", "n1", "n2"], [0, HOUR_MS]);
  hear();
  expect(clocks.ownersToHear).toEqual(["n2"]);
  time.advance(6_000);
  expect(clocks.ownersToHear).toEqual(["n1", "n2"]);
});

test.each([300, -300])(
  "a slow answer does not hide that the own clock is %i ms ahead",
  (aheadMs) => {
    const { time, clocks, hear } = heard(-aheadMs, -aheadMs);
    hear();
    const [sentMs, sentWallMs] = [time.monotonicMs(), time.nowMs()];
    time.advance(2_000);
    for (const peer of ["n0", "n1"])
      clocks.hear(peer, sentWallMs + 1_000 - aheadMs, sentMs, sentWallMs);
    expect(Math.abs(time.nowMs() - aheadMs - clocks.agreedMs)).toBeLessThan(5);
  },
);

test("an answer from before a sleep does not say that the own clock is ahead", () => {
  const { time, clocks, hear } = heard(0, 0);
  hear();
  const [sentMs, sentWallMs] = [time.monotonicMs(), time.nowMs()];
  time.jumpWallMs(5_000);
  clocks.hear("n0", sentWallMs, sentMs, sentWallMs);
  expect([clocks.agreedMs, clocks.unheardOwners]).toEqual([time.nowMs(), ["n0", "n1"]]);
});
