// How a `WriteContent` is encoded, on the disk and on the way to a shard's thread: a byte of flags, the fields that the
// flags announce, and the value. A stored version has other fields between these three, so the caller places them.
import type { Encoding, Writable, WriteContent } from "./version.ts";

export const ENCODINGS: readonly Encoding[] = ["bytes", "utf8", "json", "entry"];

// Bits 0 and 1 are the encoding. The flags from 16 on belong to the version.
export const TOMBSTONE = 4;
export const EXPIRES = 8;
export const CONTENT_FLAGS = 3 | TOMBSTONE | EXPIRES;

const NO_VALUE = new Uint8Array(0);

export function contentFlags({ encoding, tombstone, expiresAtMs }: WriteContent): number {
  const expires = expiresAtMs === undefined ? 0 : EXPIRES;
  return ENCODINGS.indexOf(encoding) + (tombstone ? TOMBSTONE : 0) + expires;
}

/** Writes the fields that `contentFlags` announces. */
export function writeContent(writer: { varint(value: number): void }, content: WriteContent): void {
  if (content.expiresAtMs !== undefined) writer.varint(content.expiresAtMs);
}

/** Reads what `writeContent` wrote. The value is empty until the caller sets it. */
export function readContent(reader: { varint(): number }, flags: number): Writable<WriteContent> {
  return {
    tombstone: (flags & TOMBSTONE) !== 0,
    encoding: ENCODINGS[flags & 3]!,
    expiresAtMs: (flags & EXPIRES) === 0 ? undefined : reader.varint(),
    value: NO_VALUE,
  };
}
