// Which requests fail now. `coterie status` and the console share this rule. It follows the quorums of reads, writes
// and linearizable rounds partition by partition, and its test compares it with real requests.
import { type NodeId, nodesInWords } from "@coterie/core";
import { type Owner, RingView } from "@coterie/hash-ring";
import { stableRing } from "@coterie/hash-ring/internal";
import {
  type Bucket,
  BucketMode,
  type GetStatusResponse,
  type GetTopologyResponse,
  type NodeStatus,
  type Owner as WireOwner,
} from "@coterie/wire";
import { quantityToText } from "../../shared/output/table.ts";
import { hasAnswered } from "./node-silence.ts";
import { byId } from "./node-status.ts";

/** Requests that fail for the same reason. */
export interface Outage {
  /** `each region`: those that wait for `region`, which does not answer. */
  readonly requests: "reads" | "writes" | "reads and writes" | "each region";
  /** Only strict requests fail. Those with the defaults of their bucket succeed. */
  readonly onlyStrict: boolean;
  /** False if the requests are only known to fail for some keys. */
  readonly allKeys: boolean;
  /** The affected buckets that the user may see. */
  readonly buckets: readonly string[];
  /** Only in a cluster with several regions. */
  readonly region?: string | undefined;
  readonly text: string;
}

type Quorums = Pick<Bucket, "name" | "mode" | "n" | "r" | "w" | "rMin" | "wMin" | "home">;
type Failing = Pick<Outage, "requests" | "onlyStrict" | "allKeys">;

/** Requests of one kind for the keys of one bucket. */
interface Demand {
  readonly ring: RingView;
  readonly bucket: Quorums;
  readonly isWrite: boolean;
  readonly isStrict: boolean;
}

/** What the nodes can do for one partition. */
interface Abilities {
  readonly answers: (id: NodeId) => boolean;
  /** It answers, and does not recover the partition. */
  readonly isWhole: (id: NodeId) => boolean;
  readonly takesData: (id: NodeId) => boolean;
  /** Its copy counts for strict writes. After a lost disk, that needs a majority of intact owners. */
  readonly confirms: (id: NodeId) => boolean;
}

/** The placement in a status. A node of release 0.10.0 tells it only in its topology, without a change in progress. */
export async function ringOf(
  status: GetStatusResponse,
  askTopology: () => Promise<GetTopologyResponse>,
): Promise<RingView> {
  const ownersOf = (owners: readonly WireOwner[]): Owner[] =>
    owners.map(({ id, weight, zone, seat, region, cell }) => ({
      id,
      weight,
      zone,
      seat: seat || id,
      ...(region && { region }),
      ...(cell && { cell }),
    }));
  const { placement, epoch, partitions } = status;
  if (placement === undefined) {
    const { owners, otherRegions } = await askTopology();
    const all = [...owners, ...otherRegions.flatMap((region) => region.owners)];
    return new RingView(stableRing({ epoch, partitions, owners: ownersOf(all) }));
  }
  const { owners, next, switched } = placement;
  return new RingView({
    ...stableRing({ epoch, partitions, owners: ownersOf(owners) }),
    ...(next.length > 0 && { next: ownersOf(next), phase: switched ? "switched" : "joining" }),
  });
}

/**
 * The requests that fail now, the worst first. Each of `views` has the nodes as one node sees them. They differ in a
 * split cluster, where a request counts as served if one side serves it. The first view gives the reasons.
 */
