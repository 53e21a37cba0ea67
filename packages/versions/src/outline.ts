import type { Causality } from "./causality.ts";
import { EncodedSet } from "./encoded-set.ts";
import type { HlcStamp } from "./hlc-stamp.ts";

/** A version set without its operations and values. */
export interface Outline extends Causality {
  /** The latest stamp in the set, or `ZERO_STAMP` if it is empty. */
  readonly highestStamp: HlcStamp;
}

/** Decodes a set without its operations and values. It throws `CodecError` for the same bytes as `decodeVersions`. */
export function outlineOf(encoded: Uint8Array): Outline {
  const { context, dots, highestStamp } = new EncodedSet(encoded);
  return { context, dots, highestStamp };
}
