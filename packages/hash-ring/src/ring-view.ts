import type { NodeId } from "@coterie/core";
import { ALL_REGIONS } from "./homes.ts";
import { type Owner, ownersIn, regionsOf } from "./owner.ts";
import { Ring } from "./ring.ts";
import type { RingRecord } from "./ring-record.ts";

/** Lists of primaries. A request needs its quorum in each. There is one for each region, or two during a change. */
export type Groups = readonly (readonly NodeId[])[];

/**
 * The placement of partitions under one ring record: the first table of docs/internals/ring-changes.md. Builds one
 * `Ring` for each N and each set of owners, when it is first needed. It speaks of all regions together; `inRegion`
 * gives the view of one.
 */
export class RingView {
  readonly record: RingRecord;
  /** The regions of the old and new owners, sorted. `[""]` if the owners have none. */
  readonly regions: readonly string[];
  readonly #regionViews = new Map<string, RingView>();
  readonly #rings = new Map<number, Ring>();
  readonly #nextRings = new Map<number, Ring>();
  readonly #regionOfOwner: ReadonlyMap<NodeId, string>;
  readonly #isSpread: boolean;
  #spreadView: RingView | undefined;

  /** `scope` is for `atHome`. */
  constructor(record: RingRecord, scope?: typeof ALL_REGIONS) {
    this.#isSpread = scope === ALL_REGIONS;
    this.record = record;
    const all = [...record.owners, ...record.next];
    this.regions = this.#isSpread ? [ALL_REGIONS] : regionsOf(all);
    this.#regionOfOwner = new Map(all.map(({ id, region = "" }) => [id, region]));
  }

  /** Undefined if `id` is no owner, old or new. */
  regionOf(id: NodeId): string | undefined {
    return this.#regionOfOwner.get(id);
  }

  /** The regions that answer reads: those of the old owners until the ring has switched, then those of the new ones. */
  get readRegions(): readonly string[] {
    const { phase, owners, next } = this.record;
    return regionsOf(phase === "switched" ? next : owners);
  }

  /**
   * The placement within one of `regions`. A region that joins or leaves as a whole has the same old and new owners
   * here: only the view of all regions has its gainers and losers, and knows that it may keep no hints.
   */
  inRegion(region: string): RingView {
    if (this.regions.length === 1) return this;
    let view = this.#regionViews.get(region);
    if (view === undefined) {
      const { record } = this;
      const [owners, next] = [ownersIn(record.owners, region), ownersIn(record.next, region)];
      const leaves = next.length === 0 && record.phase !== "stable";
      view = new RingView({
        ...record,
        owners: owners.length > 0 ? owners : next,
        next: leaves ? owners : next,
      });
      this.#regionViews.set(region, view);
    }
    return view;
  }

  /**
   * The placement of linearizable buckets with this home: N primaries in all, as in a cluster of one region. Those of
   * the home "all" are chosen among the primaries of the regions, so each is a primary of ordinary buckets too.
   */
  atHome(home: string = ALL_REGIONS): RingView {
    if (this.regions.length === 1 || home !== ALL_REGIONS) return this.inRegion(home);
    this.#spreadView ??= new RingView(this.record, ALL_REGIONS);
    return this.#spreadView;
  }

  /** Whether `id` is an owner, old or new. */
  isOldOrNewOwner(id: NodeId): boolean {
    return this.#regionOfOwner.has(id);
  }

  /** The ring of `record.owners`: the only ring while the phase is stable, and the old one during a change. */
  ownersRing(n: number): Ring {
    return this.#cachedRing(this.#rings, this.record.owners, n);
  }

  /** The ring of `record.next`, the new owners. Undefined if no change is in progress. */
  nextRing(n: number): Ring | undefined {
    const { next } = this.record;
    return next.length === 0 ? undefined : this.#cachedRing(this.#nextRings, next, n);
  }

  /** A write needs W nodes of each group. During a change the new primaries are a second group, if they differ. */
  writeGroups(partition: number, n: number): Groups {
    if (this.regions.length > 1) {
      return this.regions.flatMap((region) => this.inRegion(region).writeGroups(partition, n));
    }
    const old = this.ownersRing(n).primaries(partition);
    const next = this.nextRing(n)?.primaries(partition);
    return next === undefined || sameNodes(old, next) ? [old] : [old, next];
  }

  /** A read needs R nodes of each group: the old primaries until the ring has switched, then the new ones. */
  readGroups(partition: number, n: number): Groups {
    if (this.regions.length > 1) {
      return this.readRegions.flatMap((region) => this.inRegion(region).readGroups(partition, n));
    }
    const ring = this.record.phase === "switched" ? this.nextRing(n)! : this.ownersRing(n);
    return [ring.primaries(partition)];
  }

