import { closeSync, openSync, read, readSync } from "node:fs";
import { TreePage } from "./tree-page.ts";

/** Fewer pages than SQLite caches, so it usually has these too. This also limits the reads that wait. */
const SLOTS = 1_024;
/** A page is read again after this time, because a checkpoint may have changed it. */
const PAGE_LIFE_MS = 2_000;
/** The system caches inner pages however slow the disk is. So after such a sample, another one soon follows. */
const RESAMPLE_PAUSE_MS = 5;

/**
 * How many reads each of so many shards may have in Node's thread pool. The pool is one queue for the whole process,
 * which also compresses frames and looks up names. So all shards together take at most half of its threads, and the
 * other half works on if the disk hangs. 0 if the pool is too small for that.
 */
export function readsAtOnce(shards: number): number {
  // libuv reads the variable in the same way.
  const threads = Number.parseInt(process.env["UV_THREADPOOL_SIZE"] ?? "4", 10) || 1;
  return Math.floor(Math.min(Math.max(threads, 1), 1_024) / 2 / shards);
}

interface Slot {
  readonly page: TreePage;
  number: number;
  untilMs: number;
  wasUsedAgain: boolean;
  reading: Promise<TreePage> | undefined;
}

/**
 * Reads pages of a file in Node's thread pool, and keeps some by the clock algorithm. Their memory is reused, so a
 * caller that holds a page for long finds another one in it.
 */
export class PageReader {
  readonly #file: string;
  readonly #pageBytes: number;
  readonly #onSample: (ms: number) => number;
  readonly #slots: Slot[] = [];
  readonly #byNumber = new Map<number, Slot>();
  /** Reads that wait for their turn in the pool, oldest first. */
  readonly #waiting: (() => void)[] = [];
  #freeThreads: number;
  #hand = 0;
  #descriptor: number | "closed" | undefined;
  #sampleAtMs = 0;

  /**
   * The time of a read in the pool includes the wait for this thread. So now and then, the thread reads a page itself.
   * `onSample` gets that time, and returns the pause before the next such read.
   */
  constructor(file: string, pageBytes: number, threads: number, onSample: (ms: number) => number) {
    this.#freeThreads = threads;
    this.#file = file;
    this.#pageBytes = pageBytes;
    this.#onSample = onSample;
  }

  /** Pages count from 1. One that cannot be read has only zeros. Throws if no read can begin. */
  get(number: number, monotonicMs: number): TreePage | Promise<TreePage> {
    const kept = this.#byNumber.get(number);
    if (kept !== undefined) kept.wasUsedAgain = true;
    const slot = kept ?? this.#takeSlot(number);
    if (slot.reading === undefined && slot.untilMs <= monotonicMs) this.#read(slot);
    return slot.reading ?? slot.page;
  }

  /** Call this only after SQLite has closed the file, because closing a descriptor releases every lock on the file. */
  close(): void {
    if (typeof this.#descriptor === "number") closeSync(this.#descriptor);
    this.#descriptor = "closed";
  }

  #takeSlot(number: number): Slot {
    for (let step = 0; step < 2 * SLOTS; step++) {
      const at = this.#hand++ % SLOTS;
      const old = this.#slots[at];
      if (old?.wasUsedAgain || old?.reading !== undefined) {
        old.wasUsedAgain = false;
        continue;
      }
      if (old !== undefined) this.#byNumber.delete(old.number);
      const page = old?.page ?? new TreePage(Buffer.alloc(this.#pageBytes));
      const slot = { page, number, untilMs: 0, wasUsedAgain: false, reading: undefined };
      this.#slots[at] = slot;
      this.#byNumber.set(number, slot);
      return slot;
    }
    throw new Error("too many reads are under way");
  }

  #read(slot: Slot): void {
    if (this.#descriptor === "closed" || !(slot.number >= 1)) throw new Error("no such page");
    this.#descriptor ??= openSync(this.#file, "r");
    const descriptor = this.#descriptor;
    const { bytes } = slot.page;
    const position = (slot.number - 1) * bytes.length;
    const startedMs = performance.now();
    if (startedMs >= this.#sampleAtMs) {
      this.#sampleAtMs = startedMs + RESAMPLE_PAUSE_MS;
      readSync(descriptor, bytes, 0, bytes.length, position);
      const nowMs = performance.now();
      if (!slot.page.isInner) this.#sampleAtMs = nowMs + this.#onSample(nowMs - startedMs);
    }
    slot.untilMs = startedMs + PAGE_LIFE_MS;
    slot.reading = new Promise((resolve) => {
      const end = (length: number): void => {
        if (length !== bytes.length) bytes.fill(0);
        slot.reading = undefined;
        resolve(slot.page);
      };
      this.#waiting.push(() => {
        // The number of a closed descriptor may belong to another file by now.
        if (this.#descriptor === "closed") return end(0);
        this.#freeThreads--;
        read(descriptor, bytes, 0, bytes.length, position, (_error, length) => {
          this.#freeThreads++;
          end(length);
          this.#startReads();
        });
      });
    });
    this.#startReads();
  }

  #startReads(): void {
    while (this.#freeThreads > 0 && this.#waiting.length > 0) this.#waiting.shift()!();
  }
}
