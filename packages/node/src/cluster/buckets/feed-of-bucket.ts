import type { RingRecord } from "@coterie/hash-ring";
import type { Bucket } from "@coterie/quorum";
import type { Feed } from "@coterie/shard-engine";
import type { Bucket as WireBucket } from "@coterie/wire";
import { bucketToWire } from "../../local/wire/bucket.ts";
import type { Cluster } from "../peers/cluster.ts";

/** The feed of a bucket. One that was enabled for another generation or N is not its feed. */
export function feedOfBucket(
  { feeds }: RingRecord,
  { name, n, generation = 0 }: Pick<Bucket, "name" | "n" | "generation">,
): Feed | undefined {
  return feeds?.find(
    (feed) => feed.name === name && feed.generation === generation && feed.n === n,
  );
}

/** A bucket for lists and descriptions, which also tell of its feed. */
export function describeBucket(
  cluster: Pick<Cluster, "hasRing" | "ring">,
  bucket: Parameters<typeof bucketToWire>[0],
): WireBucket {
  const described = bucketToWire(bucket);
  const feed = cluster.hasRing ? feedOfBucket(cluster.ring.record, bucket) : undefined;
  if (feed !== undefined) described.feedKeepMs = feed.keepMs;
  return described;
}
