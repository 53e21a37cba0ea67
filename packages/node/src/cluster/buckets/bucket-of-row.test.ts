import type { Bucket } from "@coterie/quorum";
import { encodeRowKey } from "@coterie/shard-engine";
import { expect, test } from "vitest";
import { bucketOfRow } from "./bucket-of-row.ts";

const carts = { name: "carts", n: 3 } as Bucket;
const buckets = { get: (name: string) => (name === carts.name ? carts : undefined) };

test("a key in which a bit has flipped belongs to no bucket, like one of a bucket that nobody knows", () => {
  const rowKey = encodeRowKey("carts", Uint8Array.of(1));
  expect(bucketOfRow(buckets, rowKey)).toBe(carts);
  expect(bucketOfRow(buckets, encodeRowKey("others", Uint8Array.of(1)))).toBeUndefined();
  for (const [at, byte] of rowKey.entries()) {
    expect(bucketOfRow(buckets, rowKey.with(at, byte ^ 4))).toBeUndefined();
  }
});
