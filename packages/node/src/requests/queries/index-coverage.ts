import { majorityOf } from "@coterie/caspaxos";
import type { NodeId } from "@coterie/core";
import type { RingView } from "@coterie/hash-ring";

/** The primaries of a partition in one region, of which a query must hear `required`. */
export interface Need {
  readonly partition: number;
  readonly primaries: readonly NodeId[];
  readonly required: number;
}

/** Whom a query must hear under one ring: those whom gets of all keys together would have to hear. */
export interface Coverage {
  readonly needs: readonly Need[];
  /** One need for each set of primaries. */
  readonly distinctNeeds: readonly Need[];
  /** For each partition, the primaries of all its needs. Partitions with the same ones share the list. */
  readonly primariesOf: readonly (readonly NodeId[])[];
  /** Each node of the needs, with the partitions for which it is asked. */
  readonly partitionsOf: ReadonlyMap<NodeId, number[]>;
}

const KNOWN = new WeakMap<RingView, Map<string, Coverage>>();

/** `ring` is the view of the regions that count. Without `r`, each partition needs a majority. */
export function coverageOf(ring: RingView, n: number, r: number | undefined): Coverage {
  const byQuorum = KNOWN.get(ring) ?? new Map<string, Coverage>();
  const coverage = byQuorum.get(`${n} ${r}`) ?? cover(ring, n, r);
  KNOWN.set(ring, byQuorum.set(`${n} ${r}`, coverage));
  return coverage;
}

function cover(ring: RingView, n: number, r: number | undefined): Coverage {
  const needs: Need[] = [];
  const partitionsOf = new Map<NodeId, number[]>();
  const primariesOf: NodeId[][] = [];
  const lists = new Map<string, NodeId[]>();
  for (let partition = 0; partition < ring.record.partitions; partition++) {
    const all = ring.readGroups(partition, n).flat().sort();
    if (!lists.has(all.join())) lists.set(all.join(), all);
    primariesOf.push(lists.get(all.join())!);
    for (const group of ring.readGroups(partition, n)) {
      needs.push({ partition, primaries: [...group], required: r ?? majorityOf(group, n) });
      for (const node of group) {
        if (!partitionsOf.has(node)) partitionsOf.set(node, []);
        partitionsOf.get(node)!.push(partition);
      }
    }
  }
  const bySet = new Map(needs.map((need) => [need.primaries.toSorted().join(), need]));
  return { needs, distinctNeeds: [...bySet.values()], primariesOf, partitionsOf };
}
