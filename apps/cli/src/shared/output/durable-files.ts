import { closeSync, fsyncSync, openSync, renameSync } from "node:fs";
import { dirname } from "node:path";

/** A directory may be writable but not readable, and some network file systems cannot sync one. */
const CANNOT_SYNC = ["EACCES", "EINVAL", "ENOTSUP"];

/** Renames a file within its directory, so that the new name outlasts a power cut. Sync its content before. */
export function renameDurably(from: string, to: string): void {
  renameSync(from, to);
  syncName(to);
}

/** Makes the name of a file or directory durable. A sync of the file itself does not: see fsync(2). */
export function syncName(path: string): void {
  let handle: number | undefined;
  try {
    handle = openSync(dirname(path), "r");
    fsyncSync(handle);
  } catch (error) {
    if (!CANNOT_SYNC.includes((error as NodeJS.ErrnoException).code ?? "")) throw error;
  } finally {
    if (handle !== undefined) closeSync(handle);
  }
}
