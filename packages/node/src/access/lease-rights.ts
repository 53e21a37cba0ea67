// All teams keep their locks, elections and consumers in the same two buckets. So permissions there go by key.
import { decodeUtf8 } from "@coterie/core";
import { BucketMode, type User, type Bucket as WireBucket } from "@coterie/wire";
import {
  CONSUMERS_GROUP,
  consumerOfLock,
  LEASE_BUCKETS,
  PLACE_SUFFIX,
  QUEUE_PREFIX,
} from "@coterie/wire/internal";
import type { RequestKey } from "../wire/request-key.ts";
import { hasRight, type Right } from "./rights.ts";

/**
 * Why the user may not use these keys of a lease bucket, as the end of a sentence. Undefined if it may. Without `keys`,
 * the request concerns all of them. With none, its answer is filtered, so a right to any of them will do.
 */
export function whyNoLeases(
  user: User,
  right: Right,
  bucket: string,
  keys: readonly RequestKey[] | undefined,
): { readonly right: Right; readonly to: string } | undefined {
  const hasBucket = hasRight(user, right, bucket);
  const lacksBucket = hasBucket ? undefined : { right, to: `bucket "${bucket}"` };
  const ofAllConsumers =
    bucket === LEASE_BUCKETS.locks && !user.admin.includes("*") && !user.read.includes("*")
      ? ({ right: "read", to: `all buckets, whose consumers are in "${bucket}"` } as const)
      : undefined;
  if (keys === undefined) return lacksBucket ?? ofAllConsumers;
  if (keys.length === 0) {
    const patterns = [...user.read, ...user.write, ...user.admin];
    const hasSome = patterns.some(
      (pattern) => pattern.startsWith(`${bucket}/`) && hasRight(user, right, pattern),
    );
    return hasSome ? undefined : lacksBucket;
  }
  for (const { key, group } of keys) {
    const groupName = group?.length ? textOf(group) : undefined;
    if (groupName !== undefined && groupName !== CONSUMERS_GROUP) {
      if (hasBucket) continue;
      return lacksBucket;
    }
    const name = leaseOf(textOf(key));
    if (!hasBucket && !hasRight(user, right, `${bucket}/${name}`))
      return { right, to: `"${bucket}/${name}", or all of bucket "${bucket}"` };
    const consumed = bucket === LEASE_BUCKETS.locks ? consumerOfLock(name)?.bucket : undefined;
    if (consumed !== undefined && !hasRight(user, "read", consumed))
      return { right: "read", to: `bucket "${consumed}", to which this consumer belongs` };
  }
  return undefined;
}

/** Whether a range of this group shows the consumers of all buckets. */
export function isConsumersGroup(bucket: string, group: Uint8Array): boolean {
  return bucket === LEASE_BUCKETS.locks && textOf(group) === CONSUMERS_GROUP;
}

/** Whether a lease bucket with this definition is the one that the SDK would create. Any other may spoil all locks. */
export function isUsualLeaseBucket({ mode, n, ttlMs, home, indexes }: WireBucket): boolean {
  return mode === BucketMode.LINEARIZABLE && n + ttlMs + indexes.length === 0 && !home;
}

/** The lock or election to which a key belongs. Its queue and the place of a consumer have keys of their own. */
function leaseOf(key: string): string {
  const name = key.startsWith(QUEUE_PREFIX) ? key.slice(QUEUE_PREFIX.length) : key;
  const lock = name.slice(0, -PLACE_SUFFIX.length);
  return name.endsWith(PLACE_SUFFIX) && consumerOfLock(lock) !== undefined ? lock : name;
}

/** A key that is no text belongs to no lock. */
function textOf(bytes: Uint8Array): string {
  try {
    return decodeUtf8(bytes);
  } catch {
    return "";
  }
}
