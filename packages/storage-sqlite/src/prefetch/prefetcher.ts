import { statSync } from "node:fs";
import type Database from "better-sqlite3";
import { PageReader } from "./page-reader.ts";
import { type TreeKey, TreePage } from "./tree-page.ts";

/** Prefetching a row costs about 0.2 ms of CPU, so it pays only if reads take clearly longer. */
const SLOW = { ms: 0.4, msPerRow: 0.01, msPerByte: 2e-6 };
/**
 * Prefetching begins when reads have lost this much time. Each counts little, since its thread may have been preempted.
 */
const LOST_MS = { toBegin: 8, ofOneRead: 0.35 };
/**
 * From then on SQLite's reads are quick, so single pages are timed instead. Prefetching goes on while the slow ones are
 * in the lead. The longer the lead is, the fewer are timed.
 */
const LEAD = { atFirst: 3, max: 10, pauseMsForEach: 25 };
/** A smaller file soon is in SQLite's own cache. */
const FILE_BYTES_MIN = 16 << 20;
/** SQLite's own limit. It ends a walk through outdated or damaged pages. */
const DEPTH_MAX = 20;
/** No answer of a shard has much more than these pages. */
const SPAN_PAGES_MAX = 192;
const LARGE_VALUES_AT_ONCE = 16;
const CHAIN_PAGES_AT_ONCE = 16;

/** Neighbouring rows of a table. */
export interface Span {
  readonly table: string;
  readonly from: TreeKey;
  readonly to?: TreeKey | undefined;
  readonly isDescending?: boolean;
}

interface Step {
  readonly page: TreePage;
  readonly cell: number;
}

/**
 * Brings the pages that SQLite will need into the system's cache, many at once. SQLite reads one page at a time, and
 * its thread does nothing else meanwhile.
 *
 * It walks the trees in the main file by itself. A second connection would need a thread with its own heap, could hold
 * up checkpoints, and would end the exclusive lock. The main file lacks the pages in the WAL, but those are cached.
 *
 * Invariant: no answer depends on it. Its promises never reject, and SQLite reads whatever it has missed.
 */
export class Prefetcher {
  readonly #database: Database.Database;
  readonly #pages: PageReader;
  #roots = new Map<string, number>();
  #lostMs = 0;
  #lead = 0;

