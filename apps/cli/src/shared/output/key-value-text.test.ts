import { encodeUtf8 } from "@coterie/core";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import {
  contextBytesFromText,
  contextBytesToText,
  encodeValue,
  valueToJson,
  valueToText,
} from "./key-value-text.ts";

const shown = (bytes: Uint8Array, asJson = false): unknown =>
  JSON.parse(valueToJson(encodeValue(bytes, asJson)));

test("text is stored as text and shown as a string", async () => {
  await fc.assert(
    fc.property(fc.string({ unit: "grapheme" }), (text) => {
      expect(shown(encodeUtf8(text))).toBe(text);
    }),
    { numRuns: 200 },
  );
});

test("JSON is stored as it is written and shown as what it means", async () => {
  await fc.assert(
    fc.property(fc.json(), (text) => {
      expect(shown(encodeUtf8(text), true)).toEqual(JSON.parse(text));
    }),
    { numRuns: 200 },
  );
});

test("JSON is shown in one line with the digits that it is stored with", () => {
  for (const text of ["9007199254740993", "1e400", "-0", '{ "x": 1.0, "x": 2 }']) {
    expect(valueToJson(encodeValue(encodeUtf8(text), true))).toBe(text);
  }
  expect(valueToJson(encodeValue(encodeUtf8('{\r\n "a": "\\n"\n}\n'), true))).toBe(
    '{  "a": "\\n" }',
  );
});

test("bytes that are no text are stored as bytes, and come back whole from base64", async () => {
  await fc.assert(
    fc.property(fc.uint8Array(), (random) => {
      const bytes = Uint8Array.from([0xff, ...random]);
      expect(encodeValue(bytes, false).encoding).toBe("bytes");
      const { base64 } = shown(bytes) as { base64: string };
      expect(Uint8Array.from(Buffer.from(base64, "base64"))).toEqual(bytes);
    }),
    { numRuns: 200 },
  );
});

test("with --json-value, a value that is not JSON is refused", () => {
  expect(() => encodeValue(encodeUtf8("{"), true)).toThrow(/not JSON/);
  expect(() => encodeValue(Uint8Array.of(0xff), true)).toThrow(/not UTF-8/);
});

test("a value that another client wrongly stored as JSON is shown as text", () => {
  expect(valueToJson({ bytes: encodeUtf8("{"), encoding: "json" })).toBe('"{"');
});

test("people see bytes as what they are", () => {
  expect(valueToText({ bytes: Uint8Array.of(255, 0), encoding: "bytes" })).toBe(
    "2 bytes, base64 /wA=",
  );
  const photo = valueToText({ bytes: new Uint8Array(1_000_000), encoding: "bytes" });
  expect(photo).toMatch(/^1000000 bytes, base64 A{256}…$/);
});

test("a value cannot forge a line or colour the terminal", () => {
  const bytes = encodeUtf8("one\n[2] two\u001b[31m");
  expect(valueToText({ bytes, encoding: "utf8" })).toBe("one\\n[2] two\\u001b[31m");
});

test("a context survives being copied as text, and what cannot be one is refused", async () => {
  await fc.assert(
    fc.property(fc.uint8Array(), (context) => {
      expect(contextBytesFromText(contextBytesToText(context))).toEqual(Uint8Array.from(context));
    }),
    { numRuns: 200 },
  );
  expect(() => contextBytesFromText("a b")).toThrow(/not a context/);
});
