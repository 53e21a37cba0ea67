import { xxh64 } from "@coterie/core";
import { Assignment, NOBODY } from "./assignment.ts";
import type { Bounds } from "./bounds.ts";
import { makeRoom } from "./make-room.ts";

/**
 * Places the partitions one after the other. Each takes the first owners on its walk that are not full. While there are
 * unused zones, it skips owners in zones that it has already (consistent hashing with bounded loads, Mirrokni, Thorup
 * and Zadimoghaddam 2018). `orders` is what `walkOrders` returns.
 */
export function placeBounded(orders: Uint16Array, bounds: Bounds, partitions: number): Assignment {
  const count = bounds.caps.length;
  const assignment = new Assignment(bounds, partitions);
  for (const partition of inHashedOrder(partitions)) {
    for (let i = 0; i < count && !assignment.isComplete(partition); i++) {
      const owner = orders[partition * count + i]!;
      if (assignment.isFull(owner) || !assignment.mayTake(partition, NOBODY, owner)) continue;
      assignment.put(partition, NOBODY, owner);
    }
    while (!assignment.isComplete(partition)) makeRoom(assignment, orders, partition, partitions);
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
