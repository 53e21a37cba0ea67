import { assert } from "@coterie/core";
import type Database from "better-sqlite3";
import { damageOf, pathOf } from "../sqlite-error.ts";
import { BLOCK_BYTES, LogBlocks } from "./log-blocks.ts";
import { checksumOf } from "./log-entry.ts";

export const RECORD_BYTES_MAX: number = 128 << 10;
const HEAD_BYTES = 8;
const END_MARK = new Uint8Array(0);
/** One step of the scrub reads this much. */
const CHECK_BYTES = 256 << 10;

const FIRST_BLOCK = Buffer.alloc(BLOCK_BYTES);
writeFrame(FIRST_BLOCK, 0, 0, END_MARK);

/** The start is stored twice, because a damaged one could point to a later record. */
export const COMMIT_LOG_SCHEMA: string = `
  CREATE TABLE commit_log (id INTEGER PRIMARY KEY, block BLOB);
  CREATE TABLE commit_log_start (id INTEGER PRIMARY KEY, position INTEGER, inverted INTEGER);
  INSERT INTO commit_log VALUES (0, x'${FIRST_BLOCK.toString("hex")}');
  INSERT INTO commit_log_start VALUES (0, 0, ~0);`;

type Apply = (id: number, record: Uint8Array) => void;

/**
 * The log to which commits append their writes. It is a series of frames:
 *
 *     length u32 | checksum u32 | record
 *
 * An empty record marks the end, and the next one overwrites it. A checksum covers the position of its frame. So a
 * missing record is noticed, also the first or the last one. The id of a record is the position after it.
 */
export class CommitLog {
  readonly #file: string;
  readonly #blocks: LogBlocks;
  readonly #getStart: Database.Statement<[], number>;
  readonly #setStart: Database.Statement<[number, number]>;
  readonly #frames = Buffer.alloc(RECORD_BYTES_MAX + 2 * HEAD_BYTES);
  /** The position of the end mark, in the open transaction and at the last commit. */
  #currentEnd = 0;
  #committedEnd = 0;
  #checkFrom = 0;
  /** Where the last `trim` has ended. */
  #trimmedTo = 0;

  constructor(database: Database.Database) {
    this.#file = pathOf(database);
    this.#blocks = new LogBlocks(database);
    this.#getStart = database
      .prepare<[], number>(
        "SELECT position FROM commit_log_start WHERE id = 0 AND position = ~inverted",
      )
      .pluck();
    this.#setStart = database.prepare("REPLACE INTO commit_log_start VALUES (0, ?, ~?)");
  }

  /** Passes a view of each record in order. Call this first. Throws `StorageError` if one is damaged or missing. */
  replay(apply: Apply): void {
    this.#currentEnd = this.#committedEnd = this.#read(0, Number.POSITIVE_INFINITY, apply).position;
  }

  /** Reads the next records as a start would, going round and round. Throws if one is damaged or missing. */
  checkSome(): void {
    this.#check(this.#checkFrom, CHECK_BYTES);
  }

  checkAll(): void {
    this.#check(0, Number.POSITIVE_INFINITY);
  }

  #check(from: number, bytesMax: number): void {
    const { position, hasEnded } = this.#read(from, bytesMax);
    if (hasEnded && position !== this.#committedEnd) throw this.#damageAt(position);
    this.#checkFrom = hasEnded ? 0 : position;
  }

  /** The blocks that `checkSome` or `trim` will probably read next. */
  nextBlocks(which: "checked" | "trimmed"): { first: number; count: number } {
    const position = Math.max(this.#trimmedTo, which === "checked" ? this.#checkFrom : 0);
    const count = Math.ceil((CHECK_BYTES + RECORD_BYTES_MAX) / BLOCK_BYTES);
    return { first: Math.floor(position / BLOCK_BYTES), count };
  }

  /** Returns the id of the record. */
  append(record: Uint8Array): number {
    const position = this.#currentEnd;
    const bytes = record.length === 0 ? 0 : writeFrame(this.#frames, 0, position, record);
    this.#currentEnd += bytes;
    const end = writeFrame(this.#frames, bytes, this.#currentEnd, END_MARK);
    this.#blocks.write(position, this.#frames.subarray(0, end));
    return this.#currentEnd;
  }

  /** Deletes this record and all before it. An empty log is written anew, so it keeps no old values and no damage. */
  trim(id: number): void {
    assert(id <= this.#committedEnd, "only records that are durable are deleted");
    const isEmpty = id === this.#currentEnd;
    this.#setStart.run(id, id);
    this.#trimmedTo = id;
    this.#blocks.deleteBefore(isEmpty ? Number.POSITIVE_INFINITY : id);
    if (isEmpty) this.append(END_MARK);
  }

  afterTransaction(committed: boolean): void {
    if (committed) this.#committedEnd = this.#currentEnd;
    else {
      this.#currentEnd = this.#committedEnd;
      this.#blocks.forget();
    }
  }

  /** Reads from `from` or the start, whichever is later. Returns where it has stopped. */
  #read(from: number, bytesMax: number, apply?: Apply): { position: number; hasEnded: boolean } {
    const start = this.#getStart.get();
    if (start === undefined) throw damageOf(this.#file, "the start of its commit log is missing");
    this.#blocks.forget();
    const head = this.#frames.subarray(0, HEAD_BYTES);
    let position = Math.max(start, from);
    for (const stop = position + bytesMax; position < stop;) {
      this.#blocks.read(position, head);
      const bytes = HEAD_BYTES + head.readUInt32BE(0);
      const record = this.#frames.subarray(HEAD_BYTES, bytes);
      this.#blocks.read(position + HEAD_BYTES, record);
      if (head.readInt32BE(4) !== checksumOf(position, record)) throw this.#damageAt(position);
      if (record.length === 0) {
        // If the disk has lost the write of a block, that block still has an earlier end mark.
        if (this.#blocks.isUsedAfter(position + HEAD_BYTES - 1)) throw this.#damageAt(position);
        return { position, hasEnded: true };
      }
      position += bytes;
      apply?.(position, record);
    }
    return { position, hasEnded: false };
  }

  #damageAt(position: number): Error {
    return damageOf(this.#file, `its commit log cannot be read from byte ${position} on`);
  }
}

/** Returns the offset after the frame. */
function writeFrame(into: Buffer, at: number, position: number, record: Uint8Array): number {
  into.writeUInt32BE(record.length, at);
  into.writeInt32BE(checksumOf(position, record), at + 4);
  into.set(record, at + HEAD_BYTES);
  return at + HEAD_BYTES + record.length;
}
