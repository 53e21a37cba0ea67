import { readManifest } from "../files/manifest-file.ts";
import type { Directory } from "../ports/directory.ts";
import type { Backup, OpenOptions } from "./backup.ts";
import { ContinuousBackup } from "./continuous-backup.ts";
import { PlainBackup } from "./plain-backup.ts";
/** Compares the checksums of all files that the marks need. Throws `BackupError` if there is nothing to restore. */
export async function openBackup(directory: Directory, options: OpenOptions = {}): Promise<Backup> {
  const manifest = await readManifest(directory);
  return manifest.follows
    ? ContinuousBackup.open(directory, manifest, options)
    : PlainBackup.open(directory, manifest, options);
}
