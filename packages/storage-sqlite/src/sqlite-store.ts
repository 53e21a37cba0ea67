import { accessSync, closeSync, existsSync, fsyncSync, openSync, statSync } from "node:fs";
import { dirname } from "node:path";
import { assert } from "@coterie/core";
import {
  markAllRecovering,
  type OrderedStore,
  type OrderedTransaction,
  type Space,
  StorageError,
  type StoreStats,
} from "@coterie/shard-engine";
import type Database from "better-sqlite3";
import { BackgroundSync } from "./background-sync.ts";
import { DiskReserve } from "./disk-reserve.ts";
import { FileShrinker } from "./file-shrinker.ts";
import { hasLogAside, keepLogAside, setLogAside } from "./files/damaged-log.ts";
import { APPLICATION_ID, checkOrigin, FORMAT, FORMAT_WITH_LOG } from "./files/file-origin.ts";
import { FRAME_HEADER_BYTES, hasLostCommits, LOG_HEADER_BYTES } from "./files/lost-commits.ts";
import { createPrivateFile } from "./files/private-files.ts";
import { rewriteLog } from "./files/rewrite-log.ts";
import { COMMIT_LOG_SCHEMA } from "./layout/commit-log.ts";
import { DirectLayout, JOURNAL_TABLE } from "./layout/direct-layout.ts";
import { LARGE_VALUES_SCHEMA } from "./layout/large-values.ts";
import { LoggedLayout } from "./layout/logged-layout.ts";
import { REST_PAUSE_MS } from "./layout/mover.ts";
import { SPACES, Tree } from "./layout/tree.ts";
import { openDatabase } from "./open-database.ts";
import { readsAtOnce } from "./prefetch/page-reader.ts";
import { Prefetcher } from "./prefetch/prefetcher.ts";
import { commitErrorOf, damageOf, storageErrorOf } from "./sqlite-error.ts";
import { SqliteTransaction, type TransactionHost } from "./sqlite-transaction.ts";

/**
 * `full`: a commit returns when it is on the disk, and survives a power cut. `normal`: a commit does not wait for the
 * disk. It survives the end of the process, but a power cut or a crash of the system may undo the last commits,
 * although they were acknowledged.
 */
export type Durability = "full" | "normal";

/** How many rows a read will probably need. `to: undefined` says that it goes on after its first range. */
interface ColdSpan {
  readonly rows: number;
  readonly to?: undefined;
}

export interface SqliteStoreOptions {
  /** Default `full`. */
  readonly durability?: Durability;
  /**
   * Memory for pages of this file, in MiB. More saves reads of rows that were not used lately. Default 12, and 64 for a
   * file without a commit log.
   */
  readonly cacheMiB?: number;
  /** The page size of a new file. See PAGE_BYTES. */
  readonly pageBytes?: number;
}

/**
 * A table WITHOUT ROWID keeps a row in one page if the row takes up to a quarter of it. The rest of a larger row gets
 * pages of its own. Measured with 64 random rows per transaction:
 * - With rows of 200 bytes, pages of 4,096 bytes cost a fifth less CPU per row than 8,192, and half of the log.
 * - With rows of 1,100 bytes, the size in most benchmarks, they cost 2.5 times the CPU and 4 times the space, and give
 *   half of the rows/s.
 * - With small rows, pages of 16,384 bytes and more cost 50 % more CPU.
 */
const PAGE_BYTES = 8192;
/**
 * Without a commit log, each put changes a random page. Rare checkpoints then give a quarter more rows/s than SQLite's
 * default of 1,000 pages. The WAL's limit is larger than it normally becomes, so it is overwritten in place.
 */
const DIRECT_TUNING = { cacheMiB: 64, checkpointPages: 16_000, walPagesMax: 32_000 };
/**
 * With a commit log, few pages are written twice in a row, so checkpoints can be short. The overlay gets most of the
 * memory: the size of the cache matters little while the system's own cache holds the file.
 */
const LOGGED_TUNING = { cacheMiB: 12, checkpointPages: 256, walPagesMax: 4_000 };
/** For this long, `close` moves rows out of the commit log. The next start reads the rest. */
const CLOSE_DRAIN_MS = 1_000;
/**
 * The file is not mapped into memory. A read would take 6 µs instead of 10. But if the disk could not return a page, a
 * signal would end the process, while now one reply has an error.
 */
const MMAP_BYTES = 0;
const SQLITE_VERSION_MIN = 3_051_003;
/** An empty table, which is there as long as a power cut can undo the last commits in the log. */
const UNSYNCED = "unsynced";

