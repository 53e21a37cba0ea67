import { closeSync, openSync, read } from "node:fs";
import { TreePage } from "./tree-page.ts";

/** Each of the two generations of pages. Together they are fewer than SQLite caches, so it usually has these too. */
const GENERATION_PAGES = 512;
/** A page is read again after this time, because a checkpoint may have changed it. */
const PAGE_LIFE_MS = 2_000;
/** Limits the memory of the reads that are under way. */
const READS_MAX = 2_048;

interface KeptPage {
  page: TreePage | Promise<TreePage>;
  readonly untilMs: number;
}

/** Reads pages of a file in Node's thread pool, and keeps those that were used last. */
export class PageReader {
  readonly #file: string;
  readonly #pageBytes: number;
  #descriptor: number | "closed" | undefined;
  #young = new Map<number, KeptPage>();
  #old = new Map<number, KeptPage>();
  #reads = 0;

  constructor(file: string, pageBytes: number) {
    this.#file = file;
    this.#pageBytes = pageBytes;
  }

  /** Pages count from 1. Rejects if the page cannot be read. */
  get(number: number, monotonicMs: number): TreePage | Promise<TreePage> {
    let kept = this.#young.get(number) ?? this.#old.get(number);
    if (kept === undefined || kept.untilMs < monotonicMs) {
      const fresh: KeptPage = {
        page: this.#read(number).then((page) => (fresh.page = page)),
        untilMs: monotonicMs + PAGE_LIFE_MS,
      };
      kept = fresh;
    }
    if (this.#young.set(number, kept).size >= GENERATION_PAGES) {
      [this.#old, this.#young] = [this.#young, new Map()];
    }
    return kept.page;
  }

  /** Call this only after SQLite has closed the file, because closing a descriptor releases every lock on the file. */
  close(): void {
    if (typeof this.#descriptor === "number") closeSync(this.#descriptor);
    this.#descriptor = "closed";
  }

  #read(number: number): Promise<TreePage> {
    return new Promise((resolve, reject) => {
      if (this.#descriptor === "closed" || this.#reads >= READS_MAX) throw new Error("not read");
      this.#descriptor ??= openSync(this.#file, "r");
      const size = this.#pageBytes;
      const bytes = Buffer.allocUnsafeSlow(size);
      read(this.#descriptor, bytes, 0, size, (number - 1) * size, (error, length) => {
        this.#reads--;
        if (length === size) resolve(new TreePage(bytes));
        else reject(error ?? new Error("past the end of the file"));
      });
      this.#reads++;
    });
  }
}
