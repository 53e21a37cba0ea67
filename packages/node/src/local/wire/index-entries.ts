import { ByteReader, compareBytes, type NodeId } from "@coterie/core";

/** An entry at one replica, with what that has of its row. See `FoundEntries` for the mark and the body. */
export interface HeldEntry {
  readonly position: Uint8Array;
  readonly mark: Uint8Array;
  readonly body: Uint8Array;
  readonly node: NodeId;
}

/** What some shards or owners have in a range of an index. */
export interface Entries {
  /** In the order of the query. */
  readonly entries: readonly HeldEntry[];
  /** They are complete up to this position, which is included. Undefined: to the end of the range. */
  readonly bound: Uint8Array | undefined;
}

/** Negative if `a` comes before `b` in a query of this direction. */
export function orderOf(reverse: boolean): (a: Uint8Array, b: Uint8Array) => number {
  return reverse ? (a, b) => compareBytes(b, a) : compareBytes;
}

const NOTHING = new Uint8Array(0);

export function entriesIn(
  answer: { readonly positions: Uint8Array; readonly rows: Uint8Array },
  node: NodeId,
): HeldEntry[] {
  const entries: HeldEntry[] = [];
  const rows = new ByteReader(answer.rows);
  for (const positions = new ByteReader(answer.positions); positions.remaining > 0;) {
    const mark = rows.remaining > 0 ? rows.block() : NOTHING;
    const body = rows.remaining > 0 ? rows.block() : NOTHING;
    entries.push({ position: positions.block(), mark, body, node });
  }
  return entries;
}

/** The entries of all answers, up to the nearest bound. Beyond that, not all have spoken. */
export function uniteEntries(answers: readonly Entries[], reverse: boolean): Entries {
  if (answers.length === 1) return answers[0]!;
  const order = orderOf(reverse);
  const [bound] = answers.flatMap((answer) => (answer.bound ? [answer.bound] : [])).sort(order);
  const entries = answers
    .flatMap((each) => each.entries)
    .sort((a, b) => order(a.position, b.position));
  if (bound !== undefined)
    entries.length = entries.findLastIndex(({ position }) => order(position, bound) <= 0) + 1;
  return { entries, bound };
}

/** How many entries to ask of a part that has this share of them, so that it rarely ends a page of `wanted` early. */
export function withSurplus(wanted: number, share: number): number {
  const mean = wanted * share;
  return Math.min(wanted, Math.ceil(mean + 2.5 * Math.sqrt(mean * (1 - share)) + 1));
}
