import type { NodeId } from "@coterie/core";
import type { RingRecord, RingView } from "@coterie/hash-ring";
import { ALL_REGIONS } from "@coterie/hash-ring/internal";
import { nodesAcceptedAsLost } from "./blockers.ts";
import {
  countToOverlapEveryQuorum,
  homeRules,
  type QuorumRules,
  weakestRules,
} from "./quorum-rules.ts";
import { leavingRegions } from "./region-changes.ts";
import type { ScanReport } from "./report.ts";

/** What one node must scan before the ring may switch. A *scan* is the reading of a partition in order to copy it. */
export interface ScanDuty {
  readonly node: NodeId;
  readonly partition: number;
  /** The old primaries of one region or home without `node` itself, in the order in which to read them. */
  readonly sources: readonly NodeId[];
  /** Number of sources to read. Together with `node`, they have every write that the old primaries acknowledged. */
  readonly required: number;
  /**
   * The other primaries of the partition, in all regions. If too few `sources` are complete, each of these that is left
   * must be read too. Present only if the change accepts loss, and there are such primaries.
   */
  readonly elsewhere?: readonly NodeId[];
  /** `node` holds the partition already, and scans it only because a gainer has no room for it. */
  readonly standsIn?: true;
}

/** The gainers that have no room for a partition. */
interface Skips {
  /** Whether the node of this duty asks to skip it. */
  readonly has: (duty: ScanDuty) => boolean;
  /** On how many new primaries every write must be nevertheless. */
  readonly copies: number;
}

/**
 * Lists the scans that a change in `joining` needs: each gainer scans its new partitions, for each N. `rules` has one
 * entry for each N in use (`weakestRules`). One scan can meet several duties, because it reads the rows of all buckets.
 *
 * If fewer than N owners remain, those that stay scan each other and the nodes that leave. Otherwise, a write that one
 * leaving and one staying node acknowledged would have fewer copies after each change.
 *
 * All this holds within each region. A region that joins scans an old one, and those that stay scan one that leaves.
 * It also holds within the home of each linearizable bucket.
 */
export function scanDuties(ring: RingView, rules: readonly QuorumRules[]): readonly ScanDuty[] {
  const cacheKey = rules.map(({ n, wMin }) => `${n} ${wMin}`).join();
  const cached = dutiesCache.get(ring.record);
  if (cached?.cacheKey === cacheKey) return cached.duties;
  const duties = listDuties(ring, rules);
  dutiesCache.set(ring.record, { cacheKey, duties });
  return duties;
}

/** A cache, because several parts of a node ask for the duties of the same record. Records are immutable. */
const dutiesCache = new WeakMap<RingRecord, { cacheKey: string; duties: readonly ScanDuty[] }>();

/** The part of a node's report on which the duties depend. */
export interface DutyReport {
  readonly rules: readonly QuorumRules[];
  readonly scans: Pick<ScanReport, "change" | "skipped"> | undefined;
}

/** The scans that a change needs, for the buckets and the full disks that these nodes have reported. */
export function reportedDuties(
  ring: RingView,
  reports: ReadonlyMap<NodeId, DutyReport>,
): readonly ScanDuty[] {
  if (![...reports.values()].some(({ scans }) => scans?.skipped?.size))
    return scanDuties(ring, weakestRules(reports));
  const rules = [...reports.values()].flatMap((report) => report.rules);
  return dutiesAround(ring, rules, ({ node, partition, sources, required }) => {
    const scans = reports.get(node)?.scans;
    const asked = sources.filter((source) => scans?.skipped?.get(source)?.has(partition));
    return scans?.change === ring.record.change!.id && asked.length >= required;
  });
}

/**
 * The scans that a change needs if some gainers have no room. `rules` are those of all buckets.
 *
 * A gainer may skip a partition if the other new primaries are a write quorum of each bucket. They then all scan it,
 * also those that hold it already. So every acknowledged write is on a write quorum of the new primaries. But a write
 * may have been on all old primaries, and a read may rely on that. So the gainer is recovering until it has the rows.
 */
export function dutiesAround(
  ring: RingView,
  rules: readonly QuorumRules[],
  hasNoRoom: (duty: ScanDuty) => boolean,
): readonly ScanDuty[] {
  const weakest = weakestRules(new Map([["", { rules }]]));
  if (ring.record.change?.acceptLoss) return scanDuties(ring, weakest);
  return listDuties(ring, weakest, (n) => {
    const quorums = new Set(rules.filter((each) => each.n === n).map(({ wMin }) => wMin));
    return { has: hasNoRoom, copies: Math.max(Math.floor(n / 2) + 1, ...quorums) };
  });
}

