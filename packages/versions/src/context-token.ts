import { ByteReader, ByteWriter, CodecError, type Token, xxh64 } from "@coterie/core";
import { IntervalClock } from "@coterie/vector-clock";
import { FOLLOWS_MAX, readFollows, writeFollows } from "./follows.ts";
import {
  decodeTimestamp,
  encodeTimestamp,
  type HlcTimestamp,
  laterTimestamp,
} from "./hlc-timestamp.ts";
import { joinSeen, type Seen } from "./seen.ts";

/** What a context token holds. A client gets one with every answer, and sends it with its next put. */
export interface CausalContext extends Seen {
  /** The highest timestamp that the client has seen. A `lww` put gets a higher one. */
  readonly timestamp: HlcTimestamp;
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
const TIMESTAMP_OFFSET = 9;
const TIMESTAMP_BYTES = 8;

/**
 * Encodes a context as opaque bytes for clients: format, token of the key, timestamp, clock, followed operations, and
 * the XXH64 of everything before. Every format begins with its number and ends with this checksum. So a damaged token
 * can be told from one of a newer format. The checksum finds damage, not forgery. A clock that is already encoded is
 * copied.
 */
export function encodeContextToken(
  {
    context,
    timestamp,
    follows,
  }: Omit<CausalContext, "context"> & { readonly context: IntervalClock | Uint8Array },
  token: Token,
): Uint8Array {
  const isEncoded = context instanceof Uint8Array;
  const clockBytes = isEncoded ? context.length : 24 * context.entries.length;
  const writer = new ByteWriter(32 + clockBytes + 16 * follows.length);
  writer.uint8(FORMAT).uint32(token.high).uint32(token.low);
  encodeTimestamp(writer, timestamp);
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
    const timestamp = decodeTimestamp(reader);
    const from = reader.offset;
    const context = IntervalClock.decode(reader);
    const encoded = body.subarray(from, reader.offset);
    const follows = readFollows(reader);
    reader.end();
    return { type: "context", context, encoded, timestamp, follows };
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
  const timestamp = laterTimestamp(one.timestamp, other.timestamp);
  return encodeContextToken({ context, timestamp, follows }, one.token);
}

/** Whether the timestamp of token `a` is later than that of `b`. Both must be tokens of this format. */
export function hasLaterTimestamp(a: Uint8Array, b: Uint8Array): boolean {
  if (a[0] !== FORMAT || b[0] !== FORMAT) return false;
  // The bytes of timestamps sort as the timestamps do. A view of a short array would move it out of V8's heap.
  for (let at = TIMESTAMP_OFFSET; at < TIMESTAMP_OFFSET + TIMESTAMP_BYTES; at++)
    if (a[at] !== b[at]) return a[at]! > b[at]!;
  return false;
}

/** Writes only the timestamp and the clock, for a list of contexts that has its own checksum. */
export function writeBareContext(writer: ByteWriter, { timestamp, context }: CausalContext): void {
  encodeTimestamp(writer, timestamp);
  context.encode(writer);
}

/** Makes a context token of what `writeBareContext` wrote. Throws `CodecError` for other bytes. */
export function readBareContext(reader: ByteReader, token: Token): Uint8Array {
  const timestamp = decodeTimestamp(reader);
  return encodeContextToken(
    { timestamp, context: IntervalClock.decode(reader), follows: [] },
    token,
  );
}
