import { statSync } from "node:fs";
import type Database from "better-sqlite3";
import { logOf } from "./files/shard-files.ts";
import { storageErrorOf } from "./sqlite-error.ts";

const LOOK_PAUSE_MS = 1_000;
const FAILED_PAUSE_MS = 60_000;
/** How often it is decided whether to shrink. */
const PERIOD_MS = 5_000;
/** Free pages stay if new rows will need them within this many periods, at the rate of the last one. */
const RESERVE_PERIODS = 12;
/** While a period frees more than this share of the file, shrinking waits: it would move rows that are about to go. */
const FALLING_SHARE = 0.002;
/** Less free space than this stays in the file, for later rows. */
const FREE_SHARE_MIN = 0.1;
const FREE_PAGES_MIN = 128;
/** A step may move as many pages as it returns, and writes wait meanwhile. Its size adapts to take about this long. */
const STEP_MS = 2;
const STEP_PAGES = { min: 8, max: 256 };
/** The pause after a step is this many times as long as the step. Idle: no row has changed for a second. */
const PAUSE_FACTOR = { busy: 9, idle: 1 };
/** Only a checkpoint cuts the file. One follows after this many pages, because a long cut blocks the thread. */
const CUT_PAGES = 2_048;
/** Commits are faster in a WAL that need not grow. So it is kept unless a period has fewer changes than this. */
const QUIET_CHANGES = 50;
const QUIET_WAL_BYTES = 1 << 20;
/** The WAL holds old copies of pages, with values that are deleted by now. */
const WAL_LIFE_MS = 3_600_000;

/** The answer to `PRAGMA auto_vacuum` in a file that can return pages. */
const INCREMENTAL = 2;

/**
 * Gives the free space of an open SQLite file and its write-ahead log (WAL) back to the file system, in short steps.
 * No step changes a row, so it does not matter whether a failed one is found after a restart.
 *
 * Files of release 0.2.0 and before lack the map of pages that SQLite needs to move one. Only their WAL shrinks, until
 * `compact` has rewritten them.
 */
export class FileShrinker {
  readonly #database: Database.Database;
  #periodEndMs: number | undefined;
  #walEndMs: number | undefined;
  /** At the last look. */
  #usedPages = Number.POSITIVE_INFINITY;
  /** By how much the used pages have grown in this period. */
  #takenPages = 0;
  /** At the end of the last period. */
  #usedBefore = 0;
  #changesBefore = 0;
  #busyUntilMs = 0;
  #pagesToReturn = 0;
  #uncutPages = 0;
  #stepPages = STEP_PAGES.min;

  constructor(database: Database.Database) {
    this.#database = database;
  }

  /** To be called between transactions. Returns after how many milliseconds it should be called again. */
  step(monotonicMs: number): number {
    try {
      return this.#pagesToReturn > 0 ? this.#returnPages(monotonicMs) : this.#look(monotonicMs);
    } catch (error) {
      // This throws if the error is a bug. A fault of the disk is reported by the reads and writes that meet it.
      storageErrorOf(error, this.#database.name);
      if (this.#database.inTransaction) this.#database.exec("ROLLBACK");
      this.#pagesToReturn = 0;
      return FAILED_PAUSE_MS;
    }
  }

  #look(monotonicMs: number): number {
    const free = this.#number("PRAGMA freelist_count");
    const all = this.#number("PRAGMA page_count");
    this.#takenPages += Math.max(0, all - free - this.#usedPages);
    this.#usedPages = all - free;
    this.#periodEndMs ??= monotonicMs + PERIOD_MS;
    if (monotonicMs < this.#periodEndMs) return LOOK_PAUSE_MS;
    this.#periodEndMs = monotonicMs + PERIOD_MS;
    const unused = free - RESERVE_PERIODS * this.#takenPages;
    this.#takenPages = 0;
    const enough = Math.max(FREE_PAGES_MIN, FREE_SHARE_MIN * all);
    const isFalling = this.#usedBefore - this.#usedPages > FALLING_SHARE * all;
    this.#usedBefore = this.#usedPages;
    if (!isFalling && unused >= enough && this.#number("PRAGMA auto_vacuum") === INCREMENTAL) {
      // On a full disk, the steps have only the room that the WAL takes already.
      this.#database.pragma("wal_checkpoint(RESTART)");
      this.#pagesToReturn = unused;
      this.#usedPages = Number.POSITIVE_INFINITY;
    } else this.#emptyWalIfDue(monotonicMs);
    return LOOK_PAUSE_MS;
  }

  #returnPages(monotonicMs: number): number {
    const beganMs = performance.now();
    const pages = Math.min(this.#stepPages, this.#pagesToReturn);
    this.#database.exec(`BEGIN; PRAGMA incremental_vacuum(${pages})`);
    // Without the commit: a smaller step would wait for the disk just as long.
    const next = performance.now() - beganMs < STEP_MS ? 2 * pages : pages >> 1;
    this.#database.exec("COMMIT");
    this.#stepPages = Math.max(STEP_PAGES.min, Math.min(STEP_PAGES.max, next));
    this.#pagesToReturn = Math.min(
      this.#pagesToReturn - pages,
      this.#number("PRAGMA freelist_count"),
    );
    this.#uncutPages += pages;
    if (this.#pagesToReturn === 0 || this.#uncutPages >= CUT_PAGES) {
      this.#database.pragma(
        `wal_checkpoint(${this.#pagesToReturn === 0 ? "TRUNCATE" : "RESTART"})`,
      );
      this.#uncutPages = 0;
      this.#periodEndMs = undefined;
    }
    if (this.#newChanges() > 0) this.#busyUntilMs = monotonicMs + LOOK_PAUSE_MS;
    const factor = monotonicMs < this.#busyUntilMs ? PAUSE_FACTOR.busy : PAUSE_FACTOR.idle;
    return Math.min(LOOK_PAUSE_MS, factor * (performance.now() - beganMs));
  }

  #emptyWalIfDue(monotonicMs: number): void {
    const isQuiet = this.#newChanges() < QUIET_CHANGES;
    this.#walEndMs ??= monotonicMs + WAL_LIFE_MS;
    const isWasted = isQuiet && statSync(logOf(this.#database.name)).size > QUIET_WAL_BYTES;
    if (!isWasted && monotonicMs < this.#walEndMs) return;
    this.#database.pragma("wal_checkpoint(TRUNCATE)");
    this.#walEndMs = undefined;
  }

  /** The number of rows that were written or deleted since the last call. */
  #newChanges(): number {
    const before = this.#changesBefore;
    this.#changesBefore = this.#number("SELECT total_changes()");
    return this.#changesBefore - before;
  }

  #number(query: string): number {
    return this.#database.prepare(query).pluck().get() as number;
  }
}
