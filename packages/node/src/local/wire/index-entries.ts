import { ByteReader, bytesEqual, compareBytes } from "@coterie/core";

/** What some shards or owners have in a range of an index. */
export interface Entries {
  /** In the order of the query. */
  readonly positions: readonly Uint8Array[];
  /** They are complete up to this position, which is included. Undefined: to the end of the range. */
  readonly bound: Uint8Array | undefined;
}

/** Negative if `a` comes before `b` in a query of this direction. */
export function orderOf(reverse: boolean): (a: Uint8Array, b: Uint8Array) => number {
  return reverse ? (a, b) => compareBytes(b, a) : compareBytes;
}

export function positionsIn(blocks: Uint8Array): Uint8Array[] {
  const positions: Uint8Array[] = [];
  for (const reader = new ByteReader(blocks); reader.remaining > 0;) positions.push(reader.block());
  return positions;
}

/** Each position that any answer has, up to the nearest bound. Beyond that, not all have spoken. */
export function uniteEntries(answers: readonly Entries[], reverse: boolean): Entries {
  if (answers.length === 1) return answers[0]!;
  const order = orderOf(reverse);
  const [bound] = answers.flatMap((answer) => (answer.bound ? [answer.bound] : [])).sort(order);
  const positions = answers
    .flatMap((answer) => answer.positions)
    .filter((position) => bound === undefined || order(position, bound) <= 0)
    .sort(order)
    .filter((position, i, all) => i === 0 || !bytesEqual(position, all[i - 1]!));
  return { positions, bound };
}

/** How many entries to ask of a part that has this share of them, so that it rarely ends a page of `wanted` early. */
export function withSurplus(wanted: number, share: number): number {
  const mean = wanted * share;
  return Math.min(wanted, Math.ceil(mean + 2.5 * Math.sqrt(mean * (1 - share)) + 1));
}
