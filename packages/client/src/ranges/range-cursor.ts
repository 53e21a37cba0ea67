import { ByteWriter, bytesEqual, encodeUtf8, fromHex, toHex, xxh64 } from "@coterie/core";
import { CoterieError } from "../coterie-error.ts";

// A cursor is hexadecimal text: checksum of the rest(8) | hash of its scope(8) | the last key that its page covers.
// Applications pass it through URLs and files. A bare key in the wrong place would skip entries without an error.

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

const HASH_BYTES = 8;

export function encodeCursor(key: Uint8Array, scope: CursorScope): string {
  const body = new ByteWriter().raw(hashOfScope(scope)).raw(key).finish();
  return toHex(hashOf(body)) + toHex(body);
}

/** The key after which a cursor continues. Throws a `CoterieError` if the cursor is damaged or foreign. */
export function decodeCursor(cursor: unknown, scope: CursorScope): Uint8Array {
  const body = bodyOf(cursor);
  if (body === undefined) {
    const orAfter = scope.isQuery ? "" : ", or a key as `after`";
    throw new CoterieError(
      "INVALID",
      `the cursor is damaged, or not from a range: pass \`next\` of a page unchanged${orAfter}`,
    );
  }
  if (!bytesEqual(body.subarray(0, HASH_BYTES), hashOfScope(scope))) {
    throw new CoterieError(
      "INVALID",
      "the cursor belongs to another group, query, bucket, direction or cluster: use it with the range that returned it",
    );
  }
  return body.subarray(HASH_BYTES);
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

function hashOfScope({ clusterId, bucket, group, reverse }: CursorScope): Uint8Array {
  const writer = new ByteWriter().block(clusterId).block(encodeUtf8(bucket)).block(group);
  return hashOf(writer.uint8(reverse ? 1 : 0).finish());
}

function hashOf(bytes: Uint8Array): Uint8Array {
  const { high, low } = xxh64(bytes);
  return new ByteWriter(HASH_BYTES).uint32(high).uint32(low).finish();
}
