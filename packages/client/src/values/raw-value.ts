import type { Receipt, Seen } from "../result.ts";

/**
 * How the bytes of a value are to be decoded. It is stored with them, so that other clients decode them in the same
 * way.
 */
export type EncodingName = "json" | "utf8" | "bytes";

/** A value as it is stored. */
export interface RawValue {
  readonly bytes: Uint8Array;
  readonly encoding: EncodingName;
}

export interface RawSibling extends RawValue {
  /** Milliseconds since the Unix epoch, by the hybrid clock of the node that coordinated the write. */
  readonly writtenAtMs: number;
  /** Milliseconds since the Unix epoch. Undefined: never. */
  readonly expiresAtMs: number | undefined;
}

/** A read whose values are not decoded yet. No sibling: the key is absent. Several siblings are concurrent writes. */
export interface RawRead extends Seen {
  readonly siblings: readonly RawSibling[];
  readonly receipt: Receipt;
  /** Only with `ifBehind: "return"`: the read lacks something that its bookmark has seen. */
  readonly behind?: true;
  /** Only in linearizable buckets. 0: the key is absent. */
  readonly version?: number;
  /** Only for a lock or an election that has a holder: the value was written at least this many milliseconds ago. */
  readonly ageMs?: number;
}

/** When the last of these values expires. Undefined if there is none, or if one never does. */
export function lastExpiryOf(siblings: readonly RawSibling[]): number | undefined {
  const lastMs = Math.max(...siblings.map((each) => each.expiresAtMs ?? Number.POSITIVE_INFINITY));
  return Number.isFinite(lastMs) ? lastMs : undefined;
}
