// A following backup has all keys in one base, so one bad sector must not spoil that whole file. Each of its pages
// begins with a seal, by which it can be found and checked without the pages before it (`BackupPage.seal`).
import { open } from "node:fs/promises";
import { crc32 } from "node:zlib";
import { fromBinary, toBinary } from "@bufbuild/protobuf";
import { BinaryWriter } from "@bufbuild/protobuf/wire";
import { type BackupPage, BackupPageSchema } from "@coterie/wire";

/** The tag and the length of the field, and its first bytes. The size and the checksum follow. */
const START = Buffer.from("\x22\x0cseal", "latin1");
const SEAL_BYTES = START.length + 8;
/** A larger size is damaged. */
const PAGE_BYTES_MAX = 64 << 20;
const SEARCH_BYTES = 4_096;

/** The page with its size and its seal, for this position in a file. */
export function sealed(page: BackupPage, position: number): Uint8Array {
  const body = toBinary(BackupPageSchema, page);
  const size = new BinaryWriter().uint32(SEAL_BYTES + body.length).finish();
  const numbers = Buffer.alloc(8);
  numbers.writeUInt32LE(body.length, 0);
  numbers.writeUInt32LE(checksumOf(body, position + size.length), 4);
  return Buffer.concat([size, START, numbers, body]);
}

/** The pages that are not damaged. */
export async function* wholePages(path: string): AsyncGenerator<BackupPage> {
  const file = await open(path);
  const read = async (position: number, length: number): Promise<Buffer> => {
    const buffer = Buffer.alloc(length);
    try {
      return buffer.subarray(0, (await file.read({ buffer, position })).bytesRead);
    } catch (error) {
      // A bad sector counts as zeros.
      if ((error as NodeJS.ErrnoException).code === "EIO") return buffer;
      throw error;
    }
  };
  try {
    const { size: end } = await file.stat();
    for (let at = 0; at + SEAL_BYTES <= end; ) {
      const bytes = await read(at, SEARCH_BYTES);
      const found = bytes.subarray(0, -8).indexOf(START);
      at += found < 0 ? SEARCH_BYTES - SEAL_BYTES : found;
      if (found < 0) continue;
      const size = Math.min(bytes.readUInt32LE(found + START.length), PAGE_BYTES_MAX);
      const body = await read(at + SEAL_BYTES, size);
      const isWhole = checksumOf(body, at) === bytes.readUInt32LE(found + START.length + 4);
      if (isWhole) yield fromBinary(BackupPageSchema, body);
      at += isWhole ? SEAL_BYTES + size : 1;
    }
  } finally {
    await file.close();
  }
}

/** With the position in it, a page that a user has stored as a value is not taken for a page of this file. */
function checksumOf(body: Uint8Array, position: number): number {
  return crc32(body, position % 2 ** 32);
}
