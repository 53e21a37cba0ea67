import { assert, ByteReader, ByteWriter, CodecError } from "@coterie/core";
import { type Dot, IntervalClock } from "@coterie/vector-clock";
import { compareDots } from "@coterie/vector-clock/internal";

/** A version set without its values: which writes were seen, and which of them are present. */
export interface Causality {
  /** The clock of the row, as in `SiblingSet`. */
  readonly context: IntervalClock;
  /** The dots of all siblings and twins, ascending. */
  readonly dots: readonly Dot[];
}

/** The format of every encoded version set. A later format has a higher number. */
const FORMAT = 1;

// Encoding: format, context, number of dots. Then for each dot the index of its actor in the context, and the distance
// to the actor's highest counter. Both are mostly 0. Dots ascend, so indices never fall, and the distances of one actor
// fall.

export function writeCausality(
  writer: ByteWriter,
  context: IntervalClock,
  dotted: readonly { readonly dot: Dot }[],
): void {
  writer.uint8(FORMAT);
  context.encode(writer);
  writer.varint(dotted.length);
  let index = 0;
  for (const { dot } of dotted) {
    while (context.entries[index]?.actor !== dot.actor && index < context.entries.length) index++;
    const isCovered = index < context.entries.length && context.containsAt(index, dot.counter);
    assert(isCovered, "a sibling's dot is not in its set's context");
    writer.varint(index).varint(context.lastAt(index) - dot.counter);
  }
}

export function readCausality(reader: ByteReader): Causality {
  readFormat(reader);
  const context = IntervalClock.decode(reader);
  const dots: Dot[] = [];
  let beforeIndex = -1;
  let beforeCounter = 0;
  for (let count = reader.varint(); count > 0; count--) {
    const index = reader.varint();
    const actor = context.entries[index]?.actor;
    if (actor === undefined) throw new CodecError("a dot is of no actor of its context");
    const dot = { actor, counter: context.lastAt(index) - reader.varint() };
    if (index < beforeIndex || (index === beforeIndex && dot.counter <= beforeCounter)) {
      throw new CodecError("the dots are not in order");
    }
    if (!context.containsAt(index, dot.counter))
      throw new CodecError("a dot is not covered by its context");
    beforeIndex = index;
    beforeCounter = dot.counter;
    dots.push(dot);
  }
  return { context, dots };
}

function readFormat(reader: ByteReader): void {
  const format = reader.uint8();
  if (format === FORMAT) return;
  const whose = format > FORMAT ? ", which only a newer release can have written" : "";
  throw new CodecError(`versions of format ${format}, not ${FORMAT}${whose}`);
}

/**
 * Returns the encoded causality of an encoded version set, as a view of its beginning. The values are not decoded. Two
 * results are equal if both sets have the same clock and dots, and only then. Throws `CodecError` if the bytes do not
 * begin like a version set.
 */
export function causalityOf(encoded: Uint8Array): Uint8Array {
  const reader = new ByteReader(encoded);
  skipCausality(reader);
  return encoded.subarray(0, reader.offset);
}

/** Moves `reader` to the end of the causality of an encoded set. Returns the number of dots. */
export function skipCausality(reader: ByteReader): number {
  readFormat(reader);
  IntervalClock.skip(reader);
  const dots = reader.varint();
  reader.skipVarints(2 * dots);
  return dots;
}

/** Decodes the causality of an encoded version set, and nothing else of it. */
export function decodeCausalityOf(encoded: Uint8Array): Causality {
  return readCausality(new ByteReader(encoded));
}

/** Decodes the result of `causalityOf`. Throws `CodecError` for anything else. */
export function decodeCausality(bytes: Uint8Array): Causality {
  const reader = new ByteReader(bytes);
  const causality = readCausality(reader);
  reader.end();
  return causality;
}

/** The inverse of `decodeCausality`. */
export function encodeCausality({ context, dots }: Causality): Uint8Array {
  const writer = new ByteWriter(32);
  const dotted = dots.map((dot) => ({ dot }));
  writeCausality(writer, context, dotted);
  return writer.finish();
}

/**
 * Whether merging the set of `other` would change nothing in the set of `mine`. Then a read need not fetch its values,
 * and a repair need not send ours. Valid in all modes.
 */
export function subsumes(mine: Causality, other: Causality): boolean {
  if (!mine.context.descends(other.context)) return false;
  // Both lists ascend. A dot of `mine` is either unknown to `other`, or must be among its dots.
  let at = 0;
  for (const dot of mine.dots) {
    while (at < other.dots.length && compareDots(other.dots[at]!, dot) < 0) at++;
    const held = at < other.dots.length && compareDots(other.dots[at]!, dot) === 0;
    if (!held && other.context.contains(dot)) return false;
  }
  return true;
}
