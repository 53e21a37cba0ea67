import { create } from "@bufbuild/protobuf";
import { fromHex, type NodeId, type RowKey } from "@coterie/core";
import type { Bucket } from "@coterie/quorum";
import { partitionOfRow } from "@coterie/shard-engine";
import type { IntervalClock } from "@coterie/vector-clock";
import {
  decodeVersions,
  EMPTY_VERSIONS,
  mergeVersions,
  timeOfWrite,
  type VersionSet,
} from "@coterie/versions";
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
import type { NamedIndex } from "../../cluster/buckets/index-definitions.ts";
import { indexesOf } from "../../cluster/buckets/index-definitions.ts";
import type { Core } from "../../cluster/core/core.ts";
import { askPeer } from "../../cluster/peers/ask-peer.ts";
import { explainedValues } from "../../local/wire/explained-values.ts";
import { failure } from "../../local/wire/failure.ts";
import { encodingToWire } from "../../local/wire/request-checks.ts";
import { typedSiblings } from "../../requests/data-types/typed-answer.ts";
import { liveSiblings } from "../../requests/read-answer.ts";

export type ExplainKeyParts = Pick<Core, "clock" | "cluster" | "peers">;

/** How long each replica may take to answer. */
const ASK_TIMEOUT_MS = 1_000;

interface ReplicaRow {
  readonly view: ReplicaView;
  /** Undefined if the replica has not answered. */
  readonly set?: VersionSet;
}

/** Collects everything about one key: its place on the ring, and what each of its primaries holds. */
export async function explainKey(
  parts: ExplainKeyParts,
  bucket: Bucket,
  key: Uint8Array,
  group: Uint8Array | undefined,
  valueBytesMax: number,
): Promise<ExplainKeyResponse> {
  const { ring } = parts.cluster;
  const { record } = ring;
  const rowKey = rowOf(bucket, key, group);
  const partition = partitionOfRow(rowKey, record.partitions);
  const primaries = ring.allPrimaries(partition, bucket.n);
  const indexes = indexesOf(bucket);
  const rows = await Promise.all(primaries.map((id) => rowAt(parts, id, rowKey, indexes)));
  return create(ExplainKeyResponseSchema, {
    token: rowKey.subarray(0, 8),
    partition,
    epoch: record.epoch,
    bucket: describeBucket(parts.cluster, bucket),
    preferenceList: [...ring.ownersRing(bucket.n).preferenceList(partition)],
    primaryCount: ring.ownersRing(bucket.n).primaries(partition).length,
    replicas:
      valueBytesMax === 0
        ? rows.map(({ view }) => view)
        : withValues(rows, bucket.mode, parts.clock.nowMs(), valueBytesMax),
  });
}

async function rowAt(
  { peers }: ExplainKeyParts,
  id: NodeId,
  rowKey: RowKey,
  indexes: readonly NamedIndex[],
): Promise<ReplicaRow> {
  const request = create(ExplainRowSchema, { rowKey });
  const asked = await askPeer(peers, id, "explain", request, ASK_TIMEOUT_MS);
  if (asked.type !== "answer") return { view: unseen(id, asked.reason) };
  const { versions, recovering, keptBecause } = asked.value;
  const set = versions.length === 0 ? EMPTY_VERSIONS : decodeVersions(versions);
  const view = replicaView(id, set, versions.length, indexes);
  return { view: { ...view, recovering, keptBecause }, set };
}

/** A replica is behind if a merge with the others would change its versions. Unlike a read, this repairs nothing. */
function withValues(
  rows: readonly ReplicaRow[],
  mode: Bucket["mode"],
  nowMs: number,
  bytesMax: number,
): ReplicaView[] {
  const valuesOf = mode === "types" ? typedSiblings : liveSiblings;
  const dotsOf = ({ siblings }: VersionSet): Set<string> =>
    new Set(siblings.map(({ dot }) => `${dot.actor}:${dot.counter}`));
  const merged = rows
    .flatMap(({ set }) => set ?? [])
    .reduce((a, b) => mergeVersions(mode, a, b), EMPTY_VERSIONS);
  const [newest, isAbsent] = [dotsOf(merged), valuesOf(merged, nowMs).length === 0];
  return rows.map(({ view, set }) => {
    if (set === undefined) return view;
    const values = explainedValues(valuesOf(set, nowMs), bytesMax);
    // Replicas do not collect a deleted key at the same moment.
    const isSame =
      (isAbsent && values.length === 0) || dotsOf(set).symmetricDifference(newest).size === 0;
    return { ...view, values, behind: !isSame };
  });
}

function replicaView(
  nodeId: NodeId,
  set: VersionSet,
  rowBytes: number,
  indexes: readonly NamedIndex[],
): ReplicaView {
  if (rowBytes === 0) return create(ReplicaViewSchema, { nodeId });
  return create(ReplicaViewSchema, {
    nodeId,
    rowBytes,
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
