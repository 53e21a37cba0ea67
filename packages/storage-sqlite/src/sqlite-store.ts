import { existsSync, statSync } from "node:fs";
import { assert, LEVEL_OF } from "@coterie/core";
import {
  markAllRecovering,
  type OrderedStore,
  type OrderedTransaction,
  type Space,
  type StoreStats,
} from "@coterie/shard-engine";
import type Database from "better-sqlite3";
import { BackgroundSync } from "./background-sync.ts";
import { DiskReserve } from "./disk-reserve.ts";
import { FileShrinker } from "./file-shrinker.ts";
import { hasLogAside, keepLogAside } from "./files/damaged-log.ts";
import type { Durability } from "./files/durability.ts";
import { FORMAT_WITH_ENTRIES, FORMAT_WITH_LINKS, FORMAT_WITH_LOG } from "./files/file-origin.ts";
import { createTable, hasTable, markStandalone, OpenFile, PAGE_BYTES } from "./files/open-file.ts";
import { createPrivateFile } from "./files/private-files.ts";
import { logOf, sideFiles } from "./files/shard-files.ts";
import { COMMIT_LOG_SCHEMA } from "./layout/commit-log.ts";
import { DirectLayout, JOURNAL_TABLE } from "./layout/direct-layout.ts";
import { LARGE_VALUES_SCHEMA } from "./layout/large-values.ts";
import { addIndexEntries, addLinks, UNLINKED_TABLE } from "./layout/linked-tree.ts";
import { LoggedLayout } from "./layout/logged-layout.ts";
import { REST_PAUSE_MS } from "./layout/mover.ts";
import { SPACES, Tree } from "./layout/tree.ts";
import { readsAtOnce } from "./prefetch/page-reader.ts";
import { Prefetcher } from "./prefetch/prefetcher.ts";
import { damageOf, needsWriter, storageErrorOf } from "./sqlite-error.ts";
import { SqliteTransaction, type TransactionHost } from "./sqlite-transaction.ts";

export type { Durability };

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
 * An ordered store in one SQLite file, with a table WITHOUT ROWID for each space and a write-ahead log. It has exactly
 * one connection, which holds the file's lock as long as it is open. (SQLite up to 3.51.2 could corrupt a log that two
 * connections reset.)
 *
 * A new file has the `DirectLayout`, which every release reads. `upgradeLayout` gives it the `LoggedLayout`, and
 * later links its keys (`LinkedTree`) and adds a table for the entries of indexes.
 */
export class SqliteStore implements OrderedStore {
  readonly file: string;
  readonly #shrinker: FileShrinker;
  readonly #open: OpenFile;
  readonly #database: Database.Database;
  readonly #options: SqliteStoreOptions;
  readonly #direct: DirectLayout;
  #hasCommitLog: boolean;
  /** Undefined until the commit log is read. */
  #logged: LoggedLayout | undefined;
  readonly #reusableBytes: Database.Statement;
  readonly #sums = { commits: 0, failedCommits: 0, writes: 0, commitMs: 0, commitMsMax: 0 };
  readonly #host: TransactionHost = {
    commit: (writes) => this.#commitWrites(writes),
    rollback: () => this.#rollBack(),
    mend: (gap) => this.#direct.mend(gap),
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
  #wasLinking: boolean;

  /**
   * Creates the file if it is missing. Throws `StorageError` if it cannot be used.
   *
   * If the file has lost commits, the store is as it was some time ago. So it is marked as recovering, like a restored
   * copy, whoever opens it: after the next commit, nothing else shows the loss.
   */
  static open(file: string, options: SqliteStoreOptions = {}): SqliteStore {
    let open: OpenFile | undefined;
    try {
      open = new OpenFile(file, options);
      const store = new SqliteStore(file, open, options);
      if (hasLogAside(file)) {
        markAllRecovering(store);
        open.emptyLog();
        keepLogAside(file);
      }
      return store;
    } catch (error) {
      open?.close();
      throw storageErrorOf(error, file);
    }
  }

  /**
   * Calls `read` with the store in an existing file. The file, its log and its last-commit file keep their bytes. Only
   * if SQLite cannot read the log in this way, as on a full disk, the store is opened as usual. Throws `StorageError`.
   * @internal
   */
  static inspect<T>(file: string, read: (store: SqliteStore) => T): T {
    let open: OpenFile | undefined;
    let store: SqliteStore;
    try {
      open = new OpenFile(file, { isReadOnly: true });
      store = new SqliteStore(file, open, {});
    } catch (error) {
      open?.close();
      if (!needsWriter(error) || sideFiles(file).length === 0) throw storageErrorOf(error, file);
      store = SqliteStore.open(file);
    }
    try {
      return read(store);
    } finally {
      store.close();
    }
  }

