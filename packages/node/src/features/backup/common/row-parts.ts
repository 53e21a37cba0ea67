// The version set of a row may be too large for one answer. Then it is sent in parts.
import { ByteReader, ByteWriter, CodecError } from "@coterie/core";
import { IntervalClock } from "@coterie/vector-clock";
import { decodeCausalityOf, partOfVersions } from "@coterie/versions";

/** The most bytes of versions in one answer. */
export const PART_BYTES = 4 << 20;

/** The next part of a version set. If more follow, `have` is the clock of all parts so far. */
export function nextPart(
  whole: Uint8Array,
  had: IntervalClock,
): { versions: Uint8Array; have?: Uint8Array } {
  const { versions, more } = partOfVersions(whole, had, PART_BYTES);
  if (!more) return { versions };
  const writer = new ByteWriter(64);
  had.join(decodeCausalityOf(versions).context).encode(writer);
  return { versions, have: writer.finish() };
}

/** Decodes a `have`. Undefined if the bytes are no clock. */
export function clockOf(bytes: Uint8Array): IntervalClock | undefined {
  if (bytes.length === 0) return IntervalClock.EMPTY;
  try {
    return IntervalClock.decode(new ByteReader(bytes));
  } catch (error) {
    if (error instanceof CodecError) return undefined;
    throw error;
  }
}
