import { INTERVAL_MS as COMPARISON_INTERVAL_MS } from "@coterie/anti-entropy";
import { Coordinator } from "@coterie/quorum";
import { PassLoop } from "../background/pass-loop.ts";
import { BucketFinder } from "../buckets/bucket-finder.ts";
import { Buckets } from "../buckets/buckets.ts";
import { DroppedRowRemover } from "../buckets/dropped-row-remover.ts";
import { RedefinedRowMover } from "../buckets/redefined-row-mover.ts";
import { CollectionLeader } from "../collection/collection-leader.ts";
import { CollectionParticipant } from "../collection/collection-participant.ts";
import { EraSync } from "../collection/era-sync.ts";
import { journalMaintenance } from "../feed/journal-maintenance.ts";
import { Handoff } from "../hints/handoff.ts";
import { LinearizableCopier } from "../linearizable/linearizable-copier.ts";
import { PeerComparison } from "../repair/peer-comparison.ts";
import { ReplicaRecovery } from "../repair/replica-recovery.ts";
import { UnrecordedStart } from "../repair/unrecorded-start.ts";
import { ClusterReplicas } from "../replicas/cluster-replicas.ts";
import { EmptyPartitions } from "../replicas/empty-partitions.ts";
import { ClusterRingRegister } from "../ring/register/cluster-ring-register.ts";
import { CopiedPartitions } from "../ring-changes/copied-partitions.ts";
import { LeftoverRemover } from "../ring-changes/leftover-remover.ts";
import { PartitionCopier } from "../ring-changes/partition-copier.ts";
import { RingChangeDriver } from "../ring-changes/ring-change-driver.ts";
import { RingChangeReporter } from "../ring-changes/ring-change-reporter.ts";
import { RingReportPoller } from "../ring-changes/ring-report-poller.ts";
import type { LocalState } from "../storage/local-state.ts";
import type { StorageNodeConfig } from "../storage-node-config.ts";
import type { CommonParts } from "./common-parts.ts";
import type { NodeHealth } from "./node-health.ts";

/** How soon a node is told again of a drop or a change of settings. */
const REMINDER_PAUSE_MS = 1_000;

/** How this node replicates rows: it coordinates requests, copies partitions, repairs replicas and collects deletes. */
export interface NodeReplication {
  readonly buckets: Buckets;
  readonly bucketFinder: BucketFinder;
  readonly bucketReminders: PassLoop;
  readonly droppedRowRemover: DroppedRowRemover;
  readonly journalMaintenance: PassLoop;
  readonly replicas: ClusterReplicas;
  readonly emptyPartitions: EmptyPartitions;
  readonly coordinator: Coordinator;
  readonly handoff: Handoff;
  readonly copiedPartitions: CopiedPartitions;
  readonly partitionCopier: PartitionCopier;
  readonly leftoverRemover: LeftoverRemover;
  readonly redefinedRowMover: RedefinedRowMover;
  readonly changeReporter: RingChangeReporter;
  readonly reportPoller: RingReportPoller;
  readonly ringRegister: ClusterRingRegister;
  readonly ringChangeDriver: RingChangeDriver;
  readonly unrecordedStart: UnrecordedStart;
  readonly recovery: ReplicaRecovery;
  readonly peerComparison: PeerComparison;
  readonly eraSync: EraSync;
  readonly collectionParticipant: CollectionParticipant;
  readonly collectionLeader: CollectionLeader;
}

/** Each part comes after those that it uses. */
export function buildNodeReplication(
  config: StorageNodeConfig,
  common: CommonParts,
  { facts, acceptor }: LocalState,
  { readiness, slowness, gate }: NodeHealth,
): NodeReplication {
  const { antiEntropy = {}, replicasDefault } = config;
  const { clock, timers, random, store } = common;
  const isQuiet = (): boolean => gate.isQuiet;
  // Buckets, and access to the replicas of their rows.
  const buckets = new Buckets(common);
  const bucketFinder = new BucketFinder({ ...common, buckets, replicasDefault });
  const bucketReminders = new PassLoop({
    timers,
    pauseMs: () => (buckets.hasChanges ? REMINDER_PAUSE_MS : undefined),
    pass: () => buckets.remindPeers(),
  });
  const droppedRowRemover = new DroppedRowRemover({ ...common, buckets, isQuiet });
  const replicas = new ClusterReplicas({ ...common, buckets });
  const coordinator = new Coordinator({ clock, timers, random, replicas });
  const handoff = new Handoff({
    ...common,
    buckets,
    replicas,
    slownessMs: () => slowness.slownessMs,
  });

  // Ring changes.
  const linearizableCopier = new LinearizableCopier(common);
  const emptyPartitions = new EmptyPartitions(common);
  const copiedPartitions = new CopiedPartitions(store);
  const partitionCopier = new PartitionCopier({
    ...common,
    buckets,
    replicas,
    copiedPartitions,
    emptyPartitions,
    linearizableCopier,
    slownessMs: () => slowness.slownessMs,
    isQuiet,
  });
  const leftoverRemover = new LeftoverRemover({ ...common, buckets, replicas, isQuiet });
  const redefinedRowMover = new RedefinedRowMover({
    ...common,
    buckets,
    replicas,
    onMoved: () => leftoverRemover.lookAgain(),
  });
  const changeReporter = new RingChangeReporter({
    ...common,
    buckets,
    copiedPartitions,
    leftoverRemover,
    linearizableCopier,
    hints: () => handoff.report(),
  });
  const reportPoller = new RingReportPoller({ ...common, changeReporter });
  const ringRegister = new ClusterRingRegister({ ...common, reports: () => reportPoller.poll() });
  const ringChangeDriver = new RingChangeDriver({
    ...common,
    ringRegister,
    reportPoller,
    acceptor,
  });

  // Repair, and the removal of what was deleted.
  const peerComparison = new PeerComparison({ ...common, buckets, replicas });
  const unrecordedStart = new UnrecordedStart(common);
  const recovery = new ReplicaRecovery({
    ...common,
    buckets,
    ringRegister,
    peerComparison,
    emptyPartitions,
    linearizableCopier,
    unrecordedStart,
    damagedMs: antiEntropy.intervalMs ?? COMPARISON_INTERVAL_MS,
  });
  const eraSync = new EraSync({ ...common, facts, buckets });
  const collectionParticipant = new CollectionParticipant({
    ...common,
    eraSync,
    drainHints: () => handoff.drain(),
    leftovers: () => leftoverRemover.report().partitions,
  });
  const collectionLeader = new CollectionLeader({
    ...config.collection,
    ...common,
    readiness,
    buckets,
    eraSync,
    collectionParticipant,
  });
  return {
    buckets,
    bucketFinder,
    bucketReminders,
    droppedRowRemover,
    journalMaintenance: journalMaintenance({ ...common, buckets, ringRegister }),
    replicas,
    emptyPartitions,
    coordinator,
    handoff,
    copiedPartitions,
    partitionCopier,
    leftoverRemover,
    redefinedRowMover,
    changeReporter,
    reportPoller,
    ringRegister,
    ringChangeDriver,
    unrecordedStart,
    recovery,
    peerComparison,
    eraSync,
    collectionParticipant,
    collectionLeader,
  };
}
