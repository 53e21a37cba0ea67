import type Database from "better-sqlite3";
import { damageOf } from "../sqlite-error.ts";
import { checksumOf } from "./log-entry.ts";

/** What the first and the last row have in place of a checksum and a record. */
const START = "'start', NULL";
const END = "'end', NULL";

export const COMMIT_LOG_SCHEMA: string = `
  CREATE TABLE commit_log (id INTEGER PRIMARY KEY, checksum INTEGER, record BLOB);
  INSERT INTO commit_log VALUES (0, ${START}), (1, ${END});`;

type Row = [id: number, checksum: unknown, record: unknown];

/**
 * The table to which commits append their writes. Its rows have consecutive ids: a start mark, the records, and an end
 * mark. So a missing record is noticed, also the first or the last one. The marks lie in pages that are written anyway.
 */
export class CommitLog {
  readonly #file: string;
  readonly #all: Database.Statement<[], Row>;
  readonly #append: Database.Statement<[number, number, Uint8Array, number]>;
  readonly #deleteBefore: Database.Statement<[number]>;
  readonly #markStart: Database.Statement<[number]>;
  /** The id of the end mark, in the open transaction and at the last commit. */
  #currentEnd = 0;
  #committedEnd = 0;

  constructor(database: Database.Database) {
    this.#file = database.name;
    this.#all = database.prepare<[], Row>("SELECT * FROM commit_log ORDER BY id").raw();
    this.#append = database.prepare(`REPLACE INTO commit_log VALUES (?, ?, ?), (?, ${END})`);
    this.#deleteBefore = database.prepare("DELETE FROM commit_log WHERE id < ?");
    this.#markStart = database.prepare(`REPLACE INTO commit_log VALUES (?, ${START})`);
  }

  /** Reads all records in order. Call this first. Throws `StorageError` if one is damaged or missing. */
  replay(apply: (id: number, record: Uint8Array) => void): void {
    let last: number | undefined;
    let hasEnded = false;
    for (const [id, checksum, record] of this.#all.iterate()) {
      const follows = last === undefined ? checksum === "start" : id === last + 1 && !hasEnded;
      if (!follows) throw damageOf(this.#file, `its commit log has a gap before record ${id}`);
      hasEnded = checksum === "end";
      if (last !== undefined && !hasEnded) {
        if (!(record instanceof Uint8Array) || checksum !== checksumOf(id, record)) {
          throw damageOf(this.#file, `record ${id} of its commit log has a wrong checksum`);
        }
        apply(id, record);
      }
      last = id;
    }
    if (!hasEnded) throw damageOf(this.#file, "the end of its commit log is missing");
    this.#currentEnd = this.#committedEnd = last!;
  }

  /** Returns the id of the record. */
  append(record: Uint8Array): number {
    const id = this.#currentEnd++;
    this.#append.run(id, checksumOf(id, record), record, id + 1);
    return id;
  }

  /** Deletes this record and all before it. */
  trim(id: number): void {
    this.#deleteBefore.run(id);
    this.#markStart.run(id);
  }

  afterTransaction(committed: boolean): void {
    if (committed) this.#committedEnd = this.#currentEnd;
    else this.#currentEnd = this.#committedEnd;
  }
}
