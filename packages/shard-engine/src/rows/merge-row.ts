import { bytesEqual, CodecError } from "@coterie/core";
import { compareStamps, type HlcStamp, type HybridClock } from "@coterie/hybrid-clock";
import type { IntervalClock } from "@coterie/vector-clock";
import {
  type Causality,
  claimsFuture,
  decodeCausalityOf,
  decodeVersions,
  EMPTY_VERSIONS,
  encodeVersions,
  highestStamp,
  loneClockOf,
  mergeVersions,
  type Outline,
  outlineOf,
  subsumes,
  type VersionSet,
} from "@coterie/versions";
import { mergeEncoded } from "@coterie/versions/internal";
import { type Refused, refused } from "../commands/refusal.ts";
import type { MergeCommand } from "../commands/shard-commands.ts";
import type { StoredRow } from "../row-format/row-codec.ts";
import type { DotMinter } from "./dot-minter.ts";

/** What merging has done to the row. The caller makes the shard's answer (`Merged`) of it. */
export interface RowMergeResult {
  readonly type: "mergedRow";
  readonly versions: Uint8Array;
  /** False if the row is as it was: the set had no new version, and its clock no new dot. */
  readonly changed: boolean;
  /** In `lww`: see `Merged.wasAlreadySeen`. */
  readonly wasAlreadySeen?: true;
  /** The set has dots of this actor that this node never minted, so another process uses the same actor. */
  readonly actorCopied: boolean;
}

/**
 * Merges a version set from another replica into a row. `stored` is undefined if the row is absent or damaged. It
 * refuses only bytes that are not a version set: limits hold for clients, never for merges.
 */
export function mergeRow(
  command: MergeCommand,
  stored: StoredRow | undefined,
  minter: DotMinter | undefined,
  hybridClock: HybridClock,
): RowMergeResult | Refused {
  if (stored !== undefined && bytesEqual(stored.versions, command.versions)) {
    return {
      type: "mergedRow",
      versions: stored.versions,
      changed: false,
      actorCopied: false,
    };
  }
  const outline = outlineToReplace(command, stored === undefined);
  if (outline !== undefined && replaces(outline, stored)) {
    observe(hybridClock, outline.highestStamp);
    const actorCopied = isOurActorCopied(outline.context, minter);
    return { type: "mergedRow", versions: command.versions, changed: true, actorCopied };
  }
  if (outline !== undefined && stored !== undefined && command.bucket.mode === "types") {
    observe(hybridClock, outline.highestStamp);
    const versions = mergeEncoded(stored.versions, command.versions);
    const actorCopied = isOurActorCopied(outline.context, minter);
    return { type: "mergedRow", versions, changed: versions !== stored.versions, actorCopied };
  }
  const theirs = unlessInvalid(() => decodeVersions(command.versions));
  if (theirs === undefined) return refused("invalid", "the versions to merge cannot be decoded");
  observe(hybridClock, highestStamp(theirs));
  const actorCopied = isOurActorCopied(theirs.context, minter);
  const ours = stored === undefined ? EMPTY_VERSIONS : decodeVersions(stored.versions);
  const merged = mergeVersions(command.bucket.mode, ours, theirs);
  const changed = merged !== ours;
  const known = isAsSent(merged, theirs, command.versions) ? command.versions : undefined;
  const versions =
    changed || stored === undefined ? (known ?? encodeVersions(merged)) : stored.versions;
  const [last] = theirs.siblings;
  const wasSeen =
    command.bucket.mode === "lww" && last !== undefined && ours.context.contains(last.dot);
  return {
    type: "mergedRow",
    versions,
    changed,
    actorCopied,
    ...(wasSeen && { wasAlreadySeen: true }),
  };
}

/**
 * Returns what `replaces` needs to know of the set that was sent. Undefined if the row is never replaced without a
 * merge: in `lww` the stamps decide unless the row is absent, and other sets of several siblings are rare.
 */
function outlineToReplace(
  { bucket, versions }: MergeCommand,
  isAbsent: boolean,
): Outline | undefined {
  if (bucket.mode === "types") return unlessInvalid(() => outlineOf(versions));
  const lone = bucket.mode === "siblings" || isAbsent ? loneClockOf(versions) : undefined;
  return lone && { context: lone.context, dots: [lone.dot], highestStamp: lone.stamp };
}

/**
 * Whether the row becomes exactly the set that was sent. This is the most frequent merge: the coordinator had
 * everything that is in the row. Only clocks are compared, so no value is decoded or encoded.
 */
function replaces(theirs: Causality, stored: StoredRow | undefined): boolean {
  if (stored === undefined) return true;
  const ours = decodeCausalityOf(stored.versions);
  // With equal clocks the stored row stays.
  return !ours.context.equals(theirs.context) && subsumes(theirs, ours);
}

/**
 * Whether the result of a merge is the one version that was sent. Its value need not be encoded again then. Of several
 * versions in `sent`, decoding may have dropped some.
 */
function isAsSent(merged: VersionSet, theirs: VersionSet, sent: Uint8Array): boolean {
  return (
    merged.siblings.length === 1 &&
    merged.siblings[0] === theirs.siblings[0] &&
    loneClockOf(sent)?.context.equals(merged.context) === true
  );
}

function observe(hybridClock: HybridClock, stamp: HlcStamp): void {
  if (compareStamps(stamp, hybridClock.last) > 0) hybridClock.observe(stamp);
}

/** Whether another process mints dots with this node's actor. */
function isOurActorCopied(context: IntervalClock, minter: DotMinter | undefined): boolean {
  return minter !== undefined && claimsFuture(context, minter.actor, minter.last);
}

function unlessInvalid<T>(decode: () => T): T | undefined {
  try {
    return decode();
  } catch (error) {
    if (error instanceof CodecError) return undefined;
    throw error;
  }
}
