import type { LinearizableBucket, RingView } from "@coterie/hash-ring";
import type { Bucket } from "@coterie/quorum";
import type { IndexDefinition } from "@coterie/shard-engine";
import type { NamedIndex } from "../../cluster/buckets/index-definitions.ts";
import type { Core } from "../../cluster/core/core.ts";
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

/** The index as shards know it. */
export function storedIndexOf(
  bucket: QueriedBucket,
  { fields }: Pick<NamedIndex, "fields">,
): IndexDefinition {
  const { name, generation = 0 } = bucket;
  return { bucket: name, generation, linearizable: !isOrdinary(bucket), fields };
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
