import { CodecError, compareBytes, toHex } from "@coterie/core";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { decodeFoundRow, encodeRow } from "./row-codec.ts";
import {
  encodeRowKey,
  parseRowKey,
  partitionOfRow,
  partitionRange,
  shardOfRow,
  tokenOf,
} from "./row-key.ts";

const bucket = fc.stringMatching(/^[A-Za-z0-9._-]{1,64}$/);
const key = fc.uint8Array({ minLength: 1, maxLength: 80 });

describe("a row key", () => {
  test("gives back its bucket and key", async () => {
    await fc.assert(
      fc.property(bucket, key, (name, bytes) => {
        expect(parseRowKey(encodeRowKey(name, bytes))).toEqual({ bucket: name, key: bytes });
      }),
      { numRuns: 200 },
    );
  });

  test("begins with its token, which bucket and key alone decide", () => {
    const rowKey = encodeRowKey("carts", Uint8Array.of(1, 2, 3));
    expect(tokenOf(rowKey)).toEqual(tokenOf(encodeRowKey("carts", Uint8Array.of(1, 2, 3))));
    expect(toHex(rowKey.subarray(8))).toBe("056361727473010203");
  });

  test("is different for every pair of bucket and key", () => {
    const ab = encodeRowKey(
      "a",
      Uint8Array.from("b", (c) => c.charCodeAt(0)),
    );
    const a = encodeRowKey("ab", Uint8Array.of(1));
    expect(toHex(ab)).not.toBe(toHex(a));
  });

  test("lies in the range of its partition and of no other", async () => {
    await fc.assert(
      fc.property(bucket, key, fc.constantFrom(1, 2, 16, 1024, 65_536), (name, bytes, q) => {
        const rowKey = encodeRowKey(name, bytes);
        const partition = partitionOfRow(rowKey, q);
        const { from, to } = partitionRange(partition, q);
        expect(compareBytes(from, rowKey)).toBeLessThanOrEqual(0);
        expect(to === undefined ? -1 : compareBytes(rowKey, to)).toBeLessThan(0);
        expect(shardOfRow(rowKey, q, 3)).toBe(partition % 3);
      }),
      { numRuns: 200 },
    );
  });

  test("the ranges of the partitions follow one another without a gap", () => {
    for (const q of [1, 2, 64, 65_536]) {
      for (let partition = 0; partition < Math.min(q, 100); partition++) {
        const next = partition + 1 === q ? undefined : partitionRange(partition + 1, q).from;
        expect(partitionRange(partition, q).to).toEqual(next);
      }
    }
  });

  test("from outside is refused unless every byte is right", () => {
    const rowKey = encodeRowKey("carts", Uint8Array.of(1, 2, 3));
    const bad = [
      new Uint8Array(),
      rowKey.subarray(0, 8),
      rowKey.subarray(0, rowKey.length - 3),
      rowKey.subarray(0, rowKey.length - 1),
      rowKey.with(0, rowKey[0]! ^ 1),
      rowKey.with(8, 0),
      rowKey.with(8, 200),
      rowKey.with(9, 0x20),
      new Uint8Array(8 + 1 + 5 + 4097),
    ];
    for (const bytes of bad) expect(() => parseRowKey(bytes)).toThrow(CodecError);
  });
});

test("a text is not taken for other bytes", () => {
  expect(() => encodeRowKey("b", "alice" as never)).toThrow("Uint8Array");
});

describe("a row key with a generation or a group", () => {
  const generation = fc.option(fc.integer({ min: 1, max: 2 ** 32 - 1 }), { nil: undefined });
  const group = fc.uint8Array({ minLength: 1, maxLength: 300, size: "max" });
  const runs = { numRuns: 100, seed: 1 };

  test("gives back all its parts, and keeps its token in every generation", async () => {
    const keyGroup = fc.option(group, { nil: undefined });
    await fc.assert(
      fc.property(fc.record({ bucket, key, generation, keyGroup }), (name) => {
        const rowKey = encodeRowKey(name.bucket, name.key, name.generation, name.keyGroup);
        expect(parseRowKey(rowKey)).toEqual(name);
        expect(tokenOf(rowKey)).toEqual(
          tokenOf(encodeRowKey(name.bucket, name.key, 0, name.keyGroup)),
        );
      }),
      runs,
    );
  });

  test("sorts within its group as its key does", async () => {
    await fc.assert(
      fc.property(generation, group, key, key, (number, keyGroup, a, b) => {
        const rowOf = (bytes: Uint8Array) => encodeRowKey("chat", bytes, number, keyGroup);
        expect(Math.sign(compareBytes(rowOf(a), rowOf(b)))).toBe(Math.sign(compareBytes(a, b)));
      }),
      runs,
    );
  });

  test.each([
    encodeRowKey("chat", Uint8Array.of(1, 2), 2),
    encodeRowKey("chat", Uint8Array.of(1, 2), 0, Uint8Array.of(7)),
  ])("does not pass for another after any bit has flipped (%#)", (rowKey) => {
    const value = encodeRow(rowKey, 3, undefined, Uint8Array.of(9));
    expect(decodeFoundRow(rowKey, value)).toBeDefined();
    for (let bit = 0; bit < 8 * rowKey.length; bit++) {
      const damaged = rowKey.slice();
      damaged[bit >> 3]! ^= 1 << (bit & 7);
      expect(decodeFoundRow(damaged, value)).toBeUndefined();
    }
  });
});
