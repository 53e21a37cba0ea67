import { assert } from "@coterie/core";
import {
  type ActorId,
  type Dot,
  type IntervalClock,
  type LastOwnCounter,
  putSibling,
} from "@coterie/vector-clock";
import { followedBy } from "./follows.ts";
import { compareTimestamps, type HlcTimestamp } from "./hlc-timestamp.ts";
import { EMPTY_VERSIONS, highestTimestamp, withTwinsApart, withTwinsJoined } from "./merge.ts";
import type { Seen } from "./seen.ts";
import {
  type Mode,
  newVersion,
  type Version,
  type VersionSet,
  type WriteContent,
} from "./version.ts";

/** The row of a key at the replica that mints: its version set, and the last counter that this actor gave to it. */
export interface RowToMint extends LastOwnCounter {
  readonly set: VersionSet;
}

/** A client's put or delete, with the dot and the timestamp that it gets. */
export interface MintRequest extends WriteContent {
  /** A new dot, higher than every counter that its actor has used. */
  readonly dot: Dot;
  /**
   * In `lww` it must be higher than the timestamps of the row and of the request's context (`HybridClock.mintAbove`).
   */
  readonly timestamp: HlcTimestamp;
  /** What the client had seen. The caller of `mint` must refuse a request for which `claimsFuture` is true. */
  readonly requestContext: IntervalClock;
  /** Ids of operations that the client has replaced, now or before, and that may arrive again. */
  readonly follows: readonly string[];
  readonly operationId: string;
  /** Whether an earlier attempt of the operation may have been carried out. */
  readonly repeated: boolean;
  /** See `Version.writtenAtMs`. */
  readonly writtenAtMs?: number | undefined;
}

/** The result of `mint`. */
export interface MintedSet {
  /** The complete new set, to commit and to send to the replicas. */
  readonly set: VersionSet;
  /** The client's new context: `requestContext` and the new dot. It covers no other sibling. */
  readonly context: IntervalClock;
  /** The retried operations that the client now knows of. It sends them with its next write of the key. */
  readonly follows: readonly string[];
  readonly version: Version;
}

/**
 * Adds a new version to a row, and returns the row's complete new version set. `putSibling` adds its dot to the clock,
 * and drops the siblings that the client had seen. In `lww`, all other siblings are dropped. Call `findOperation`
 * first, to find a retry.
 *
 * The rest is for retries. If no write of the key was ever marked as one, `follows` is empty, and `withTwinsApart` and
 * `withTwinsJoined` return the set as it is. A write that two coordinators have minted has two dots, its *twins*.
 * `follows` names such writes once they are replaced, so that a twin that arrives late is not taken for a new value.
 */
export function mint(mode: Mode, current: RowToMint | undefined, request: MintRequest): MintedSet {
  return mintContent(mode, current, request, request);
}

type Envelope = Omit<MintRequest, keyof WriteContent>;

/** `mint` for a caller that has the content in another record, and need not know its fields. */
export function mintContent(
  mode: Mode,
  current: RowToMint | undefined,
  request: Envelope,
  content: WriteContent,
): MintedSet {
  const before = current?.set ?? EMPTY_VERSIONS;
  const follows = followsOf(mode, before, request);
  const version = versionWith(content, request, follows);
  const kept = mode === "lww" ? { context: before.context, siblings: [] } : withTwinsApart(before);
  // `set.context` is all that the row has seen. `clientContext` is only what this client has seen.
  const { set, context: clientContext } = putSibling(kept, version, {
    seen: request.requestContext,
    lastOwnCounter: current?.lastOwnCounter,
  });
  if (mode === "lww") {
    assert(
      compareTimestamps(version.timestamp, highestTimestamp(before)) > 0,
      "a lww timestamp is not above the row's: the write would be lost",
    );
    return { set, context: clientContext, follows, version };
  }
  return {
    set: withTwinsJoined(set),
    context: clientContext,
    follows: followedBy([version], request.follows),
    version,
  };
}

/** Builds the version of a write. `follows` lists the retried operations that it replaces. */
export function versionOf(
  request: Omit<MintRequest, "requestContext" | "follows">,
  follows: readonly string[],
): Version {
  return versionWith(request, request, follows);
}

function versionWith(
  content: WriteContent,
  request: Omit<Envelope, "requestContext" | "follows">,
  follows: readonly string[],
): Version {
  const version = newVersion(request.dot, request.timestamp, request.operationId, content);
  // The same order as in `decodeVersions`, so that V8 sees one shape of object.
  if (request.repeated) version.repeated = true;
  if (follows.length > 0) version.follows = follows;
  if (request.writtenAtMs !== undefined) version.writtenAtMs = request.writtenAtMs;
  assert(!version.tombstone || version.value.length === 0, "a tombstone has no value");
  return version;
}

/**
 * Computes `Version.follows` from the siblings that the write replaces. A sibling is replaced if the client has seen
 * any of its twins. In `lww`, all siblings are replaced.
 */
function followsOf(
  mode: Mode,
  { siblings }: VersionSet,
  { requestContext, follows, operationId }: Envelope,
): readonly string[] {
  const covers = ({ dot }: Version): boolean => requestContext.contains(dot);
  const replaced =
    mode === "lww" ? siblings : siblings.filter((each) => covers(each) || each.twins?.some(covers));
  return followedBy(replaced, follows).filter((operation) => operation !== operationId);
}

/**
 * The context that a retry is answered with if the row has its operation already: the context of the request, and all
 * dots of that operation.
 */
export function seenByRepeat(
  found: Version,
  { requestContext, follows }: Pick<MintRequest, "requestContext" | "follows">,
): Seen {
  let context = requestContext.add(found.dot);
  for (const twin of found.twins ?? []) context = context.add(twin.dot);
  return { context, follows: followedBy([{ ...found, repeated: true }], follows) };
}

/**
 * Whether a context has dots of `actor` above `lastCounter`, the last one that it has minted. Such a context would
 * replace writes that do not exist yet.
 */
export function claimsFuture(context: IntervalClock, actor: ActorId, lastCounter: number): boolean {
  return context.lastOf(actor) > lastCounter;
}
