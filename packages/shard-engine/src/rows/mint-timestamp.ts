import {
  compareTimestamps,
  type HlcTimestamp,
  type HybridClock,
  highestTimestamp,
  laterTimestamp,
  nextTimestamp,
  timeOfWrite,
  type Version,
  type VersionSet,
  ZERO_TIMESTAMP,
} from "@coterie/versions";
import { type Refused, refused } from "../commands/refusal.ts";
import type { MintCommand } from "../commands/shard-commands.ts";

/**
 * A first attempt arrives within this time. A request that arrives later may be a retry, because clients send a write
 * to a second node after 250 ms at the earliest.
 */
export const LATE_MS = 100;

/**
 * Nodes agree on the time within less than this. For a late attempt, a write that is no further ahead has just been
 * made through another node. Only one beyond that comes from a wrong clock, and tells nothing.
 */
export const SKEW_MS = 100;

/** The logical part of a timestamp counts microseconds here. */
const LOGICAL_PER_MS = 1_000;

/**
 * Whether the operation may have been carried out elsewhere before. This is so for a retry, and for a request that was
 * delayed.
 */
function isLate({ retry, begunAtMs }: MintCommand, hybridClock: HybridClock): boolean {
  return retry || (begunAtMs !== undefined && hybridClock.hasReached(begunAtMs + LATE_MS));
}

/**
 * Returns the version in a row that an attempt must not overwrite:
 * - In any mode, one whose writer had seen the operation.
 * - For a write that only gets a higher timestamp (`MintCommand.restamp`), one that has replaced it here. But while the
 *   write is not acknowledged, it may overwrite the version to which it has lost.
 * - For an `lww` attempt that is late, one that was written after the operation began. If the attempt is not late, the
 *   two writes are concurrent, and either may win.
 */
export function supersedingVersion(
  command: MintCommand,
  { siblings }: VersionSet,
  hybridClock: HybridClock,
): Version | undefined {
  const { bucket, operationId, contextTimestamp, begunAtMs, restamp } = command;
  const follower = siblings.find(({ follows }) => follows?.includes(operationId));
  if (follower !== undefined || bucket.mode !== "lww") return follower;
  const [last] = siblings;
  if (last === undefined) return undefined;
  const isSeen =
    contextTimestamp !== undefined && compareTimestamps(contextTimestamp, last.timestamp) >= 0;
  if (restamp !== undefined) {
    const isRival =
      !restamp.isAcknowledged && compareTimestamps(restamp.above, last.timestamp) === 0;
    return isSeen || isRival ? undefined : last;
  }
  if (begunAtMs === undefined || !isLate(command, hybridClock)) return undefined;
  const lastMs = timeOfWrite(last);
  const isSince = lastMs > begunAtMs && hybridClock.hasReached(lastMs - SKEW_MS);
  return isSince && !isSeen ? last : undefined;
}

/**
 * Draws the timestamp of a new version. In `siblings` only people read it. In `lww` it is higher than every timestamp
 * that the row and the client have seen. All attempts of an `lww` write get the time at which the operation began, if
 * the row allows it. Otherwise an attempt that a stalled node carries out late would win over what the client has
 * written since.
 *
 * A wrong clock may have stamped a row hours ahead. Such a row can still be overwritten, with the next timestamp after
 * its own. Merging compares only timestamps, so every replica picks the same winner. This holds only for the row's own
 * timestamp. A timestamp that far ahead in a client's context is refused.
 */
export function mintTimestamp(
  { bucket, contextTimestamp, begunAtMs, restamp }: MintCommand,
  set: VersionSet | undefined,
  hybridClock: HybridClock,
): HlcTimestamp | { readonly aheadMs: number } {
  if (bucket.mode !== "lww") return hybridClock.nearWallTime();
  const ofRow = laterTimestamp(
    restamp?.above ?? ZERO_TIMESTAMP,
    set === undefined ? ZERO_TIMESTAMP : highestTimestamp(set),
  );
  const floor = contextTimestamp === undefined ? ofRow : laterTimestamp(ofRow, contextTimestamp);
  if (begunAtMs !== undefined && hybridClock.hasReached(begunAtMs)) {
    const wallMs = Math.floor(begunAtMs);
    // Two writes of one client may begin in the same millisecond.
    const begun = { wallMs, logical: Math.floor((begunAtMs - wallMs) * LOGICAL_PER_MS) };
    if (compareTimestamps(begun, floor) > 0) return begun;
    // The present time would be above that of writes which began after another attempt had succeeded.
    const isDelayed = restamp === undefined && hybridClock.hasReached(begunAtMs + LATE_MS);
    if (isDelayed && hybridClock.hasReached(floor.wallMs)) return nextTimestamp(floor);
  }
  let minted = hybridClock.mintAbove(floor);
  if (minted.type === "drift" && (floor === ofRow || !hybridClock.isAhead(floor))) {
    minted = hybridClock.mintBeyondDrift(floor);
  }
  return minted.type === "timestamp" ? minted.timestamp : minted;
}

/**
 * The time to keep beside a timestamp that does not tell it (`Version.writtenAtMs`). Undefined for all other
 * timestamps.
 */
export function writeTimeToKeep(
  timestamp: HlcTimestamp,
  { begunAtMs }: MintCommand,
  hybridClock: HybridClock,
): number | undefined {
  if (!hybridClock.isAhead(timestamp)) return undefined;
  const isBegun = begunAtMs !== undefined && hybridClock.hasReached(begunAtMs);
  return Math.max(0, isBegun ? Math.floor(begunAtMs) : hybridClock.nearWallTime().wallMs);
}

/** The refusal of a write for which `mintTimestamp` found no timestamp. */
export function tooFarAhead({ aheadMs }: { readonly aheadMs: number }): Refused {
  return refused(
    "drift",
    `the write would need a timestamp ${Math.ceil(aheadMs)} ms ahead of this node's clock: the clock of some node is wrong`,
  );
}
