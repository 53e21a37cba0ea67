import { assert, CodecError, LEVEL_OF } from "@coterie/core";
import type {
  LinearizableRead,
  ReadLinearizableCommand,
} from "./commands/linearizable-commands.ts";
import { isRefused, type Refused, refused as refusal, refusedByStore } from "./commands/refusal.ts";
import type {
  CommitResult,
  ReadCommand,
  ReadResult,
  ScanCommand,
  ScanResult,
  ShardStats,
  Staged,
  WriteCommand,
} from "./commands/shard-commands.ts";
import type { AnswerTo, QuestionKind, QuestionOf } from "./commands/shard-questions.ts";
import { addsData, WRITE_TRAITS } from "./commands/write-traits.ts";
import { damagedMeta } from "./meta/meta-space.ts";
import { type ShardEngineOptions, ShardParts } from "./shard-parts.ts";
import { type OrderedStore, type OrderedTransaction, StorageError } from "./store/ordered-store.ts";

/** The background work waits this long, in milliseconds, before it repeats a step that it could not do. */
const BUSY_PAUSE_MS = 20;
const FAILED_PAUSE_MS = 1_000;
/**
 * When the disk fails for one write, the batch is staged again without it. If that happens this often in one batch, the
 * disk has failed as a whole.
 */
const RESTAGINGS_MAX = 64;

