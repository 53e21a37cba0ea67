import type { NodeId } from "@coterie/core";
import type { RingView } from "@coterie/hash-ring";
import { ALL_REGIONS, layoutsOf } from "@coterie/hash-ring/internal";
import { create, type FailureMargin, FailureMarginSchema, type NodeStatus } from "@coterie/wire";

/**
 * Says which further failure would take the majority from some partition: for each region, and for the linearizable
 * buckets that span the regions. `ns` are the N of the ordinary buckets. Buckets with one or two copies survive no
 * failure, and would hide the margin of all others. So they count only if `defaultN` is that small.
 */
export function failureMargins(
  ring: RingView,
  nodes: readonly NodeStatus[],
  defaultN: number,
  ns: Iterable<number>,
): FailureMargin[] {
  const counts = (n: number): boolean => n >= Math.min(3, defaultN);
  const hasRegions = ring.regions.length > 1;
  const atHome = (name: string): number[] =>
    layoutsOf(ring.record).flatMap(({ n, home }) => (!hasRegions || home === name ? n : []));
  const margins = ring.regions.map((region) => ({
    region: hasRegions ? region : "",
    ...marginOf(ring.inRegion(region), [defaultN, ...ns, ...atHome(region)].filter(counts), nodes),
  }));
  const spread = hasRegions ? atHome(ALL_REGIONS).filter(counts) : [];
  if (spread.length > 0)
    margins.push({ region: ALL_REGIONS, ...marginOf(ring.atHome(), spread, nodes) });
  return margins.map((margin) => create(FailureMarginSchema, margin));
}

function marginOf(ring: RingView, ns: readonly number[], nodes: readonly NodeStatus[]) {
  const answering = nodes.filter(({ uptimeMs, diskSilent }) => uptimeMs > 0 && !diskSilent);
  // A node that recovers cannot stand in for another one yet.
  const isWhole = new Map(answering.map((node) => [node.id, node.recoveringPartitions === 0]));
  const lacking = new Map(
    answering.map((node) => [node.id, new Set(node.recoveringPartitionList)]),
  );
  const owners = new Map([...ring.record.next, ...ring.record.owners].map((o) => [o.id, o]));
  const namesOf = (ids: readonly NodeId[], field: "zone" | "cell"): string[] =>
    ids.map((id) => `${owners.get(id)!.region} ${owners.get(id)![field]}`);
  const lost = new Set<number>();
  const critical = new Set<NodeId>();
  let [spareNodes, survivesZone, survivesOnePerCell] = [Infinity, true, true];
  for (const n of new Set(ns)) {
    for (let partition = 0; partition < ring.record.partitions; partition++) {
      for (const group of ring.writeGroups(partition, n)) {
        const majority = Math.floor(group.length / 2) + 1;
        const whole = group.filter((id) => isWhole.get(id));
        const spare = whole.length - majority;
        const counted = group.filter((id) => lacking.get(id)?.has(partition) === false);
        if (counted.length < majority) lost.add(partition);
        else if (spare <= 0) for (const id of whole) critical.add(id);
        spareNodes = Math.min(spareNodes, Math.max(0, spare));
        const zones = namesOf(whole, "zone");
        survivesZone &&= zones.every((a) => zones.filter((b) => a === b).length <= spare);
        survivesOnePerCell &&= new Set(namesOf(whole, "cell")).size <= spare;
      }
    }
  }
  return {
    partitionsWithoutMajority: lost.size,
    criticalNodes: [...critical].sort(),
    spareNodes,
    survivesZone: survivesZone && spareNodes > 0,
    survivesOnePerCell: survivesOnePerCell && spareNodes > 0,
  };
}
