import { coveredEntries } from "@coterie/data-types";
import { IntervalClock } from "@coterie/vector-clock";
import {
  claimsFuture,
  compareTimestamps,
  decodeVersions,
  EMPTY_VERSIONS,
  encodeVersions,
  findOperation,
  followedBy,
  type HybridClock,
  joinSeen,
  mint,
  mintContent,
  type RowToMint,
  type Seen,
  seenByRepeat,
  type Version,
  type VersionSet,
} from "@coterie/versions";
import { type Refused, refused } from "../commands/refusal.ts";
import type { MintCommand, Minted } from "../commands/shard-commands.ts";
import type { StoredRow } from "../row-format/row-codec.ts";
import type { DotMinter } from "./dot-minter.ts";
import {
  mintTimestamp,
  supersedingVersion,
  tooFarAhead,
  writeTimeToKeep,
} from "./mint-timestamp.ts";
import { decodeContext, encodeContext } from "./request-context.ts";

/**
 * Limits of client writes. They do not apply to merges, because a row above a limit could then never be repaired.
 */
export interface RowLimits {
  /** A put is refused if it would raise the number of siblings above this. */
  readonly siblingsMax: number;
  /**
   * The largest value, in bytes. A put is also refused if it would raise the total size of all siblings above twice
   * this.
   */
  readonly valueBytesMax: number;
}

/** What a write has done to its row. `mintedOf` turns this into the shard's answer. */
export interface RowUpdate
  extends Pick<
    Minted,
    "versions" | "encodedContext" | "follows" | "timestamp" | "dot" | "superseded" | "updates"
  > {
  /**
   * - `versionAdded`: the caller stores `versions`, with `dot` as `ownDot`.
   * - `retryMarked`: the same, but readers see no change. The new version only says that its operation was retried.
   * - `unchanged`: the row already has this operation, or a later write that wins over it. `timestamp` and `dot` are
   *   those of the version that it has.
   */
  readonly type: "versionAdded" | "retryMarked" | "unchanged";
}

/** The parts of a shard that are needed to mint a version. */
export interface MintTools {
  readonly minter: DotMinter;
  readonly hybridClock: HybridClock;
  readonly limits: RowLimits;
}

/**
 * Applies a client's put or delete to a row. `stored` is undefined if the row is absent or damaged. Normally this ends
 * in `addVersion`.
 */
export function addWriteToRow(
  command: MintCommand,
  stored: StoredRow | undefined,
  tools: MintTools,
): RowUpdate | Refused {
  const context = checkedContext(command, tools);
  if ("reason" in context) return context;
  const seen: Seen = { context, follows: command.follows };
  if (stored === undefined) return addVersion(command, undefined, seen, tools);

  const set = decodeVersions(stored.versions);
  const alreadyStored = findOperation(set, command.operationId);
  return alreadyStored === undefined
    ? addUnlessSuperseded(command, stored, set, seen, tools)
    : handleRetry(command, stored, set, alreadyStored, seen, tools);
}

/** Adds the write, unless it is a delayed attempt and the row has a version that was written after it began. */
function addUnlessSuperseded(
  command: MintCommand,
  stored: StoredRow,
  set: VersionSet,
  seen: Seen,
  tools: MintTools,
): RowUpdate | Refused {
  const { minter, hybridClock } = tools;
  const laterWinner = supersedingVersion(command, set, hybridClock);
  if (laterWinner !== undefined) return unchanged(stored, laterWinner, seen, true);
  return addVersion(command, { set, lastOwnCounter: minter.lastOwnCounter(stored) }, seen, tools);
}

/** Checks the size of the value and the client's context, and returns the decoded context. */
function checkedContext(
  { value, encodedContext: context }: MintCommand,
  { minter, limits: { valueBytesMax } }: MintTools,
): IntervalClock | Refused {
  if (value.length > valueBytesMax) {
    return refused(
      "valueLimit",
      `the value has ${value.length} bytes; the limit is ${valueBytesMax}`,
    );
  }
  const decoded = decodeContext(context);
  if (decoded === undefined) return refused("invalid", "the request's context cannot be decoded");
  if (!claimsFuture(decoded, minter.actor, minter.last)) return decoded;
  return refused(
    "contextFromFuture",
    "the request's context covers writes of this node that were never made",
  );
}

/** Adds the write to the row as a version with a new dot and a new timestamp, unless a limit forbids it. */
function addVersion(
  command: MintCommand,
  current: RowToMint | undefined,
  seen: Seen,
  { minter, hybridClock, limits }: MintTools,
): RowUpdate | Refused {
  let toReplace = seen;
  const { siblings } = current?.set ?? EMPTY_VERSIONS;
  // If the row is full, the write also replaces tombstones and expired values. It is refused if that is not enough.
  if (siblingLimitRefusal(command, siblings, seen.context, limits) !== undefined) {
    toReplace = seenWithDeadSiblings(command, seen, siblings, hybridClock);
    const refusal = siblingLimitRefusal(command, siblings, toReplace.context, limits);
    if (refusal !== undefined) return refusal;
  }
  const timestamp = mintTimestamp(command, current?.set, hybridClock);
  if ("aheadMs" in timestamp) return tooFarAhead(timestamp);
  const request = {
    dot: minter.next(),
    timestamp,
    requestContext: toReplace.context,
    follows: toReplace.follows,
    operationId: command.operationId,
    // The version keeps this mark, because an earlier attempt may have been carried out at another node.
    repeated: command.retry,
    writtenAtMs: writeTimeToKeep(timestamp, command, hybridClock),
  };
  const minted = mintContent(command.bucket.mode, current, request, command);
  return {
    type: "versionAdded",
    versions: encodeVersions(minted.set),
    encodedContext: encodeContext(minted.context),
    follows: minted.follows,
    timestamp,
    dot: minted.version.dot,
    // `mint` drops the new version at once if another write has already replaced an earlier attempt of this operation.
    superseded: (command.retry && !findOperation(minted.set, command.operationId)) || undefined,
  };
}

