// The texts that `replicated` gives to stores and to users. They hold the same bytes that a node stores and sends.
import { CodecError, encodeUtf8, xxh64 } from "@coterie/core";
import type { IntervalClock } from "@coterie/vector-clock";
import {
  decodeContextToken,
  decodeVersions,
  EMPTY_VERSIONS,
  encodeContextToken,
  encodeVersions,
  type VersionSet,
  ZERO_TIMESTAMP,
} from "@coterie/versions";

// biome-ignore lint/plugin: a pure function that every platform has.
declare function btoa(binary: string): string;
// biome-ignore lint/plugin: the same.
declare function atob(base64: string): string;

/** Tells a record from other data under the same key. */
const MARK = "coterie:";
/** The first byte of each version set that this release writes. */
const VERSIONS_FORMAT = encodeVersions(EMPTY_VERSIONS)[0]!;

/** A key of a store holds something else than a record. It is never overwritten. */
export class ForeignRecord extends Error {}

export function toRecord(set: VersionSet): string {
  return MARK + toBase64Url(encodeVersions(set));
}

/** Throws `ForeignRecord` for any other text. */
export function fromRecord(key: string, record: string): VersionSet {
  const bytes = record.startsWith(MARK) ? fromBase64Url(record.slice(MARK.length)) : undefined;
  try {
    if (bytes !== undefined) return decodeVersions(bytes);
  } catch (error) {
    if (!(error instanceof CodecError)) throw error;
  }
  if (bytes !== undefined && bytes[0]! > VERSIONS_FORMAT) {
    throw new ForeignRecord(
      `the key ${JSON.stringify(key)} holds a record of format ${bytes[0]}, which a newer release writes: upgrade this program`,
    );
  }
  throw new ForeignRecord(
    `the key ${JSON.stringify(key)} holds a damaged record, or data of another program. Remove it there, or give the keys of this store a prefix`,
  );
}

/** The text names its key and has a checksum, because a wrong context would replace values that nobody has seen. */
export function toContext(key: string, context: IntervalClock): string {
  const token = xxh64(encodeUtf8(key));
  return toBase64Url(
    encodeContextToken({ context, timestamp: ZERO_TIMESTAMP, follows: [] }, token),
  );
}

/** Throws a `TypeError` unless `toContext` has made the text for this key. */
export function fromContext(key: string, text: string): IntervalClock {
  const bytes = typeof text === "string" ? fromBase64Url(text) : undefined;
  const decoded = bytes && decodeContextToken(bytes, xxh64(encodeUtf8(key)));
  if (decoded?.type === "context") return decoded.context;
  throw new TypeError(
    `this is no context of the key ${JSON.stringify(key)}. Pass the text that a get or a put of this key has returned as "context", unchanged`,
  );
}

/** As many bytes fit into the arguments of one call. */
const CHUNK_BYTES = 8192;

function toBase64Url(bytes: Uint8Array): string {
  let binary = "";
  for (let at = 0; at < bytes.length; at += CHUNK_BYTES)
    binary += Reflect.apply(String.fromCharCode, undefined, bytes.subarray(at, at + CHUNK_BYTES));
  return btoa(binary).replaceAll("+", "-").replaceAll("/", "_").replaceAll("=", "");
}

function fromBase64Url(text: string): Uint8Array | undefined {
  if (/[^\w-]/.test(text) || text.length % 4 === 1) return undefined;
  const binary = atob(text.replaceAll("-", "+").replaceAll("_", "/"));
  const bytes = new Uint8Array(binary.length);
  for (let at = 0; at < bytes.length; at++) bytes[at] = binary.charCodeAt(at);
  return bytes;
}