function listDuties(
  ring: RingView,
  rules: readonly QuorumRules[],
  skipsOf?: (n: number) => Skips,
): readonly ScanDuty[] {
  const { record } = ring;
  if (record.phase === "stable") return [];
  const leaving = leavingRegions(record);
  const staying = ring.regions.filter((region) => !leaving.includes(region));
  const lost = nodesAcceptedAsLost(record);
  const handingOver = leaving.filter((region) =>
    ring.inRegion(region).record.owners.some(({ id }) => !lost.includes(id)),
  );
  const duties: ScanDuty[] = [];
  const looksElsewhere = record.change!.acceptLoss;
  const add = (found: readonly ScanDuty[], view: RingView, n: number): void =>
    void duties.push(
      ...(looksElsewhere ? found.map((duty) => withOtherPrimaries(duty, view, n)) : found),
    );
  for (const { n, wMin } of rules) {
    const skips = skipsOf?.(n);
    for (let partition = 0; partition < record.partitions; partition++) {
      for (const region of staying) {
        const after = ring.inRegion(region).nextRing(n)!.primaries(partition);
        for (const from of [region, ...handingOver]) {
          const before = oldPrimariesFor(ring, from, partition, n);
          add(dutiesBetween(before, after, partition, wMin, skips), ring, n);
        }
      }
    }
  }
  for (const { view, n, majority } of homeRules(ring)) {
    const isCovered =
      !view.regions.includes(ALL_REGIONS) &&
      rules.some((each) => each.n === n && each.wMin <= majority);
    if (isCovered) continue;
    const skips = skipsOf?.(n);
    const [old, next] = [view.ownersRing(n), view.nextRing(n)!];
    for (let partition = 0; partition < record.partitions; partition++) {
      const [before, after] = [old.primaries(partition), next.primaries(partition)];
      add(dutiesBetween(before, after, partition, majority, skips), view, n);
    }
  }
  const sorted = ownZoneFirst(record);
  return duties.map((duty) => ({ ...duty, sources: sorted(duty.node, duty.sources) }));
}

function withOtherPrimaries(duty: ScanDuty, ring: RingView, n: number): ScanDuty {
  const { node, partition, sources } = duty;
  const all = ring.allPrimaries(partition, n);
  const elsewhere = all.filter((id) => id !== node && !sources.includes(id));
  return elsewhere.length === 0 ? duty : { ...duty, elsewhere };
}

/** The scans after which the primaries `after` have every write that the primaries `before` acknowledged. */
function dutiesBetween(
  before: readonly NodeId[],
  after: readonly NodeId[],
  partition: number,
  wMin: number,
  skips: Skips | undefined,
): ScanDuty[] {
  const duties: ScanDuty[] = [];
  const shrinks = after.length < before.length;
  // N − wMin + 1: this many old primaries include one of every write quorum.
  const required = countToOverlapEveryQuorum(before.length, wMin);
  const withRoom = after.filter(
    (node) => before.includes(node) || !skips?.has({ node, partition, sources: before, required }),
  );
  const isSkipped = withRoom.length < after.length && withRoom.length >= skips!.copies;
  for (const node of isSkipped ? withRoom : after) {
    const isOldPrimary = before.includes(node);
    if (isOldPrimary && !shrinks && !isSkipped) continue;
    const sources = before.filter((id) => id !== node);
    // A node that holds the partition already counts as one of its sources.
    const sourcesNeeded = Math.min(sources.length, isOldPrimary ? required - 1 : required);
    if (sourcesNeeded === 0) continue;
    const duty = { node, partition, sources, required: sourcesNeeded };
    duties.push(isOldPrimary && isSkipped ? { ...duty, standsIn: true } : duty);
  }
  return duties;
}

/**
 * The old primaries that have all that was promised to the readers of a region. A region that joins has none of its
 * own. Any one old region will do for it, because every `each` write has a quorum there.
 */
export function oldPrimariesFor(
  ring: RingView,
  region: string,
  partition: number,
  n: number,
): readonly NodeId[] {
  const { owners } = ring.record;
  const source = owners.find((owner) => (owner.region ?? "") === region) ?? owners[0]!;
  return ring
    .inRegion(source.region ?? "")
    .ownersRing(n)
    .primaries(partition);
}

/** Returns a function that puts the sources of a node's own zone first. The first source sends most of the values. */
export function ownZoneFirst({
  owners,
  next,
}: RingRecord): (node: NodeId, sources: readonly NodeId[]) => NodeId[] {
  const zones = new Map([...owners, ...next].map(({ id, zone }) => [id, zone]));
  return (node, sources) => {
    const zone = zones.get(node);
    const distance = (id: NodeId): number => (zone !== "" && zones.get(id) === zone ? 0 : 1);
    return sources.toSorted((a, b) => distance(a) - distance(b));
  };
}
