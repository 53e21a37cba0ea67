import { assert } from "@coterie/core";
import type { Bounds } from "./bounds.ts";

/** Stands for "no owner" where the index of an owner is expected. */
export const NOBODY = -1;

/** Which owner holds which partition, while a ring is built. Owners and partitions are indexes. */
export class Assignment {
  readonly #bounds: Bounds;
  readonly #partitions: number;
  /** `copies` places for each partition, filled from the left. */
  readonly #holders: Uint16Array;
  readonly #counts: Uint16Array;
  /** For each partition: how many of its replicas are in a zone that already has another one. */
  readonly #repeats: Uint16Array;
  /** `partitions` places for each owner: 1 where it holds the partition. */
  readonly #held: Uint8Array;
  readonly #loads: Int32Array;

  constructor(bounds: Bounds, partitions: number) {
    const owners = bounds.caps.length;
    this.#bounds = bounds;
    this.#partitions = partitions;
    this.#holders = new Uint16Array(partitions * bounds.copies);
    this.#counts = new Uint16Array(partitions);
    this.#repeats = new Uint16Array(partitions);
    this.#held = new Uint8Array(owners * partitions);
    this.#loads = new Int32Array(owners);
  }

  holds(owner: number, partition: number): boolean {
    return this.#held[owner * this.#partitions + partition] === 1;
  }

  isFull(owner: number): boolean {
    return this.#loads[owner]! >= this.#bounds.caps[owner]!;
  }

  isComplete(partition: number): boolean {
    return this.#counts[partition] === this.#bounds.copies;
  }

  /**
   * Whether `owner` may take over `partition` from `loser`. If `loser` is `NOBODY`, `owner` would hold a further
   * replica. Nodes must be distinct, and zones, too, while there are unused ones. Ignores caps.
   *
   * If N exceeds the number of zones by d, then d replicas may be in zones that the partition already has, from the
   * first replica on. This selects the same owners as a walk over new zones, followed by a second walk for the rest.
   */
  mayTake(partition: number, loser: number, owner: number): boolean {
    if (this.holds(owner, partition)) return false;
    if (loser === NOBODY && this.isComplete(partition)) return false;
    return this.#repeatsWith(partition, loser, owner) <= this.#bounds.zoneRepeats;
  }

  /** Gives `partition` to `owner` instead of `loser`, or as a further replica if `loser` is `NOBODY`. */
  put(partition: number, loser: number, owner: number): void {
    assert(this.mayTake(partition, loser, owner), "a node or a zone holds a partition twice");
    this.#repeats[partition] = this.#repeatsWith(partition, loser, owner);
    const first = partition * this.#bounds.copies;
    let place: number;
    if (loser === NOBODY) {
      place = first + this.#counts[partition]!++;
    } else {
      place = this.#holders.indexOf(loser, first);
      this.#held[loser * this.#partitions + partition] = 0;
      this.#loads[loser]!--;
    }
    this.#holders[place] = owner;
    this.#held[owner * this.#partitions + partition] = 1;
    this.#loads[owner]!++;
  }

  #repeatsWith(partition: number, loser: number, owner: number): number {
    const { copies, zoneOf } = this.#bounds;
    const first = partition * copies;
    let loserRepeats = 0;
    let ownerRepeats = 0;
    for (let i = first; i < first + this.#counts[partition]!; i++) {
      const holder = this.#holders[i]!;
      if (holder === loser) continue;
      if (zoneOf[holder] === zoneOf[owner]) ownerRepeats = 1;
      if (loser !== NOBODY && zoneOf[holder] === zoneOf[loser]) loserRepeats = 1;
    }
    return this.#repeats[partition]! - loserRepeats + ownerRepeats;
  }
}
