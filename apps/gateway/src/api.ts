import type { Endpoint } from "./endpoint.ts";
import {
  alterBucket,
  createBucket,
  dropBucket,
  getBucket,
  listBuckets,
} from "./endpoints/buckets.ts";
import { disableFeed, enableFeed, feedCursor, readFeed, watch } from "./endpoints/changes.ts";
import { changeKey } from "./endpoints/data-types.ts";
import { addIndex, countMatches, dropIndex, queryIndex } from "./endpoints/indexes.ts";
import { deleteKey, getKey, putKey, touchKey } from "./endpoints/keys.ts";
import { countKeys, listGroups, listKeys, sizeKeys } from "./endpoints/listings.ts";
import { getLock, releaseLock, renewLock, takeLock } from "./endpoints/locks.ts";
import { clearKeys, readMany, writeMany } from "./endpoints/many-keys.ts";
import { commit } from "./endpoints/transactions.ts";

const OF_KEYS = [getKey, putKey, deleteKey, changeKey];

/** All that a gateway does with its cluster. */
export const API: readonly Endpoint[] = [
  ...OF_KEYS,
  // Clients remove "." and ".." from a path, so a key can also stand in the query.
  ...OF_KEYS.map((each) => ({
    ...each,
    id: `${each.id}ByQuery`,
    path: "/v1/buckets/{bucket}/key",
  })),
  ...[touchKey, readMany, writeMany, clearKeys, commit],
  ...[listKeys, countKeys, sizeKeys, listGroups],
  ...[countMatches, queryIndex, addIndex, dropIndex],
  ...[watch, readFeed, feedCursor, enableFeed, disableFeed],
  ...[takeLock, renewLock, releaseLock, getLock],
  ...[listBuckets, getBucket, createBucket, alterBucket, dropBucket],
];
