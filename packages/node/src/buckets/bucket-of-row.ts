import { CodecError, type RowKey } from "@coterie/core";
import type { Bucket } from "@coterie/quorum";
import { parseRowKey } from "@coterie/shard-engine";
import type { Buckets } from "./buckets.ts";

/**
 * The name of the bucket in a row key that another node has sent. Undefined if the key is malformed, because a bit of
 * it has flipped on that node's disk.
 */
export function bucketNameOf(row: RowKey): string | undefined {
  try {
    return parseRowKey(row).bucket;
  } catch (error) {
    if (error instanceof CodecError) return undefined;
    throw error;
  }
}

/** The bucket of a row. Undefined if this node does not know it yet, or if the key is malformed. */
export function bucketOfRow(buckets: Pick<Buckets, "get">, row: RowKey): Bucket | undefined {
  const name = bucketNameOf(row);
  return name === undefined ? undefined : buckets.get(name);
}
