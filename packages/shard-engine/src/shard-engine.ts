import { assert, type Clock, CodecError } from "@coterie/core";
import { RowChanger, type RowObserver } from "./changes/row-changer.ts";
import { EraGuard } from "./collection/era-guard.ts";
import { ShardCollector } from "./collection/shard-collector.ts";
import type { CollectionAnswer, CollectionQuestion } from "./commands/collection-commands.ts";
import type {
  LinearizableRead,
  LinearizableScan,
  LinearizableScanResult,
  ReadLinearizableCommand,
} from "./commands/linearizable-commands.ts";
import { roundCommandFromMailbox } from "./commands/mailbox-round-commands.ts";
import type { MerkleAnswer, MerkleQuestion } from "./commands/merkle-question.ts";
import { isRefused, type Refused, refusedByStore } from "./commands/refusal.ts";
import type {
  CommitResult,
  HintScan,
  HintScanResult,
  MetaResult,
  PageCommand,
  ReadCommand,
  ReadResult,
  ScanCommand,
  ScanResult,
  ShardStats,
  Staged,
  WriteCommand,
} from "./commands/shard-commands.ts";
import type { AnswerTo, QuestionKind, QuestionOf } from "./commands/shard-questions.ts";
import { WRITE_TRAITS } from "./commands/write-traits.ts";
import { DamageHandler } from "./damage/damage-handler.ts";
import { OtherSpaces } from "./damage/other-spaces.ts";
import { HintMinter } from "./hints/hint-minter.ts";
import { HintStore } from "./hints/hint-store.ts";
import { ShardIndexes } from "./indexes/shard-indexes.ts";
import { ShardJournals } from "./journal/shard-journals.ts";
import { DamagedRows } from "./leaves/damaged-rows.ts";
import { MerkleLeaves } from "./leaves/merkle-leaves.ts";
import { Scrub } from "./leaves/scrub.ts";
import { BucketSnapshots } from "./linearizable/bucket-snapshots.ts";
import { LinearizableStore } from "./linearizable/linearizable-store.ts";
import { EraStore } from "./meta/era-store.ts";
import { checkAllMeta, damagedMeta } from "./meta/meta-space.ts";
import { ShardMeta } from "./meta/shard-meta.ts";
import { readLinearizableRange } from "./ranges/read-linearizable-range.ts";
import { readNamedRows } from "./ranges/read-named-rows.ts";
import { readRange } from "./ranges/read-range.ts";
import { installRing } from "./ring/install-ring.ts";
import { BucketCounter } from "./rows/bucket-counter.ts";
import { CommittedRows } from "./rows/committed-rows.ts";
import { RowDropper } from "./rows/row-dropper.ts";
import { RowWriter, type RowWriterOptions } from "./rows/row-writer.ts";
import { type OrderedStore, type OrderedTransaction, StorageError } from "./store/ordered-store.ts";

/** From this feature level on, no release will run here that needs the old layout of the store. */
const STORE_LAYOUT_LEVEL = 3;
const HINT_BYTES_MAX = 256 << 20;
/** The background work waits this long, in milliseconds, before it repeats a step that it could not do. */
const BUSY_PAUSE_MS = 20;
const FAILED_PAUSE_MS = 1_000;
/**
 * When the disk fails for one write, the batch is staged again without it. If that happens this often in one batch, the
 * disk has failed as a whole.
 */
const RESTAGINGS_MAX = 64;
/** Rows that one step of a verification reads, in some milliseconds. */
const VERIFY_ROWS = 2_048;

export interface ShardEngineOptions extends RowWriterOptions {
  /** The number of this shard, from 0 to `shards` - 1. It stores the partitions p with p mod `shards` = `shard`. */
  readonly shard: number;
  /** The number of shards. It never changes for a store. */
  readonly shards: number;
  /** Limit for hints for other nodes, in bytes. Default 256 MiB. A higher limit lasts for longer absences. */
  readonly hintBytesMax?: number;
  /** They see every change of a row. For Coterie's own packages: this option may change in any release. */
  readonly observers?: readonly RowObserver[];
}

