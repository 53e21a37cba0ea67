import { SECOND_WRITE_MS } from "@coterie/versions/internal";
import type { CallKind } from "./waves.ts";

/** A hedged write can leave a twin (two dots of one operation), so a write waits longer for its hedge than a read. */
const HEDGE_MS = {
  near: { reads: { min: 10, max: 300 }, writes: { min: SECOND_WRITE_MS, max: 500 } },
  far: { reads: { min: 50, max: 1_000 }, writes: { min: 1_000, max: 2_000 } },
};
/** The calls of a burst are slow because they wait for each other. */
const BURST_HEDGE_MS = 2_000;
/** A put of a large value is hedged later, by 1 ms for each KiB: its hedge would burden the nodes that are slow. */
const LARGE_VALUE_KIB = 32;

/** How long a call that has `leftMs` waits for its first hedge. `p95Ms` is that of recent calls of its kind. */
export function hedgeDelayMs(
  call: {
    readonly kind: CallKind;
    readonly distance: keyof typeof HEDGE_MS;
    readonly valueKiB: number;
    readonly isInBurst: boolean;
  },
  p95Ms: number,
  leftMs: number,
): number {
  const { kind, distance, valueKiB, isInBurst } = call;
  if (isInBurst) return Math.min(BURST_HEDGE_MS, leftMs * 0.4);
  const { min, max } = HEDGE_MS[distance][kind];
  const usualMs = Math.min(Math.max(p95Ms * 1.5, min), max);
  return usualMs + (valueKiB < LARGE_VALUE_KIB ? 0 : Math.min(valueKiB, leftMs * 0.25));
}
