import type { NodeId } from "@coterie/core";
import type { RingRecord } from "@coterie/hash-ring";
import { oldAndNewOwners } from "@coterie/hash-ring/internal";
import type { ChangeVerdict } from "@coterie/rebalance";
import type { Feed } from "@coterie/shard-engine";
import {
  type Bucket,
  create,
  Error_Code,
  type SetFeedRequest,
  type SetFeedResponse,
  SetFeedResponseSchema,
} from "@coterie/wire";
import { feedOfBucket } from "../../cluster/buckets/feed-of-bucket.ts";
import type { Core } from "../../cluster/core/core.ts";
import { type Failure, failure, RING_CHANGING, recordFailure } from "../../local/wire/failure.ts";

export type SetFeedParts = Pick<Core, "cluster" | "ringRegister" | "ringGossip" | "peers">;

const DAY_MS = 86_400_000;
const KEEP_MS = { min: 1_000, default: DAY_MS, max: 366 * DAY_MS };
/** Every shard stores the spans of every feed anew with each ring. */
const FEEDS_MAX = 100;
const UNCHANGED = "it is as wanted already";

/** Enables, changes or disables the feed of a bucket that exists. */
export async function setFeed(
  { cluster, ringRegister, ringGossip, peers }: SetFeedParts,
  bucket: Bucket,
  request: SetFeedRequest,
): Promise<SetFeedResponse | Failure> {
  const why = whyInvalid(request);
  if (why !== undefined) return failure(Error_Code.INVALID, why);
  const outcome = await ringRegister.replaceRecord((record) =>
    request.enabled
      ? withFeed(record, bucket, Math.ceil(request.keepMs))
      : withoutFeeds(record, ({ name }) => name === bucket.name),
  );
  const subject = `the feed of bucket "${bucket.name}"`;
  if (outcome.type === "inDoubt") {
    return failure(
      Error_Code.IN_DOUBT,
      `${subject} may have been changed: repeat the command (${outcome.reason})`,
    );
  }
  if (outcome.type !== "done" && outcome.reason !== UNCHANGED) {
    const code = outcome.type === "refused" ? Error_Code.INVALID : Error_Code.UNAVAILABLE;
    return recordFailure(code, `${subject} was not changed`, outcome.reason);
  }
  const { record } = cluster.ring;
  const others: NodeId[] = oldAndNewOwners(record).filter((id) => id !== cluster.self);
  await Promise.all(others.filter((id) => peers.isUp(id)).map((id) => ringGossip.agreeWith(id)));
  return create(SetFeedResponseSchema, {
    keepMs: feedOfBucket(record, bucket)?.keepMs ?? 0,
    changed: outcome.type === "done",
    unheard: others.filter((id) => !peers.isUp(id)),
  });
}

/**
 * The answer without a majority, if this node's ring has the wanted feed. Programs enable their feeds at each start,
 * and must start during a cut.
 */
export function unchangedFeed(
  { cluster, peers }: SetFeedParts,
  bucket: Parameters<typeof feedOfBucket>[1] | undefined,
  { enabled, keepMs }: SetFeedRequest,
): SetFeedResponse | undefined {
  const { record } = cluster.ring;
  const feed = bucket && feedOfBucket(record, bucket);
  if (!enabled || feed === undefined || ![0, feed.keepMs].includes(keepMs)) return undefined;
  const unheard = oldAndNewOwners(record).filter((id) => id !== cluster.self && !peers.isUp(id));
  return create(SetFeedResponseSchema, { keepMs: feed.keepMs, unheard });
}

export function withoutFeeds(record: RingRecord, isEnded: (feed: Feed) => boolean): ChangeVerdict {
  const { feeds = [] } = record;
  if (!feeds.some(isEnded)) return refused(UNCHANGED);
  return nextRecord(
    record,
    feeds.filter((feed) => !isEnded(feed)),
  );
}

function withFeed(record: RingRecord, bucket: Bucket, wantedMs: number): ChangeVerdict {
  const { name, generation, n } = bucket;
  const { feeds = [], epoch } = record;
  const old = feedOfBucket(record, bucket);
  const keepMs = wantedMs || (old?.keepMs ?? KEEP_MS.default);
  if (old?.keepMs === keepMs) return refused(UNCHANGED);
  if (feeds.some((feed) => feed.name === name && feed.generation > generation)) {
    return refused("the bucket was dropped meanwhile");
  }
  const others = feeds.filter((feed) => feed.name !== name);
  if (others.length >= FEEDS_MAX)
    return refused(`a cluster has at most ${FEEDS_MAX} feeds: disable another one`);
  const feed = { name, generation, n, keepMs, firstEpoch: old?.firstEpoch ?? epoch + 1 };
  return nextRecord(
    record,
    [...others, feed].sort((a, b) => (a.name < b.name ? -1 : 1)),
  );
}

function nextRecord({ feeds: _, ...record }: RingRecord, feeds: readonly Feed[]): ChangeVerdict {
  if (record.phase !== "stable") return refused(RING_CHANGING);
  return {
    type: "accepted",
    record: { ...record, epoch: record.epoch + 1, ...(feeds.length > 0 && { feeds }) },
  };
}

function refused(reason: string): ChangeVerdict {
  return { type: "refused", reason };
}

function whyInvalid({ enabled, keepMs }: SetFeedRequest): string | undefined {
  if (!enabled)
    return keepMs === 0
      ? undefined
      : "keep_ms is given, but enabled is not set: set it, or leave keep_ms out to disable the feed";
  if (keepMs === 0 || (keepMs >= KEEP_MS.min && keepMs <= KEEP_MS.max)) return undefined;
  return `a feed keeps its entries for a second to a year, not for ${keepMs} ms`;
}
