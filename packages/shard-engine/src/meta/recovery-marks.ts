import { ByteReader, ByteWriter } from "@coterie/core";
import type { OrderedTransaction } from "../store/ordered-store.ts";
import {
  deleteMeta,
  deleteMetaUnder,
  getMeta,
  listMeta,
  putMeta,
  RECOVERING,
  RECOVERING_ALL,
} from "./meta-space.ts";

/** The epoch of a mark that has none yet. Such a partition cannot end its recovery. */
const EPOCH_UNSET = 0;
/**
 * The epoch of a partition that the node has gained without copying it. Nothing was lost, so any ring will do for its
 * recovery. No loss gets this epoch, because a loss needs a later one than the first ring.
 */
export const EPOCH_OF_SKIP = 1;

/**
 * Remembers on disk which partitions of a shard may lack data, and from which ring epoch on each may end its recovery.
 * The key is `recovering/<partition>` or `recovering/all`. The value is the epoch, and is empty for `EPOCH_UNSET`.
 * `EPOCH_OF_SKIP` is stored as 0, so that releases before 0.8.0 take the mark for a loss without an epoch.
 *
 * A mark of a single partition is always newer than the mark of all, and counts instead of it.
 */
export class RecoveryMarks {
  /** The partitions that this shard keeps. */
  readonly #ours: () => readonly number[];
  readonly #marked = new Map<number, number>();
  /** Undefined if there is no mark of all partitions. */
  #all: number | undefined;
  /** Marks are numbered from the start of the process. This is the number of the last one. */
  #lastNumber = 0;
  /** The number of the last mark of each single partition, and of the last mark of all. */
  readonly #numberOf = new Map<number, number>();
  #numberOfAll = 0;
  /**
   * Changes of the open transaction: first the mark of all partitions, then those of single ones. `epoch` is undefined
   * if the mark is removed.
   */
  #stagedAll: { readonly epoch: number | undefined } | undefined;
  readonly #staged = new Map<number, number | undefined>();

  constructor(transaction: OrderedTransaction, ours: () => readonly number[]) {
    this.#ours = ours;
    const { all, single } = read(transaction);
    this.#all = all;
    for (const [partition, epoch] of single) this.#marked.set(partition, epoch);
  }

  /** Whether the partition was marked at the last commit. */
  hasCommitted(partition: number): boolean {
    // Each scan of an index asks this for all partitions, and usually none is marked.
    return this.#all !== undefined || (this.#marked.size > 0 && this.#marked.has(partition));
  }

