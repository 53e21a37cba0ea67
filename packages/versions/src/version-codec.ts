import { ByteReader, ByteWriter, CodecError } from "@coterie/core";
import { decodeStamp, encodeStamp } from "@coterie/hybrid-clock";
import type { Dot } from "@coterie/vector-clock";
import { readCausality, skipCausality, writeCausality } from "./causality.ts";
import { FOLLOWS_MAX, readFollows, writeFollows } from "./follows.ts";
import { withTwinsJoined } from "./merge.ts";
import { readOperationId, writeOperationId } from "./operation-id.ts";
import { expandTwins } from "./twins.ts";
import type { Encoding, Version, VersionSet } from "./version.ts";

export const ENCODINGS: readonly Encoding[] = ["bytes", "utf8", "json", "entry"];

// Flags: bits 0 and 1 are the encoding. The others are:
export const TOMBSTONE = 4;
export const EXPIRES = 8;
export const REPEATED = 16;
export const FOLLOWS = 32;
export const WRITE_TIME = 64;
export const KNOWN_FLAGS = 127;

/** Size of an encoded stamp. */
export const STAMP_BYTES = 8;

const NO_VALUE = new Uint8Array(0);

/**
 * Encodes a set in canonical form: first its causality (see `causalityOf`), then for each dot, ascending: flags, stamp,
 * operation id, expiry if any, followed operations if any, time of writing if any, and value. Equal sets have equal
 * bytes.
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
    decodeStamp(reader);
    present.push(readOperationId(reader));
    if ((flags & EXPIRES) !== 0) reader.varint();
    if ((flags & FOLLOWS) !== 0) {
      const follows = readFollows(reader);
      followed.push(...follows);
      crowded ||= follows.length === FOLLOWS_MAX;
    }
    if ((flags & WRITE_TIME) !== 0) reader.varint();
    if ((flags & TOMBSTONE) === 0) reader.block();
  }
  return { present, followed, crowded };
}

/** Writes a version without its dot. */
export function writePayload(writer: ByteWriter, version: Version): void {
  const { stamp, operationId, tombstone, encoding, expiresAtMs, repeated, follows, value } =
    version;
  const { writtenAtMs } = version;
  writer.uint8(
    ENCODINGS.indexOf(encoding) +
      (tombstone ? TOMBSTONE : 0) +
      (expiresAtMs === undefined ? 0 : EXPIRES) +
      (repeated ? REPEATED : 0) +
      (follows === undefined ? 0 : FOLLOWS) +
      (writtenAtMs === undefined ? 0 : WRITE_TIME),
  );
  encodeStamp(writer, stamp);
  writeOperationId(writer, operationId);
  if (expiresAtMs !== undefined) writer.varint(expiresAtMs);
  if (follows !== undefined) writeFollows(writer, follows);
  if (writtenAtMs !== undefined) writer.varint(writtenAtMs);
  if (!tombstone) writer.block(value);
}

/** The inverse of `writePayload`. */
export function readPayload(reader: ByteReader, dot: Dot): Version {
  const flags = reader.uint8();
  const encoding = ENCODINGS[flags & 3];
  if (flags > KNOWN_FLAGS || encoding === undefined) throw new CodecError(`unknown flags ${flags}`);
  const tombstone = (flags & TOMBSTONE) !== 0;
  const version: { -readonly [Field in keyof Version]: Version[Field] } = {
    dot,
    stamp: decodeStamp(reader),
    operationId: readOperationId(reader),
    tombstone,
    encoding,
    expiresAtMs: (flags & EXPIRES) === 0 ? undefined : reader.varint(),
    value: NO_VALUE,
  };
  // Set one by one instead of spread: see docs/decisions/0024.
  if ((flags & REPEATED) !== 0) version.repeated = true;
  if ((flags & FOLLOWS) !== 0) version.follows = readSomeFollows(reader);
  if ((flags & WRITE_TIME) !== 0) version.writtenAtMs = reader.varint();
  if (!tombstone) version.value = reader.block();
  return version;
}

/** Reads the list of a version that has `FOLLOWS` among its flags. */
export function readSomeFollows(reader: ByteReader): readonly string[] {
  const follows = readFollows(reader);
  if (follows.length === 0) throw new CodecError("no operation is followed, but that is marked");
  return follows;
}
