import { toHex } from "@coterie/core";
import type { LinearizableKey } from "@coterie/quorum";
import type { Intents, VisibleRead } from "@coterie/quorum/internal";

interface SharedRead {
  /** The number of the latest page that had begun before it. */
  readonly afterPage: number;
  readonly deadlineMs: number;
  readonly outcome: Promise<VisibleRead>;
}

/** The reads of one page. */
export interface OpenKeyReader {
  read(key: LinearizableKey): Promise<VisibleRead>;
  end(): void;
}

/**
 * Reads the keys that the lists of a page have left open, such as those that have expired. Each costs a round, and
 * pages of one group meet the same ones. So a page takes the outcome of another page's read if that read began after
 * the page did. The key then had that state during both calls.
 */
export class PageReads {
  readonly #intents: Pick<Intents, "read">;
  /** By row, the latest read. It stays until its page ends, because other pages come to the key later. */
  readonly #reads = new Map<string, SharedRead>();
  #pages = 0;

  constructor(intents: Pick<Intents, "read">) {
    this.#intents = intents;
  }

  /** To be called before the page asks any replica. */
  begin(deadlineMs: number): OpenKeyReader {
    const page = ++this.#pages;
    const own = new Map<string, SharedRead>();
    return {
      read: async (key) => {
        const row = toHex(key.rowKey);
        const shared = this.#reads.get(row);
        if (shared !== undefined && shared.afterPage >= page && shared.deadlineMs <= deadlineMs) {
          const read = await shared.outcome;
          // It may have had less time.
          if (read.type !== "failed") return read;
        }
        const outcome = this.#intents.read(key, { deadlineMs, isHasty: true });
        const read = { afterPage: this.#pages, deadlineMs, outcome };
        this.#reads.set(row, read);
        own.set(row, read);
        return outcome;
      },
      end: () => {
        for (const [row, read] of own) if (this.#reads.get(row) === read) this.#reads.delete(row);
      },
    };
  }
}
