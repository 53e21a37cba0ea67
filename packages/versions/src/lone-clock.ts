import { CodecError } from "@coterie/core";
import type { Dot, IntervalClock } from "@coterie/vector-clock";
import { CONTENT_FLAGS } from "./content-codec.ts";
import { EncodedSet } from "./encoded-set.ts";
import type { HlcStamp } from "./hlc-stamp.ts";
import { REPEATED, STAMP_BYTES } from "./version-codec.ts";

/** The causality of a set with one version, without its operation id and value. */
export interface LoneClock {
  readonly context: IntervalClock;
  readonly dot: Dot;
  readonly stamp: HlcStamp;
  /** Whether the request said that an earlier attempt may have been carried out. */
  readonly isRepeated: boolean;
  /** The offset of the operation id in the encoded set, for `isOperationAt`. */
  readonly operationAt: number;
}

/**
 * Decodes the clock of a set and its only version, without the value. Works for sets with one
 * version that follows no operation and has no time beside its stamp, which is nearly all. Undefined for other sets and
 * for invalid bytes. It checks as much as `decodeVersions`.
 */
export function loneClockOf(encoded: Uint8Array): LoneClock | undefined {
  try {
    const { context, siblings } = new EncodedSet(encoded);
    if (siblings.length !== 1) return undefined;
    const { dot, stamp, from } = siblings[0]!;
    const flags = encoded[from]!;
    if ((flags & ~(CONTENT_FLAGS | REPEATED)) !== 0) return undefined;
    const operationAt = from + 1 + STAMP_BYTES;
    return { context, dot, stamp, isRepeated: (flags & REPEATED) !== 0, operationAt };
  } catch (error) {
    if (error instanceof CodecError) return undefined;
    throw error;
  }
}
