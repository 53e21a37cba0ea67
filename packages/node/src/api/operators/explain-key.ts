import { create } from "@bufbuild/protobuf";
import { fromHex, type NodeId, type RowKey } from "@coterie/core";
import type { Bucket } from "@coterie/quorum";
import { partitionOfRow } from "@coterie/shard-engine";
import type { IntervalClock } from "@coterie/vector-clock";
import { decodeVersions, timeOfWrite, type VersionSet } from "@coterie/versions";
import {
  Error_Code,
  type ExplainKeyResponse,
  ExplainKeyResponseSchema,
  ExplainRowSchema,
  type ReplicaView,
  ReplicaViewSchema,
} from "@coterie/wire";
import { rowOf } from "../../cluster/buckets/bucket-of-row.ts";
import { explainTerms } from "../../cluster/buckets/explain-terms.ts";
import { describeBucket } from "../../cluster/buckets/feed-of-bucket.ts";
import { indexesOf, type NamedIndex } from "../../cluster/buckets/index-definitions.ts";
import type { Core } from "../../cluster/core/core.ts";
import { askPeer } from "../../cluster/peers/ask-peer.ts";
import { failure } from "../../local/wire/failure.ts";
import { encodingToWire } from "../../local/wire/request-checks.ts";

export type ExplainKeyParts = Pick<Core, "cluster" | "peers">;

/** How long each replica may take to answer. */
const ASK_TIMEOUT_MS = 1_000;

/** Collects everything about one key: its place on the ring, and what each of its primaries holds. */
export async function explainKey(
  parts: ExplainKeyParts,
  bucket: Bucket,
  key: Uint8Array,
  group: Uint8Array | undefined,
): Promise<ExplainKeyResponse> {
  const { ring } = parts.cluster;
  const { record } = ring;
  const rowKey = rowOf(bucket, key, group);
  const partition = partitionOfRow(rowKey, record.partitions);
  const primaries = ring.allPrimaries(partition, bucket.n);
  return create(ExplainKeyResponseSchema, {
    token: rowKey.subarray(0, 8),
    partition,
    epoch: record.epoch,
    bucket: describeBucket(parts.cluster, bucket),
    preferenceList: [...ring.ownersRing(bucket.n).preferenceList(partition)],
    primaryCount: ring.ownersRing(bucket.n).primaries(partition).length,
    replicas: await Promise.all(
      primaries.map((id) => viewOf(parts, id, rowKey, indexesOf(bucket))),
    ),
  });
}

async function viewOf(
  { peers }: ExplainKeyParts,
  id: NodeId,
  rowKey: RowKey,
  indexes: readonly NamedIndex[],
): Promise<ReplicaView> {
  const request = create(ExplainRowSchema, { rowKey });
  const asked = await askPeer(peers, id, "explain", request, ASK_TIMEOUT_MS);
  if (asked.type !== "answer") return unseen(id, asked.reason);
  const { versions, recovering, keptBecause } = asked.value;
  const encoded = versions.length === 0 ? undefined : versions;
  return { ...replicaView(id, encoded, recovering, indexes), keptBecause };
}

function replicaView(
  nodeId: NodeId,
  encoded: Uint8Array | undefined,
  recovering: boolean,
  indexes: readonly NamedIndex[],
): ReplicaView {
  if (encoded === undefined) return create(ReplicaViewSchema, { nodeId, recovering });
  const set: VersionSet = decodeVersions(encoded);
  return create(ReplicaViewSchema, {
    nodeId,
    recovering,
    rowBytes: encoded.length,
    clock: describeClock(set.context),
    indexes: explainTerms(indexes, set.siblings),
    versions: set.siblings.map((version) => ({
      dot: `${version.dot.actor}:${version.dot.counter}`,
      writtenAtMs: timeOfWrite(version),
      tombstone: version.tombstone,
      encoding: encodingToWire(version.encoding),
      valueBytes: version.value.length,
      operationId: fromHex(version.operationId) ?? new Uint8Array(),
      expiresAtMs: version.expiresAtMs ?? 0,
    })),
  });
}

/** Writes each interval as `actor:from..to`. */
function describeClock(clock: IntervalClock): string {
  return clock
    .intervals()
    .map(({ actor, from, to }) => (from === to ? `${actor}:${from}` : `${actor}:${from}..${to}`))
    .join(" ");
}

function unseen(nodeId: NodeId, reason: string): ReplicaView {
  return create(ReplicaViewSchema, { nodeId, error: failure(Error_Code.UNAVAILABLE, reason) });
}
