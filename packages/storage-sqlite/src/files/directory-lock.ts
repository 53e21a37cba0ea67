import {
  accessSync,
  constants,
  mkdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { StorageError } from "@coterie/shard-engine";
import Database from "better-sqlite3";
import { openDatabase } from "../open-database.ts";
import { storageErrorOf } from "../sqlite-error.ts";
import { noLocksIn, refusesLocks } from "./file-locks.ts";
import { createPrivateFile, PRIVATE_DIRECTORY } from "./private-files.ts";

/** An attempt fails if another process released the lock at the same moment. */
const ATTEMPTS = 10;

/**
 * Lets only one process use a data directory. The lock belongs to the operating system: it is an open SQLite
 * transaction on a separate file. It ends with its process, however that ends. So a stale lock never blocks the next
 * start, and a reused process id does no harm. The file `lock.pid` only says who holds the lock. `release` removes both
 * files.
 */
export class DirectoryLock {
  readonly #holder: Database.Database;
  readonly #files: readonly string[];

  /** Creates the directory if it is missing. Throws `StorageError` if it is in use, or cannot be locked. */
  constructor(directory: string) {
    const file = join(directory, "lock");
    const pidFile = join(directory, "lock.pid");
    let holder: Database.Database | undefined;
    try {
      mkdirSync(directory, { recursive: true, mode: PRIVATE_DIRECTORY });
      // SQLite would only say that it cannot open the file, and not why.
      accessSync(directory, constants.W_OK);
      holder = hold(file);
      createPrivateFile(pidFile);
      writeFileSync(pidFile, `${process.pid}\n`);
    } catch (error) {
      holder?.close();
      if (error instanceof Database.SqliteError && refusesLocks(directory))
        throw noLocksIn(directory);
      if (error instanceof Database.SqliteError && error.code === "SQLITE_BUSY") {
        throw new StorageError("io", inUse(directory, pidFile), { cause: error });
      }
      throw storageErrorOf(error, directory);
    }
    this.#holder = holder;
    this.#files = [pidFile, file];
  }

  /** Can be called more than once. */
  release(): void {
    if (!this.#holder.open) return;
    for (const file of this.#files) rmSync(file, { force: true });
    this.#holder.close();
  }
}

/**
 * Locks the file that has this name. If its holder removes and releases the file just after it was opened here, it can
 * be locked as well, but then it keeps nobody out. So the name must stand for the same file before and after.
 */
function hold(file: string): Database.Database {
  for (let attempt = 1; ; attempt++) {
    createPrivateFile(file);
    const before = inodeOf(file);
    const holder = openDatabase(file);
    try {
      holder.pragma("journal_mode = MEMORY");
      holder.exec("BEGIN EXCLUSIVE");
      if (before !== undefined && before === inodeOf(file)) return holder;
      if (attempt >= ATTEMPTS) throw new Error(`${file} changes under our hands`);
    } catch (error) {
      holder.close();
      throw error;
    }
    holder.close();
  }
}

/** Looks the file up by its name. Opening and closing it would release every lock that this process has on it. */
function inodeOf(file: string): bigint | undefined {
  return statSync(file, { bigint: true, throwIfNoEntry: false })?.ino;
}

function inUse(directory: string, pidFile: string): string {
  const pid = readPid(pidFile);
  const own = pid === process.pid ? "this process already" : `process ${pid ?? "(unknown)"}`;
  // In a container, each node is process 1.
  const who = pid === 1 ? "a node in another container" : own;
  return `${directory} is in use by ${who}: stop it first, or choose another directory`;
}

function readPid(pidFile: string): number | undefined {
  try {
    return Number.parseInt(readFileSync(pidFile, "latin1"), 10) || undefined;
  } catch {
    return undefined;
  }
}
