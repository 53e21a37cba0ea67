// Reads that take note of what this client has written and seen.
import { joinContextTokens, readContextToken } from "@coterie/versions";
import type { KeyCallRecord, Sender } from "../attempts/call.ts";
import type { Operation } from "../attempts/operation.ts";
import type { Readiness } from "../definitions/bucket-guard.ts";
import type { ClusterView } from "../links/cluster-view.ts";
import type { KvClient } from "../messages/kv-client.ts";
import type { ReadOptions } from "../options/call-options.ts";
import type { RawRead } from "../values/raw-value.ts";
import type { LastSeen } from "./last-seen.ts";
import type { OwnWrites } from "./own-writes.ts";

export interface ReadParts {
  readonly kvClient: KvClient;
  readonly view: ClusterView;
  readonly ready: Readiness;
  /** Only with a merge function. If a read has missed this object's last write, it gets that as one more sibling. */
  readonly ownWrites?: OwnWrites | undefined;
  /** Only where timestamps decide: in `lww` and with data types. */
  readonly lastSeen?: LastSeen | undefined;
}

/** How far a client's idea of the nodes' time may be ahead of the node that timestamps a write. */
const CLOCK_ERROR_MS = 250;

/** Reads a key of a bucket that is not linearizable. A watch, which has a `sender`, shows only what nodes have. */
export function readKey(
  parts: ReadParts,
  call: KeyCallRecord<ReadOptions>,
  sender?: Sender,
): Promise<RawRead> {
  const finish = (read: RawRead): RawRead => {
    parts.lastSeen?.keep(call, read.context);
    return sender === undefined ? withOwnWrite(parts, call, read) : read;
  };
  return parts.ready(call, () => parts.kvClient.read(call, sender, finish));
}

/**
 * Reads a key for a write that replaces what it has. An operation that this store does not know may be there already,
 * and must not replace anything again. Throws if a later write may have taken its place.
 */
export async function readToReplace(
  parts: ReadParts,
  operation: Operation,
  call: KeyCallRecord<ReadOptions>,
): Promise<{ read: RawRead; isDone: boolean }> {
  if (!operation.mayBeDone) return { read: await readKey(parts, call), isDone: false };
  parts.kvClient.lookFor(call, operation);
  const read = await readKey(parts, call);
  const seen = readContextToken(read.context);
  const isDone = seen?.follows.includes(operation.id) ?? false;
  const sinceMs = (operation.unknownSinceMs ?? Number.POSITIVE_INFINITY) - CLOCK_ERROR_MS;
  if (!isDone && seen !== undefined && seen.timestamp.wallMs >= sinceMs)
    throw operation.cannotTell("the key may have been written since, so read it and decide again");
  return { read, isDone };
}

function withOwnWrite(
  { kvClient, view, ownWrites }: ReadParts,
  call: KeyCallRecord<ReadOptions>,
  read: RawRead,
): RawRead {
  const { bookmark } = call.options;
  ownWrites?.enter(view.generationOf(call.bucket).generation);
  const missing = ownWrites?.missingFrom(call.id, read);
  if (missing === undefined) return read;
  const { value, context, expiresAtMs } = missing;
  if (bookmark) kvClient.bookmarks.noteSeen(bookmark, call, context);
  const sibling = { ...value, writtenAtMs: view.nodesClock.likeliestMs, expiresAtMs };
  // A write that is based on this read replaces the own one, too.
  return {
    ...read,
    siblings: [...read.siblings, sibling],
    context: joinContextTokens(read.context, context),
  };
}
