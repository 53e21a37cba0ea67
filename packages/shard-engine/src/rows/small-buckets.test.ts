import { expect, test } from "vitest";
import { SmallBuckets } from "./small-buckets.ts";

test("among many small buckets, the oldest are forgotten as a whole", () => {
  const small = new SmallBuckets();
  for (let id = 0; id < 30; id++) {
    small.begin(String(id));
    for (let row = 0; row < 200; row++) small.add(String(id), Uint8Array.of(row % 100));
  }
  const sizes = Array.from({ length: 30 }, (_, id) => small.rowsOf(String(id))?.length);
  expect(sizes).toEqual([...Array(10).fill(undefined), ...Array(20).fill(100)]);
});
