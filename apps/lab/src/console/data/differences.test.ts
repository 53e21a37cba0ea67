import { expect, test } from "vitest";
import { differences } from "./differences.ts";

const marked = (...texts: string[]): string[][] =>
  differences(texts.map((text) => ({ text, format: "JSON" }))).map((runs) =>
    runs.filter(({ differs }) => differs).map(({ text }) => text.trim()),
  );

test("the same lines in other places are marked", () => {
  const value = (a: number, b: number): string =>
    JSON.stringify({ a: { n: a }, b: { n: b } }, undefined, 2);
  expect(marked(value(1, 2), value(2, 1))).toEqual([
    ['"n": 1', '"n": 2'],
    ['"n": 2', '"n": 1'],
  ]);
});

test("a line is marked in all texts that have it if one text lacks it", () => {
  expect(marked("a,\nb,\nc", "a,\nb", "a,\nc,\nc")).toEqual([["b,\nc"], ["b"], ["c,\nc"]]);
});

test("a single text has no marks", () => {
  expect(marked("a\nb")).toEqual([[]]);
});

test("texts with too many changes are marked as a whole", () => {
  const texts = ["a\n".repeat(600), "b\n".repeat(600)];
  expect(marked(...texts)).toEqual(texts.map((text) => [text.trim()]));
});
