import { expect, test } from "vitest";
import { nameOf, textOf } from "./stored-text.ts";

test("JSON is indented, and keeps its digits, its order and its strings", () => {
  const bytes = Buffer.from('{"b": [12345678901234567890,{}],"1":"a, \\"{ "}');
  expect(textOf({ bytes, encoding: "json" }).text).toBe(
    '{\n  "b": [\n    12345678901234567890,\n    {}\n  ],\n  "1": "a, \\"{ "\n}',
  );
});

test("a value that is not what its encoding says is shown as what it is", () => {
  expect(textOf({ bytes: Buffer.from("} a"), encoding: "json" })).toMatchObject({
    format: "text",
    text: "} a",
  });
  expect(textOf({ bytes: Uint8Array.of(255, 65), encoding: "utf8" }).text).toMatch(/^ff 41 +\.A$/);
});

test("a long text is cut between two characters", () => {
  expect(textOf({ bytes: Buffer.from("€".repeat(9_000)), encoding: "utf8" })).toMatchObject({
    text: "€".repeat(5_461),
    isCut: true,
  });
});

test("characters that would reverse a key are spelled out", () => {
  expect(nameOf(Buffer.from("a\u202eb")).text).toBe("a\\u202eb");
});

test("the beginning of a value is text although it ends within a character", () => {
  const bytes = Buffer.from('["€€"]').subarray(0, 6);
  expect(textOf({ bytes, encoding: "json" }, 10)).toEqual({
    format: "JSON",
    text: '[\n  "€',
    isCut: true,
  });
});
