import { compareBytes } from "@coterie/core";
import type { LinkedSpace, Space } from "@coterie/shard-engine";
import type Database from "better-sqlite3";
import { damageOf, pathOf } from "../sqlite-error.ts";
import { type Column, RangeQuery, type Row } from "./range-query.ts";

/** The table of each space, and the number that stands for the space in other tables. */
export const SPACES: Readonly<
  Record<LinkedSpace, { readonly table: string; readonly id: number }>
> = {
  rows: { table: "rows", id: 0 },
  linearizableKeys: { table: "registers", id: 1 },
  hints: { table: "hints", id: 2 },
  meta: { table: "meta", id: 3 },
  indexEntries: { table: "index_entries", id: 4 },
};

/** The spaces that a file of any format has. */
export const FIRST_SPACES: readonly Space[] = ["rows", "linearizableKeys", "hints", "meta"];

/** A value, or the id under which `LargeValues` has it. */
export type Stored = Uint8Array | number;

export interface StoredEntry {
  readonly key: Uint8Array;
  readonly value: Stored;
  /** Only in a `LinkedTree`. */
  readonly link?: Column | undefined;
}

/** The next keys of a tree that must be converted to the format of its file. */
export interface Unconverted {
  readonly space: number;
  readonly key: Uint8Array;
  readonly keys: number;
}

/** Stands for a value that the disk has lost. No checksum fits it. */
export const DAMAGED: Uint8Array = new Uint8Array(0);

export const OUT_OF_ORDER = "its keys are out of order";

/** The table of one space: a B-tree in the order of the keys. */
export class Tree {
  readonly #file: string;
  readonly #get: Database.Statement<[Uint8Array], Column>;
  readonly #put: Database.Statement<[Uint8Array, Stored]>;
  readonly #putOverBytes: Database.Statement<[Uint8Array, Stored]>;
  readonly #delete: Database.Statement<[Uint8Array]>;
  readonly #range: RangeQuery<[Uint8Array, Uint8Array, number]>;
  readonly #rangeToEnd: RangeQuery<[Uint8Array, number]>;
  readonly #down: RangeQuery<[Uint8Array, Uint8Array, number]>;
  readonly #downFromEnd: RangeQuery<[Uint8Array, number]>;
  readonly #lengths: Database.Statement<[Uint8Array, number], Row>;
  /** The key that comes this many keys after the first one of a range. It does not read the values. */
  readonly #keyAfter: Database.Statement<[Uint8Array, number], Column>;

