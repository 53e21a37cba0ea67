import { assert, type ByteReader, type ByteWriter, CodecError } from "@coterie/core";
import { type ActorId, isActorId, readActor, writeActor } from "./actor.ts";
import type { Dot } from "./dot.ts";

/** How one clock relates to another. */
export type CausalOrder = "equal" | "before" | "after" | "concurrent";

/** The number of events of one actor that a vector has seen. At least 1. */
export interface VectorEntry {
  readonly actor: ActorId;
  readonly counter: number;
}

/**
 * A version vector (Parker et al. 1983). For each actor it has the number of events that were seen, beginning with the
 * first. Immutable. It is correct only if the events of each actor are seen in order and without gaps. Otherwise it
 * claims events that nobody has seen, and `IntervalClock` must be used.
 *
 * An actor may be any text, such as `10.0.0.1:6379`. Only `encode` needs those that `drawActor` makes.
 *
 * Invariant: entries ascend by actor, and counters are 1 … 2^53 - 1.
 */
export class VersionVector {
  static readonly EMPTY: VersionVector = new VersionVector([]);

  readonly entries: readonly VectorEntry[];

  private constructor(entries: readonly VectorEntry[]) {
    this.entries = entries;
  }

  /** The counter of `actor`. 0 if nothing of it was seen. */
  get(actor: ActorId): number {
    return this.entries.find((entry) => entry.actor === actor)?.counter ?? 0;
  }

  contains(dot: Dot): boolean {
    return this.get(dot.actor) >= dot.counter;
  }

  /** Adds one more event of `actor`. */
  increment(actor: ActorId): VersionVector {
    return this.advance({ actor, counter: this.get(actor) + 1 });
  }

  /** Adds every event of the dot's actor up to the dot. Returns this object if it has them. */
  advance(dot: Dot): VersionVector {
    assert(typeof dot.actor === "string", "an actor must be a string");
    assert(
      dot.counter >= 1 && Number.isSafeInteger(dot.counter),
      "a counter is an integer from 1 to 2^53 - 1",
    );
    return this.merge(new VersionVector([{ actor: dot.actor, counter: dot.counter }]));
  }

  /** Takes the larger counter for each actor. If one vector contains the other, returns that same object. */
  merge(other: VersionVector): VersionVector {
    const order = this.compare(other);
    if (order === "equal" || order === "after") return this;
    if (order === "before") return other;
    const a = this.entries;
    const b = other.entries;
    const merged: VectorEntry[] = [];
    let i = 0;
    let j = 0;
    while (i < a.length && j < b.length) {
      const left = a[i]!;
      const right = b[j]!;
      if (left.actor === right.actor) {
        merged.push(left.counter >= right.counter ? left : right);
        i++;
        j++;
      } else if (left.actor < right.actor) {
        merged.push(left);
        i++;
      } else {
        merged.push(right);
        j++;
      }
    }
    return new VersionVector([...merged, ...a.slice(i), ...b.slice(j)]);
  }

  /** `before` means that `other` has seen everything that this vector has seen, and more. */
  compare(other: VersionVector): CausalOrder {
    // `instanceof` would refuse a vector from another copy of this package.
    if (typeof other?.descends !== "function") {
      throw new TypeError("expected a VersionVector: convert JSON with VersionVector.fromJSON");
    }
    const descends = this.descends(other);
    const precedes = other.descends(this);
    if (descends) return precedes ? "equal" : "after";
    return precedes ? "before" : "concurrent";
  }

  /** Whether this vector has seen everything that `other` has seen. This is a partial order. */
  descends(other: VersionVector): boolean {
    const mine = this.entries;
    let at = 0;
    for (const { actor, counter } of other.entries) {
      while (at < mine.length && mine[at]!.actor < actor) at++;
      const entry = mine[at];
      if (entry?.actor !== actor || entry.counter < counter) return false;
    }
    return true;
  }

  equals(other: VersionVector): boolean {
    return this.compare(other) === "equal";
  }

  /** What `JSON.stringify` writes. Equal vectors have equal texts. */
  toJSON(): { readonly entries: readonly VectorEntry[] } {
    return { entries: this.entries };
  }

  /** The counters by actor, as in `{ a: 2, b: 1 }`. This form is shorter, and other libraries use it. */
  toObject(): Record<ActorId, number> {
    return Object.fromEntries(this.entries.map(({ actor, counter }) => [actor, counter]));
  }

  /**
   * Reads the result of `toJSON` or `toObject`, or its JSON text. Counters of 0 are left out. Throws a `SyntaxError`
   * for text that is not JSON, and a `TypeError` for JSON that is not a vector.
   */
  static fromJSON(json: unknown): VersionVector {
    const entries = pairsIn(typeof json === "string" ? JSON.parse(json) : json).map(entryOf);
    entries.sort((a, b) => (a.actor < b.actor ? -1 : 1));
    const twice = entries.find(({ actor }, i) => actor === entries[i + 1]?.actor);
    if (twice !== undefined) throw new TypeError(`the actor "${twice.actor}" is named twice`);
    return new VersionVector(entries.filter(({ counter }) => counter > 0));
  }

  /** Appends the canonical encoding. Equal vectors have equal bytes. */
  encode(writer: ByteWriter): void {
    writer.varint(this.entries.length);
    for (const { actor, counter } of this.entries) {
      assert(isActorId(actor), "an actor is 16 lower-case hex digits: use JSON for other names");
      writeActor(writer, actor);
      writer.varint(counter);
    }
  }

  /** Reads what `encode` wrote. Throws `CodecError` for all other bytes. */
  static decode(reader: ByteReader): VersionVector {
    const entries: VectorEntry[] = [];
    let before = "";
    for (let count = reader.varint(); count > 0; count--) {
      const actor = readActor(reader);
      if (actor <= before) throw new CodecError("the actors of a vector are not in order");
      before = actor;
      const counter = reader.varint();
      if (counter === 0) throw new CodecError("a counter of a vector is 0");
      entries.push({ actor, counter });
    }
    return entries.length === 0 ? VersionVector.EMPTY : new VersionVector(entries);
  }
}

type UncheckedEntry = readonly [actor: unknown, counter: unknown];

function pairsIn(json: unknown): UncheckedEntry[] {
  // A `Map` or a promise has no properties, and would pass for an empty vector.
  if (Object.prototype.toString.call(json) !== "[object Object]") {
    throw new TypeError('a version vector is an object such as {"a": 2, "b": 1}');
  }
  const { entries } = json as { readonly entries?: unknown };
  return Array.isArray(entries)
    ? entries.map((entry) => [entry?.actor, entry?.counter])
    : Object.entries(json as object);
}

function entryOf([actor, counter]: UncheckedEntry): VectorEntry {
  if (typeof actor !== "string") throw new TypeError("the actor of an entry must be a string");
  if (typeof counter !== "number" || !Number.isSafeInteger(counter) || counter < 0) {
    throw new TypeError(`the counter of "${actor}" must be an integer from 0 to 2^53 - 1`);
  }
  return { actor, counter };
}
