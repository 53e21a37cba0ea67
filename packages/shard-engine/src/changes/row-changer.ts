import type { RowKey } from "@coterie/core";
import type { DamagedRows } from "../leaves/damaged-rows.ts";
import type { MerkleLeaves } from "../leaves/merkle-leaves.ts";
import type { ShardMeta } from "../meta/shard-meta.ts";
import type { HeldRow } from "../row-format/held-row.ts";
import { encodeRow, type StoredRow } from "../row-format/row-codec.ts";
import type { OrderedTransaction } from "../store/ordered-store.ts";

/** Why a row changes. A client's delete is a `write`. A row that leaves this replica may live on at the others. */
export type Cause =
  | "write" // a new version, or an accepted proposal
  | "merge" // a copy from another replica
  | "confirmed" // a linearizable state is accepted again with a higher ballot, as by the first read in an epoch
  | "bookkeeping" // live values stay: a clock gets shorter, an expired value goes, or a promise is made or dropped
  | "collected" // a deleted or expired key is forgotten for good
  | "dropped" // its bucket was dropped
  | "moved" // the ring has given the row to other nodes
  | "outdated" // the other replicas may have collected it while this one was away
  | "damaged";

export interface RowChange {
  /** In `linearizableKeys`, `linearizableRowOf` decodes what is stored. */
  readonly space: "rows" | "linearizableKeys";
  /** Undefined for a row that is dropped because its key is damaged. */
  readonly partition: number | undefined;
  readonly rowKey: RowKey;
  readonly before: HeldRow;
  /** Undefined if the row is deleted. */
  readonly after?: StoredRow | undefined;
  readonly cause: Cause;
}

export interface RowObserver {
  /** What the observer writes here commits together with the row. It must copy the bytes that it keeps. */
  changed(transaction: OrderedTransaction, change: RowChange): void;
  /** Only now may others be told of the changes. `inDoubt`: they are undone, but the next start may find them. */
  afterTransaction(committed: boolean, inDoubt: boolean): void;
}

/** The only writer of the rows and linearizable keys of a running shard. It keeps all that follows from them right. */
export class RowChanger {
  readonly #meta: ShardMeta;
  readonly #leaves: MerkleLeaves;
  readonly #damagedRows: DamagedRows;
  readonly #observers: readonly RowObserver[];
  #isInKeyOrder = false;

  constructor(
    meta: ShardMeta,
    leaves: MerkleLeaves,
    damagedRows: DamagedRows,
    observers: readonly RowObserver[],
  ) {
    this.#meta = meta;
    this.#leaves = leaves;
    this.#damagedRows = damagedRows;
    this.#observers = observers;
  }

  /** Runs work that changes neighbouring rows. The store can write those more cheaply. */
  inKeyOrder<T>(work: () => T): T {
    this.#isInKeyOrder = true;
    try {
      return work();
    } finally {
      this.#isInKeyOrder = false;
    }
  }

  change(transaction: OrderedTransaction, change: RowChange): void {
    const { space, partition, rowKey, before, after } = change;
    const value = after && encodeRow(rowKey, after.n, after.ownDot, after.versions);
    if (value === undefined) transaction.delete(space, rowKey);
    else transaction.put(space, rowKey, value, this.#isInKeyOrder && before.state === "absent");
    if (space === "rows") {
      const bytes = value?.length ?? 0;
      if (partition !== undefined)
        this.#leaves.stage(transaction, partition, rowKey, before, after, bytes);
      this.#damagedRows.forget(rowKey);
    } else if (after === undefined) this.#meta.countLinearizableKey(-1);
    else if (before.state === "absent") this.#meta.countLinearizableKey(1);
    for (const observer of this.#observers) observer.changed(transaction, change);
  }

  afterTransaction(committed: boolean, inDoubt: boolean): void {
    for (const observer of this.#observers) observer.afterTransaction(committed, inDoubt);
  }
}
