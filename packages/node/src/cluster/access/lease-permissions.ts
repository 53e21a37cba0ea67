// All teams keep their locks, elections and consumers in the same two buckets. So permissions there go by key.
import { decodeUtf8 } from "@coterie/core";
import {
  BucketMode,
  CONSUMERS_GROUP,
  consumerOfLock,
  LEASE_BUCKETS,
  POSITION_SUFFIX,
  QUEUE_PREFIX,
  type User,
  type Bucket as WireBucket,
} from "@coterie/wire";
import type { RequestKey } from "../../local/wire/request-key.ts";
import { hasPermission, type Permission } from "./permissions.ts";

/** A permission that a user lacks. `to` is the end of a sentence. */
export interface Lack {
  readonly permission: Permission;
  readonly to: string;
}

/** What a request needs of a bucket. */
export interface BucketNeed {
  readonly permission: Permission;
  readonly bucket: string;
  /**
   * Only in a lease bucket. Without `keys`, the request concerns all of them. With none, its answer is filtered, so a
   * permission to any of them will do.
   */
  readonly keys?: readonly RequestKey[];
  /** Those of `locksLikeConsumers` that belong to no consumer. */
  readonly plainLocks?: ReadonlySet<string>;
}

/** All that the user lacks to use these keys of a lease bucket. */
export function* lacksOfLeases(
  user: User,
  { permission, bucket, keys, plainLocks }: BucketNeed,
): Generator<Lack, undefined> {
  const hasBucket = hasPermission(user, permission, bucket);
  const ofBucket = { permission, to: `bucket "${bucket}"` };
  if (keys === undefined) {
    if (!hasBucket) yield ofBucket;
    if (bucket === LEASE_BUCKETS.locks && !user.admin.includes("*") && !user.read.includes("*"))
      yield { permission: "read", to: `all buckets, whose consumers are in "${bucket}"` };
    return;
  }
  if (keys.length === 0) {
    const patterns = [...user.read, ...user.write, ...user.admin];
    const hasSome = patterns.some(
      (pattern) => pattern.startsWith(`${bucket}/`) && hasPermission(user, permission, pattern),
    );
    if (!hasSome && !hasBucket) yield ofBucket;
  }
  for (const { key, group } of keys) {
    if (group?.length && textOf(group) !== CONSUMERS_GROUP) {
      if (!hasBucket) yield ofBucket;
      continue;
    }
    const name = leaseOf(textOf(key));
    if (!hasBucket && !hasPermission(user, permission, `${bucket}/${name}`))
      yield { permission, to: `"${bucket}/${name}", or all of bucket "${bucket}"` };
    if (bucket !== LEASE_BUCKETS.locks) continue;
    if (!group?.length && plainLocks?.has(lockOf(textOf(key)))) continue;
    const consumed = consumerOfLock(name)?.bucket;
    if (consumed !== undefined && !hasPermission(user, "read", consumed))
      yield { permission: "read", to: `bucket "${consumed}", to which this consumer belongs` };
  }
}

/**
 * The locks among these keys and queues whose names a consumer could have. A program may use such a name for a lock of
 * its own, so only a saved place shows that it is a consumer's.
 */
export function locksLikeConsumers({ bucket, keys = [] }: BucketNeed): Set<string> {
  const locks = bucket === LEASE_BUCKETS.locks ? keys.filter(({ group }) => !group?.length) : [];
  return new Set(locks.map(({ key }) => lockOf(textOf(key))).filter(consumerOfLock));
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
  const name = lockOf(key);
  const lock = name.slice(0, -POSITION_SUFFIX.length);
  return name.endsWith(POSITION_SUFFIX) && consumerOfLock(lock) !== undefined ? lock : name;
}

/** The name of a lock, from its own key or that of its queue. */
function lockOf(key: string): string {
  return key.startsWith(QUEUE_PREFIX) ? key.slice(QUEUE_PREFIX.length) : key;
}

/** A key that is no text belongs to no lock. */
function textOf(bytes: Uint8Array): string {
  try {
    return decodeUtf8(bytes);
  } catch {
    return "";
  }
}
