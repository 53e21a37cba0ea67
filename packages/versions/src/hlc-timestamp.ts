import { assert, type ByteReader, type ByteWriter } from "@coterie/core";

/**
 * A moment of hybrid logical time. `wallMs` is the time in milliseconds since the Unix epoch (48 bits).
 * `logical` (0 … 65535) orders the timestamps of one millisecond.
 */
export interface HlcTimestamp {
  readonly wallMs: number;
  readonly logical: number;
}

/** Earlier than every timestamp that a clock gives. */
export const ZERO_TIMESTAMP: HlcTimestamp = { wallMs: 0, logical: 0 };

const MAX_LOGICAL = 0xffff;
export const MAX_WALL_MS = 2 ** 48 - 1;

/** Compares two timestamps. The result is negative if `a` is earlier, zero if they are equal, else positive. */
export function compareTimestamps(a: HlcTimestamp, b: HlcTimestamp): number {
  return a.wallMs !== b.wallMs ? a.wallMs - b.wallMs : a.logical - b.logical;
}

/** The later of the two. */
export function laterTimestamp(a: HlcTimestamp, b: HlcTimestamp): HlcTimestamp {
  return compareTimestamps(a, b) >= 0 ? a : b;
}

/** The earliest timestamp that is later than this one. If the logical part is full, the milliseconds grow by one. */
export function nextTimestamp({ wallMs, logical }: HlcTimestamp): HlcTimestamp {
  return logical === MAX_LOGICAL
    ? { wallMs: wallMs + 1, logical: 0 }
    : { wallMs, logical: logical + 1 };
}

/** Appends 8 bytes that sort like the timestamps: 48 bits of milliseconds, then 16 bits of the logical part. */
export function encodeTimestamp(writer: ByteWriter, { wallMs, logical }: HlcTimestamp): void {
  assert(
    Number.isInteger(wallMs) && wallMs >= 0 && wallMs <= MAX_WALL_MS && logical <= MAX_LOGICAL,
    "a timestamp is 48 bits of whole milliseconds and 16 logical ones",
  );
  writer.uint32(Math.floor(wallMs / 0x1_0000)).uint32((wallMs % 0x1_0000) * 0x1_0000 + logical);
}

/** Reads what `encodeTimestamp` wrote. Any 8 bytes are a timestamp. Throws `CodecError` if there are fewer. */
export function decodeTimestamp(reader: ByteReader): HlcTimestamp {
  const high = reader.uint32();
  const low = reader.uint32();
  return { wallMs: high * 0x1_0000 + (low >>> 16), logical: low & 0xffff };
}
