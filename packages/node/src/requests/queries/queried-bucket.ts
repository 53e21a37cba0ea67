import { LEVEL_OF } from "@coterie/core";
import type { LinearizableBucket, RingView } from "@coterie/hash-ring";
import type { Bucket } from "@coterie/quorum";
import { type IndexDefinition, identityOf } from "@coterie/shard-engine";
import type { NamedIndex } from "../../cluster/buckets/index-definitions.ts";
import type { Core } from "../../cluster/core/core.ts";
import { featureLevelOf } from "../../cluster/peers/feature-levels.ts";
import { requestRegion } from "../../cluster/peers/request-region.ts";
import type { LinearizableBuckets } from "../../linearizable/linearizable-buckets.ts";

export interface QueriedBucketParts extends Pick<Core, "self" | "cluster" | "buckets"> {
  readonly linearizableBuckets: Pick<LinearizableBuckets, "get">;
}

export type QueriedBucket = Bucket | LinearizableBucket;

export function bucketNamed(
  { buckets, linearizableBuckets }: QueriedBucketParts,
  name: string,
): QueriedBucket | undefined {
  return linearizableBuckets.get(name) ?? buckets.getForClients(name);
}

export function isOrdinary(bucket: QueriedBucket): bucket is Bucket {
  return "mode" in bucket;
}

export type IndexFormat = IndexDefinition["format"];

/** The format in which new indexes are built. */
export function presentFormat({ cluster }: Pick<Core, "cluster">): IndexFormat {
  return featureLevelOf(cluster.ring.record) >= LEVEL_OF.secondIndexFormat ? 2 : undefined;
}

/** Whether this node has an index in the first format. It keeps that until the owners have built the second one. */
export function holdsFirstFormat(
  { store }: Pick<Core, "store">,
  bucket: QueriedBucket,
  index: NamedIndex,
): boolean {
  const isIt = (held: IndexDefinition): boolean =>
    held.format === undefined &&
    held.bucket === bucket.name &&
    identityOf(held) === identityOf(storedIndexOf(bucket, index, undefined));
  return store.lastStats?.some(({ indexes }) => indexes?.some(isIt)) ?? false;
}

/** The index as shards know it. */
export function storedIndexOf(
  bucket: QueriedBucket,
  { fields }: NamedIndex,
  format: IndexFormat,
): IndexDefinition {
  const { name, generation = 0 } = bucket;
  return { bucket: name, generation, linearizable: !isOrdinary(bucket), fields, format };
}

/** The view of the regions in which a get of this node needs its quorum. */
export function ringOfReads(
  { self, cluster: { ring } }: Pick<Core, "self" | "cluster">,
  bucket: QueriedBucket,
  eachRegion: boolean,
): RingView {
  if (!isOrdinary(bucket)) return ring.atHome(bucket.home);
  return eachRegion ? ring : ring.inRegion(requestRegion(ring, self));
}
