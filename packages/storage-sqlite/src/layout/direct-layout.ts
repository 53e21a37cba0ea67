import type { Entry, OrderedTransaction, Space } from "@coterie/shard-engine";
import type Database from "better-sqlite3";
import { DAMAGED, SPACES, type Stored, Tree } from "./tree.ts";

/** How keys and values lie in the tables of a file. Its methods run in the open transaction of SQLite. */
export type Layout = Omit<OrderedTransaction, "commit" | "rollback">;

/** Writes each value straight into the tree of its space. For `meta`, and for all spaces of a file of format 1. */
export class DirectLayout implements Layout {
  /** By the ids of their spaces. */
  readonly trees: Tree[] = [];

  constructor(database: Database.Database) {
    for (const { id, table } of Object.values(SPACES)) this.trees[id] = new Tree(database, table);
  }

  get(space: Space, key: Uint8Array): Uint8Array | undefined {
    const value = this.#treeOf(space).get(key);
    return value === undefined ? undefined : bytesOf(value);
  }

  put(space: Space, key: Uint8Array, value: Uint8Array): void {
    this.#treeOf(space).put(key, value);
  }

  delete(space: Space, key: Uint8Array): void {
    this.#treeOf(space).delete(key);
  }

  range(space: Space, from: Uint8Array, to: Uint8Array | undefined, limit: number): Entry[] {
    const entries = this.#treeOf(space).range(from, to, limit);
    return entries.map(({ key, value }) => ({ key, value: bytesOf(value) }));
  }

  #treeOf(space: Space): Tree {
    return this.trees[SPACES[space].id]!;
  }
}

function bytesOf(value: Stored): Uint8Array {
  return typeof value === "number" ? DAMAGED : value;
}
