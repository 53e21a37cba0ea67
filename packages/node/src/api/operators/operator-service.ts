import { create } from "@bufbuild/protobuf";
import type { NodeId } from "@coterie/core";
import type { RingRecord } from "@coterie/hash-ring";
import { ownersIn, whyNoClusterRing, whyTooFewOwners } from "@coterie/hash-ring/internal";
import { cellAdvice, whyCellsIncomplete } from "@coterie/rebalance";
import { parseRowKey, StorageError } from "@coterie/shard-engine";
import {
  type BackUpRequest,
  type BackUpResponse,
  BackUpResponseSchema,
  type BucketSize,
  type CreateBucketRequest,
  type CreateBucketResponse,
  CreateBucketResponseSchema,
  type DrainHintsResponse,
  DrainHintsResponseSchema,
  Error_Code,
  type ExplainKeyRequest,
  type ExplainKeyResponse,
  type FoundClusterRequest,
  type FoundClusterResponse,
  FoundClusterResponseSchema,
  type GetRingRequest,
  type GetRingResponse,
  GetRingResponseSchema,
  type GetStatusResponse,
  GetStatusResponseSchema,
  type GetTopResponse,
  type HintCount,
  HintCountSchema,
  type IndexState,
  type ListBucketsResponse,
  ListBucketsResponseSchema,
  type ListHintsRequest,
  type ListHintsResponse,
  ListHintsResponseSchema,
  type ListUsersResponse,
  ListUsersResponseSchema,
  type NodeReport,
  NodeReportRequestSchema,
  type NodeStatus,
  NodeStatusSchema,
  type RevokeCertificateRequest,
  type RevokeCertificateResponse,
  RevokeCertificateResponseSchema,
  type SetUserRequest,
  type SetUserResponse,
  SetUserResponseSchema,
  type ShowBucketRequest,
  type ShowBucketResponse,
  ShowBucketResponseSchema,
  UserSchema,
  type Bucket as WireBucket,
} from "@coterie/wire";
import { isRevocation } from "../../cluster/access/revocations.ts";
import { replicationFactorsOf } from "../../cluster/buckets/bucket-rules.ts";
import { REPLICAS_MAX } from "../../cluster/buckets/bucket-settings.ts";
import type { Buckets } from "../../cluster/buckets/buckets.ts";
import { describeBucket } from "../../cluster/buckets/feed-of-bucket.ts";
import type { CoreWith } from "../../cluster/core/core.ts";
import { askPeer } from "../../cluster/peers/ask-peer.ts";
import { couldRegroup } from "../../cluster/peers/cells.ts";
import type { NodeStart } from "../../cluster/start/node-start.ts";
import type { ClusterBackup } from "../../features/backup/backup-feature.ts";
import type { BackupChanges } from "../../features/backup/follow/backup-changes.ts";
import type { Followers } from "../../features/backup/journals/followers.ts";
import type { ConsumerSurvey } from "../../features/consumers/consumer-survey.ts";
import {
  type ExplainLinearizableKeyParts,
  explainLinearizableKey,
} from "../../linearizable/explain-linearizable-key.ts";
import type { LinearizableBuckets } from "../../linearizable/linearizable-buckets.ts";
import { droppedBucket } from "../../local/wire/bucket.ts";
import { type Failure, failure } from "../../local/wire/failure.ts";
import { whyInvalidKey } from "../../local/wire/request-checks.ts";
import { keyOf } from "../../local/wire/request-key.ts";
import type { NodePorts } from "../../node-ports.ts";
import { type ChangeGuard, defineBucket } from "../../requests/define-bucket.ts";
import type { IndexStepParts } from "../../requests/queries/index-step.ts";
import type { Handoff } from "../../upkeep/hints/handoff.ts";
import { BucketOperations } from "./bucket-operations.ts";
import { bucketSizes } from "./bucket-sizes.ts";
import { explainKey } from "./explain-key.ts";
import { failureMargins } from "./failure-margins.ts";
import { indexStates } from "./index-states.ts";
import type { LogLevels } from "./log-levels.ts";
import type { NodeReporter } from "./node-reporter.ts";
import type { RepairOperations } from "./repair-operations.ts";
import { RingOperations, type RingOperationsParts } from "./ring-operations.ts";
import { type TopParts, top } from "./top.ts";
import { UpgradeOperations } from "./upgrade-operations.ts";

