import { sortable } from "@coterie/client";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { sortablePart } from "./key-types.ts";

const SEEDED = { seed: 1, numRuns: 500 };

test("the keys of all numbers that DynamoDB can have sort by value", async () => {
  const digits = fc.oneof(fc.bigInt(-(10n ** 38n), 10n ** 38n), fc.bigInt(-11n, 11n));
  const exponent = fc.oneof(
    fc.integer({ min: -168, max: 88 }),
    fc.constantFrom(-18, -1, 0, 19, 20),
  );
  const number = fc.tuple(digits, exponent).map(([whole, shift]) => ({
    key: sortablePart(`${whole}E${shift}`, "number")!,
    value: whole * 10n ** BigInt(shift + 168),
  }));
  const isInOrder = fc.property(fc.array(number), (all) =>
    all.every((a) => all.every((b) => a.key < b.key === a.value < b.value)),
  );
  await fc.assert(isInOrder, SEEDED);
});

test("a program makes the same key with sortable", async () => {
  const number = fc.oneof(fc.double({ min: -(2 ** 53), max: 2 ** 53, noNaN: true }), fc.bigInt());
  await fc.assert(
    fc.property(number, (n) => sortablePart(String(n), "number") === sortable(n)),
    SEEDED,
  );
});

test("the format of long numbers stays the same", () => {
  expect(["1e20", "-1e20"].map((text) => sortablePart(text, "number"))).toEqual([
    ":021100000000000000000000+",
    "--978900000000000000000000+",
  ]);
});

test.each(["12,5", "-", ".", "0x10", "1e999", "1e99999999"])("%s gives no key", (text) => {
  expect(sortablePart(text, "number")).toBeUndefined();
});
