import { ByteReader, ByteWriter, type Clock, encodeUtf8 } from "@coterie/core";
import type { Verified } from "../commands/shard-questions.ts";
import { decodeMeta, putMeta, SCRUBBED } from "../meta/meta-space.ts";
import { isSameGap, LostKeys } from "../store/lost-keys.ts";
import type { Gap, OrderedTransaction } from "../store/ordered-store.ts";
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
/** The end of the last pass is stored at most this often, and when the shard closes. */
const SAVE_PERIOD_MS = 3_600_000;

/** What the scrub reads in each pass after the rows. */
export interface FurtherChecks {
  readonly hasEnded: boolean;
  /** About how many entries there are. */
  readonly entries: number;
  rewind(): void;
  step(transaction: OrderedTransaction, entriesMax: number): void;
  /** Goes past the place at which the last step has failed. */
  skip(): void;
}

interface Parts {
  readonly leaves: MerkleLeaves;
  readonly damagedRows: DamagedRows;
  readonly further: FurtherChecks;
  readonly shard: number;
  readonly shards: number;
  readonly clock: Pick<Clock, "nowMs">;
}

/**
 * The background work of a shard. It reads partitions whose sums are not known. In each *pass* it verifies the checksum
 * of each row, compares the leaves with the rows, partition by partition, and then reads all other data. And it writes
 * the entries of partitions that have not changed for a while. Writes continue between its steps. If the disk cannot
 * return a partition, the others are read all the same.
 */
export class Scrub {
  readonly #leaves: MerkleLeaves;
  readonly #damagedRows: DamagedRows;
  readonly #further: FurtherChecks;
  readonly #shard: { readonly shard: number; readonly shards: number };
  readonly #clock: Pick<Clock, "nowMs">;
  /** The next partition of this pass. After the last one, the further checks run. */
  #next: number;
  #passes = 0;
  /** How many passes had ended when an operator last asked for one. */
  #passesBeforeAsked = 0;
  /** What could not be read in this pass, and in the last one. */
  #fault: string | undefined;
  #lastFault: string | undefined;
  #lastGap: Gap | undefined;
  /** When the last pass ended. Before the first one, when the scrub first ran on this store. */
  #endedAtMs: number;
  #savedMs: number | undefined;

  constructor(transaction: OrderedTransaction, parts: Parts) {
    this.#leaves = parts.leaves;
    this.#damagedRows = parts.damagedRows;
    this.#further = parts.further;
    this.#shard = parts;
    this.#clock = parts.clock;
    this.#next = parts.shard;
    const sealed = transaction.get("meta", encodeUtf8(SCRUBBED));
    const saved = sealed && decodeMeta(sealed);
    this.#savedMs = saved && new ByteReader(saved).varint();
    this.#endedAtMs = this.#savedMs ?? this.#clock.nowMs();
  }