/**
 * The storage logic of one shard, over an ordered transaction. It is synchronous and the only user of its store.
 * Commands come in batches: first the reads, then the writes by `stageAll`, then `commit`.
 *
 * Invariants:
 * 1. Every open draws a new actor, which is durable before its first dot.
 * 2. The epoch, and whether this node is a primary, are checked in the transaction, never earlier.
 * 3. A ring is in force only when it is durable.
 * 4. Reads see committed rows only.
 * 5. After a failed commit the store is as before. The dots of that commit are never used again, and no interval of
 *    a clock is extended over one of them.
 * 6. A damaged or lost row is never taken for an absent one: see `DamageHandler`.
 * 7. After a commit in doubt, nothing is reported as durable until another commit has overwritten it.
 */
export class ShardEngine {
  readonly #store: OrderedStore;
  readonly #meta: ShardMeta;
  readonly #damagedRows: DamagedRows;
  readonly #leaves: MerkleLeaves;
  readonly #rows: CommittedRows;
  readonly #changer: RowChanger;
  readonly #counter: BucketCounter;
  readonly #journals: ShardJournals;
  readonly #indexes: ShardIndexes;
  readonly #scrub: Scrub;
  readonly #damage: DamageHandler;
  readonly #clock: Pick<Clock, "nowMs">;
  readonly #sums = { minted: 0, merged: 0, read: 0, refused: 0, batches: 0, failedBatches: 0 };
  readonly #writer: RowWriter;
  readonly #dropper: RowDropper;
  readonly #hints: HintStore;
  readonly #hintMinter: HintMinter;
  readonly #eraStore: EraStore;
  readonly #eraGuard: EraGuard;
  readonly #collector: ShardCollector;
  readonly #linearizable: LinearizableStore;
  readonly #snapshots: BucketSnapshots;
  #transaction: OrderedTransaction | undefined;
  #writing = false;
  /** Whether a write that must be synced (`WRITE_TRAITS`) has not been synced yet. */
  #mustSync = false;
  /** Why this batch can no longer commit. Undefined if it can. */
  #failure: StorageError | undefined;
  /** The command that has met this failure. Undefined if no command has, but the disk as a whole. */
  #failedCommand: WriteCommand | undefined;
  /** The last commit failed, but the next start may still find what it wrote. */
  #inDoubt = false;
  #lastFault: string | undefined;
  /** A step of a verification has run in this batch. "begun": it was the first one. */
  #verification: "begun" | "continued" | undefined;

  /** Throws `StorageError` when the store cannot be used, or belongs to another shard. */
  static open(store: OrderedStore, options: ShardEngineOptions): ShardEngine {
    try {
      const engine = new ShardEngine(store, store.begin(), options);
      let failure = engine.#endBatch();
      if (failure !== undefined) engine.#damage.noteError(failure);
      if (failure === undefined || engine.#damage.isUrgent) failure = engine.#damage.remove();
      if (failure !== undefined) throw failure;
      return engine;
    } catch (error) {
      if (!(error instanceof CodecError)) throw error;
      throw damagedMeta(error.message);
    }
  }

  /** Reads what the shard keeps in memory, and leaves the transaction open for the first commit. */
  private constructor(
    store: OrderedStore,
    transaction: OrderedTransaction,
    options: ShardEngineOptions,
  ) {
    const { random, clock, hintBytesMax = HINT_BYTES_MAX } = options;
    const meta = new ShardMeta(transaction, options.shard, options.shards);
    checkAllMeta(transaction);
    const eraStore = new EraStore(transaction);
    const journals = new ShardJournals(store, meta, options);
    const onChange = journals.leased.hintChanged;
    const hints = new HintStore(meta, eraStore, { clock, hintBytesMax, onChange });
    const counter = new BucketCounter(transaction, meta);
    const forget = (): void => {
      store.forget?.();
      counter.forget();
    };
    const leaves = new MerkleLeaves(transaction, options, forget);
    const damagedRows = new DamagedRows(() => store.forget?.());
    this.#store = store;
    this.#damagedRows = damagedRows;
    this.#meta = meta;
    this.#hints = hints;
    this.#leaves = leaves;
    this.#eraStore = eraStore;
    this.#rows = new CommittedRows(meta, eraStore, leaves, this.#damagedRows);
    this.#clock = options.clock;
    this.#counter = counter;
    this.#journals = journals;
    const indexes = new ShardIndexes(transaction, {
      store,
      meta,
      hasNoRows: (bucket) => damagedRows.count === 0 && counter.hasNoRows(bucket),
      onDamagedRow: (writing, space, row) => {
        if (space === "rows") this.#dropper.recoverDamaged(writing, row);
        else this.#linearizable.dropIfDamaged(writing, row);
      },
    });
    this.#indexes = indexes;
    this.#snapshots = new BucketSnapshots(meta);
    const observers = [
      counter,
      this.#journals,
      indexes,
      this.#snapshots,
      ...(options.observers ?? []),
    ];
    const changer = new RowChanger(meta, leaves, this.#damagedRows, observers);
    this.#changer = changer;
    const eraGuard = new EraGuard(eraStore, meta, changer, hints);
    this.#eraGuard = eraGuard;
    const actor = () => this.#writer.actor;
    this.#collector = new ShardCollector({ changer, hints, meta, eraStore, clock, actor });
    const writer = new RowWriter(meta, changer, { eraStore, eraGuard }, options);
    this.#writer = writer;
    this.#dropper = new RowDropper(meta, changer, leaves, this.#damagedRows);
    const { hybridClock, limits } = writer;
    const shared = { meta, hints, eraStore, eraGuard, random, clock };
    this.#hintMinter = new HintMinter({ ...shared, hybridClock, limits });
    this.#linearizable = new LinearizableStore(meta, changer);
    const stored = { leaves, damagedRows, journals, indexes, linearizable: this.#linearizable };
    this.#damage = new DamageHandler({
      ...shared,
      ...stored,
      store,
      dropper: this.#dropper,
      forget,
      commit: (stage) => {
        // A shard must not forget that it lacks data.
        this.#mustSync = true;
        return this.#commitOwn(stage);
      },
    });
    const further = new OtherSpaces(meta, journals, indexes, this.#damage);
    this.#scrub = new Scrub(transaction, { ...options, ...stored, further });
    this.#transaction = transaction;
    this.#writing = true;
    this.#mustSync = journals.open(transaction);
  }

  /** The epoch of the current ring. 0 if there is none. */
  get epoch(): number {
    return this.#meta.epoch;
  }

  /** The number of partitions. 0 if there is no ring. */
  get partitions(): number {
    return this.#meta.partitions;
  }

  /** Reads a committed row. The writes of the same batch are not seen. */
  read(command: ReadCommand): ReadResult {
    return this.#readCommitted((transaction) => {
      this.#sums.read++;
      if (command.standIn === true) return this.#hints.read(transaction, command);
      return this.#rows.read(transaction, command);
    });
  }

