import { existsSync, lstatSync, readdirSync, realpathSync, rmSync, statSync } from "node:fs";
import { join } from "node:path";
import { StorageError } from "@coterie/shard-engine";
import { quarantineCommand } from "../sqlite-error.ts";

// A directory has `shard-<i>-of-<n>.sqlite`, the files that SQLite keeps beside each of them, a `…-witness` for each,
// `lock` and `lock.pid`. A quarantine creates `.new` files for a moment, and leaves `quarantine-<time>/`. A log that
// has lost commits stays as `…-wal.damaged-<time>` (`damaged-log.ts`).
//
// The file of a shard may be a symbolic link to another disk. SQLite then keeps its files beside the target.

const NAME = /^shard-(\d+)-of-(\d+)\.sqlite(\.new)?$/;

/** The file in which a shard keeps its rows. */
export function shardFile(directory: string, shard: number, shards: number): string {
  return join(directory, `shard-${shard}-of-${shards}.sqlite`);
}

/** The file that a symbolic link leads to. Any other name stands for itself. */
export function targetOf(file: string): string {
  return existsSync(file) && lstatSync(file).isSymbolicLink() ? realpathSync(file) : file;
}

/** SQLite's write-ahead log of a file. */
export function logOf(file: string): string {
  return `${targetOf(file)}-wal`;
}

/** Whether the log has contents, as it does while a store is open and after a crash. */
export function hasLog(file: string): boolean {
  return absenceOf(logOf(file)) === undefined;
}

/** The path of a store's `LastCommitFile`. It lies beside a link, unless somebody has moved it with the target. */
export function lastCommitFileOf(file: string): string {
  const [here, there] = [`${file}-witness`, `${targetOf(file)}-witness`];
  return !existsSync(here) && existsSync(there) ? there : here;
}

/** The new file that is to replace a damaged one. */
export function replacementOf(file: string): string {
  return `${file}.new`;
}

/** The copy that `compact` writes. It means nothing until it has the name of the file. */
export function compactedCopyOf(file: string): string {
  return `${targetOf(file)}.compacting`;
}

/** Deletes what an interrupted `compact` has left. It takes space, and holds values that may be deleted later. */
export function removeCompactedCopy(file: string): void {
  const copy = compactedCopyOf(file);
  for (const name of [...sideFiles(copy), lastCommitFileOf(copy), copy])
    rmSync(name, { force: true });
}

/** The files that SQLite keeps beside a file. The log is part of the data. */
export function sideFiles(file: string): string[] {
  const target = targetOf(file);
  return ["-wal", "-shm", "-journal"].map((end) => target + end).filter((name) => existsSync(name));
}

/**
 * Why a shard's file holds nothing at all. Undefined if it has contents. A file of 0 bytes is what a check of the file
 * system or a copy to a full disk leaves of a lost one. SQLite takes it for a new database, so the shard would seem
 * whole.
 */
export function absenceOf(file: string): string | undefined {
  const found = statSync(file, { throwIfNoEntry: false });
  if (found === undefined) return `${file} is missing`;
  return found.size === 0 ? `${file} is empty` : undefined;
}

/**
 * The number of shards that a directory was created for, according to the names in it. Some of the files may be
 * missing. 0 if the directory has no data yet. Throws `StorageError` if the names contradict one another.
 */
export function shardsOf(directory: string): number {
  const counts = new Set(readdirSync(directory).flatMap((name) => NAME.exec(name)?.[2] ?? []));
  if (counts.size > 1) {
    throw new StorageError(
      "foreign",
      `${directory} holds files of ${[...counts].join(" and of ")} shards: move one set away`,
    );
  }
  return Number([...counts][0] ?? 0);
}

/** Like `shardsOf`, but throws `StorageError` if the directory is incomplete. */
export function countShards(directory: string): number {
  const shards = shardsOf(directory);
  for (let shard = 0; shard < shards; shard++) {
    const file = shardFile(directory, shard, shards);
    const interrupted = existsSync(replacementOf(file));
    const what = interrupted ? "a quarantine was interrupted" : absenceOf(file);
    if (what === undefined) continue;
    throw new StorageError(
      "corrupt",
      `${directory} is incomplete (${what}): run "${quarantineCommand(directory)}"`,
    );
  }
  return shards;
}

export const DATA_OF_A_NODE = "name the directory that the node was started with (--data)";

/**
 * Throws `StorageError` if a directory that an operator has named has no data. Otherwise a typing mistake would pass
 * for a directory in good order. `cure` says which directory to name.
 */
export function expectData(directory: string, cure: string): void {
  const found = statSync(directory, { throwIfNoEntry: false });
  let fault = "holds no data of a node";
  if (found === undefined) fault = "does not exist";
  else if (!found.isDirectory()) fault = "is no directory";
  else if (shardsOf(directory) > 0) return;
  throw new StorageError("io", `${directory} ${fault}: ${cure}`);
}