export function outagesOf(
  ring: RingView,
  views: readonly (readonly NodeStatus[])[],
  visible: readonly Bucket[],
): Outage[] {
  const nodes = views[0]!.toSorted(byId);
  const buckets: readonly Quorums[] = visible.length > 0 ? visible : [usualBucket(ring)];
  const sides = views.map((view) => new Map(view.map((node) => [node.id, node])));
  const hasRegions = ring.regions.length > 1;
  // A region that joins serves no request yet.
  const serving = ring.readRegions.filter((name) =>
    ring.record.owners.some(({ region = "" }) => region === name),
  );
  const outagesIn = (part: RingView, those: readonly Quorums[], region?: string): Outage[] => {
    const alike = Map.groupBy(those, ({ mode, n, r, w, rMin, wMin }) =>
      [mode === BucketMode.LINEARIZABLE, n, r, w, rMin, wMin].join(),
    );
    const found = [...alike.values()].flatMap((same) =>
      failingOf(part, same[0]!, sides).map((failing) => ({ failing, same })),
    );
    const members = nodes.filter(({ id }) => part.isOldOrNewOwner(id));
    return [...Map.groupBy(found, ({ failing }) => JSON.stringify(failing)).values()].map((all) => {
      const { failing } = all[0]!;
      const names = all.flatMap(({ same }) => same.flatMap(({ name }) => name || [])).sort();
      const which = names.length === visible.length ? "" : ` of ${nodesInWords(names)}`;
      const what = `${failing.onlyStrict ? "strict " : ""}${failing.requests}${which}`;
      const where = `${failing.allKeys ? "" : " for some keys"}${region ? ` in region ${region}` : ""}`;
      const text = `${what[0]!.toUpperCase()}${what.slice(1)} fail${where}: ${causeOf(failing, members)}`;
      return { ...failing, buckets: names, region, text };
    });
  };
  const hasHome = ({ mode }: Quorums): boolean => hasRegions && mode === BucketMode.LINEARIZABLE;
  const ordinary = buckets.filter((bucket) => !hasHome(bucket));
  const homes = Map.groupBy(buckets.filter(hasHome), ({ home }) => ring.atHome(home));
  const inRegions = serving.flatMap((region): Outage[] => {
    const part = ring.inRegion(region);
    if (!hasRegions) return outagesIn(part, ordinary);
    const isHeard = (node: NodeStatus): boolean =>
      part.isOldOrNewOwner(node.id) && hasAnswered(node);
    // A region that is only cut off goes on serving its own clients.
    const own = views.flat().some(isHeard) ? outagesIn(part, ordinary, region) : [];
    if (nodes.some(isHeard)) return own;
    const text = `Region ${region} does not answer: requests that wait for it fail`;
    const names = ordinary.flatMap(({ name }) => name || []);
    return [
      { requests: "each region", onlyStrict: false, allKeys: true, buckets: names, region, text },
      ...own,
    ];
  });
  const rank = ({ onlyStrict, allKeys }: Outage): number => (onlyStrict ? 2 : allKeys ? 0 : 1);
  return [...inRegions, ...[...homes].flatMap(([home, those]) => outagesIn(home, those))].sort(
    (a, b) => rank(a) - rank(b),
  );
}

/** Stands for the buckets if the user sees none. */
function usualBucket(ring: RingView): Quorums {
  const n = Math.min(3, ...ring.regions.map((name) => ring.inRegion(name).record.owners.length));
  const most = Math.floor(n / 2) + 1;
  return { name: "", mode: BucketMode.SIBLINGS, n, r: most, w: most, rMin: most, wMin: most };
}

/** Strict requests are named only if all others of the bucket succeed. */
function failingOf(
  ring: RingView,
  bucket: Quorums,
  sides: readonly ReadonlyMap<NodeId, NodeStatus>[],
): Failing[] {
  for (const isStrict of [false, true]) {
    const [reads, writes] = [false, true].map((isWrite): Failing | undefined => {
      const failing = failingPartitions({ ring, bucket, isWrite, isStrict }, sides);
      if (failing === 0) return undefined;
      const allKeys = failing === ring.record.partitions;
      return { requests: isWrite ? "writes" : "reads", onlyStrict: isStrict, allKeys };
    });
    if (reads && writes?.allKeys === reads.allKeys)
      return [{ ...reads, requests: "reads and writes" }];
    if (reads || writes) return [reads ?? [], writes ?? []].flat();
  }
  return [];
}

