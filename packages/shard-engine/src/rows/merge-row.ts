import { bytesEqual, CodecError } from "@coterie/core";
import type { HybridClock } from "@coterie/versions";
import { claimsFuture, EncodedSet, mergeEncoded } from "@coterie/versions";
import { type Refused, refused } from "../commands/refusal.ts";
import type { MergeCommand } from "../commands/shard-commands.ts";
import type { StoredRow } from "../row-format/row-codec.ts";
import type { DotMinter } from "./dot-minter.ts";

/** What merging has done to the row. The caller makes the shard's answer (`Merged`) of it. */
export interface RowMergeResult {
  readonly type: "mergedRow";
  /** Undefined if the row is as it was: the set had no new version, and its clock no new dot. */
  readonly changed: EncodedSet | undefined;
  /** In `lww`: see `Merged.wasAlreadySeen`. */
  readonly wasAlreadySeen: boolean;
  /** The set has dots of this actor that this node never minted, so another process uses the same actor. */
  readonly actorCopied: boolean;
}

const SAME: RowMergeResult = {
  type: "mergedRow",
  changed: undefined,
  wasAlreadySeen: false,
  actorCopied: false,
};

/**
 * Merges a version set from another replica into a row. `stored` is undefined if the row is absent or damaged. It
 * refuses only bytes that are not a version set: limits hold for clients, never for merges.
 */
export function mergeRow(
  { bucket: { mode }, versions }: MergeCommand,
  stored: StoredRow | undefined,
  minter: DotMinter | undefined,
  hybridClock: HybridClock,
): RowMergeResult | Refused {
  if (stored !== undefined && bytesEqual(stored.versions, versions)) return SAME;
  let theirs: EncodedSet;
  try {
    theirs = new EncodedSet(versions);
    hybridClock.observe(theirs.highestTimestamp);
  } catch (error) {
    if (!(error instanceof CodecError)) throw error;
    return refused("invalid", "the versions to merge cannot be decoded");
  }
  const ours = stored === undefined ? EncodedSet.EMPTY : new EncodedSet(stored.versions);
  if (stored !== undefined) stored.causality = ours.causality;
  const merged = mergeEncoded(mode, ours, theirs);
  const [sent] = theirs.dots;
  return {
    type: "mergedRow",
    changed: merged === ours ? undefined : merged,
    wasAlreadySeen: mode === "lww" && sent !== undefined && ours.context.contains(sent),
    actorCopied: minter !== undefined && claimsFuture(theirs.context, minter.actor, minter.last),
  };
}
