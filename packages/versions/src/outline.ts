import type { Causality } from "./causality.ts";
import { EncodedSet } from "./encoded-set.ts";
import type { HlcTimestamp } from "./hlc-timestamp.ts";

/** A version set without its operations and values. */
export interface Outline extends Causality {
  /** The latest timestamp in the set, or `ZERO_TIMESTAMP` if it is empty. */
  readonly highestTimestamp: HlcTimestamp;
}

/** Decodes a set without its operations and values. It throws `CodecError` for the same bytes as `decodeVersions`. */
export function outlineOf(encoded: Uint8Array): Outline {
  const { context, dots, highestTimestamp } = new EncodedSet(encoded);
  return { context, dots, highestTimestamp };
}
