import { ByteReader, ByteWriter, CodecError, type Token, xxh64 } from "@coterie/core";
import { IntervalClock } from "@coterie/vector-clock";
import { FOLLOWS_MAX, readFollows, writeFollows } from "./follows.ts";
import { decodeStamp, encodeStamp, type HlcStamp, laterStamp } from "./hlc-stamp.ts";
import { joinSeen, type Seen } from "./seen.ts";

/** What a context token holds. A client gets one with every answer, and sends it with its next put. */
export interface CausalContext extends Seen {
  /** The highest stamp that the client has seen. A `lww` put gets a higher one. */
  readonly stamp: HlcStamp;
}

/** `reason` is a sentence for the sender of the token. */
export type DecodedContext =
  | ({
      readonly type: "context";
      /** The clock as a view of the token. It is canonical, so it need not be encoded again. */
      readonly encoded: Uint8Array;
    } & CausalContext)
  | { readonly type: "invalid"; readonly reason: string };

const FORMAT = 1;
const CHECKSUM_BYTES = 8;
/** After the format and the token of the key. */
const STAMP_OFFSET = 9;
const STAMP_BYTES = 8;

/**
 * Encodes a context as opaque bytes for clients: format, token of the key, stamp, clock, followed operations, and the
 * XXH64 of everything before. Every format begins with its number and ends with this checksum. So a damaged token can
 * be told from one of a newer format. The checksum finds damage, not forgery. A clock that is already encoded is
 * copied.
 */
export function encodeContextToken(
  {
    context,
    stamp,
    follows,
  }: Omit<CausalContext, "context"> & { readonly context: IntervalClock | Uint8Array },
  token: Token,
): Uint8Array {
  const isEncoded = context instanceof Uint8Array;
  const clockBytes = isEncoded ? context.length : 24 * context.entries.length;
  const writer = new ByteWriter(32 + clockBytes + 16 * follows.length);
  writer.uint8(FORMAT).uint32(token.high).uint32(token.low);
  encodeStamp(writer, stamp);
  if (isEncoded) writer.raw(context);
  else context.encode(writer);
  writeFollows(writer, follows);
  const checksum = xxh64(writer.finish());
  return writer.uint32(checksum.high).uint32(checksum.low).finish();
}

/** Reads a client's token for the key that `token` belongs to. Never throws. */
export function decodeContextToken(bytes: Uint8Array, token: Token): DecodedContext {
  const length = bytes.length - CHECKSUM_BYTES;
  if (length < 1) {
    return invalid(`The context is cut short: ${bytes.length} bytes cannot be one.`);
  }
  const body = bytes.subarray(0, length);
  const checksum = xxh64(body);
  const tail = new ByteReader(bytes.subarray(length));
  if (tail.uint32() !== checksum.high || tail.uint32() !== checksum.low) {
    return invalid("The context is damaged or cut short: its checksum does not match.");
  }
  const reader = new ByteReader(body);
  const format = reader.uint8();
  if (format !== FORMAT) {
    return {
      type: "invalid",
      reason: `The context has format ${format}, which this node does not know (it reads ${FORMAT}): a node of another version made it. Read the key again through this node, or upgrade it.`,
    };
  }
  try {
    if (reader.uint32() !== token.high || reader.uint32() !== token.low) {
      return invalid("The context belongs to another key or bucket.");
    }
    const stamp = decodeStamp(reader);
    const from = reader.offset;
    const context = IntervalClock.decode(reader);
    const encoded = body.subarray(from, reader.offset);
    const follows = readFollows(reader);
    reader.end();
    return { type: "context", context, encoded, stamp, follows };
  } catch (error) {
    if (!(error instanceof CodecError)) throw error;
    return invalid(`The context is malformed, or a newer release made it: ${error.message}.`);
  }
}

/** Reads a token of any key. Undefined if the bytes are no token of this format. */
export function readContextToken(
  bytes: Uint8Array,
): (CausalContext & { token: Token }) | undefined {
  const reader = new ByteReader(bytes);
  if (bytes.length < 9 || reader.uint8() !== FORMAT) return undefined;
  const token: Token = { high: reader.uint32(), low: reader.uint32() };
  const decoded = decodeContextToken(bytes, token);
  return decoded.type === "invalid" ? undefined : { token, ...decoded };
}

/**
 * Adds `operationId` to the operations that a token follows. A client does this if it has sent the operation more than
 * once, because the coordinator knows only its own attempt. Bytes that are no token of this format stay as they are.
 */
export function followInContextToken(bytes: Uint8Array, operationId: string): Uint8Array {
  const read = readContextToken(bytes);
  if (read === undefined || read.follows.includes(operationId)) return bytes;
  const follows = [operationId, ...read.follows].slice(0, FOLLOWS_MAX);
  return encodeContextToken({ ...read, follows }, read.token);
}

function invalid(what: string): DecodedContext {
  const advice = "Send the bytes that a get or put of this key returned, unchanged, or none.";
  return { type: "invalid", reason: `${what} ${advice}` };
}

/**
 * The token of a client that has seen what both tokens have seen of one key. Where one is no token of this format, the
 * other counts alone.
 */
export function joinContextTokens(a: Uint8Array, b: Uint8Array): Uint8Array {
  const one = readContextToken(a);
  if (one === undefined) return b;
  const other = readContextToken(b);
  if (other === undefined) return a;
  const { context, follows } = joinSeen(other, one);
  const stamp = laterStamp(one.stamp, other.stamp);
  return encodeContextToken({ context, stamp, follows }, one.token);
}

/** Whether the stamp of token `a` is later than that of `b`. Both must be tokens of this format. */
export function hasLaterStamp(a: Uint8Array, b: Uint8Array): boolean {
  if (a[0] !== FORMAT || b[0] !== FORMAT) return false;
  // The bytes of stamps sort as the stamps do. A view of a short array would move it out of V8's heap.
  for (let at = STAMP_OFFSET; at < STAMP_OFFSET + STAMP_BYTES; at++)
    if (a[at] !== b[at]) return a[at]! > b[at]!;
  return false;
}

/** Writes only the stamp and the clock, for a list of contexts that has its own checksum. */
export function writeBareContext(writer: ByteWriter, { stamp, context }: CausalContext): void {
  encodeStamp(writer, stamp);
  context.encode(writer);
}

/** Makes a context token of what `writeBareContext` wrote. Throws `CodecError` for other bytes. */
export function readBareContext(reader: ByteReader, token: Token): Uint8Array {
  const stamp = decodeStamp(reader);
  return encodeContextToken({ stamp, context: IntervalClock.decode(reader), follows: [] }, token);
}
