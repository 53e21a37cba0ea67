import { coveredEntries } from "@coterie/data-types";
import { compareStamps, type HybridClock } from "@coterie/hybrid-clock";
import type { IntervalClock } from "@coterie/vector-clock";
import {
  claimsFuture,
  decodeVersions,
  EMPTY_VERSIONS,
  encodeVersions,
  findOperation,
  followedBy,
  isOperationAt,
  joinSeen,
  loneClockOf,
  mint,
  type OwnedRow,
  type Seen,
  seenByRepeat,
  type Version,
  type VersionSet,
} from "@coterie/versions";
import { type Refused, refused } from "../commands/refusal.ts";
import type { MintCommand, Minted } from "../commands/shard-commands.ts";
import type { StoredRow } from "../row-format/row-codec.ts";
import type { DotMinter } from "./dot-minter.ts";
import { mintStamp, supersedingVersion, tooFarAhead, writeTimeToKeep } from "./mint-stamp.ts";
import { decodeContext, encodeContext } from "./request-context.ts";

/**
 * Limits of client writes. They do not apply to merges, because a row above a limit could then never be repaired.
 */
export interface RowLimits {
  /** A put may not leave more siblings than this, unless it does not add to their number. */
  readonly siblingsMax: number;
  /**
   * Largest value in bytes. The siblings of a key may total twice as much. A put that makes their total no larger is
   * always accepted.
   */
  readonly valueBytesMax: number;
}

/** What an attempt to write has done to the row. The caller makes the shard's answer (`Minted`) of it. */
export interface RowUpdate
  extends Pick<Minted, "versions" | "context" | "follows" | "stamp" | "dot" | "superseded"> {
  /**
   * - `versionAdded`: the caller stores `versions`, with `dot` as `ownDot`.
   * - `unchanged`: the row already has this operation, or a later write that wins over it. `stamp` and `dot` are those
   *   of the version that it has.
   */
  readonly type: "versionAdded" | "unchanged";
}

/** What a write needs of its shard. */
export interface MintTools {
  readonly minter: DotMinter;
  readonly hybridClock: HybridClock;
  readonly limits: RowLimits;
  /** Whether versions may have `writtenAtMs`. Nodes of release 0.1.0 cannot read it, so this needs feature level 2. */
  readonly keepsWriteTimes?: boolean;
}

/**
 * Applies a client's put or delete to a row. `stored` is undefined if the row is absent or damaged. Normally this ends
 * in `addVersion`. The other branches are for retries and wrong clocks, and can be skipped on a first reading.
 */
export function addWriteToRow(
  command: MintCommand,
  stored: StoredRow | undefined,
  tools: MintTools,
): RowUpdate | Refused {
  const { minter, hybridClock } = tools;
  const context = checkedContext(command, tools);
  if ("reason" in context) return context;
  let seen: Seen = { context, follows: command.follows };
  if (stored === undefined) return addVersion(command, undefined, seen, tools);

  // `setWithoutReplacedVersion` is a shortcut for the most frequent put: it does not decode the old value.
  let set =
    setWithoutReplacedVersion(command, stored.versions, context) ?? decodeVersions(stored.versions);
  const alreadyStored = findOperation(set, command.operationId);
  if (alreadyStored !== undefined && needsHigherStamp(command, alreadyStored)) {
    // This `lww` write has lost to a stamp from the future. Its first version is dropped, and it is minted again.
    seen = { context, follows: followedBy([alreadyStored], seen.follows) };
    set = { ...set, siblings: [] };
  } else if (alreadyStored !== undefined) {
    // A retry: the row has this operation, so nothing is minted.
    const known = seenByRepeat(alreadyStored, { requestContext: context, follows: seen.follows });
    return unchanged(stored, alreadyStored, known, hasExpired(alreadyStored, hybridClock));
  }
  // An attempt that comes late must not replace what was written after its operation.
  const laterWinner = supersedingVersion(command, set, hybridClock);
  if (laterWinner !== undefined) return unchanged(stored, laterWinner, seen, true);
  return addVersion(command, { set, lastOwnCounter: minter.lastOwnCounter(stored) }, seen, tools);
}

