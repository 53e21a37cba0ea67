import { bytesEqual, type Identity, type NodeId } from "@coterie/core";
import type { NodeHello } from "@coterie/wire";
import type { Cluster } from "./cluster.ts";

/** Why a removed node is refused. That node recognises the refusal by this text, so it must not change. */
export function whyRemovedIsRefused(id: NodeId): string {
  return `node ${id} was removed from the cluster for good: to come back, it needs an empty data directory and another id`;
}

/** How well a node knows that it was removed. It stops in both cases, but remembers only what is certain. */
export type RemovalNotice = "certain" | "likely";

/**
 * What an answer from `address` says about the removal of this node. One notice is enough: the nodes that still admit
 * this one may have been removed with it.
 */
export function removalNoticeIn(
  { refused, clusterId, nodeId }: NodeHello,
  address: string,
  identity: Identity | undefined,
  cluster: Pick<Cluster, "self" | "clusterId" | "ring" | "memberAt">,
): RemovalNotice | undefined {
  if (refused?.message !== whyRemovedIsRefused(cluster.self)) return undefined;
  if (cluster.clusterId.length === 0 || identity?.kind === "user") return undefined;
  const sender = identity?.name ?? nodeId;
  // If two sides of a network partition were forced and have removed each other, no node would be left.
  if (cluster.ring.record.removed.includes(sender)) return undefined;
  if (clusterId.length > 0) return bytesEqual(clusterId, cluster.clusterId) ? "certain" : undefined;
  // With TLS, the certificate is refused, and that answer names no cluster. Two clusters may share their certificates.
  return cluster.memberAt(address) === sender ? "certain" : "likely";
}
