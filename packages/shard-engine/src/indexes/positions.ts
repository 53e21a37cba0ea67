// The *position* of an entry is: term | 0 | row key. No term has a 0, so positions sort by term, and then by row. They
// are the same on every replica. A position has the whole term, except in an index of the first format.
import type { RowKey } from "@coterie/core";
import { prefixEnd, successor } from "@coterie/versions";
import type { TermRange } from "./terms.ts";

/** The first format cuts a term after this many bytes. */
export const TERM_BYTES_MAX = 256;

export function cutTerm(term: Uint8Array): Uint8Array {
  return term.length > TERM_BYTES_MAX ? term.subarray(0, TERM_BYTES_MAX) : term;
}

/** The positions of all cut terms whose whole terms may be in the range. */
export function positionsOf({ from, to }: TermRange): TermRange {
  if (to.length <= TERM_BYTES_MAX) return { from: cutTerm(from), to };
  return { from: cutTerm(from), to: prefixEnd(successor(cutTerm(to))) };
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
