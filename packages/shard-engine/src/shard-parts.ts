import type { Clock } from "@coterie/core";
import { RowChanger, type RowObserver } from "./changes/row-changer.ts";
import { EraGuard } from "./collection/era-guard.ts";
import { RecentFolds } from "./collection/row-fold.ts";
import { ShardCollector } from "./collection/shard-collector.ts";
import { isRefused } from "./commands/refusal.ts";
import type { PageCommand, ShardStats, Staged, WriteCommand } from "./commands/shard-commands.ts";
import type { AnswerTo, QuestionKind, QuestionOf } from "./commands/shard-questions.ts";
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
import { checkAllMeta } from "./meta/meta-space.ts";
import { ShardMeta } from "./meta/shard-meta.ts";
import { readLinearizableRange } from "./ranges/read-linearizable-range.ts";
import { readNamedRows } from "./ranges/read-named-rows.ts";
import { readRange } from "./ranges/read-range.ts";
import { installRing } from "./ring/install-ring.ts";
import { BucketCounter } from "./rows/bucket-counter.ts";
import { CommittedRows } from "./rows/committed-rows.ts";
import { findTallies } from "./rows/find-tallies.ts";
import { RowDropper } from "./rows/row-dropper.ts";
import { RowWriter, type RowWriterOptions } from "./rows/row-writer.ts";
import type { OrderedStore, OrderedTransaction, StorageError } from "./store/ordered-store.ts";

const HINT_BYTES_MAX = 256 << 20;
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
 * What a shard consists of, and which part carries out each command. The parts work in the transaction that they are
 * given. `ShardEngine` begins and ends it.
 */
export class ShardParts {
  readonly #store: OrderedStore;
  readonly meta: ShardMeta;
  readonly #damagedRows: DamagedRows;
  readonly #leaves: MerkleLeaves;
  readonly rows: CommittedRows;
  readonly #changer: RowChanger;
  readonly #counter: BucketCounter;
  readonly journals: ShardJournals;
  readonly #indexes: ShardIndexes;
  readonly scrub: Scrub;
  readonly damage: DamageHandler;
  readonly #clock: Pick<Clock, "nowMs">;
  readonly sums = { minted: 0, merged: 0, read: 0, refused: 0, batches: 0, failedBatches: 0 };
  readonly #writer: RowWriter;
  readonly #dropper: RowDropper;
  readonly hints: HintStore;
  readonly #hintMinter: HintMinter;
  readonly #eraStore: EraStore;
  readonly #eraGuard: EraGuard;
  readonly #collector: ShardCollector;
  readonly linearizable: LinearizableStore;
  readonly #snapshots: BucketSnapshots;

