import { xxh64 } from "@coterie/core";
import { type Owner, seatOf } from "./owner.ts";

/** Tokens of an owner of weight 1. With more, loads are more even, but a ring takes longer to build. */
const TOKENS_PER_WEIGHT = 128;

/** What has virtual nodes: an owner, or a cell. The weight of a cell may be a fraction. */
export type Weighted = Pick<Owner, "id" | "weight" | "seat">;

/** Returns the indexes of the owners that a partition may take, in the order in which it asks them. */
export type Walks = (partition: number) => Uint16Array;

const RING = 0x1_0000_0000;

/**
 * Returns, for each partition, the distinct owners in the order in which a clockwise walk from the partition's start
 * meets them (Dynamo §4.3). Owners are indexes into `owners`. The order of partition p is the slice from p ×
 * owners.length on.
 *
 * One pass replaces the walks. It goes *counter*-clockwise over all tokens and moves the owner of each token to the
 * front of a list. So the list always has the order of a clockwise walk from the present token, and a light owner among
 * heavy ones causes no long walk.
 */
export function walkOrders(owners: readonly Weighted[], partitions: number): Uint16Array {
  const tokens = sortedTokens(owners, TOKENS_PER_WEIGHT);
  const count = owners.length;
  const orders = new Uint16Array(partitions * count);
  const order = orderPastTheSeam(tokens, count);
  let next = tokens.length - 1;
  for (let partition = partitions - 1; partition >= 0; partition--) {
    const start = partition * (RING / partitions) * count;
    for (; next >= 0 && tokens[next]! >= start; next--) moveToFront(order, tokens[next]! % count);
    orders.set(order, partition * count);
  }
  return orders;
}

/** The walks in `orders`, which is what `walkOrders` returns for `count` owners. */
export function walksIn(orders: Uint16Array, count: number): Walks {
  return (partition) => orders.subarray(partition * count, (partition + 1) * count);
}

/**
 * Returns all tokens in ring order. Each is the integer position × owners + owner, below 2^42, so that sorting is fast
 * and needs no comparator. 32 bits of the position are enough, because partitions use no more. If two tokens have the
 * same position, the first owner comes first.
 */
export function sortedTokens(owners: readonly Weighted[], tokensPerWeight: number): Float64Array {
  const counts = owners.map(({ weight }) => Math.ceil(weight * tokensPerWeight));
  const tokens = new Float64Array(counts.reduce((sum, count) => sum + count, 0));
  let filled = 0;
  owners.forEach((owner, index) => {
    const seat = seatOf(owner);
    const name = virtualNodeName(seat);
    const view = new DataView(name.buffer);
    for (let i = 0; i < counts[index]!; i++) {
      view.setUint32(seat.length + 1, i);
      tokens[filled++] = xxh64(name).high * owners.length + index;
    }
  });
  return tokens.sort();
}

/** The bytes `id | 0 | index`. The caller sets the index (32 bits, big-endian). Ids are ASCII without a zero. */
function virtualNodeName(id: string): Uint8Array<ArrayBuffer> {
  const name = new Uint8Array(id.length + 5);
  for (let i = 0; i < id.length; i++) name[i] = id.charCodeAt(i);
  return name;
}

/** The order of a walk that starts after the last token: owners sorted by their first tokens. */
function orderPastTheSeam(tokens: Float64Array, count: number): Uint16Array {
  const order = new Uint16Array(count);
  const seen = new Uint8Array(count);
  let found = 0;
  for (let i = 0; found < count; i++) {
    const owner = tokens[i]! % count;
    if (seen[owner] === 1) continue;
    seen[owner] = 1;
    order[found++] = owner;
  }
  return order;
}

export function moveToFront(order: Uint16Array, owner: number): void {
  const at = order.indexOf(owner);
  order.copyWithin(1, 0, at);
  order[0] = owner;
}
