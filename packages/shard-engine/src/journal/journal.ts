import {
  ByteReader,
  ByteWriter,
  type Clock,
  compareBytes,
  type Random,
  type RowKey,
} from "@coterie/core";
import {
  JOURNAL_TICK_MS,
  type JournalPage,
  type JournalQuestion,
  type JournalRun,
} from "../commands/journal-commands.ts";
import { HAS_JOURNALS, putMeta } from "../meta/meta-space.ts";
import { bucketIdOf, isRowKey } from "../row-format/row-key.ts";
import { entriesOf, successor } from "../store/entries-of.ts";
import type { Space } from "../store/ordered-store.ts";
import {
  type Block,
  blocksAfter,
  decodeBlock,
  type Head,
  lastPositionOf,
  putBlock,
  putHead,
  type Transaction,
} from "./journal-format.ts";

/** A block of this size still shares a page of the store with others. */
const BLOCK_BYTES = 1_700;
/** More entries than a power cut can take away. */
const START_JUMP = 2 ** 32;
/** An idle journal stores its age this seldom, because each time costs a sync. */
const TICKS_PER_SAVE = 60;
/** Reading this many bytes counts as one further unit of work. */
const WORK_BYTES = 4_096;

/** Entries of a journal, and the position of the last one. */
type Entries = Pick<JournalPage, "after" | "runs" | "more" | "gap"> & { readonly last: number };

export interface JournalPorts {
  readonly clock: Pick<Clock, "nowMs">;
  readonly random: Random;
}

/** Stores an empty journal under a new id. Cursors that do not know it need its entries from position 1 on. */
export function beginJournal(
  transaction: Transaction,
  { random, clock }: JournalPorts,
  { floor, refillFrom }: Pick<Head, "floor" | "refillFrom">,
): Journal {
  const id = (random.uint32() >>> 12) * 2 ** 32 + random.uint32();
  const head = { floor, end: floor, next: floor + 1, bytes: 0, ticks: 0, refillFrom };
  putHead(transaction, id, head);
  putMeta(transaction, HAS_JOURNALS, new Uint8Array(0));
  return new Journal(id, head, clock);
}

/** The keys that have changed in one shard, in the order of the changes. */
export class Journal {
  readonly id: number;
  /** The position up to which the scrub has read in its present pass. */
  checkedTo = 0;
  readonly #clock: Pick<Clock, "nowMs">;
  #committed: Head;
  /** The head in the open transaction, if that changes it. */
  #staged: Head | undefined;
  /** The entries of the open transaction that are in no block yet. */
  #pending: ByteWriter | undefined;
  #pendingEntries = 0;
  #pendingRowBytes = 0;
  #ticks: number;
  #ageMs = 0;

  constructor(id: number, head: Head, clock: Pick<Clock, "nowMs">) {
    this.id = id;
    this.#clock = clock;
    this.#committed = head;
    this.#ticks = head.ticks;
  }

  get isRefilling(): boolean {
    return this.#committed.refillFrom !== undefined;
  }

  get end(): number {
    return this.#committed.end;
  }

