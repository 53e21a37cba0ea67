import { assert } from "@coterie/core";
import type { Owner } from "./owner.ts";

/** A quotient of two integers. It is exact, so that all machines agree. */
export interface Fraction {
  readonly numerator: number;
  readonly denominator: number;
}

/** So many partitions for each unit of weight. */
type FillLevel = Fraction;

/** The limits that a placement must keep. They follow from the owners, Q and N alone. */
export interface Bounds {
  /** Replicas of a partition: N, or the number of owners if that is smaller. */
  readonly copies: number;
  /** How many replicas of a partition may be in a zone that already has another one. */
  readonly zoneRepeats: number;
  /** The index of each owner's zone. */
  readonly zoneOf: Uint16Array;
  /** The most partitions that each owner may hold: ⌈1.05 × fair share⌉, but not more than there are. */
  readonly caps: Int32Array;
}

interface Zone {
  /** Indexes of the owners in this zone. */
  readonly indexes: number[];
  /** How many partitions the zone must hold at least, and can hold at most. Each replica of a partition counts. */
  readonly floor: number;
  readonly ceiling: number;
}

/**
 * Computes fair shares in proportion to weight. What an owner or a zone cannot take goes to the others. An owner can
 * hold each partition once. With Z zones, each zone must hold every partition if Z ≤ N, and no zone holds a partition
 * twice if Z ≥ N.
 *
 * So the shares can be met exactly, with distinct nodes and distinct zones. By the integrality of flows, there is then
 * a placement in which no owner holds more than ⌈share⌉ partitions. So the caps can always be kept.
 */
export function boundsOf(owners: readonly Owner[], partitions: number, replicas: number): Bounds {
  const copies = Math.min(replicas, owners.length);
  const { zones, zoneOf } = zonesOf(owners, partitions, copies);
  const levels = zoneLevels(zones, owners, partitions, copies * partitions);
  const caps = new Int32Array(owners.length);
  owners.forEach(({ weight }, i) => {
    const { numerator, denominator } = levels[zoneOf[i]!]!;
    // Mirrokni et al. 2018 with ε = 1/20. A smaller ε makes loads more even, but a ring change moves more.
    const cap = ceilingOf(21 * numerator * weight, 20 * denominator);
    caps[i] = Math.min(partitions, cap);
  });
  return { copies, zoneRepeats: Math.max(0, copies - zones.length), zoneOf, caps };
}

/**
 * Returns the part of all partitions that is the fair share of each owner, as in `boundsOf`: a fraction of at most 1.
 */
export function fairParts(owners: readonly Owner[], copies: number): Fraction[] {
  const { zones, zoneOf } = zonesOf(owners, 1, copies);
  const levels = zoneLevels(zones, owners, 1, copies);
  return owners.map(({ weight }, i) => {
    const { numerator, denominator } = levels[zoneOf[i]!]!;
    return { numerator: Math.min(denominator, numerator * weight), denominator };
  });
}

function zonesOf(
  owners: readonly Owner[],
  partitions: number,
  copies: number,
): { zones: Zone[]; zoneOf: Uint16Array } {
  const indexesOf = new Map<string, number[]>();
  owners.forEach(({ zone }, i) => {
    const indexes = indexesOf.get(zone);
    if (indexes === undefined) indexesOf.set(zone, [i]);
    else indexes.push(i);
  });
  const spare = copies - indexesOf.size;
  const zoneOf = new Uint16Array(owners.length);
  const zones = [...indexesOf.values()].map((indexes, zone) => {
    for (const index of indexes) zoneOf[index] = zone;
    const most = Math.min(indexes.length, Math.max(0, spare) + 1);
    return { indexes, floor: spare >= 0 ? partitions : 0, ceiling: most * partitions };
  });
  return { zones, zoneOf };
}

/**
 * Returns the level to which the owners of each zone fill up. At a common level, some zones would be below their floor
 * or above their ceiling. They are set to that limit, and the others share what is left.
 *
 * If the floors add more than the ceilings take away, the final level can only be lower. So the zones at their floors
 * stay there. The reverse holds for ceilings. So each round settles at least one zone.
 */
function zoneLevels(
  zones: readonly Zone[],
  owners: readonly Owner[],
  partitions: number,
  total: number,
): FillLevel[] {
  const levels = new Array<FillLevel>(zones.length);
  const weights = (indexes: readonly number[]): number[] => indexes.map((i) => owners[i]!.weight);
  let open = zones.map((_, zone) => zone);
  let left = total;
  while (open.length > 0) {
    const common = fillLevelOf(
      open.flatMap((zone) => weights(zones[zone]!.indexes)),
      partitions,
      left,
    );
    const excess = open.map((zone) => {
      const { indexes, floor, ceiling } = zones[zone]!;
      const held = heldAt(common, weights(indexes), partitions);
      const bound = Math.min(
        Math.max(held, floor * common.denominator),
        ceiling * common.denominator,
      );
      return bound - held;
    });
    const balance = excess.reduce((sum, each) => sum + each, 0);
    const settled = (i: number): boolean => balance === 0 || excess[i]! * balance > 0;
    open.forEach((zone, i) => {
      if (!settled(i)) return;
      if (excess[i] === 0) {
        levels[zone] = common;
        return;
      }
      const { indexes, floor, ceiling } = zones[zone]!;
      const held = excess[i]! > 0 ? floor : ceiling;
      levels[zone] = fillLevelOf(weights(indexes), partitions, held);
      left -= held;
    });
    open = open.filter((_, i) => !settled(i));
  }
  return levels;
}

/** The level at which owners of these weights hold `total` together, if none may hold more than `each`. */
function fillLevelOf(weights: readonly number[], each: number, total: number): FillLevel {
  let numerator = total;
  let denominator = weights.reduce((sum, weight) => sum + weight, 0);
  for (const weight of [...weights].sort((a, b) => b - a)) {
    if (numerator * weight < each * denominator || denominator === weight) break;
    numerator -= each;
    denominator -= weight;
  }
  assert(numerator >= 0, "the heaviest owners hold more than there is");
  return { numerator, denominator };
}

/** How much owners of these weights hold together at a level, times the level's denominator. */
function heldAt(level: FillLevel, weights: readonly number[], each: number): number {
  const most = each * level.denominator;
  return weights.reduce((sum, weight) => sum + Math.min(most, level.numerator * weight), 0);
}

/** ⌈numerator / denominator⌉ exactly, for integers up to 2^53. */
export function ceilingOf(numerator: number, denominator: number): number {
  const rest = numerator % denominator;
  return (numerator - rest) / denominator + (rest === 0 ? 0 : 1);
}
