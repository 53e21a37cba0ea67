// Who may write into a directory, and how it begins and ends to be a backup.
import { MANIFEST, readManifest, SUMS, writeManifest } from "../files/manifest-file.ts";
import { PARTIAL } from "../files/row-file.ts";
import { BackupError } from "../model/backup-error.ts";
import {
  type ClusterIdentity,
  type Manifest,
  type PlainManifest,
  timeToText,
} from "../model/manifest.ts";
import type { Directory } from "../ports/directory.ts";
import { type BackupLock, isDiskError, randomId } from "../ports/machine.ts";

/** What a directory may have before `backup.json` exists. The last one comes with a mounted disk. */
const FIRST_FILES = [`${MANIFEST}.new`, SUMS, `${SUMS}.new`, "lost+found"];
/** The folder in which a continuous backup saves the whole cluster, before the rows go to its log. */
export const SCAN = `scan${PARTIAL}`;
/** The files of locks. Releases before 0.10.0 may have left a lease. */
const LOCKS = /^lock(\.pid|\..*\.(probe|lease))?$/;

/** The backup of this cluster that a locked directory has. Undefined if the directory is empty. */
export async function backupToContinue(
  directory: Directory,
  { clusterId }: ClusterIdentity,
): Promise<Manifest | undefined> {
  const { path } = directory;
  // A backup that was stopped at once has left only its first files.
  const names = (await directory.list()).filter(
    (name) => !LOCKS.test(name) && !FIRST_FILES.includes(name),
  );
  if (names.length === 0) return undefined;
  if (!names.includes(MANIFEST)) throw new BackupError({ type: "notEmpty", path });
  const manifest = await readManifest(directory);
  if (manifest.clusterId !== clusterId) {
    const isUnfinished = !manifest.follows && manifest.endedAt === undefined;
    throw new BackupError({ type: "ofOtherCluster", path, isUnfinished });
  }
  for (const name of names)
    if (name.endsWith(PARTIAL) && name !== SCAN) await directory.remove(name);
  return manifest;
}

/** Writes the first manifest. That of a continuous backup has the empty lists too, because releases expect them. */
export async function beginBackup<Kind extends ClusterIdentity>(
  directory: Directory,
  cluster: Kind,
): Promise<Kind & Omit<PlainManifest, "follows">> {
  const { machine } = directory;
  const manifest = {
    id: randomId(machine),
    ...cluster,
    begunAt: timeToText(machine.clock.nowMs()),
    buckets: [],
    files: [],
    incompletePartitions: [],
    incompleteBuckets: [],
  };
  await writeManifest(directory, manifest);
  return manifest;
}

/**
 * Deletes a backup, unless a command writes to it. `backup.json` goes last. So if this is stopped, the directory is
 * still a backup, which the next call deletes.
 */
export async function deleteIfIdle(directory: Directory): Promise<boolean> {
  let lock: BackupLock;
  try {
    lock = await directory.lock();
  } catch (error) {
    if (error instanceof BackupError || isDiskError(error, "ENOSPC")) return false;
    throw error;
  }
  try {
    for (const name of await directory.list()) {
      if (name !== MANIFEST && !LOCKS.test(name)) await directory.remove(name);
    }
  } finally {
    // NFS cannot delete a directory while one of its files is open.
    lock.release();
  }
  await directory.parent.remove(directory.name);
  return true;
}
