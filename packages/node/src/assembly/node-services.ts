import { INTERVAL_MS as COMPARISON_INTERVAL_MS } from "@coterie/anti-entropy";
import { SessionServer } from "@coterie/peer-session";
import {
  type NodeHello,
  type PeerCall,
  type PeerReply,
  weighPeerCall,
  weighPeerReply,
} from "@coterie/wire";
import { ClusterBackup } from "../backup/cluster-backup.ts";
import { FAR_IN_FLIGHT_MAX } from "../cluster/peers.ts";
import { GRACE_MS } from "../collection/collection-leader.ts";
import { FeedReader } from "../feed/feed-reader.ts";
import { faultEvent } from "../node-event.ts";
import type { NodePorts } from "../node-ports.ts";
import { SlowRequests } from "../observation/slow-requests.ts";
import { TrafficCounter } from "../observation/traffic-counter.ts";
import { type ClientSessions, clientSessions } from "../operations/client-sessions.ts";
import { LogLevels } from "../operators/log-levels.ts";
import { Monitoring } from "../operators/monitoring.ts";
import { NodeReporter } from "../operators/node-reporter.ts";
import { OperatorService } from "../operators/operator-service.ts";
import { regionLags } from "../operators/region-lags.ts";
import { RepairOperations } from "../operators/repair-operations.ts";
import { BatchingCoordinator } from "../overload/batching-coordinator.ts";
import { PeerService, rejectedCall } from "../peer-calls/peer-service.ts";
import { RegionComparison } from "../repair/region-comparison.ts";
import { ReplicaComparison } from "../repair/replica-comparison.ts";
import { PartitionService } from "../replicas/partition-service.ts";
import { RowService } from "../replicas/row-service.ts";
import { ClientService } from "../requests/client-service.ts";
import { CoordinatorAdapter } from "../requests/coordinator-adapter.ts";
import { DataTypeRequests } from "../requests/data-types/data-type-requests.ts";
import { RecentIncrements } from "../requests/data-types/recent-increments.ts";
import { RemovalFinder } from "../requests/data-types/removal-finder.ts";
import { Tallies } from "../requests/data-types/tallies.ts";
import { RequestRouter } from "../requests/routing/request-router.ts";
import type { AdmissionService } from "../start/admission-service.ts";
import type { NodeStart } from "../start/node-start.ts";
import type { LocalState } from "../storage/local-state.ts";
import type { StorageNodeConfig } from "../storage-node-config.ts";
import type { CommonParts } from "./common-parts.ts";
import type { NodeHealth } from "./node-health.ts";
import type { NodeLinearizableKeys } from "./node-linearizable-keys.ts";
import type { NodeReplication } from "./node-replication.ts";

/** What this node does for clients, operators and other nodes. */
export interface NodeServices {
  readonly clients: ClientService;
  readonly clientSessions: ClientSessions;
  readonly operators: OperatorService;
  readonly feeds: FeedReader;
  readonly monitoring: Monitoring;
  /** These two cover both rows and linearizable keys. */
  readonly regionComparison: RegionComparison;
  readonly replicaComparison: ReplicaComparison;
  readonly sessions: SessionServer<NodeHello, PeerCall, PeerReply>;
}

interface NodeServicesParts {
  readonly config: StorageNodeConfig;
  readonly ports: NodePorts;
  readonly local: LocalState;
  readonly common: CommonParts;
  readonly health: NodeHealth;
  readonly replication: NodeReplication;
  readonly linearizable: NodeLinearizableKeys;
  readonly admissionService: AdmissionService;
  readonly nodeStart: NodeStart;
}

