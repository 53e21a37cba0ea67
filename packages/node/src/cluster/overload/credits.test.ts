import { expect, test } from "vitest";
import { BucketCredits, UNLIMITED } from "./credits.ts";

const SHARE = 64;

/**
 * Clients that each want so many calls, and keep to their credits. The node runs `SHARE` of them, and queues the rest.
 */
function settle(
  bucket: BucketCredits,
  wants: readonly number[],
  fromMs = 0,
  isBusy = true,
): number {
  for (let ms = fromMs; ms < fromMs + 10_000; ms += 10) {
    const calls = wants.reduce((sum, want) => sum + Math.min(want, bucket.credits), 0);
    bucket.running = Math.min(SHARE, calls);
    bucket.waiting = calls - bucket.running;
    const connections = Math.min(wants.length, Math.ceil(bucket.waiting));
    bucket.tick({ isBusy, share: SHARE, connections, tookMs: 50 }, ms);
  }
  return bucket.credits;
}

test.each([1, 32, 1_000])(
  "%d busy clients together get a little more than the node runs",
  (count) => {
    const sum = count * settle(new BucketCredits(), Array(count).fill(500));
    expect(sum).toBeGreaterThan(SHARE);
    expect(sum).toBeLessThan(1.5 * SHARE);
  },
);

test("a busy client gets what the quiet ones leave", () => {
  expect(settle(new BucketCredits(), [500, ...Array(20).fill(1)])).toBeGreaterThan(SHARE - 20);
});

test("a bucket within its share is not limited, and neither is one whose requests wait while nothing is busy", () => {
  expect(settle(new BucketCredits(), [SHARE + 10])).toBe(UNLIMITED);
  expect(settle(new BucketCredits(), [500], 0, false)).toBe(UNLIMITED);
});

test("the limit goes with the load", () => {
  const bucket = new BucketCredits();
  expect(settle(bucket, Array(1_000).fill(500))).toBeLessThan(1);
  expect(settle(bucket, [10], 10_000)).toBe(UNLIMITED);
});