  /** Reads what the shard keeps in memory. `commit` stores a finding of damage, between two batches. */
  constructor(
    store: OrderedStore,
    transaction: OrderedTransaction,
    options: ShardEngineOptions,
    commit: (stage: (transaction: OrderedTransaction) => void) => StorageError | undefined,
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
    this.meta = meta;
    this.hints = hints;
    this.#leaves = leaves;
    this.#eraStore = eraStore;
    this.rows = new CommittedRows(meta, eraStore, leaves, this.#damagedRows);
    this.#clock = options.clock;
    this.#counter = counter;
    this.journals = journals;
    const indexes = new ShardIndexes(transaction, {
      store,
      meta,
      knownRows: (bucket) => (damagedRows.count === 0 ? counter.knownRows(bucket) : undefined),
      onDamagedRow: (writing, space, rowKey) => {
        if (space === "rows") this.#dropper.recoverDamaged(writing, rowKey);
        else this.linearizable.dropIfDamaged(writing, rowKey);
      },
    });
    this.#indexes = indexes;
    this.#snapshots = new BucketSnapshots(meta);
    const observers = [
      counter,
      this.journals,
      indexes,
      this.#snapshots,
      ...(options.observers ?? []),
    ];
    const changer = new RowChanger(meta, leaves, this.#damagedRows, observers);
    this.#changer = changer;
    const eraGuard = new EraGuard(eraStore, meta, changer, hints);
    this.#eraGuard = eraGuard;
    const actor = () => this.#writer.actor;
    const folds = new RecentFolds(clock);
    this.#collector = new ShardCollector({ changer, hints, meta, eraStore, folds, clock, actor });
    const writer = new RowWriter(meta, changer, { eraStore, eraGuard, folds }, options);
    this.#writer = writer;
    this.#dropper = new RowDropper(meta, changer, leaves, this.#damagedRows);
    const { hybridClock, limits } = writer;
    const shared = { meta, hints, eraStore, eraGuard, random, clock };
    this.#hintMinter = new HintMinter({ ...shared, hybridClock, limits });
    this.linearizable = new LinearizableStore(meta, changer);
    const stored = { leaves, damagedRows, journals, indexes, linearizable: this.linearizable };
    this.damage = new DamageHandler({
      ...shared,
      ...stored,
      store,
      dropper: this.#dropper,
      forget,
      commit,
    });
    const further = new OtherSpaces(meta, journals, indexes, this.damage);
    this.scrub = new Scrub(transaction, { ...options, ...stored, further });
  }

  /** The answer to each question, from what is committed. */
  readonly answers: {
    [K in QuestionKind]: (transaction: OrderedTransaction, question: QuestionOf<K>) => AnswerTo<K>;
  } = {
    range: (reading, asked) =>
      readRange(reading, asked, this.meta, this.#eraStore, this.rows, this.#indexes),
    hints: (transaction, scan) => ({ type: "hints", ...this.hints.scan(transaction, scan) }),
    journal: (transaction, question) => this.journals.read(transaction, question),
    leasedJournal: (transaction, question) => this.journals.leased.read(transaction, question),
    namedRows: (reading, asked) =>
      readNamedRows(reading, asked, this.meta, this.#eraStore, this.rows),
    tallies: (reading, asked) => findTallies(reading, asked, this.#eraStore, this.#writer),
    forgottenDots: (transaction, rowKey) => this.#collector.forgottenDots(transaction, rowKey),
    merkle: (transaction, question) => this.rows.merkle(transaction, question),
    collection: (transaction, question) => this.#collector.answer(transaction, question),
    scanLinearizableKeys: (transaction, scan) => this.linearizable.scan(transaction, scan),
    linearizableRange: (reading, asked) =>
      readLinearizableRange(reading, asked, this.linearizable, this.#indexes),
    index: (transaction, scan) => this.#indexes.scan(transaction, scan),
    bucketCounts: (transaction) => this.#counter.answer(transaction, this.#indexes.bucketCounts),
    beginSnapshot: (_, question) => this.#snapshots.begin(question),
    readSnapshot: (transaction, question) => this.#snapshots.read(transaction, question),
    endSnapshot: (_, id) => this.#snapshots.end(id),
    meta: (transaction, prefix) => ({
      type: "meta",
      entries: this.meta.nodeEntries(transaction, prefix),
    }),
    metaPage: (transaction, { prefix, after }) => ({
      type: "meta",
      entries: this.meta.nodeEntries(transaction, prefix, after),
    }),
    verify: (transaction, { begin }) => {
      if (begin) this.scrub.beginPass();
      return this.scrub.verify(transaction, begin ? 0 : VERIFY_ROWS);
    },
  };

  /** Passes a write to the part that carries it out. */
  write(transaction: OrderedTransaction, command: WriteCommand): Staged {
    switch (command.type) {
      case "mint":
        this.sums.minted++;
        if (command.asFallback === true) return this.#hintMinter.mint(transaction, command);
        return this.#writer.mint(transaction, command);
      case "merge":
        this.sums.merged++;
        return this.#writer.merge(transaction, command);
      case "page":
        return this.#writePage(transaction, command);
      case "keepHint":
        return this.hints.keep(transaction, command, this.#eraGuard);
      case "dropHint":
        return this.hints.drop(transaction, command);
      case "dropRow":
        return this.#dropper.dropLeftover(transaction, command);
      case "installRing":
        return (
          installRing(this.meta, this.linearizable, transaction, command) ?? { type: "accepted" }
        );
      case "putMeta":
        this.meta.stageNodeEntry(transaction, command.key, command.value);
        return { type: "accepted" };
      case "dropDamaged":
        return this.#dropper.dropDamaged(transaction, command);
      case "leaseJournal":
        return this.journals.leased.stage(transaction, command);
      case "maintainJournals":
        return this.journals.maintain(transaction, command);
      case "setIndexes":
      case "buildIndexes":
      case "removeEntries":
      case "settleDeletes":
        return this.#indexes.stage(transaction, command);
      case "setRecovering":
        this.journals.noteRecovery();
        return this.meta.setRecovering(transaction, command) ?? { type: "accepted" };
      case "setRecoveryEpoch":
        this.meta.recoveryMarks.setEpoch(transaction, command.epoch, command.mark);
        return { type: "accepted" };
      case "sweep":
      case "close":
      case "delete":
        return this.#collector.takeStep(transaction, command);
      case "removeExpiredValues":
        return this.#collector.removeExpiredValues(transaction, command);
      case "linearizable":
        return this.linearizable.stage(transaction, command);
      case "clearLinearizableKeys":
        return this.linearizable.clear(transaction, command);
      case "noteDroppedKeys":
        this.meta.noteDropped(transaction, command.partition, command.before);
        return { type: "accepted" };
      case "adoptEra":
        return this.#eraGuard.adopt(transaction, command);
    }
  }

  #writePage(transaction: OrderedTransaction, { writes }: PageCommand): Staged {
    const results = this.#changer.inKeyOrder(() =>
      writes.map((write) => this.write(transaction, write)),
    );
    const recovering = results.some((result) => result.type === "merged" && result.recovering);
    return results.find(isRefused) ?? { type: "merged", versions: new Uint8Array(), recovering };
  }

  /** The background work whose turn it is. */
  get backgroundWork(): BucketCounter | Scrub {
    return this.#counter.isCounting && !this.#leaves.hasToRead ? this.#counter : this.scrub;
  }

  beforeCommit(transaction: OrderedTransaction): void {
    this.#writer.stageActor(transaction);
    this.journals.beforeCommit(transaction);
    this.#indexes.beforeCommit(transaction);
    this.meta.beforeCommit(transaction);
  }

  afterTransaction(committed: boolean, inDoubt = false): void {
    this.#writer.afterTransaction(committed, inDoubt);
    this.meta.afterTransaction(committed);
    this.#eraStore.afterTransaction(committed);
    this.#eraGuard.afterTransaction();
    this.#collector.afterTransaction(committed);
    this.#damagedRows.afterTransaction(committed);
    this.hints.afterTransaction(committed);
    this.#hintMinter.afterTransaction(committed);
    this.#leaves.afterTransaction(committed, this.#clock.nowMs());
    const { shardRing } = this.meta;
    if (shardRing !== undefined) this.#leaves.allocate(shardRing.ring.record.partitions);
    this.#changer.afterTransaction(committed, inDoubt);
  }

  /** Stores what the next start would otherwise compute again. */
  save(transaction: OrderedTransaction): void {
    this.#leaves.flush(transaction, Infinity, Infinity);
    this.#counter.save(transaction);
    this.#indexes.save();
    this.scrub.save(transaction);
  }

  get stats(): Omit<ShardStats, "lastFault"> {
    const { shard, shards, actors, epoch, recoveryMarks } = this.meta;
    const marks = recoveryMarks.list;
    return {
      shard,
      shards,
      epoch,
      actor: this.#writer.actor,
      actors: [...actors],
      ...this.#leaves.totals,
      counted: this.#leaves.counted,
      linearizableKeys: this.meta.linearizableKeys,
      linearizableBytes: this.#counter.linearizableBytes,
      ...this.#leaves.scrubs,
      damageFound: this.damage.found,
      scrubAgeMs: this.scrub.ageMs,
      suspectRows: this.#damagedRows.count,
      suspectPartitions: this.#damagedRows.partitions(this.meta.partitions),
      recoveringPartitions: marks.map(([partition]) => partition),
      recoveryEpochs: marks.map(([, from]) => from),
      recoveryMark: recoveryMarks.lastMark,
      ...this.hints.counts,
      ...this.journals.stats,
      ...this.#indexes.stats,
      eras: this.#eraStore.list,
      ...this.sums,
      readFault: this.damage.readFault ?? this.scrub.fault,
      storage: this.#store.stats?.(),
    };
  }
}
