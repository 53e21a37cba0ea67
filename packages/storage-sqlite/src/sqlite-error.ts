import { basename, dirname } from "node:path";
import { fileURLToPath } from "node:url";
import { StorageError, type StorageErrorKind } from "@coterie/shard-engine";
import Database from "better-sqlite3";
import { whyNotPermitted } from "./files/private-files.ts";

/** The command that moves the damaged files of a directory aside. */
export function quarantineCommand(directory: string): string {
  return `coterie quarantine ${directory}`;
}

/** Turns an error of SQLite or of the file system into a `StorageError`. Any other error is a bug and is thrown. */
export function storageErrorOf(error: unknown, file: string): StorageError {
  if (error instanceof StorageError) return error;
  if (!(error instanceof Database.SqliteError)) {
    if (error instanceof Error && "syscall" in error) return fileError(error, file);
    throw error;
  }
  const denied = /^SQLITE_(CANTOPEN|READONLY|PERM)/.test(error.code) && whyNotPermitted(file);
  if (denied) return new StorageError("readonly", denied, { cause: error });
  const kind = kindOf(error.code);
  return new StorageError(kind, sentence(kind, error, file), { cause: error });
}

/** Adds the file to an error of the engine, which knows none. An error of SQLite names the file already. */
export function namingFile(error: unknown, file: string): unknown {
  if (!(error instanceof StorageError) || error.message.includes(basename(file))) return error;
  const sentence = error.message.replace("coterie quarantine", () =>
    quarantineCommand(dirname(file)),
  );
  return new StorageError(error.kind, `${file}: ${sentence}`, { cause: error });
}

/**
 * Codes of a COMMIT that has written no commit record. FULL means that a write found no space, and the commit record is
 * written last. (A sync that finds no space gives IOERR_FSYNC.) The others occur before the first write.
 */
const NOTHING_WRITTEN = ["SQLITE_FULL", "SQLITE_BUSY", "SQLITE_CONSTRAINT", "SQLITE_READONLY"];

/**
 * Turns the error of a COMMIT into a `StorageError`. SQLite always rolls back in memory. But the log may have the whole
 * transaction by then, for example if only the sync failed. The next start recovers it from there, unless the next
 * commit has overwritten it.
 */
export function commitErrorOf(error: unknown, file: string): StorageError {
  const { kind, message, cause } = storageErrorOf(error, file);
  const isCertain =
    error instanceof Database.SqliteError &&
    NOTHING_WRITTEN.some((code) => error.code.startsWith(code));
  if (isCertain) return new StorageError(kind, message, { cause });
  const sentence = `${message}: what this commit wrote may be there after a restart`;
  return new StorageError(kind, sentence, { cause, inDoubt: true });
}

/** An error that passes needs nothing. `coterie quarantine` helps only until the next sector fails. */
const ADVICE =
  ": the system's log may say why. If it goes on, start this node with its id on another disk, in an empty directory";

/** Whether the file is damaged, or lies in part on sectors that the disk cannot read. */
export function isUnreadable({ kind, cause }: StorageError): boolean {
  const code = cause instanceof Database.SqliteError ? cause.code : "";
  return kind === "corrupt" || ["SQLITE_IOERR_READ", "SQLITE_IOERR_CORRUPTFS"].includes(code);
}

/** Whether only a connection that may write can open the file, for example because there is no room for an index. */
export function needsWriter(error: unknown): boolean {
  const codes = /^SQLITE_(IOERR_SHM|READONLY|CANTOPEN|FULL|PROTOCOL)/;
  return error instanceof Database.SqliteError && codes.test(error.code);
}

/** The path of a connection's file. The name of one that only reads may be a URI. */
export function pathOf({ name }: { readonly name: string }): string {
  return name.startsWith("file:///") ? fileURLToPath(name) : name;
}

/**
 * Codes that only a damaged file causes. Our statements fit our tables, so a plain error or a broken constraint means
 * that a table or its schema has changed.
 */
const DAMAGE = [
  "SQLITE_CORRUPT",
  "SQLITE_NOTADB",
  "SQLITE_IOERR_SHORT_READ",
  "SQLITE_ERROR",
  "SQLITE_CONSTRAINT",
  "SQLITE_MISMATCH",
  "SQLITE_TOOBIG",
];

/** SQLite's extended result codes begin with the name of the primary one. */
function kindOf(code: string): StorageErrorKind {
  if (code.startsWith("SQLITE_FULL")) return "full";
  if (code.startsWith("SQLITE_READONLY") || code.startsWith("SQLITE_PERM")) return "readonly";
  return DAMAGE.some((damage) => code.startsWith(damage)) ? "corrupt" : "io";
}

function sentence(
  kind: StorageErrorKind,
  { code, message }: Error & { code: string },
  file: string,
) {
  const cause = `${message}, ${code}`;
  switch (kind) {
    case "full":
      return `there is no space left for ${file} (${cause}): reads go on, writes will once there is space`;
    case "readonly":
      return `${file} may not be written (${cause}): check its permissions and how its disk is mounted`;
    case "corrupt":
      return damaged(file, cause);
    default:
      return code.startsWith("SQLITE_BUSY")
        ? `${file} is in use by another process (${cause})`
        : `the disk failed under ${file} (${cause})${code.startsWith("SQLITE_IOERR") ? ADVICE : ""}`;
  }
}

/** The message for a file that cannot be used as it is. */
function damaged(file: string, cause: string): string {
  return `${file} is damaged (${cause}): stop the node and put the file aside with "${quarantineCommand(dirname(file))}", the other replicas hold what was in it`;
}

/** The advice at the end of that message, and of the engine's message for damaged metadata. */
const QUARANTINE_ADVICE = /: stop the node .*/s;

export function withoutQuarantineAdvice(message: string): string {
  return message.replace(QUARANTINE_ADVICE, "");
}

/** Words the damage of `file` as that of the backup's file `original`, without advice that is meant for a node. */
export function damageOfBackup(error: StorageError, file: string, original: string): StorageError {
  const sentence = error.message.replace(QUARANTINE_ADVICE, ": use another backup");
  const named = sentence.includes(file)
    ? sentence.replace(file, () => original)
    : `${original}: ${sentence}`;
  return new StorageError("corrupt", named, { cause: error });
}

/** The error for data that cannot be right. */
export function damageOf(file: string, cause: string): StorageError {
  return new StorageError("corrupt", damaged(file, cause));
}

/** An error of the file system that occurred before SQLite was called. */
function fileError(error: Error & { code?: string }, file: string): StorageError {
  if (error.code === "ENOSPC" || error.code === "EDQUOT") {
    return new StorageError("full", `there is no space left for ${file} (${error.code})`, {
      cause: error,
    });
  }
  const kind = error.code === "EACCES" || error.code === "EROFS" ? "readonly" : "io";
  if (error.code === "EEXIST" || error.code === "ENOTDIR") {
    return new StorageError(kind, `${file} is no directory, or a part of its path is none`, {
      cause: error,
    });
  }
  const denied = error.code === "EACCES" && whyNotPermitted(file);
  return new StorageError(kind, denied || `${file} cannot be opened (${error.message})`, {
    cause: error,
  });
}
