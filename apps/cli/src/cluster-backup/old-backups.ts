import { readdir } from "node:fs/promises";
import { dirname, join, resolve } from "node:path";
import { CliError } from "../cli-error.ts";
import {
  type BackupFacts,
  deleteIfIdle,
  isClusterBackup,
  lacksNothing,
  readFacts,
  unreadNodesOf,
} from "./backup-directory.ts";

interface Found {
  readonly path: string;
  readonly facts: BackupFacts;
}

/**
 * Deletes the backups of the same cluster beside this one that are older than the newest `keep` complete ones. So the
 * last good backups stay even if all later ones have failed. Returns the directories that were deleted.
 *
 * A backup that is dated in the future shows that a clock was or is wrong. It stays, and does not count for `keep`.
 * Otherwise it would push out backups that are really newer, such as this one.
 */
export async function deleteOldBackups(
  directory: string,
  clusterId: string,
  keep: number,
): Promise<readonly string[]> {
  const found = await backupsBeside(directory, clusterId);
  // Somebody has accepted that the others lack writes.
  const whole = found.filter(({ facts }) => lacksNothing(facts));
  const now = new Date().toISOString();
  const ends = whole.flatMap(({ facts }) => facts.endedAt ?? []).filter((end) => end <= now);
  const oldestKept = ends.sort().at(-keep);
  if (oldestKept === undefined) return [];
  return deleteIdle(found.filter(({ facts }) => (facts.endedAt ?? facts.begunAt) < oldestKept));
}

/** Deletes earlier backups that wait for the same nodes as this one, or for more. They would fill the disk in time. */
export async function deleteEarlierAttempts(directory: string, own: BackupFacts): Promise<void> {
  const isReplaced = ({ facts }: Found): boolean =>
    facts.awaitsNodes === true &&
    facts.endedAt === undefined &&
    facts.begunAt < own.begunAt &&
    unreadNodesOf(own).every((id) => unreadNodesOf(facts).includes(id));
  await deleteIdle((await backupsBeside(directory, own.clusterId)).filter(isReplaced));
}

async function backupsBeside(directory: string, clusterId: string): Promise<Found[]> {
  const parent = dirname(resolve(directory));
  const found: Found[] = [];
  for (const entry of await readdir(parent, { withFileTypes: true })) {
    const path = join(parent, entry.name);
    if (!entry.isDirectory() || !(await isBackup(path))) continue;
    const facts = await readFacts(path).catch(ignoreUnreadable);
    if (facts?.clusterId === clusterId && !facts.follows) found.push({ path, facts });
  }
  return found;
}

async function deleteIdle(old: readonly Found[]): Promise<readonly string[]> {
  const deleted: string[] = [];
  for (const { path } of old) {
    if (await deleteIfIdle(path)) deleted.push(path);
  }
  return deleted;
}

/** A directory that cannot be read is none of ours. */
function isBackup(path: string): Promise<boolean> {
  return isClusterBackup(path).catch(() => false);
}

/** A damaged backup stays, because somebody should look at it. */
function ignoreUnreadable(error: unknown): undefined {
  if (!(error instanceof CliError)) throw error;
}
