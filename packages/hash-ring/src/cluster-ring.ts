import { assert, isNodeId } from "@coterie/core";
import { type Owner, ownersById, seatOf } from "./owner.ts";
import { checkPartitions } from "./partition.ts";

/** Says why a cluster cannot have this ring. A `Ring` accepts addresses as ids too, but a ring record does not. */
export function whyNoClusterRing(owners: readonly Owner[], partitions: number): string | undefined {
  for (const owner of owners) {
    const name = JSON.stringify(owner.id);
    if (!isNodeId(owner.id)) return `${name} is not a node id.`;
    if (!isNodeId(seatOf(owner))) return `The seat of ${name} is not a node id.`;
  }
  try {
    checkPartitions(partitions);
    ownersById(owners);
    return undefined;
  } catch (error) {
    assert(error instanceof Error, "a ring is refused with an Error");
    return error.message;
  }
}