export interface OperatorServiceParts
  extends ExplainLinearizableKeyParts,
    TopParts,
    IndexStepParts,
    Omit<RingOperationsParts, "status">,
    CoreWith<"clockCheck" | "processes" | "bucketFinder" | "users" | "store"> {
  readonly linearizableBuckets: LinearizableBuckets;
  readonly reporter: NodeReporter;
  readonly handoff: Handoff;
  readonly backUp: NodePorts["backUp"];
  readonly clusterBackup: ClusterBackup;
  readonly backupChanges: BackupChanges;
  readonly followers: Followers;
  readonly consumers: ConsumerSurvey;
  readonly repairs: RepairOperations;
  readonly logLevels: LogLevels;
  readonly nodeStart: Pick<NodeStart, "found">;
}

const PARTITIONS = 1024;
/** How long each of the other nodes may take to answer. */
const ASK_TIMEOUT_MS = 1_000;

const CIRCUITS = { closed: "closed", open: "open", halfOpen: "half-open" } as const;

/** The cluster as this node sees it, and operators' commands. Never throws. */
export class OperatorService {
  readonly buckets: BucketOperations;
  readonly rings: RingOperations;
  readonly upgrades: UpgradeOperations;
  readonly repairs: RepairOperations;
  /** Copies the whole cluster, and restores it. `backUp` copies only the directory of this node. */
  readonly clusterBackup: ClusterBackup;
  readonly backupChanges: BackupChanges;
  readonly consumers: ConsumerSurvey;
  /** What the nodes log. */
  readonly logLevels: LogLevels;
  readonly #parts: OperatorServiceParts;
  #advised: { readonly record: RingRecord; readonly advice: string[] } | undefined;

