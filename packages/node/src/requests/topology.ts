import type { Owner } from "@coterie/hash-ring";
import type { LinearizableCoordinator } from "@coterie/quorum";
import {
  create,
  Error_Code,
  type GetTopologyResponse,
  GetTopologyResponseSchema,
} from "@coterie/wire";
import { describeBucket } from "../cluster/buckets/feed-of-bucket.ts";
import type { Core } from "../cluster/core/core.ts";
import { requestRegion, servingRegions } from "../cluster/peers/request-region.ts";
import type { LinearizableBuckets } from "../linearizable/linearizable-buckets.ts";
import { type Failure, failure } from "../local/wire/failure.ts";

export interface TopologyParts
  extends Pick<Core, "clockCheck" | "cluster" | "readiness" | "buckets" | "peers"> {
  readonly linearizableBuckets: Pick<LinearizableBuckets, "list">;
  readonly linearizableCoordinator: Pick<LinearizableCoordinator, "newestVersion">;
  readonly collectGraceMs: number;
}

/** The ring, the addresses and the buckets, for clients that send requests straight to a replica. */
export function topologyOf(parts: TopologyParts): GetTopologyResponse | Failure {
  const { clockCheck, cluster, readiness, peers, buckets, linearizableBuckets, collectGraceMs } =
    parts;
  if (!cluster.hasRing) return failure(Error_Code.NOT_READY, readiness.whyNotReady ?? "");
  const { epoch, partitions, phase, next, owners: old } = cluster.ring.record;
  // The owners that answer reads. During a ring change they take writes as well.
  const owners = phase === "switched" ? next : old;
  const { ring } = cluster;
  const own = requestRegion(ring, cluster.self);
  const addresses = cluster.addressesForClients();
  const silent = owners
    .map(({ id }) => id)
    .filter((id) => id !== cluster.self && (!peers.isUp(id) || peers.refuses(id)));
  const ownersOf = (name: string): readonly Owner[] =>
    owners.filter(({ region = "" }) => region === name || ring.regions.length === 1);
  const partOf = (name: string) => ({
    owners: ownersOf(name).map((owner) => ({ seat: owner.id, ...owner })),
    // Among several regions, a member that owns nothing may be anywhere.
    addresses: addresses.filter(
      ({ id }) => ring.regions.length === 1 || ring.regionOf(id) === name,
    ),
  });
  return create(GetTopologyResponseSchema, {
    clusterId: cluster.clusterId,
    epoch,
    partitions,
    ...partOf(own),
    otherRegions: servingRegions(ring)
      .filter((name) => name !== own)
      .map(partOf),
    buckets: [
      ...buckets.listForClients().map((each) => describeBucket(cluster, each)),
      ...linearizableBuckets.list(),
    ],
    silent,
    wallMs: clockCheck.toldMs,
    passedMs: clockCheck.earliestMs,
    collectGraceMs,
    newestVersion: parts.linearizableCoordinator.newestVersion(epoch),
  });
}
