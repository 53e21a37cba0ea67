import {
  closeSync,
  fdatasync,
  fsyncSync,
  ftruncateSync,
  openSync,
  readFileSync,
  writeSync,
} from "node:fs";
import { dirname } from "node:path";
import {
  COMMIT_RECORD_BYTES,
  type CommitRecord,
  decodeCommitRecord,
  encodeCommitRecord,
  type LastCommit,
} from "./commit-counter.ts";
import { syncDirectoryNow } from "./durable-directory.ts";
import { FORMAT_WITH_ENTRIES } from "./file-origin.ts";
import { createPrivateFile } from "./private-files.ts";
import { lastCommitFileOf } from "./shard-files.ts";

/** In place of a number: the file mixes pages of different times. No commit makes up for that. */
const MIXED = Number.POSITIVE_INFINITY;

/**
 * A small file beside a store that names the store's last durable commit. SQLite takes a log that is damaged, short or
 * missing for one that a crash has ended, and an old copy for the present file. Only a number outside its files can
 * show that commits are lost.
 *
 * A number is written after its commit was synced, so this file is never ahead, and no power cut looks like a loss.
 * Commits do not wait for this file to reach the disk. After a power cut, it may therefore lack the last second.
 */
export class LastCommitFile {
  readonly #file: string;
  /** What the last process has left. Undefined if the file is missing or damaged. */
  readonly #found: CommitRecord | undefined;
  #descriptor: number | undefined;
  #isFlushDue = false;
  #isFlushing = false;

  constructor(store: string) {
    this.#file = lastCommitFileOf(store);
    try {
      this.#found = decodeCommitRecord(readFileSync(this.#file));
    } catch (error) {
      if (!["ENOENT", "EIO"].includes((error as NodeJS.ErrnoException).code!)) throw error;
    }
  }

  /** Whether the store's last writer knew no format that this version lacks. Then a strange header is damage. */
  get isOfKnownFormat(): boolean {
    return this.#found !== undefined && this.#found.detail <= FORMAT_WITH_ENTRIES;
  }

  get saysMixed(): boolean {
    return this.#found?.number === MIXED;
  }

  /**
   * Whether a store with this last commit may have lost later ones. Whoever puts an old copy in place often deletes the
   * files beside it, so a store whose last-commit file is gone proves nothing.
   */
  missesCommitsAfter({ number, state }: LastCommit): boolean {
    return this.#found === undefined ? state !== "standalone" : this.#found.number > number;
  }

  /** To be called before each commit. The first call makes this file durable, and throws if the disk fails. */
  ensure(durable: number): void {
    if (this.#descriptor !== undefined) return;
    createPrivateFile(this.#file);
    const descriptor = openSync(this.#file, "r+");
    try {
      if (this.#found === undefined || this.#found.number > durable || durable === MIXED) {
        write(descriptor, durable);
        ftruncateSync(descriptor, COMMIT_RECORD_BYTES);
        fsyncSync(descriptor);
        syncDirectoryNow(dirname(this.#file));
      }
    } catch (error) {
      closeSync(descriptor);
      throw error;
    }
    this.#descriptor = descriptor;
  }

  /** Closing such a store merges its two files, and then only this file knows what it is. */
  noteMixed(): void {
    this.ensure(MIXED);
  }

  /** To be called when the commit with this number is on the disk. */
  note(number: number): void {
    if (this.#descriptor === undefined) return;
    try {
      write(this.#descriptor, number);
      this.#isFlushDue = true;
    } catch {
      // The commit stands, and this file may be behind.
    }
  }

  /** Begins to bring the last number to the disk, and does not wait. */
  flush(): void {
    if (!this.#isFlushDue || this.#isFlushing) return;
    [this.#isFlushDue, this.#isFlushing] = [false, true];
    fdatasync(this.#descriptor!, () => {
      this.#isFlushing = false;
    });
  }

  close(): void {
    if (this.#descriptor !== undefined) closeSync(this.#descriptor);
    this.#descriptor = undefined;
  }
}

/** Beside the number stands the newest format that this version knows. */
function write(descriptor: number, number: number): void {
  const record = encodeCommitRecord({ number, detail: FORMAT_WITH_ENTRIES });
  writeSync(descriptor, record, 0, COMMIT_RECORD_BYTES, 0);
}
