import type { NodeId } from "@coterie/core";
import type { RingRecord } from "@coterie/hash-ring";
import type { SimulatedCluster } from "../cluster/simulated-cluster.ts";
import type { SimulatedMachine } from "../cluster/simulated-machine.ts";

/**
 * Whether this node's disk may be lost within the budget of losses that docs/failure-model.md promises to survive. All
 * nodes that lost a disk before must be whole again, and no operation that `matters` may depend on this disk alone.
 */
export async function mayLose(
  cluster: SimulatedCluster,
  node: SimulatedMachine,
  matters: (operationId: string) => boolean,
): Promise<boolean> {
  if (!(await cluster.isWhole()) || cluster.gone.has(node)) return false;
  return (
    ringRegisterSurvives(cluster.ring.record, node.id) && cluster.watch.canLose(node.id, matters)
  );
}

/**
 * Each region has a budget of its own. Majorities span all regions, though: that of the ring register survives two
 * losses, and that of a linearizable bucket with the home `all` only one.
 */
export function mayLoseInSecondRegion(
  cluster: SimulatedCluster,
  node: SimulatedMachine,
  matters: (operationId: string) => boolean,
): boolean {
  const [first, second] = cluster.lostSinceWhole;
  if (first === undefined || second !== undefined || first.region === node.region) return false;
  if (cluster.gone.has(node) || cluster.withheld.size > 0) return false;
  const { record, regions } = cluster.ring;
  const hasSpreadBucket = record.linearizable?.some(({ home }) => home === "all");
  if (regions.length === 1 || record.phase !== "stable" || hasSpreadBucket) return false;
  return cluster.watch.canLose(node.id, matters);
}

/** Records that the node's disk was lost. A part of it counts as the whole disk, to be on the safe side. */
export function noteLoss(
  { watch, mending, lostSinceWhole }: SimulatedCluster,
  node: SimulatedMachine,
): void {
  lostSinceWhole.push(node);
  watch.lose(node.id);
  mending.add(node);
}

/** The majority of two acceptors is both of them, so neither may be lost. */
function ringRegisterSurvives({ owners, next }: RingRecord, id: NodeId): boolean {
  return [owners, next].every((set) => set.length > 2 || !set.some((owner) => owner.id === id));
}
