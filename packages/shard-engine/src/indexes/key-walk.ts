import { compareBytes } from "@coterie/core";
import { prefixEnd, successor } from "@coterie/versions";
import type { IndexScan } from "../commands/index-commands.ts";
import { encodeRowKey } from "../row-format/row-key.ts";
import type { AnySpace, OrderedTransaction } from "../store/ordered-store.ts";
import { NO_BYTES } from "./entry-format.ts";
import { type FoundEntries, READ_ENTRIES_MAX } from "./found-entries.ts";
import { headOfPosition, keyInBucket, keyOfPosition, positionsInGroup } from "./key-order.ts";
import type { TermRange } from "./terms.ts";

/** So many entries are read after a jump, because the next one may follow at once. */
const READ_ENTRIES_MIN = 4;

/**
 * Reads the key order of one bucket, and returns the bound of the answer. It jumps over what the scan does not need of
 * a group, so that costs one search however large the group is.
 */
export function walkKeys(
  transaction: OrderedTransaction<AnySpace>,
  scan: IndexScan,
  id: number,
  found: FoundEntries,
): Uint8Array | undefined {
  const { index, reverse, limit } = scan;
  const keyAt = (position: Uint8Array): Uint8Array => keyInBucket(id, index, position);
  const positionAt = keyAt(NO_BYTES).length;
  // The positions that are left begin at the edge, or in reverse end before it.
  let edge = reverse ? scan.to : scan.from;
  const isLeft = (position: Uint8Array): boolean => compareBytes(position, edge) < 0 === reverse;
  let last: Uint8Array | undefined;
  for (let count = Math.min(limit + 1, READ_ENTRIES_MAX); ;) {
    const [from, to] = reverse ? [scan.from, edge] : [edge, scan.to];
    if (compareBytes(from, to) >= 0) return undefined;
    const entries = reverse
      ? transaction.rangeDescending("indexEntries", keyAt(from), keyAt(to), count)
      : transaction.range("indexEntries", keyAt(from), keyAt(to), count);
    const before = found.lookedAt;
    for (const entry of entries) {
      const position = entry.key.subarray(positionAt);
      if (!isLeft(position)) continue;
      if (last !== undefined && found.isFull) return new Uint8Array(last);
      last = position;
      found.lookedAt++;
      edge = visit(scan, position, found) ?? edge;
    }
    if (entries.length < count) return undefined;
    if (isLeft(last!)) edge = reverse ? last! : successor(last!);
    const needed = Math.min(2 * (found.lookedAt - before), READ_ENTRIES_MAX);
    count = Math.max(READ_ENTRIES_MIN, needed);
  }
}

/** Adds the key to the answer if it belongs there. Returns the edge to which the walk may jump. */
function visit(scan: IndexScan, position: Uint8Array, found: FoundEntries): Uint8Array | undefined {
  const { index, reverse, keys, oneOfEachGroup } = scan;
  const { key, group } = keyOfPosition(position);
  const side = keys === undefined ? 0 : sideOf(key, keys);
  if (side === (reverse ? 1 : -1))
    return positionsInGroup(headOfPosition(position), keys!)[reverse ? "to" : "from"];
  if (side === 0) {
    const rowKey = encodeRowKey(index.bucket, key, index.generation, group);
    // All keys of a group are in one partition.
    const isDone = found.wants(rowKey) ? found.add(position, rowKey) && oneOfEachGroup : group;
    if (!isDone) return undefined;
  }
  return reverse ? headOfPosition(position) : prefixEnd(headOfPosition(position));
}

/** -1 if the key is below the range, 1 if it is above, and otherwise 0. An empty `to` is no bound. */
function sideOf(key: Uint8Array, { from, to }: TermRange): number {
  if (compareBytes(key, from) < 0) return -1;
  return Number(to.length > 0 && compareBytes(key, to) >= 0);
}
