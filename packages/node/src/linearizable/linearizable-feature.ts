import { type Clock, toHex } from "@coterie/core";
import { LinearizableCoordinator } from "@coterie/quorum";
import { Transactions } from "@coterie/quorum/internal";
import type { Core } from "../cluster/core/core.ts";
import type { Answering } from "../cluster/core/feature.ts";
import { GRACE_MS } from "../storage-node-config.ts";
import { AbandonedReservations } from "./abandoned-reservations.ts";
import { ClusterLinearizableReplicas } from "./cluster-linearizable-replicas.ts";
import { ClusterRegisters } from "./cluster-registers.ts";
import { EndedLeases } from "./ended-leases.ts";
import { LeaseAges } from "./lease-ages.ts";
import { LinearizableBuckets } from "./linearizable-buckets.ts";
import { LinearizableComparison } from "./linearizable-comparison.ts";
import { LinearizableCopier } from "./linearizable-copier.ts";
import { LinearizableKeyService } from "./linearizable-key-service.ts";
import { LinearizableRanges } from "./linearizable-ranges.ts";
import { LinearizableRequests } from "./linearizable-requests.ts";
import { LinearizableUpkeep } from "./linearizable-upkeep.ts";
import { SettledDeletes } from "./settled-deletes.ts";

export interface LinearizableFeature
  extends Answering<
    "scanLinearizableKeys" | "linearizableRange" | "settleDeletes" | "transactionStep"
  > {
  readonly linearizableBuckets: LinearizableBuckets;
  readonly linearizableKeyService: LinearizableKeyService;
  readonly linearizableReplicas: ClusterLinearizableReplicas;
  readonly linearizableCoordinator: LinearizableCoordinator;
  readonly transferCoordinator: LinearizableCoordinator;
  readonly linearizableRequests: LinearizableRequests;
  readonly registers: ClusterRegisters;
  readonly transactions: Transactions;
  readonly linearizableComparison: LinearizableComparison;
  readonly linearizableCopier: LinearizableCopier;
  readonly linearizableUpkeep: LinearizableUpkeep;
}

/** Bytes of a start id in each ballot. */
const PROPOSER_BYTES = 8;

/** The linearizable keys of a node: their buckets, this node as a replica, and the requests that it leads. */
export function linearizableFeature(core: Core): LinearizableFeature {
  const { clock, timers, random, store, clockCheck, startId } = core;
  const linearizableBuckets = new LinearizableBuckets(core);
  const leaseAges = new LeaseAges(clock, core.ports.sharedClock !== undefined);
  const linearizableKeyService = new LinearizableKeyService(store, linearizableBuckets, leaseAges);
  const settledDeletes = new SettledDeletes(core);
  const base = { ...core, linearizableBuckets, linearizableKeyService, leaseAges, settledDeletes };
  const linearizableReplicas = new ClusterLinearizableReplicas(base);
  const clusterClock: Clock = {
    nowMs: () => clockCheck.clusterMs,
    monotonicMs: () => clock.monotonicMs(),
  };
  const linearizableCoordinator = new LinearizableCoordinator(
    {
      clock: clusterClock,
      timers,
      random,
      replicas: linearizableReplicas,
      expiryDoubt: clockCheck,
    },
    { proposerId: toHex(startId.subarray(0, PROPOSER_BYTES)) },
  );
  // Repairs, backups and restores lead rounds of their own, which a slow link does not cut short.
  const transferReplicas = new ClusterLinearizableReplicas({ ...base, asTransfers: true });
  const transferCoordinator = new LinearizableCoordinator(
    { clock: clusterClock, timers, random, replicas: transferReplicas },
    { proposerId: toHex(startId.subarray(PROPOSER_BYTES, 2 * PROPOSER_BYTES)) },
  );
  const registers = new ClusterRegisters({ ...base, linearizableCoordinator });
  const transactions = new Transactions({
    clock: clusterClock,
    timers,
    random,
    registers,
    expiryDoubt: clockCheck,
  });
  const { intents } = transactions;
  const parts = { ...base, linearizableReplicas, linearizableCoordinator, registers, intents };
  const ranges = new LinearizableRanges(parts);
  const linearizableRequests = new LinearizableRequests({ ...parts, ranges });
  const linearizableComparison = new LinearizableComparison({
    ...core,
    linearizableReplicas: transferReplicas,
    linearizableCoordinator: transferCoordinator,
  });
  const linearizableUpkeep = new LinearizableUpkeep({
    ...parts,
    linearizableComparison,
    endedLeases: new EndedLeases(parts),
    intervalMs: core.comparisonIntervalMs,
    graceMs: core.config.collection?.graceMs ?? GRACE_MS,
  });
  const linearizableCopier = new LinearizableCopier(core);
  const abandonedReservations = new AbandonedReservations(core);
  return {
    linearizableBuckets,
    linearizableKeyService,
    linearizableReplicas,
    linearizableCoordinator,
    transferCoordinator,
    linearizableRequests,
    registers,
    transactions,
    linearizableComparison,
    linearizableCopier,
    linearizableUpkeep,
    work: [linearizableUpkeep, abandonedReservations],
    onRing: () => {
      linearizableUpkeep.onRing();
      abandonedReservations.onRing();
    },
    close: () => {
      registers.close();
      settledDeletes.stop();
      linearizableCoordinator.stop();
      transferCoordinator.stop();
      linearizableReplicas.stop();
      transferReplicas.stop();
    },
    answers: {
      scanLinearizableKeys: (request) =>
        core.copyPace.serve(request, linearizableKeyService.scan(request)),
      linearizableRange: (request) => ranges.answer(request),
      settleDeletes: (request) => settledDeletes.answer(request),
      transactionStep: (call) => registers.answer(call),
    },
  };
}
