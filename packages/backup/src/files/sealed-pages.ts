// A continuous backup has all keys in one base, so one bad sector must not spoil that whole file. Each of its pages
// begins with a seal, by which it can be found and checked without the pages before it (`BackupPage.seal`).

import { fromBinary, toBinary } from "@bufbuild/protobuf";
import { BinaryReader, BinaryWriter } from "@bufbuild/protobuf/wire";
import { encodeUtf8 } from "@coterie/core";
import { type BackupPage, BackupPageSchema } from "@coterie/wire";
import { type Directory, joinBytes } from "../ports/directory.ts";
import { type Codecs, isDiskError } from "../ports/machine.ts";

/** The tag and the length of the field, and its first bytes. The size and the checksum follow. */
const START = encodeUtf8("\x22\x0cseal");
const SEAL_BYTES = START.length + 8;
/** A larger size is damaged. */
const PAGE_BYTES_MAX = 64 << 20;
const SEARCH_BYTES = 4_096;

/** The page with its size and its seal, for this position in a file. */
export function sealed(codecs: Codecs, page: BackupPage, position: number): Uint8Array {
  const body = toBinary(BackupPageSchema, page);
  const size = new BinaryWriter().uint32(SEAL_BYTES + body.length).finish();
  const checksum = checksumOf(codecs, body, position + size.length);
  const numbers = new BinaryWriter().fixed32(body.length).fixed32(checksum).finish();
  return joinBytes([size, START, numbers, body]);
}

/** The pages that are not damaged. */
export async function* wholePages(directory: Directory, name: string): AsyncGenerator<BackupPage> {
  const file = await directory.open(name);
  const read = async (position: number, length: number): Promise<Uint8Array> => {
    try {
      return await file.read(position, length);
    } catch (error) {
      // A bad sector counts as zeros.
      if (isDiskError(error, "EIO")) return new Uint8Array(length);
      throw error;
    }
  };
  try {
    const end = (await directory.stat(name))?.bytes ?? 0;
    for (let at = 0; at + SEAL_BYTES <= end;) {
      const bytes = await read(at, SEARCH_BYTES);
      const found = findStart(bytes.subarray(0, -8));
      at += found < 0 ? SEARCH_BYTES - SEAL_BYTES : found;
      if (found < 0) continue;
      const numbers = new BinaryReader(bytes.subarray(found + START.length));
      const size = Math.min(numbers.fixed32(), PAGE_BYTES_MAX);
      const body = await read(at + SEAL_BYTES, size);
      const isWhole = checksumOf(directory.machine.codecs, body, at) === numbers.fixed32();
      if (isWhole) yield fromBinary(BackupPageSchema, body);
      at += isWhole ? SEAL_BYTES + size : 1;
    }
  } finally {
    await file.close();
  }
}

function findStart(bytes: Uint8Array): number {
  return bytes.findIndex((_, at) => START.every((byte, offset) => bytes[at + offset] === byte));
}

/** With the position in it, a page that a user has stored as a value is not taken for a page of this file. */
function checksumOf(codecs: Codecs, body: Uint8Array, position: number): number {
  return codecs.crc32(body, position % 2 ** 32);
}
