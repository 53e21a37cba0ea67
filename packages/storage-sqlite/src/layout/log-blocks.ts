import type Database from "better-sqlite3";

/** One block fills a page. */
export const BLOCK_BYTES = 8_128;
/** Blocks that are added at a time. */
const GROW_BLOCKS = 16;

/**
 * A series of bytes in rows of equal size. What was never written reads as zeros, and so does a lost block.
 *
 * To add a page, SQLite writes four more: its parent, the file's header, the list of free pages and the map of pages.
 * But a row that keeps its size is overwritten in place. So blocks are added ahead of their use, several at a time.
 */
export class LogBlocks {
  readonly #select: Database.Statement<[number]>;
  readonly #replace: Database.Statement<[number, Uint8Array]>;
  readonly #add: Database.Statement<[number]>;
  readonly #deleteBefore: Database.Statement<[number]>;
  readonly #usedAfter: Database.Statement<[number]>;
  /** The block that was used last. */
  #id: number | undefined;
  #block: Uint8Array = new Uint8Array(0);

  constructor(database: Database.Database) {
    const zeros = `zeroblob(${BLOCK_BYTES})`;
    this.#select = database.prepare<[number]>("SELECT block FROM commit_log WHERE id = ?").pluck();
    this.#replace = database.prepare("REPLACE INTO commit_log VALUES (?, ?)");
    this.#add = database.prepare(`INSERT OR IGNORE INTO commit_log VALUES (?, ${zeros})`);
    this.#deleteBefore = database.prepare("DELETE FROM commit_log WHERE id < ?");
    this.#usedAfter = database.prepare(
      `SELECT 1 FROM commit_log WHERE id > ? AND block != ${zeros}`,
    );
  }

  read(position: number, into: Uint8Array): void {
    for (let done = 0; done < into.length;) {
      const part = this.#partAt(position + done, into.length - done);
      into.set(part, done);
      done += part.length;
    }
  }

  write(position: number, bytes: Uint8Array): void {
    for (let done = 0; done < bytes.length;) {
      const part = this.#partAt(position + done, bytes.length - done);
      const id = this.#id!;
      part.set(bytes.subarray(done, done + part.length));
      this.#replace.run(id, this.#block);
      // The first write into a block always comes from the one before.
      if (done > 0 && id % GROW_BLOCKS === 0) {
        for (let ahead = 1; ahead < GROW_BLOCKS; ahead++) this.#add.run(id + ahead);
      }
      done += part.length;
    }
  }

  /** Whether anything was written to a later block than the one with this position. */
  isUsedAfter(position: number): boolean {
    return this.#usedAfter.get(idOf(position)) !== undefined;
  }

  /** Deletes the blocks before the one with this position. */
  deleteBefore(position: number): void {
    this.#deleteBefore.run(idOf(position));
    this.forget();
  }

  /** Makes the next call read from the table. */
  forget(): void {
    this.#id = undefined;
  }

  /** A view that ends with its block at the latest. */
  #partAt(position: number, bytesMax: number): Uint8Array {
    const id = idOf(position);
    if (id !== this.#id) {
      const found = this.#select.get(id);
      const isWhole = found instanceof Uint8Array && found.length === BLOCK_BYTES;
      this.#block = isWhole ? found : new Uint8Array(BLOCK_BYTES);
      this.#id = id;
    }
    const offset = position % BLOCK_BYTES;
    return this.#block.subarray(offset, offset + bytesMax);
  }
}

function idOf(position: number): number {
  return Math.floor(position / BLOCK_BYTES);
}