  private constructor(file: string, open: OpenFile, options: SqliteStoreOptions) {
    const { database } = open;
    this.file = file;
    this.#open = open;
    this.#options = options;
    this.#database = database;
    this.#shrinker = new FileShrinker(database);
    this.#reusableBytes = database
      .prepare("SELECT freelist_count * page_size FROM pragma_freelist_count, pragma_page_size")
      .pluck();
    this.#direct = new DirectLayout(database);
    // Either sign is enough, so that damage to one of them cannot hide the log or the links.
    const format = database.pragma("user_version", { simple: true }) as number;
    this.#hasCommitLog = format >= FORMAT_WITH_LOG || hasTable(database, "commit_log");
    if (this.#hasCommitLog) this.#direct.journal = new Tree(database, JOURNAL_TABLE);
    if (format >= FORMAT_WITH_LINKS || hasTable(database, UNLINKED_TABLE)) this.#direct.useLinks();
    if (format >= FORMAT_WITH_ENTRIES || hasTable(database, SPACES.indexEntries.table))
      this.#direct.useIndexEntries();
    this.#wasLinking = this.#direct.isLinked && Object.keys(this.#readUnlinked()).length > 0;
    this.#tune();
  }

  begin(): OrderedTransaction {
    this.catchUp();
    try {
      this.#open.begin();
    } catch (error) {
      throw storageErrorOf(error, this.file);
    }
    this.#hasTransaction = true;
    return new SqliteTransaction(this.#host);
  }

  close(): void {
    this.#reserve?.close();
    const mayWrite = this.#database.open && !this.#database.readonly;
    if (mayWrite && !this.#hasTransaction && this.whyFull === undefined) {
      this.#logged?.mover.drain(performance.now() + CLOSE_DRAIN_MS);
    }
    this.#open.close();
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

  /** Changes the tables in one small transaction for each format. `maintain` then converts the rows. */
  upgradeLayout(featureLevel = 0): void {
    const needsLinks = featureLevel >= LEVEL_OF.linkedKeys && !this.#direct.isLinked;
    const needsEntries = featureLevel >= LEVEL_OF.indexes && !this.hasIndexEntries;
    if (this.#hasCommitLog && !needsLinks && !needsEntries) return;
    this.#assertFree();
    try {
      const rows = this.#direct.trees[SPACES.rows.id]!;
      const isNew = !this.#hasCommitLog && rows.lengths(new Uint8Array(0), 1).length === 0;
      if (!this.#hasCommitLog) this.#addCommitLog();
      if (needsLinks) this.#addLinks();
      if (needsLinks) this.#wasLinking = !isNew;
      if (needsEntries) this.#addIndexEntries();
    } catch (error) {
      throw storageErrorOf(error, this.file);
    }
  }

  #addCommitLog(): void {
    this.#open.inTransaction(() => {
      this.#database.exec(COMMIT_LOG_SCHEMA + LARGE_VALUES_SCHEMA);
      createTable(this.#database, JOURNAL_TABLE);
      this.#database.pragma(`user_version = ${FORMAT_WITH_LOG}`);
    });
    this.#hasCommitLog = true;
    this.#direct.journal = new Tree(this.#database, JOURNAL_TABLE);
    this.#tune();
    this.#prefetcher?.findRoots();
    this.#readCommitLog();
  }

  #addLinks(): void {
    this.#open.inTransaction(() => {
      addLinks(this.#database);
      this.#database.pragma(`user_version = ${FORMAT_WITH_LINKS}`);
    });
    this.#direct.useLinks();
    this.#logged?.mover.convertAgain();
  }

  #addIndexEntries(): void {
    this.#open.inTransaction(() => {
      addIndexEntries(this.#database);
      this.#database.pragma(`user_version = ${FORMAT_WITH_ENTRIES}`);
    });
    this.#direct.useIndexEntries();
    this.#prefetcher?.findRoots();
  }

  get hasIndexEntries(): boolean {
    return this.#direct.trees[SPACES.indexEntries.id] !== undefined;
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
    if (this.whyFull !== undefined || !this.isBehind || this.#database.readonly) return;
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
    this.#open.flushLastCommitFile();
    this.#reserve?.look();
    if (this.#reserve?.mayMoveRows === false) return REST_PAUSE_MS;
    return this.#logged?.mover.step() ?? REST_PAUSE_MS;
  }

  scrub(isThorough = false): void {
    this.#assertFree();
    try {
      // SQLite's cache would hide what has happened to the file since.
      if (isThorough) this.#database.pragma("shrink_memory");
      this.#logged?.scrub(isThorough);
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
    this.#open.sync();
  }

  /** Gives some free space back to the file system. Returns after how many milliseconds to call it again. */
  shrink(monotonicMs: number): number {
    this.#assertFree();
    return this.#shrinker.step(monotonicMs);
  }

  stats(): StoreStats {
    const wal = logOf(this.file);
    return {
      fileBytes: statSync(this.file).size,
      reusableBytes: this.#readReusableBytes(),
      walBytes: existsSync(wal) ? statSync(wal).size : 0,
      ...this.#sums,
      unlinked: this.#readUnlinked(),
      wasLinking: this.#wasLinking,
      ...(this.whyFull !== undefined && { whyFull: this.whyFull }),
    };
  }

  /** If the disk cannot say it, no key counts as linked. */
  #readUnlinked(): Partial<Record<Space, number>> {
    try {
      return this.#direct.unlinked;
    } catch {
      return { rows: 1, linearizableKeys: 1, hints: 1 };
    }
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
      markStandalone(file);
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

  /** @internal What the file said of its commits when it was opened. */
  get commits(): Pick<OpenFile, "hasLostCommits" | "wasClosed"> {
    return this.#open;
  }

  /** The log is read when it is first needed. So `meta` can be rescued from a file whose log is damaged. */
  #readCommitLog(): LoggedLayout | undefined {
    try {
      if (this.#hasCommitLog) this.#logged ??= new LoggedLayout(this.#open, this.#direct.trees);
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
    if (writes > 0) this.#open.commit();
    else this.#open.rollBack();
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
    this.#hasTransaction = false;
    this.#logged?.afterTransaction(false);
    this.#direct.afterRollback();
    this.#open.rollBack();
  }

  #fail(error: unknown): never {
    this.#sums.failedCommits++;
    this.#rollBack();
    throw storageErrorOf(error, this.file);
  }
}

/** Opens the store of a file for the time of `work`. */
export function withStore<T>(file: string, work: (store: SqliteStore) => T): T {
  const store = SqliteStore.open(file);
  try {
    return work(store);
  } finally {
    store.close();
  }
}
