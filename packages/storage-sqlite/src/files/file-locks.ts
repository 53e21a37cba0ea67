import { randomUUID } from "node:crypto";
import { rmSync } from "node:fs";
import { join } from "node:path";
import { StorageError } from "@coterie/shard-engine";
import Database from "better-sqlite3";
import { openDatabase } from "../open-database.ts";

/** How SQLite reports a lock that it has not got. It says BUSY also for ENOLCK, which means that there are no locks. */
const LOCK_REFUSED = /^SQLITE_(BUSY|PERM|IOERR_(RD|UN|CHECKRESERVED)?LOCK)/;

/**
 * Whether the file system of an existing directory refuses to lock files, as some network shares do. The error of a
 * lock does not tell this from a lock that another process holds. So this locks a file that nobody else knows.
 */
export function refusesLocks(directory: string): boolean {
  const file = join(directory, `lock.${randomUUID()}.probe`);
  let probe: Database.Database | undefined;
  try {
    probe = openDatabase(file);
    probe.pragma("journal_mode = MEMORY");
    probe.exec("BEGIN EXCLUSIVE");
    return false;
  } catch (error) {
    // Whoever uses the directory next meets any other error too, and reports it.
    return error instanceof Database.SqliteError && LOCK_REFUSED.test(error.code);
  } finally {
    if (probe !== undefined) {
      probe.close();
      rmSync(file, { force: true });
    }
  }
}

/** The error for a directory on such a file system. */
export function noLocksIn(directory: string): StorageError {
  return new StorageError(
    "io",
    `${directory} is on a file system that refuses file locks, as some network shares do, and nodes and backups need them: choose a directory on a local disk`,
  );
}
