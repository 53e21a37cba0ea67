import type { NodeId } from "@coterie/core";
import { checkOptions, OPTION, type OptionRules } from "@coterie/core";
import type { Assignment } from "./assignment.ts";
import type { Bounds } from "./bounds.ts";
import { planOf } from "./cells.ts";
import { plainKeyToken } from "./key-token.ts";
import {
  checkIds,
  type Owner,
  type OwnerInput,
  ownersById,
  ownersIn,
  regionsOf,
  seatOf,
  withoutRegion,
} from "./owner.ts";
import { checkPartitions, partitionOf } from "./partition.ts";
import { placeBounded } from "./place-bounded.ts";

/** The options of a ring, besides its owners. */
export interface RingOptions {
  /** Q, the number of partitions of the hash space: a power of two from 1 to 65,536. */
  readonly partitions: number;
  /** N, how many replicas each partition has: a positive integer. May exceed the number of owners. */
  readonly replicas: number;
  /** Keeps the replicas of each partition among owners of one `cell`. By default, that field of an owner is ignored. */
  readonly cells?: boolean | undefined;
}

/** The constructor checks the ranges. */
const RULES: OptionRules<RingOptions> = {
  partitions: { ...OPTION.number, otherNames: ["q", "slots"] },
  replicas: { ...OPTION.number, otherNames: ["n", "copies", "replicationFactor"] },
  cells: OPTION.flag,
};

/**
 * Decides which owners hold which partition, for one N: strategy 3 of the Dynamo paper (§6.2) with bounded loads. A
 * ring is immutable. It depends only on the set of owners, Q and N, so it is the same on every machine, in whatever
 * order the owners were given.
 *
 * Three rules always hold, in this order of precedence:
 * 1. The primaries of a partition are distinct nodes.
 * 2. They are in distinct zones while there are unused zones.
 * 3. No owner is primary of more than ⌈1.05 × its fair share⌉ partitions. Fair shares are chosen so that
 *    this is always possible.
 *
 * With the option `cells`, the primaries of a partition are also in one cell, if every cell has N owners and the zones
 * that rule 2 needs. The README of the package says what the fair shares are then.
 */
export class Ring {
  /** The owners with their defaults filled in, by id. */
  readonly owners: readonly Owner[];
  /** Q. */
  readonly partitions: number;
  /** N as requested. A partition has min(N, owners) primaries. */
  readonly replicas: number;
  readonly #preferenceLists: readonly (readonly NodeId[])[];
  readonly #primaries: readonly (readonly NodeId[])[];
  readonly #partitionsOf: ReadonlyMap<NodeId, readonly number[]>;
  readonly #caps: ReadonlyMap<NodeId, number>;
  readonly #options: RingOptions;

  /**
   * Builds the ring of these owners. Memory grows with Q × owners. Time grows with that as well, and with the number of
   * tokens: 128 for each unit of weight. A string stands for an owner with that id. By default, Q is 4096 and N is 1.
   *
   * Throws a `RangeError` that says what is wrong if there are no owners or more than 1024, an id is malformed or given
   * twice, a weight is no integer from 1 to 100, or an option is out of range.
   */
  static build(owners: readonly (OwnerInput | string)[], options: Partial<RingOptions> = {}): Ring {
    checkOptions("Ring.build", options, RULES);
    const { partitions = 4096, replicas = 1, cells } = options;
    const plain = Array.isArray(owners) ? owners.map(withoutRegion) : owners;
    return new Ring(plain, { partitions, replicas, cells });
  }

  /**
   * Like `build`, but each region gets N replicas of its own, as if its owners were the only ones. With `isSpread`,
   * only N of them all are primaries, in as many regions as possible.
   */
  static buildByRegion(
    owners: readonly (OwnerInput | string)[],
    options: RingOptions,
    isSpread = false,
  ): Ring {
    checkOptions("Ring.buildByRegion", options, RULES);
    return new Ring(owners, options, isSpread);
  }