// The rest of this file changes the outcome only for retries, wrong clocks and full rows.

/** Handles a write whose operation is in the row already, as the version `alreadyStored`. */
function handleRetry(
  command: MintCommand,
  stored: StoredRow,
  set: VersionSet,
  alreadyStored: Version,
  { context, follows }: Seen,
  tools: MintTools,
): RowUpdate | Refused {
  if (needsHigherTimestamp(command, alreadyStored)) {
    // This `lww` write has lost to a timestamp from the future. Its first version is dropped, and it is minted again.
    const seen = { context, follows: followedBy([alreadyStored], follows) };
    return addUnlessSuperseded(command, stored, { ...set, siblings: [] }, seen, tools);
  }
  const seenAfterRetry = seenByRepeat(alreadyStored, { requestContext: context, follows });
  const isExpired = hasExpired(alreadyStored, command, tools.hybridClock);
  // Readers see no change. The coordinator sends the row to the replicas again.
  const found = unchanged(stored, alreadyStored, seenAfterRetry, isExpired);
  const { repeated, twins, tombstone } = alreadyStored;
  const needsMark = command.retry && !repeated && twins === undefined && !tombstone;
  if (!needsMark || command.bucket.mode === "lww") return found;
  // Another attempt may still be on its way. A marked twin tells whoever replaces the value to name its operation.
  const dot = tools.minter.next();
  const marked = mint(
    "siblings",
    { set, lastOwnCounter: tools.minter.lastOwnCounter(stored) },
    { follows: [], ...alreadyStored, dot, repeated: true, requestContext: IntervalClock.EMPTY },
  );
  const told = encodeContext(seenAfterRetry.context.add(dot));
  return {
    ...found,
    type: "retryMarked",
    versions: encodeVersions(marked.set),
    encodedContext: told,
    dot,
  };
}

/** Whether the coordinator asks for a higher timestamp (`restamp`), and the stored version does not have one yet. */
function needsHigherTimestamp({ bucket, restamp }: MintCommand, { timestamp }: Version): boolean {
  return (
    bucket.mode === "lww" &&
    restamp !== undefined &&
    compareTimestamps(timestamp, restamp.above) <= 0
  );
}

/** The result if nothing is minted. It describes the version that the row already has. */
function unchanged(
  { versions }: StoredRow,
  { timestamp, dot }: Version,
  seen: Seen,
  isSuperseded: boolean,
): RowUpdate {
  return {
    type: "unchanged",
    versions,
    encodedContext: encodeContext(seen.context),
    follows: seen.follows,
    timestamp,
    dot,
    superseded: isSuperseded || undefined,
  };
}

/**
 * Refuses a write that would leave too many siblings, or too large ones. Siblings in `seen` do not count, because the
 * write replaces them.
 */
function siblingLimitRefusal(
  command: MintCommand,
  siblings: readonly Version[],
  seen: IntervalClock,
  { siblingsMax, valueBytesMax }: RowLimits,
): Refused | undefined {
  if (command.bucket.mode !== "siblings") return undefined;
  const unseen = siblings.filter((sibling) => !seen.contains(sibling.dot));
  if (unseen.length === 0) return undefined;
  const bytes = command.value.length + bytesOf(unseen);
  // After the write, the row has `unseen.length + 1` siblings. They are limited because the whole set goes to every
  // replica. A row can exceed the limits through merges, so a write that makes it no larger is always accepted.
  const addsTooMany = unseen.length >= siblingsMax && unseen.length >= siblings.length;
  const addsTooMuch = bytes > 2 * valueBytesMax && bytes > bytesOf(siblings);
  if (!addsTooMany && !addsTooMuch) return undefined;
  const why = addsTooMany
    ? `the key has ${siblings.length} concurrent values; the limit is ${siblingsMax}`
    : `the concurrent values of the key would have ${bytes} bytes; the limit is ${2 * valueBytesMax}`;
  return refused("siblingLimit", `${why}. Read the key and write with the context of that read`);
}

/** Adds the tombstones and expired siblings to what the client has seen, so that the write replaces them too. */
function seenWithDeadSiblings(
  command: MintCommand,
  seen: Seen,
  siblings: readonly Version[],
  hybridClock: HybridClock,
): Seen {
  const dead = siblings.filter((each) => each.tombstone || hasExpired(each, command, hybridClock));
  // The retries that the client knows of are in `seen` already.
  const isKnownRetry = (): boolean => false;
  return joinSeen(seen, coveredEntries(dead, isKnownRetry));
}

function hasExpired(
  { expiresAtMs }: Version,
  { clusterMs = Number.POSITIVE_INFINITY }: MintCommand,
  hybridClock: HybridClock,
): boolean {
  return (
    expiresAtMs !== undefined && expiresAtMs <= clusterMs && hybridClock.hasReached(expiresAtMs)
  );
}

function bytesOf(siblings: readonly Version[]): number {
  return siblings.reduce((sum, { value }) => sum + value.length, 0);
}
