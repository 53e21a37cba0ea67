import { execFile } from "node:child_process";
import type { StatsFs } from "node:fs";
import { statfs } from "node:fs/promises";
import { promisify } from "node:util";

export interface DiskSpace {
  readonly freeBytes: number;
  readonly sizeBytes: number;
}

/** Linux's number for the type of FUSE and virtiofs, with which Docker Desktop mounts directories of its host. */
const FUSE = 0x65735546;

/** The space on the disk of a directory, as `df` shows it. */
export async function diskSpaceOf(
  directory: string,
  readStats: (directory: string) => Promise<StatsFs & { frsize?: number }> = statfs,
): Promise<DiskSpace & { readonly blockBytes: number }> {
  const { type, bavail, blocks, bsize, frsize } = await readStats(directory);
  // Blocks have `frsize` bytes, which only recent versions of Node report. `bsize` is the best size of a transfer. It
  // is usually the same, but on FUSE it can be 256 times as large.
  const blockBytes = frsize || (type === FUSE && (await askBlockBytes(directory))) || bsize;
  return { freeBytes: bavail * blockBytes, sizeBytes: blocks * blockBytes, blockBytes };
}

/** Undefined if the system has no `stat`. */
function askBlockBytes(directory: string): Promise<number | undefined> {
  return promisify(execFile)("stat", ["-f", "-c", "%S", "--", directory]).then(
    ({ stdout }) => Number(stdout),
    () => undefined,
  );
}
