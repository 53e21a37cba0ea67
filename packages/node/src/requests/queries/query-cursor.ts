import {
  ByteReader,
  ByteWriter,
  bytesEqual,
  CodecError,
  encodeUtf8,
  type RowKey,
  xxh64,
} from "@coterie/core";
import {
  joined,
  sharedLength,
  TERM_BYTES_MAX,
  type TermRange,
  termOfPosition,
  VIEW,
  type View,
} from "@coterie/shard-engine";
import type { QueryIndexRequest } from "@coterie/wire";
import type { NamedIndex } from "../../cluster/buckets/index-definitions.ts";
import { type QueriedTerms, termsOfQuery } from "./query-bounds.ts";

/** Where a query goes on. It names no node and no ring, so every node can take it at any time. */
export interface QueryCursor {
  /** The positions that are left begin here, or in reverse end before it. */
  readonly edge: Uint8Array;
  /** The `fingerprintOf` keys that were returned, and that the query may meet again. */
  readonly returned: readonly number[];
  /** The edge that the query had reached in an index of the first format. The keys behind it were returned. */
  readonly cutEdge?: Uint8Array | undefined;
}

/** All that decides which keys come in which order. The checksum covers it, so a cursor fits no other query. */
interface CursorScope {
  readonly clusterId: Uint8Array;
  /** The bucket with its generation, the fields and the direction. */
  readonly names: readonly unknown[];
  readonly terms: TermRange;
}

/**
 * The first byte of a cursor names the format of its index. Programs may have stored cursors of the first format, which
 * no index has. Such a query goes on in the second format, and its cursors are then `carried`.
 */
const CURSOR_KIND = { first: 1, second: 2, carried: 3 } as const;
/** A query keeps the order in which it began. One that began in the second format chooses its view. */
const VIEWS: Readonly<Record<number, View>> = {
  [CURSOR_KIND.first]: VIEW.firstFormat,
  [CURSOR_KIND.carried]: VIEW.texts,
};
const CHECKSUM_BYTES = 8;
const FOREIGN_CURSOR =
  "the cursor is not from this query: pass it exactly as you got it, with the same bucket, index, values and direction. It does not outlast a drop of the bucket";
const NEWER_CURSOR =
  "the cursor is from a newer release: upgrade this node, or begin the query again";

interface PageStart {
  readonly terms: QueriedTerms;
  readonly cursor: QueryCursor | undefined;
  encode(next: QueryCursor): Uint8Array;
}

/** Where a page begins, or the sentence that refuses the query. */
export function startOfPage(
  request: QueryIndexRequest,
  index: NamedIndex,
  clusterId: Uint8Array,
): PageStart | string {
  const { bucket, generation, reverse, after } = request;
  const given = after[0] ?? CURSOR_KIND.second;
  const kind = given === CURSOR_KIND.second ? given : CURSOR_KIND.carried;
  const terms = termsOfQuery(request, index, VIEWS[kind]);
  if (typeof terms === "string") return terms;
  const names = [bucket, generation, index.fields, reverse];
  const encode = (next: QueryCursor): Uint8Array =>
    encodeQueryCursor(next, kind, { clusterId, names, terms });
  if (after.length === 0) return { terms, cursor: undefined, encode };
  const before = given === kind ? terms : termsOfQuery(request, index, VIEWS[given]);
  if (typeof before === "string") return before;
  const cursor = decodeQueryCursor(after, { clusterId, names, terms: before });
  if (typeof cursor === "string") return cursor;
  return { terms, cursor: given === kind ? cursor : carriedOver(cursor, reverse), encode };
}

/** 53 bits of a row key's hash. */
export function fingerprintOf(rowKey: RowKey): number {
  const { high, low } = xxh64(rowKey);
  return (high >>> 11) * 2 ** 32 + (low >>> 0);
}

function encodeQueryCursor(
  { edge, returned, cutEdge }: QueryCursor,
  kind: number,
  query: CursorScope,
): Uint8Array {
  const writer = new ByteWriter(128).uint8(kind);
  // A long text that the query has itself would only make the cursor long.
  const shared = sharedLength(edge, query.terms.from);
  writer.varint(shared).block(edge.subarray(shared));
  if (kind === CURSOR_KIND.carried) writer.block(cutEdge!);
  for (const fingerprint of returned) writer.varint(fingerprint);
  const body = writer.finish();
  return new ByteWriter(body.length + CHECKSUM_BYTES)
    .raw(body)
    .raw(checksumOf(body, query))
    .finish();
}

/** The cursor, or the sentence that refuses it. */
function decodeQueryCursor(bytes: Uint8Array, query: CursorScope): QueryCursor | string {
  const body = bytes.subarray(0, -CHECKSUM_BYTES);
  if (!bytesEqual(checksumOf(body, query), bytes.subarray(body.length))) return FOREIGN_CURSOR;
  if (body[0]! > CURSOR_KIND.carried) return NEWER_CURSOR;
  try {
    const reader = new ByteReader(body.subarray(1));
    const shared = body[0] === CURSOR_KIND.first ? 0 : reader.varint();
    const edge = joined(query.terms.from.subarray(0, shared), reader.block());
    const cutEdge = body[0] === CURSOR_KIND.carried ? reader.block() : undefined;
    const returned: number[] = [];
    while (reader.remaining > 0) returned.push(reader.varint());
    return { edge, returned, cutEdge };
  } catch (error) {
    if (error instanceof CodecError) return NEWER_CURSOR;
    throw error;
  }
}

/** Takes a cursor of the first format into the second. Within a cut term, it goes back to where that term begins. */
function carriedOver({ edge, returned }: QueryCursor, reverse: boolean): QueryCursor {
  const term = termOfPosition(edge);
  const start = reverse ? joined(term, [0xff]) : term;
  return { edge: term.length < TERM_BYTES_MAX ? edge : start, returned, cutEdge: edge };
}

function checksumOf(body: Uint8Array, { clusterId, names, terms }: CursorScope): Uint8Array {
  const query = new ByteWriter(256)
    .block(clusterId)
    .block(encodeUtf8(JSON.stringify(names)))
    .block(terms.from)
    .block(terms.to)
    .finish();
  const { high, low } = xxh64(new ByteWriter(256).block(query).raw(body).finish());
  return new ByteWriter(CHECKSUM_BYTES).uint32(high).uint32(low).finish();
}