  /** Answers a question about what is committed. */
  ask<K extends QuestionKind>(kind: K, question: QuestionOf<K>): AnswerTo<K> {
    return this.#readCommitted((transaction) => this.#answers[kind](transaction, question));
  }

  readonly #answers: {
    [K in QuestionKind]: (transaction: OrderedTransaction, question: QuestionOf<K>) => AnswerTo<K>;
  } = {
    range: (reading, asked) => readRange(reading, asked, this.#meta, this.#eraStore, this.#rows),
    hints: (transaction, scan) => ({ type: "hints", ...this.#hints.scan(transaction, scan) }),
    journal: (transaction, question) => this.#journals.read(transaction, question),
    leasedJournal: (transaction, question) => this.#journals.leased.read(transaction, question),
    namedRows: (reading, asked) =>
      readNamedRows(reading, asked, this.#meta, this.#eraStore, this.#rows),
    merkle: (transaction, question) => this.#rows.merkle(transaction, question),
    collection: (transaction, question) => this.#collector.answer(transaction, question),
    scanLinearizableKeys: (transaction, scan) => this.#linearizable.scan(transaction, scan),
    linearizableRange: (reading, asked) =>
      readLinearizableRange(reading, asked, this.#linearizable),
    index: (transaction, scan) => this.#indexes.scan(transaction, scan),
    bucketCounts: (transaction) => this.#counter.answer(transaction, this.#indexes.bucketCounts),
    beginSnapshot: (_, question) => this.#snapshots.begin(question),
    readSnapshot: (transaction, question) => this.#snapshots.read(transaction, question),
    endSnapshot: (_, id) => this.#snapshots.end(id),
    meta: (transaction, prefix) => ({
      type: "meta",
      entries: this.#meta.nodeEntries(transaction, prefix),
    }),
    verify: (transaction, { begin }) => {
      if (begin) this.#scrub.beginPass();
      this.#verification = begin ? "begun" : (this.#verification ?? "continued");
      return this.#scrub.verify(transaction, begin ? 0 : VERIFY_ROWS);
    },
  };

  /** Reads the next hints that this node keeps. */
  hints(scan: HintScan): HintScanResult {
    return this.ask("hints", scan);
  }

  /** Reads the next committed rows of a partition, also of one that this node no longer owns. */
  scan(command: ScanCommand): ScanResult {
    return this.#readCommitted((transaction) => this.#rows.scan(transaction, command));
  }

  /** Answers questions about the Merkle leaves of the committed rows. */
  merkle(question: MerkleQuestion): MerkleAnswer {
    return this.ask("merkle", question);
  }

  /** Answers what a collection round asks about the committed rows. */
  collection(question: CollectionQuestion): CollectionAnswer {
    return this.ask("collection", question);
  }

  /** Reads what this replica has accepted for a linearizable key. */
  readLinearizableKey(command: ReadLinearizableCommand): LinearizableRead {
    return this.#readCommitted((transaction) => this.#linearizable.read(transaction, command));
  }

  /** Reads the next linearizable keys of a partition. */
  scanLinearizableKeys(scan: LinearizableScan): LinearizableScanResult {
    return this.ask("scanLinearizableKeys", scan);
  }

  /** Reads the node's own entries whose keys start with `prefix`. */
  meta(prefix: string): MetaResult {
    return this.ask("meta", prefix);
  }

  /**
   * Stages the writes of a batch, and returns their results in order. If the disk cannot return what one of them needs,
   * only this one is refused: the others are staged again without it. So call this before anybody knows a result of the
   * batch.
   */
  stageAll(commands: readonly WriteCommand[]): Staged[] {
    const refused = new Map<WriteCommand, Staged>();
    for (;;) {
      const results = commands.map((command) => refused.get(command) ?? this.stage(command));
      const failed = this.#failedCommand;
      if (failed === undefined || refused.size >= RESTAGINGS_MAX) return results;
      refused.set(failed, results[commands.indexOf(failed)]!);
      this.#endBatch();
    }
  }

  /**
   * Carries out a write in the transaction of the batch. It sees the earlier writes of the batch. The caller may reuse
   * the command's bytes after the batch.
   */
  stage(command: WriteCommand): Staged {
    if (this.#inDoubt && !this.#writing) this.#overwriteCommitInDoubt();
    if (this.#failure !== undefined) return this.#refuse(refusedByStore(this.#failure));
    try {
      this.#transaction ??= this.#store.begin();
      this.#writing = true;
      const staged = this.#write(this.#transaction, command);
      return staged.type === "refused" ? this.#refuse(staged) : staged;
    } catch (error) {
      // The store has rolled back, so everything that was staged before in this batch is gone as well.
      if (error instanceof StorageError) {
        this.#failure = error;
        if (error.kind === "corrupt" || error.kind === "io") {
          this.#failedCommand = command;
          this.#damage.noteError(error);
        }
      } else if (!(error instanceof CodecError)) throw error;
      return this.#refuse(refusedByStore(error));
    }
  }

  /** Passes a write to the part that carries it out. */
  #write(transaction: OrderedTransaction, command: WriteCommand): Staged {
    this.#mustSync ||= WRITE_TRAITS[command.type].synced;
    switch (command.type) {
      case "mint":
        this.#sums.minted++;
        if (command.asFallback === true) return this.#hintMinter.mint(transaction, command);
        return this.#writer.mint(transaction, command);
      case "merge":
        this.#sums.merged++;
        return this.#writer.merge(transaction, command);
      case "page":
        return this.#writePage(transaction, command);
      case "keepHint":
        return this.#hints.keep(transaction, command, this.#eraGuard);
      case "dropHint":
        return this.#hints.drop(transaction, command);
      case "dropRow":
        return this.#dropper.dropLeftover(transaction, command);
      case "installRing":
        return (
          installRing(this.#meta, this.#linearizable, transaction, command) ?? { type: "accepted" }
        );
      case "putMeta":
        this.#meta.stageNodeEntry(transaction, command.key, command.value);
        return { type: "accepted" };
      case "dropDamaged":
        return this.#dropper.dropDamaged(transaction, command);
      case "leaseJournal":
        return this.#journals.leased.stage(transaction, command);
      case "maintainJournals":
        return this.#journals.maintain(transaction, command);
      case "setIndexes":
      case "buildIndexes":
      case "removeEntries":
        return this.#indexes.stage(transaction, command);
      case "setRecovering":
        this.#journals.noteRecovery();
        return this.#meta.setRecovering(transaction, command) ?? { type: "accepted" };
      case "setRecoveryEpoch":
        this.#meta.setRecoveryEpoch(transaction, command);
        return { type: "accepted" };
      case "sweepPartition":
      case "closeRound":
      case "collectRows":
        return this.#collector.takeStep(transaction, roundCommandFromMailbox(command));
      case "removeExpiredValues":
        return this.#collector.removeExpiredValues(transaction, command);
      case "linearizable":
        return this.#linearizable.stage(transaction, command);
      case "clearLinearizableKeys":
        return this.#linearizable.clear(transaction, command);
      case "noteDroppedKeys":
        return this.#linearizable.noteDropped(transaction, command);
      case "adoptEra":
        return this.#eraGuard.adopt(transaction, command);
    }
  }

  #writePage(transaction: OrderedTransaction, { writes }: PageCommand): Staged {
    const results = this.#changer.inKeyOrder(() =>
      writes.map((write) => this.#write(transaction, write)),
    );
    const recovering = results.some((result) => result.type === "merged" && result.recovering);
    return results.find(isRefused) ?? { type: "merged", versions: new Uint8Array(), recovering };
  }

  /** Ends the batch. Either all its writes are durable, or none of them took place. */
  commit(): CommitResult {
    const result = this.#commitBatch();
    if (this.#verification === "begun") this.#damage.scrubStore(true);
    if (this.#verification !== undefined || this.#damage.isUrgent) this.#damage.remove();
    this.#verification = undefined;
    return result;
  }

  #commitBatch(): CommitResult {
    if (!this.#writing) {
      this.#transaction?.rollback();
      this.#transaction = undefined;
      return { type: "committed" };
    }
    const failure = this.#endBatch();
    this.#sums.batches++;
    if (failure === undefined) return { type: "committed" };
    this.#sums.failedBatches++;
    this.#lastFault = failure.message;
    if (failure.kind === "corrupt") this.#damage.noteError(failure);
    const { kind, message: detail, inDoubt } = failure;
    return inDoubt ? { type: "failed", kind, detail, inDoubt } : { type: "failed", kind, detail };
  }

  /**
   * Does one step of the background work (`Scrub`), on at most `rowsMax` rows. Returns after how many milliseconds the
   * caller should call it again, between batches.
   */
  scrub(rowsMax: number): number {
    if (this.#writing) return BUSY_PAUSE_MS;
    const work = this.#counter.isCounting && !this.#leaves.hasToRead ? this.#counter : this.#scrub;
    const failed = this.#readCommitted((transaction) => work.step(transaction, rowsMax));
    this.#commitBatch();
    this.#damage.scrubStore(false);
    this.#damage.remove();
    if (this.#scrub.flushIsDue) this.#commitOwn((transaction) => this.#scrub.flush(transaction));
    return failed === undefined ? work.pauseMs(rowsMax) : FAILED_PAUSE_MS;
  }

  stats(): ShardStats {
    const { shard, shards, actors, epoch, recoveryMarks } = this.#meta;
    const marks = recoveryMarks.list;
    return {
      shard,
      shards,
      epoch,
      actor: this.#writer.actor,
      actors: [...actors],
      ...this.#leaves.totals,
      counted: this.#leaves.counted,
      linearizableKeys: this.#meta.linearizableKeys,
      ...this.#leaves.scrubs,
      damageFound: this.#damage.found,
      scrubAgeMs: this.#scrub.ageMs,
      suspectRows: this.#damagedRows.count,
      suspectPartitions: this.#damagedRows.partitions(this.#meta.partitions),
      recoveringPartitions: marks.map(([partition]) => partition),
      recoveryEpochs: marks.map(([, from]) => from),
      recoveryMark: recoveryMarks.lastMark,
      ...this.#hints.counts,
      ...this.#journals.stats,
      ...this.#indexes.stats,
      eras: this.#eraStore.list,
      ...this.#sums,
      lastFault: this.#lastFault,
      readFault: this.#damage.readFault ?? this.#scrub.fault,
      storage: this.#store.stats?.(),
    };
  }

  /** Rolls back an open batch, stores the leaves for the next start, and closes the store. */
  close(): void {
    this.#transaction?.rollback();
    this.#transaction = undefined;
    this.#afterTransaction(false);
    this.#commitOwn((transaction) => {
      this.#leaves.flush(transaction, Infinity, Infinity);
      this.#counter.save(transaction);
      this.#indexes.save();
      this.#scrub.save(transaction);
    });
    this.#store.close();
  }

  /**
   * Ends the doubt about the last commit by writing a new actor over it. Without this, a write that finds its row
   * already as wanted would be reported as durable, while the next start could find the row as the commit in doubt left
   * it. While the disk does not accept the actor, every write of the batch is refused.
   */
  #overwriteCommitInDoubt(): void {
    this.#transaction?.rollback();
    this.#transaction = undefined;
    this.#failure = this.#commitOwn(() => {});
    this.#writing = this.#failure !== undefined;
  }

  /** Commits what the engine itself has to write, outside of any batch. If it fails, the engine tries again later. */
  #commitOwn(stage: (transaction: OrderedTransaction) => void): StorageError | undefined {
    try {
      this.#transaction = this.#store.begin();
      this.#writing = true;
      stage(this.#transaction);
    } catch (error) {
      if (!(error instanceof StorageError)) throw error;
      this.#failure = error;
    }
    const failure = this.#endBatch();
    if (failure !== undefined) this.#lastFault = failure.message;
    return failure;
  }

  /**
   * Commits the batch unless it has failed already, and tells every part how it has ended. Returns the error, if any.
   */
  #endBatch(): StorageError | undefined {
    const failure = this.#failure ?? this.#commitIn(this.#transaction!);
    const syncFailure = failure === undefined ? this.#syncNow() : undefined;
    this.#afterTransaction(failure === undefined, failure?.inDoubt);
    // A doubt remains until a later commit succeeds.
    this.#inDoubt = failure !== undefined && (this.#inDoubt || failure.inDoubt);
    this.#transaction = undefined;
    this.#writing = false;
    this.#failure = undefined;
    this.#failedCommand = undefined;
    if ((failure ?? syncFailure) === undefined) this.#upgradeLayout();
    return failure ?? syncFailure;
  }

  /** If this fails, the store works on in its old layout, and the next commit tries again. */
  #upgradeLayout(): void {
    const level = this.#meta.shardRing?.ring.record.featureLevel ?? 1;
    if (level < STORE_LAYOUT_LEVEL) return;
    try {
      this.#store.upgradeLayout?.(level);
    } catch (error) {
      if (!(error instanceof StorageError)) throw error;
      this.#lastFault = error.message;
    }
  }

  #afterTransaction(committed: boolean, inDoubt = false): void {
    this.#writer.afterTransaction(committed, inDoubt);
    this.#meta.afterTransaction(committed);
    this.#eraStore.afterTransaction(committed);
    this.#eraGuard.afterTransaction();
    this.#damagedRows.afterTransaction(committed);
    this.#hints.afterTransaction(committed);
    this.#hintMinter.afterTransaction(committed);
    this.#leaves.afterTransaction(committed, this.#clock.nowMs());
    const { shardRing } = this.#meta;
    if (shardRing !== undefined) this.#leaves.allocate(shardRing.ring.record.partitions);
    this.#changer.afterTransaction(committed, inDoubt);
  }

  #commitIn(transaction: OrderedTransaction): StorageError | undefined {
    try {
      this.#writer.stageActor(transaction);
      this.#journals.beforeCommit(transaction);
      this.#indexes.beforeCommit(transaction);
      transaction.commit();
      return undefined;
    } catch (error) {
      if (error instanceof StorageError) return error;
      throw error;
    }
  }

  /**
   * Syncs the store if a write needs that. If the sync fails, the commit stands in the store, but its callers get the
   * error. The next commit tries again.
   */
  #syncNow(): StorageError | undefined {
    if (!this.#mustSync) return undefined;
    try {
      this.#store.sync?.();
      this.#mustSync = false;
      return undefined;
    } catch (error) {
      if (error instanceof StorageError) return error;
      throw error;
    }
  }

  /** Runs a read, which must come before the writes of the batch. */
  #readCommitted<T>(reading: (transaction: OrderedTransaction) => T | Refused): T | Refused {
    assert(!this.#writing, "a batch reads before it writes");
    try {
      this.#transaction ??= this.#store.begin();
      const result = reading(this.#transaction);
      return isRefused(result) ? this.#refuse(result) : result;
    } catch (error) {
      if (error instanceof StorageError) {
        this.#transaction = undefined;
        this.#damage.noteError(error);
      } else if (!(error instanceof CodecError)) throw error;
      return this.#refuse(refusedByStore(error));
    }
  }

  #refuse({ reason, detail }: Refused): Refused {
    this.#sums.refused++;
    if (reason === "storage") this.#lastFault = detail;
    return { type: "refused", reason, detail, epoch: this.epoch };
  }
}
