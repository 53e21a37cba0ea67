import { closeSync, openSync, readFileSync, writeSync } from "node:fs";
import Database from "better-sqlite3";

/**
 * Overwrites bytes of a file. The file must not be open in this process, because closing it here would release its
 * locks.
 */
export function overwrite(file: string, at: number, bytes: Uint8Array): void {
  const fd = openSync(file, "r+");
  writeSync(fd, bytes, 0, bytes.length, at);
  closeSync(fd);
}

/** Flips one bit wherever `text` is found. Unused parts of pages may have stale copies of the row. */
export function flipBits(file: string, text: string): void {
  const bytes = readFileSync(file);
  for (let at = bytes.indexOf(text); at >= 0; at = bytes.indexOf(text, at + 1)) {
    bytes[at + 1]! ^= 4;
    overwrite(file, at, bytes.subarray(at, at + 2));
  }
}

/**
 * Flips a bit of the byte that lies `offset` bytes after the beginning of this row key. SQLite stores the types of key
 * and value directly before the key. `bit` is 1, 2, 4 … 128.
 */
export function flipBitNear(file: string, rowKey: Uint8Array, offset: number, bit = 1): void {
  const bytes = readFileSync(file);
  for (let at = bytes.indexOf(rowKey); at >= 0; at = bytes.indexOf(rowKey, at + 1)) {
    overwrite(file, at + offset, Uint8Array.of(bytes[at + offset]! ^ bit));
  }
}

/** Destroys a page of rows that is not the root of their table. Returns one of the `texts` in it. */
export function destroyLeaf(file: string, texts: readonly string[], pageBytes: number): string {
  const bytes = readFileSync(file);
  for (const text of texts) {
    const page = Math.floor(bytes.lastIndexOf(text) / pageBytes);
    if (page < ROOTS) continue;
    overwrite(file, page * pageBytes, new Uint8Array(100).fill(255));
    return text;
  }
  throw new Error("the table has one page only");
}

/** The schema, the first map of pages, and the root page of each table come first. */
const ROOTS = 5;

/** Replaces the value of a metadata entry by bytes that no checksum fits. */
export function damageMeta(file: string, key: string): void {
  const database = new Database(file);
  const entry = [Buffer.from(key), Buffer.alloc(20, 7)];
  database.prepare("INSERT OR REPLACE INTO meta (key, value) VALUES (?, ?)").run(entry);
  database.close();
}
