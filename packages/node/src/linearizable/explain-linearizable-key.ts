import { compareBallots } from "@coterie/caspaxos";
import { bytesEqual, type NodeId, type RowKey } from "@coterie/core";
import type { LinearizableKey, LinearizableState } from "@coterie/quorum";
import {
  detailOf,
  fateOf,
  type Registers,
  readableLinearizableState,
} from "@coterie/quorum/internal";
import { type LinearizableProposal, parseRowKey, partitionOfRow } from "@coterie/shard-engine";
import {
  create,
  Error_Code,
  type ExplainKeyResponse,
  ExplainKeyResponseSchema,
  IntentViewSchema,
  type ReplicaView,
  ReplicaViewSchema,
  type Bucket as WireBucket,
} from "@coterie/wire";
import { rowOf } from "../cluster/buckets/bucket-of-row.ts";
import { explainTerms } from "../cluster/buckets/explain-terms.ts";
import type { NamedIndex } from "../cluster/buckets/index-definitions.ts";
import type { Core } from "../cluster/core/core.ts";
import { siblingOf } from "../local/wire/content.ts";
import { explainedValues } from "../local/wire/explained-values.ts";
import { failure } from "../local/wire/failure.ts";
import { encodingToWire } from "../local/wire/request-checks.ts";
import type { ClusterLinearizableReplicas } from "./cluster-linearizable-replicas.ts";

export interface ExplainLinearizableKeyParts extends Pick<Core, "clock" | "cluster"> {
  readonly linearizableReplicas: Pick<ClusterLinearizableReplicas, "readAccepted">;
  readonly registers: Pick<Registers, "read">;
}

type Attempt = NonNullable<LinearizableState["intent"]>["attempt"];
type AskFate = (attempt: Attempt) => Promise<string>;

/** How long each replica may take to answer. */
const ASK_TIMEOUT_MS = 1_000;
/** The first key of a transaction may need a round, in another region. */
const FATE_TIMEOUT_MS = 2_500;

/**
 * Collects what each primary of a linearizable key has accepted. They may differ: the value of the key is the one that
 * a majority has accepted.
 */
export async function explainLinearizableKey(
  { clock, cluster, linearizableReplicas, registers }: ExplainLinearizableKeyParts,
  bucket: WireBucket,
  key: Uint8Array,
  group: Uint8Array | undefined,
  valueBytesMax: number,
): Promise<ExplainKeyResponse> {
  const ring = cluster.ring.atHome(bucket.home);
  const { epoch, partitions } = ring.record;
  const rowKey = rowOf(bucket, key, group);
  const partition = partitionOfRow(rowKey, partitions);
  const linearizableKey: LinearizableKey = { rowKey, n: bucket.n };
  // Only reads the first key. So it leaves the intent as it is, which a read of the key itself may not.
  const askFate: AskFate = async (attempt) => {
    if (attempt.firstRow === undefined) return "open";
    const first = { rowKey: attempt.firstRow, n: bucket.n };
    const read = await registers.read(first, clock.monotonicMs() + FATE_TIMEOUT_MS);
    return read.type === "ok" ? fateOf(read.state, attempt).type : "unknown";
  };
  const { indexes } = bucket;
  const proposals = new Map<NodeId, LinearizableProposal | undefined>();
  const viewOf = async (nodeId: NodeId): Promise<ReplicaView> => {
    const options = { epoch, deadlineMs: clock.monotonicMs() + ASK_TIMEOUT_MS };
    const told = await linearizableReplicas.readAccepted(nodeId, linearizableKey, "state", options);
    if (told.type === "accepted") {
      proposals.set(nodeId, told.accepted);
      return replicaView(nodeId, rowKey, told.accepted, askFate, indexes);
    }
    if (told.type === "refused" && told.reason === "recovering") {
      return create(ReplicaViewSchema, { nodeId, recovering: true });
    }
    const error = failure(Error_Code.UNAVAILABLE, detailOf(told));
    return create(ReplicaViewSchema, { nodeId, error });
  };
  const views = await Promise.all(ring.allPrimaries(partition, bucket.n).map(viewOf));
  return create(ExplainKeyResponseSchema, {
    token: rowKey.subarray(0, 8),
    partition,
    epoch,
    bucket,
    preferenceList: [...ring.ownersRing(bucket.n).preferenceList(partition)],
    replicas:
      valueBytesMax === 0 ? views : withValues(views, proposals, clock.nowMs(), valueBytesMax),
  });
}

