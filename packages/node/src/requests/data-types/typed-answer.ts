import { encodeUtf8, type Token, toHex } from "@coterie/core";
import { isChangeOf, jsonOf, withoutExpired } from "@coterie/data-types";
import type { WriteOutcome } from "@coterie/quorum";
import {
  decodeVersions,
  EMPTY_VERSIONS,
  encodeContextToken,
  highestTimestamp,
  type VersionSet,
} from "@coterie/versions";
import {
  Encoding,
  type GetResponse,
  type Receipt,
  type Sibling,
  type UpdateRequest,
} from "@coterie/wire";
import type { ClusterTime } from "../coordinator-adapter.ts";
import { isExpiryUnsure } from "../expiry.ts";
import { contextOf } from "../read-answer.ts";
import { timeOfValue } from "./change-expiry.ts";

/**
 * The context of a key that was never written. It is not empty: a removal that is limited to it removes nothing, while
 * one without a context removes everything.
 */
export function contextOfAbsent(token: Token): Uint8Array {
  const { context } = EMPTY_VERSIONS;
  return encodeContextToken(
    { context, timestamp: highestTimestamp(EMPTY_VERSIONS), follows: [] },
    token,
  );
}

/** What the requests that share a read compute only once, because it takes time for every entry of the key. */
interface DecodedRead {
  readonly set: VersionSet;
  siblings?: readonly Sibling[];
  /** By the operations that the client has repeated. */
  readonly contexts: Map<string, Uint8Array>;
}

const decodedReads = new WeakMap<object, DecodedRead>();

/** `read` is the outcome of a read. The row cache may keep its bytes for long, so they are not the key of the map. */
export function decodedRead(read: { readonly versions: Uint8Array }): DecodedRead {
  const decoded = decodedReads.get(read) ?? {
    set: decodeVersions(read.versions),
    contexts: new Map(),
  };
  decodedReads.set(read, decoded);
  return decoded;
}

/**
 * Makes the wire message for the result of a read in a bucket with data types. All entries become one JSON value, so
 * that every client can read it.
 */
export function typedAnswer(
  read: { readonly versions: Uint8Array },
  attemptedAgain: readonly Uint8Array[],
  token: Token,
  receipt: Receipt,
  nowMs: number,
): GetResponse {
  const decoded = decodedRead(read);
  const { set, contexts } = decoded;
  decoded.siblings ??= typedSiblings(set, nowMs);
  const repeated = attemptedAgain.map(toHex).join();
  const context =
    contexts.get(repeated) ??
    (set.context.isEmpty
      ? contextOfAbsent(token)
      : contextOf(set, attemptedAgain, token, isChangeOf));
  contexts.set(repeated, context);
  return {
    $typeName: "coterie.v1.GetResponse",
    siblings: [...decoded.siblings],
    context,
    receipt,
    next: new Uint8Array(0),
    continues: false,
  };
}

/** The entries that are live at `nowMs`, as one JSON value. Empty if there are none. */
export function typedSiblings(set: VersionSet, nowMs: number): readonly Sibling[] {
  return siblingsOf(withoutExpired(set, nowMs));
}

const writtenValues = new WeakMap<object, Map<number | undefined, string>>();

/**
 * The key after an update, as JSON. Undefined if this node cannot tell which entries have expired. Updates of a batch
 * have one receipt, and those of one window share the work.
 */
export function valueAfter(
  request: UpdateRequest,
  { receipt, versions }: Extract<WriteOutcome, { type: "ok" }>,
  time: ClusterTime,
): string | undefined {
  const { earliestMs } = time;
  const nowMs = timeOfValue(request, earliestMs);
  const untilMs = timeOfValue(request, time.unsureUntilMs(earliestMs));
  if (isExpiryUnsure(versions!, nowMs, untilMs)) return undefined;
  const values = writtenValues.get(receipt) ?? new Map<number | undefined, string>();
  const window = request.changes.at(-1)!.expiresAtMs;
  const value =
    values.get(window) ?? jsonOf(withoutExpired(decodeVersions(versions!), nowMs)) ?? "";
  writtenValues.set(receipt, values.set(window, value));
  return value;
}

function siblingsOf(set: VersionSet): Sibling[] {
  const json = jsonOf(set);
  if (json === undefined) return [];
  const value = encodeUtf8(json);
  const writtenAtMs = highestTimestamp(set).wallMs;
  const $typeName = "coterie.v1.Sibling";
  const sibling: Sibling = {
    $typeName,
    value,
    encoding: Encoding.JSON,
    writtenAtMs,
    expiresAtMs: 0,
  };
  let firstMs = Number.POSITIVE_INFINITY;
  for (const { expiresAtMs = firstMs } of set.siblings) firstMs = Math.min(firstMs, expiresAtMs);
  if (Number.isFinite(firstMs)) firstExpiries.set(sibling, firstMs);
  return [sibling];
}

const firstExpiries = new WeakMap<Sibling, number>();

/** When a value of this node's answer expires, or the first entry in it. Infinite: never. */
export function firstExpiryOf(sibling: Sibling): number {
  return sibling.expiresAtMs || (firstExpiries.get(sibling) ?? Number.POSITIVE_INFINITY);
}
