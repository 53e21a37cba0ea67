import { type Dot, EMPTY_SET, mergeSiblings, type SiblingSet } from "@coterie/vector-clock";
import { compareDots } from "@coterie/vector-clock/internal";
import { dropFollowed } from "./follows.ts";
import {
  compareTimestamps,
  type HlcTimestamp,
  laterTimestamp,
  ZERO_TIMESTAMP,
} from "./hlc-timestamp.ts";
import { collapseTwins, expandTwins } from "./twins.ts";
import { dotOfWrite, type Mode, type Version, type VersionSet } from "./version.ts";

/** The set in which no version was ever seen. */
export const EMPTY_VERSIONS: VersionSet = EMPTY_SET;

/**
 * Merges what two replicas have. Commutative, associative and idempotent in all modes. Returns `a` itself if `b` adds
 * nothing.
 *
 * - `siblings` and `types`: merges dotted version vector sets. Siblings of one operation become one, with the lowest
 *   dot. Siblings that another one follows are removed. The merged clock covers all of them.
 * - `lww`: the highest timestamp wins. For equal timestamps, the higher dot wins. The merged clock covers all dots.
 *   Dots are not compared otherwise: a put's timestamp is higher than those that it has seen, so the order of
 *   timestamps includes the causal order. Of a write and its touches, the one with the latest expiry wins.
 */
export function mergeVersions(mode: Mode, a: VersionSet, b: VersionSet): VersionSet {
  return mode === "lww" ? mergeLastWrite(a, b) : mergeAll(a, b);
}

function mergeAll(a: VersionSet, b: VersionSet): VersionSet {
  const flatA = withTwinsApart(a);
  const merged = mergeSiblings(flatA, withTwinsApart(b));
  return merged === flatA ? a : withTwinsJoined(merged);
}

/** What decides which of two `lww` versions wins. */
export interface Ranked extends Pick<Version, "dot" | "timestamp" | "expiresAtMs"> {
  readonly touchOf?: Dot | undefined;
}

export function mergeLastWrite<V extends Ranked>(
  a: SiblingSet<V>,
  b: SiblingSet<V>,
): SiblingSet<V> {
  const context = a.context.join(b.context);
  const winner = lastWrite(b.siblings, lastWrite(a.siblings, undefined));
  if (context === a.context && a.siblings.length <= 1 && winner?.dot === a.siblings[0]?.dot)
    return a;
  return { context, siblings: winner === undefined ? [] : [winner] };
}

function lastWrite<V extends Ranked>(siblings: readonly V[], rival: V | undefined): V | undefined {
  let winner = rival;
  for (const version of siblings) {
    if (winner === undefined || isLaterWrite(version, winner)) winner = version;
  }
  return winner;
}

function isLaterWrite(a: Ranked, b: Ranked): boolean {
  const order =
    compareTimestamps(a.timestamp, b.timestamp) ||
    compareDots(dotOfWrite(a), dotOfWrite(b)) ||
    (a.expiresAtMs ?? 0) - (b.expiresAtMs ?? 0) ||
    compareDots(a.dot, b.dot);
  return order > 0;
}

/** Returns the set with each twin on its own. The algebra of dots needs it in this form. */
export function withTwinsApart(set: VersionSet): VersionSet {
  const siblings = expandTwins(set.siblings);
  return siblings === set.siblings ? set : { context: set.context, siblings };
}

/** Drops the versions that another one follows, and joins the twins of each operation into one version. */
export function withTwinsJoined(flat: VersionSet): VersionSet {
  if (flat.siblings.length < 2) return flat;
  const siblings = collapseTwins(dropFollowed(flat.siblings));
  return siblings === flat.siblings ? flat : { context: flat.context, siblings };
}

/** Finds the version of an operation. A retry sends it to the replicas again and mints nothing. */
export function findOperation(set: VersionSet, operationId: string): Version | undefined {
  return set.siblings.find((version) => version.operationId === operationId);
}

/**
 * When readers saw the last change of the set, in milliseconds since the Unix epoch: its latest write, or the last time
 * that a version expired.
 */
export function changedAtMs(set: VersionSet, nowMs: number): number {
  let latest = highestTimestamp(set).wallMs;
  for (const { expiresAtMs = 0 } of set.siblings) {
    if (expiresAtMs <= nowMs) latest = Math.max(latest, expiresAtMs);
  }
  return latest;
}

/** The latest timestamp in the set, or `ZERO_TIMESTAMP` if it is empty. A `lww` put must get a higher one. */
export function highestTimestamp(set: VersionSet): HlcTimestamp {
  let highest = ZERO_TIMESTAMP;
  for (const { timestamp, twins } of set.siblings) {
    highest = laterTimestamp(highest, timestamp);
    for (const twin of twins ?? []) highest = laterTimestamp(highest, twin.timestamp);
  }
  return highest;
}