  /**
   * Whether `id` may keep hints. Nodes that join may not until the ring is stable, because an abort can send them away
   * at any moment. Nodes that leave may not after the ring has switched, so that they can deliver the hints that they
   * have.
   */
  mayKeepHints(id: NodeId): boolean {
    const { phase, owners, next } = this.record;
    const isIn = (all: readonly Owner[]): boolean => all.some((owner) => owner.id === id);
    return isIn(owners) && (phase !== "switched" || isIn(next));
  }

  /** The nodes that may keep hints of the partition, in the order of the preference list. */
  hintKeepers(partition: number, n: number): readonly NodeId[] {
    const ring = this.record.phase === "switched" ? this.nextRing(n)! : this.ownersRing(n);
    return ring.preferenceList(partition).filter((id) => this.mayKeepHints(id));
  }

  /** Every node that should hold the partition: the members of all write groups. */
  allPrimaries(partition: number, n: number): readonly NodeId[] {
    const old = this.ownersRing(n).primaries(partition);
    const gainers = this.gainers(partition, n);
    return gainers.length === 0 ? old : [...old, ...gainers];
  }

  /** The first of the old primaries. It leads the work that only one node does for the partition. */
  firstPrimary(partition: number, n: number): NodeId | undefined {
    return this.ownersRing(n).primaries(partition)[0];
  }

  /**
   * The nodes that are asked in place of primaries, in order. None of them is a primary itself, old or new. During a
   * change, some of them refuse hints (`mayKeepHints`).
   */
  fallbacks(partition: number, n: number): readonly NodeId[] {
    const old = this.ownersRing(n);
    const next = this.nextRing(n);
    const beyond = old.preferenceList(partition).slice(old.primaries(partition).length);
    if (next === undefined) return beyond;
    const primaries = this.allPrimaries(partition, n);
    const all = new Set([...beyond, ...next.preferenceList(partition)]);
    return [...all].filter((id) => !primaries.includes(id));
  }

  /** Whether `id` is a primary of the partition, among the old owners or the new. */
  isPrimary(id: NodeId, partition: number, n: number): boolean {
    return (
      this.ownersRing(n).isPrimary(id, partition) ||
      (this.nextRing(n)?.isPrimary(id, partition) ?? false)
    );
  }

  /** Nodes that are primaries among the new owners only. Empty if no change is in progress. */
  gainers(partition: number, n: number): readonly NodeId[] {
    const next = this.nextRing(n);
    if (next === undefined) return NO_NODES;
    const old = this.ownersRing(n);
    return next.primaries(partition).filter((id) => !old.isPrimary(id, partition));
  }

  /** Nodes that are primaries among the old owners only. Empty if no change is in progress. */
  losers(partition: number, n: number): readonly NodeId[] {
    const next = this.nextRing(n);
    if (next === undefined) return NO_NODES;
    return this.ownersRing(n)
      .primaries(partition)
      .filter((id) => !next.isPrimary(id, partition));
  }

  #cachedRing(rings: Map<number, Ring>, owners: readonly Owner[], n: number): Ring {
    let ring = rings.get(n);
    if (ring === undefined) {
      ring = buildOrReuseRing(owners, this.record.partitions, n, this.#isSpread);
      rings.set(n, ring);
    }
    return ring;
  }
}

const NO_NODES: readonly NodeId[] = [];

function sameNodes(a: readonly NodeId[], b: readonly NodeId[]): boolean {
  return a.length === b.length && a.every((id) => b.includes(id));
}

/** A ring change has two sets of owners, and buckets rarely have more than three different N. Regions add rings. */
const CACHED_RINGS_MAX = 16;

const cache = new Map<string, Ring>();

/**
 * Returns the ring of these owners. The last ones that were used are cached: most records have the same owners as the
 * one before, and several parts of a process look at the same record. Rings are immutable and depend only on the
 * arguments.
 */
function buildOrReuseRing(
  owners: readonly Owner[],
  partitions: number,
  replicas: number,
  isSpread: boolean,
): Ring {
  const cacheKey = `${partitions} ${replicas} ${isSpread} ${JSON.stringify(owners)}`;
  const ring =
    cache.get(cacheKey) ??
    Ring.buildByRegion(owners, { partitions, replicas, cells: true }, isSpread);
  // The last entry of the map is the one that was used last.
  cache.delete(cacheKey);
  cache.set(cacheKey, ring);
  if (cache.size > CACHED_RINGS_MAX) cache.delete(cache.keys().next().value!);
  return ring;
}
