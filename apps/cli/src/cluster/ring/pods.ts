import { parseAddress } from "@coterie/core";
import type { NodeStatus } from "@coterie/wire";

/**
 * Whether a node is a pod of a StatefulSet, as packaging/kubernetes starts it: its name in the DNS begins with its id.
 * Kubernetes starts such a pod again under the same id, whatever became of it. So an id that the cluster refuses for
 * ever would leave a pod that never serves.
 */
export function isPod({ id, address }: Pick<NodeStatus, "id" | "address">): boolean {
  const host = parseAddress(address)?.host ?? "";
  return host.startsWith(`${id}.`) && /\.svc(\.|$)/.test(host);
}

/** Gives a pod an empty volume. The name of the old one is that of packaging/kubernetes. */
export function emptyVolumeFor(id: string): string {
  return `kubectl delete pvc data-${id} --wait=false && kubectl delete pod ${id}`;
}
