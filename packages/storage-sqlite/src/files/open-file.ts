import { accessSync, closeSync, fsyncSync, openSync, readSync, rmSync } from "node:fs";
import { dirname } from "node:path";
import { StorageError } from "@coterie/shard-engine";
import type Database from "better-sqlite3";
import { FIRST_SPACES, SPACES } from "../layout/tree.ts";
import { openDatabase } from "../open-database.ts";
import { commitErrorOf, damageOf, needsWriter, storageErrorOf } from "../sqlite-error.ts";
import { CommitCounter, FRAME_HEADER_BYTES, LOG_HEADER_BYTES } from "./commit-counter.ts";
import { keepLogAside, setLogAside } from "./damaged-log.ts";
import type { Durability } from "./durability.ts";
import { APPLICATION_ID, checkOrigin, FORMAT } from "./file-origin.ts";
import { LastCommitFile } from "./last-commit-file.ts";
import { openToRead } from "./open-to-read.ts";
import { createPrivateFile } from "./private-files.ts";
import { rewriteLog } from "./rewrite-log.ts";
import { absenceOf, hasLog, logOf, targetOf } from "./shard-files.ts";

interface FileOptions {
  readonly durability?: Durability;
  readonly pageBytes?: number;
  /** The file, its log and its last-commit file keep their bytes. Default false. */
  readonly isReadOnly?: boolean;
}

/**
 * A table WITHOUT ROWID keeps a row in one page if the row takes up to a quarter of it. The rest of a larger row gets
 * pages of its own. Measured with 64 random rows per transaction:
 * - With rows of 200 bytes, pages of 4,096 bytes cost a fifth less CPU per row than 8,192, and half of the log.
 * - With rows of 1,100 bytes, the size in most benchmarks, they cost 2.5 times the CPU and 4 times the space, and give
 *   half of the rows/s.
 * - With small rows, pages of 16,384 bytes and more cost 50 % more CPU.
 */
export const PAGE_BYTES = 8192;
/**
 * The file is not mapped into memory. A read would take 6 µs instead of 10. But if the disk could not return a page, a
 * signal would end the process, while now one reply has an error.
 */
const MMAP_BYTES = 0;
const SQLITE_VERSION_MIN = 3_051_003;
/** The byte of the header with the version of SQLite's format that a writer must know, and its highest value. */
const WRITE_VERSION = { at: 18, max: 2 };

/**
 * The one connection to a shard's SQLite file, which holds the file's lock. All commits that change data pass through
 * here, get a number, and are noted in the last-commit file when they are on the disk. So the next start knows whether
 * the file has them.
 */
export class OpenFile {
  readonly #name: string;
  readonly #durability: Durability;
  readonly #lastCommitFile: LastCommitFile;
  readonly database: Database.Database;
  /** Whether the file lacked commits that were on the disk, when it was opened. */
  readonly hasLostCommits: boolean;
  readonly #counter: CommitCounter;
  readonly #tidy: (() => void) | undefined;
  readonly #begin: Database.Statement;
  readonly #commit: Database.Statement;
  readonly #rollback: Database.Statement;
  /** The main file, to read it beside SQLite. It stays open, because closing it would release the lock. */
  #main: number | undefined;
  /** A sync of the log has failed. The system may have dropped its pages, so a later sync would mean nothing. */
  #isLogDoubtful = false;

