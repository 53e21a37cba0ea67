// The *position* of an entry is: term | 0 | row key. No term has a 0, so positions sort by term, and then by row. They
// are the same on every replica. A position has the whole term.
import type { RowKey } from "@coterie/core";

/** A stored cursor of the first index format has a term that is cut after this many bytes. */
export const TERM_BYTES_MAX = 256;

export function cutTerm(term: Uint8Array): Uint8Array {
  return term.length > TERM_BYTES_MAX ? term.subarray(0, TERM_BYTES_MAX) : term;
}

export function termOfPosition(position: Uint8Array): Uint8Array {
  return position.subarray(0, position.indexOf(0));
}

export function rowOfPosition(position: Uint8Array): RowKey {
  return position.subarray(position.indexOf(0) + 1);
}

/** The number of bytes with which both begin. */
export function sharedLength(a: Uint8Array, b: Uint8Array): number {
  let length = 0;
  while (length < a.length && a[length] === b[length]) length++;
  return length;
}

export function joined(a: Uint8Array, b: ArrayLike<number>): Uint8Array {
  const both = new Uint8Array(a.length + b.length);
  both.set(a);
  both.set(b, a.length);
  return both;
}
