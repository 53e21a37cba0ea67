// A key of a data type is a set of entries. Each entry is a version with a dot of its own: an element of a set, a tally
// of a counter, an enabled flag or the value of a register. Entries merge as siblings do, so data types need no merge
// of their own.
import { ByteReader, ByteWriter, CodecError, decodeUtf8, encodeUtf8, toHex } from "@coterie/core";
import type { Version } from "@coterie/versions";

/** What stands at a path. */
export type Kind = "counter" | "set" | "register" | "flag";

/** The names of the fields that lead to a value, the outermost first. No name is empty. Empty: the key is no map. */
export type Path = readonly string[];

export interface Entry {
  readonly kind: Kind;
  readonly path: Path;
  /**
   * The element or the value as a JSON text, in the form of `jsonTextOf`. Of a counter: see `Count`. Empty for a flag.
   */
  readonly text: string;
}

/** The number of each kind in encoded entries. */
const NUMBERS = { counter: 1, set: 2, register: 3, flag: 4 } as const;
const KINDS: readonly (Kind | undefined)[] = [undefined, "counter", "set", "register", "flag"];

/** Encodes an entry: kind, names, an empty name, text. Equal entries have equal bytes. */
export function encodeEntry({ kind, path, text }: Entry): Uint8Array {
  const writer = new ByteWriter(16 + text.length).uint8(NUMBERS[kind]);
  for (const name of path) writer.block(encodeUtf8(name));
  return writer.varint(0).raw(encodeUtf8(text)).finish();
}

/**
 * Decodes the entry of a version. A version with another encoding counts as a register that is the whole key. Such a
 * version exists if two nodes have made one bucket at the same time, and only one of them with data types. Throws
 * `CodecError` if the entry is of a later release.
 */
export function entryOf({ encoding, value }: Pick<Version, "encoding" | "value">): Entry {
  if (encoding === "entry") return decodeEntry(value);
  return { kind: "register", path: [], text: plainText(encoding, value) };
}

/** The inverse of `encodeEntry`. */
export function decodeEntry(entry: Uint8Array): Entry {
  const reader = new ByteReader(entry);
  const kind = kindOf(reader.uint8());
  const path: string[] = [];
  for (let name = reader.block(); name.length > 0; name = reader.block())
    path.push(decodeUtf8(name));
  return { kind, path, text: decodeUtf8(reader.raw(reader.remaining)) };
}

/** Text stays text. Bytes that are no text become hexadecimal digits, because JSON has no bytes. */
function plainText(encoding: Version["encoding"], value: Uint8Array): string {
  if (encoding === "json") return decodeUtf8(value);
  return JSON.stringify(encoding === "utf8" ? decodeUtf8(value) : toHex(value));
}

function kindOf(number: number): Kind {
  const kind = KINDS[number];
  if (kind === undefined)
    throw new CodecError(`an entry of kind ${number}, which a later release has`);
  return kind;
}

/** The kind and the path of an encoded entry. */
export interface KindAndPath {
  readonly kind: Kind;
  /**
   * The path as it is encoded, with a character for each byte. That of a map is a prefix of those of its fields only.
   */
  readonly encodedPath: string;
}

/**
 * Reads the place of an encoded entry. It is read for many entries of a row that is written, so the path stays encoded.
 */
export function placeOf(entry: Uint8Array): KindAndPath {
  const kind = kindOf(entry[0]!);
  const end = textStart(entry, 0, entry.length) - 1;
  let encodedPath = "";
  for (let at = 1; at < end; at++) encodedPath += String.fromCharCode(entry[at]!);
  return { kind, encodedPath };
}

/** The offset of the text of an entry that stands between `from` and `to`. The bytes before it are its place. */
export function textStart(bytes: Uint8Array, from: number, to: number): number {
  for (let at = from + 1; at < to;) {
    let length = 0;
    let scale = 1;
    for (let more = true; more; scale *= 0x80) {
      const byte = at < to ? bytes[at++]! : 0;
      length += (byte & 0x7f) * scale;
      more = byte >= 0x80;
    }
    if (length === 0) return at;
    at += length;
  }
  throw new CodecError("an entry is cut short");
}
