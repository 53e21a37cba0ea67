import { ByteReader, ByteWriter, bytesEqual, CodecError, type RowKey, xxh64 } from "@coterie/core";

/** Where a query goes on. It names no node and no ring, so every node can take it at any time. */
export interface QueryCursor {
  /** The positions that are left begin here, or in reverse end before it. */
  readonly edge: Uint8Array;
  /** The `fingerprintOf` keys that were returned, and that the query may meet again. */
  readonly returned: readonly number[];
}

const FORMAT = 1;
const CHECKSUM_BYTES = 8;

/** 53 bits of a row key's hash. */
export function fingerprintOf(row: RowKey): number {
  const { high, low } = xxh64(row);
  return (high >>> 11) * 2 ** 32 + (low >>> 0);
}

/** `query` is all that decides which keys come in which order. The checksum covers it, so the cursor fits no other. */
export function encodeQueryCursor({ edge, returned }: QueryCursor, query: Uint8Array): Uint8Array {
  const writer = new ByteWriter(128).uint8(FORMAT).block(edge);
  for (const fingerprint of returned) writer.varint(fingerprint);
  const body = writer.finish();
  return new ByteWriter(body.length + CHECKSUM_BYTES)
    .raw(body)
    .raw(checksumOf(body, query))
    .finish();
}

/** Undefined if the bytes are no cursor of this query. */
export function decodeQueryCursor(bytes: Uint8Array, query: Uint8Array): QueryCursor | undefined {
  const body = bytes.subarray(0, -CHECKSUM_BYTES);
  if (body[0] !== FORMAT || !bytesEqual(checksumOf(body, query), bytes.subarray(body.length)))
    return undefined;
  try {
    const reader = new ByteReader(body.subarray(1));
    const edge = reader.block();
    const returned: number[] = [];
    while (reader.remaining > 0) returned.push(reader.varint());
    return { edge, returned };
  } catch (error) {
    if (error instanceof CodecError) return undefined;
    throw error;
  }
}

function checksumOf(body: Uint8Array, query: Uint8Array): Uint8Array {
  const { high, low } = xxh64(new ByteWriter(256).block(query).raw(body).finish());
  return new ByteWriter(CHECKSUM_BYTES).uint32(high).uint32(low).finish();
}
