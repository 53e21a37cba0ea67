import { rmSync } from "node:fs";
import { pathToFileURL } from "node:url";
import Database from "better-sqlite3";
import { openDatabase } from "../open-database.ts";
import { absenceOf, sideFiles } from "./shard-files.ts";

/**
 * Opens a connection that cannot write, and that does not write the log into the file when it closes. Call `tidy`
 * after that.
 *
 * A file without a log is opened as immutable, so SQLite creates nothing, and the disk may be read-only. To read a log,
 * SQLite needs a file for its index, which `tidy` deletes.
 */
export function openToRead(file: string): { database: Database.Database; tidy: () => void } {
  const before = sideFiles(file);
  if (before.every((name) => absenceOf(name) !== undefined)) {
    try {
      return { database: openDatabase(`${pathToFileURL(file)}?immutable=1`, true), tidy: () => {} };
    } catch (error) {
      // URIs are off if another part of the program has used better-sqlite3 first.
      if (!(error instanceof Database.SqliteError)) throw error;
    }
  }
  const tidy = (): void => {
    for (const name of sideFiles(file)) {
      const isOurs = !before.includes(name) && (name.endsWith("-shm") || absenceOf(name));
      if (isOurs) rmSync(name, { force: true });
    }
  };
  return { database: openDatabase(file, true), tidy };
}
