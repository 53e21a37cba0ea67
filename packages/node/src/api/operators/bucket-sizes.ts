import { create } from "@bufbuild/protobuf";
import type { NodeId } from "@coterie/core";
import { groupByReason } from "@coterie/core";
import {
  type Bucket,
  BucketMode,
  type BucketSize,
  BucketSizeSchema,
  type CountBucketsResult,
  CountBucketsResultSchema,
  CountBucketsSchema,
  Error_Code,
} from "@coterie/wire";
import type { Core } from "../../cluster/core/core.ts";
import { askPeer } from "../../cluster/peers/ask-peer.ts";
import type { NodeStore } from "../../local/storage/node-store.ts";
import { type Failure, failure } from "../../local/wire/failure.ts";

export type BucketSizesParts = Pick<Core, "cluster" | "peers">;

const ASK_TIMEOUT_MS = 1_000;

/** What this node stores of each bucket. */
export async function countBuckets(store: NodeStore): Promise<CountBucketsResult | Failure> {
  const [answers, recovering] = await Promise.all([
    store.askEachShard("bucketCounts", () => undefined),
    store.recoveringPartitions(),
  ]);
  const refusal = answers.find((answer) => answer.type === "refused");
  if (refusal !== undefined) return failure(Error_Code.UNAVAILABLE, refusal.detail);
  const shards = answers.filter((answer) => answer.type === "bucketCounts");
  return create(CountBucketsResultSchema, {
    counts: shards.flatMap(({ counts }) => counts),
    estimated: shards.some(({ estimated }) => estimated),
    recovering: recovering.length > 0,
  });
}

/**
 * The sizes of these buckets. The counts of the owners are added, and divided by the number of copies that these
 * owners hold together. If all of them answer, that is N for each region, or N for a linearizable bucket.
 */
export async function bucketSizes(
  parts: BucketSizesParts,
  buckets: readonly Bucket[],
): Promise<BucketSize[]> {
  if (!parts.cluster.hasRing) return [];
  const { ring } = parts.cluster;
  const { owners, partitions, phase } = ring.record;
  const answers = await Promise.all(
    owners.map(async ({ id }) => ({ id, result: await ask(parts, id) })),
  );
  const doubtful = answers.flatMap(({ id, result }) => {
    const reason = whyDoubtful(result);
    return reason === undefined ? [] : { node: id, reason };
  });
  const doubts = groupByReason(doubtful).map(({ node, reason }) => `${node} ${reason}`);
  if (phase !== "stable") doubts.push("the ring is changing");
  const answered = answers.flatMap(({ id, result }) => (result ? [{ id, result }] : []));
  const whole = answered.filter(({ result }) => !result.recovering);
  const used = whole.length > 0 ? whole : answered;
  const countsByName = new Map(
    buckets.map(({ name }) => [name, [] as CountBucketsResult["counts"]]),
  );
  for (const { result } of used)
    for (const count of result.counts) countsByName.get(count.bucket)?.push(count);

  return buckets.flatMap(({ name, n, mode, home, generation = 0 }) => {
    const placed = (home === undefined ? ring : ring.atHome(home)).ownersRing(n);
    const held = used.reduce((sum, { id }) => sum + placed.partitionsOf(id).length, 0);
    if (held === 0) return [];
    const linearizable = mode === BucketMode.LINEARIZABLE;
    const counts = countsByName
      .get(name)!
      .filter((count) => count.generation === generation && count.linearizable === linearizable);
    // Rounded up, so that a bucket looks empty only if it is empty at every replica.
    const mean = (figure: "keys" | "tombstones" | "bytes"): number =>
      Math.ceil(counts.reduce((sum, count) => sum + count[figure], 0) / (held / partitions));
    return create(BucketSizeSchema, {
      name,
      keys: mean("keys"),
      tombstones: mean("tombstones"),
      bytes: mean("bytes"),
      whyEstimated: doubts.join("; "),
    });
  });
}

/** Undefined if the node is down or slow, or if its release does not count. */
async function ask(
  { peers }: BucketSizesParts,
  id: NodeId,
): Promise<CountBucketsResult | undefined> {
  const call = create(CountBucketsSchema);
  const asked = await askPeer(peers, id, "countBuckets", call, ASK_TIMEOUT_MS);
  return asked.type === "answer" ? asked.value : undefined;
}

function whyDoubtful(result: CountBucketsResult | undefined): string | undefined {
  if (result === undefined) return "gave no counts";
  if (result.recovering) return "is recovering";
  return result.estimated ? "is still counting" : undefined;
}
