import * as fc from "fast-check";
import { expect, test } from "vitest";
import { MemoryStore } from "../store/memory-store.ts";
import { StorageError } from "../store/ordered-store.ts";
import { decodeMeta, encodeMeta, listMeta, putMeta } from "./meta-space.ts";

test("a meta value gives back what was stored, and any flipped bit in it is found", async () => {
  await fc.assert(
    fc.property(fc.uint8Array({ maxLength: 300 }), fc.nat(), (bytes, bit) => {
      const sealed = encodeMeta(bytes);
      expect(decodeMeta(sealed)).toEqual(bytes);
      const at = bit % sealed.length;
      expect(decodeMeta(sealed.with(at, sealed[at]! ^ (1 << (bit % 8))))).toBeUndefined();
    }),
    { numRuns: 100 },
  );
});

test("all entries are listed, however many there are", () => {
  const store = new MemoryStore();
  const transaction = store.begin();
  for (let i = 0; i < 20_001; i++) putMeta(transaction, `bucket/${i}`, Uint8Array.of(1));
  putMeta(transaction, "bucket0", Uint8Array.of(2));
  const keys = listMeta(transaction, "bucket/").map(({ key }) => key);
  expect(new Set(keys).size).toBe(20_001);
  expect(keys).toHaveLength(20_001);
});

test("a key with a damaged byte is a damaged store, not a bug", () => {
  const store = new MemoryStore();
  const transaction = store.begin();
  transaction.put("meta", Uint8Array.of(0x61, 0xe9), encodeMeta(Uint8Array.of(1)));
  expect(() => listMeta(transaction, "")).toThrow(StorageError);
});
