import { existsSync, linkSync, readdirSync, renameSync, rmSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { syncDirectoryNow } from "./durable-directory.ts";
import { createPrivateFile } from "./private-files.ts";
import { logOf } from "./shard-files.ts";

// A log that has lost commits may be the only place that still has them, so it is kept beside its file. Its name is
// `<file>-wal.damaged` until the store is marked as recovering, and `<file>-wal.damaged-<time>` from then on. So a
// start that is interrupted between the two leaves no store that counts as whole. If the log was missing, an empty
// file stands for it, so that the operator hears of the loss in the same way.

const asideOf = (file: string): string => `${logOf(file)}.damaged`;

/**
 * Gives the log of an open file another name, under which it stays when SQLite closes the file. `takeOver` lets SQLite
 * write to the file what it can read of the log. If there is no space for that, this throws, and the log stays where it
 * is: closing the file tries the same again, and deletes only a log that is no longer needed.
 *
 * Nothing is copied: a log often has more than 100 MB, and the disk may be in trouble already.
 */
export function setLogAside(file: string, takeOver: () => void): void {
  const log = logOf(file);
  const aside = asideOf(file);
  // It is from a start that was interrupted here.
  rmSync(aside, { force: true });
  createPrivateFile(log);
  const isLinked = link(log, aside);
  takeOver();
  // SQLite goes on with the open log, and does not mind that there is nothing to delete.
  if (!isLinked) renameSync(log, aside);
  syncDirectoryNow(dirname(log));
}

/** Whether a log was set aside, and its store is not marked yet. */
export function hasLogAside(file: string): boolean {
  return existsSync(asideOf(file));
}

/** Call this when the mark is on the disk. */
export function keepLogAside(file: string): void {
  renameSync(asideOf(file), `${asideOf(file)}-${Date.now()}`);
}

/** The logs of a file that have lost commits. They stay until an operator deletes them. */
export function damagedLogsOf(file: string): string[] {
  const aside = asideOf(file);
  const directory = dirname(aside);
  return readdirSync(directory)
    .filter((name) => name.startsWith(basename(aside)))
    .map((name) => join(directory, name));
}

/** False if the file system has no hard links. */
function link(from: string, to: string): boolean {
  try {
    linkSync(from, to);
    return true;
  } catch {
    return false;
  }
}
