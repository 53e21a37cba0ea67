// From a bucket and a key to the row, and from a row back to its bucket.
import { CodecError, type RowKey } from "@coterie/core";
import type { Bucket } from "@coterie/quorum";
import { encodeRowKey, parseRowKey } from "@coterie/shard-engine";
import type { Buckets } from "./buckets.ts";

/** What the keys of a bucket's rows depend on. Ordinary and linearizable buckets both have it. */
export type BucketIdentity = Pick<Bucket, "name" | "generation">;

/** The row of a key. It has the generation, so nothing of a dropped bucket can reach a new one of the same name. */
export function rowOf(
  { name, generation }: BucketIdentity,
  key: Uint8Array,
  group?: Uint8Array,
): RowKey {
  return encodeRowKey(name, key, generation, group);
}

/** The same row in another generation. Backups have all rows in generation 0. Throws `CodecError`. */
export function rowInGeneration(rowKey: RowKey, wanted = 0): RowKey {
  const { bucket, key, generation = 0, keyGroup } = parseRowKey(rowKey);
  return generation === wanted ? rowKey : encodeRowKey(bucket, key, wanted, keyGroup);
}

/** The name of the bucket in a row key that another node has sent. Undefined if the key is malformed. */
export function bucketNameOf(rowKey: RowKey): string | undefined {
  return partsOf(rowKey)?.bucket;
}

/** The bucket of a row. Undefined if this node does not know it yet, if it was dropped, or if the key is malformed. */
export function bucketOfRow<B extends BucketIdentity>(
  buckets: { get(name: string): B | undefined },
  rowKey: RowKey,
): B | undefined {
  const parts = partsOf(rowKey);
  const bucket = parts && buckets.get(parts.bucket);
  return (bucket?.generation ?? 0) === (parts?.generation ?? 0) ? bucket : undefined;
}

/** Whether the row belongs to an ordinary bucket that was dropped. Then nobody copies it or waits for it. */
export function isDroppedRow(buckets: Pick<Buckets, "isDropped">, rowKey: RowKey): boolean {
  const parts = partsOf(rowKey);
  return parts !== undefined && buckets.isDropped(parts.bucket, parts.generation);
}

/** Undefined if the key is malformed, because a bit of it has flipped on some disk. */
function partsOf(rowKey: RowKey): ReturnType<typeof parseRowKey> | undefined {
  try {
    return parseRowKey(rowKey);
  } catch (error) {
    if (error instanceof CodecError) return undefined;
    throw error;
  }
}
