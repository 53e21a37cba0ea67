import { assert } from "@coterie/core";
import { compareDots, type Dot } from "./dot.ts";
import { IntervalClock } from "./interval-clock.ts";
import type { LastOwnCounter } from "./last-own-counter.ts";

/**
 * A dotted version vector set (Almeida et al. 2014). It holds concurrent values, each with its own dot, and the exact
 * set of all dots ever seen for the key. Immutable.
 *
 * Invariants:
 * 1. Siblings ascend by dot, and no dot occurs twice.
 * 2. `context` contains the dot of each sibling.
 *
 * In a set, a dot is first not seen, then present, then gone. Merging takes the later state of the two.
 */
export interface SiblingSet<V extends { readonly dot: Dot }> {
  /**
   * The clock of the row: the dots of its siblings, and of all versions that they have replaced. The paper calls it the
   * causal context.
   */
  readonly context: IntervalClock;
  readonly siblings: readonly V[];
}

/** The set of a key of which nothing was ever seen. */
export const EMPTY_SET: SiblingSet<never> = { context: IntervalClock.EMPTY, siblings: [] };

/**
 * Merges two sets. A sibling survives if both sets hold it, or if one holds it and the other has never seen its dot.
 * Commutative, associative and idempotent. Returns `a` itself if `b` changes nothing in it, so that a store knows that
 * there is nothing to write.
 */
export function mergeSiblings<V extends { readonly dot: Dot }>(
  a: SiblingSet<V>,
  b: SiblingSet<V>,
): SiblingSet<V> {
  if (a === b) return a;
  const merged: V[] = [];
  let unchanged = true;
  // Both lists are sorted by dot, so one walk pairs them.
  let i = 0;
  let j = 0;
  while (i < a.siblings.length || j < b.siblings.length) {
    const left = a.siblings[i];
    const right = b.siblings[j];
    const order =
      left === undefined ? 1 : right === undefined ? -1 : compareDots(left.dot, right.dot);
    if (order === 0) {
      // In both sets.
      merged.push(left!);
      i++;
      j++;
    } else if (order < 0) {
      // Only in `a`. If `b` has seen it, `b` has replaced it.
      if (b.context.contains(left!.dot)) unchanged = false;
      else merged.push(left!);
      i++;
    } else {
      // Only in `b`. If `a` has not seen it, it is new.
      if (!a.context.contains(right!.dot)) {
        merged.push(right!);
        unchanged = false;
      }
      j++;
    }
  }
  const rowClock = a.context.join(b.context);
  return unchanged && rowClock === a.context ? a : { context: rowClock, siblings: merged };
}

/** Drops the siblings that `seen` covers. The clock stays the same. Returns `set` itself if nothing is covered. */
export function replaceSeen<V extends { readonly dot: Dot }>(
  set: SiblingSet<V>,
  seen: IntervalClock,
): SiblingSet<V> {
  const siblings = set.siblings.filter((sibling) => !seen.contains(sibling.dot));
  return siblings.length === set.siblings.length ? set : { context: set.context, siblings };
}

/** What `putSibling` must know in addition to the row. */
export interface PutBasis extends LastOwnCounter {
  /** The context of the read that the put is based on. Empty for a blind put. */
  readonly seen: IntervalClock;
}

/**
 * Adds a new value, which replaces exactly the siblings that its writer has seen. Returns the new set, and the writer's
 * new context: `basis.seen` and the new dot. That context covers no other sibling.
 */
export function putSibling<V extends { readonly dot: Dot }>(
  set: SiblingSet<V>,
  sibling: V,
  basis: PutBasis,
): { readonly set: SiblingSet<V>; readonly context: IntervalClock } {
  const { seen } = basis;
  const { dot } = sibling;
  assert(
    !set.context.contains(dot) && !seen.contains(dot),
    "the dot of a new write is already covered: the write would be lost",
  );
  const siblings = withSibling(replaceSeen(set, seen).siblings, sibling);
  const gapFrom = startOfGap(set, dot, basis);
  const rowClock = withDot(set.context.join(seen), dot, gapFrom);
  const clientContext = withDot(seen, dot, gapFrom);
  const nextSet = { context: rowClock, siblings };
  return { set: nextSet, context: clientContext };
}

/**
 * Keeps clocks short. An actor has one counter for all keys, so its dots in one key have gaps. A gap may be filled if
 * all its dots went to other keys. Returns the counter before such a gap, or undefined if the gap must stay.
 *
 * Suppose that actor A last wrote this key with A:3, and now mints A:7.
 * - Normally A knows that 4 to 6 went to other keys (`lastOwnCounter` is 3). The clock becomes one interval, A:3-7.
 * - After a failed commit, A:5 may be a write of this key that only other replicas have. The clock A:3-7 would erase
 *   that write there. So the clock becomes A:3, A:7.
 */
function startOfGap(
  { context }: SiblingSet<{ readonly dot: Dot }>,
  { actor }: Dot,
  basis: PutBasis,
): number | undefined {
  const last = basis.lastOwnCounter;
  if (last === undefined) return undefined;
  const isLastOfKey = context.lastOf(actor) === last && basis.seen.lastOf(actor) <= last;
  return isLastOfKey ? last : undefined;
}

/** Adds the dot to a clock, and with it the gap before the dot if the clock has the start of that gap. */
function withDot(clock: IntervalClock, dot: Dot, gapFrom: number | undefined): IntervalClock {
  const { actor, counter } = dot;
  return gapFrom !== undefined && clock.contains({ actor, counter: gapFrom })
    ? clock.extend(actor, gapFrom, counter)
    : clock.add(dot);
}

function withSibling<V extends { readonly dot: Dot }>(
  siblings: readonly V[],
  added: V,
): readonly V[] {
  if (siblings.length === 0) return [added];
  const above = siblings.findIndex((other) => compareDots(other.dot, added.dot) > 0);
  return siblings.toSpliced(above < 0 ? siblings.length : above, 0, added);
}
