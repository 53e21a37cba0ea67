import { rmSync } from "node:fs";
import { pathToFileURL } from "node:url";
import Database from "better-sqlite3";
import { openDatabase } from "../open-database.ts";
import { absenceOf, sideFiles, targetOf } from "./shard-files.ts";

/**
 * Opens a connection that cannot write, and that does not write the log into the file when it closes. Call `tidy`
 * after that. A connection that may write would apply even a log that does not belong to the file. So whatever checks a
 * file opens it this way first.
 *
 * A file without a log is opened as immutable, so SQLite creates nothing, and the disk may be read-only. To read a log,
 * SQLite needs a file for its index. That file loses its name once it is open, so even a kill does not leave it.
 */
export function openToRead(file: string): { database: Database.Database; tidy: () => void } {
  const before = sideFiles(file);
  if (before.every((name) => isIndex(name) || absenceOf(name) !== undefined)) {
    try {
      return { database: openDatabase(`${pathToFileURL(file)}?immutable=1`, true), tidy: () => {} };
    } catch (error) {
      // URIs are off if another part of the program has used better-sqlite3 first.
      if (!(error instanceof Database.SqliteError)) throw error;
    }
  }
  const tidy = (): void => {
    for (const name of sideFiles(file)) {
      const isOurs = !before.includes(name) && (isIndex(name) || absenceOf(name));
      if (isOurs) rmSync(name, { force: true });
    }
  };
  const database = openDatabase(file, true);
  if (!before.some(isIndex)) openIndex(database, `${targetOf(file)}-shm`);
  return { database, tidy };
}

function isIndex(name: string): boolean {
  return name.endsWith("-shm");
}

/** The first read creates the index. For this moment, Ctrl-C does not end the process. */
function openIndex(database: Database.Database, index: string): void {
  const ignore = (): void => {};
  process.on("SIGINT", ignore);
  try {
    database.pragma("user_version");
    rmSync(index, { force: true });
  } catch {
    // The caller's first read meets the same fault, or the system deletes no open file. Then `tidy` deletes it.
  } finally {
    process.off("SIGINT", ignore);
  }
}
