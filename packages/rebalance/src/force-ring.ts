import type { NodeId } from "@coterie/core";
import { nodesInWords } from "@coterie/core";
import type { RingRecord } from "@coterie/hash-ring";
import { oldAndNewOwners } from "@coterie/hash-ring/internal";
import { type ChangeVerdict, refused } from "./change-orders.ts";

/**
 * How many epochs a forced ring skips. The lost nodes may have taken steps that no other node knows, and two different
 * rings must never have the same epoch.
 */
export const STEPS_UNHEARD = 1_000;

/**
 * Returns the same ring with a later epoch. From then on, the owners decide on it without `gone`, the nodes that will
 * never answer again according to the operator. Ownership does not change, so the lost nodes must be removed or
 * replaced afterwards.
 *
 * `answering` are the nodes that have just answered. Each old or new owner must be in exactly one of the two
 * sets. Otherwise a majority on the other side of a network partition could go on by itself.
 */
export function forceRing(
  record: RingRecord,
  gone: readonly NodeId[],
  answering: ReadonlySet<NodeId>,
): ChangeVerdict {
  const owners = oldAndNewOwners(record).sort();
  const stranger = gone.find((id) => !owners.includes(id));
  if (stranger !== undefined) return refused(`${stranger} is not an owner: name owners only`);
  const alive = gone.find((id) => answering.has(id));
  if (alive !== undefined) return refused(`${alive} answers: name only nodes that are gone`);
  const left = owners.filter((id) => !gone.includes(id));
  if (left.length === 0) return refused("no owner is left to decide on the ring");
  const silent = left.filter((id) => !answering.has(id));
  if (silent.length > 0) {
    return refused(
      `nothing is forced while a node does not answer (${nodesInWords(silent)}): start it, or name it if it is gone for good`,
    );
  }
  return { type: "accepted", record: { ...record, epoch: record.epoch + STEPS_UNHEARD } };
}
