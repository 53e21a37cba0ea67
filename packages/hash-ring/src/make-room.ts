import { AssertionError } from "@coterie/core";
import { type Assignment, NOBODY } from "./assignment.ts";
import type { Walks } from "./walk.ts";

/** An owner takes `partition` over from `from`, which then has room for another one. */
interface Handover {
  readonly partition: number;
  readonly from: number;
}

/**
 * Adds one owner to a partition whose walk found only full ones. A full owner takes the partition, and hands another
 * one over to an owner with room. If necessary, this becomes a chain of handovers.
 *
 * Such a chain is an augmenting path of a matroid intersection: the zones of each partition form one matroid, the caps
 * the other. A shortest path keeps every rule, so the search is breadth-first. A path exists as long as some placement
 * keeps the caps, and `boundsOf` ensures that.
 */
export function makeRoom(
  assignment: Assignment,
  walks: Walks,
  needy: number,
  partitions: number,
): void {
  const reachedBy = new Map<number, Handover>();
  let owner = searchRoom(assignment, walks, needy, partitions, reachedBy);
  while (owner !== NOBODY) {
    const { partition, from } = reachedBy.get(owner)!;
    assignment.put(partition, from, owner);
    owner = from;
  }
}

/** Returns the nearest owner with room. `reachedBy` then leads from it back to the partition `needy`. */
function searchRoom(
  assignment: Assignment,
  walks: Walks,
  needy: number,
  partitions: number,
  reachedBy: Map<number, Handover>,
): number {
  const queue: number[] = [];
  for (const owner of walks(needy)) {
    if (!assignment.mayTake(needy, NOBODY, owner)) continue;
    reachedBy.set(owner, { partition: needy, from: NOBODY });
    queue.push(owner);
  }
  for (const from of queue) {
    for (let partition = 0; partition < partitions; partition++) {
      if (!assignment.holds(from, partition)) continue;
      for (const owner of walks(partition)) {
        if (reachedBy.has(owner) || !assignment.mayTake(partition, from, owner)) continue;
        reachedBy.set(owner, { partition, from });
        if (!assignment.isFull(owner)) return owner;
        queue.push(owner);
      }
    }
  }
  throw new AssertionError(`no owner can be found for partition ${needy}`);
}
