import { closeSync, fsyncSync, openSync, readSync, writeSync } from "node:fs";

const CHUNK_BYTES = 1 << 20;

/**
 * Writes the first `bytes` of a log again, unchanged, and syncs them.
 *
 * When a process ends after a failed sync, its log is still complete in the system's cache. But Linux treats the pages
 * that it could not write as clean, so a later sync succeeds without writing them. Later commits would then be
 * acknowledged, and lost together with these pages in a power cut. Pages that are written again do reach the disk.
 */
export function rewriteLog(file: string, bytes: number): void {
  const handle = openSync(file, "r+");
  try {
    const chunk = new Uint8Array(Math.min(bytes, CHUNK_BYTES));
    for (let at = 0; at < bytes;) {
      const length = readSync(handle, chunk, 0, Math.min(chunk.length, bytes - at), at);
      if (length === 0) break;
      for (let done = 0; done < length;) {
        done += writeSync(handle, chunk, done, length - done, at + done);
      }
      at += length;
    }
    fsyncSync(handle);
  } finally {
    closeSync(handle);
  }
}