  constructor(parts: OperatorServiceParts) {
    this.#parts = parts;
    const status = () => this.status();
    this.buckets = new BucketOperations({ ...parts, status, living: () => this.#living });
    this.rings = new RingOperations({ ...parts, status });
    this.upgrades = new UpgradeOperations({ ...parts, status });
    this.repairs = parts.repairs;
    this.clusterBackup = parts.clusterBackup;
    this.backupChanges = parts.backupChanges;
    this.consumers = parts.consumers;
    this.logLevels = parts.logLevels;
  }

  /** Founds a cluster, or returns the one that the node already belongs to. So the command can be repeated. */
  async foundCluster(
    { members: seeds, owners: named, partitions }: FoundClusterRequest,
    withinMs: number,
  ): Promise<FoundClusterResponse | Failure> {
    const owners = named.map(({ id, weight, zone, region, cell }) => ({
      id,
      weight: weight || 1,
      zone,
      ...(region !== undefined && { region }),
      ...(cell && { cell }),
    }));
    const founding = { seeds, owners, partitions: partitions || PARTITIONS };
    if (owners.some(({ region, cell }) => region !== undefined || cell !== undefined)) {
      const why =
        whyNoClusterRing(owners, founding.partitions) ??
        whyTooFewOwners(owners, this.#parts.defaultN) ??
        whyCellsIncomplete(owners, this.#parts.defaultN);
      if (why !== undefined) return failure(Error_Code.INVALID, why);
    }
    const outcome = await this.#parts.nodeStart.found(founding, withinMs);
    if (typeof outcome === "object") return failure(Error_Code.NOT_READY, outcome.reason);
    const { cluster } = this.#parts;
    return create(FoundClusterResponseSchema, {
      clusterId: cluster.clusterId,
      existed: outcome === "existed",
      owners: cluster.ring.record.owners.map(({ id }) => id),
    });
  }

  async status(): Promise<GetStatusResponse | Failure> {
    const { cluster, self, buckets, defaultN } = this.#parts;
    const refusal = this.#parts.readiness.ringRefusal;
    if (refusal !== undefined) return refusal;
    const { ring } = cluster;
    const { epoch, partitions, owners, next, phase } = ring.record;
    const nodes = await Promise.all(this.#nodeIds().map((id) => this.#statusOf(id)));
    const advice = this.#cellAdvice();
    return create(GetStatusResponseSchema, {
      clusterId: cluster.clusterId,
      epoch,
      partitions,
      answeredBy: self,
      relays: true,
      followers: this.#parts.followers.list().filter(({ hasEnded }) => !hasEnded),
      couldRegroup: advice.length > 0 && couldRegroup(cluster.ring.record, defaultN),
      advice,
      margins: failureMargins(ring, nodes, defaultN, replicationFactorsOf(buckets.list())),
      placement: { owners: [...owners], next: [...next], switched: phase === "switched" },
      nodes,
      ...this.upgrades.report(nodes),
    });
  }

  /** It takes several rings to compute, and a console asks every second. */
  #cellAdvice(): string[] {
    const { record } = this.#parts.cluster.ring;
    if (record.phase !== "stable") return [];
    if (this.#advised?.record !== record)
      this.#advised = { record, advice: cellAdvice(record, this.#parts.defaultN) };
    return this.#advised.advice;
  }

  ring({ n, withPartitions }: GetRingRequest): GetRingResponse | Failure {
    const refusal = this.#parts.readiness.ringRefusal;
    if (refusal !== undefined) return refusal;
    const replicas = n === 0 ? 3 : n;
    if (replicas > REPLICAS_MAX) {
      return failure(Error_Code.INVALID, `n=${replicas} is above ${REPLICAS_MAX}`);
    }
    const { ring } = this.#parts.cluster;
    const ownersRing = ring.ownersRing(replicas);
    const { epoch, partitions, owners } = ring.record;
    const slotsIn = (region = ""): number =>
      partitions * Math.min(replicas, ownersIn(owners, region).length);
    const weightOf = (region = ""): number =>
      ownersIn(owners, region).reduce((sum, { weight }) => sum + weight, 0);
    return create(GetRingResponseSchema, {
      epoch,
      partitions,
      n: replicas,
      owners: owners.map(({ id, zone, weight, region, cell }) => ({
        id,
        ...(cell !== undefined && { cell }),
        ...(region !== undefined && { region }),
        zone,
        weight,
        replicas: ownersRing.partitionsOf(id).length,
        share: ownersRing.partitionsOf(id).length / slotsIn(region),
        fair: weight / weightOf(region),
      })),
      firstPrimaries: withPartitions
        ? ring.regions.flatMap((region) => {
            const own = ring.inRegion(region).ownersRing(replicas);
            return Array.from(
              { length: partitions },
              (_, partition) => own.primaries(partition)[0]!,
            );
          })
        : [],
    });
  }

  async explain(request: ExplainKeyRequest): Promise<ExplainKeyResponse | Failure> {
    const { bucket: name } = request;
    const { key, group } = keyOf(request);
    const why = whyInvalidKey(name, request);
    if (why !== undefined) return failure(Error_Code.INVALID, why);
    const { refusal } = this.#parts.readiness;
    if (refusal !== undefined) return refusal;
    const linearizable = this.#parts.linearizableBuckets.describe(name);
    if (linearizable !== undefined)
      return explainLinearizableKey(this.#parts, linearizable, key, group, request.valueBytesMax);
    const bucket = this.#parts.buckets.get(name);
    return bucket === undefined
      ? unknownBucket(this.#parts.buckets, name)
      : explainKey(this.#parts, bucket, key, group, request.valueBytesMax);
  }

  async createBucket(
    request: CreateBucketRequest,
    guard?: ChangeGuard,
  ): Promise<CreateBucketResponse | Failure> {
    const { refusal } = this.#parts.readiness;
    if (refusal !== undefined) return refusal;
    if (request.bucket === undefined) {
      return failure(Error_Code.INVALID, "the request names no bucket to create");
    }
    const made = await defineBucket(this.#parts, request.bucket, guard);
    return "bucket" in made ? create(CreateBucketResponseSchema, made) : made;
  }

  listBuckets(): ListBucketsResponse {
    return create(ListBucketsResponseSchema, {
      passedMs: this.#parts.clockCheck.earliestMs,
      buckets: [
        ...this.#parts.buckets
          .listForClients()
          .map((each) => describeBucket(this.#parts.cluster, each)),
        ...this.#parts.linearizableBuckets.list(),
      ].sort((a, b) => (a.name < b.name ? -1 : 1)),
    });
  }

  showBucket({ name }: Pick<ShowBucketRequest, "name">): ShowBucketResponse | Failure {
    const linearizable = this.#parts.linearizableBuckets.describe(name);
    if (linearizable !== undefined) {
      return create(ShowBucketResponseSchema, { bucket: linearizable });
    }
    const bucket = this.#parts.buckets.get(name);
    if (bucket === undefined) return unknownBucket(this.#parts.buckets, name);
    return create(ShowBucketResponseSchema, {
      bucket: describeBucket(this.#parts.cluster, bucket),
    });
  }

  bucketSizes(buckets: readonly WireBucket[]): Promise<BucketSize[]> {
    return bucketSizes(this.#parts, buckets);
  }

  indexStates(bucket: string): Promise<IndexState[]> {
    return indexStates(this.#parts, bucket);
  }

  async top(mayRead: (bucket: string) => boolean): Promise<GetTopResponse | Failure> {
    return this.#parts.readiness.refusal ?? top(this.#parts, this.#nodeIds(), mayRead);
  }

  async setUser({ user }: SetUserRequest): Promise<SetUserResponse | Failure> {
    const { refusal } = this.#parts.readiness;
    if (refusal !== undefined) return refusal;
    const changed = await this.#parts.users.set(user ?? create(UserSchema), this.#living);
    return "user" in changed ? create(SetUserResponseSchema, changed) : changed;
  }

  async revokeCertificate({
    certificate,
    undo,
  }: RevokeCertificateRequest): Promise<RevokeCertificateResponse | Failure> {
    const changed =
      this.#parts.readiness.refusal ??
      (await this.#parts.users.revoke(certificate, undo, this.#living));
    if (!("user" in changed)) return changed;
    return create(RevokeCertificateResponseSchema, {
      certificate: changed.user.name,
      unheard: changed.unheard,
    });
  }

  /** The other nodes that must hear of new permissions. Whoever is dead or has left serves nobody. */
  get #living(): string[] {
    return this.#parts.membership.others
      .filter(({ state }) => state === "alive" || state === "suspect")
      .map(({ id }) => id);
  }

  listUsers(): ListUsersResponse {
    const { users, cluster } = this.#parts;
    return create(ListUsersResponseSchema, {
      users: users.list().filter((user) => !isRevocation(user)),
      revokedCertificates: users.revoked,
      removedNodes: cluster.hasRing ? [...cluster.ring.record.removed] : [],
      ...(cluster.hasRing && { featureLevel: cluster.ring.record.featureLevel }),
    });
  }

  /** Lists the hints of this node, and counts those of the others. */
  async listHints({ limit }: ListHintsRequest): Promise<ListHintsResponse | Failure> {
    const { refusal } = this.#parts.readiness;
    if (refusal !== undefined) return refusal;
    const { hints } = await this.#parts.store.hints.list(undefined, limit === 0 ? 100 : limit);
    return create(ListHintsResponseSchema, {
      hints: hints.map(({ rowKey, intendedFor, sinceMs, versions }) => {
        const { bucket, key, keyGroup: group } = parseRowKey(rowKey);
        return { bucket, key, group, intendedFor, sinceMs, bytes: versions.length };
      }),
      nodes: await Promise.all(this.#nodeIds().map((id) => this.#hintCountOf(id))),
      nodeId: this.#parts.self,
    });
  }

  async drainHints(): Promise<DrainHintsResponse | Failure> {
    const { refusal } = this.#parts.readiness;
    if (refusal !== undefined) return refusal;
    const { handoff, self } = this.#parts;
    const { drained, waiting } = await handoff.drain();
    // The pass cannot see hints that a damaged disk hides, or that were added behind it. The shards count all of them.
    const { hints, error } = await this.#hintCountOf(self);
    if (error !== undefined) return error;
    return create(DrainHintsResponseSchema, {
      drained,
      waiting: Math.max(waiting, hints),
      nodeId: self,
    });
  }

  async backUp({ directory }: BackUpRequest): Promise<BackUpResponse | Failure> {
    const { self, backUp } = this.#parts;
    if (backUp === undefined) {
      return failure(
        Error_Code.INVALID,
        "this node keeps its data in memory: there is nothing to back up",
      );
    }
    try {
      return create(BackUpResponseSchema, { ...(await backUp(directory)), nodeId: self });
    } catch (error) {
      // The store's own message is about its data disk, where writes wait for space.
      if (error instanceof StorageError && error.kind === "full") {
        return failure(
          Error_Code.UNAVAILABLE,
          `no backup was made, because the disk of ${directory} is full: make room there, or name a directory on another disk`,
        );
      }
      return failure(Error_Code.INVALID, error instanceof Error ? error.message : String(error));
    }
  }

  /** All owners and members, whether they run or not. */
  #nodeIds(): NodeId[] {
    const { cluster, self } = this.#parts;
    const ids = new Set([self, ...cluster.ring.record.owners.map(({ id }) => id)]);
    for (const { id } of this.#parts.membership.others) ids.add(id);
    return [...ids].sort();
  }

  async #statusOf(id: NodeId): Promise<NodeStatus> {
    const { cluster, processes, peers, self, reporter, membership } = this.#parts;
    const status = {
      id,
      owner: cluster.ring.record.owners.some((each) => each.id === id),
      address: cluster.addresses().find((address) => address.id === id)?.address ?? "",
      region: cluster.ring.regionOf(id) || undefined,
      cell: cluster.ring.record.owners.find((each) => each.id === id)?.cell,
      incarnation: membership.incarnationOf(id),
      version: membership.versionOf(id),
      state: "alive",
      protocol: processes.protocolWith(id),
    };
    if (id === self) return create(NodeStatusSchema, { ...status, ...(await reporter.report()) });
    const state = membership.stateOf(id) ?? "unknown";
    const seen = {
      ...status,
      state,
      phi: peers.phi(id),
      latencyMs: peers.averageLatencyMs(id),
      latencyP95Ms: peers.expectedLatencyMs(id),
      circuit: CIRCUITS[peers.circuitOf(id) ?? "open"],
      nameFault: peers.nameFaultOf(id),
    };
    const facts = await this.#ask(id, state === "dead" ? ASK_TIMEOUT_MS / 4 : ASK_TIMEOUT_MS);
    if (typeof facts === "string") return create(NodeStatusSchema, seen);
    const { $typeName: _, $unknown: __, ...told } = facts.report;
    return create(NodeStatusSchema, { ...seen, ...told, roundTripMs: facts.latencyMs });
  }

  /** Returns the node's report, or a string that says why there is none. */
  async #ask(
    id: NodeId,
    timeoutMs: number,
  ): Promise<{ report: NodeReport; latencyMs: number } | string> {
    const request = create(NodeReportRequestSchema);
    const { peers } = this.#parts;
    // A node that is too busy, or whose disk hangs, can still say so. Only urgent calls pass its open circuit.
    const urgent = peers.isUp(id) && peers.circuitOf(id) !== "closed";
    const asked = await askPeer(peers, id, "report", request, timeoutMs, { urgent });
    if (asked.type !== "answer") return asked.reason;
    return { report: asked.value, latencyMs: asked.latencyMs };
  }

  async #hintCountOf(nodeId: NodeId): Promise<HintCount> {
    const facts = await this.#ask(nodeId, ASK_TIMEOUT_MS);
    const silence = typeof facts === "string" ? facts : "its disk does not answer";
    if (typeof facts === "string" || facts.report.diskSilent) {
      return create(HintCountSchema, { nodeId, error: failure(Error_Code.UNAVAILABLE, silence) });
    }
    const { hints, hintBytes } = facts.report;
    return create(HintCountSchema, { nodeId, hints, bytes: hintBytes });
  }
}

function unknownBucket(buckets: Buckets, name: string): Failure {
  if (buckets.isDroppedName(name)) return droppedBucket(name, buckets.generationOf(name));
  return failure(
    Error_Code.BUCKET_UNKNOWN,
    `there is no bucket "${name}": a put creates it with the defaults, \`coterie bucket create\` with others`,
  );
}
