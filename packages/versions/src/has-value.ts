import { ByteReader } from "@coterie/core";
import { skipCausality } from "./causality.ts";
import { TOMBSTONE } from "./content-codec.ts";
import { OPERATION_ID_BYTES } from "./operation-id.ts";
import { STAMP_BYTES, skipRest } from "./version-codec.ts";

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