/** In at least this many partitions, no side serves the requests. */
function failingPartitions(
  demand: Demand,
  sides: readonly ReadonlyMap<NodeId, NodeStatus>[],
): number {
  const { partitions } = demand.ring.record;
  // Release 0.10.0 says how many partitions a node recovers, but not which.
  const isVague = (node: NodeStatus): boolean =>
    node.recoveringPartitions > 0 && node.recoveringPartitionList.length === 0;
  const count = (vagueAreWhole: boolean): number => {
    const abilities = sides.map((side) => {
      const answering = new Map([...side].filter(([, node]) => hasAnswered(node)));
      const lacking = new Map(
        [...answering].map(([id, node]) => [id, new Set(node.recoveringPartitionList)]),
      );
      const isLost = (id: NodeId): boolean =>
        answering.get(id)?.recoveringPartitions === partitions;
      const owners = [...side.values()].filter(({ owner }) => owner);
      const intact = owners.filter(({ id }) => answering.has(id) && !isLost(id));
      const takesData = (id: NodeId): boolean => answering.has(id) && !answering.get(id)!.diskFull;
      return (partition: number): Abilities => ({
        answers: (id) => answering.has(id),
        isWhole: (id) =>
          lacking.get(id)?.has(partition) === false &&
          (vagueAreWhole || !isVague(answering.get(id)!)),
        takesData,
        confirms: (id) => takesData(id) && (!isLost(id) || 2 * intact.length > owners.length),
      });
    });
    let failing = 0;
    for (let partition = 0; partition < partitions; partition++)
      if (!abilities.some((of) => isServed(demand, partition, of(partition)))) failing++;
    return failing;
  };
  const certain = count(true);
  const reports = sides.flatMap((side) => [...side.values()].filter(isVague));
  const vague = [...new Map(reports.map((node) => [node.id, node])).values()];
  if (vague.length === 0) return certain;
  // Each partition that such a node does not recover may save one. A node is stuck where too few others are whole.
  const feared = count(false);
  const saved = vague.reduce((sum, node) => sum + partitions - node.recoveringPartitions, 0);
  const isStuck = vague.some(({ recoveryStuck }) => recoveryStuck);
  return Math.max(certain, feared - saved, isStuck ? Math.min(1, feared) : 0);
}

function isServed(
  { ring, bucket, isWrite, isStrict }: Demand,
  partition: number,
  { answers, isWhole, takesData, confirms }: Abilities,
): boolean {
  const { n, r, w, rMin, wMin } = bucket;
  const readers = ring.readGroups(partition, n);
  const writers = ring.writeGroups(partition, n);
  if (bucket.mode === BucketMode.LINEARIZABLE) {
    // Also a write first reads. A replica that recovers accepts values, but tells none.
    const takesPart = isWrite ? takesData : answers;
    const hasMajority = (group: readonly NodeId[], counts: (id: NodeId) => boolean): boolean =>
      group.filter(counts).length >= Math.min(group.length, Math.floor(n / 2) + 1);
    return (
      readers.every((group) => hasMajority(group, (id) => isWhole(id) && takesPart(id))) &&
      writers.every((group) => hasMajority(group, takesPart))
    );
  }
  const required = isStrict ? Math.max(...(isWrite ? [w, wMin] : [r, rMin])) : isWrite ? w : r;
  const standsIn = (id: NodeId): boolean =>
    isWrite ? takesData(id) && ring.mayKeepHints(id) : answers(id);
  const counts = isWrite ? (isStrict ? confirms : takesData) : isWhole;
  return (isWrite ? writers : readers).every((group) => {
    const primaries = group.filter(counts).length;
    if (primaries >= required) return true;
    // Fallbacks alone cannot say that a key is absent.
    if (isStrict || (!isWrite && primaries === 0)) return false;
    return primaries + ring.fallbacks(partition, n).filter(standsIn).length >= required;
  });
}

/** What is wrong with these owners, old and new, as far as it can matter to such requests. */
function causeOf({ requests }: Failing, owners: readonly NodeStatus[]): string {
  const answering = owners.filter(hasAnswered);
  const those = (fits: (node: NodeStatus) => unknown, one: string, many: string): string[] => {
    const ids = answering.filter(fits).map(({ id }) => id);
    return ids.length === 0 ? [] : [`${nodesInWords(ids)} ${ids.length === 1 ? one : many}`];
  };
  const verb = answering.length === 1 ? "answers" : "answer";
  const causes = [
    answering.length < owners.length
      ? `${answering.length} of ${owners.length} owners ${verb}`
      : [],
    those((node) => node.recoveringPartitions, "is recovering", "are recovering"),
    requests === "reads"
      ? []
      : those((node) => node.diskFull, "has a full disk", "have full disks"),
  ].flat();
  return (
    causes.join(", and ") || `${quantityToText(owners.length, "owner is", "owners are")} too few`
  );
}
