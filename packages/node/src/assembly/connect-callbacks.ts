import { ALL_REGIONS } from "@coterie/hash-ring/internal";
import { boundariesOf } from "../cluster/boundaries.ts";
import { type RemovalNotice, removalNoticeIn } from "../cluster/removed-node.ts";
import type { NodeLinearizableKeys } from "./node-linearizable-keys.ts";
import type { NodeNetwork } from "./node-network.ts";
import type { NodeReplication } from "./node-replication.ts";
import type { NodeServices } from "./node-services.ts";

/**
 * Sets the callbacks through which earlier parts of the node tell later ones something. They cannot be passed to
 * the constructors, because the later parts need the earlier ones first.
 */
export function connectCallbacks(
  {
    peers,
    installedRing,
    ringGossip,
    membership,
    cluster,
    processes,
    greeting,
    ringRegisterClient,
    users,
  }: NodeNetwork,
  {
    buckets,
    bucketReminders,
    droppedRowRemover,
    journalMaintenance,
    replicas,
    handoff,
    eraSync,
    leftoverRemover,
    unrecordedStart,
  }: NodeReplication,
  { linearizableBuckets, linearizableUpkeep, abandonedReservations }: NodeLinearizableKeys,
  { clients, regionComparison }: NodeServices,
  onRemoved: (notice: RemovalNotice) => void,
): void {
  peers.hooks = {
    hello: () => cluster.hello(),
    check: (id, theirs, identity) => greeting.check(theirs, identity, id),
    onAnswer: (theirs, address, identity) => {
      const notice = removalNoticeIn(theirs, address, identity, cluster);
      if (notice !== undefined) onRemoved(notice);
    },
    onUp: (id) => {
      processes.heard(id);
      void buckets.exchangeWith(id);
      void users.exchangeWith(id);
      if (cluster.hasRing) void ringGossip.agreeWith(id);
      handoff.passNow();
    },
    boundaryTo: boundariesOf(cluster),
    isSpread: (bucket) => linearizableBuckets.get(bucket)?.home === ALL_REGIONS,
    onArrival: (id) => processes.heard(id),
  };
  installedRing.onState = (state) => {
    if (state.value.record.removed.includes(cluster.self)) {
      // Nodes that were removed with this one may reach nobody else.
      void ringGossip.spread();
      return onRemoved("certain");
    }
    ringRegisterClient.learn(state);
    eraSync.onRing(state.value.record);
    leftoverRemover.onRing(state.value.record);
    buckets.hideLinearizableNames();
    droppedRowRemover.start();
    journalMaintenance.start();
    regionComparison.start();
    unrecordedStart.onRing();
    linearizableUpkeep.onRing();
    abandonedReservations.onRing();
    clients.watches.checkPlaces();
    membership.forget(state.value.record.removed);
    // Hints may now belong to other primaries, and a node that leaves must deliver the hints that it keeps.
    handoff.passNow();
  };
  buckets.onChanged = () => {
    bucketReminders.start();
    clients.watches.checkPlaces();
    droppedRowRemover.start();
  };
  replicas.onMissed = (node, row, versions, era) => handoff.keepHint(node, row, versions, era);
}
