import { compareBytes } from "@coterie/core";
import type { Entry, LinkedSpace } from "@coterie/shard-engine";
import type { OpenFile } from "../files/open-file.ts";
import type { Prefetcher } from "../prefetch/prefetcher.ts";
import { CommitLog } from "./commit-log.ts";
import type { Layout } from "./direct-layout.ts";
import { LargeValues, SMALL_BYTES_MAX } from "./large-values.ts";
import { copyOf, entryBytes } from "./log-entry.ts";
import { Mover } from "./mover.ts";
import { Overlay } from "./overlay.ts";
import { SPACES, type Stored, type StoredEntry, type Tree } from "./tree.ts";

/**
 * The layout from format 2 on. Keys are hashed, so a put straight into a tree writes a whole page for one small row.
 * Here, rows wait until several of them can share that write:
 *
 *     put ──▶ Overlay (memory) ── later, in key order (Mover) ──▶ Tree
 *                │ at the commit
 *                ▼
 *             CommitLog (read at a start, and by the scrub)
 *
 * All tables are in one file, and each step is one transaction of SQLite. So these invariants hold after any crash:
 * 1. The value of a key is its newest entry in the commit log. If that is a delete or missing, the tree decides.
 * 2. A deleted key is in neither the tree nor the overlay's index. So a range never has to skip deleted keys.
 * 3. The overlay or a tree has the id of each large value.
 */
export class LoggedLayout implements Layout {
  readonly mover: Mover;
  readonly #trees: readonly Tree[];
  readonly #log: CommitLog;
  readonly #overlay: Overlay;
  readonly #large: LargeValues;

  /** Reads the commit log. Throws `StorageError` if it is damaged. */
  constructor(file: OpenFile, trees: readonly Tree[]) {
    const { database } = file;
    this.#trees = trees;
    this.#log = new CommitLog(database);
    this.#overlay = new Overlay(this.#log);
    this.#large = new LargeValues(database);
    this.mover = new Mover(file, trees, this.#overlay, this.#large);
  }

  get(space: LinkedSpace, key: Uint8Array): Uint8Array | undefined {
    const { id } = SPACES[space];
    const recent = this.#overlay.get(id, key);
    const stored = recent === undefined ? this.#trees[id]!.get(key) : copyOf(recent);
    return stored === undefined ? undefined : this.#large.resolve(id, key, stored);
  }

  put(space: LinkedSpace, key: Uint8Array, value: Uint8Array, isBulk?: boolean): void {
    const { id } = SPACES[space];
    this.mover.checkRoom();
    if (isBulk && value.length <= SMALL_BYTES_MAX) {
      // Neighbours share their pages already. The key is absent, so no entry of the log hides this value at a replay.
      this.#trees[id]!.put(key, value);
      return;
    }
    if (value.length <= SMALL_BYTES_MAX) {
      // If the tree has the id of a large value, the mover frees it.
      this.#large.free(id, key, this.#overlay.write(id, key, value));
      return;
    }
    const before = this.#overlay.get(id, key) ?? this.#trees[id]!.get(key);
    if (this.#large.overwrite(id, key, before, value)) return;
    this.#overlay.write(id, key, this.#large.add(id, key, value));
  }

  delete(space: LinkedSpace, key: Uint8Array): void {
    const { id } = SPACES[space];
    const tree = this.#trees[id]!;
    this.mover.checkRoom();
    // The log needs the delete, too. Otherwise a replay would bring back an earlier put.
    this.#large.free(id, key, this.#overlay.write(id, key, undefined));
    // An entry has no large value. So a gap among the entries fails no write of a row.
    if (space !== "indexEntries") this.#large.free(id, key, tree.get(key));
    tree.delete(key);
  }

  range(space: LinkedSpace, from: Uint8Array, to: Uint8Array | undefined, limit: number): Entry[] {
    const { id } = SPACES[space];
    const older = this.#trees[id]!.range(from, to, limit);
    return this.#merge(id, older, this.#overlay.range(id, from, to, limit), limit, 1);
  }

  rangeDescending(
    space: LinkedSpace,
    from: Uint8Array,
    to: Uint8Array | undefined,
    limit: number,
  ): readonly Entry[] {
    const { id } = SPACES[space];
    const older = this.#trees[id]!.rangeDescending(from, to, limit);
    return this.#merge(id, older, this.#overlay.rangeDescending(id, from, to, limit), limit, -1);
  }

  /** Merges the entries of a tree with those of the overlay. Both ascend (`direction` 1), or both descend. */
  #merge(
    id: number,
    older: readonly StoredEntry[],
    newer: readonly StoredEntry[],
    limit: number,
    direction: 1 | -1,
  ): Entry[] {
    const entries: Entry[] = [];
    for (let o = 0, n = 0; entries.length < limit && (o < older.length || n < newer.length);) {
      const old = older[o];
      const recent = newer[n];
      let order = old === undefined ? 1 : -1;
      if (old !== undefined && recent !== undefined) {
        order = direction * compareBytes(old.key, recent.key);
      }
      const key = order < 0 ? old!.key : copyOf(recent!.key);
      const stored = order < 0 ? old!.value : copyOf(recent!.value);
      entries.push({ key, value: this.#large.resolve(id, key, stored) });
      if (order <= 0) o++;
      if (order >= 0) n++;
    }
    return entries;
  }

  /** What the overlay has for the key. */
  recent(space: LinkedSpace, key: Uint8Array): Stored | undefined {
    return this.#overlay.get(SPACES[space].id, key);
  }

  prefetchFor(method: "scrub" | "maintain" | "catchUp", prefetcher: Prefetcher): Promise<unknown> {
    const blocks = this.#log.nextBlocks(method === "scrub" ? "checked" : "trimmed");
    const ofLog = prefetcher.span({ table: "commit_log", from: blocks.first }, blocks.count);
    if (method === "scrub") return ofLog;
    const { space, entries } = this.mover.peek(method === "maintain");
    const ofRows = entries.map(({ key, value }) =>
      prefetcher.row(tableOf(space), copyOf(key), entryBytes(key, value)),
    );
    const ofOldRows =
      method === "maintain" && this.#prefetchUnconverted(prefetcher).catch(() => {});
    return Promise.all([ofLog, ofOldRows, ...ofRows]);
  }

  /** If this fails, the conversion meets the same fault. */
  async #prefetchUnconverted(prefetcher: Prefetcher): Promise<void> {
    const next = this.mover.unconverted;
    if (next) await prefetcher.span({ table: tableOf(next.space), from: next.key }, next.keys);
  }

  /** Checks a part of the log, or all of it. Damage is repaired from memory, and throws only if that fails. */
  scrub(isThorough: boolean): void {
    try {
      if (isThorough) this.#log.checkAll();
      else this.#log.checkSome();
    } catch {
      const fault = this.mover.renewLog();
      if (fault !== undefined) throw fault;
      this.#log.checkSome();
    }
  }

  beforeCommit(): void {
    this.mover.noteAppended(this.#overlay.appendToLog());
  }

  afterTransaction(committed: boolean): void {
    this.#overlay.afterTransaction(committed);
  }
}

function tableOf(space: number): string {
  return Object.values(SPACES).find(({ id }) => id === space)!.table;
}
