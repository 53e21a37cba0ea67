import { expect, test } from "vitest";
import { TransientMap } from "./transient-map.ts";

test("entries and their order outlast thousands of others that come and go", () => {
  const map = new TransientMap<number, string>();
  for (let i = 0; i < 3_000; i++) {
    map.set(i, `value ${i}`);
    if (i % 1_000 !== 0) map.delete(i);
  }
  expect(map.keys()).toEqual([0, 1_000, 2_000]);
  expect([map.size, map.get(1_000), map.get(1_001)]).toEqual([3, "value 1000", undefined]);
});
