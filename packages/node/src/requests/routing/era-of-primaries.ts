import type { Clock, NodeId } from "@coterie/core";
import { type Era, FIRST_ERA } from "@coterie/versions";
import type { ForwardingParts } from "../../cluster/forwarding/ask-coordinators.ts";
import type { Cluster } from "../../cluster/peers/cluster.ts";
import type { Peers } from "../../cluster/peers/peers.ts";
import type { ClusterReplicas } from "../../cluster/replicas/cluster-replicas.ts";
import type { RingGossip } from "../../cluster/ring/installed/ring-gossip.ts";
import type { RequestTarget } from "../key-request.ts";

export interface EraOfPrimariesParts {
  readonly clock: Clock;
  readonly cluster: Pick<Cluster, "ring">;
  readonly peers: ForwardingParts["peers"] & Pick<Peers, "rank">;
  readonly ringGossip: Pick<RingGossip, "agreeWith">;
  readonly replicas: Pick<ClusterReplicas, "read">;
}

/**
 * Finds the era of a write that this node received before it knew which collection rounds were closed. Collection
 * rounds do not sweep a node that owns nothing, or that becomes an owner only at the end of a ring change. So such a
 * node asks a primary for the era before it forwards the write. Otherwise a write that was delayed for long, for
 * example by a network partition, would look new after a collection, and bring back a deleted key. If no primary
 * answers, a fallback can tell the era as well, because every owner is swept before any owner deletes. Undefined if no
 * owner answers.
 */
export async function eraOfPrimaries(
  { clock, cluster, peers, ringGossip, replicas }: EraOfPrimariesParts,
  { rowKey, bucket, deadlineMs }: RequestTarget,
  primaries: readonly NodeId[],
  fallbacks: readonly NodeId[],
): Promise<Era | undefined> {
  const owners = [...peers.rank(primaries), ...fallbacks];
  for (const [tried, owner] of owners.entries()) {
    const monotonicMs = clock.monotonicMs();
    // Half of the time is reserved for the write itself.
    const leftMs = (deadlineMs - monotonicMs) / 2;
    const leastMs = Math.min(leftMs, 2 * peers.longestRoundTripMs);
    const patienceMs = Math.max(leastMs, leftMs / (owners.length - tried));
    const { epoch } = cluster.ring.record;
    const asFallback = fallbacks.includes(owner);
    const options = { epoch, deadlineMs: monotonicMs + patienceMs, asFallback };
    const read = await peers.lateness.unless(
      () => peers.canPass(owner, owners.slice(tried)),
      replicas.read(owner, rowKey, "causality", bucket, options),
    );
    if (read === undefined) continue;
    if (read.type === "row") return read.era ?? FIRST_ERA;
    if (read.type === "refused" && read.reason === "epoch") await ringGossip.agreeWith(owner);
  }
  return undefined;
}
