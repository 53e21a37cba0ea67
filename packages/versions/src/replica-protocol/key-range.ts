import { compareBytes, cutBytes, type RowKey } from "@coterie/core";

const NO_BYTES = new Uint8Array(0);

/** The lowest key that a group can have. Its row stands for the group wherever a request needs a row. */
export const FIRST_KEY = Uint8Array.of(0);

/** Keys of one group, and the direction in which they are read. */
export interface KeyRange {
  /** Inclusive. Empty: from the first key. */
  readonly from: Uint8Array;
  /** Exclusive. Empty: to the last key. */
  readonly to: Uint8Array;
  readonly reverse: boolean;
}

/** The row of `key` in the group whose `FIRST_KEY` has the row `first`. */
export function rowInGroup(first: RowKey, key: Uint8Array): RowKey {
  const keyAt = first.length - FIRST_KEY.length;
  const rowKey = cutBytes(keyAt + key.length);
  for (let i = 0; i < keyAt; i++) rowKey[i] = first[i]!;
  rowKey.set(key, keyAt);
  return rowKey;
}

/** The part of a range that is read after `key`. */
export function rangeAfter(range: KeyRange, key: Uint8Array): KeyRange {
  return range.reverse ? narrowed(range, NO_BYTES, key) : narrowed(range, successor(key), NO_BYTES);
}

/** The part of a range whose keys begin with `prefix`. */
export function rangeWithPrefix(range: KeyRange, prefix: Uint8Array): KeyRange {
  return narrowed(range, prefix, prefixEnd(prefix));
}

function narrowed(range: KeyRange, from: Uint8Array, to: Uint8Array): KeyRange {
  const endsSooner = range.to.length === 0 || (to.length > 0 && compareBytes(to, range.to) < 0);
  return {
    from: compareBytes(from, range.from) > 0 ? from : range.from,
    to: endsSooner ? to : range.to,
    reverse: range.reverse,
  };
}

/** The first key above all that begin with `prefix`. Empty if there is none. */
export function prefixEnd(prefix: Uint8Array): Uint8Array {
  const at = prefix.findLastIndex((byte) => byte < 0xff);
  const end = new Uint8Array(prefix.subarray(0, at + 1));
  if (at >= 0) end[at]!++;
  return end;
}

/** The first key after `key`. */
export function successor(key: Uint8Array): Uint8Array {
  const next = new Uint8Array(key.length + 1);
  next.set(key);
  return next;
}
