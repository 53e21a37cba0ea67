// The rows of all buckets lie mixed, in the order of their tokens. So the row at which a scan has stopped may be that
// of another team, and must not reach a client. These are positions that a client may know.
import { compareBytes, type RowKey } from "@coterie/core";
import { parseRowKey } from "@coterie/shard-engine";

const TOKEN_BYTES = 8;

/** The first position after a row. */
export function afterRow(rowKey: RowKey): Uint8Array {
  return Uint8Array.of(...rowKey, 0);
}

/** The first position after the group of a row, or after the row if it has no group. */
export function afterGroup(rowKey: RowKey): Uint8Array {
  const { key, keyGroup } = parseRowKey(rowKey);
  if (keyGroup === undefined) return afterRow(rowKey);
  const shared = rowKey.subarray(0, rowKey.length - key.length);
  const at = shared.findLastIndex((byte) => byte < 0xff);
  return Uint8Array.of(...shared.subarray(0, at), shared[at]! + 1);
}

/**
 * A position after the first row of a page and no later than its end. It is the token with the fewest bits, so it
 * tells only how dense the rows are. Undefined if the whole page has one token.
 */
export function roundPosition(first: RowKey | undefined, end: Uint8Array): Uint8Array | undefined {
  const at = first?.findIndex((byte, i) => byte !== end[i]) ?? -1;
  if (at < 0 || at >= TOKEN_BYTES) return undefined;
  const lowBits = 31 - Math.clz32(first![at]! ^ end[at]!);
  return Uint8Array.of(...end.subarray(0, at), (end[at]! >> lowBits) << lowBits);
}

export function laterOf<Other extends Uint8Array | undefined>(
  one: Uint8Array | undefined,
  other: Other,
): Uint8Array | Other {
  return one !== undefined && (other === undefined || compareBytes(one, other) > 0) ? one : other;
}
