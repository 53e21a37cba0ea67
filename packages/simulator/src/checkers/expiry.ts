import type { CallOutcome } from "../history/history.ts";

/** A call, in wall time. */
interface Timed {
  readonly beganMs: number;
  endMs: number;
}

/** A strict write of something that expires: an item, the value of a register, or an increment. */
export interface ExpiringWrite extends Timed {
  /** How a read shows it. Several writes may add the same item. */
  readonly name: string;
  readonly ttlMs: number;
  readonly isIncrement: boolean;
  outcome: CallOutcome | "pending";
}

/** A client whose answers are held back knows the time of the nodes this well. */
const CLIENT_ERROR_MS = 1_000;

/**
 * Says what a strict read lacks although it cannot have expired, or shows although it must have. Undefined if it is
 * right. The clocks of the nodes may be wrong by `clockErrorMs`.
 */
export function faultOfExpiry(
  writes: readonly ExpiringWrite[],
  read: Timed & { readonly shown: readonly string[] },
  clockErrorMs: number,
): string | undefined {
  const lost = writes.find(
    (write) =>
      write.outcome === "ok" &&
      write.endMs < read.beganMs &&
      read.endMs < expiryOf(write).earliestMs - clockErrorMs &&
      !read.shown.includes(write.name),
  );
  if (lost !== undefined) return `${lost.name} is gone before its time`;
  const mayLive = (write: ExpiringWrite): boolean =>
    write.outcome !== "failed" && read.beganMs <= expiryOf(write).latestMs + clockErrorMs;
  const stale = read.shown.find(
    (name) => !writes.some((write) => write.name === name && mayLive(write)),
  );
  return stale && `${stale} shows, though it has expired or was never written`;
}

function expiryOf(write: ExpiringWrite): { earliestMs: number; latestMs: number } {
  const { beganMs, endMs, ttlMs, isIncrement, outcome } = write;
  if (!isIncrement) {
    return {
      earliestMs: beganMs + ttlMs - CLIENT_ERROR_MS,
      latestMs: endMs + ttlMs + CLIENT_ERROR_MS,
    };
  }
  const windowEndMs = (ms: number): number => ms - (ms % ttlMs) + ttlMs;
  // An increment in doubt may still be on its way.
  const latestMs = outcome === "ok" ? windowEndMs(endMs) : Number.POSITIVE_INFINITY;
  return { earliestMs: windowEndMs(beganMs), latestMs };
}