/**
 * The storage logic of one shard, over an ordered transaction. It is synchronous and the only user of its store.
 * Commands come in batches: first the reads, then the writes by `stageAll`, then `commit`. The engine keeps the
 * transaction of the batch, and its `ShardParts` carry out the commands.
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
  readonly #parts: ShardParts;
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
      if (failure !== undefined) engine.#parts.damage.noteError(failure);
      if (failure === undefined || engine.#parts.damage.isUrgent)
        failure = engine.#parts.damage.remove();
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
    this.#store = store;
    this.#parts = new ShardParts(store, transaction, options, (stage) => {
      // A shard must not forget that it lacks data.
      this.#mustSync = true;
      return this.#commitOwn(stage);
    });
    this.#transaction = transaction;
    this.#writing = true;
    this.#mustSync = this.#parts.journals.open(transaction);
  }

  /** The epoch of the current ring. 0 if there is none. */
  get epoch(): number {
    return this.#parts.meta.epoch;
  }

  /** The number of partitions. 0 if there is no ring. */
  get partitions(): number {
    return this.#parts.meta.partitions;
  }

  /** Reads a committed row. The writes of the same batch are not seen. */
  read(command: ReadCommand): ReadResult {
    return this.#readCommitted((transaction) => {
      this.#parts.sums.read++;
      if (command.asFallback === true) return this.#parts.hints.read(transaction, command);
      return this.#parts.rows.read(transaction, command);
    });
  }

  /** Answers a question about what is committed. */
  ask<K extends QuestionKind>(kind: K, question: QuestionOf<K>): AnswerTo<K> {
    return this.#readCommitted((transaction) => {
      if (kind === "verify") this.#noteVerification(question as QuestionOf<"verify">);
      return this.#parts.answers[kind](transaction, question);
    });
  }

  #noteVerification({ begin }: QuestionOf<"verify">): void {
    this.#verification = begin ? "begun" : (this.#verification ?? "continued");
  }

  /** Reads the next committed rows of a partition, also of one that this node no longer owns. */
  scan(command: ScanCommand): ScanResult {
    return this.#readCommitted((transaction) => this.#parts.rows.scan(transaction, command));
  }

  /** Reads what this replica has accepted for a linearizable key. */
  readLinearizableKey(command: ReadLinearizableCommand): LinearizableRead {
    return this.#readCommitted((transaction) =>
      this.#parts.linearizable.read(transaction, command),
    );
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
    // On a full disk, new data is refused command by command. So it cannot fail the batch that stores a drop.
    const { whyFull } = this.#store;
    if (whyFull !== undefined && addsData(command)) return refusal("storage", whyFull);
    if (this.#inDoubt && !this.#writing) this.#overwriteCommitInDoubt();
    if (this.#failure !== undefined) return this.#refuse(refusedByStore(this.#failure));
    try {
      this.#transaction ??= this.#store.begin();
      this.#writing = true;
      this.#mustSync ||= WRITE_TRAITS[command.type].synced;
      const staged = this.#parts.write(this.#transaction, command);
      return staged.type === "refused" ? this.#refuse(staged) : staged;
    } catch (error) {
      // The store has rolled back, so everything that was staged before in this batch is gone as well.
      if (error instanceof StorageError) {
        this.#failure = error;
        if (error.kind === "corrupt" || error.kind === "io") {
          this.#failedCommand = command;
          this.#parts.damage.noteError(error);
        }
      } else if (!(error instanceof CodecError)) throw error;
      return this.#refuse(refusedByStore(error));
    }
  }

  /** Ends the batch. Either all its writes are durable, or none of them took place. */
  commit(): CommitResult {
    const result = this.#commitBatch();
    if (this.#verification === "begun") this.#parts.damage.scrubStore(true);
    if (this.#verification !== undefined || this.#parts.damage.isUrgent)
      this.#parts.damage.remove();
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
    this.#parts.sums.batches++;
    if (failure === undefined) return { type: "committed" };
    this.#parts.sums.failedBatches++;
    this.#lastFault = failure.message;
    if (failure.kind === "corrupt") this.#parts.damage.noteError(failure);
    const { kind, message: detail, inDoubt } = failure;
    return inDoubt ? { type: "failed", kind, detail, inDoubt } : { type: "failed", kind, detail };
  }

  /**
   * Does one step of the background work (`Scrub`), on at most `rowsMax` rows. Returns after how many milliseconds the
   * caller should call it again, between batches.
   */
  scrub(rowsMax: number): number {
    if (this.#writing) return BUSY_PAUSE_MS;
    const work = this.#parts.backgroundWork;
    const failed = this.#readCommitted((transaction) => work.step(transaction, rowsMax));
    this.#commitBatch();
    this.#parts.damage.scrubStore(false);
    this.#parts.damage.remove();
    if (this.#parts.scrub.flushIsDue)
      this.#commitOwn((transaction) => this.#parts.scrub.flush(transaction));
    return failed === undefined ? work.pauseMs(rowsMax) : FAILED_PAUSE_MS;
  }

  stats(): ShardStats {
    return { lastFault: this.#lastFault, ...this.#parts.stats };
  }

  /** Rolls back an open batch, stores the sums for the next start, and closes the store. */
  close(): void {
    this.#transaction?.rollback();
    this.#transaction = undefined;
    this.#parts.afterTransaction(false);
    this.#commitOwn((transaction) => this.#parts.save(transaction));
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
    this.#parts.afterTransaction(failure === undefined, failure?.inDoubt);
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
    const level = this.#parts.meta.shardRing?.ring.record.featureLevel ?? 1;
    if (level < LEVEL_OF.storeLayouts) return;
    try {
      this.#store.upgradeLayout(level);
    } catch (error) {
      if (!(error instanceof StorageError)) throw error;
      this.#lastFault = error.message;
    }
  }

  #commitIn(transaction: OrderedTransaction): StorageError | undefined {
    try {
      this.#parts.beforeCommit(transaction);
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
      this.#store.sync();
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
        this.#parts.damage.noteError(error);
      } else if (!(error instanceof CodecError)) throw error;
      return this.#refuse(refusedByStore(error));
    }
  }

  #refuse({ reason, detail }: Refused): Refused {
    this.#parts.sums.refused++;
    if (reason === "storage") this.#lastFault = detail;
    return { type: "refused", reason, detail, epoch: this.epoch };
  }
}
