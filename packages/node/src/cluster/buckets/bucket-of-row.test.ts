import type { Bucket } from "@coterie/quorum";
import { rowKey } from "@coterie/shard-engine";
import { expect, test } from "vitest";
import { bucketOfRow } from "./bucket-of-row.ts";

const carts = { name: "carts", n: 3 } as Bucket;
const buckets = { get: (name: string) => (name === carts.name ? carts : undefined) };

test("a key in which a bit has flipped belongs to no bucket, like one of a bucket that nobody knows", () => {
  const row = rowKey("carts", Uint8Array.of(1));
  expect(bucketOfRow(buckets, row)).toBe(carts);
  expect(bucketOfRow(buckets, rowKey("others", Uint8Array.of(1)))).toBeUndefined();
  for (const [at, byte] of row.entries()) {
    expect(bucketOfRow(buckets, row.with(at, byte ^ 4))).toBeUndefined();
  }
});
