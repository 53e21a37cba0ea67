import { type Era, FIRST_ERA } from "@coterie/versions";
import type { RoundAnswer } from "../src/upkeep/collection/collection-round.ts";

/** The rules that keep a collected value from coming back. Each can be taken away, to show that it is needed. */
export const RULES = [
  "all primaries vote",
  "every owner is swept",
  "hints are delivered before a sweep is answered",
  "versions of old eras are refused",
  "only rows that have not changed are deleted",
  "primaries vote before they are swept",
  "a node closes only the round whose sweep it has answered",
  "a node that missed a round discards its rows",
  "a read uses answers of one era only",
  "a primary that has restarted since its vote refuses the sweep",
  "a refused copy is renewed from the sender's row",
  "an older hint takes back the answer to the sweep",
] as const;

export type Rule = (typeof RULES)[number];

/**
 * Rules by which a round could go on without a fallback that is down. None is safe ("Why a round waits for every owner"
 * in docs/internals/deletes.md).
 */
export type Shortcut =
  | "the fallback discards its hints when it returns"
  | "the fallback delivers its hints when it returns"
  | "each write is on a second disk, and the primaries are equal before the vote";

/**
 * The version set of the one key, as two sets of dots: all that were seen, and those whose versions are still there. A
 * set is a number with a bit for each dot.
 */
export interface Row {
  readonly seen: number;
  readonly present: number;
}

// The dots.
export const OLD_VALUE = 1;
const TOMBSTONE = 2;
export const NEW_VALUE = 4;

export const NOTHING: Row = { seen: 0, present: 0 };
export const WRITTEN: Row = { seen: OLD_VALUE, present: OLD_VALUE };
export const DELETED: Row = { seen: OLD_VALUE | TOMBSTONE, present: TOMBSTONE };

export function merge(a: Row, b: Row): Row {
  const present = (a.present & b.present) | (a.present & ~b.seen) | (b.present & ~a.seen);
  return { seen: a.seen | b.seen, present };
}

export function subsumes(a: Row, b: Row): boolean {
  const merged = merge(a, b);
  return merged.seen === a.seen && merged.present === a.present;
}

export function isDeleted({ seen, present }: Row): boolean {
  return seen === DELETED.seen && present === DELETED.present;
}

/** Two nodes are the primaries of the partition. */
export type Primary = "a" | "b";
/** The third owner is a fallback. */
export type Owner = Primary | "c";

/** What a primary has on disk. */
export interface Replica {
  /** The number of its process. It changes when the node restarts. */
  readonly start: number;
  readonly row: Row;
  /** Whether it has the write to the other key. */
  readonly hasOther: boolean;
  readonly era: Era;
  /** The round whose sweep it has answered. 0 if there is none. */
  readonly round: number;
}

/** A copy of rows on its way to a primary. */
export interface Copy {
  readonly to: Primary;
  readonly row: Row;
  readonly hasOther: boolean;
  readonly era: Era;
}

/** Events that happen at most once in a run. 1 if the event may still happen. */
export interface Events {
  /** A client deletes the key. */
  readonly delete: number;
  /** A client that has read nothing writes a new value. */
  readonly write: number;
  /** `b` gets an old copy of its disk. */
  readonly restore: number;
  /** A client reads, and the read repairs `b`. */
  readonly read: number;
  /** `b` sends its row to `a`, because a comparison found a difference. */
  readonly repair: number;
  /** A copy of the old value, which was on its way for long, reaches the fallback as a hint. */
  readonly hint: number;
}

export interface State {
  readonly a: Replica;
  readonly b: Replica;
  readonly c: { readonly hint: Copy | null; readonly era: Era; readonly round: number };
  readonly copies: readonly Copy[];
  /**
   * The answers in the collection round so far, each with its sender and the number of its step. Null before the round
   * begins.
   */
  readonly answers: readonly (readonly [Owner, RoundAnswer, number])[] | null;
  /** A read that has the fallback's answer, and waits for the primaries. `eraHere` is the era of its coordinator. */
  readonly reading: { readonly row: Row; readonly era: Era; readonly eraHere: Era } | null;
  readonly mayHappen: Events;
  /** Whether the new value was written. */
  readonly isWritten: boolean;
  /** A rule that a read has broken. */
  readonly fault: string | null;
}

/** In every run the key is deleted. */
export const DELETE_ONLY: Events = { delete: 1, write: 0, restore: 0, read: 0, repair: 0, hint: 0 };

const AT_FIRST = { start: 1, era: FIRST_ERA, round: 0 };

/**
 * Both primaries have the old value. The fallback has it as a hint for `b`, together with a write to another key that
 * no other node has. A copy of the old value is still on its way to `b`.
 */
export const START: State = {
  a: { row: WRITTEN, hasOther: false, ...AT_FIRST },
  b: { row: WRITTEN, hasOther: false, ...AT_FIRST },
  c: { hint: { to: "b", row: WRITTEN, hasOther: true, era: FIRST_ERA }, era: FIRST_ERA, round: 0 },
  copies: [{ to: "b", row: WRITTEN, hasOther: false, era: FIRST_ERA }],
  answers: null,
  reading: null,
  mayHappen: DELETE_ONLY,
  isWritten: false,
  fault: null,
};
