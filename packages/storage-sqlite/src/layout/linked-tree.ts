import { compareBytes } from "@coterie/core";
import { type Gap, type LinkedSpace, LostKeys, successor } from "@coterie/shard-engine";
import type Database from "better-sqlite3";
import { damageOf, pathOf } from "../sqlite-error.ts";
import type { Column } from "./range-query.ts";
import {
  DAMAGED,
  FIRST_SPACES,
  OUT_OF_ORDER,
  SPACES,
  type Stored,
  type StoredEntry,
  Tree,
  type Unconverted,
} from "./tree.ts";

/** For each space whose rows are from an earlier format: the key from which they may still lack links. */
export const UNLINKED_TABLE = "unlinked";
/** The key of a row before all others, which has the link to the first key. SQLite sorts numbers before bytes. */
const START = 0;
/** One step of the conversion links this many keys. */
const STEP_KEYS = 512;

type Key = Uint8Array | typeof START;

/** Two keys between which the tree has none. */
interface Neighbours {
  readonly before: Key;
  /** Undefined at the end of the tree. */
  readonly next: Uint8Array | undefined;
  /** How the stored link differs from the right one: 0 if nothing is missing. Undefined if there is no link yet. */
  readonly fault: number | undefined;
}

/**
 * A tree that proves that a key is absent. SQLite has no checksums, so damage to a page can hide rows, and a row that
 * is not found has no checksum to fail. So each row has a *link*: a checksum of its own key and of the next one. A key
 * is absent only if its two neighbours are linked, and a range is complete only if all its rows are. (DNSSEC proves in
 * the same way that a name does not exist.)
 *
 * A read that meets a broken link throws `LostKeys`. A write leaves the link broken on both sides of its key, so only
 * `mend` ends the doubt. Neighbours mostly share a page, so links cost few reads and writes of the disk.
 */
export class LinkedTree extends Tree {
  readonly #file: string;
  readonly #space: LinkedSpace;
  readonly #around: Database.Statement<[Uint8Array, Uint8Array], [Column, Column, Column]>;
  readonly #insert: Database.Statement<[Uint8Array, Stored, number | null]>;
  readonly #overwriteBytes: Database.Statement<[Stored, Uint8Array]>;
  readonly #overwrite: Database.Statement<[Stored, Uint8Array]>;
  readonly #setLink: Database.Statement<[number, Key]>;
  readonly #unlinkedFrom: Database.Statement<[], Uint8Array>;
  readonly #linkFrom: Database.Statement<[Uint8Array]>;
  readonly #endConversion: Database.Statement<[]>;
  /** The neighbours that were found last. Rows that are copied in key order all go between the same two. */
  #last: Neighbours | undefined;
  /** Whether the last key was absent. The next one probably is, too, so a search for its row would be in vain. */
  #wasAbsent = false;

