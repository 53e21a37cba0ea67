import type { Clock } from "@coterie/core";
import { type OrderedTransaction, StorageError } from "../store/ordered-store.ts";
import type { DamagedRows } from "./damaged-rows.ts";
import type { MerkleLeaves } from "./merkle-leaves.ts";
import type { PartitionWalk } from "./partition-walk.ts";

/**
 * After its first change, a partition waits this long until its sums are stored again (see `MerkleLeaves`). So the
 * stored ones are deleted at most once in this time.
 */
const FLUSH_PERIOD_MS = 60_000;
/** Partitions whose sums are stored in one transaction. The sums of 256 leaves take 2.3 KB. */
const FLUSH_PARTITIONS = 64;

/** Limits of one step. All writes of the shard wait while a step runs. */
const STEP_PARTITIONS = 64;
const STEP_BYTES = 1 << 20;

/** Pauses between steps: while some sums are not known, in the first pass after a start, and while entries wait. */
const UNREAD_PAUSE_MS = 5;
const PASS_PAUSE_MS = 250;
const FLUSH_PAUSE_MS = 1_000;
const REST_MAX_MS = 10_000;
/** How often a partition is tried again that the disk could not return. */
const UNREADABLE_MS = 60_000;
/** Later passes over all rows take this long. */
const PASS_MS = 86_400_000;

/**
 * The background work of a shard. It reads partitions whose sums are not known. It verifies the checksum of each row,
 * and compares the leaves with the rows, partition by partition. And it writes the entries of partitions that have not
 * changed for a while. Writes continue between its steps. If the disk cannot return a partition, the others are read
 * all the same.
 */
export class Scrub {
  readonly #leaves: MerkleLeaves;
  readonly #damagedRows: DamagedRows;
  readonly #shard: { readonly shard: number; readonly shards: number };
  readonly #clock: Pick<Clock, "nowMs">;
  #next: number;
  #passes = 0;

  constructor(
    leaves: MerkleLeaves,
    damagedRows: DamagedRows,
    shard: { shard: number; shards: number },
    clock: Pick<Clock, "nowMs">,
  ) {
    this.#leaves = leaves;
    this.#damagedRows = damagedRows;
    this.#shard = shard;
    this.#clock = clock;
    this.#next = shard.shard;
  }

  /** Reads on, at most `rowsMax` rows. */
  step(transaction: OrderedTransaction, rowsMax: number): void {
    let rows = 0;
    let bytes = 0;
    for (let visited = 0; visited < STEP_PARTITIONS; visited++) {
      const walk = this.#leaves.walk(this.#next, this.#clock.nowMs());
      if (walk === undefined) return;
      for (let ended = false; !ended; ) {
        if (rows >= rowsMax || bytes >= STEP_BYTES) return;
        const step = this.#stepOf(walk, transaction, rowsMax - rows);
        rows += step.rows;
        bytes += step.bytes;
        ended = step.ended;
      }
      this.#leaves.endWalk(walk, this.#clock.nowMs());
      if (walk.partition === this.#next) this.#advance();
    }
  }

  /** Reads the next rows of the walk. If the partition cannot be read, the next step reads another one. */
  #stepOf(walk: PartitionWalk, transaction: OrderedTransaction, rowsMax: number) {
    try {
      const step = walk.step(transaction, rowsMax, (row) => this.#damagedRows.add(row));
      if (step.ended && !this.#leaves.isConfirmedBy(walk)) walk.lookAhead(transaction);
      return step;
    } catch (error) {
      // A store may put a read off until it has the pages. That is no fault.
      if (!(error instanceof Error)) throw error;
      const isDamaged = error instanceof StorageError && error.kind === "corrupt";
      this.#leaves.setAside(walk, this.#clock.nowMs() + UNREADABLE_MS, isDamaged);
      if (walk.partition === this.#next) this.#advance();
      throw error;
    }
  }

  get flushIsDue(): boolean {
    const sinceMs = this.#leaves.unflushedSinceMs;
    return sinceMs !== undefined && sinceMs <= this.#clock.nowMs() - FLUSH_PERIOD_MS;
  }

  flush(transaction: OrderedTransaction): void {
    this.#leaves.flush(transaction, this.#clock.nowMs() - FLUSH_PERIOD_MS, FLUSH_PARTITIONS);
  }

  /** Milliseconds until the next step of `rowsMax` rows. */
  pauseMs(rowsMax: number): number {
    const { hasToRead, space, totals } = this.#leaves;
    if (space === undefined) return PASS_PAUSE_MS;
    if (hasToRead) return UNREAD_PAUSE_MS;
    if (this.#passes === 0) return PASS_PAUSE_MS;
    const waiting = this.#leaves.unflushedSinceMs !== undefined;
    const partitions = space.partitions / this.#shard.shards;
    const steps = Math.max(
      totals.rows / rowsMax,
      totals.rowBytes / STEP_BYTES,
      partitions / STEP_PARTITIONS,
    );
    const evenMs = Math.max(PASS_PAUSE_MS, PASS_MS / steps);
    return Math.min(waiting ? FLUSH_PAUSE_MS : REST_MAX_MS, evenMs);
  }

  #advance(): void {
    this.#next += this.#shard.shards;
    if (this.#next < this.#leaves.space!.partitions) return;
    this.#next = this.#shard.shard;
    this.#passes++;
  }
}
