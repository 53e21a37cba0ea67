import { ByteReader } from "@coterie/core";
import { skipCausality } from "./causality.ts";
import { readContent, TOMBSTONE } from "./content-codec.ts";
import { OPERATION_ID_BYTES } from "./operation-id.ts";
import { isLive } from "./version.ts";
import { STAMP_BYTES, skipAfterContent, skipRest } from "./version-codec.ts";

/** Whether an encoded set has a version that is no tombstone. It may have expired. */
export function hasValue(encoded: Uint8Array): boolean {
  const reader = new ByteReader(encoded);
  for (let count = skipCausality(reader); count > 0; count--) {
    const flags = reader.uint8();
    if ((flags & TOMBSTONE) === 0) return true;
    reader.skip(STAMP_BYTES + OPERATION_ID_BYTES);
    skipRest(reader, flags);
  }
  return false;
}

/** Whether an encoded set has a version that is neither a tombstone nor expired at `nowMs`. */
export function hasLiveValue(encoded: Uint8Array, nowMs: number): boolean {
  const reader = new ByteReader(encoded);
  for (let count = skipCausality(reader); count > 0; count--) {
    const flags = reader.uint8();
    reader.skip(STAMP_BYTES + OPERATION_ID_BYTES);
    const content = readContent(reader, flags);
    if (isLive(content, nowMs)) return true;
    skipAfterContent(reader, flags, content.tombstone);
  }
  return false;
}