  private constructor(
    inputs: readonly (OwnerInput | string)[],
    { partitions, replicas, cells }: RingOptions,
    isSpread = false,
  ) {
    const owners = ownersById(inputs, cells);
    checkPartitions(partitions);
    if (!Number.isSafeInteger(replicas) || replicas < 1) {
      throw new RangeError(`The number of replicas must be a positive integer, not ${replicas}.`);
    }
    this.owners = owners;
    this.partitions = partitions;
    this.replicas = replicas;
    this.#options = { partitions, replicas, cells };
    const { caps, primaries, lists } = combine(
      regionsOf(owners).map((region) => place(ownersIn(owners, region), partitions, replicas)),
      isSpread ? (lists) => interleave(lists).slice(0, replicas) : (lists) => lists.flat(),
    );
    this.#caps = new Map(caps);
    this.#preferenceLists = lists.map((list) => Object.freeze(list));
    this.#primaries = primaries.map((list) => Object.freeze(list));
    const partitionsOf = new Map<NodeId, number[]>(owners.map(({ id }) => [id, []]));
    this.#primaries.forEach((list, partition) => {
      for (const id of list) partitionsOf.get(id)!.push(partition);
    });
    for (const list of partitionsOf.values()) Object.freeze(list);
    this.#partitionsOf = partitionsOf;
  }

  /** The owner of `key`. With several replicas, the first of them. */
  get(key: string | Uint8Array): NodeId {
    return this.replicasOf(key)[0]!;
  }

  /** The min(N, owners) distinct owners that hold `key`. */
  replicasOf(key: string | Uint8Array): readonly NodeId[] {
    return this.primaries(this.partitionOf(key));
  }

  /** The partition of `key`, by its XXH64. Text counts as UTF-8. A cluster hashes the bucket too: see `keyToken`. */
  partitionOf(key: string | Uint8Array): number {
    return partitionOf(plainKeyToken(key), this.partitions);
  }

  /** A new ring that has these owners as well. */
  with(...owners: readonly (OwnerInput | string)[]): Ring {
    const hasRegions = this.owners[0]!.region !== undefined;
    const all = [...this.owners, ...(hasRegions ? owners : owners.map(withoutRegion))];
    return new Ring(all, this.#options);
  }

  /** A new ring without these owners. Ids of other nodes are ignored. */
  without(...ids: readonly NodeId[]): Ring {
    checkIds(ids);
    const others = this.owners.filter(({ id }) => !ids.includes(id));
    return new Ring(others, this.#options);
  }

  /**
   * All owners in the order in which they serve a partition: first its primaries, then the fallbacks. Each part is in
   * walk order, but owners in a zone that is not in the list yet come first. Takes constant time and allocates nothing.
   * Throws a `RangeError` for a partition outside 0 … Q - 1.
   */
  preferenceList(partition: number): readonly NodeId[] {
    return this.#preferenceLists[partition] ?? this.#outside(partition);
  }

  /** The first min(N, owners) of the preference list: the nodes that hold the partition. */
  primaries(partition: number): readonly NodeId[] {
    return this.#primaries[partition] ?? this.#outside(partition);
  }

  /** Whether `id` is a primary of `partition`. */
  isPrimary(id: NodeId, partition: number): boolean {
    return this.primaries(partition).includes(id);
  }

  /** The partitions of which `id` is a primary, in ascending order. None if the node is no owner. */
  partitionsOf(id: NodeId): readonly number[] {
    return this.#partitionsOf.get(id) ?? NONE;
  }

  /** The most partitions of which `id` may be a primary: ⌈1.05 × its fair share⌉. 0 if the node is no owner. */
  capOf(id: NodeId): number {
    return this.#caps.get(id) ?? 0;
  }

  #outside(partition: number): never {
    throw new RangeError(
      `There is no partition ${partition} in a ring of ${this.partitions} partitions.`,
    );
  }
}

const NONE: readonly number[] = Object.freeze([]);

/** The cap of each owner, and the primaries and the preference list of each partition. */
interface Placed {
  readonly caps: readonly (readonly [NodeId, number])[];
  readonly primaries: readonly NodeId[][];
  readonly lists: readonly NodeId[][];
}

function place(owners: readonly Owner[], partitions: number, replicas: number): Placed {
  // Sorted by seat, so that an owner that replaces another one takes its place in every respect.
  const seated = [...owners].sort((a, b) => (seatOf(a) < seatOf(b) ? -1 : 1));
  const { bounds, passes, walks } = planOf(seated, partitions, replicas);
  const assignment = placeBounded(passes, bounds, partitions);
  const lists = Array.from({ length: partitions }, (_, partition) => {
    return inOrderOfPreference(walks(partition), partition, assignment, bounds).map(
      (owner) => seated[owner]!.id,
    );
  });
  return {
    caps: seated.map(({ id }, i) => [id, bounds.caps[i]!]),
    primaries: lists.map((list) => list.slice(0, bounds.copies)),
    lists,
  };
}

/** The regions take turns at the head of the lists, so that each leads the work of as many partitions. */
function combine(regions: readonly Placed[], choose: (primaries: NodeId[][]) => NodeId[]): Placed {
  if (regions.length === 1) return regions[0]!;
  const primaries = regions[0]!.primaries.map((_, partition) =>
    choose(regions.map((_, i) => regions[(partition + i) % regions.length]!.primaries[partition]!)),
  );
  const lists = primaries.map((first, partition) => [
    ...new Set([...first, ...regions.flatMap((region) => region.lists[partition]!)]),
  ]);
  return { caps: regions.flatMap(({ caps }) => caps), primaries, lists };
}

/** The first node of each list, then the second of each, and so on. */
function interleave(lists: readonly NodeId[][]): NodeId[] {
  const length = Math.max(...lists.map((list) => list.length));
  return Array.from({ length }, (_, i) => lists.flatMap((list) => list[i] ?? [])).flat();
}

function inOrderOfPreference(
  walk: Uint16Array,
  partition: number,
  assignment: Assignment,
  { zoneOf }: Bounds,
): number[] {
  const seenZones = new Set<number>();
  const list: number[] = [];
  for (const primary of [true, false]) {
    const repeats: number[] = [];
    for (const owner of walk) {
      if (assignment.holds(owner, partition) !== primary) continue;
      const zone = zoneOf[owner]!;
      if (seenZones.has(zone)) repeats.push(owner);
      else list.push(owner);
      seenZones.add(zone);
    }
    list.push(...repeats);
  }
  return list;
}
