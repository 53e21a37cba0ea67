import { ByteReader } from "@coterie/core";
import { IntervalClock } from "@coterie/vector-clock";
import { CONTENT_FLAGS, readContent } from "./content-codec.ts";
import { decodeTimestamp, type HlcTimestamp } from "./hlc-timestamp.ts";
import { OPERATION_ID_BYTES } from "./operation-id.ts";
import type { WriteContent } from "./version.ts";

/** The parts of a version that a reader gets, and the context of its set. */
export interface LoneVersion extends WriteContent {
  /** Encoded, as a view. A context token takes it as it is. */
  readonly encodedContext: Uint8Array;
  readonly timestamp: HlcTimestamp;
}

/**
 * Decodes a set that has one version, which was sent once and has no twin, no followed operations and no time beside
 * its timestamp. Undefined for all other sets. The bytes must have been checked before.
 */
export function loneVersionOf(encoded: Uint8Array): LoneVersion | undefined {
  const reader = new ByteReader(encoded);
  reader.uint8();
  const from = reader.offset;
  IntervalClock.skip(reader);
  const context = encoded.subarray(from, reader.offset);
  if (reader.varint() !== 1) return undefined;
  reader.varint();
  reader.varint();
  const flags = reader.uint8();
  if ((flags & ~CONTENT_FLAGS) !== 0) return undefined;
  const timestamp = decodeTimestamp(reader);
  reader.skip(OPERATION_ID_BYTES);
  const content = readContent(reader, flags);
  if (!content.tombstone) content.value = reader.block();
  const { tombstone, encoding, expiresAtMs, value } = content;
  return { encodedContext: context, timestamp, tombstone, encoding, expiresAtMs, value };
}
