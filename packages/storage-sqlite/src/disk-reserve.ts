import { randomBytes } from "node:crypto";
import {
  closeSync,
  fstatSync,
  ftruncateSync,
  openSync,
  statfsSync,
  statSync,
  unlinkSync,
  writeSync,
} from "node:fs";
import type Database from "better-sqlite3";
import { logOf, targetOf } from "./files/shard-files.ts";
import { storageErrorOf } from "./sqlite-error.ts";

/** Enough to write the write-ahead log (WAL) into the file, after its usual size and one large batch. */
const RESERVE_BYTES = 8 << 20;
/** What the WAL needs beside the reserve while the shard takes data. */
const WAL_BYTES = 4 << 20;
/** A row that moves out of the commit log takes its space twice for a while. That must not use up the reserve. */
const MOVING_BYTES_MIN = 6 << 20;

/**
 * Keeps room on the disk of one shard, so that a bucket can be dropped when that disk is full: to store the drop and
 * to delete rows takes room, too.
 *
 * The reserve is an open file without a name. So no other program can take its room, no copy of the directory has it,
 * and the room is free for the next start. When the disk is full, the file is emptied. The shard must then refuse new
 * data (`whyFull`), or clients would fill that room at once.
 */
export class DiskReserve {
  readonly #database: Database.Database;
  readonly #blockBytes: number;
  #descriptor: number | undefined;
  /** On the disk, in the reserve, in the WAL and in free pages, at the last look. */
  #roomBytes = Number.POSITIVE_INFINITY;

  constructor(database: Database.Database, blockBytes: number) {
    this.#database = database;
    this.#blockBytes = blockBytes;
  }

  get whyFull(): string | undefined {
    if (this.#roomBytes >= RESERVE_BYTES + WAL_BYTES) return undefined;
    return `there is no space left for ${this.#database.name}, except for a reserve: make room on its disk, or drop a bucket`;
  }

  get mayMoveRows(): boolean {
    return this.#roomBytes >= MOVING_BYTES_MIN;
  }

  /** Measures the room, and fills or empties the reserve. To be called between transactions. */
  look(): void {
    try {
      this.#look(this.#database.name);
    } catch (error) {
      // This throws if the error is a bug. A fault of the disk is reported by the reads and writes that meet it.
      storageErrorOf(error, this.#database.name);
    }
  }

  close(): void {
    if (this.#descriptor !== undefined) closeSync(this.#descriptor);
    this.#descriptor = undefined;
  }

  #look(file: string): void {
    const { bavail, blocks } = statfsSync(file);
    // Some file systems do not tell their size.
    if (blocks === 0) return;
    const heldBytes = this.#descriptor === undefined ? 0 : fstatSync(this.#descriptor).size;
    const walBytes = statSync(logOf(file), { throwIfNoEntry: false })?.size ?? 0;
    const pageBytes = this.#pragma("page_size");
    // The file grows by this much when the pages of the WAL go into it.
    const owedBytes = this.#pragma("page_count") * pageBytes - statSync(file).size;
    const diskBytes = bavail * this.#blockBytes + heldBytes + walBytes - owedBytes;
    this.#roomBytes = diskBytes + this.#pragma("freelist_count") * pageBytes;
    const isFull = this.whyFull !== undefined;
    // If most of the room is in free pages, the reserve is smaller until the file has shrunk.
    const wantedBytes = isFull ? 0 : Math.max(0, Math.min(RESERVE_BYTES, diskBytes - WAL_BYTES));
    if (wantedBytes < heldBytes) ftruncateSync(this.#descriptor!, wantedBytes);
    else if (wantedBytes > heldBytes) this.#fill(heldBytes, wantedBytes - heldBytes);
    if (isFull) this.#database.pragma("wal_checkpoint(TRUNCATE)");
  }

  #fill(position: number, bytes: number): void {
    if (this.#descriptor === undefined) {
      const name = `${targetOf(this.#database.name)}-reserve`;
      this.#descriptor = openSync(name, "w", 0o600);
      unlinkSync(name);
    }
    // Zeroes would take no room on a file system that compresses.
    writeSync(this.#descriptor, randomBytes(bytes), 0, bytes, position);
  }

  #pragma(name: string): number {
    return this.#database.pragma(name, { simple: true }) as number;
  }
}