  /**
   * Creates the file if it is missing, and throws if it cannot be used. If it has lost commits, its log is set aside:
   * see `hasLogAside`.
   */
  constructor(name: string, options: FileOptions) {
    this.#name = name;
    this.#durability = options.durability ?? "full";
    accessSync(dirname(name));
    this.#lastCommitFile = new LastCommitFile(name);
    if (options.isReadOnly) {
      ({ database: this.database, tidy: this.#tidy } = openToRead(name));
    } else {
      // A connection that may write cannot be closed without writing the log into the file, whether it fits or not.
      if (hasLog(name) && absenceOf(name) === undefined) checkWithLog(name);
      createPrivateFile(name);
      this.database = openDatabase(name);
    }
    try {
      const isNew = this.#lock();
      this.#counter = new CommitCounter(this.database);
      this.hasLostCommits = !isNew && this.#checkCommits();
      if (options.isReadOnly) {
        this.database.pragma("temp_store = MEMORY");
      } else {
        if (this.hasLostCommits) {
          // New commits must not overwrite the evidence. So what SQLite can read of the log goes into the main file.
          setLogAside(name, () => this.database.pragma("wal_checkpoint(PASSIVE)"));
          this.database.close();
          this.database = openDatabase(name);
          this.#lock();
          this.#counter = new CommitCounter(this.database);
        }
        // Earlier releases kept the index of the log in this file.
        rmSync(`${targetOf(name)}-shm`, { force: true });
        configure(this.database, options, isNew);
      }
      if (isNew) createTables(this.database);
      // The files of release 0.1.0 have no table for linearizable keys. That release ignores it.
      const isOfFirstFormat = this.database.pragma("user_version", { simple: true }) === FORMAT;
      if (isOfFirstFormat && this.#counter.last.number === 0) {
        createTable(this.database, SPACES.linearizableKeys.table);
      }
      this.#begin = this.database.prepare("BEGIN");
      this.#commit = this.database.prepare("COMMIT");
      this.#rollback = this.database.prepare("ROLLBACK");
    } catch (error) {
      this.#release();
      throw error;
    }
  }

  /** Whether the file was closed in order, so that it needs no log. */
  get wasClosed(): boolean {
    return this.#counter.last.state === "closed";
  }

  begin(): void {
    this.#begin.run();
  }

  /** With `full`, this returns when the log is synced to the disk. If it throws, call `rollBack`. */
  commit(isLast = false): void {
    const before = this.#counter.last;
    this.#lastCommitFile.ensure(before.number);
    this.#counter.stage(isLast ? "closed" : "open");
    try {
      this.#commit.run();
    } catch (error) {
      throw commitErrorOf(error, this.#name);
    }
    this.#counter.afterCommit();
    if (this.#durability === "full") this.#lastCommitFile.note(this.#counter.last.number);
    // A copy of the main file alone must show that it needs its log.
    if (before.state !== "open")
      this.#unlessDiskFails(() => this.database.pragma("wal_checkpoint(PASSIVE)"));
  }

  /** Ends the transaction without a change. After some errors, SQLite has done that already. */
  rollBack(): void {
    if (this.database.inTransaction) this.#rollback.run();
  }

  /** Commits what `work` writes, or nothing. */
  inTransaction(work: () => void, isLast = false): void {
    try {
      this.begin();
      work();
      this.commit(isLast);
    } catch (error) {
      this.rollBack();
      throw error;
    }
  }

  /** Waits until all commits are on the disk. With `full`, each commit has done that already. */
  sync(): void {
    if (this.#durability === "full") return;
    try {
      // A checkpoint writes the pages once more, to another place.
      if (this.#isLogDoubtful) this.emptyLog();
      else syncFile(logOf(this.#name));
      this.#isLogDoubtful = false;
    } catch (error) {
      this.#isLogDoubtful = true;
      // Whatever the reason is: the commits are in the log, and the next start may find them.
      const { kind, message, cause } = storageErrorOf(error, this.#name);
      throw new StorageError(kind, message, { cause, inDoubt: true });
    }
    this.#lastCommitFile.note(this.#counter.last.number);
  }

  /** Writes everything to the main file, so that the next start finds nothing in the log. */
  emptyLog(): void {
    this.database.pragma("wal_checkpoint(TRUNCATE)");
  }

  /** To be called about once a second. */
  flushLastCommitFile(): void {
    this.#lastCommitFile.flush();
  }

  /** Rolls back an open transaction, and notes in the file that it is complete. */
  close(): void {
    if (!this.database.open) return;
    this.#unlessDiskFails(() => {
      this.rollBack();
      if (this.#counter.last.state !== "open" || this.database.readonly) return;
      this.inTransaction(() => {}, true);
      this.sync();
    });
    this.#release();
  }

  /** Closes the file without a last commit. A connection that may write then writes the log into the file. */
  #release(): void {
    this.database.close();
    this.#tidy?.();
    this.#lastCommitFile.close();
    if (this.#main !== undefined) closeSync(this.#main);
    this.#main = undefined;
  }

  /** Takes the lock and checks whose file this is, and changes nothing. True if the file is new. */
  #lock(): boolean {
    const { database } = this;
    // Before any other statement, so that SQLite keeps the index of its log in memory, and not in a further file.
    if (!database.readonly) database.pragma("locking_mode = EXCLUSIVE");
    checkSqliteVersion(database);
    const number = (pragma: string): number => database.pragma(pragma, { simple: true }) as number;
    const roots = database.prepare("SELECT rootpage FROM sqlite_schema").pluck().all();
    const applicationId = number("application_id");
    try {
      checkOrigin(this.#name, {
        applicationId,
        format: number("user_version"),
        tables: roots.length,
      });
    } catch (error) {
      if (this.#lastCommitFile.isOfKnownFormat)
        throw damageOf(this.#name, "its header has changed");
      throw error;
    }
    this.#main ??= openSync(this.#name, "r");
    const header = Buffer.alloc(WRITE_VERSION.at + 1);
    readSync(this.#main, header, 0, header.length, 0);
    // SQLite would only say that the file may not be written.
    if (header[WRITE_VERSION.at]! > WRITE_VERSION.max)
      throw damageOf(this.#name, "its header has changed");
    if (new Set(roots).size < roots.length) throw damageOf(this.#name, "two tables share a page");
    return applicationId === 0;
  }

  /**
   * Whether the file lacks commits that were on the disk. If not, a connection that may write makes sure that what an
   * earlier process left in the log is on the disk before anything is written after it.
   */
  #checkCommits(): boolean {
    const { database } = this;
    const [checkpoint] = database.pragma("wal_checkpoint(NOOP)") as [{ log: number }];
    const frames = Math.max(0, checkpoint.log);
    const age = this.#counter.ageOfLog(this.#main!, frames);
    if (age === "older" && database.readonly) this.#refuseLeftLog();
    if (age !== "fits" && !database.readonly) {
      // `checkWithLog` could not read the file. Closing it will delete the log, so the finding is stored first.
      this.#lastCommitFile.noteMixed();
      setLogAside(this.#name, () => {});
      keepLogAside(this.#name);
    }
    if (age !== "fits" || this.#lastCommitFile.saysMixed) {
      throw damageOf(this.#name, "the file and its log were from different times");
    }
    if (this.#lastCommitFile.missesCommitsAfter(this.#counter.last)) return true;
    const pageBytes = database.pragma("page_size", { simple: true }) as number;
    const bytes = LOG_HEADER_BYTES + frames * (FRAME_HEADER_BYTES + pageBytes);
    if (frames > 0 && !database.readonly) rewriteLog(logOf(this.#name), bytes);
    return false;
  }

  /** Throws if an old log lies beside a file that is whole without it. That is no damage, and needs no quarantine. */
  #refuseLeftLog(): void {
    const alone = this.#counter.lastIn(this.#main!);
    if (alone === undefined || alone.state === "open" || this.#lastCommitFile.saysMixed) return;
    throw new StorageError(
      "foreign",
      `${logOf(this.#name)} is older than its file, which was closed later and needs no log. It is probably left from an earlier copy, as by rsync without --delete: delete this log, and try again`,
    );
  }

  /** For work whose failure changes no answer. The reads and writes that meet the same fault report it. */
  #unlessDiskFails(work: () => void): void {
    try {
      work();
    } catch (error) {
      // This throws if the error is a bug.
      storageErrorOf(error, this.#name);
    }
  }
}

/** Throws if the file cannot be used with its log. Found in this way, the fault does no further harm. */
function checkWithLog(file: string): void {
  try {
    new OpenFile(file, { isReadOnly: true }).close();
  } catch (error) {
    if (!needsWriter(error)) throw error;
  }
}

/** Notes in a new file, such as a backup, that it is complete without a log and a last-commit file. */
export function markStandalone(file: string): void {
  const database = openDatabase(file);
  try {
    database.pragma("locking_mode = EXCLUSIVE");
    database.transaction(() => new CommitCounter(database).stage("standalone"))();
  } finally {
    database.close();
  }
}

export function hasTable(database: Database.Database, table: string): boolean {
  return database.prepare("SELECT 1 FROM sqlite_schema WHERE name = ?").get(table) !== undefined;
}

function syncFile(file: string): void {
  const descriptor = openSync(file, "r+");
  try {
    fsyncSync(descriptor);
  } finally {
    closeSync(descriptor);
  }
}

function checkSqliteVersion(database: Database.Database): void {
  const version = database.prepare("SELECT sqlite_version()").pluck().get() as string;
  const [major = 0, minor = 0, patch = 0] = version.split(".").map(Number);
  const number = major * 1_000_000 + minor * 1000 + patch;
  if (number >= SQLITE_VERSION_MIN) return;
  throw new StorageError(
    "io",
    `SQLite ${version} can corrupt its log (fixed in 3.51.3): install better-sqlite3 12.11 or later`,
  );
}

function configure(database: Database.Database, options: FileOptions, isNew: boolean): void {
  const pageBytes = options.pageBytes ?? PAGE_BYTES;
  database.pragma(`page_size = ${pageBytes}`);
  // See `FileShrinker`. This can be chosen only before the first page is written.
  if (isNew) database.pragma("auto_vacuum = INCREMENTAL");
  // Zeroes deleted rows in pages that are written anyway. ON would write each freed page too, and still miss copies.
  database.pragma("secure_delete = FAST");
  database.pragma("journal_mode = WAL");
  // The compiled default for a log is NORMAL, so FULL must be set as well.
  database.pragma(`synchronous = ${options.durability === "normal" ? "NORMAL" : "FULL"}`);
  // On macOS a plain fsync leaves data in the drive's cache, from where it reaches the disk in any order. A checkpoint
  // needs the order with `normal` as well, because otherwise a power cut damages the file. On other systems these two
  // change nothing.
  database.pragma("fullfsync = ON");
  database.pragma("checkpoint_fullfsync = ON");
  database.pragma(`mmap_size = ${MMAP_BYTES}`);
}

/** A connection that only reads gets an empty table in memory, in place of a missing one. */
export function createTable(database: Database.Database, table: string): void {
  if (database.readonly && hasTable(database, table)) return;
  database.exec(
    `CREATE ${database.readonly ? "TEMP " : ""}TABLE IF NOT EXISTS ${table} (key BLOB PRIMARY KEY, value BLOB NOT NULL) WITHOUT ROWID`,
  );
}

function createTables(database: Database.Database): void {
  database.transaction(() => {
    for (const space of FIRST_SPACES) createTable(database, SPACES[space].table);
    if (database.readonly) return;
    database.pragma(`application_id = ${APPLICATION_ID}`);
    database.pragma(`user_version = ${FORMAT}`);
  })();
}