/** A replica is behind if it has another version of the key than the one with the highest ballot. */
function withValues(
  views: readonly ReplicaView[],
  proposals: ReadonlyMap<NodeId, LinearizableProposal | undefined>,
  nowMs: number,
  bytesMax: number,
): ReplicaView[] {
  const stateOf = (proposal: LinearizableProposal | undefined): LinearizableState | undefined =>
    proposal && readableLinearizableState(proposal.state);
  const accepted = [...proposals.values()].filter((each) => each !== undefined);
  const newest = stateOf(accepted.sort((a, b) => compareBallots(b.ballot, a.ballot))[0]);
  return views.map((view) => {
    if (view.error !== undefined || view.recovering) return view;
    const { content, version } = stateOf(proposals.get(view.nodeId)) ?? {};
    const isLive = content !== undefined && (content.expiresAtMs ?? Infinity) > nowMs;
    return {
      ...view,
      values: explainedValues(isLive ? [siblingOf(content, content.writtenAtMs)] : [], bytesMax),
      behind: (content ?? newest?.content) !== undefined && version !== newest?.version,
    };
  });
}

async function replicaView(
  nodeId: NodeId,
  rowKey: RowKey,
  accepted: LinearizableProposal | undefined,
  askFate: AskFate,
  indexes: readonly NamedIndex[],
): Promise<ReplicaView> {
  if (accepted === undefined) return create(ReplicaViewSchema, { nodeId });
  const { ballot, state } = accepted;
  const dot = `${ballot.proposer}:${ballot.counter}`;
  const held = readableLinearizableState(state);
  if (held === undefined) {
    const why = "this node cannot read the stored state: ask a node of a newer release";
    return create(ReplicaViewSchema, { nodeId, error: failure(Error_Code.UNAVAILABLE, why) });
  }
  const { content } = held;
  const version = {
    dot,
    version: held.version,
    tombstone: content === undefined,
    writtenAtMs: content?.writtenAtMs ?? 0,
    encoding: encodingToWire(content?.encoding ?? "bytes"),
    valueBytes: content?.value.length ?? 0,
    expiresAtMs: content?.expiresAtMs ?? 0,
  };
  return create(ReplicaViewSchema, {
    nodeId,
    rowBytes: state.length,
    versions: [version],
    indexes: explainTerms(indexes, [content, held.intent?.write?.content]),
    ...(await marksOf(rowKey, held, askFate)),
  });
}

/** What unfinished transactions have left in the key. */
async function marksOf(
  rowKey: RowKey,
  { intent, commits }: LinearizableState,
  askFate: AskFate,
): Promise<Pick<ReplicaView, "intent" | "listedCommits">> {
  const listedCommits = commits?.length;
  if (intent === undefined) return { listedCommits };
  const { attempt, write } = intent;
  const first = attempt.firstRow && parseRowKey(attempt.firstRow);
  // The first key learns only at the commit how it is written.
  const isFirst = attempt.firstRow !== undefined && bytesEqual(attempt.firstRow, rowKey);
  const held = isFirst ? "write" : "check";
  const action = write === undefined ? held : write.content === undefined ? "delete" : "put";
  const view = {
    action,
    begunAtMs: attempt.begunAtMs,
    firstKey: first?.key,
    firstGroup: first?.keyGroup,
    fate: await askFate(attempt),
  };
  return { listedCommits, intent: create(IntentViewSchema, view) };
}
