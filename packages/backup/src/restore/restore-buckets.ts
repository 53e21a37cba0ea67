import { mapConcurrently } from "@coterie/client/core";
import { type Bucket, BucketMode, type GetStatusResponse } from "@coterie/wire";
import { BackupError, clusterFaultOf } from "../model/backup-error.ts";
import type { Definitions } from "../model/manifest.ts";
import type { Obstacle, OnNote } from "../model/note.ts";
import type { Cluster } from "../ports/cluster.ts";

/** Buckets that are created at the same time share their commits, and their looks at the ring record. */
const BUCKETS_AT_ONCE = 32;
/** So many buckets take seconds, and get a line of progress. */
const MANY = 500;
const MERGE: Obstacle = { type: "merge" };

/**
 * Creates the buckets that are missing, and returns those that existed before. A bucket that exists keeps its
 * definition, unless its mode is another one.
 */
export async function createBuckets(
  cluster: Cluster,
  status: GetStatusResponse,
  saved: readonly Bucket[],
  onNote: OnNote,
): Promise<ReadonlyMap<string, Bucket>> {
  const { buckets } = await cluster.ask("listBuckets", {});
  const known = new Map(buckets.map((bucket) => [bucket.name, bucket]));
  for (const bucket of saved) {
    const present = known.get(bucket.name);
    if (present !== undefined && present.mode !== bucket.mode)
      throw new BackupError({ type: "otherMode", saved: bucket, present });
  }
  const missing = saved.filter(({ name }) => !known.has(name));
  const create = async (bucket: Bucket): Promise<void> => {
    const home = homeHere(status, bucket);
    const made = await cluster.write("createBucket", { bucket: { ...bucket, home } });
    const got = made.bucket?.home;
    if (got !== undefined && got !== bucket.home)
      onNote({ type: "otherHome", bucket: bucket.name, home: got });
    // A new revision tells programs which declare the earlier settings that an operator has changed them.
    if (bucket.revision > 0 && bucket.mode !== BucketMode.LINEARIZABLE)
      await cluster.write("alterBucket", { name: bucket.name, r: bucket.r }).catch(refusalOf);
  };
  // Each linearizable bucket changes the ring record, so these are created one after the other.
  for (const bucket of missing) if (bucket.mode === BucketMode.LINEARIZABLE) await create(bucket);
  const ordinary = missing.filter(({ mode }) => mode !== BucketMode.LINEARIZABLE);
  let created = missing.length - ordinary.length;
  for await (const _ of mapConcurrently(ordinary, BUCKETS_AT_ONCE, create)) {
    if (++created % MANY === 0) onNote({ type: "bucketsCreated", created, of: missing.length });
  }
  for (const bucket of saved) {
    const there = known.get(bucket.name);
    if (there !== undefined) onNote({ type: "bucketExists", saved: bucket, present: there });
    warnOfQuorums(status, there ?? bucket, onNote);
  }
  return known;
}

/** Gives the buckets that existed the indexes that they had. In a merge, they keep their own choice. */
export async function restoreIndexes(
  cluster: Cluster,
  { merge, onNote }: { merge: boolean; onNote: OnNote },
  saved: readonly Bucket[],
  existing: ReadonlyMap<string, Bucket>,
): Promise<void> {
  for (const { name: bucket, indexes } of saved.filter(({ name }) => existing.has(name))) {
    for (const { name, fields } of indexes) {
      const present = existing.get(bucket)!.indexes.find((each) => each.name === name);
      if (present !== undefined) {
        const kept = present.fields;
        if (kept.join() !== fields.join())
          onNote({ type: "otherFields", bucket, name, kept, saved: fields });
        continue;
      }
      const request = { name: bucket, addIndexes: [{ name, fields }] };
      const obstacle = merge
        ? MERGE
        : await cluster.write("alterBucket", request).then(() => undefined, refusalOf);
      onNote({ type: "index", bucket, name, fields, obstacle });
    }
  }
}

/** The home that a bucket had, if this cluster can have it. Otherwise the default, or the region of the asked node. */
function homeHere(
  { nodes, answeredBy }: GetStatusResponse,
  { mode, home }: Bucket,
): string | undefined {
  if (mode !== BucketMode.LINEARIZABLE) return undefined;
  if (nodes.some(({ region }) => region && (home === "all" || home === region))) return home;
  const hasDefault = new Set(nodes.flatMap(({ region }) => region || [])).size > 2;
  return hasDefault ? undefined : nodes.find(({ id }) => id === answeredBy)?.region;
}

/** The majority of a linearizable key shrinks with the cluster. R and W do not. */
function warnOfQuorums({ nodes }: GetStatusResponse, bucket: Bucket, onNote: OnNote): void {
  const owners = nodes.filter(({ owner }) => owner).length;
  const { mode, r, w } = bucket;
  if (mode !== BucketMode.LINEARIZABLE && Math.max(r, w) > owners)
    onNote({ type: "tooFewOwners", bucket, owners });
}

/** Enables the feeds that these buckets had. In a merge, a bucket that existed keeps its own choice. */
export async function restoreFeeds(
  cluster: Cluster,
  { merge, onNote }: { merge: boolean; onNote: OnNote },
  { buckets: saved, feeds = [] }: Definitions,
  existing: ReadonlyMap<string, Bucket>,
): Promise<void> {
  const names = new Set(saved.map(({ name }) => name));
  for (const { bucket, keepMs } of feeds) {
    if (!names.has(bucket) || existing.get(bucket)?.feedKeepMs) continue;
    const obstacle =
      merge && existing.has(bucket)
        ? MERGE
        : await cluster
            .write("setFeed", { bucket, keepMs, enabled: true })
            .then(() => undefined, refusalOf);
    onNote({ type: "feed", bucket, keepMs, obstacle });
  }
}

/** The cluster may refuse a setting, for example during a ring change. The restore goes on all the same. */
function refusalOf(error: unknown): Obstacle {
  const fault = clusterFaultOf(error);
  if (fault === undefined) throw error;
  return { type: "refused", message: fault.message };
}
