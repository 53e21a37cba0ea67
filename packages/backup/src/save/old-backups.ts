import { readManifest } from "../files/manifest-file.ts";
import { BackupError } from "../model/backup-error.ts";
import { lacksNothing, type PlainManifest, timeToText, unreadNodesOf } from "../model/manifest.ts";
import type { Directory } from "../ports/directory.ts";
import { isDiskError } from "../ports/machine.ts";
import { deleteIfIdle } from "./backup-directory.ts";

interface Found {
  readonly directory: Directory;
  readonly manifest: PlainManifest;
}

/**
 * Deletes the backups of the same cluster beside this one that are older than the newest `keep` complete ones. So the
 * last good backups stay even if all later ones have failed. Returns the directories that were deleted.
 *
 * A backup that is dated in the future shows that a clock was or is wrong. It stays, and does not count for `keep`.
 * Otherwise it would push out backups that are really newer, such as this one.
 */
export async function deleteOldBackups(
  directory: Directory,
  clusterId: string,
  keep: number,
): Promise<readonly string[]> {
  const found = await backupsBeside(directory, clusterId);
  // Somebody has accepted that the others lack writes.
  const whole = found.filter(({ manifest }) => lacksNothing(manifest));
  const now = timeToText(directory.machine.clock.nowMs());
  const ends = whole.flatMap(({ manifest }) => manifest.endedAt ?? []).filter((end) => end <= now);
  const oldestKept = ends.sort().at(-keep);
  if (oldestKept === undefined) return [];
  return deleteIdle(
    found.filter(({ manifest }) => (manifest.endedAt ?? manifest.begunAt) < oldestKept),
  );
}

/** Deletes earlier backups that wait for the same nodes as this one, or for more. They would fill the disk in time. */
export async function deleteEarlierAttempts(
  directory: Directory,
  own: PlainManifest,
): Promise<void> {
  const isReplaced = ({ manifest }: Found): boolean =>
    manifest.awaitsNodes === true &&
    manifest.endedAt === undefined &&
    manifest.begunAt < own.begunAt &&
    unreadNodesOf(own).every((id) => unreadNodesOf(manifest).includes(id));
  await deleteIdle((await backupsBeside(directory, own.clusterId)).filter(isReplaced));
}

async function backupsBeside({ parent }: Directory, clusterId: string): Promise<Found[]> {
  const found: Found[] = [];
  for (const name of await parent.list()) {
    const directory = parent.child(name);
    try {
      if (!(await parent.stat(name))?.isDirectory) continue;
      const manifest = await readManifest(directory);
      if (manifest.clusterId === clusterId && !manifest.follows)
        found.push({ directory, manifest });
    } catch (error) {
      // A directory that cannot be read is none of ours. A damaged backup stays, because somebody should look at it.
      if (!(error instanceof BackupError || isDiskError(error))) throw error;
    }
  }
  return found;
}

async function deleteIdle(old: readonly Found[]): Promise<readonly string[]> {
  const deleted: string[] = [];
  for (const { directory } of old) {
    if (await deleteIfIdle(directory)) deleted.push(directory.path);
  }
  return deleted;
}