  /** `threads` is how many reads it may have in the thread pool, at least 1. */
  constructor(database: Database.Database, threads: number) {
    this.#database = database;
    const pageBytes = database.pragma("page_size", { simple: true }) as number;
    this.#pages = new PageReader(database.name, pageBytes, threads, (ms) => {
      if (this.isOn) this.#lead = Math.min(this.#lead + (ms > SLOW.ms ? 1 : -1), LEAD.max);
      return (1 + this.#lead) * LEAD.pauseMsForEach;
    });
  }

  /** Whether reads are slow. Otherwise prefetching would only cost CPU. */
  get isOn(): boolean {
    return this.#lead > 0;
  }

  /** Call this after SQLite has read rows. */
  noteRead(ms: number, rows: number, bytes: number): void {
    const lostMs = ms - (SLOW.ms + rows * SLOW.msPerRow + bytes * SLOW.msPerByte);
    this.#lostMs = Math.max(0, this.#lostMs + Math.min(lostMs, LOST_MS.ofOneRead));
    if (this.#lostMs < LOST_MS.toBegin) return;
    this.#lostMs = 0;
    const fileBytes = statSync(this.#database.name, { throwIfNoEntry: false })?.size ?? 0;
    if (fileBytes >= FILE_BYTES_MIN) this.#lead ||= LEAD.atFirst;
  }

  /** Call this when tables were created. */
  findRoots(): void {
    const tables = this.#database.prepare("SELECT name, rootpage FROM sqlite_schema").raw();
    this.#roots = new Map(tables.all() as [string, number][]);
  }

  /** Fetches a row of a `Tree` with its large value. `newBytes` is the size of a row that is about to be put there. */
  async row(table: string, key: Uint8Array, newBytes = 0): Promise<void> {
    try {
      const path = await this.#path(table, key);
      // A table WITHOUT ROWID has rows in its inner pages too.
      const row = path.findLast(({ page, cell }) => page.isRowOf(cell, key));
      if (row !== undefined) {
        const id = row.page.largeId(row.cell);
        if (id !== undefined) await this.largeValue(id);
      } else if (newBytes > path.at(-1)!.page.freeBytes && path.length > 1) {
        // SQLite spreads the rows of a full page over it and two neighbours.
        const parent = path.at(-2)!;
        const first = Math.max(0, Math.min(parent.cell - 1, parent.page.cells - 2));
        await this.#all(numbers(first, 3).map((each) => parent.page.child(each)));
      }
    } catch {
      // SQLite meets the same fault, if it is one, and reports it.
    }
  }

  /** Resolves to the number of its pages. */
  async largeValue(id: number): Promise<number> {
    try {
      const { page, cell } = (await this.#path("large_values", id)).at(-1)!;
      if (!page.isRowOf(cell, id)) return 1;
      const { first, pages } = page.overflow(cell);
      for (let next = first, left = Math.min(pages, SPAN_PAGES_MAX); left > 0;) {
        // Each page names the next one. That is usually its neighbour, so those are read at the same time.
        const guessed = numbers(next, Math.min(left, CHAIN_PAGES_AT_ONCE));
        const read = await this.#all(guessed);
        for (; left > 0 && guessed.includes(next); left--) {
          next = read[guessed.indexOf(next)]!.bytes.readUInt32BE(0);
        }
      }
      return 1 + pages;
    } catch {
      return 1;
    }
  }

  /** Fetches about the first `rows` rows of a span, with all pages of one level of the tree at once. */
  async span({ table, from, to, isDescending }: Span, rows: number): Promise<void> {
    /** The cells of an inner page include the position after the last one. */
    const within = (page: TreePage): Step[] => {
      const first = page.find(from);
      const end = (to === undefined ? page.cells : page.find(to)) + (page.isLeaf ? 0 : 1);
      const steps = numbers(first, end - first).map((cell) => ({ page, cell }));
      return isDescending ? steps.reverse() : steps;
    };
    try {
      const path = await this.#path(table, isDescending ? (to ?? from) : from);
      let steps = within(path[0]!.page);
      for (let level = 1; level < path.length; level++) {
        // The pages on the path show how many rows there are below each page of this level.
        const rowsBelow = path.slice(level).reduce((all, { page }) => all * page.cells, 1);
        const needed = steps.slice(0, Math.min(SPAN_PAGES_MAX, 1 + Math.ceil(rows / rowsBelow)));
        steps = (await this.#all(needed.map(({ page, cell }) => page.child(cell)))).flatMap(within);
      }
      if (typeof from === "number") return;
      const ids = steps.slice(0, rows).flatMap(({ page, cell }) => page.largeId(cell) ?? []);
      for (let pages = 0; pages < SPAN_PAGES_MAX && ids.length > 0;) {
        const next = ids.splice(0, pages === 0 ? 1 : LARGE_VALUES_AT_ONCE);
        for (const each of await Promise.all(next.map((id) => this.largeValue(id)))) pages += each;
      }
    } catch {
      // As in `row`.
    }
  }

  /** Call this after the database was closed. */
  close(): void {
    this.#pages.close();
  }

  /** The pages from the root to a leaf. SQLite goes that far even if an inner page has the row. */
  async #path(table: string, key: TreeKey): Promise<Step[]> {
    const monotonicMs = performance.now();
    const path: Step[] = [];
    for (let number = this.#roots.get(table)!; path.length < DEPTH_MAX;) {
      const found = this.#pages.get(number, monotonicMs);
      const page = found instanceof TreePage ? found : await found;
      const cell = page.find(key);
      path.push({ page, cell });
      if (page.isLeaf) return path;
      number = page.child(cell);
    }
    throw new Error("no tree is this deep");
  }

  #all(pages: readonly number[]): Promise<TreePage[]> {
    const monotonicMs = performance.now();
    return Promise.all(pages.map((number) => this.#pages.get(number, monotonicMs)));
  }
}

function numbers(first: number, length: number): number[] {
  return Array.from({ length }, (_, i) => first + i);
}
