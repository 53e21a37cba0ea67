// A bookmark as text: base64url of a format number, 4 bytes of the cluster's id, the entries and a checksum.
import { ByteReader, ByteWriter, CodecError, type Token, xxh64 } from "@coterie/core";
import { readBareContext, readContextToken, writeBareContext } from "@coterie/versions";
import { CoterieError } from "../coterie-error.ts";

/** What the holders of a bookmark have seen of one key. */
export interface Entry {
  /** A hash of bucket, group and key. */
  readonly key: Token;
  /** The encrypted key, if it was written in a group. A range must find it, although its caller does not name it. */
  readonly keyInGroup?: Uint8Array | undefined;
  /** A valid context token. */
  readonly context: Uint8Array;
  /** An epoch in which primaries had all of the context. 0: none is known. */
  readonly epoch: number;
  /** Of the bucket. */
  readonly generation: number;
  readonly isWritten: boolean;
  /** The time of the cluster at its last answer. */
  atMs: number;
}

/** Release 0.3.0 reads only the first. So the second is written only if an entry needs it. */
const FORMATS = { hashes: 1, keys: 2 };
const CHECKSUM_BYTES = 4;
/** What a bookmark takes beside its entries. */
export const FRAME_BYTES: number = 5 + CHECKSUM_BYTES;
export const TEXT_BYTES_MAX: number = 1 << 24;
const UINT32_MAX = 0xffff_ffff;

const WRITTEN = 1;
/** The context has another token than `key`, as in groups. */
const OWN_TOKEN = 2;
const KEY_IN_GROUP = 4;

export function writeEntry(writer: ByteWriter, entry: Entry): ByteWriter {
  const { key, keyInGroup, epoch, generation, isWritten, atMs } = entry;
  const seen = readContextToken(entry.context)!;
  const hasOwnToken = seen.token.high !== key.high || seen.token.low !== key.low;
  writer.uint8(
    (isWritten ? WRITTEN : 0) | (hasOwnToken ? OWN_TOKEN : 0) | (keyInGroup ? KEY_IN_GROUP : 0),
  );
  for (const { high, low } of hasOwnToken ? [key, seen.token] : [key])
    writer.uint32(high).uint32(low);
  writer
    .varint(epoch)
    .varint(generation)
    .uint32(Math.ceil(atMs / 1_000));
  writeBareContext(writer, seen);
  return keyInGroup ? writer.block(keyInGroup) : writer;
}

function readEntry(reader: ByteReader): Entry {
  const flags = reader.uint8();
  const key = { high: reader.uint32(), low: reader.uint32() };
  const token = flags & OWN_TOKEN ? { high: reader.uint32(), low: reader.uint32() } : key;
  const epoch = reader.varint();
  const generation = reader.varint();
  if (flags > (WRITTEN | OWN_TOKEN | KEY_IN_GROUP) || epoch > UINT32_MAX || generation > UINT32_MAX)
    throw new CodecError("a number is too large");
  const atMs = reader.uint32() * 1_000;
  const context = readBareContext(reader, token);
  const keyInGroup = flags & KEY_IN_GROUP ? new Uint8Array(reader.block()) : undefined;
  return { key, keyInGroup, context, epoch, generation, isWritten: (flags & WRITTEN) !== 0, atMs };
}

export function bookmarkToText(cluster: number, entries: readonly Entry[]): string {
  const format = entries.some((entry) => entry.keyInGroup) ? FORMATS.keys : FORMATS.hashes;
  const writer = new ByteWriter().uint8(format).uint32(cluster);
  for (const entry of entries) writeEntry(writer, entry);
  return Buffer.from(writer.uint32(xxh64(writer.finish()).low).finish()).toString("base64url");
}

/** The text may come from anybody. Throws only `INVALID`, and its message never quotes the text. */
export function bookmarkFromText(cluster: number, given: string): Entry[] {
  if (typeof given !== "string") throw invalidBookmark("is no text");
  if (given.length > TEXT_BYTES_MAX) throw invalidBookmark("is longer than 16 MiB");
  const text = given.trim();
  if (text === "") return [];
  const bytes = Buffer.from(text, "base64url");
  const body = bytes.subarray(0, -CHECKSUM_BYTES);
  const isIntact =
    bytes.length >= FRAME_BYTES &&
    bytes.toString("base64url") === text &&
    new ByteReader(bytes.subarray(body.length)).uint32() === xxh64(body).low;
  if (!isIntact) throw invalidBookmark("is damaged or cut short, or this text is no bookmark");
  const reader = new ByteReader(body);
  if (!Object.values(FORMATS).includes(reader.uint8()))
    throw invalidBookmark("was made by a newer release");
  if (reader.uint32() !== cluster) throw invalidBookmark("belongs to another cluster");
  const entries: Entry[] = [];
  try {
    while (reader.remaining > 0) entries.push(readEntry(reader));
  } catch (error) {
    // The checksum is right, so this is no damage.
    throw error instanceof CodecError ? invalidBookmark("was made by a newer release") : error;
  }
  return entries;
}

export function invalidBookmark(why: string): CoterieError {
  return new CoterieError("INVALID", `the bookmark ${why}: begin again with an empty one`);
}
