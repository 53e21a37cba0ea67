import { encodeUtf8, type RowKey } from "@coterie/core";
import { LeafSpace, type TreeShape } from "@coterie/merkle-tree";
import { decodeMeta, deleteMeta, LEAVES, putMeta } from "../meta/meta-space.ts";
import type { HeldRow } from "../row-format/held-row.ts";
import type { StoredRow } from "../row-format/row-codec.ts";
import { tokenOf } from "../row-format/row-key.ts";
import { type OrderedTransaction, StorageError } from "../store/ordered-store.ts";
import { type CountedRow, countedRow, PartitionLeaves } from "./partition-leaves.ts";
import { PartitionWalk } from "./partition-walk.ts";

interface StagedChange {
  readonly partition: number;
  readonly rowKey: RowKey;
  readonly leaf: number;
  readonly before: CountedRow | undefined;
  readonly after: CountedRow | undefined;
}

/**
 * The Merkle leaves of a shard's partitions. They are sums in memory that change with every commit. The store has an
 * entry for each partition, from which the next start reads them. A put writes no entry, which keeps it fast.
 *
 * Invariants:
 * 1. `of` returns exactly the sums of the committed rows, unless the store itself has lost or damaged rows. A walk
 *    (`PartitionWalk`) finds that out.
 * 2. An entry in the store is right whenever a transaction ends. The first change of a partition deletes its entry in
 *    the same transaction, and the entry is not written again before the next flush.
 * 3. After a start, the rows of partitions without an entry are read again.
 */
export class MerkleLeaves {
  readonly #shard: { readonly shard: number; readonly shards: number };
  readonly #onCorrected: () => void;
  #space: LeafSpace | undefined;
  #shape: TreeShape | undefined;
  /** The entries that were read at the start. They wait here until a ring says how many partitions there are. */
  #entries: Map<number, Uint8Array>;
  /** The sums of each partition. Every write looks here, and an array takes a third of the time of a map. */
  readonly #known: (PartitionLeaves | undefined)[] = [];
  /** Sums that rows did not add up to. The next walk compares with them, and nobody else uses them. */
  readonly #doubtful = new Map<number, PartitionLeaves>();
  /** 1 for a partition that has an entry. */
  #stored = new Uint8Array(0);
  readonly #unflushed = new FlushQueue();
  /** Partitions whose rows must be read before their sums are known. */
  readonly #unread = new Set<number>();
  #walk: PartitionWalk | undefined;
  #scrubbed = 0;
  #corrected = 0;
  #losses = 0;
  /** A partition whose sums somebody asked for. It is read next. */
  #wanted: number | undefined;
  #staged: StagedChange[] = [];
  readonly #stagedDeletes = new Set<number>();
  readonly #stagedPuts = new Set<number>();
  readonly #stagedDoubts = new Set<number>();
  readonly #lost = new Set<number>();
  /** Partitions whose rows the store could not return, with the reason, and when to try the first of them again. */
  readonly #unreadable = new Map<number, string>();
  /** Unreadable partitions whose rows have counted as lost already. */
  readonly #damaged = new Set<number>();
  #tryAgainMs = 0;

  /** `onCorrected` is called when a walk has found sums that differ from those in memory. */
  constructor(
    transaction: OrderedTransaction,
    shard: { shard: number; shards: number },
    onCorrected: () => void,
  ) {
    this.#shard = shard;
    this.#onCorrected = onCorrected;
    this.#entries = readLeafEntries(transaction);
  }

