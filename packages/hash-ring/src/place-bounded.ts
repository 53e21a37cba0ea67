import { xxh64 } from "@coterie/core";
import { Assignment, NOBODY } from "./assignment.ts";
import type { Bounds } from "./bounds.ts";
import { makeRoom } from "./make-room.ts";
import type { Walks } from "./walk.ts";

/**
 * Places the partitions one after the other. Each takes the first owners on its walk that are not full. While there are
 * unused zones, it skips owners in zones that it has already (consistent hashing with bounded loads, Mirrokni, Thorup
 * and Zadimoghaddam 2018).
 *
 * With several `passes`, all partitions take what they can get on their first walks before any begins its second.
 */
export function placeBounded(
  passes: readonly Walks[],
  bounds: Bounds,
  partitions: number,
): Assignment {
  const assignment = new Assignment(bounds, partitions);
  for (const walks of passes) {
    for (const partition of inHashedOrder(partitions)) {
      for (const owner of walks(partition)) {
        if (assignment.isComplete(partition)) break;
        if (assignment.isFull(owner) || !assignment.mayTake(partition, NOBODY, owner)) continue;
        assignment.put(partition, NOBODY, owner);
      }
      if (walks !== passes.at(-1)) continue;
      while (!assignment.isComplete(partition)) makeRoom(assignment, walks, partition, partitions);
    }
  }
  return assignment;
}

/**
 * Returns the partitions in hashed order. In ring order, the partitions that a full owner cannot take would all be
 * neighbours. The order depends only on the number of partitions, so that it is the same for two rings of one cluster,
 * and few partitions move between them.
 */
function* inHashedOrder(partitions: number): Iterable<number> {
  const name = new Uint8Array(4);
  const view = new DataView(name.buffer);
  const keys = Float64Array.from({ length: partitions }, (_, partition) => {
    view.setUint32(0, partition);
    return xxh64(name).high * partitions + partition;
  });
  for (const key of keys.sort()) yield key % partitions;
}