/**
 * An ordered store in one SQLite file, with a table WITHOUT ROWID for each space and a write-ahead log. It has exactly
 * one connection, which holds the file's lock as long as it is open. (SQLite up to 3.51.2 could corrupt a log that two
 * connections reset.)
 *
 * A new file has the `DirectLayout`, which every release reads. `upgradeLayout` gives it the `LoggedLayout`.
 */
export class SqliteStore implements OrderedStore {
  readonly file: string;
  readonly #shrinker: FileShrinker;
  readonly #durability: Durability;
  readonly #database: Database.Database;
  readonly #options: SqliteStoreOptions;
  readonly #direct: DirectLayout;
  #hasCommitLog: boolean;
  /** Undefined until the commit log is read. */
  #logged: LoggedLayout | undefined;
  readonly #begin: Database.Statement;
  readonly #reusableBytes: Database.Statement;
  readonly #commit: Database.Statement;
  readonly #rollbackStatement: Database.Statement;
  readonly #sums = { commits: 0, failedCommits: 0, writes: 0, commitMs: 0, commitMsMax: 0 };
  readonly #host: TransactionHost = {
    commit: (writes) => this.#commitWrites(writes),
    rollback: () => this.#rollBack(),
    fail: (error) => this.#fail(error),
    layoutOf: (space) =>
      space === "meta" || space === "journal"
        ? this.#direct
        : (this.#readCommitLog() ?? this.#direct),
    beforeRange: (space, span) => {
      if (this.#coldSpan === undefined || space === "meta") return;
      const table = space === "journal" ? JOURNAL_TABLE : SPACES[space].table;
      throw this.#prefetcher!.span({ table, ...span, ...this.#coldSpan }, this.#coldSpan.rows);
    },
    noteRead: (ms, rows, bytes) => this.#prefetcher?.noteRead(ms, rows, bytes),
  };
  #prefetcher: Prefetcher | undefined;
  /** Set during `unlessCold`, until its first transaction ends. */
  #coldSpan: ColdSpan | undefined;
  /** Set while the pages of the mover's next slice are fetched. Resolves when the slice has moved. */
  #moving: Promise<void> | undefined;
  #reserve: DiskReserve | undefined;
  #hasTransaction = false;
  /**
   * Whether a sync of the log has failed. The system may have dropped its pages, so a later sync would mean nothing.
   */
  #isLogDoubtful = false;

  /**
   * Creates the file if it is missing. Throws `StorageError` if it cannot be used.
   *
   * If its log has lost commits, the store is as it was some time ago. So it is marked as recovering, like a restored
   * copy, whoever opens it: SQLite deletes the log when the store is closed, and then nothing else shows the loss.
   */
  static open(file: string, options: SqliteStoreOptions = {}): SqliteStore {
    let database: Database.Database | undefined;
    try {
      accessSync(dirname(file));
      createPrivateFile(file);
      database = openDatabase(file);
      let isNew = checkFile(database, file);
      const { durability = "full" } = options;
      if (secureLog(database, file, durability)) {
        // The log is damaged, and new commits must not overwrite the evidence. So what SQLite can read of it goes into
        // the main file, and the log is put aside.
        const damaged = database;
        setLogAside(file, () => damaged.pragma("wal_checkpoint(PASSIVE)"));
        damaged.close();
        database = openDatabase(file);
        isNew = checkFile(database, file);
      }
      configure(database, options, isNew);
      if (isNew) createTables(database);
      // The files of a release have no tables for later spaces. That release ignores them.
      else for (const { table } of Object.values(SPACES)) createTable(database, table);
      noteDurability(database, durability);
      const store = new SqliteStore(file, database, options);
      if (hasLogAside(file)) {
        markAllRecovering(store);
        emptyLog(database);
        keepLogAside(file);
      }
      return store;
    } catch (error) {
      database?.close();
      throw storageErrorOf(error, file);
    }
  }

  private constructor(file: string, database: Database.Database, options: SqliteStoreOptions) {
    this.file = file;
    this.#durability = options.durability ?? "full";
    this.#options = options;
    this.#database = database;
    this.#shrinker = new FileShrinker(database);
    this.#begin = database.prepare("BEGIN");
    this.#commit = database.prepare("COMMIT");
    this.#reusableBytes = database
      .prepare("SELECT freelist_count * page_size FROM pragma_freelist_count, pragma_page_size")
      .pluck();
    this.#rollbackStatement = database.prepare("ROLLBACK");
    this.#direct = new DirectLayout(database);
    // Either sign is enough, so that damage to one of them cannot hide the log.
    this.#hasCommitLog =
      database.pragma("user_version", { simple: true }) === FORMAT_WITH_LOG ||
      hasTable(database, "commit_log");
    if (this.#hasCommitLog) this.#direct.journal = new Tree(database, JOURNAL_TABLE);
    this.#tune();
  }

  begin(): OrderedTransaction {
    this.catchUp();
    try {
      this.#begin.run();
    } catch (error) {
      throw storageErrorOf(error, this.file);
    }
    this.#hasTransaction = true;
    return new SqliteTransaction(this.#host);
  }

  close(): void {
    this.#reserve?.close();
    if (this.#database.open && !this.#hasTransaction && this.whyFull === undefined) {
      this.#logged?.mover.drain(performance.now() + CLOSE_DRAIN_MS);
    }
    this.#database.close();
    this.#prefetcher?.close();
  }

  /** @internal For a caller that returns to its event loop between transactions, and minds `roomInLog`. */
  allowPrefetching(shards = 1): void {
    const threads = readsAtOnce(shards);
    if (threads === 0) return;
    this.#prefetcher = new Prefetcher(this.#database, threads);
    this.#prefetcher.findRoots();
  }

  /** @internal Whether reads wait for the disk, so that prefetching pays. */
  get isSlow(): boolean {
    return this.#prefetcher?.isOn === true;
  }

  /** @internal Brings the pages of a row into the system's cache. Undefined if the row is in memory. */
  prefetch(space: Space, key: Uint8Array): Promise<unknown> | undefined {
    const recent = this.#logged?.recent(space, key);
    if (recent === undefined) return this.#prefetcher?.row(SPACES[space].table, key);
    return typeof recent === "number" ? this.#prefetcher?.largeValue(recent) : undefined;
  }

  /** @internal Brings the pages for the next call of this method into the system's cache, if the disk is slow. */
  prefetchFor(method: "scrub" | "maintain" | "catchUp"): Promise<unknown> | undefined {
    return this.isSlow ? this.#logged?.prefetchFor(method, this.#prefetcher!) : undefined;
  }

  /**
   * Calls `read`. While the disk is slow, its first read of a range ends it. The result then is a promise for the
   * pages there, after which the caller reads again. So `read` must change nothing before.
   * @internal
   */
  unlessCold<T>(read: () => T, span: ColdSpan): T | Promise<void> {
    this.#coldSpan = this.isSlow ? span : undefined;
    try {
      return read();
    } catch (thrown) {
      if (thrown instanceof Promise) return thrown;
      throw thrown;
    } finally {
      this.#coldSpan = undefined;
    }
  }

  /** @internal Set while writes should wait, because they have got far ahead of the mover. */
  get roomInLog(): Promise<void> | undefined {
    return this.#logged?.mover.isFarBehind ? this.#moving : undefined;
  }

  /** Sets room aside for a full disk. `blockBytes` is the unit in which the file system counts its space. */
  keepReserve(blockBytes: number): void {
    this.#reserve = new DiskReserve(this.#database, blockBytes);
  }

  /** Set while only the reserve is left. The caller should then write only what frees room. `maintain` renews it. */
  get whyFull(): string | undefined {
    return this.#reserve?.whyFull;
  }

  /** Adds empty tables in one small transaction. `maintain` then takes the large values out of the trees. */
  upgradeLayout(): void {
    if (this.#hasCommitLog) return;
    this.#assertFree();
    try {
      this.#database.transaction(() => {
        this.#database.exec(COMMIT_LOG_SCHEMA + LARGE_VALUES_SCHEMA);
        createTable(this.#database, JOURNAL_TABLE);
        this.#database.pragma(`user_version = ${FORMAT_WITH_LOG}`);
      })();
      this.#hasCommitLog = true;
      this.#direct.journal = new Tree(this.#database, JOURNAL_TABLE);
      this.#tune();
      this.#prefetcher?.findRoots();
      this.#readCommitLog();
    } catch (error) {
      throw storageErrorOf(error, this.file);
    }
  }

  get hasJournal(): boolean {
    return this.#direct.journal !== undefined;
  }

  /** Whether `catchUp` has work to do. */
  get isBehind(): boolean {
    return this.#logged?.mover.isBehind === true;
  }

  /** Moves as many rows out of the commit log as the last commits require. `begin` does this, if nobody else has. */
  catchUp(): void {
    this.#assertFree();
    if (this.whyFull !== undefined || !this.isBehind) return;
    if (this.#moving !== undefined) return;
    this.#moving = this.prefetchFor("catchUp")?.then(() => {
      this.#moving = undefined;
      if (!this.#database.open || this.whyFull !== undefined) return;
      this.#logged!.mover.catchUp(1);
      this.catchUp();
    });
    if (this.#moving === undefined) this.#logged!.mover.catchUp();
  }

  /** Does one short step of background work, between transactions. Returns the milliseconds until the next one. */
  maintain(): number {
    this.#assertFree();
    this.#reserve?.look();
    if (this.#reserve?.mayMoveRows === false) return REST_PAUSE_MS;
    return this.#logged?.mover.step() ?? REST_PAUSE_MS;
  }

  scrub(): void {
    this.#assertFree();
    try {
      this.#logged?.scrub();
    } catch (error) {
      throw storageErrorOf(error, this.file);
    }
  }

  /** Empties the commit log, between transactions. This can take seconds. Throws `StorageError`. */
  drainLog(): void {
    this.#assertFree();
    const fault = this.#readCommitLog()?.mover.drain(Number.POSITIVE_INFINITY);
    if (fault !== undefined) throw fault;
  }

  /** Waits until all commits are on the disk. With `full`, each commit has done that already. */
  sync(): void {
    if (this.#durability === "full") return;
    try {
      if (this.#isLogDoubtful) {
        // This writes the pages once more, to another place.
        emptyLog(this.#database);
        this.#isLogDoubtful = false;
        return;
      }
      const log = openSync(`${this.file}-wal`, "r+");
      try {
        fsyncSync(log);
      } finally {
        closeSync(log);
      }
    } catch (error) {
      this.#isLogDoubtful = true;
      // Whatever the reason is: the commits are in the log, and the next start may find them.
      const { kind, message, cause } = storageErrorOf(error, this.file);
      throw new StorageError(kind, message, { cause, inDoubt: true });
    }
  }

  /** Gives some free space back to the file system. Returns after how many milliseconds to call it again. */
  shrink(monotonicMs: number): number {
    this.#assertFree();
    return this.#shrinker.step(monotonicMs);
  }

  stats(): StoreStats {
    const wal = `${this.file}-wal`;
    return {
      fileBytes: statSync(this.file).size,
      reusableBytes: this.#readReusableBytes(),
      walBytes: existsSync(wal) ? statSync(wal).size : 0,
      ...this.#sums,
      ...(this.whyFull !== undefined && { whyFull: this.whyFull }),
    };
  }

  /** 0 if the disk cannot say it. Whoever needs the rows will report the fault. */
  #readReusableBytes(): number {
    try {
      return this.#reusableBytes.get() as number;
    } catch {
      return 0;
    }
  }

  /**
   * Copies the store into a new file, `stepPages` pages at a time. Between two steps the event loop continues and
   * transactions run. The copy includes what they write: it has everything that is committed when the copying ends.
   */
  async backUp(file: string, stepPages: number): Promise<void> {
    createPrivateFile(file);
    const sync = new BackgroundSync(file);
    const progress = (): number => {
      sync.start();
      return stepPages;
    };
    try {
      await this.#database.backup(file, { progress });
      await sync.finish();
    } catch (error) {
      throw storageErrorOf(error, file);
    } finally {
      await sync.close();
    }
  }

  /** Reads the whole file, and checks its pages and its commit log. Throws a `StorageError` of kind `corrupt`. */
  checkPages(): void {
    try {
      const found = this.#database.pragma("integrity_check(1)", { simple: true });
      if (found !== "ok") throw damageOf(this.file, String(found));
      this.#readCommitLog();
    } catch (error) {
      throw storageErrorOf(error, this.file);
    }
  }

  /** The log is read when it is first needed. So `meta` can be rescued from a file whose log is damaged. */
  #readCommitLog(): LoggedLayout | undefined {
    try {
      if (this.#hasCommitLog) this.#logged ??= new LoggedLayout(this.#database, this.#direct.trees);
      return this.#logged;
    } catch (error) {
      throw storageErrorOf(error, this.file);
    }
  }

  #tune(): void {
    const tuning = this.#hasCommitLog ? LOGGED_TUNING : DIRECT_TUNING;
    const { cacheMiB = tuning.cacheMiB, pageBytes = PAGE_BYTES } = this.#options;
    this.#database.pragma(`cache_size = ${-1024 * cacheMiB}`);
    this.#database.pragma(`wal_autocheckpoint = ${tuning.checkpointPages}`);
    this.#database.pragma(`journal_size_limit = ${tuning.walPagesMax * pageBytes}`);
  }

  #assertFree(): void {
    assert(this.#database.open, "a closed store was used");
    assert(!this.#hasTransaction, "a store has one transaction at a time");
  }

  /** Here writes become durable: with `full`, `COMMIT` returns when the log is synced to the disk. */
  #commitWrites(writes: number): void {
    const startedMs = performance.now();
    this.#logged?.beforeCommit();
    try {
      this.#commit.run();
    } catch (error) {
      throw commitErrorOf(error, this.file);
    }
    const tookMs = performance.now() - startedMs;
    this.#hasTransaction = false;
    this.#logged?.afterTransaction(true);
    this.#sums.commits++;
    this.#sums.writes += writes;
    this.#sums.commitMs += tookMs;
    if (tookMs > this.#sums.commitMsMax) this.#sums.commitMsMax = tookMs;
  }

  #rollBack(): void {
    this.#coldSpan = undefined;
    this.#logged?.afterTransaction(false);
    this.#rollbackStatement.run();
    this.#hasTransaction = false;
  }

  #fail(error: unknown): never {
    this.#coldSpan = undefined;
    this.#hasTransaction = false;
    this.#logged?.afterTransaction(false);
    this.#sums.failedCommits++;
    // After some errors SQLite has rolled back already, after others not.
    if (this.#database.inTransaction) this.#rollbackStatement.run();
    throw storageErrorOf(error, this.file);
  }
}

/** Checks under the lock whose file this is, and changes nothing. True if the file is new. */
function checkFile(database: Database.Database, file: string): boolean {
  checkSqliteVersion(database);
  database.pragma("locking_mode = EXCLUSIVE");
  const number = (pragma: string): number => database.pragma(pragma, { simple: true }) as number;
  const origin = {
    applicationId: number("application_id"),
    format: number("user_version"),
    tables: database.prepare("SELECT count(*) FROM sqlite_schema").pluck().get() as number,
  };
  checkOrigin(file, origin);
  return origin.applicationId === 0;
}

/**
 * True if the log has lost commits that were on the disk. Otherwise this makes sure that what an earlier process left
 * in the log is on the disk before anything is written after it.
 */
function secureLog(database: Database.Database, file: string, durability: Durability): boolean {
  const pageBytes = database.pragma("page_size", { simple: true }) as number;
  const [checkpoint] = database.pragma("wal_checkpoint(NOOP)") as [{ log: number }];
  const frames = Math.max(0, checkpoint.log);
  // Files of earlier releases do not say that their commits did not wait for the disk, but the option rarely changes.
  const wasSynced = durability === "full" && !hasTable(database, UNSYNCED);
  // This comes before anything that can fail: SQLite deletes the log when a start is refused.
  if (wasSynced && hasLostCommits(`${file}-wal`, frames, pageBytes)) return true;
  const bytes = LOG_HEADER_BYTES + frames * (FRAME_HEADER_BYTES + pageBytes);
  if (frames > 0) rewriteLog(`${file}-wal`, bytes);
  return false;
}

/** Writes everything to the main file, so that the next start finds nothing in the log. */
function emptyLog(database: Database.Database): void {
  database.pragma("wal_checkpoint(TRUNCATE)");
}

/** Tells the next start whether holes in the log can come from a power cut. */
function noteDurability(database: Database.Database, durability: Durability): void {
  if (hasTable(database, UNSYNCED) === (durability === "normal")) return;
  if (durability === "full") {
    emptyLog(database);
    database.exec(`DROP TABLE ${UNSYNCED}`);
    return;
  }
  database.pragma("synchronous = FULL");
  createTable(database, UNSYNCED);
  database.pragma("synchronous = NORMAL");
}

function hasTable(database: Database.Database, table: string): boolean {
  return database.prepare("SELECT 1 FROM sqlite_schema WHERE name = ?").get(table) !== undefined;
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

function configure(database: Database.Database, options: SqliteStoreOptions, isNew: boolean): void {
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

function createTable(database: Database.Database, table: string): void {
  database.exec(
    `CREATE TABLE IF NOT EXISTS ${table} (key BLOB PRIMARY KEY, value BLOB NOT NULL) WITHOUT ROWID`,
  );
}

function createTables(database: Database.Database): void {
  database.transaction(() => {
    for (const { table } of Object.values(SPACES)) createTable(database, table);
    database.pragma(`application_id = ${APPLICATION_ID}`);
    database.pragma(`user_version = ${FORMAT}`);
  })();
}
