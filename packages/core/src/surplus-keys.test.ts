import { expect, it } from "vitest";
import { surplusKeys } from "./surplus-keys.ts";

function mapOf(size: number): Map<number, string> {
  return new Map(Array.from({ length: size }, (_, key) => [key, ""]));
}

it("names no key until the map has a sixteenth too many, and then all of the oldest", () => {
  expect(surplusKeys(mapOf(34), 32)).toEqual([]);
  expect(surplusKeys(mapOf(35), 32)).toEqual([0, 1, 2]);
});

it("keeps a small map at its exact size", () => {
  expect(surplusKeys(mapOf(3), 3)).toEqual([]);
  expect(surplusKeys(mapOf(4), 3)).toEqual([0]);
});
