import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { CodecError } from "./byte-codec.ts";
import { decodeUtf8, encodeUtf8, isWellFormed } from "./utf8.ts";

describe("UTF-8", () => {
  test("every well-formed text comes back as it went", async () => {
    await fc.assert(
      fc.property(fc.string({ unit: "grapheme" }), (text) => {
        expect(decodeUtf8(encodeUtf8(text))).toBe(text);
      }),
      { numRuns: 200 },
    );
  });

  test("short and long texts are encoded as the platform encodes them", () => {
    for (const text of [
      "",
      "key",
      "\x7f",
      "a\x80",
      "é",
      "a\ud800",
      "a".repeat(64),
      "a".repeat(65),
    ]) {
      expect(encodeUtf8(text)).toEqual(new TextEncoder().encode(text));
    }
  });

  test("a text with half a character is told from one that comes back", () => {
    expect(["a\ud800", "\udc00", "\ude00\ud83d"].map(isWellFormed)).toEqual([false, false, false]);
    expect(["", "a\ufffd", "\ud83d\ude00"].map(isWellFormed)).toEqual([true, true, true]);
  });

  test("a byte order mark is text like any other", () => {
    expect(decodeUtf8(encodeUtf8("\uFEFFa"))).toBe("\uFEFFa");
  });

  test("bytes that are no UTF-8 are refused", () => {
    for (const bytes of [[0xff], [0xc3], [0xed, 0xa0, 0x80], [0xc0, 0xaf]]) {
      expect(() => decodeUtf8(new Uint8Array(bytes))).toThrow(CodecError);
    }
  });
});
