import type { NodeId } from "@coterie/core";
import type { Bucket } from "./bucket.ts";
import { regionOf } from "./quorum-tally.ts";
import type { Placement } from "./replicas.ts";
import type { Acknowledgement } from "./write/write-quorum.ts";

/** The facts behind an answer. */
export interface Receipt {
  /** The epoch of the ring that the request ran under. */
  readonly epoch: number;
  /** Distinct nodes whose answers counted, in the order of their answers. */
  readonly acknowledged: readonly NodeId[];
  /** How many of the `acknowledged` nodes are primaries of the key. */
  readonly primaries: number;
  /** The r or w that had to be met. */
  readonly required: number;
  /**
   * Whether R + W > N holds for the primaries that answered here and the bucket's default for the other kind of
   * request. If not, a read may miss this write, or this read may have missed a write.
   */
  readonly intersects: boolean;
  /** The node that coordinated the request. */
  readonly coordinator: NodeId;
  /** The regions whose quorum was met, sorted. `intersects` speaks of these only. Undefined without regions. */
  readonly regions?: readonly string[] | undefined;
}

/** Makes a receipt. During a ring change the group with the fewest answers decides on `intersects`. */
export function receiptOf(facts: {
  readonly epoch: number;
  readonly coordinator: NodeId;
  readonly required: number;
  readonly acknowledged: readonly Acknowledgement[];
  readonly groups: readonly (readonly NodeId[])[];
  readonly regions?: Placement["regions"];
  readonly bucket: Bucket;
  readonly kind: "r" | "w";
}): Receipt {
  const { epoch, coordinator, required, groups, bucket, kind } = facts;
  const acknowledged = facts.acknowledged.map(nodeOf);
  const other = kind === "r" ? (bucket.wLowest ?? bucket.w) : (bucket.rLowest ?? bucket.r);
  let intersects = true;
  for (const group of groups) {
    // A cluster may have fewer owners than N.
    if (countIn(group, acknowledged) + other <= Math.min(bucket.n, group.length))
      intersects = false;
  }
  const primaries =
    groups.length === 1
      ? countIn(groups[0]!, acknowledged)
      : acknowledged.filter((node) => groups.some((group) => group.includes(node))).length;
  const names = facts.regions && groups.map((group) => regionOf(group, facts.regions)!.name);
  const regions = names && names.length > 1 ? [...new Set(names)].sort() : names;
  return { epoch, acknowledged, primaries, required, intersects, coordinator, regions };
}

function nodeOf({ node }: Acknowledgement): NodeId {
  return node;
}

/** How many of the nodes are in the group. */
function countIn(group: readonly NodeId[], nodes: readonly NodeId[]): number {
  let count = 0;
  for (const node of nodes) if (group.includes(node)) count++;
  return count;
}
