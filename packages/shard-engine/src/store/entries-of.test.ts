import { expect, test } from "vitest";
import { entriesOf } from "./entries-of.ts";
import { MemoryStore } from "./memory-store.ts";

/** Reads `count` entries of a store whose values have this size. Returns how many it has really read. */
function readOf(count: number, valueBytes: number, stored = 1_000) {
  const transaction = new MemoryStore().begin();
  const value = new Uint8Array(valueBytes);
  for (let i = 0; i < stored; i++) {
    transaction.put("rows", Uint8Array.of(i >> 8, i & 0xff), value);
  }
  let read = 0;
  const range: typeof transaction.range = (...asked) => {
    const entries = transaction.range(...asked);
    read += entries.length;
    return entries;
  };
  const keys: number[] = [];
  for (const { key } of entriesOf({ ...transaction, range }, "rows", new Uint8Array(), undefined)) {
    if (keys.push(key[0]! * 256 + key[1]!) === count) break;
  }
  return { keys, read };
}

test("all entries of a range come in their order, whatever their size", () => {
  const all = Array.from({ length: 1_000 }, (_, i) => i);
  for (const bytes of [1, 5_000, 20_000]) expect(readOf(2_000, bytes).keys).toEqual(all);
});

test("of large entries, few more are read than the caller takes", () => {
  expect(readOf(10, 500_000, 40).read).toBeLessThan(13);
  expect(readOf(300, 10).read).toBeLessThan(520);
});