  /** How long ago all data was last verified. */
  get ageMs(): number {
    return Math.max(0, this.#clock.nowMs() - this.#endedAtMs);
  }

  /** Why the last pass or this one could not read all that is no row. `MerkleLeaves` tries rows again by itself. */
  get fault(): string | undefined {
    return this.#fault ?? this.#lastFault;
  }

  /** Reads on, at most `rowsMax` rows. */
  step(transaction: OrderedTransaction, rowsMax: number): void {
    let rows = 0;
    let bytes = 0;
    for (let visited = 0; visited < STEP_PARTITIONS; visited++) {
      if (this.#leaves.space === undefined) return;
      if (this.#next >= this.#leaves.space.partitions && !this.#leaves.hasToRead) {
        this.#checkFurther(transaction, Math.max(1, rowsMax - rows));
        return;
      }
      const walk = this.#leaves.walk(this.#next, this.#clock.nowMs())!;
      for (let ended = false; !ended;) {
        if (rows >= rowsMax || bytes >= STEP_BYTES) return;
        const step = this.#stepOf(walk, transaction, rowsMax - rows);
        rows += step.rows;
        bytes += step.bytes;
        ended = step.ended;
      }
      this.#leaves.endWalk(walk, this.#clock.nowMs());
      if (walk.partition === this.#next) this.#next += this.#shard.shards;
    }
  }

  /** Begins a new pass for an operator, who takes its steps with `verify`. */
  beginPass(): void {
    this.#next = this.#shard.shard;
    this.#passesBeforeAsked = this.#passes;
    this.#fault = undefined;
    this.#leaves.rewind();
    this.#further.rewind();
  }

  /** Takes a step of the pass that an operator has asked for, unless it has ended. */
  verify(transaction: OrderedTransaction, rowsMax: number): Verified {
    const hasEnded = (): boolean => this.#passes > this.#passesBeforeAsked || !this.#leaves.space;
    if (!hasEnded()) this.step(transaction, rowsMax);
    if (hasEnded()) return { type: "verified", share: 1 };
    const { rows } = this.#leaves.totals;
    const ofRows = Math.min(1, this.#next / this.#leaves.space!.partitions);
    return { type: "verified", share: (ofRows * rows) / (rows + this.#further.entries + 1) };
  }

  /** Reads the next rows of the walk. If the partition cannot be read, the next step reads another one. */
  #stepOf(walk: PartitionWalk, transaction: OrderedTransaction, rowsMax: number) {
    try {
      const step = walk.step(transaction, rowsMax, (rowKey) => this.#damagedRows.add(rowKey));
      if (step.ended && !this.#leaves.isConfirmedBy(walk)) walk.lookAhead(transaction);
      return step;
    } catch (error) {
      if (this.#isLasting(error)) {
        this.#leaves.setAside(walk, this.#clock.nowMs() + UNREADABLE_MS, error);
        if (walk.partition === this.#next) this.#next += this.#shard.shards;
      }
      throw error;
    }
  }

  #checkFurther(transaction: OrderedTransaction, entriesMax: number): void {
    try {
      this.#further.step(transaction, entriesMax);
    } catch (error) {
      if (this.#isLasting(error)) {
        this.#fault ??= error.message;
        this.#further.skip();
      }
      throw error;
    }
    if (!this.#further.hasEnded) return;
    this.#further.rewind();
    this.#next = this.#shard.shard;
    this.#passes++;
    [this.#lastFault, this.#fault] = [this.#fault, undefined];
    this.#endedAtMs = this.#clock.nowMs();
  }

  /** Whether the next step would fail in the same way. A gap is mended before it, unless the disk refuses that. */
  #isLasting(thrown: unknown): thrown is Error {
    // A store may put a read off until it has the pages. That is no fault.
    if (!(thrown instanceof LostKeys)) return thrown instanceof Error;
    const isKnown = isSameGap(thrown.gap, this.#lastGap);
    this.#lastGap = thrown.gap;
    return isKnown;
  }

  get flushIsDue(): boolean {
    if (this.#savedMs !== undefined && this.#endedAtMs - this.#savedMs >= SAVE_PERIOD_MS)
      return true;
    const sinceMs = this.#leaves.unflushedSinceMs;
    return sinceMs !== undefined && sinceMs <= this.#clock.nowMs() - FLUSH_PERIOD_MS;
  }

  flush(transaction: OrderedTransaction): void {
    this.#leaves.flush(transaction, this.#clock.nowMs() - FLUSH_PERIOD_MS, FLUSH_PARTITIONS);
    this.save(transaction);
  }

  /** Stores when the last pass ended. If the commit fails, the next start only finds an earlier time. */
  save(transaction: OrderedTransaction): void {
    if (this.#leaves.space === undefined || this.#savedMs === this.#endedAtMs) return;
    this.#savedMs = this.#endedAtMs;
    const wallMs = Math.max(0, Math.floor(this.#endedAtMs));
    putMeta(transaction, SCRUBBED, new ByteWriter(8).varint(wallMs).finish());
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
      (totals.rows + this.#further.entries) / rowsMax,
      totals.rowBytes / STEP_BYTES,
      partitions / STEP_PARTITIONS,
    );
    const evenMs = Math.max(PASS_PAUSE_MS, PASS_MS / steps);
    return Math.min(waiting ? FLUSH_PAUSE_MS : REST_MAX_MS, evenMs);
  }
}
