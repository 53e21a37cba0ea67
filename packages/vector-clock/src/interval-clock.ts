import { assert, type ByteReader, type ByteWriter, shareInstances } from "@coterie/core";
import type { ActorId } from "./actor.ts";
import {
  boundsContain,
  boundsCover,
  boundsEqual,
  boundsOf,
  type ClockEntry,
  joinBounds,
} from "./bounds.ts";
import type { Dot } from "./dot.ts";
import { decodeEntries, encodeEntries, skipEntries } from "./interval-codec.ts";

/** Successive dots of one actor. `from` and `to` are included. */
export interface DotInterval {
  readonly actor: ActorId;
  readonly from: number;
  readonly to: number;
}

/**
 * An exact set of dots. Immutable. A version vector would claim every counter up to a maximum. This clock claims only
 * what was seen. It is similar to vectors with exceptions (Malkhi and Terry 2005).
 *
 * Invariants:
 * 1. Entries ascend by actor, and none is empty.
 * 2. The intervals of an entry ascend and do not touch.
 *
 * So equal sets have equal entries and equal encodings.
 */
export class IntervalClock {
  static readonly EMPTY: IntervalClock = new IntervalClock([]);

  static {
    shareInstances(IntervalClock, "IntervalClock");
  }

  /** The representation, for tests and tools. Other callers use the methods. */
  readonly entries: readonly ClockEntry[];

  private constructor(entries: readonly ClockEntry[]) {
    this.entries = entries;
  }

  /** The clock that has exactly these dots. Faster than to `add` many of them. */
  static of(dots: Iterable<Dot>): IntervalClock {
    const counters = new Map<ActorId, number[]>();
    for (const { actor, counter } of dots) {
      const others = counters.get(actor);
      if (others === undefined) counters.set(actor, [counter]);
      else others.push(counter);
    }
    if (counters.size === 0) return IntervalClock.EMPTY;
    const byActor = [...counters].sort(([a], [b]) => (a < b ? -1 : 1));
    return new IntervalClock(byActor.map(([actor, each]) => ({ actor, bounds: boundsOf(each) })));
  }

  /**
   * The clock that has exactly these intervals. Those of one actor must ascend and not touch. Faster than to `extend` a
   * clock by many of them.
   */
  static ofIntervals(intervals: Iterable<DotInterval>): IntervalClock {
    const bounds = new Map<ActorId, number[]>();
    for (const { actor, from, to } of intervals) {
      const others = bounds.get(actor) ?? [];
      assert(from <= to && from > (others.at(-1) ?? -1) + 1, "intervals ascend and do not touch");
      others.push(from, to);
      bounds.set(actor, others);
    }
    const byActor = [...bounds].sort(([a], [b]) => (a < b ? -1 : 1));
    return bounds.size === 0
      ? IntervalClock.EMPTY
      : new IntervalClock(byActor.map(([actor, each]) => ({ actor, bounds: each })));
  }

  get isEmpty(): boolean {
    return this.entries.length === 0;
  }

  contains(dot: Dot): boolean {
    const at = indexOfActor(this.entries, dot.actor);
    return at >= 0 && boundsContain(this.entries[at]!.bounds, dot.counter);
  }

  /** The highest counter of `actor` in this clock. 0 if there is none. */
  lastOf(actor: ActorId): number {
    const at = indexOfActor(this.entries, actor);
    if (at < 0) return 0;
    const { bounds } = this.entries[at]!;
    return bounds[bounds.length - 1]!;
  }

  /** Like `contains`, for the actor at this index of `entries`. Saves the search where many dots are checked. */
  containsAt(index: number, counter: number): boolean {
    const { bounds } = this.entries[index]!;
    if (bounds.length === 2) return bounds[0]! <= counter && counter <= bounds[1]!;
    return boundsContain(bounds, counter);
  }

  /** Like `lastOf`, for the actor at this index of `entries`. */
  lastAt(index: number): number {
    const { bounds } = this.entries[index]!;
    return bounds[bounds.length - 1]!;
  }

  /** Adds one dot. Returns this object if it contains the dot. */
  add(dot: Dot): IntervalClock {
    return this.become(withInterval(this.entries, dot.actor, dot.counter, dot.counter));
  }

  /**
   * Adds all dots of `actor` from `from` to `to`. This clock must contain `from`. The caller must know that none of the
   * dots between them is a write to this key that the clock lacks.
   */
  extend(actor: ActorId, from: number, to: number): IntervalClock {
    assert(this.contains({ actor, counter: from }), "a clock is extended from a dot it contains");
    return this.become(withInterval(this.entries, actor, from, to));
  }

