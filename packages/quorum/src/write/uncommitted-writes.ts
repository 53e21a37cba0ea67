import { type RowKey, toHex } from "@coterie/core";

/** A write that this node has minted, and whose commit has not ended yet. */
export interface UncommittedWrite {
  readonly row: string;
  /** A later write to the same row had this one in its version set, and has sent it to other nodes. */
  readonly isInLaterWrite: boolean;
}

/** The open writes of one row. */
interface OpenRow {
  count: number;
  /** The number of the last one. */
  last: number;
}

class Open implements UncommittedWrite {
  readonly row: string;
  readonly #number: number;
  readonly #openRow: OpenRow;
  #wasInLaterWrite: boolean | undefined;

  constructor(row: string, openRow: OpenRow) {
    this.row = row;
    this.#openRow = openRow;
    openRow.count++;
    this.#number = ++openRow.last;
  }

  get isInLaterWrite(): boolean {
    return this.#wasInLaterWrite ?? this.#openRow.last > this.#number;
  }

  /** Later writes do not carry this one any more. */
  close(): void {
    this.#wasInLaterWrite = this.isInLaterWrite;
  }
}

/**
 * The writes of this node between staging and commit. A write sees the uncommitted rows of its batch, and it replicates
 * the complete version set, which includes earlier writes of that batch. If their commit then fails, an earlier write
 * may be stored on other nodes although each of its own copies was refused. Such a write is in doubt, not failed.
 */
export class UncommittedWrites {
  readonly #rows = new Map<string, OpenRow>();

  /** A write to `row` was minted. The result is to be passed to `leave`. */
  enter(row: RowKey): UncommittedWrite {
    const hexKey = toHex(row);
    const openRow = this.#rows.get(hexKey) ?? { count: 0, last: 0 };
    this.#rows.set(hexKey, openRow);
    return new Open(hexKey, openRow);
  }

  /** The commit of this write has succeeded or failed. */
  leave(write: UncommittedWrite): void {
    (write as Open).close();
    const openRow = this.#rows.get(write.row)!;
    if (--openRow.count === 0) this.#rows.delete(write.row);
  }
}