  constructor(database: Database.Database, table: string, hasLinks = false) {
    const select = <P extends unknown[], R>(columns: string, where: string) =>
      database.prepare<P, R>(`SELECT ${columns} FROM ${table} WHERE ${where}`);
    // With a bare `LIMIT ?`, SQLite compiles the statement again for each call.
    const first = "ORDER BY key LIMIT +?";
    const last = "ORDER BY key DESC LIMIT +?";
    const query = <Bounds extends unknown[]>(where: string) =>
      new RangeQuery<Bounds>(database, `FROM ${table} WHERE ${where}`, hasLinks);
    this.#file = pathOf(database);
    this.#get = select("value", "key = ?");
    this.#range = query(`key >= ? AND key < ? ${first}`);
    this.#rangeToEnd = query(`key >= ? ${first}`);
    this.#down = query(`key >= ? AND key < ? ${last}`);
    this.#downFromEnd = query(`key >= ? ${last}`);
    this.#lengths = select("key, length(value)", `key >= ? ${first}`);
    this.#keyAfter = select("key", "key >= ? ORDER BY key LIMIT 1 OFFSET ?");
    for (const statement of [this.#get, this.#keyAfter]) statement.pluck();
    this.#lengths.raw();
    // This searches the tree once, while an upsert looks for the key first. It saves up to a ninth for a small row.
    this.#put = database.prepare(`INSERT OR REPLACE INTO ${table} (key, value) VALUES (?, ?)`);
    this.#putOverBytes = database.prepare(
      `INSERT INTO ${table} (key, value) VALUES (?, ?)
       ON CONFLICT DO UPDATE SET value = excluded.value WHERE typeof(value) = 'blob'`,
    );
    this.#delete = database.prepare(`DELETE FROM ${table} WHERE key = ?`);
  }

  get(key: Uint8Array): Stored | undefined {
    const value = this.#get.get(key);
    return value === undefined ? undefined : storedOf(value);
  }

  put(key: Uint8Array, value: Stored): void {
    this.#put.run(key, value);
  }

  /** Like `put`. If the key had the id of a large value, this returns it. */
  replace(key: Uint8Array, value: Stored): Stored | undefined {
    if (this.#putOverBytes.run(key, value).changes > 0) return undefined;
    const before = this.get(key);
    this.put(key, value);
    return before;
  }

  /** Puts entries in ascending order. Returns what `replace` returns for each. */
  replaceAll(entries: readonly StoredEntry[]): (Stored | undefined)[] {
    return entries.map(({ key, value }) => this.replace(key, value));
  }

  delete(key: Uint8Array): void {
    this.#delete.run(key);
  }

  range(from: Uint8Array, to: Uint8Array | undefined, limit: number): StoredEntry[] {
    const rows =
      to === undefined ? this.#rangeToEnd.all(from, limit) : this.#range.all(from, to, limit);
    const entries = this.#inOrder(from, rows);
    // Otherwise SQLite has compared the last key with `to`, or it is the last one of all.
    if (rows.length === limit) this.#checkLast(from, entries);
    return entries;
  }

  rangeDescending(from: Uint8Array, to: Uint8Array | undefined, limit: number): StoredEntry[] {
    // One more row shows whether the last one is in order with its neighbour.
    const rows =
      to === undefined
        ? this.#downFromEnd.all(from, limit + 1)
        : this.#down.all(from, to, limit + 1);
    const entries = this.#inOrder(from, rows.reverse()).reverse();
    if (to !== undefined && entries[0] !== undefined && compareBytes(entries[0].key, to) >= 0) {
      throw damageOf(this.#file, OUT_OF_ORDER);
    }
    return entries.slice(0, limit);
  }

  /** To be called when a transaction has ended without a commit. */
  afterRollback(): void {}

  /** The next keys with the lengths of their values, which are not read. */
  lengths(from: Uint8Array, limit: number): { key: Uint8Array; bytes: number }[] {
    const entries = this.#inOrder(from, this.#lengths.all(from, limit));
    return entries.map(({ key, value }) => ({ key, bytes: Number(value) }));
  }

  /**
   * SQLite finds a key by the order of its neighbours. If one of them was damaged, others may seem to be missing, too.
   * So nothing of such a range is used.
   */
  #inOrder(from: Uint8Array, rows: readonly Row[]): StoredEntry[] {
    let last: Uint8Array | undefined;
    return rows.map(([key, value, link]) => {
      const isInOrder =
        key instanceof Uint8Array &&
        (last === undefined ? compareBytes(key, from) >= 0 : compareBytes(key, last) > 0);
      if (!isInOrder) throw damageOf(this.#file, OUT_OF_ORDER);
      last = key;
      return { key, value: storedOf(value), link };
    });
  }

  /**
   * The last key of a range can be damaged, too, and out of order with the next one. A search does not find it then, so
   * it could not be deleted either.
   */
  #checkLast(from: Uint8Array, entries: readonly StoredEntry[]): void {
    const last = entries.at(-1);
    if (last === undefined) return;
    const next = this.#keyAfter.get(from, entries.length);
    const isInOrder =
      next === undefined || (next instanceof Uint8Array && compareBytes(next, last.key) > 0);
    if (!isInOrder) throw damageOf(this.#file, OUT_OF_ORDER);
  }
}

function storedOf(value: Column): Stored {
  return value instanceof Uint8Array || typeof value === "number" ? value : DAMAGED;
}