  /**
   * Returns the union. If one clock contains the other, returns that same object. So a caller can see by identity that
   * nothing is new.
   */
  join(other: IntervalClock): IntervalClock {
    if (this.descends(other)) return this;
    if (other.descends(this)) return other;
    const a = this.entries;
    const b = other.entries;
    const joined: ClockEntry[] = [];
    let i = 0;
    let j = 0;
    while (i < a.length && j < b.length) {
      const left = a[i]!;
      const right = b[j]!;
      if (left.actor === right.actor) {
        joined.push({ actor: left.actor, bounds: joinBounds(left.bounds, right.bounds) });
        i++;
        j++;
      } else if (left.actor < right.actor) {
        joined.push(left);
        i++;
      } else {
        joined.push(right);
        j++;
      }
    }
    while (i < a.length) joined.push(a[i++]!);
    while (j < b.length) joined.push(b[j++]!);
    return new IntervalClock(joined);
  }

  /** Whether this clock contains every dot of `other`. This is a partial order. */
  descends(other: IntervalClock): boolean {
    if (this === other) return true;
    const mine = this.entries;
    let at = 0;
    for (const { actor, bounds } of other.entries) {
      while (at < mine.length && mine[at]!.actor < actor) at++;
      const entry = mine[at];
      if (entry?.actor !== actor || !boundsCover(entry.bounds, bounds)) return false;
    }
    return true;
  }

  equals(other: IntervalClock): boolean {
    const a = this.entries;
    const b = other.entries;
    if (a.length !== b.length) return false;
    for (let i = 0; i < a.length; i++) {
      if (a[i]!.actor !== b[i]!.actor || !boundsEqual(a[i]!.bounds, b[i]!.bounds)) return false;
    }
    return true;
  }

  /** The intervals of one actor, or of all actors, in ascending order. */
  intervals(actor?: ActorId): readonly DotInterval[] {
    const intervals: DotInterval[] = [];
    for (const entry of this.entries) {
      if (actor !== undefined && entry.actor !== actor) continue;
      for (let i = 0; i < entry.bounds.length; i += 2) {
        intervals.push({ actor: entry.actor, from: entry.bounds[i]!, to: entry.bounds[i + 1]! });
      }
    }
    return intervals;
  }

  /** Appends the canonical encoding. Equal clocks have equal bytes. */
  encode(writer: ByteWriter): void {
    encodeEntries(writer, this.entries);
  }

  /** Reads what `encode` wrote. Throws `CodecError` for all other bytes. */
  static decode(reader: ByteReader): IntervalClock {
    const entries = decodeEntries(reader);
    return entries.length === 0 ? IntervalClock.EMPTY : new IntervalClock(entries);
  }

  /** Moves `reader` past an encoded clock without building it. */
  static skip(reader: ByteReader): void {
    skipEntries(reader);
  }

  private become(entries: readonly ClockEntry[]): IntervalClock {
    return entries === this.entries ? this : new IntervalClock(entries);
  }
}

/** Adds the counters `from` to `to` of `actor`. Returns `entries` itself if it has them. */
function withInterval(
  entries: readonly ClockEntry[],
  actor: ActorId,
  from: number,
  to: number,
): readonly ClockEntry[] {
  assert(
    from >= 1 && from <= to && Number.isSafeInteger(from) && Number.isSafeInteger(to),
    "an interval of counters ascends within 1 … 2^53 - 1",
  );
  const interval = [from, to];
  const at = indexOfActor(entries, actor);
  if (at < 0) return [...entries.slice(0, ~at), { actor, bounds: interval }, ...entries.slice(~at)];
  const { bounds } = entries[at]!;
  if (boundsCover(bounds, interval)) return entries;
  const changed = entries.slice();
  changed[at] = { actor, bounds: joinBounds(bounds, interval) };
  return changed;
}

/**
 * The index of `actor`. If it is missing, the complement of the index where it would be inserted. Check the sign before
 * use, because V8 looks up `entries[-1]` by name, which is slow.
 */
function indexOfActor(entries: readonly ClockEntry[], actor: ActorId): number {
  let low = 0;
  let high = entries.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    const found = entries[middle]!.actor;
    if (found === actor) return middle;
    if (found < actor) low = middle + 1;
    else high = middle;
  }
  return ~low;
}
