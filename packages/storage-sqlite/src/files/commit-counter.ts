import { closeSync, openSync, readSync } from "node:fs";
import { xxh64Between } from "@coterie/core";
import type Database from "better-sqlite3";
import { logOf } from "./shard-files.ts";

// Each commit writes its number into a table with one row. Earlier releases ignore that table.
//
// The row is the only one of its page, so SQLite keeps it in the last bytes of that page. It can therefore also be read
// beside SQLite: from the main file alone, and from the log alone.

const TABLE = "commits";

// SQLite's log has a header, and then a frame for each written page: the frame's header and the page.
export const LOG_HEADER_BYTES = 32;
export const FRAME_HEADER_BYTES = 24;

/** A commit's number and one more small number, with their checksum: number f64 | detail u32 | checksum u32. */
export const COMMIT_RECORD_BYTES = 16;
const CHECKED_BYTES = 12;

export interface CommitRecord {
  readonly number: number;
  readonly detail: number;
}

const RECORD = Buffer.alloc(COMMIT_RECORD_BYTES);
const RECORD_VIEW = new DataView(RECORD.buffer);

/** The result is valid until the next call. */
export function encodeCommitRecord({ number, detail }: CommitRecord): Buffer {
  RECORD_VIEW.setFloat64(0, number);
  RECORD_VIEW.setUint32(8, detail);
  RECORD_VIEW.setUint32(CHECKED_BYTES, xxh64Between(RECORD, 0, CHECKED_BYTES).low);
  return RECORD;
}

/** Undefined for anything but a whole record. */
export function decodeCommitRecord(bytes: unknown): CommitRecord | undefined {
  if (!Buffer.isBuffer(bytes) || bytes.length !== COMMIT_RECORD_BYTES) return undefined;
  const isWhole = bytes.readUInt32BE(CHECKED_BYTES) === xxh64Between(bytes, 0, CHECKED_BYTES).low;
  return isWhole ? { number: bytes.readDoubleBE(), detail: bytes.readUInt32BE(8) } : undefined;
}

/**
 * `open`: the file needs its log. `closed`: it was closed in order. `standalone`: it is complete, and has never had a
 * last-commit file, like a backup or the file of an earlier release. The place in this list is stored.
 */
const STATES = ["open", "closed", "standalone"] as const;
export type FileState = (typeof STATES)[number];

/** What a file says about its last commit. */
export interface LastCommit {
  /** Commits count from 1. It is 0 if the file has no number, or a damaged one. */
  readonly number: number;
  readonly state: FileState;
}

/** Numbers the commits of a file. */
export class CommitCounter {
  readonly #database: Database.Database;
  #update: Database.Statement<[Uint8Array]> | undefined;
  #last: LastCommit;
  #staged: LastCommit;

  constructor(database: Database.Database) {
    this.#database = database;
    const hasTable = this.#page !== undefined;
    const record =
      hasTable && decodeCommitRecord(database.prepare(`SELECT last FROM ${TABLE}`).pluck().get());
    this.#last = record ? commitOf(record) : { number: 0, state: hasTable ? "open" : "standalone" };
    this.#staged = this.#last;
  }

  get last(): LastCommit {
    return this.#last;
  }

  /** Gives the open transaction the next number. */
  stage(state: FileState): void {
    const number = this.#last.number + 1;
    if (number === 1) {
      this.#database.exec(
        `CREATE TABLE IF NOT EXISTS ${TABLE} (last BLOB); DELETE FROM ${TABLE}; INSERT INTO ${TABLE} VALUES (NULL)`,
      );
    }
    this.#update ??= this.#database.prepare(`UPDATE ${TABLE} SET last = ?`);
    this.#update.run(encodeCommitRecord({ number, detail: STATES.indexOf(state) }));
    this.#staged = { number, state };
  }

  afterCommit(): void {
    this.#last = this.#staged;
  }

  /**
   * Whether the log continues the main file, or is older or newer. If one of the two is an older copy, SQLite mixes
   * pages of different times without noticing it. `main` is a descriptor of the main file, and `frames` is how many
   * SQLite has found in the log.
   *
   * The log begins anew only when the main file has all earlier commits. So the main file must have the commit before
   * the log's first one, and none after its last one.
   */
  ageOfLog(main: number, frames: number): "fits" | "older" | "newer" {
    const page = this.#page;
    if (page === undefined || frames === 0) return "fits";
    const pageBytes = this.#database.pragma("page_size", { simple: true }) as number;
    const frameBytes = FRAME_HEADER_BYTES + pageBytes;
    const log = openSync(logOf(this.#database.name), "r");
    try {
      for (let frame = 0, at = LOG_HEADER_BYTES; frame < frames; frame++, at += frameBytes) {
        const first = readAt(log, at, 4).readUInt32BE() === page && numberIn(log, at + frameBytes);
        if (!first) continue;
        const inMain = numberIn(main, page * pageBytes);
        if (inMain > this.#last.number) return "older";
        return inMain < first - 1 ? "newer" : "fits";
      }
      return "fits";
    } finally {
      closeSync(log);
    }
  }

  /** What the main file says without its log. Undefined if it has no number. */
  lastIn(main: number): LastCommit | undefined {
    const pageBytes = this.#database.pragma("page_size", { simple: true }) as number;
    const record = this.#page && recordIn(main, this.#page * pageBytes);
    return record ? commitOf(record) : undefined;
  }

  get #page(): number | undefined {
    const query = "SELECT rootpage FROM sqlite_schema WHERE name = ?";
    return this.#database.prepare<[string], number>(query).pluck().get(TABLE);
  }
}

function commitOf({ number, detail }: CommitRecord): LastCommit {
  return { number, state: STATES[detail] ?? "open" };
}

function recordIn(descriptor: number, pageEnd: number): CommitRecord | undefined {
  return decodeCommitRecord(readAt(descriptor, pageEnd - COMMIT_RECORD_BYTES, COMMIT_RECORD_BYTES));
}

/** The number in the page that ends at this position, or 0. */
function numberIn(descriptor: number, pageEnd: number): number {
  return recordIn(descriptor, pageEnd)?.number ?? 0;
}

/** Bytes after the end of the file are zeros. */
function readAt(descriptor: number, position: number, length: number): Buffer {
  const bytes = Buffer.alloc(length);
  readSync(descriptor, bytes, 0, length, position);
  return bytes;
}
