import { type JsonValue, toJson } from "@bufbuild/protobuf";
import { bucketIdOf, bucketIdsOf, parseRowKey } from "@coterie/shard-engine";
import { type Bucket, BucketSchema } from "@coterie/wire";
import type { SavedKey } from "../files/sorted-keys.ts";
import { type Definitions, wasAltered } from "../model/manifest.ts";
import {
  messageOfJson,
  type SavedUsers,
  usersOfJson,
  usersToJson,
} from "../model/saved-definitions.ts";
import type { ListedUsers } from "../ports/cluster.ts";

/** All that a continuous backup saves besides rows, as it is at one step of the log. It is stored as JSON. */
export interface Catalog extends SavedUsers {
  /** Each in its newest generation. A dropped one stays until a base has left out its rows. */
  readonly buckets: readonly CatalogBucket[];
  /** As in `Definitions`. */
  readonly revoked: readonly string[];
  /** Only in the compact form (`compact-step.ts`): the definitions in the cursor, each in Base64. */
  readonly cursorBuckets?: readonly string[];
  /** Only in the compact form: those of the last mark that has any. */
  readonly incompleteBuckets?: readonly string[];
}

export interface CatalogBucket {
  readonly name: string;
  readonly generation: number;
  /** Rows have no generation. Those of earlier steps than this one belong to a bucket that was dropped. */
  readonly sinceStep: number;
  /** Undefined if the bucket was dropped. */
  readonly definition?: JsonValue | undefined;
  readonly hasGroups?: true;
}

export const EMPTY_CATALOG: Catalog = { buckets: [], users: [], revoked: [] };

/** The catalog after a node has listed these buckets in this step. */
export function withBuckets(catalog: Catalog, listed: readonly Bucket[], step: number): Catalog {
  const buckets = new Map<string, CatalogBucket>();
  for (const known of catalog.buckets) buckets.set(known.name, { ...known, definition: undefined });
  for (const bucket of listed) {
    const { name, generation } = bucket;
    const known = buckets.get(name);
    const same = known?.generation === generation ? known : { name, generation, sinceStep: step };
    buckets.set(name, { ...same, definition: toJson(BucketSchema, bucket) });
  }
  return { ...catalog, buckets: [...buckets.values()] };
}

export function withUsers(catalog: Catalog, listed: ListedUsers): Catalog {
  // A change of the catalog can empty a list, but cannot remove it.
  const wholeUsers = catalog.wholeUsers && [];
  return { ...catalog, users: usersToJson(listed.users), wholeUsers, revoked: listed.revoked };
}

/** The catalog without its dropped buckets, except for those that are `kept`. */
export function withoutDropped(catalog: Catalog, kept: ReadonlySet<string> = new Set()): Catalog {
  const buckets = catalog.buckets.filter(({ name, definition }) => definition || kept.has(name));
  return { ...catalog, buckets };
}

/** The catalog after these buckets were seen with keys in groups. */
export function withGroups(catalog: Catalog, names: ReadonlySet<string>): Catalog {
  const isNew = ({ name, hasGroups }: CatalogBucket): boolean => !hasGroups && names.has(name);
  if (!catalog.buckets.some(isNew)) return catalog;
  const buckets = catalog.buckets.map((each) =>
    isNew(each) ? { ...each, hasGroups: true as const } : each,
  );
  return { ...catalog, buckets };
}

export function groupedBucketsOf(keys: readonly SavedKey[]): Set<string> {
  const names = new Set<string>();
  for (const { rowKey } of keys) {
    const { bucket, keyGroup } = parseRowKey(rowKey);
    if (keyGroup !== undefined) names.add(bucket);
  }
  return names;
}

/** Returns the test for whether the last state of a key is a key that exists, in a bucket that exists. */
export function existsIn(catalog: Catalog): (key: SavedKey) => boolean {
  const hasBucket = hasBucketIn(catalog);
  return (key) => key.parts.length > 0 && hasBucket(key);
}

/** Returns the test for whether the bucket of a state was not dropped since. */
export function hasBucketIn({ buckets }: Catalog): (key: Omit<SavedKey, "parts">) => boolean {
  const sinceSteps = new Map<string, number>();
  for (const { name, sinceStep, definition } of buckets) {
    if (definition === undefined) continue;
    for (const id of bucketIdsOf(name, 0)) sinceSteps.set(id, sinceStep);
  }
  return ({ rowKey, step }) => step >= (sinceSteps.get(bucketIdOf(rowKey)) ?? Infinity);
}

/** The catalog in the form that a plain backup has. */
export function definitionsOf(catalog: Catalog, path: string): Definitions {
  const existing = catalog.buckets.filter(({ definition }) => definition !== undefined);
  const buckets = existing.map(({ definition }) => messageOfJson(BucketSchema, definition!, path));
  const groupedBuckets = existing.filter(({ hasGroups }) => hasGroups).map(({ name }) => name);
  const past = { generation: 0, rLowest: 0, wLowest: 0, feedKeepMs: undefined };
  return {
    buckets: buckets
      .map((bucket) => ({ ...bucket, ...past, revision: Number(wasAltered(bucket)) }))
      .sort((a, b) => (a.name < b.name ? -1 : 1)),
    generations: existing.flatMap(({ name, generation }) =>
      generation > 0 ? [[name, generation] as const] : [],
    ),
    feeds: buckets.flatMap(({ name, feedKeepMs }) =>
      feedKeepMs ? { bucket: name, keepMs: feedKeepMs } : [],
    ),
    ...(groupedBuckets.length > 0 && { groupedBuckets }),
    users: usersOfJson(catalog, path),
    revoked: catalog.revoked,
  };
}