/** Each service comes after those that it uses. */
export function buildNodeServices(parts: NodeServicesParts): NodeServices {
  const { config, ports, common, replication, linearizable, admissionService, nodeStart } = parts;
  const { acceptor, lives, startId } = parts.local;
  const { readiness, slowness, gate, troubles } = parts.health;
  const { clock, timers, random, onEvent, store } = common;
  const { cluster, clockCheck, processes, helloCheck, greeting } = common;
  const {
    linearizableBuckets,
    linearizableRequests,
    linearizableKeyService,
    linearizableCoordinator,
  } = linearizable;
  const { buckets, bucketFinder, replicas, emptyPartitions, coordinator, handoff } = replication;
  const { changeReporter, reportPoller, ringRegister } = replication;
  const { recovery, peerComparison, eraSync, collectionParticipant, collectionLeader } =
    replication;
  const { limits, antiEntropy = {} } = config;
  const spans =
    config.slowRequestMs === undefined
      ? ports.spans
      : new SlowRequests({
          ...common,
          thresholdMs: config.slowRequestMs,
          troubles: () => Object.values(troubles()),
          running: () => gate.requests,
          traces: ports.spans,
        });
  const batching = new BatchingCoordinator(coordinator, clock, timers);
  const coordinatorAdapter = new CoordinatorAdapter(batching, clockCheck, replicas, coordinator);
  const router = new RequestRouter({
    ...common,
    replicas,
    coordinatorAdapter,
    whyNotFallback: () => eraSync.whyNotFallback,
    onHintKept: (intendedFor) => handoff.onHintKept(intendedFor),
  });
  const increments = new RecentIncrements(clock, startId, new Tallies(clock, timers, random));
  const removalFinder = new RemovalFinder(coordinatorAdapter);
  const dataTypeRequests = new DataTypeRequests({ ...common, removalFinder, increments, router });
  const traffic = new TrafficCounter(clock, () => cluster.ring.record.partitions);
  const clients = new ClientService({
    ...common,
    readiness,
    buckets,
    bucketFinder,
    linearizableBuckets,
    linearizableKeyService,
    linearizableRequests,
    router,
    dataTypeRequests,
    gate,
    traffic,
    limits,
    collectGraceMs: config.collection?.graceMs ?? GRACE_MS,
    knowsEras: () => eraSync.whyNotFallback === undefined,
    readsMayCreateBuckets: (config.tls ?? "off") === "off",
    onRequest: ports.onRequest,
    spans,
    showKeys: config.showKeys === true,
  });
  const onFault = (error: unknown, doing: string): void => onEvent(faultEvent(doing, error));
  const comparing = {
    ...common,
    buckets,
    peerComparison,
    linearizableComparison: linearizable.linearizableComparison,
    isSlow: (): boolean => slowness.trouble !== undefined,
  };
  const replicaComparison = new ReplicaComparison({ ...comparing, options: antiEntropy });
  const regionComparison = new RegionComparison({ ...comparing, ...antiEntropy, readiness });
  const reporter = new NodeReporter({
    ...common,
    troubles: () => Object.values(troubles()),
    regionLags: () => regionLags({ ...common, handoff, regionComparison }),
    replicaComparison,
    recovery,
    collectionLeader,
    featureLevel: cluster.featureLevel,
    ports,
  });
  const { log } = ports;
  const logLevels = new LogLevels({ ...common, log });
  const repairs = new RepairOperations({
    ...common,
    readiness,
    buckets,
    replicaComparison,
    recovery,
  });
  const partitionService = new PartitionService(
    store,
    () => cluster.ring.record.epoch,
    () => gate.isQuiet,
  );
  const rowService = new RowService({
    ...common,
    replicas,
    buckets,
    whyNotFallback: () => eraSync.whyNotFallback,
    onHintKept: (intendedFor) => handoff.onHintKept(intendedFor),
    whyKept: (row, n, versions) => collectionLeader.explain(row, n, versions),
  });
  const peerService = new PeerService({
    ...common,
    buckets,
    rowService,
    linearizableKeyService,
    clients,
    collectionParticipant,
    acceptor,
    changeReporter,
    reporter,
    partitionService,
    repairs,
    logLevels,
    admissionService,
    traffic,
    spans,
  });
  const clusterBackup = new ClusterBackup({
    ...common,
    reportPoller,
    ringRegister,
    linearizableKeyService,
    linearizableBuckets,
    linearizableCoordinator,
    readiness,
    buckets,
    partitionService,
    emptyPartitions,
    replicas,
    slownessMs: () => (gate.isQuiet ? 0 : slowness.slownessMs),
  });
  const operators = new OperatorService({
    ...common,
    defaultN: bucketFinder.defaultN,
    readiness,
    buckets,
    bucketFinder,
    linearizableBuckets,
    linearizableReplicas: linearizable.linearizableReplicas,
    reporter,
    handoff,
    ringRegister,
    reportPoller,
    collectionLeader,
    backUp: ports.backUp,
    clusterBackup,
    repairs,
    logLevels,
    nodeStart,
    traffic,
  });
  const feeds = new FeedReader({
    ...common,
    readiness,
    buckets,
    bucketFinder,
    replicas,
    coordinator,
    gate,
    limits,
  });
  const monitoring = new Monitoring({
    ...common,
    readiness,
    handoff,
    replicaComparison,
    comparisonIntervalMs: antiEntropy.intervalMs ?? COMPARISON_INTERVAL_MS,
    collectionLeader,
    changeReporter,
    troubles,
    requests: () => clients.requests,
    waiters: () => clients.longPolls.size,
    regionLags: () => regionLags({ ...common, handoff, regionComparison }),
  });
  const sessions: NodeServices["sessions"] = new SessionServer({
    clock,
    timers,
    greet: (theirs, _, identity) => greeting.greet(theirs, identity),
    handle: (call, { peer, session }) => {
      const refused = helloCheck.confirm(peer);
      if (refused !== undefined) {
        session.close(refused);
        return rejectedCall(call, { type: "draining", detail: refused });
      }
      const { case: kind, value } = call.body;
      if (kind === "swim") lives.hear(peer.nodeId, peer.startId, value.beat);
      return peerService.answer(call, peer.address, session);
    },
    reject: rejectedCall,
    limits: { inFlightMax: 2 * FAR_IN_FLIGHT_MAX },
    isLongPoll: common.peers.isLongPoll,
    onClose: (session) => clients.longPolls.endAllOf(session),
    weighCall: weighPeerCall,
    weighReply: weighPeerReply,
    onArrival: ({ peer }) => processes.heard(peer.nodeId, peer.startId),
    onFault: (error, call) => onFault(error, `answering a call (${call.body.case})`),
  });
  return {
    clients,
    clientSessions: clientSessions({ ...common, startId, clients, operators, feeds, onFault }),
    feeds,
    operators,
    monitoring,
    replicaComparison,
    regionComparison,
    sessions,
  };
}
