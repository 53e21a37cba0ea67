import { expect, test } from "vitest";
import { canonical } from "./canonical.ts";

const nested = (levels: number): string => `${'{"a":'.repeat(levels)}0${"}".repeat(levels)}`;

test("values of up to 1,000 levels can be merged", () => {
  expect(canonical(JSON.parse(nested(1_000)))).toBe(nested(1_000));
  for (const levels of [1_001, 100_000])
    expect(() => canonical(JSON.parse(nested(levels)))).toThrow("more than 1000 levels");
});
