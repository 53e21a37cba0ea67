// In `lww` the highest timestamp wins, also one from the future. A write that was minted without the row, for example
// by a fallback, has a timestamp of today, and would lose when its hint arrives. So the primary mints it again, above
// the row. See docs/decisions/0023.

import { type Dot, IntervalClock } from "@coterie/vector-clock";
import {
  decodeVersions,
  dotOfWrite,
  type HybridClock,
  highestTimestamp,
  MAX_WALL_MS,
  mergeVersions,
  mint,
  nextTimestamp,
  type RowToMint,
  timeOfWrite,
  type Version,
  type VersionSet,
} from "@coterie/versions";

/**
 * Returns the version that loses in the merge of two encoded sets, if it was written later than the winner. A version
 * that the winner's set has seen, or whose operation it knows, has rightly been replaced.
 */
export function outdoneVersion(
  ours: Uint8Array,
  theirs: Uint8Array,
  hybridClock: HybridClock,
): Version | undefined {
  const [a, b] = [decodeVersions(ours), decodeVersions(theirs)];
  const [winner] = mergeVersions("lww", a, b).siblings;
  const [winning, losing] = winner === a.siblings[0] ? [a, b] : [b, a];
  const [outdone] = losing.siblings;
  if (winner === undefined || outdone === undefined) return undefined;
  // A tombstone with an expiry was a put (`withoutExpiredValues`).
  const isDelete = winner.tombstone && winner.expiresAtMs === undefined;
  // The dot of a touched write may have been folded away. Then nothing tells whether the delete has seen it.
  if (isDelete && outdone.touchOf !== undefined) return undefined;
  // A dot is folded away only when all primaries have had its write. So that write did not come after the winner.
  const isFolded = !losing.context.contains(dotOfWrite(outdone));
  const isKnown =
    isFolded ||
    winning.context.contains(dotOfWrite(outdone)) ||
    winning.context.contains(outdone.dot) ||
    winner.operationId === outdone.operationId ||
    winner.follows?.includes(outdone.operationId) === true;
  const isLater = believedTime(outdone, hybridClock) > believedTime(winner, hybridClock);
  const hasRoomAbove = winner.timestamp.wallMs < MAX_WALL_MS;
  return isLater && !isKnown && hasRoomAbove ? outdone : undefined;
}

/** A time in the future comes from a clock that was wrong. Such a write counts as earlier than all others. */
function believedTime(version: Version, hybridClock: HybridClock): number {
  const wallMs = timeOfWrite(version);
  return hybridClock.isAhead({ wallMs, logical: 0 }) ? Number.NEGATIVE_INFINITY : wallMs;
}

/**
 * Mints the version again in the merged row. It keeps its operation and its time. Its timestamp is the next one after
 * the row's. If it took the present time, and that is past the row's timestamp by now, this old write would win over
 * newer ones.
 */
export function restampOutdone(outdone: Version, merged: RowToMint, dot: Dot): VersionSet {
  return mint("lww", merged, {
    ...outdone,
    dot,
    timestamp: nextTimestamp(highestTimestamp(merged.set)),
    writtenAtMs: timeOfWrite(outdone),
    requestContext: IntervalClock.EMPTY,
    follows: outdone.follows ?? [],
    // Other primaries may mint it again as well.
    repeated: true,
  }).set;
}
