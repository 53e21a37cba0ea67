import type { StorageError } from "@coterie/shard-engine";
import type { OpenFile } from "../files/open-file.ts";
import { storageErrorOf } from "../sqlite-error.ts";
import type { LargeValues } from "./large-values.ts";
import { LinkedTree } from "./linked-tree.ts";
import { entryBytes } from "./log-entry.ts";
import type { Overlay } from "./overlay.ts";
import { SPACES, type StoredEntry, type Tree, type Unconverted } from "./tree.ts";

/**
 * The target size of the commit log, as a share of the data and in bytes. With a longer log, more rows share the write
 * of a page. But all of it is in memory, and a start reads it.
 */
const LOG_SHARE = 1 / 4;
const LOG_BYTES_MIN = 4 << 20;
const LOG_BYTES_MAX = 44 << 20;
/** If rows cannot be moved, writes are refused from this size on. */
const REFUSE_BYTES = 64 << 20;
/** While the log is too long, this many bytes are moved for each that is appended. */
const PACE = 3;
/** On a slow disk, the mover may owe this much before writes wait for it. */
const DUE_BYTES_MAX = 4 << 20;
/** The limits of one slice. Requests wait while it runs. */
const SLICE_ROWS = 256;
const SLICE_BYTES = 128 << 10;
/**
 * The slice of a background step while writes go on. A row that moves early shares its page with fewer others. This is
 * just enough that old values leave a full log in about an hour, however few the writes are.
 */
const EARLY_SLICE_ROWS = 32;

/** While background work is waiting, the pause after a step is this many times as long as the step, up to a limit. */
const PAUSE_FACTOR = 4;
const WORK_PAUSE_MS_MAX = 500;
/** The pause otherwise. A store without writes for this long is idle. */
export const REST_PAUSE_MS = 1_000;

const FIRST_KEY = new Uint8Array(0);

/**
 * Moves rows from the overlay into the trees, a slice of neighbouring keys at a time. Each slice is a transaction of
 * its own, between those of the shard.
 *
 * It goes round and round through the keys. So it always works where rows have gathered for the longest time, twice as
 * densely as on average. One round after a record was written, none of its entries is live, and it is deleted.
 */
export class Mover {
  readonly #file: OpenFile;
  readonly #trees: readonly Tree[];
  readonly #overlay: Overlay;
  readonly #large: LargeValues;
  readonly #usedBytes: () => number;
  /** Where the next slice begins. */
  #space = 0;
  #from: Uint8Array = FIRST_KEY;
  #targetBytes = LOG_BYTES_MIN;
  /** What has to be moved before the next transaction. Negative if the last slice has moved more. */
  #dueBytes = 0;
  #appendedMs = Number.NEGATIVE_INFINITY;
  #isConverting = true;
  /** Why the last slice failed, if it did. */
  #fault: StorageError | undefined;

  constructor(file: OpenFile, trees: readonly Tree[], overlay: Overlay, large: LargeValues) {
    const { database } = file;
    this.#file = file;
    this.#trees = trees;
    this.#overlay = overlay;
    this.#large = large;
    const pageBytes = database.pragma("page_size", { simple: true }) as number;
    const pages = database.prepare<[], number>("PRAGMA page_count").pluck();
    const freePages = database.prepare<[], number>("PRAGMA freelist_count").pluck();
    this.#usedBytes = () => (pages.get()! - freePages.get()!) * pageBytes;
  }

  get isBehind(): boolean {
    return this.#dueBytes > 0;
  }

  get isFarBehind(): boolean {
    return this.#dueBytes > DUE_BYTES_MAX;
  }

