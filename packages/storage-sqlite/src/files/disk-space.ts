import type { StatsFs } from "node:fs";
import { statfs } from "node:fs/promises";

export interface DiskSpace {
  readonly freeBytes: number;
  readonly sizeBytes: number;
}

/** The space on the disk of a directory, as `df` shows it. */
export async function diskSpaceOf(
  directory: string,
  readStats: (directory: string) => Promise<StatsFs> = statfs,
): Promise<DiskSpace & { readonly blockBytes: number }> {
  const { bavail, blocks, bsize, frsize } = await readStats(directory);
  // Blocks have `frsize` bytes. `bsize` is the best size of a transfer. It
  // is usually the same, but on FUSE it can be 256 times as large.
  const blockBytes = frsize || bsize;
  return { freeBytes: bavail * blockBytes, sizeBytes: blocks * blockBytes, blockBytes };
}
