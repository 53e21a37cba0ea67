import { ByteReader, ByteWriter, CodecError, compareBytes } from "@coterie/core";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import {
  compareTimestamps,
  decodeTimestamp,
  encodeTimestamp,
  type HlcTimestamp,
  laterTimestamp,
  ZERO_TIMESTAMP,
} from "./hlc-timestamp.ts";

const timestamp: fc.Arbitrary<HlcTimestamp> = fc.record({
  wallMs: fc.oneof(fc.nat(3), fc.integer({ min: 0, max: 2 ** 48 - 1 })),
  logical: fc.oneof(fc.nat(3), fc.nat(0xffff)),
});

function encoded(some: HlcTimestamp): Uint8Array {
  const writer = new ByteWriter();
  encodeTimestamp(writer, some);
  return writer.finish();
}

test("a timestamp is 8 bytes and read back", async () => {
  await fc.assert(
    fc.property(timestamp, (some) => {
      expect(encoded(some).length).toBe(8);
      expect(decodeTimestamp(new ByteReader(encoded(some)))).toEqual(some);
    }),
  );
});

test("any 8 bytes are a timestamp with these bytes, and fewer are a CodecError", async () => {
  await fc.assert(
    fc.property(fc.uint8Array({ minLength: 8, maxLength: 8 }), (bytes) => {
      expect(encoded(decodeTimestamp(new ByteReader(bytes)))).toEqual(bytes);
      expect(() => decodeTimestamp(new ByteReader(bytes.subarray(1)))).toThrow(CodecError);
    }),
  );
});

test("timestamps are ordered by milliseconds, then by the logical part, and their bytes likewise", async () => {
  await fc.assert(
    fc.property(timestamp, timestamp, (a, b) => {
      const order = a.wallMs === b.wallMs ? a.logical - b.logical : a.wallMs - b.wallMs;
      expect(Math.sign(compareTimestamps(a, b))).toBe(Math.sign(order));
      expect(Math.sign(compareBytes(encoded(a), encoded(b)))).toBe(Math.sign(order));
      expect(compareTimestamps(laterTimestamp(a, b), a)).toBeGreaterThanOrEqual(0);
      expect(compareTimestamps(laterTimestamp(a, b), b)).toBeGreaterThanOrEqual(0);
      expect([a, b]).toContain(laterTimestamp(a, b));
      expect(compareTimestamps(a, ZERO_TIMESTAMP)).toBeGreaterThanOrEqual(0);
    }),
  );
});

test("a timestamp that does not fit its 8 bytes is a bug", () => {
  for (const wrong of [
    { wallMs: 2 ** 48, logical: 0 },
    { wallMs: -1, logical: 0 },
    { wallMs: 1.5, logical: 0 },
    { wallMs: 1, logical: 0x1_0000 },
  ]) {
    expect(() => encoded(wrong)).toThrow("a timestamp is");
  }
});
