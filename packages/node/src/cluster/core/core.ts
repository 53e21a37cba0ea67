import { INTERVAL_MS as COMPARISON_INTERVAL_MS } from "@coterie/anti-entropy/internal";
import type { NodeId } from "@coterie/core";
import { Coordinator } from "@coterie/quorum";
import type { LocalState } from "../../local/storage/local-state.ts";
import type { NodePorts } from "../../node-ports.ts";
import type { StorageNodeConfig } from "../../storage-node-config.ts";
import { BucketCreator } from "../buckets/bucket-creator.ts";
import { BucketFinder } from "../buckets/bucket-finder.ts";
import { BucketVotes } from "../buckets/bucket-votes.ts";
import { Buckets } from "../buckets/buckets.ts";
import { OwnerInquiry } from "../buckets/owner-inquiry.ts";
import { ClusterReplicas } from "../replicas/cluster-replicas.ts";
import { CopyPace } from "../replicas/copy-pace.ts";
import { EmptyPartitions } from "../replicas/empty-partitions.ts";
import { RowCopier } from "../replicas/row-copier.ts";
import { ClusterRingRegister } from "../ring/register/cluster-ring-register.ts";
import { RingReportPoller } from "../ring/register/ring-report-poller.ts";
import { buildNodeHealth, type NodeHealth } from "./node-health.ts";
import { buildNodeNetwork, type NodeNetwork } from "./node-network.ts";

/**
 * What every feature of a node is built on: its storage, its cluster, the ring, the buckets and the replicas of rows.
 * A class takes a `Pick` of the core, so that its needs stay visible.
 */
export interface Core
  extends Pick<NodePorts, "clock" | "timers" | "random" | "onEvent">,
    LocalState,
    NodeNetwork,
    NodeHealth {
  readonly self: NodeId;
  readonly config: StorageNodeConfig;
  readonly ports: NodePorts;
  readonly buckets: Buckets;
  readonly bucketVotes: BucketVotes;
  readonly ownerInquiry: OwnerInquiry;
  readonly bucketCreator: BucketCreator;
  readonly bucketFinder: BucketFinder;
  readonly replicas: ClusterReplicas;
  readonly coordinator: Coordinator;
  readonly emptyPartitions: EmptyPartitions;
  readonly copyPace: CopyPace;
  readonly rowCopier: RowCopier;
  readonly reportPoller: RingReportPoller;
  readonly ringRegister: ClusterRingRegister;
  /** How often replicas are compared. */
  readonly comparisonIntervalMs: number;
}

/** These members of the core, and those that nearly every class needs. */
export type CoreWith<Member extends keyof Core> = Pick<
  Core,
  Member | "self" | "clock" | "timers" | "random" | "onEvent"
>;

export function buildCore(config: StorageNodeConfig, ports: NodePorts, local: LocalState): Core {
  const { clock, timers, random, onEvent } = ports;
  const network = buildNodeNetwork(config, ports, local);
  const base = {
    self: local.firstStart.nodeId,
    clock,
    timers,
    random,
    onEvent,
    ...local,
    ...network,
  };
  const buckets = new Buckets(base);
  const bucketVotes = new BucketVotes({ ...base, buckets });
  const ownerInquiry = new OwnerInquiry({ ...base, buckets });
  const bucketCreator = new BucketCreator({ ...base, buckets, bucketVotes, ownerInquiry });
  const bucketParts = { buckets, bucketVotes, ownerInquiry, bucketCreator };
  const replicas = new ClusterReplicas({ ...base, buckets });
  const reportPoller = new RingReportPoller(base);
  const health = buildNodeHealth(config, ports, local, network);
  const copyPace = new CopyPace({ ...base, ...health, config });
  return {
    ...base,
    ...health,
    config,
    ports,
    ...bucketParts,
    bucketFinder: new BucketFinder({
      ...base,
      ...bucketParts,
      replicasDefault: config.replicasDefault,
    }),
    replicas,
    coordinator: new Coordinator({ clock, timers, random, replicas }),
    emptyPartitions: new EmptyPartitions(base),
    copyPace,
    rowCopier: new RowCopier({ ...base, buckets, replicas, copyPace }),
    reportPoller,
    ringRegister: new ClusterRingRegister({ ...base, reports: () => reportPoller.poll() }),
    comparisonIntervalMs: config.antiEntropy?.intervalMs ?? COMPARISON_INTERVAL_MS,
  };
}
