import { expect, test } from "vitest";
import { SeenKeys } from "./seen-keys.ts";

test("each key is new once in each group, also after the table has grown", () => {
  const seen = new SeenKeys();
  const keys = Array.from({ length: 10_000 }, (_, i) => ({ key: `${i >> 1}`, group: `${i & 1}` }));
  expect(keys.filter((key) => seen.has(key) || !seen.add(key))).toEqual([]);
  expect(keys.filter((key) => !seen.has(key) || seen.add(key))).toEqual([]);
});
