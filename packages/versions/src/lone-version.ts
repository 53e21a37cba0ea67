import { ByteReader } from "@coterie/core";
import { decodeStamp, type HlcStamp } from "@coterie/hybrid-clock";
import { IntervalClock } from "@coterie/vector-clock";
import { OPERATION_ID_BYTES } from "./operation-id.ts";
import type { Version } from "./version.ts";
import { ENCODINGS, EXPIRES, TOMBSTONE } from "./version-codec.ts";

/** The parts of a version that a reader gets, and the context of its set. */
export interface LoneVersion
  extends Pick<Version, "tombstone" | "encoding" | "expiresAtMs" | "value"> {
  /** Encoded, as a view. A context token takes it as it is. */
  readonly context: Uint8Array;
  readonly stamp: HlcStamp;
}

/** The flags of a plain version. With any other flag, other operations matter, too. */
const PLAIN = 3 | TOMBSTONE | EXPIRES;

/**
 * Decodes a set that has one version, which was sent once and has no twin, no followed operations and no time beside
 * its stamp. Undefined for all other sets. The bytes must have been checked before.
 *
 * @deprecated Use `decodeVersions`, which reads every set.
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
  if ((flags & ~PLAIN) !== 0) return undefined;
  const encoding = ENCODINGS[flags & 3];
  if (encoding === undefined) return undefined;
  const stamp = decodeStamp(reader);
  reader.skip(OPERATION_ID_BYTES);
  const expiresAtMs = (flags & EXPIRES) === 0 ? undefined : reader.varint();
  const tombstone = (flags & TOMBSTONE) !== 0;
  const value = tombstone ? NO_VALUE : reader.block();
  return { context, stamp, tombstone, encoding, expiresAtMs, value };
}

const NO_VALUE = new Uint8Array(0);
