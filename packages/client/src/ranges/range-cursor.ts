import {
  ByteReader,
  ByteWriter,
  bytesEqual,
  CodecError,
  encodeUtf8,
  fromHex,
  toHex,
  xxh64,
} from "@coterie/core";
import { CoterieError } from "../coterie-error.ts";

// A cursor is hexadecimal text: checksum of the rest(8) | hash of its scope(8) | [bounds] | the last key that its page
// covers. The hash of the scope also says whether there are bounds. Applications pass a cursor through URLs and files.
// A bare key in the wrong place would skip entries without an error.

/** Where a cursor is valid. */
export interface CursorScope {
  readonly clusterId: Uint8Array;
  readonly bucket: string;
  /** Its name. For an index: what the query selects. */
  readonly group: Uint8Array;
  readonly reverse: boolean | undefined;
  /** It is from a query of an index. */
  readonly isQuery?: boolean;
}

/** The bounds that a cursor holds, in the order of its blocks. An empty block is no bound. */
export const HELD_BOUNDS = ["groupPrefix", "prefix", "from", "to"] as const;

export interface Cursor {
  /** The next page begins after this key. */
  readonly after: Uint8Array;
  /** By `HELD_BOUNDS`. A query of an index has none, because they are in its scope. */
  readonly bounds?: readonly Uint8Array[];
}

const HASH_BYTES = 8;

export function encodeCursor({ after, bounds = [] }: Cursor, scope: CursorScope): string {
  const hasBounds = bounds.some(({ length }) => length > 0);
  const writer = new ByteWriter().raw(hashOfScope(scope, hasBounds));
  if (hasBounds) for (const bound of bounds) writer.block(bound);
  const body = writer.raw(after).finish();
  return toHex(hashOf(body)) + toHex(body);
}

/** Throws a `CoterieError` if the cursor is damaged or foreign. */
export function decodeCursor(cursor: unknown, scope: CursorScope): Cursor {
  const body = bodyOf(cursor);
  if (body === undefined) {
    const orAfter = scope.isQuery ? "" : ", or a key as `after`";
    throw new CoterieError(
      "INVALID",
      `the cursor is damaged, or not from a range: pass \`next\` of a page unchanged${orAfter}`,
    );
  }
  const [hash, rest] = [body.subarray(0, HASH_BYTES), body.subarray(HASH_BYTES)];
  if (bytesEqual(hash, hashOfScope(scope, false))) return { after: rest };
  try {
    if (bytesEqual(hash, hashOfScope(scope, true))) {
      const reader = new ByteReader(rest);
      const bounds = HELD_BOUNDS.map(() => reader.block());
      if (reader.remaining > 0) return { bounds, after: rest.subarray(-reader.remaining) };
    }
  } catch (error) {
    if (!(error instanceof CodecError)) throw error;
  }
  throw new CoterieError(
    "INVALID",
    "the cursor belongs to another group, query, bucket, direction or cluster: use it with the range that returned it",
  );
}

export function isCursor(text: unknown): boolean {
  return bodyOf(text) !== undefined;
}

function bodyOf(cursor: unknown): Uint8Array | undefined {
  const bytes = typeof cursor === "string" ? fromHex(cursor) : undefined;
  if (bytes === undefined || bytes.length <= 2 * HASH_BYTES) return undefined;
  const body = bytes.subarray(HASH_BYTES);
  return bytesEqual(bytes.subarray(0, HASH_BYTES), hashOf(body)) ? body : undefined;
}

function hashOfScope(
  { clusterId, bucket, group, reverse }: CursorScope,
  hasBounds: boolean,
): Uint8Array {
  const writer = new ByteWriter().block(clusterId).block(encodeUtf8(bucket)).block(group);
  return hashOf(writer.uint8((reverse ? 1 : 0) + (hasBounds ? 2 : 0)).finish());
}

function hashOf(bytes: Uint8Array): Uint8Array {
  const { high, low } = xxh64(bytes);
  return new ByteWriter(HASH_BYTES).uint32(high).uint32(low).finish();
}