  constructor(database: Database.Database, space: LinkedSpace) {
    const { table, id } = SPACES[space];
    super(database, table, true);
    this.#file = pathOf(database);
    this.#space = space;
    this.#around = database.prepare(
      `SELECT key, link, (SELECT key FROM ${table} WHERE key >= ? ORDER BY key LIMIT 1)
       FROM ${table} WHERE key < ? ORDER BY key DESC LIMIT 1`,
    );
    this.#around.raw();
    this.#insert = database.prepare(`INSERT INTO ${table} VALUES (?, ?, ?)`);
    const overwrite = `UPDATE ${table} SET value = ? WHERE key = ?`;
    this.#overwrite = database.prepare(overwrite);
    this.#overwriteBytes = database.prepare(`${overwrite} AND typeof(value) = 'blob'`);
    this.#setLink = database.prepare(`UPDATE ${table} SET link = ? WHERE key = ?`);
    const ofSpace = `WHERE space = ${id}`;
    this.#unlinkedFrom = database.prepare(
      `SELECT CAST(key AS BLOB) FROM ${UNLINKED_TABLE} ${ofSpace}`,
    );
    this.#unlinkedFrom.pluck();
    this.#linkFrom = database.prepare(`UPDATE ${UNLINKED_TABLE} SET key = ? ${ofSpace}`);
    this.#endConversion = database.prepare(`DELETE FROM ${UNLINKED_TABLE} ${ofSpace}`);
  }

  override get(key: Uint8Array): Stored | undefined {
    const value = this.#wasAbsent ? undefined : super.get(key);
    if (value !== undefined) return value;
    const neighbours = this.#neighboursOf(key);
    this.#wasAbsent = !isSame(neighbours.next, key);
    if (!this.#wasAbsent) return super.get(key) ?? DAMAGED;
    this.#check(neighbours);
    return undefined;
  }

  override put(key: Uint8Array, value: Stored): void {
    this.replace(key, value);
  }

  override replace(key: Uint8Array, value: Stored): Stored | undefined {
    return this.replaceAll([{ key, value }])[0];
  }

  /** New keys between the same two neighbours get their final links at once, which halves the statements. */
  override replaceAll(entries: readonly StoredEntry[]): (Stored | undefined)[] {
    const replaced: (Stored | undefined)[] = [];
    while (replaced.length < entries.length) {
      const { key, value } = entries[replaced.length]!;
      if (!this.#wasAbsent && this.#overwriteBytes.run(value, key).changes > 0) {
        replaced.push(undefined);
        continue;
      }
      const neighbours = this.#neighboursOf(key);
      this.#wasAbsent = !isSame(neighbours.next, key);
      if (this.#wasAbsent)
        replaced.length = this.#insertBetween(neighbours, entries, replaced.length);
      else {
        replaced.push(super.get(key));
        this.#overwrite.run(value, key);
      }
    }
    return replaced;
  }

  /** Inserts the entries from number `first` on that belong between the neighbours. Returns the number after them. */
  #insertBetween(
    { before, next, fault }: Neighbours,
    entries: readonly StoredEntry[],
    first: number,
  ): number {
    this.#link({ before, next: entries[first]!.key, fault });
    for (let at = first; ; at++) {
      const { key, value } = entries[at]!;
      const following = entries[at + 1]?.key;
      const isLast = isBeyond(following, next);
      const link = this.#linkOf(key, isLast ? next : following);
      this.#insert.run(key, value, fault === undefined ? null : link ^ fault);
      if (!isLast) continue;
      this.#last = { before: new Uint8Array(key), next, fault };
      return at + 1;
    }
  }

  override delete(key: Uint8Array): void {
    const { before, next: found, fault } = this.#neighboursOf(key);
    if (!isSame(found, key)) return;
    const after = this.#neighboursOf(successor(key));
    super.delete(key);
    this.#last = { before, next: after.next, fault: fault === 0 ? (after.fault ?? 0) : fault };
    this.#link(this.#last);
  }

  override range(from: Uint8Array, to: Uint8Array | undefined, limit: number): StoredEntry[] {
    const entries = super.range(from, to, limit);
    if (limit === 0 || (to !== undefined && compareBytes(from, to) >= 0)) return entries;
    this.#checkStart(from, to, entries[0]);
    this.#checkBetween(entries);
    if (entries.length < limit) this.#checkEnd(to, entries.at(-1));
    return entries;
  }

  override rangeDescending(
    from: Uint8Array,
    to: Uint8Array | undefined,
    limit: number,
  ): StoredEntry[] {
    const entries = super.rangeDescending(from, to, limit);
    if (limit === 0 || (to !== undefined && compareBytes(from, to) >= 0)) return entries;
    if (entries.length < limit) this.#checkStart(from, to, entries.at(-1));
    this.#checkBetween(entries.toReversed());
    this.#checkEnd(to, entries[0]);
    return entries;
  }

  override afterRollback(): void {
    this.#last = undefined;
  }

  /** Links the two keys of a gap, if they are still neighbours. Whatever was between them is absent from then on. */
  mend({ before, next }: Gap): void {
    const found = this.#neighboursOf(before === undefined ? new Uint8Array(0) : successor(before));
    if (found.fault === undefined || !isSame(found.next, next)) return;
    this.#last = { ...found, fault: 0 };
    this.#link(this.#last);
  }

  /** The keys that `linkSome` will link next. Undefined if all keys have links. */
  get unlinked(): Unconverted | undefined {
    const key = this.#unlinkedFrom.get();
    return key && { space: SPACES[this.#space].id, key, keys: STEP_KEYS + 1 };
  }

  /** About which share of the keys has no links yet. Undefined if all have. */
  get unlinkedShare(): number | undefined {
    const from = this.#unlinkedFrom.get();
    if (from === undefined) return undefined;
    // These keys begin with a hash, so they are spread evenly.
    const isSpread = this.#space === "rows" || this.#space === "linearizableKeys";
    return isSpread && from.length >= 4 ? 1 - Buffer.from(from).readUint32BE() / 2 ** 32 : 1;
  }

  /** Gives the next rows of an earlier format their links. */
  linkSome(): void {
    const from = this.#unlinkedFrom.get();
    if (from === undefined) return;
    const keys = this.lengths(from, STEP_KEYS + 1).map(({ key }) => key);
    for (const [i, before] of keys.slice(0, STEP_KEYS).entries()) {
      this.#link({ before, next: keys[i + 1], fault: 0 });
    }
    this.#last = undefined;
    if (keys.length > STEP_KEYS) this.#linkFrom.run(keys[STEP_KEYS]!);
    else this.#endConversion.run();
  }

  /** Makes the row before all others. */
  addStart(database: Database.Database): void {
    const [first] = this.lengths(new Uint8Array(0), 1);
    const insert = `INSERT INTO ${SPACES[this.#space].table} VALUES (${START}, x'', ?)`;
    database.prepare(insert).run(this.#linkOf(START, first?.key));
  }

  /** The last key below `key`, and the one after it. That one is `key` itself if the tree has it. */
  #neighboursOf(key: Uint8Array): Neighbours {
    const last = this.#last;
    if (
      last !== undefined &&
      isBefore(last.before, key) &&
      (last.next === undefined || compareBytes(key, last.next) < 0)
    )
      return last;
    const [before, link = null, found = null] = this.#around.get(key, key) ?? [];
    const next = found === null ? undefined : found;
    const isInOrder =
      (before === START || before instanceof Uint8Array) &&
      isBefore(before, key) &&
      (next === undefined || (next instanceof Uint8Array && compareBytes(key, next) <= 0));
    if (!isInOrder) throw damageOf(this.#file, OUT_OF_ORDER);
    this.#last = { before, next, fault: this.#faultOf(before, link, next) };
    return this.#last;
  }

  /** Checks that no key is missing from `from` up to the first entry of a range, or to its end if it is empty. */
  #checkStart(from: Uint8Array, to: Uint8Array | undefined, first: StoredEntry | undefined): void {
    const neighbours = this.#neighboursOf(from);
    const { next } = neighbours;
    const isFirst = first === undefined ? isBeyond(next, to) : isSame(next, first.key);
    if (!isFirst) throw damageOf(this.#file, OUT_OF_ORDER);
    this.#check(neighbours);
  }

  #checkBetween(entries: readonly StoredEntry[]): void {
    for (let i = 1; i < entries.length; i++) {
      const { key: before, link = null } = entries[i - 1]!;
      const { key: next } = entries[i]!;
      if (link === this.#linkOf(before, next)) continue;
      this.#check({ before, next, fault: this.#faultOf(before, link, next) });
    }
  }

  /** Checks that no key is missing after the last entry of a range. */
  #checkEnd(to: Uint8Array | undefined, last: StoredEntry | undefined): void {
    if (last === undefined) return;
    const neighbours = this.#neighboursOf(successor(last.key));
    if (!isBeyond(neighbours.next, to)) throw damageOf(this.#file, OUT_OF_ORDER);
    this.#check(neighbours);
  }

  /** Throws if the link between two neighbours is broken. */
  #check({ before, next, fault }: Neighbours): void {
    if (!fault) return;
    // Other replicas can replace lost rows, but no metadata. And no link helps if searches do not find the neighbours.
    if (this.#space === "meta") throw damageOf(this.#file, "some of its metadata is missing");
    for (const key of [before, next]) {
      if (key === START || key === undefined) continue;
      const isFound =
        isSame(this.#neighboursOf(key).next, key) &&
        isSame(this.#neighboursOf(successor(key)).before, key);
      if (!isFound) throw damageOf(this.#file, OUT_OF_ORDER);
    }
    const gap = { space: this.#space, before: before === START ? undefined : before, next };
    const source = this.#space === "indexEntries" ? "its rows" : "other replicas";
    throw new LostKeys(`${this.#file} has lost keys, which ${source} will bring back`, gap);
  }

  #faultOf(before: Key, link: Column, next: Uint8Array | undefined): number | undefined {
    const right = this.#linkOf(before, next);
    if (link === right) return 0;
    const from = link === null ? this.#unlinkedFrom.get() : undefined;
    if (from !== undefined && !isBefore(before, from)) return undefined;
    return right ^ Number(link) || 1;
  }

  #link({ before, next, fault }: Neighbours): void {
    if (fault !== undefined) this.#setLink.run(this.#linkOf(before, next) ^ fault, before);
  }

  /** FNV-1a of the space and both keys. */
  #linkOf(before: Key, next: Uint8Array | undefined): number {
    return hashOn(hashOn(0x811c9dc5 ^ SPACES[this.#space].id, before || undefined), next);
  }
}

/**
 * Gives the tables of all spaces links, in the open transaction. It links the first keys of each table at once, and so
 * all keys of a new file.
 */
export function addLinks(database: Database.Database): void {
  database.exec(`CREATE TABLE ${UNLINKED_TABLE} (space INTEGER PRIMARY KEY, key BLOB)`);
  for (const space of FIRST_SPACES) {
    const { table, id } = SPACES[space];
    database.exec(
      `ALTER TABLE ${table} ADD COLUMN link INTEGER; INSERT INTO ${UNLINKED_TABLE} VALUES (${id}, x'')`,
    );
    const tree = new LinkedTree(database, space);
    tree.addStart(database);
    tree.linkSome();
  }
}

/** Creates the table for the entries of indexes, in the open transaction. It has links from its beginning. */
export function addIndexEntries(database: Database.Database): void {
  const columns = "key BLOB PRIMARY KEY, value BLOB NOT NULL, link INTEGER";
  database.exec(`CREATE TABLE ${SPACES.indexEntries.table} (${columns}) WITHOUT ROWID`);
  new LinkedTree(database, "indexEntries").addStart(database);
}

function hashOn(hash: number, key: Uint8Array | undefined): number {
  let sum = Math.imul(hash ^ (key?.length ?? -1), 0x01000193);
  for (let i = 0; key !== undefined && i < key.length; i++)
    sum = Math.imul(sum ^ key[i]!, 0x01000193);
  return sum;
}

function isBefore(before: Key, key: Uint8Array): boolean {
  return before === START || compareBytes(before, key) < 0;
}

/** Whether a key, or the end of the tree, lies outside a range that ends at `to`. */
function isBeyond(key: Uint8Array | undefined, to: Uint8Array | undefined): boolean {
  return key === undefined || (to !== undefined && compareBytes(key, to) >= 0);
}

function isSame(a: Key | undefined, b: Uint8Array | undefined): boolean {
  return a instanceof Uint8Array && b !== undefined ? compareBytes(a, b) === 0 : a === b;
}