/** The context of the request, or the refusal of a request that no row could take. */
function checkedContext(
  { value, context }: MintCommand,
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

/** Adds the write as a version with a new dot, if the row has room for it and a stamp can be drawn. */
function addVersion(
  command: MintCommand,
  row: OwnedRow | undefined,
  seen: Seen,
  { minter, hybridClock, limits, keepsWriteTimes }: MintTools,
): RowUpdate | Refused {
  let replaced = seen;
  const { siblings } = row?.set ?? EMPTY_VERSIONS;
  // If the row is full, the write also replaces tombstones and expired values. It is refused if that is not enough.
  if (siblingLimitRefusal(command, siblings, seen.context, limits) !== undefined) {
    replaced = seenWithDeadSiblings(seen, siblings, hybridClock);
    const tooMuch = siblingLimitRefusal(command, siblings, replaced.context, limits);
    if (tooMuch !== undefined) return tooMuch;
  }
  const stamp = mintStamp(command, row?.set, hybridClock);
  if ("aheadMs" in stamp) return tooFarAhead(stamp);
  const minted = mint(command.bucket.mode, row, {
    dot: minter.next(),
    stamp,
    requestContext: replaced.context,
    follows: replaced.follows,
    operationId: command.operationId,
    // The version keeps this mark, because an earlier attempt may have been carried out at another node.
    repeated: command.retry,
    tombstone: command.tombstone,
    encoding: command.encoding,
    expiresAtMs: command.expiresAtMs,
    value: command.value,
    writtenAtMs: keepsWriteTimes ? writeTimeToKeep(stamp, command, hybridClock) : undefined,
  });
  return {
    type: "versionAdded",
    versions: encodeVersions(minted.set),
    context: encodeContext(minted.context),
    follows: minted.follows,
    stamp,
    dot: minted.version.dot,
    // A retry can come so late that the row has a write which has replaced its first attempt (`Version.follows`).
    // Then the new version is dropped at once.
    ...(command.retry && !findOperation(minted.set, command.operationId) ? SUPERSEDED : undefined),
  };
}

/** Whether the write needs a higher stamp than it has in its row (`MintCommand.restamp`). */
function needsHigherStamp({ bucket, restamp }: MintCommand, { stamp }: Version): boolean {
  return bucket.mode === "lww" && restamp !== undefined && compareStamps(stamp, restamp.above) <= 0;
}

/** The result of an attempt that adds no version, because the row has this one. */
function unchanged(
  { versions }: StoredRow,
  { stamp, dot }: Version,
  seen: Seen,
  isSuperseded: boolean,
): RowUpdate {
  return {
    type: "unchanged",
    versions,
    context: encodeContext(seen.context),
    follows: seen.follows,
    stamp,
    dot,
    ...(isSuperseded ? SUPERSEDED : undefined),
  };
}

/**
 * Refuses a write that would leave too many siblings, or too large ones, because its writer has not seen them.
 */
function siblingLimitRefusal(
  command: MintCommand,
  siblings: readonly Version[],
  seen: IntervalClock,
  { siblingsMax, valueBytesMax }: RowLimits,
): Refused | undefined {
  const unseen = siblings.filter((sibling) => !seen.contains(sibling.dot));
  if (command.bucket.mode !== "siblings" || unseen.length === 0) return undefined;
  const bytes = command.value.length + bytesOf(unseen);
  // The whole set goes to every replica in one message. A write that makes it no larger is always accepted.
  const addsTooMany = unseen.length >= siblingsMax && unseen.length >= siblings.length;
  const addsTooMuch = bytes > 2 * valueBytesMax && bytes > bytesOf(siblings);
  if (!addsTooMany && !addsTooMuch) return undefined;
  const why = addsTooMany
    ? `the key has ${siblings.length} concurrent values; the limit is ${siblingsMax}`
    : `the concurrent values of the key would have ${bytes} bytes; the limit is ${2 * valueBytesMax}`;
  return refused("siblingLimit", `${why}. Read the key and write with the context of that read`);
}

/** At the limit of siblings, a write replaces tombstones and expired siblings, too, beside what its client has seen. */
function seenWithDeadSiblings(
  seen: Seen,
  siblings: readonly Version[],
  hybridClock: HybridClock,
): Seen {
  const dead = siblings.filter((each) => each.tombstone || hasExpired(each, hybridClock));
  // A context with the dots of these siblings. The callback says which of their operations the client may send again:
  // none.
  const covered = coveredEntries(dead, () => false);
  return joinSeen(seen, covered);
}

const SUPERSEDED: { readonly superseded: true } = { superseded: true };

function hasExpired({ expiresAtMs }: Version, hybridClock: HybridClock): boolean {
  return expiresAtMs !== undefined && hybridClock.hasReached(expiresAtMs);
}

/**
 * The most frequent put replaces the only version of its row. For that put, returns the row's version set without the
 * version, and decodes no value. Undefined for all other puts, and if the old version was a retry, because its id must
 * then go into `follows`.
 */
function setWithoutReplacedVersion(
  { bucket, operationId }: MintCommand,
  versions: Uint8Array,
  seen: IntervalClock,
): VersionSet | undefined {
  // In `lww` the stamp of the replaced version still counts.
  if (bucket.mode !== "siblings") return undefined;
  const lone = loneClockOf(versions);
  if (lone === undefined || lone.isRepeated || !seen.contains(lone.dot)) return undefined;
  if (isOperationAt(versions, lone.operationAt, operationId)) return undefined;
  return { context: lone.context, siblings: [] };
}

function bytesOf(siblings: readonly Version[]): number {
  return siblings.reduce((sum, { value }) => sum + value.length, 0);
}
