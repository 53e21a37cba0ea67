import type Database from "better-sqlite3";
import { DAMAGED, SPACES, type Stored, type Tree, type Unconverted } from "./tree.ts";

/** A tree keeps about 2,000 bytes of key and value in its page. The rest would get pages of its own. */
export const SMALL_BYTES_MAX = 1_900;

/** One step of the conversion looks at this many keys, and ends when it has moved this many bytes. */
const STEP_KEYS = 512;
const STEP_BYTES = 1 << 20;

/** `unconverted`: from this key on, a tree may still contain large values, which were written in format 1. */
export const LARGE_VALUES_SCHEMA: string = `
  CREATE TABLE large_values (id INTEGER PRIMARY KEY, space INTEGER, key BLOB, value BLOB);
  CREATE TABLE unconverted (space INTEGER PRIMARY KEY, key BLOB);
  ${[SPACES.rows, SPACES.linearizableKeys, SPACES.hints]
    .map(({ id, table }) => `INSERT INTO unconverted SELECT ${id}, x'' FROM ${table} LIMIT 1;`)
    .join("")}`;

type Owner = [id: number, space: number, key: Uint8Array];

/**
 * Large values, in a table of their own. The commit log and the trees have only their ids. So a large value is written
 * once, and searches stay fast: to compare a key, SQLite reads its whole row.
 *
 * Each value names its key, so a damaged id cannot read, change or free the value of another key.
 */
export class LargeValues {
  readonly #select: Database.Statement<Owner>;
  readonly #insert: Database.Statement<[number, Uint8Array, Uint8Array]>;
  readonly #update: Database.Statement<[Uint8Array, ...Owner]>;
  readonly #delete: Database.Statement<Owner>;
  readonly #unconverted: Database.Statement<[], { space: number; key: Uint8Array }>;
  readonly #convertFrom: Database.Statement<[Uint8Array, number]>;
  readonly #endConversion: Database.Statement<[number]>;

  constructor(database: Database.Database) {
    const owned = "WHERE id = ? AND space = ? AND key = ?";
    this.#select = database.prepare<Owner>(`SELECT value FROM large_values ${owned}`).pluck();
    this.#insert = database.prepare("INSERT INTO large_values VALUES (NULL, ?, ?, ?)");
    this.#update = database.prepare(`UPDATE large_values SET value = ? ${owned}`);
    this.#delete = database.prepare(`DELETE FROM large_values ${owned}`);
    this.#unconverted = database.prepare("SELECT space, CAST(key AS BLOB) AS key FROM unconverted");
    this.#convertFrom = database.prepare("UPDATE unconverted SET key = ? WHERE space = ?");
    this.#endConversion = database.prepare("DELETE FROM unconverted WHERE space = ?");
  }

  /** The value itself. One that is missing is damaged, not absent. */
  resolve(space: number, key: Uint8Array, stored: Stored): Uint8Array {
    if (typeof stored !== "number") return stored;
    const value = this.#select.get(stored, space, key);
    return value instanceof Uint8Array ? value : DAMAGED;
  }

  /** Returns the id of the new value. */
  add(space: number, key: Uint8Array, value: Uint8Array): number {
    return Number(this.#insert.run(space, key, value).lastInsertRowid);
  }

  /** False if `stored` names no large value. */
  overwrite(
    space: number,
    key: Uint8Array,
    stored: Stored | undefined,
    value: Uint8Array,
  ): boolean {
    return typeof stored === "number" && this.#update.run(value, stored, space, key).changes > 0;
  }

  /** Does nothing if `stored` names no large value. */
  free(space: number, key: Uint8Array, stored: Stored | undefined): void {
    if (typeof stored === "number") this.#delete.run(stored, space, key);
  }

  /** The keys that `convertSome` will look at next. */
  get unconverted(): Unconverted | undefined {
    const next = this.#unconverted.get();
    return next && { ...next, keys: STEP_KEYS + 1 };
  }

  /** Takes the next large values of format 1 out of their tree. False if nothing was left to do. */
  convertSome(trees: readonly Tree[]): boolean {
    const next = this.#unconverted.get();
    const tree = next && trees[next.space];
    if (next === undefined || tree === undefined) return false;
    let movedBytes = 0;
    for (const [i, { key, bytes }] of tree.lengths(next.key, STEP_KEYS + 1).entries()) {
      if (i === STEP_KEYS || movedBytes >= STEP_BYTES) {
        this.#convertFrom.run(key, next.space);
        return true;
      }
      const value = bytes > SMALL_BYTES_MAX ? tree.get(key) : undefined;
      if (!(value instanceof Uint8Array)) continue;
      tree.put(key, this.add(next.space, key, value));
      movedBytes += bytes;
    }
    this.#endConversion.run(next.space);
    return true;
  }
}
