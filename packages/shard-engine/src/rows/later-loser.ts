// In `lww` the highest stamp wins, also one from the future. A write that was minted without the row, for example by a
// fallback, has a stamp of today, and would lose when its hint arrives. So the primary mints it again, above the row.
// See docs/decisions/0023.
import { type HybridClock, MAX_WALL_MS, nextStamp } from "@coterie/hybrid-clock";
import { type Dot, IntervalClock } from "@coterie/vector-clock";
import {
  decodeVersions,
  highestStamp,
  mergeVersions,
  mint,
  type OwnedRow,
  timeOfWrite,
  type Version,
  type VersionSet,
} from "@coterie/versions";

/**
 * Returns the version that loses in the merge of two encoded sets, if it was written later than the winner. A version
 * that the winner's set has seen, or whose operation it knows, has rightly been replaced.
 */
export function laterLoser(
  ours: Uint8Array,
  theirs: Uint8Array,
  hybridClock: HybridClock,
): Version | undefined {
  const [a, b] = [decodeVersions(ours), decodeVersions(theirs)];
  const [winner] = mergeVersions("lww", a, b).siblings;
  const [winning, losing] = winner === a.siblings[0] ? [a, b] : [b, a];
  const [loser] = losing.siblings;
  if (winner === undefined || loser === undefined) return undefined;
  const isKnown =
    winning.context.contains(loser.dot) ||
    winner.operationId === loser.operationId ||
    winner.follows?.includes(loser.operationId) === true;
  const isLater = believedTime(loser, hybridClock) > believedTime(winner, hybridClock);
  const hasRoomAbove = winner.stamp.wallMs < MAX_WALL_MS;
  return isLater && !isKnown && hasRoomAbove ? loser : undefined;
}

/** A time in the future comes from a clock that was wrong. Such a write counts as earlier than all others. */
function believedTime(version: Version, hybridClock: HybridClock): number {
  const wallMs = timeOfWrite(version);
  return hybridClock.isAhead({ wallMs, logical: 0 }) ? Number.NEGATIVE_INFINITY : wallMs;
}

/**
 * Mints the loser again in the merged row. It keeps its operation and its time. Its stamp is the next one after the
 * row's, and not the present time, which may have passed that: it must not win over what was written meanwhile.
 */
export function restampLoser(loser: Version, merged: OwnedRow, dot: Dot): VersionSet {
  return mint("lww", merged, {
    ...loser,
    dot,
    stamp: nextStamp(highestStamp(merged.set)),
    writtenAtMs: timeOfWrite(loser),
    requestContext: IntervalClock.EMPTY,
    follows: loser.follows ?? [],
    // Other primaries may mint it again as well.
    repeated: true,
  }).set;
}
