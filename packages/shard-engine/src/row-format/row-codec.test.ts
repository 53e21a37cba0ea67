import * as fc from "fast-check";
import { expect, test } from "vitest";
import { ROW } from "../../test/fixture.ts";
import { decodeRow, encodeRow } from "./row-codec.ts";

const ACTOR = "0123456789abcdef";
const versions = fc.uint8Array({ maxLength: 300 });
const counters = fc.maxSafeNat().map((counter) => Math.max(0, counter - 1));

test("a row gives back what was stored, and its own dot only when there is one", async () => {
  await fc.assert(
    fc.property(counters, versions, (counter, bytes) => {
      const ownDot = counter === 0 ? undefined : { actor: ACTOR, counter };
      const value = encodeRow(ROW, 3, ownDot, bytes).slice();
      expect(decodeRow(ROW, value)).toEqual({ n: 3, ownDot, versions: bytes });
    }),
    { numRuns: 200 },
  );
});

test("any flipped bit, any missing byte and another row's key are found", async () => {
  await fc.assert(
    fc.property(counters, versions, fc.nat(), (counter, bytes, bit) => {
      const value = encodeRow(ROW, 3, { actor: ACTOR, counter: counter + 1 }, bytes).slice();
      const at = bit % value.length;
      expect(decodeRow(ROW, value.with(at, value[at]! ^ (1 << (bit % 8))))).toBeUndefined();
      expect(decodeRow(ROW, value.subarray(0, at))).toBeUndefined();
      expect(decodeRow(ROW.with(bit % 8, ROW[bit % 8]! ^ 1), value)).toBeUndefined();
    }),
    { numRuns: 200 },
  );
});

test("a row larger than any before it is stored whole", () => {
  for (const length of [10_000, 1, 100_000]) {
    const bytes = new Uint8Array(length).fill(length % 251);
    expect(decodeRow(ROW, encodeRow(ROW, 3, undefined, bytes))!.versions).toEqual(bytes);
  }
});
