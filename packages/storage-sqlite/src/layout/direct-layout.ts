import { assert } from "@coterie/core";
import type { AnySpace, Entry, Gap, OrderedTransaction, Space } from "@coterie/shard-engine";
import type Database from "better-sqlite3";
import { LinkedTree } from "./linked-tree.ts";
import { DAMAGED, FIRST_SPACES, SPACES, type Stored, Tree } from "./tree.ts";

/** How keys and values lie in the tables of a file. Its methods run in the open transaction of SQLite. */
export type Layout = Omit<Required<OrderedTransaction<AnySpace>>, "commit" | "rollback" | "mend">;

export const JOURNAL_TABLE = "journal";

/**
 * Writes each value straight into the tree of its space. For `meta`, for all spaces of a file of format 1, and for the
 * journal. Its keys come in order and so share pages already: the commit log would only write them twice.
 */
export class DirectLayout implements Layout {
  /** By the ids of their spaces. */
  readonly trees: Tree[] = [];
  /** Files of format 1 have none. It needs no links, because each of its blocks names the one before. */
  journal: Tree | undefined;
  readonly #database: Database.Database;

  constructor(database: Database.Database) {
    this.#database = database;
    for (const { id, table } of FIRST_SPACES.map((space) => SPACES[space]))
      this.trees[id] = new Tree(database, table);
  }

  get isLinked(): boolean {
    return this.trees[0] instanceof LinkedTree;
  }

  /** For each space that has keys without links, about which share of its keys these are. */
  get unlinked(): Partial<Record<Space, number>> {
    const unlinked: Partial<Record<Space, number>> = {};
    for (const space of FIRST_SPACES) {
      const tree = this.trees[SPACES[space].id];
      const share = tree instanceof LinkedTree ? tree.unlinkedShare : 1;
      if (share !== undefined) unlinked[space] = share;
    }
    return unlinked;
  }

  /** To be called for a file of format 3. */
  useLinks(): void {
    for (const space of FIRST_SPACES) {
      this.trees[SPACES[space].id] = new LinkedTree(this.#database, space);
    }
  }

  /** To be called for a file of format 4. */
  useIndexEntries(): void {
    this.trees[SPACES.indexEntries.id] = new LinkedTree(this.#database, "indexEntries");
  }

  mend(gap: Gap): void {
    const tree = this.trees[SPACES[gap.space].id];
    if (tree instanceof LinkedTree) tree.mend(gap);
  }

  afterRollback(): void {
    for (const tree of this.trees) tree.afterRollback();
  }

  get(space: AnySpace, key: Uint8Array): Uint8Array | undefined {
    const value = this.#treeOf(space).get(key);
    return value === undefined ? undefined : bytesOf(value);
  }

  put(space: AnySpace, key: Uint8Array, value: Uint8Array): void {
    this.#treeOf(space).put(key, value);
  }

  delete(space: AnySpace, key: Uint8Array): void {
    this.#treeOf(space).delete(key);
  }

  range(space: AnySpace, from: Uint8Array, to: Uint8Array | undefined, limit: number): Entry[] {
    const entries = this.#treeOf(space).range(from, to, limit);
    return entries.map(({ key, value }) => ({ key, value: bytesOf(value) }));
  }

  rangeDescending(
    space: AnySpace,
    from: Uint8Array,
    to: Uint8Array | undefined,
    limit: number,
  ): readonly Entry[] {
    const entries = this.#treeOf(space).rangeDescending(from, to, limit);
    return entries.map(({ key, value }) => ({ key, value: bytesOf(value) }));
  }

  #treeOf(space: AnySpace): Tree {
    const tree = space === "journal" ? this.journal : this.trees[SPACES[space].id];
    assert(tree !== undefined, "a space was used before the layout was upgraded");
    return tree;
  }
}

function bytesOf(value: Stored): Uint8Array {
  return typeof value === "number" ? DAMAGED : value;
}
