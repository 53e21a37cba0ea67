import { ByteReader } from "@coterie/core";
import { causalityOf } from "./causality.ts";
import { EXPIRES, TOMBSTONE } from "./content-codec.ts";
import { OPERATION_ID_BYTES } from "./operation-id.ts";
import { readRest, TIMESTAMP_BYTES } from "./version-codec.ts";

/** Whether an encoded set has a version that is no tombstone. It may have expired. */
export function hasValue(
  encoded: Uint8Array,
  causality: Uint8Array = causalityOf(encoded),
): boolean {
  return hasLiveValue(encoded, Number.NEGATIVE_INFINITY, causality);
}

/** Whether an encoded set has a version that is neither a tombstone nor expired at `nowMs`. */
export function hasLiveValue(
  encoded: Uint8Array,
  nowMs: number,
  causality: Uint8Array = causalityOf(encoded),
): boolean {
  const reader = new ByteReader(encoded);
  reader.skip(causality.length);
  while (reader.remaining > 0) {
    const flags = reader.uint8();
    if ((flags & (TOMBSTONE | EXPIRES)) === 0) return true;
    reader.skip(TIMESTAMP_BYTES + OPERATION_ID_BYTES);
    const { expiresAtMs } = readRest(reader, flags);
    if ((flags & TOMBSTONE) === 0 && nowMs < expiresAtMs!) return true;
  }
  return false;
}
