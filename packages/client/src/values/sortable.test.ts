import { compareBytes, encodeUtf8 } from "@coterie/core";
import { expect, test } from "vitest";
import { sortable } from "./sortable.ts";

const NUMBERS = [
  -(10n ** 38n),
  -(10n ** 20n),
  1n - 10n ** 20n,
  -(2n ** 64n),
  -1e15,
  -10,
  -9.5,
  -9,
  -1.25,
  -1.2,
  -1,
  -0.1,
  -5e-324,
  0,
  5e-324,
  1e-7,
  0.3,
  0.1 + 0.2,
  1,
  1.2,
  1.25,
  9,
  10,
  new Date(11),
  2 ** 53,
  2n ** 53n + 1n,
  10n ** 20n - 1n,
  10n ** 20n,
  10n ** 38n,
];
const TEXTS = [
  "",
  "\0",
  "\n",
  " ",
  "+",
  ",",
  ",20",
  "-",
  "a",
  "a b",
  "a+",
  "a-",
  "ab",
  "é",
  "\uffff",
  "😀",
];

test.each([
  [NUMBERS, TEXTS],
  [TEXTS, NUMBERS],
  [TEXTS, TEXTS],
])("keys sort by their first part, then by the second (%#)", (firsts, seconds) => {
  const keys = firsts.flatMap((first) => [
    sortable(first),
    ...seconds.map((second) => sortable(first, second)),
  ]);
  expect([...new Set(keys)].sort((a, b) => compareBytes(encodeUtf8(a), encodeUtf8(b)))).toEqual(
    keys,
  );
  for (const first of firsts) {
    expect(keys.filter((key) => key.startsWith(sortable(first)))).toHaveLength(1 + seconds.length);
  }
});

test("the format of stored keys stays the same", () => {
  expect(sortable(42, "a b", -1.5, -0)).toBe(
    "00000000000000000042+a,20b+-99999999999999999998.5+00000000000000000000+",
  );
});

test.each([Number.NaN, 1e20, -1e20, new Date("never"), undefined, null, true])(
  "%s is refused",
  (part) => {
    expect(() => sortable(part as number)).toThrow("sortable takes texts, dates and numbers");
  },
);
