import { INTERVAL_MS as COMPARISON_INTERVAL_MS } from "@coterie/anti-entropy";
import { type Clock, toHex } from "@coterie/core";
import { LinearizableCoordinator } from "@coterie/quorum";
import { AbandonedReservations } from "../linearizable/abandoned-reservations.ts";
import { ClusterLinearizableReplicas } from "../linearizable/cluster-linearizable-replicas.ts";
import { ExpiredKeyRemover } from "../linearizable/expired-key-remover.ts";
import { LinearizableBuckets } from "../linearizable/linearizable-buckets.ts";
import { LinearizableComparison } from "../linearizable/linearizable-comparison.ts";
import { LinearizableKeyService } from "../linearizable/linearizable-key-service.ts";
import { LinearizableRequests } from "../linearizable/linearizable-requests.ts";
import { LinearizableUpkeep } from "../linearizable/linearizable-upkeep.ts";
import type { LocalState } from "../storage/local-state.ts";
import type { StorageNodeConfig } from "../storage-node-config.ts";
import type { CommonParts } from "./common-parts.ts";
import type { NodeReplication } from "./node-replication.ts";

/** The linearizable keys of a node: their buckets, this node as a replica, and the requests that it leads. */
export interface NodeLinearizableKeys {
  readonly linearizableBuckets: LinearizableBuckets;
  readonly linearizableKeyService: LinearizableKeyService;
  readonly linearizableReplicas: ClusterLinearizableReplicas;
  readonly linearizableCoordinator: LinearizableCoordinator;
  readonly linearizableRequests: LinearizableRequests;
  readonly linearizableComparison: LinearizableComparison;
  readonly linearizableUpkeep: LinearizableUpkeep;
  readonly abandonedReservations: AbandonedReservations;
}

/** Bytes of a start id in each ballot. */
const PROPOSER_BYTES = 8;

export function buildNodeLinearizableKeys(
  { antiEntropy }: StorageNodeConfig,
  common: CommonParts,
  { startId }: LocalState,
  {
    buckets,
    bucketFinder,
    ringRegister,
  }: Pick<NodeReplication, "buckets" | "bucketFinder" | "ringRegister">,
): NodeLinearizableKeys {
  const { clock, timers, random, store, clockCheck } = common;
  const linearizableBuckets = new LinearizableBuckets({
    ...common,
    buckets,
    bucketFinder,
    ringRegister,
  });
  const linearizableKeyService = new LinearizableKeyService(store, linearizableBuckets);
  const linearizableReplicas = new ClusterLinearizableReplicas({
    ...common,
    linearizableKeyService,
    ringRegister,
  });
  const clusterClock: Clock = {
    nowMs: () => clockCheck.clusterMs,
    monotonicMs: () => clock.monotonicMs(),
  };
  const linearizableCoordinator = new LinearizableCoordinator(
    { clock: clusterClock, timers, random, replicas: linearizableReplicas },
    { proposerId: toHex(startId.subarray(0, PROPOSER_BYTES)) },
  );
  const linearizableRequests = new LinearizableRequests({ ...common, linearizableCoordinator });
  const linearizableComparison = new LinearizableComparison({
    ...common,
    linearizableReplicas,
    linearizableCoordinator,
  });
  const linearizableUpkeep = new LinearizableUpkeep({
    ...common,
    linearizableKeyService,
    linearizableReplicas,
    linearizableComparison,
    expiredKeys: new ExpiredKeyRemover({ ...common, linearizableCoordinator }),
    intervalMs: antiEntropy?.intervalMs ?? COMPARISON_INTERVAL_MS,
  });
  return {
    linearizableBuckets,
    linearizableKeyService,
    linearizableReplicas,
    linearizableCoordinator,
    linearizableRequests,
    linearizableComparison,
    linearizableUpkeep,
    abandonedReservations: new AbandonedReservations({ ...common, ringRegister }),
  };
}
