import { assert, isNodeId } from "@coterie/core";
import { type Owner, ownersById, ownersIn, regionsOf, seatOf } from "./owner.ts";
import { checkPartitions } from "./partition.ts";

const NAME_FORM = "1 to 64 characters of A-Z a-z 0-9 . _ -";

/** Says why a cluster cannot have this ring. A `Ring` accepts addresses as ids too, but a ring record does not. */
export function whyNoClusterRing(owners: readonly Owner[], partitions: number): string | undefined {
  for (const owner of owners) {
    const name = JSON.stringify(owner.id);
    if (!isNodeId(owner.id)) return `${name} is not a node id.`;
    if (!isNodeId(seatOf(owner))) return `The seat of ${name} is not a node id.`;
    const why = owner.region === undefined ? undefined : whyBadRegionName(owner.region);
    if (why !== undefined) return why;
    if (owner.cell && !isNodeId(owner.cell)) {
      return `${JSON.stringify(owner.cell)} is not the name of a cell: use ${NAME_FORM}`;
    }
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

export function whyBadRegionName(name: string): string | undefined {
  if (name === "all")
    return 'no region may be named "all": as the home of a bucket, it means all regions';
  if (isNodeId(name)) return undefined;
  return `${JSON.stringify(name)} is not the name of a region: use ${NAME_FORM}`;
}

/** Names one of `regions` that cannot hold N copies. A cluster of one region may have fewer owners than N. */
export function whyTooFewOwners(
  owners: readonly Owner[],
  n: number,
  regions: readonly string[] = regionsOf(owners),
): string | undefined {
  if (regionsOf(owners).length < 2) return undefined;
  for (const region of regions) {
    const { length } = ownersIn(owners, region);
    if (length < n) return `region ${region} has ${length} of the ${n} owners that N=${n} needs`;
  }
  return undefined;
}
