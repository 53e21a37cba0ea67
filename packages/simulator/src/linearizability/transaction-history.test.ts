import { expect, it } from "vitest";
import { type TransactionCall, type Values, whyNotSerializable } from "./transaction-history.ts";

function call(startMs: number, endMs: number, reads: Values, writes: Values = {}): TransactionCall {
  return { client: "c", startMs, endMs, reads, writes };
}

const FIRST = call(0, 1, {}, { a: "a0", b: "b0" });
const BOTH = { a: "a1", b: "b1" };

/** Each history is wrong with its first ending, and right with its second one. */
it.each<[string, TransactionCall[], TransactionCall[], TransactionCall[]]>([
  [
    "half of a transaction",
    [call(2, 9, {}, BOTH)],
    [call(2, 9, { a: "a1", b: "b0" })],
    [call(2, 9, { a: "a1" }), call(2, 9, { b: "b0" })],
  ],
  [
    "an effect after the keys could not tell",
    [{ ...call(2, Infinity, {}, BOTH), overMs: 3 }],
    [call(4, 5, { a: "a0" }), call(6, 7, { a: "a1" })],
    [call(4, 5, { a: "a0" }), call(6, 7, { a: "a0" })],
  ],
  [
    "write skew",
    [call(2, 9, { a: "a0", b: "b0" }, { a: "a1" })],
    [call(2, 9, { a: "a0", b: "b0" }, { b: "b1" })],
    [call(2, 9, { b: "b0" }, { b: "b1" })],
  ],
  [
    "a lost update",
    [call(2, 9, { a: "a0" }, { a: "a1" })],
    [call(2, 9, { a: "a0" }, { a: "a2" })],
    [call(2, 9, { a: "a1" }, { a: "a2" })],
  ],
  ["a stale read", [call(2, 3, {}, BOTH)], [call(4, 5, { b: "b0" })], [call(3, 5, { b: "b0" })]],
  [
    "a commit in doubt that shows in one key, and later not in the other",
    [call(2, Infinity, {}, BOTH), call(5, 6, { a: "a1" })],
    [call(7, 8, { b: "b0" })],
    [call(3, 4, { b: "b0" })],
  ],
  [
    "a commit that counts twice",
    [call(2, Infinity, {}, BOTH), call(3, 4, { b: "b1" }, { b: "b2" })],
    [call(5, 6, { b: "b1" })],
    [call(5, 6, { b: "b2" })],
  ],
  [
    "a value of a refused commit",
    [call(4, 5, { a: "a1" })],
    [],
    [call(2, Infinity, { b: "b0" }, BOTH)],
  ],
  [
    "a mismatch without a cause",
    [{ ...call(4, 5, { a: "a0" }), isMismatch: true }],
    [call(6, Infinity, {}, BOTH)],
    [call(2, Infinity, {}, BOTH)],
  ],
])("finds %s", (_, calls, wrong, right) => {
  expect(whyNotSerializable([FIRST, ...calls, ...wrong])).toContain("explains every answer");
  expect(whyNotSerializable([FIRST, ...calls, ...right])).toBeUndefined();
});
