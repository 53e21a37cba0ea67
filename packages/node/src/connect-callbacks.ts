import { ALL_REGIONS } from "@coterie/hash-ring/internal";
import type { PeerService } from "./api/peer-calls/peer-service.ts";
import type { Core } from "./cluster/core/core.ts";
import { boundariesOf } from "./cluster/peers/boundaries.ts";
import { type RemovalNotice, removalNoticeIn } from "./cluster/peers/removed-node.ts";
import { requestRegion } from "./cluster/peers/request-region.ts";
import type { Features } from "./feature-list.ts";

/**
 * Sets the callbacks through which the core tells the features something. They cannot be passed to the constructors,
 * because the features need the core first.
 */
export function connectCallbacks(
  core: Core,
  { running, linearizable: { linearizableBuckets } }: Features,
  peerService: PeerService,
  onRemoved: (notice: RemovalNotice) => void,
): void {
  const { peers, installedRing, ringGossip, cluster, greeting, membership } = core;
  peers.hooks = {
    hello: (id) => greeting.helloTo(id),
    check: (id, theirs, identity) => greeting.check(theirs, identity, id),
    onAnswer: (theirs, address, identity) => {
      const notice = removalNoticeIn(theirs, address, identity, cluster);
      if (notice !== undefined) onRemoved(notice);
    },
    isDialledByOthers: (id) => membership.isDialledByOthers(id),
    onUp: (id) => {
      membership.noteSession();
      for (const feature of running()) feature.onPeerUp?.(id);
    },
    callSelf: (id, body, timeoutMs) =>
      id === core.self ? peerService.answerSelf(body, timeoutMs) : undefined,
    boundaryTo: boundariesOf(cluster),
    regionOf: (id) => {
      if (!cluster.hasRing) return undefined;
      // If this node owns nothing, it has no region. Then its peers are the nodes that get its requests.
      const region = cluster.ring.regionOf(id);
      return id === core.self ? (region ?? requestRegion(cluster.ring, id)) : region;
    },
    isSpread: (bucket) => linearizableBuckets.get(bucket)?.home === ALL_REGIONS,
  };
  installedRing.onState = (state) => {
    if (state.value.record.removed.includes(cluster.self)) {
      // Nodes that were removed with this one may reach nobody else.
      void ringGossip.spread();
      return onRemoved("certain");
    }
    core.ringRegisterClient.learn(state);
    for (const feature of running()) feature.onRing?.(state.value.record);
  };
  core.buckets.onChanged = () => {
    for (const feature of running()) feature.onBucketsChanged?.();
  };
}