  /** Whether the partition is marked in the open transaction. */
  hasCurrent(partition: number): boolean {
    if (this.#staged.has(partition)) return this.#staged.get(partition) !== undefined;
    if (this.#stagedAll !== undefined) return this.#stagedAll.epoch !== undefined;
    return this.hasCommitted(partition);
  }

  /** The epoch of the partition's mark in the open transaction: 0 if it has none yet, undefined without a mark. */
  currentEpoch(partition: number): number | undefined {
    if (this.#staged.has(partition)) return this.#staged.get(partition);
    if (this.#stagedAll !== undefined) return this.#stagedAll.epoch;
    return this.#marked.get(partition) ?? this.#all;
  }

  /**
   * The marked partitions and their epochs at the last commit, ascending. If all are marked, this is empty until a ring
   * says how many partitions there are.
   */
  get list(): readonly (readonly [partition: number, epoch: number])[] {
    const all = this.#all;
    const marked: [number, number][] =
      all === undefined
        ? [...this.#marked]
        : this.#ours().map((partition) => [partition, this.#marked.get(partition) ?? all]);
    return marked.sort(([a], [b]) => a - b);
  }

  /** The number of the last mark. Later marks have a higher number. */
  get lastMark(): number {
    return this.#lastNumber;
  }

  /** The number of the last mark that counts for the partition: its own, or that of all. */
  lastMarkOf(partition: number): number {
    return Math.max(this.#numberOf.get(partition) ?? 0, this.#numberOfAll);
  }

  /**
   * Marks a partition, or all. Each mark is a new loss, so an epoch that was set for an earlier mark no longer counts.
   */
  mark(transaction: OrderedTransaction, partition: number | "all"): void {
    // Counted even if the transaction fails: one recovery too many does no harm.
    this.#lastNumber++;
    if (partition === "all") {
      this.#numberOfAll = this.#lastNumber;
      this.#stageAll(transaction, EPOCH_UNSET);
    } else {
      this.#numberOf.set(partition, this.#lastNumber);
      this.#stage(transaction, partition, EPOCH_UNSET);
    }
  }

  /** Marks a partition that the node gains without copying it. If data was lost too, the mark stays that of a loss. */
  markSkipped(transaction: OrderedTransaction, partition: number): void {
    this.#numberOf.set(partition, ++this.#lastNumber);
    this.#stage(transaction, partition, this.currentEpoch(partition) ?? EPOCH_OF_SKIP);
  }

  /** Removes the mark of a partition, or of all. If all are marked together, the others then get marks of their own. */
  clear(transaction: OrderedTransaction, partition: number | "all"): void {
    if (partition === "all") {
      this.#stageAll(transaction, undefined);
      return;
    }
    if (getMeta(transaction, RECOVERING_ALL) !== undefined) {
      const { all, single } = read(transaction);
      this.#stageAll(transaction, undefined);
      for (const each of this.#ours()) this.#stage(transaction, each, single.get(each) ?? all!);
    }
    deleteMeta(transaction, RECOVERING + partition);
    this.#staged.set(partition, undefined);
  }

  /** Sets the epoch of every mark that has none, up to the mark with the number `last`. */
  setEpoch(transaction: OrderedTransaction, epoch: number, last: number): void {
    const { all, single } = read(transaction);
    if (all === EPOCH_UNSET && this.#numberOfAll <= last) {
      putMark(transaction, RECOVERING_ALL, epoch);
      this.#stagedAll = { epoch };
      // In `afterTransaction`, the marks of single partitions are applied after the mark of all.
      for (const [partition, mark] of single) this.#staged.set(partition, mark);
    }
    for (const [partition, mark] of single) {
      if (mark !== EPOCH_UNSET || (this.#numberOf.get(partition) ?? 0) > last) continue;
      this.#stage(transaction, partition, epoch);
    }
  }

  afterTransaction(committed: boolean): void {
    if (committed) this.#apply();
    this.#stagedAll = undefined;
    // Clearing an empty map still creates a new table, and this runs for every batch.
    if (this.#staged.size > 0) this.#staged.clear();
  }

  #apply(): void {
    if (this.#stagedAll !== undefined) {
      this.#all = this.#stagedAll.epoch;
      this.#marked.clear();
    }
    for (const [partition, epoch] of this.#staged) {
      if (epoch === undefined) this.#marked.delete(partition);
      else this.#marked.set(partition, epoch);
    }
  }

  #stageAll(transaction: OrderedTransaction, epoch: number | undefined): void {
    deleteMetaUnder(transaction, RECOVERING);
    if (epoch !== undefined) putMark(transaction, RECOVERING_ALL, epoch);
    this.#stagedAll = { epoch };
    this.#staged.clear();
  }

  #stage(transaction: OrderedTransaction, partition: number, epoch: number): void {
    putMark(transaction, RECOVERING + partition, epoch);
    this.#staged.set(partition, epoch);
  }
}

function read(transaction: OrderedTransaction): {
  all: number | undefined;
  single: Map<number, number>;
} {
  let all: number | undefined;
  const single = new Map<number, number>();
  for (const { key, value } of listMeta(transaction, RECOVERING)) {
    const epoch =
      value.length === 0 ? EPOCH_UNSET : new ByteReader(value).varint() || EPOCH_OF_SKIP;
    if (key === RECOVERING_ALL) all = epoch;
    else single.set(Number(key.slice(RECOVERING.length)), epoch);
  }
  return { all, single };
}

function putMark(transaction: OrderedTransaction, key: string, epoch: number): void {
  const stored = epoch === EPOCH_OF_SKIP ? 0 : epoch;
  const value =
    epoch === EPOCH_UNSET ? new Uint8Array() : new ByteWriter(8).varint(stored).finish();
  putMeta(transaction, key, value);
}
