import { assert } from "@coterie/core";
import { type Dot, IntervalClock, putSibling } from "@coterie/vector-clock";
import type { RowToMint } from "./mint.ts";
import { dotOfWrite, type VersionSet } from "./version.ts";

/**
 * Gives the value of an `lww` row a later expiry. The new version has a new dot, so that replicas notice it. But it
 * keeps the place of its write in the order of writes: the timestamp, and in `touchOf` the dot, which decides between
 * equal timestamps. So a put or a delete that wins over the write wins over all its touches, whether it has seen them
 * or not.
 */
export function touch(current: RowToMint, dot: Dot, expiresAtMs: number): VersionSet {
  const [held] = current.set.siblings;
  assert(
    held?.expiresAtMs !== undefined && expiresAtMs > held.expiresAtMs,
    "a touch does not extend the value: it could lose to the version that it replaces",
  );
  const version = { touchOf: dotOfWrite(held), ...held, dot, expiresAtMs };
  const basis = { seen: IntervalClock.EMPTY, lastOwnCounter: current.lastOwnCounter };
  return { context: putSibling(current.set, version, basis).set.context, siblings: [version] };
}