  get size(): { bytes: number; ageMs: number } {
    return { bytes: this.#committed.bytes, ageMs: this.#ageMs };
  }

  /** A power cut may have taken entries that a consumer has read. Their positions must not be used again. */
  skipPositions(): void {
    this.#stageHead().next += START_JUMP;
  }

  append(transaction: Transaction, rowKey: RowKey, rowBytes: number): void {
    if ((this.#pending?.length ?? 0) + rowKey.length > BLOCK_BYTES) this.#endBlock(transaction);
    this.#pending ??= new ByteWriter(256);
    this.#pending.block(rowKey);
    this.#pendingEntries++;
    this.#pendingRowBytes += rowBytes;
  }

  beforeCommit(transaction: Transaction): void {
    this.#endBlock(transaction);
    if (this.#staged === undefined) return;
    this.#staged.ticks = this.#ticks;
    putHead(transaction, this.id, this.#staged);
  }

  afterTransaction(committed: boolean): void {
    if (committed && this.#staged !== undefined) this.#committed = this.#staged;
    this.#staged = undefined;
    this.#pending = undefined;
    this.#pendingEntries = 0;
    this.#pendingRowBytes = 0;
  }

  /** The committed entries after the cursor's position. Undefined if some of them are damaged or missing. */
  read(
    transaction: Transaction,
    {
      journals,
      positions,
      limit,
      bytesMax,
    }: Pick<JournalQuestion, "journals" | "positions" | "limit" | "bytesMax">,
  ): Entries | undefined {
    const { floor, end, next } = this.#committed;
    const after = limit === 0 ? end : (positions[journals.indexOf(this.id)] ?? 0);
    const runs: JournalRun[] = [];
    let position = after;
    const page = (gap: string, more = true) => ({ after, runs, more, gap, last: position });
    if (after < floor) return page("unread entries were older than the feed keeps them");
    if (after >= next) return page("it was set back");
    let entries = 0;
    let bytes = 0;
    for (const stored of after < end ? blocksAfter(transaction, this.id, after) : []) {
      if (entries >= limit || bytes >= bytesMax) return page("");
      const block = decodeBlock(stored);
      if (block === undefined || block.previous > position) return undefined;
      const run = runAfter(block, position);
      runs.push(run);
      position = lastPositionOf(stored);
      entries += position - run.first + 1;
      bytes += stored.value.length;
    }
    return position < end ? undefined : page("", this.isRefilling);
  }

  /** Reads about `limit` entries for the scrub. Returns whether there are more, or undefined like `read`. */
  checkSome(transaction: Transaction, limit: number): boolean | undefined {
    const positions = [Math.max(this.checkedTo, this.#committed.floor)];
    const read = this.read(transaction, {
      journals: [this.id],
      positions,
      limit,
      bytesMax: Infinity,
    });
    this.checkedTo = read?.last ?? 0;
    return read && read.last < this.#committed.end;
  }

  tick(): void {
    this.#ticks++;
    const { ticks, bytes } = this.#committed;
    if (bytes > 0 && this.#ticks - ticks >= TICKS_PER_SAVE) this.#stageHead();
  }

  /** Enters the next rows that the shard had at first, by default of all buckets. Returns the work done. */
  refill(
    transaction: Transaction,
    workMax: number,
    spaces: readonly Space[],
    bucketIds?: readonly string[],
  ): number {
    const from = (this.#staged ?? this.#committed).refillFrom;
    if (from === undefined || workMax <= 0) return 0;
    const head = this.#stageHead();
    head.refillFrom = undefined;
    let work = 0;
    const found: [row: RowKey, bytes: number][] = [];
    // The spaces advance together, as far as the fullest one comes.
    for (const space of spaces) {
      const workEnd = work + workMax;
      for (const { key, value } of entriesOf(transaction, space, from, head.refillFrom)) {
        if ((bucketIds?.includes(bucketIdOf(key)) ?? true) && isRowKey(key))
          found.push([key, value.length]);
        work += 1 + value.length / WORK_BYTES;
        if (work < workEnd) continue;
        head.refillFrom = successor(key);
        break;
      }
    }
    const { refillFrom: next } = head;
    for (const [rowKey, bytes] of found)
      if (next === undefined || compareBytes(rowKey, next) < 0)
        this.append(transaction, rowKey, bytes);
    return work;
  }

  /**
   * Deletes blocks that are older than `keepMs` or end at or before `spentTo`, and damaged ones among them. Returns the
   * work done.
   */
  trim(transaction: Transaction, workMax: number, keepMs: number, spentTo = 0): number {
    let work = 0;
    for (const stored of blocksAfter(transaction, this.id, 0)) {
      const block = decodeBlock(stored);
      // The block may have been written at the very end of its tick.
      if (block !== undefined)
        this.#ageMs = Math.max(0, this.#ticks - block.ticks - 1) * JOURNAL_TICK_MS;
      const isNeeded = this.#ageMs < keepMs && lastPositionOf(stored) > spentTo;
      if (work >= workMax || (block !== undefined && isNeeded)) return work;
      const head = this.#stageHead();
      if (block !== undefined) head.floor = lastPositionOf(stored);
      head.bytes = Math.max(0, head.bytes - stored.key.length - stored.value.length);
      transaction.delete("journal", stored.key);
      work++;
    }
    this.#ageMs = 0;
    return work;
  }

  #stageHead(): Head {
    this.#staged ??= { ...this.#committed };
    return this.#staged;
  }

  #endBlock(transaction: Transaction): void {
    if (this.#pending === undefined) return;
    const head = this.#stageHead();
    const block: Block = {
      previous: head.end,
      first: head.next,
      ticks: this.#ticks,
      writtenAtMs: Math.max(0, Math.floor(this.#clock.nowMs())),
      meanRowBytes: Math.ceil(this.#pendingRowBytes / this.#pendingEntries),
      rows: this.#pending.finish(),
    };
    head.next += this.#pendingEntries;
    head.end = head.next - 1;
    head.bytes += putBlock(transaction, this.id, head.end, block);
    this.#pending = undefined;
    this.#pendingEntries = 0;
    this.#pendingRowBytes = 0;
  }
}

/** The bytes are copied, because a view would take its whole buffer along to another thread. */
function runAfter(block: Block, position: number): JournalRun {
  const reader = new ByteReader(block.rows);
  let { first } = block;
  for (; first <= position; first++) reader.block();
  return {
    first,
    writtenAtMs: block.writtenAtMs,
    meanRowBytes: block.meanRowBytes,
    rows: new Uint8Array(reader.raw(reader.remaining)),
  };
}
