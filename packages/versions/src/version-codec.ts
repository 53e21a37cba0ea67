import { ByteReader, ByteWriter, CodecError } from "@coterie/core";
import type { Dot } from "@coterie/vector-clock";
import { readActor, writeActor } from "@coterie/vector-clock/internal";
import { readCausality, skipCausality, writeCausality } from "./causality.ts";
import { contentFlags, readContent, writeContent } from "./content-codec.ts";
import { FOLLOWS_MAX, readFollows, writeFollows } from "./follows.ts";
import { decodeTimestamp, encodeTimestamp } from "./hlc-timestamp.ts";
import { withTwinsJoined } from "./merge.ts";
import { readOperationId, writeOperationId } from "./operation-id.ts";
import { expandTwins } from "./twins.ts";
import { newVersion, type Version, type VersionSet } from "./version.ts";

// The flags of a version, in one byte with those of its content.
export const REPEATED = 16;
const FOLLOWS = 32;
const WRITE_TIME = 64;
/** A second byte of flags stands before the value, followed by the fields that it announces. */
const MORE_FLAGS = 128;

// The flags in the second byte.
const TOUCHED = 1;

/** Size of an encoded timestamp. */
export const TIMESTAMP_BYTES = 8;

/**
 * Encodes a set in canonical form: first its causality (see `causalityOf`), then for each dot, ascending: flags,
 * timestamp, operation id, expiry if any, followed operations if any, time of writing if any, the touched write if any,
 * and value. Equal sets have equal bytes.
 */
export function encodeVersions(set: VersionSet): Uint8Array {
  const flat = expandTwins(set.siblings);
  let capacity = 32 + 24 * set.context.entries.length;
  for (const { value, follows } of flat) {
    capacity += 48 + value.length + 16 * (follows?.length ?? 0);
  }
  const writer = new ByteWriter(capacity);
  writeCausality(writer, set.context, flat);
  for (const version of flat) writePayload(writer, version);
  return writer.finish();
}

/**
 * Decodes the result of `encodeVersions`. Throws `CodecError` for bytes that it would not write. Values are views of
 * `bytes`, which must not change afterwards.
 */
export function decodeVersions(bytes: Uint8Array): VersionSet {
  const reader = new ByteReader(bytes);
  const { context, dots } = readCausality(reader);
  const siblings = dots.map((dot) => readPayload(reader, dot));
  reader.end();
  return withTwinsJoined({ context, siblings });
}

/** The same set with empty values, for a reader that needs only its context. Data types need their entries. */
export function withoutValues(encoded: Uint8Array): Uint8Array {
  const { context, siblings } = decodeVersions(encoded);
  if (siblings.some(({ encoding }) => encoding === "entry")) return encoded;
  const value = encoded.subarray(0, 0);
  return encodeVersions({
    context,
    siblings: expandTwins(siblings).map((each) => ({ ...each, value })),
  });
}

/** The operations of an encoded version set. */
export interface Operations {
  /** The operations of all siblings and twins, ascending by dot. */
  readonly present: readonly string[];
  /** Operations that one of the present versions follows. */
  readonly followed: readonly string[];
  /** Whether a version follows as many operations as it can name. Then earlier ones may have been forgotten. */
  readonly crowded: boolean;
}

/** Reads only the operations of an encoded set. Throws `CodecError` if bytes are missing. */
export function operationsOf(encoded: Uint8Array): Operations {
  const reader = new ByteReader(encoded);
  const present: string[] = [];
  const followed: string[] = [];
  let crowded = false;
  for (let count = skipCausality(reader); count > 0; count--) {
    const flags = reader.uint8();
    decodeTimestamp(reader);
    present.push(readOperationId(reader));
    const follows = readRest(reader, flags).follows ?? [];
    followed.push(...follows);
    crowded ||= follows.length === FOLLOWS_MAX;
  }
  return { present, followed, crowded };
}

/** Writes a version without its dot. */
export function writePayload(writer: ByteWriter, version: Version): void {
  const { timestamp, operationId, repeated, follows, writtenAtMs, touchOf } = version;
  writer.uint8(
    contentFlags(version) +
      (repeated ? REPEATED : 0) +
      (follows === undefined ? 0 : FOLLOWS) +
      (writtenAtMs === undefined ? 0 : WRITE_TIME) +
      (touchOf === undefined ? 0 : MORE_FLAGS),
  );
  encodeTimestamp(writer, timestamp);
  writeOperationId(writer, operationId);
  writeContent(writer, version);
  if (follows !== undefined) writeFollows(writer, follows);
  if (writtenAtMs !== undefined) writer.varint(writtenAtMs);
  if (touchOf !== undefined) {
    writeActor(writer.uint8(TOUCHED), touchOf.actor);
    writer.varint(touchOf.counter);
  }
  if (!version.tombstone) writer.block(version.value);
}

/** The inverse of `writePayload`. */
export function readPayload(reader: ByteReader, dot: Dot): Version {
  const flags = reader.uint8();
  const timestamp = decodeTimestamp(reader);
  const version = newVersion(dot, timestamp, readOperationId(reader), readContent(reader, flags));
  // Set one by one instead of spread: see docs/decisions/0024.
  if ((flags & REPEATED) !== 0) version.repeated = true;
  if ((flags & FOLLOWS) !== 0) version.follows = readSomeFollows(reader);
  if ((flags & WRITE_TIME) !== 0) version.writtenAtMs = reader.varint();
  if ((flags & MORE_FLAGS) !== 0) version.touchOf = readTouchOf(reader);
  if (!version.tombstone) version.value = reader.block();
  return version;
}

/** What a version may have between its operation id and its value, as far as a merge looks at it. */
interface Rest {
  readonly expiresAtMs: number | undefined;
  readonly follows: readonly string[] | undefined;
  readonly touchOf: Dot | undefined;
}

/** Checks what a version has after its operation id, and skips its value. */
export function readRest(reader: ByteReader, flags: number): Rest {
  const { tombstone, expiresAtMs } = readContent(reader, flags);
  const follows = (flags & FOLLOWS) === 0 ? undefined : readSomeFollows(reader);
  if ((flags & WRITE_TIME) !== 0) reader.varint();
  const touchOf = (flags & MORE_FLAGS) === 0 ? undefined : readTouchOf(reader);
  if (!tombstone) reader.skip(reader.varint());
  return { expiresAtMs, follows, touchOf };
}

function readTouchOf(reader: ByteReader): Dot {
  const flags = reader.uint8();
  if (flags !== TOUCHED) throw new CodecError(`unknown flags ${flags}`);
  return { actor: readActor(reader), counter: reader.varint() };
}

/** Reads the list of a version that has `FOLLOWS` among its flags. */
function readSomeFollows(reader: ByteReader): readonly string[] {
  const follows = readFollows(reader);
  if (follows.length === 0) throw new CodecError("no operation is followed, but that is marked");
  return follows;
}