  /** The rows that the next `step`, or else the next slice of `catchUp`, would move. */
  peek(isStep: boolean): { space: number; entries: StoredEntry[] } {
    const [space, from] = [this.#space, this.#from];
    const slice = this.#nextSlice(isStep && !this.#isIdle ? EARLY_SLICE_ROWS : SLICE_ROWS);
    [this.#space, this.#from] = [space, from];
    return slice;
  }

  get #isIdle(): boolean {
    return performance.now() - this.#appendedMs >= REST_PAUSE_MS;
  }

  /** Writers pay for the moving as they go. So the log stays bounded, and no request waits for all of it. */
  noteAppended(bytes: number): void {
    if (bytes === 0) return;
    this.#appendedMs = performance.now();
    if (this.#isLogTooLong) this.#dueBytes += PACE * bytes;
  }

  /** Throws the reason if the log is full because rows cannot be moved. */
  checkRoom(): void {
    if (this.#fault === undefined || this.#overlay.logBytes < REFUSE_BYTES) return;
    // The next transaction tries again.
    this.#dueBytes = 1;
    throw this.#fault;
  }

  /** Moves what the last commits have made due. */
  catchUp(slicesMax: number = Number.POSITIVE_INFINITY): void {
    for (let slices = 0; slices < slicesMax && this.isBehind; slices++) {
      this.#dueBytes -= this.#moveSlice() || SLICE_BYTES;
      if (this.#fault !== undefined) this.#dueBytes = -SLICE_BYTES;
      else if (!this.#isLogTooLong) this.#dueBytes = Math.min(this.#dueBytes, 0);
    }
  }

  /** One step of the background work. Returns the pause before the next one, in milliseconds. */
  step(): number {
    const startedMs = performance.now();
    const hasConverted = this.#isConverting && this.#convertSome();
    const isIdle = this.#isIdle;
    if (this.#overlay.logBytes > 0) this.#moveSlice(isIdle ? SLICE_ROWS : EARLY_SLICE_ROWS);
    const isDraining = isIdle && this.#overlay.logBytes > 0 && this.#fault === undefined;
    if (!hasConverted && !isDraining) return REST_PAUSE_MS;
    return Math.min(PAUSE_FACTOR * (performance.now() - startedMs), WORK_PAUSE_MS_MAX);
  }

  /** Moves rows until the log is empty or the time is up. Returns the error that has stopped it, if any. */
  drain(untilMs: number): StorageError | undefined {
    while (this.#overlay.logBytes > 0 && performance.now() < untilMs) {
      this.#moveSlice();
      if (this.#fault !== undefined) return this.#fault;
    }
    return undefined;
  }

  /** Empties the log, so that it is written anew. Returns the error that has prevented it, if any. */
  renewLog(): StorageError | undefined {
    const fault = this.#commit(() => {
      // The log may be empty already. This entry has no effect, because `meta` is never read from the overlay.
      this.#overlay.write(SPACES.meta.id, FIRST_KEY, undefined);
      this.#overlay.appendToLog();
    });
    return fault ?? this.drain(Number.POSITIVE_INFINITY);
  }

  /** With evenly spread keys, half of the log is live. If few keys are written again and again, less is. */
  get #isLogTooLong(): boolean {
    const { liveBytes, logBytes } = this.#overlay;
    return 2 * liveBytes > this.#targetBytes || logBytes > 1.1 * this.#targetBytes;
  }

  /** Returns the size of the slice. */
  #moveSlice(rowsMax: number = SLICE_ROWS): number {
    const { space, entries, bytes } = this.#nextSlice(rowsMax);
    this.#fault = this.#commit(() => {
      const replaced = this.#trees[space]!.replaceAll(entries);
      for (const [i, { key, value }] of entries.entries()) {
        if (replaced[i] !== value) this.#large.free(space, key, replaced[i]);
        this.#overlay.release(space, key);
      }
      this.#overlay.trim();
      const share = LOG_SHARE * (this.#usedBytes() - this.#overlay.logBytes);
      this.#targetBytes = Math.max(LOG_BYTES_MIN, Math.min(share, LOG_BYTES_MAX));
    });
    if (this.#fault?.kind === "corrupt" || this.#fault?.kind === "io") {
      // One damaged page must not stop all writes. The rows go to the end of the log, so its start can still be cut.
      this.#commit(() => {
        for (const { key, value } of entries) this.#overlay.write(space, key, value);
        this.#overlay.trim();
        this.#overlay.appendToLog();
      });
    }
    return bytes;
  }

  /** Takes the next live entries of one space, and goes past them. */
  #nextSlice(rowsMax: number): { space: number; entries: StoredEntry[]; bytes: number } {
    for (;;) {
      const space = this.#space;
      const found = this.#overlay.range(space, this.#from, undefined, rowsMax + 1);
      let count = 0;
      let bytes = 0;
      for (; count < Math.min(found.length, rowsMax) && bytes < SLICE_BYTES; count++) {
        bytes += entryBytes(found[count]!.key, found[count]!.value);
      }
      this.#from = found[count]?.key.slice() ?? FIRST_KEY;
      if (count === found.length) this.#space = (space + 1) % this.#trees.length;
      if (count > 0 || this.#overlay.liveBytes === 0) {
        return { space, entries: found.slice(0, count), bytes };
      }
    }
  }

  /** To be called when the file has got a new format. */
  convertAgain(): void {
    this.#isConverting = true;
  }

  /** The keys that the next step will convert to the file's format. */
  get unconverted(): Unconverted | undefined {
    if (!this.#isConverting) return undefined;
    return this.#large.unconverted ?? this.#unlinked?.unlinked;
  }

  get #unlinked(): LinkedTree | undefined {
    return this.#trees.find(
      (tree): tree is LinkedTree => tree instanceof LinkedTree && !!tree.unlinked,
    );
  }

  /** False if nothing was left to do, or if the step failed and has to be tried again. */
  #convertSome(): boolean {
    try {
      this.#isConverting = this.unconverted !== undefined;
    } catch (error) {
      // This throws if the error is a bug.
      storageErrorOf(error, this.#file.database.name);
      return false;
    }
    if (!this.#isConverting) return false;
    const fault = this.#commit(() => {
      if (this.#large.convertSome(this.#trees)) return;
      const tree = this.#unlinked;
      this.#isConverting = tree !== undefined;
      tree?.linkSome();
    });
    return this.#isConverting && fault === undefined;
  }

  /** The work changes the value of no key. So it does not matter whether the next start finds a commit in doubt. */
  #commit(work: () => void): StorageError | undefined {
    try {
      this.#file.inTransaction(work);
    } catch (error) {
      this.#overlay.afterTransaction(false);
      for (const tree of this.#trees) tree.afterRollback();
      return storageErrorOf(error, this.#file.database.name);
    }
    this.#overlay.afterTransaction(true);
    return undefined;
  }
}