  /** Called when a ring says how many partitions there are. That number never changes. */
  allocate(partitions: number): void {
    if (this.#space !== undefined) return;
    this.#shape = leafShape(partitions);
    this.#space = new LeafSpace(partitions, this.#shape.leaves);
    this.#unflushed.allocate(partitions);
    this.#stored = new Uint8Array(partitions);
    for (let p = 0; p < partitions; p++) {
      this.#known[p] = undefined;
      if (p % this.#shard.shards !== this.#shard.shard) continue;
      const entry = this.#entries.get(p);
      if (entry !== undefined) this.#stored[p] = 1;
      const leaves = entry && PartitionLeaves.decode(this.#shape, entry);
      if (leaves === undefined) this.#unread.add(p);
      else this.#known[p] = leaves;
    }
    this.#entries = new Map();
  }

  get space(): LeafSpace | undefined {
    return this.#space;
  }

  /** Undefined while the rows of the partition are still being read. */
  of(partition: number): PartitionLeaves | undefined {
    return this.#known[partition];
  }

  /** Whether the sums of all partitions are known. */
  get counted(): boolean {
    return this.#unread.size === 0;
  }

  get totals(): { readonly rows: number; readonly rowBytes: number } {
    let { rows = 0, rowBytes = 0 } = this.#walkOfUnread()?.found ?? {};
    for (const leaves of this.#known) {
      rows += leaves?.rows ?? 0;
      rowBytes += leaves?.rowBytes ?? 0;
    }
    return { rows, rowBytes };
  }

  /** Number of partitions that were walked since the start, and of those whose sums in memory were wrong. */
  get scrubs(): { readonly scrubbedPartitions: number; readonly correctedPartitions: number } {
    return { scrubbedPartitions: this.#scrubbed, correctedPartitions: this.#corrected };
  }

  /** Called for every change of a row. `after` is undefined if the row is deleted. */
  stage(
    transaction: OrderedTransaction,
    partition: number,
    rowKey: RowKey,
    held: HeldRow,
    after: StoredRow | undefined,
    afterBytes: number,
  ): void {
    this.#dropEntry(transaction, partition);
    // The old row cannot be read, so it cannot be subtracted from a sum.
    if (held.state === "damaged") this.#stagedDoubts.add(partition);
    const isSummed = this.#known[partition] !== undefined || this.#doubtful.has(partition);
    if (!isSummed && this.#walk?.partition !== partition) return;
    this.#staged.push({
      partition,
      rowKey,
      leaf: this.#space!.leafOf(tokenOf(rowKey)),
      before: held.stored && countedRow(rowKey, held.stored, held.valueBytes),
      after: after && countedRow(rowKey, after, afterBytes),
    });
  }

  /**
   * The sums of the partition are wrong, because the store has lost rows. They are read again, also after a restart.
   */
  stageDoubt(transaction: OrderedTransaction, partition: number): void {
    this.#dropEntry(transaction, partition);
    this.#stagedDoubts.add(partition);
  }

  #dropEntry(transaction: OrderedTransaction, partition: number): void {
    if (this.#stored[partition] !== 1 || this.#stagedDeletes.has(partition)) return;
    deleteMeta(transaction, LEAVES + partition);
    this.#stagedDeletes.add(partition);
  }

  /** Stages entries of at most `limit` partitions that have been without one since `sinceMs` or longer. */
  flush(transaction: OrderedTransaction, sinceMs: number, limit: number): void {
    for (const partition of this.#unflushed.due(sinceMs, limit)) {
      const leaves = this.#known[partition]!;
      if (leaves.rows === 0) deleteMeta(transaction, LEAVES + partition);
      else putMeta(transaction, LEAVES + partition, leaves.encode());
      this.#stagedPuts.add(partition);
    }
  }

  /** Since when the oldest partition has waited for `flush`. Undefined if none waits. */
  get unflushedSinceMs(): number | undefined {
    return this.#unflushed.oldestMs;
  }

  /** Called when the transaction has ended. */
  afterTransaction(committed: boolean, nowMs: number): void {
    if (committed) {
      for (const partition of this.#stagedPuts) {
        this.#unflushed.delete(partition);
        this.#stored[partition] = this.#known[partition]!.rows > 0 ? 1 : 0;
      }
      for (const { partition, rowKey, leaf, before, after } of this.#staged) {
        const known = this.#known[partition];
        known?.replace(leaf, before, after);
        if (this.#doubtful.size > 0) this.#doubtful.get(partition)?.replace(leaf, before, after);
        if (known !== undefined) this.#unflushed.add(partition, nowMs);
        if (this.#walk?.partition === partition) this.#walk.replace(rowKey, leaf, before, after);
      }
      for (const partition of this.#stagedDeletes) this.#stored[partition] = 0;
      for (const partition of this.#stagedDoubts) {
        this.#lost.delete(partition);
        this.doubt(partition);
      }
    }
    this.#staged = [];
    if (this.#stagedDeletes.size > 0) this.#stagedDeletes.clear();
    if (this.#stagedPuts.size > 0) this.#stagedPuts.clear();
    if (this.#stagedDoubts.size > 0) this.#stagedDoubts.clear();
  }

  /** The sums of the partition may be wrong. They are not used until its rows were read again. */
  doubt(partition: number): void {
    this.#doubtful.delete(partition);
    this.#forgetSums(partition);
  }

  /**
   * The rows of the partition do not add up to its sums. They are read again and compared with the sums, so that lost
   * rows are noticed.
   */
  compareAgain(partition: number): void {
    const known = this.#known[partition];
    this.#forgetSums(partition);
    if (known !== undefined) this.#doubtful.set(partition, known);
  }

  #forgetSums(partition: number): void {
    this.#known[partition] = undefined;
    this.#unflushed.delete(partition);
    this.#unread.add(partition);
    if (this.#walk?.partition === partition) this.#walk = undefined;
  }

  /** Called when somebody asked for sums that are not known yet. The partition is read next. */
  readNext(partition: number): void {
    if (this.#unread.has(partition) && !this.#unreadable.has(partition)) this.#wanted = partition;
  }

  /**
   * Returns the walk to continue. It reads a partition whose sums are not known, or else verifies those of `next`.
   * Partitions that could not be read are tried again from time to time, one by one.
   */
  walk(next: number, nowMs: number): PartitionWalk | undefined {
    if (this.#space === undefined) return undefined;
    const first = this.#firstToRead;
    if (first !== undefined && this.#walkOfUnread() === undefined) this.#walk = undefined;
    const partition = this.#wanted ?? first ?? this.#dueAgain(nowMs) ?? next;
    this.#walk ??= new PartitionWalk(partition, this.#space, this.#shape!);
    return this.#walk;
  }

  /** Called when the store could not return the rows of a walk. Other partitions come first until `againMs`. */
  setAside({ partition }: PartitionWalk, againMs: number, error: Error): void {
    this.#unreadable.delete(partition);
    // Otherwise it may be an error of the moment, and no row is lost.
    const isDamaged = error instanceof StorageError && error.kind === "corrupt";
    if (isDamaged && !this.#damaged.has(partition)) {
      this.#damaged.add(partition);
      this.#lost.add(partition);
    }
    this.#unreadable.set(partition, error.message);
    this.#tryAgainMs = againMs;
    if (this.#wanted === partition) this.#wanted = undefined;
    this.#walk = undefined;
  }

  /** Why the last walk could not read the partition. Undefined if it could. */
  whyUnreadable(partition: number): string | undefined {
    return this.#unreadable.get(partition);
  }

  /** Gives up a walk that only verifies sums, so that the next one begins at the start of its partition. */
  rewind(): void {
    if (this.#walkOfUnread() === undefined) this.#walk = undefined;
  }

  /** Whether there are sums that are not known, and whose rows can be read now. */
  get hasToRead(): boolean {
    return this.#firstToRead !== undefined;
  }

  get #firstToRead(): number | undefined {
    for (const partition of this.#unread) if (!this.#unreadable.has(partition)) return partition;
    return undefined;
  }

  #dueAgain(nowMs: number): number | undefined {
    const [first] = this.#unreadable.keys();
    return nowMs < this.#tryAgainMs ? undefined : first;
  }

  /** Whether a walk that has read its whole partition has found the sums that are known. */
  isConfirmedBy({ partition, found }: PartitionWalk): boolean {
    return this.#known[partition]?.equals(found) === true;
  }

  /** Called when a walk has read its whole partition. Its sums are valid from now on. */
  endWalk({ partition, found, hasMetDamage }: PartitionWalk, nowMs: number): void {
    const doubtful = this.#doubtful.get(partition);
    const known = this.#known[partition] ?? doubtful;
    this.#doubtful.delete(partition);
    this.#walk = undefined;
    if (this.#wanted === partition) this.#wanted = undefined;
    this.#scrubbed++;
    // The disk may have recovered, so the next one is tried at once.
    this.#damaged.delete(partition);
    if (this.#unreadable.delete(partition)) this.#tryAgainMs = 0;
    this.#unread.delete(partition);
    if (known?.equals(found) && known !== doubtful) return;
    if (known !== undefined && !known.equals(found)) {
      this.#corrected++;
      this.#onCorrected();
      // If no damaged row explains the difference, the disk has gone back to older ones.
      if (found.rows < known.rows || !hasMetDamage) {
        this.#lost.add(partition);
        this.#losses++;
      }
    }
    this.#known[partition] = found;
    if (found.rows > 0 || this.#stored[partition] === 1) this.#unflushed.add(partition, nowMs);
  }

  /** Partitions that have lost rows, as a walk has found. They stay here until `stageDoubt` has committed. */
  get lost(): ReadonlySet<number> {
    return this.#lost;
  }

  /** How often since the start only the sums have shown that rows were lost. */
  get losses(): number {
    return this.#losses;
  }

  #walkOfUnread(): PartitionWalk | undefined {
    const walk = this.#walk;
    return walk !== undefined && this.#unread.has(walk.partition) ? walk : undefined;
  }
}

/**
 * Partitions whose sums are known and have no entry in the store, the oldest first. Every write asks whether its
 * partition waits here, so one byte for each partition says it. A map would not stay in the processor's cache.
 */
class FlushQueue {
  readonly #sinceMs = new Map<number, number>();
  #waits = new Uint8Array(0);

  /** To be called once, before anything is added. */
  allocate(partitions: number): void {
    this.#waits = new Uint8Array(partitions);
  }

  /** A partition that waits already keeps its place. */
  add(partition: number, nowMs: number): void {
    if (this.#waits[partition] === 1) return;
    this.#waits[partition] = 1;
    this.#sinceMs.set(partition, nowMs);
  }

  delete(partition: number): void {
    this.#waits[partition] = 0;
    this.#sinceMs.delete(partition);
  }

  /** Since when the oldest partition has waited. Undefined if none waits. */
  get oldestMs(): number | undefined {
    return this.#sinceMs.values().next().value;
  }

  /** The partitions that have waited since `sinceMs` or longer, at most `limit` of them. */
  *due(sinceMs: number, limit: number): Generator<number> {
    let count = 0;
    for (const [partition, waitsMs] of this.#sinceMs) {
      if (waitsMs > sinceMs || ++count > limit) return;
      yield partition;
    }
  }
}

const PARTITIONS_MAX = 65_536;

/**
 * Reads the leaves of all partitions from the store. An entry exists only while it is right, because the transaction
 * that changes a row of the partition deletes it. The rows of a partition without an entry are read again after a
 * start.
 */
function readLeafEntries(transaction: OrderedTransaction): Map<number, Uint8Array> {
  const from = encodeUtf8(LEAVES);
  const to = Uint8Array.of(...from, 0xff);
  const entries = new Map<number, Uint8Array>();
  for (const { key, value } of transaction.range("meta", from, to, PARTITIONS_MAX)) {
    // A damaged entry counts as missing: the rows of its partition are read again.
    const partition = Number(String.fromCharCode(...key.subarray(from.length)));
    const bytes = decodeMeta(value);
    if (bytes !== undefined && Number.isInteger(partition)) entries.set(partition, bytes);
  }
  return entries;
}

/** Number of leaves of all partitions together, for one N. Their sums take 2 MB. */
const LEAVES_TOTAL = 1 << 18;
const FAN_OUT = 16;

/**
 * The shape of a partition's tree. It depends only on Q, so it is the same at every node of a cluster. The number of
 * leaves is fixed, so the memory has a limit whatever the number of rows. With 1024 partitions a tree has 256 leaves.
 * To find one damaged key, the exchange then lists one row if there are 200,000, and 380 if there are 100 million.
 */
export function leafShape(partitions: number): TreeShape {
  const leaves = Math.min(1024, Math.max(16, LEAVES_TOTAL / partitions));
  return { leaves, fanOut: FAN_OUT };
}
