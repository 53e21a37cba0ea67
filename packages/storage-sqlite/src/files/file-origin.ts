import { StorageError } from "@coterie/shard-engine";

/** The `application_id` of SQLite in all our files: "COTE". */
export const APPLICATION_ID = 0x434f5445;
/** The `user_version` of SQLite. It says which tables the file has, and what their values mean. */
export const FORMAT = 1;
/** The format from feature level 3 on, with a commit log (`LoggedLayout`). */
export const FORMAT_WITH_LOG = 2;
/** The format from feature level 5 on, in which each key is linked to the next one (`LinkedTree`). */
export const FORMAT_WITH_LINKS = 3;
/** The format from feature level 6 on, with a table for the entries of indexes. */
export const FORMAT_WITH_ENTRIES = 4;

/** What a file says about itself. */
export interface FileOrigin {
  readonly applicationId: number;
  readonly format: number;
  readonly tables: number;
}

/**
 * Throws a `StorageError` of kind `foreign`, unless the file is new or has a format that this version reads. Call this
 * before anything is changed. Read the origin through SQLite, because opening and closing the file beside it would
 * release its locks.
 */
export function checkOrigin(file: string, { applicationId, format, tables }: FileOrigin): void {
  if (applicationId === 0 && tables === 0) return;
  if (applicationId !== APPLICATION_ID) {
    throw new StorageError(
      "foreign",
      `${file} is a database of another program (application id ${applicationId}): move it away, or choose another directory`,
    );
  }
  if (format > FORMAT_WITH_ENTRIES) {
    throw new StorageError(
      "foreign",
      `${file} has format ${format} and this version reads up to ${FORMAT_WITH_ENTRIES}: it was written by a newer version, start that one`,
    );
  }
}
