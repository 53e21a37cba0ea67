import type { NodeId } from "@coterie/core";
import {
  isNodeName,
  NODE_NAME_FORM,
  OPTION,
  type OptionRules,
  warnOfLikelyNames,
} from "@coterie/core";

/** A node that owns a part of the hash space. */
export interface Owner {
  /** A name, an address or a URL: 1 to 255 characters of printable ASCII without spaces. */
  readonly id: NodeId;
  /**
   * The node's share relative to the others: an integer from 1 to 100. A ring computes `weight` × 128 tokens when it is
   * built, so use 1 and 2 rather than 50 and 100.
   */
  readonly weight: number;
  /** Owners that may fail together, such as those of one rack or room, have the same zone. `""` if none is given. */
  readonly zone: string;
  /** A group of zones that is far from the others, and holds N copies of its own. All owners have one, or none has. */
  readonly region?: string;
  /**
   * A group of owners that share their partitions with each other only. The owners without one form a cell, too. Each
   * region has cells of its own. A `Ring` reads this field only with the option `cells`.
   */
  readonly cell?: string;
  /**
   * The id whose tokens this owner uses. An owner that replaced another one keeps that one's tokens, so that nothing
   * else moves. If absent, the owner's own id. No two owners share a seat.
   */
  readonly seat?: NodeId;
}

/** An owner as a caller gives it. By default, its weight is 1 and its zone `""`. */
export type OwnerInput = Pick<Owner, "id"> & Partial<Owner>;

/** Only for warnings. `ownerOf` checks the values. */
const FIELDS: OptionRules<Omit<Owner, "region" | "cell" | "seat">> = {
  id: { ...OPTION.any, otherNames: ["name", "address", "host", "url"] },
  weight: { ...OPTION.any, otherNames: ["vnodes", "virtualNodes", "tokens"] },
  zone: { ...OPTION.any, otherNames: ["rack", "az"] },
};

/** The most owners of one ring. */
const MAX_OWNERS = 1024;
const MAX_WEIGHT = 100;

/**
 * Returns the owners with their defaults, sorted by id, so that a ring does not depend on the order of the input.
 * Throws a `RangeError` if the input is no valid set of owners. Without `hasCells`, a field `cell` is the caller's own,
 * and is dropped.
 */
export function ownersById(
  inputs: readonly (OwnerInput | string)[],
  hasCells = false,
): readonly Owner[] {
  if (!Array.isArray(inputs)) throw new RangeError("The owners of a ring must be an array.");
  if (inputs.length === 0) throw new RangeError("A ring needs at least one owner.");
  if (inputs.length > MAX_OWNERS) {
    throw new RangeError(`A ring has at most ${MAX_OWNERS} owners, not ${inputs.length}.`);
  }
  const owners = inputs
    .map((input) => ownerOf(input, hasCells))
    .sort((a, b) => (a.id < b.id ? -1 : a.id > b.id ? 1 : 0));
  for (let i = 1; i < owners.length; i++) {
    if (owners[i]!.id !== owners[i - 1]!.id) continue;
    throw new RangeError(`The owner ${JSON.stringify(owners[i]!.id)} is named twice.`);
  }
  const seats = new Map<NodeId, NodeId>();
  for (const owner of owners) {
    const other = seats.get(seatOf(owner));
    if (other !== undefined) {
      throw new RangeError(
        `The owners ${JSON.stringify(other)} and ${JSON.stringify(owner.id)} share a seat.`,
      );
    }
    seats.set(seatOf(owner), owner.id);
  }
  const without = owners.find(({ region }) => region === undefined);
  if (without !== undefined && owners.some(({ region }) => region !== undefined)) {
    throw new RangeError(`The owner ${JSON.stringify(without.id)} has no region, but others have.`);
  }
  return Object.freeze(owners);
}

/** The regions of these owners, sorted. Owners without a region are in the region `""`. */
export function regionsOf(owners: readonly Owner[]): string[] {
  return [...new Set(owners.map(({ region = "" }) => region))].sort();
}

export function ownersIn(owners: readonly Owner[], name: string): Owner[] {
  return owners.filter(({ region = "" }) => region === name);
}

/** The id whose tokens the owner uses. */
export function seatOf({ id, seat = id }: Pick<Owner, "id" | "seat">): NodeId {
  return seat;
}

/** Throws a `TypeError` unless all are strings. Anything else would name no owner, and remove none. */
export function checkIds(ids: readonly NodeId[]): void {
  if (ids.every((id) => typeof id === "string")) return;
  throw new TypeError("Name each owner by its id: a string, as an argument of its own.");
}

/** Drops a caller's own field `region`, which must not change its placement. Regions come from a ring record. */
export function withoutRegion(owner: OwnerInput | string): OwnerInput | string {
  return typeof owner === "string" || owner?.region === undefined
    ? owner
    : { ...owner, id: owner.id, region: "" };
}

function ownerOf(input: OwnerInput | string, hasCells: boolean): Owner {
  if (Array.isArray(input))
    throw new RangeError("An owner is no array. Pass each one as an argument of its own.");
  const given: OwnerInput = typeof input === "object" && input !== null ? input : { id: input };
  warnOfLikelyNames("An owner of a ring", given, FIELDS);
  const { id, weight = 1, zone = "", seat = id, region = "" } = given;
  const name = JSON.stringify(id);
  if (!isNodeName(id)) throw new RangeError(`${name} is not a node id. Use ${NODE_NAME_FORM}.`);
  if (!Number.isInteger(weight) || weight < 1 || weight > MAX_WEIGHT) {
    throw new RangeError(
      `The weight of ${name} must be an integer from 1 to ${MAX_WEIGHT}, not ${weight}.`,
    );
  }
  if (typeof zone !== "string") throw new RangeError(`The zone of ${name} must be a string.`);
  if (!isNodeName(seat)) {
    throw new RangeError(`The seat of ${name} is not a node id.`);
  }
  if (typeof region !== "string") throw new RangeError(`The region of ${name} must be a string.`);
  const { cell = "" } = hasCells ? given : {};
  if (cell !== "" && !isNodeName(cell)) {
    throw new RangeError(`The cell of ${name} is not a name. Use ${NODE_NAME_FORM}.`);
  }
  return Object.freeze({
    id,
    weight,
    zone,
    ...(seat !== id && { seat }),
    ...(region !== "" && { region }),
    ...(cell !== "" && { cell }),
  });
}
