import * as fc from "fast-check";
import { expect, test } from "vitest";
import { bytesEqual, compareBytes, fromHex, toHex } from "./bytes.ts";

test("a prefix sorts before the strings that begin with it", () => {
  expect(compareBytes(new Uint8Array([1]), new Uint8Array([1, 0]))).toBeLessThan(0);
});

test("two byte strings are equal exactly if neither sorts before the other", async () => {
  const bytes = fc.uint8Array({ maxLength: 4 });
  await fc.assert(
    fc.property(bytes, bytes, (a, b) => {
      expect(bytesEqual(a, b)).toBe(compareBytes(a, b) === 0);
    }),
  );
});

test("hexadecimal is read back", async () => {
  await fc.assert(
    fc.property(fc.uint8Array({ maxLength: 20 }), (bytes) => {
      expect(fromHex(toHex(bytes))).toEqual(bytes);
      expect(fromHex(toHex(bytes).toUpperCase())).toEqual(bytes);
    }),
  );
});

test("text that is not hexadecimal gives nothing", () => {
  expect(fromHex("abc")).toBeUndefined();
  for (const text of ["zz", "0g", "g0", "0 ", "0İ"]) expect(fromHex(text)).toBeUndefined();
});
