import { LINEARIZABLE_RULES } from "@coterie/caspaxos";
import type { RowKey } from "@coterie/core";
import { decodeRingRecord } from "@coterie/hash-ring/internal";
import { causalityOf } from "@coterie/versions";
import type {
  LinearizableProposal,
  LinearizableRead,
  ReadLinearizableCommand,
  WriteLinearizableCommand,
} from "../commands/linearizable-commands.ts";
import type { RefusalReason, Refused } from "../commands/refusal.ts";
import {
  type MergeCommand,
  type MintCommand,
  type ReadCommand,
  type ReadResult,
  rowRead,
  type ScanCommand,
  type ScanResult,
  type ShardStats,
  type Staged,
  type WriteCommand,
} from "../commands/shard-commands.ts";
import type { BatchWatch, ReadListener, WriteListener } from "../commands/shard-listeners.ts";
import type { ShardMailbox } from "../commands/shard-mailbox.ts";
import type { AnswerTo, QuestionKind, QuestionOf } from "../commands/shard-questions.ts";
import { WRITE_TRAITS } from "../commands/write-traits.ts";
import {
  ballotOfProposal,
  decodeProposal,
  encodeProposal,
} from "../linearizable/linearizable-row-codec.ts";
import { type CachedAnswer, type CachedQuestion, RangeCache } from "./range-cache.ts";
import { N_BITS, RowSlab } from "./row-slab.ts";

export interface CommittedRowCacheOptions {
  /** Bytes of memory, at most 1 GiB. Default 32 MiB. */
  readonly bytesMax?: number;
  /** Further memory, for pages of ranges. Default: a quarter of `bytesMax`, and at most 16 MiB. */
  readonly rangeBytesMax?: number;
}

const BYTES_MAX = 32 << 20;
const RANGE_BYTES_MAX = 16 << 20;
/** The share of the memory that is only for causality. */
const CAUSALITY_SHARE = 0.25;
/** The causality of a written row is kept by itself if the row is larger than this: few of those fit into the cache. */
const LARGE_BYTES = 512;
/** A larger row enters the cache only when it is read. Its writes would push out hundreds of rows on every replica. */
const UNREAD_BYTES_MAX = 64 << 10;

/**
 * Whether a shard gives this reason to refuse a write only after it has accepted the write's era. Then it may have
 * discarded rows before.
 */
const FOLLOWS_ERA_CHECK: Readonly<Record<RefusalReason, boolean>> = {
  epoch: false,
  notPrimary: false,
  storage: false,
  overloaded: false,
  invalid: true,
  contextFromFuture: true,
  drift: true,
  siblingLimit: true,
  valueLimit: true,
  wrongEra: false,
  recovering: true,
  hints: false,
  closed: false,
};

/**
 * The last collection round that the writer of a refused write knew of. A shard that has missed it discards the
 * partition before it refuses the write: see `EraGuard.checkAndAdopt`.
 */
function roundShownBy(command: MintCommand | MergeCommand, { reason }: Refused): number {
  return FOLLOWS_ERA_CHECK[reason] ? (command.era?.lastClosed ?? 0) : 0;
}

/** The first 16 bits of a row's token. No partition is smaller than that. */
function placeOf(rowKey: RowKey): number {
  return rowKey[0]! * 256 + rowKey[1]!;
}

/** A linearizable key is kept with this added to its N, so that no read of an ordinary row can find it. */
const KEY_MARK = 1 << (N_BITS - 1);
const NO_STATE = new Uint8Array(0);

/**
 * A cache of committed rows and linearizable keys in the event loop, in front of a shard. A read that finds its row
 * here needs no message to the shard's thread. A cluster serves 40 % more gets with it.
 *
 * The cache is never stale. All writes of the shard pass through it, and replies come in the order of the shard's work.
 * So after each reply the cache is equal to the shard at that moment, and later commits are not yet acknowledged to
 * anybody. It answers only what the shard has answered before for the same epoch and N. Everything else goes to the
 * shard.
 *
 * The cache forgets its rows when the partition of one begins to recover because rows may be missing. A damaged
 * linearizable key marks its partition as recovering, too, but ordinary rows have lost nothing then, and stay.
 *
 * A get needs the versions of one replica, and only the causality of the others. So where values are large, the cache
 * has room for the causality of many more rows than it can keep whole.
 */
export class CommittedRowCache implements ShardMailbox {
  readonly #shard: ShardMailbox;
  readonly #rows: RowSlab;
  /** The causality of rows that were asked only for it, or that are large. Nothing here is older than `#rows`. */
  readonly #causality: RowSlab;
  readonly #ranges: RangeCache;
  #epoch = 0;
  /** Where writes have met recovering partitions since the last clear, by the first 16 bits of the token. */
  readonly #recovering = new Set<number>();
  /** The last collection rounds that refused writes have shown, by the first 16 bits of the token. */
  readonly #rounds = new Map<number, number>();
  /** What the shard said last about its recoveries. */
  #recoveryMark: number | undefined;
  /** How often the cache has forgotten everything. What was read before that is not kept. */
  #forgotten = 0;
  #hits = 0;
  #misses = 0;

  constructor(shard: ShardMailbox, options: CommittedRowCacheOptions = {}) {
    this.#shard = shard;
    this.#shard.watchBatches({
      onWrites: (writes) => {
        for (const { command, staged } of writes) this.#afterCommit(command, staged);
      },
    });
    const { bytesMax = BYTES_MAX, rangeBytesMax = Math.min(bytesMax / 4, RANGE_BYTES_MAX) } =
      options;
    this.#ranges = new RangeCache(rangeBytesMax);
    this.#rows = new RowSlab((1 - CAUSALITY_SHARE) * bytesMax);
    this.#causality = new RowSlab(CAUSALITY_SHARE * bytesMax);
  }

  get hits(): number {
    return this.#hits;
  }

  get misses(): number {
    return this.#misses;
  }

  get bytes(): number {
    return this.#rows.bytes + this.#causality.bytes;
  }

  readFor(command: ReadCommand, listener: ReadListener): ReadResult | undefined {
    // Hints are not rows, and are not cached here.
    if (command.asFallback === true) return this.#shard.readFor(command, listener);
    const { rowKey, want, bucket, epoch } = command;
    if (epoch === this.#epoch) {
      const found =
        this.#find(this.#rows, rowKey, bucket.n, want === "causality" ? causalityOf : undefined) ??
        (want === "causality" ? this.#find(this.#causality, rowKey, bucket.n) : undefined);
      if (found !== undefined) {
        this.#hits++;
        return found;
      }
    }
    this.#misses++;
    const forgotten = this.#forgotten;
    return this.#shard.readFor(command, {
      onRead: (result) => {
        if (forgotten === this.#forgotten) this.#afterRead(command, result);
        listener.onRead(result);
      },
    });
  }

  writeFor(command: WriteCommand, listener: WriteListener): void {
    this.#shard.writeFor(command, listener);
  }

  watchBatches(watch: BatchWatch): void {
    this.#shard.watchBatches(watch);
  }

  scan(command: ScanCommand): Promise<ScanResult> {
    return this.#shard.scan(command);
  }

  ask<K extends QuestionKind>(kind: K, question: QuestionOf<K>): Promise<AnswerTo<K>> {
    const range = question as QuestionOf<"range"> & QuestionOf<"linearizableRange">;
    if (kind === "range") return this.#readRange(range) as Promise<AnswerTo<K>>;
    if (kind === "linearizableRange") return this.#listKeys(range) as Promise<AnswerTo<K>>;
    return this.#shard.ask(kind, question);
  }

  #readRange(question: QuestionOf<"range">): Promise<AnswerTo<"range">> {
    if (question.asFallback) return this.#shard.ask("range", question);
    const found = question.epoch === this.#epoch ? this.#ranges.find(question) : undefined;
    if (found !== undefined) return Promise.resolve(found);
    const reading = this.#shard.ask("range", question);
    const forgotten = this.#forgotten;
    void reading.then((answer) => {
      if (answer.type !== "refused") this.#keepRange(question, answer, forgotten);
    });
    return reading;
  }

  /** Lists of linearizable keys are kept like rows: a ballot stands for the causality, and a state for the versions. */
  #listKeys(question: QuestionOf<"linearizableRange">): Promise<AnswerTo<"linearizableRange">> {
    const { epoch, rowKey, n, from, to, reverse, limit, withStates } = question;
    const bucket = { n: KEY_MARK + n };
    const causalityOnly = !withStates;
    const asRows = { epoch, rowKey, bucket, from, to, reverse, limit, causalityOnly, nowMs: 0 };
    const found = epoch === this.#epoch ? this.#ranges.find(asRows) : undefined;
    if (found !== undefined) {
      const { index, versions: states, bound, lookedAt } = found;
      return Promise.resolve({ type: "listedKeys", epoch, index, states, bound, lookedAt });
    }
    const reading = this.#shard.ask("linearizableRange", question);
    const forgotten = this.#forgotten;
    void reading.then((answer) => {
      if (answer.type === "refused") return;
      const { index, states: versions, lookedAt, lasting } = answer;
      const rows = { index, versions, lookedAt, lasting, recovering: false, era: undefined };
      this.#keepRange(asRows, rows, forgotten);
    });
    return reading;
  }

  #keepRange(question: CachedQuestion, answer: CachedAnswer, forgotten: number): void {
    if (forgotten !== this.#forgotten) return;
    this.#raiseEpoch(question.epoch);
    if (question.epoch === this.#epoch) this.#ranges.keep(question, answer);
  }

  readKeyFor(
    command: ReadLinearizableCommand,
    listener: ReadListener<LinearizableRead>,
  ): LinearizableRead | undefined {
    if (command.epoch === this.#epoch) {
      const found = this.#findKey(command);
      if (found !== undefined) {
        this.#hits++;
        return found;
      }
    }
    this.#misses++;
    return this.#shard.readKeyFor(command, {
      onRead: (result) => {
        this.#afterReadKey(command, result);
        listener.onRead(result);
      },
    });
  }

  /**
   * A shard may also find out by itself that it has lost rows. Then its `recoveryMark` is another one, and this cache
   * forgets all. That is early enough, because every recovery begins by asking for these figures.
   */
  async stats(): Promise<ShardStats> {
    const stats = await this.#shard.stats();
    if (this.#recoveryMark !== stats.recoveryMark) this.#forget();
    this.#recoveryMark = stats.recoveryMark;
    // The commit of a refused write may have failed. Then the shard discards the partition at the next one.
    this.#rounds.clear();
    return stats;
  }

  close(): Promise<void> {
    this.#clear();
    return this.#shard.close();
  }

  #find(
    rows: RowSlab,
    rowKey: RowKey,
    n: number,
    cut?: (versions: Uint8Array) => Uint8Array,
  ): ReadResult | undefined {
    const at = rows.find(rowKey);
    if (at === undefined || rows.nAt(at) !== n) return undefined;
    const versions = rows.versionsAt(at, cut);
    return rowRead(versions, false, this.#epoch, rows.eraAt(at));
  }

  #afterRead({ rowKey, want, bucket, epoch }: ReadCommand, result: ReadResult): void {
    this.#raiseEpoch(result.epoch);
    if (result.type === "refused" || result.recovering || epoch !== this.#epoch) return;
    const { versions, era } = result;
    const rows = want === "versions" || versions === undefined ? this.#rows : this.#causality;
    rows.keep({ rowKey, value: versions, n: bucket.n, era });
  }

  #findKey({ rowKey, n, want }: ReadLinearizableCommand): LinearizableRead | undefined {
    const mark = KEY_MARK + n;
    let rows = this.#rows;
    let at = rows.find(rowKey);
    if (want === "ballot" && (at === undefined || rows.nAt(at) !== mark)) {
      rows = this.#causality;
      at = rows.find(rowKey);
    }
    if (at === undefined || rows.nAt(at) !== mark) return undefined;
    const proposal = rows.versionsAt(at, want === "ballot" ? ballotOfProposal : undefined);
    const accepted = proposal && decodeProposal(proposal);
    return { type: "key", accepted, isDormant: this.#isOld(accepted), epoch: this.#epoch };
  }

  /** No promise is cached. So a proposal of an older epoch is here only as long as its key is dormant. */
  #isOld(accepted: LinearizableProposal | undefined): boolean {
    return accepted !== undefined && LINEARIZABLE_RULES.epochOf(accepted.ballot) < this.#epoch;
  }

  #afterReadKey(
    { rowKey, n, want, epoch }: ReadLinearizableCommand,
    result: LinearizableRead,
  ): void {
    this.#raiseEpoch(result.epoch);
    if (result.type === "refused" || epoch !== this.#epoch) return;
    const { accepted, isDormant } = result;
    if (this.#isOld(accepted) && !isDormant) return;
    const rows = want === "state" || accepted === undefined ? this.#rows : this.#causality;
    rows.keep({ rowKey, value: accepted && encodeProposal(accepted), n: KEY_MARK + n });
  }

  /**
   * A replica that recovers accepts proposals, but must not tell them. So an acceptance is kept only in place of what
   * the shard has told before. Whatever makes a partition recover has cleared that.
   */
  #afterVote({ rowKey, n, ballot, state }: WriteLinearizableCommand, staged: Staged): void {
    // A cached list says whether each key has a promise, so even a prepare makes it outdated.
    this.#ranges.drop(rowKey);
    const reply = staged.type === "voted" ? staged.reply : undefined;
    if (reply?.type === "outvoted") return;
    if (reply?.type === "promise" && !this.#isOld(reply.accepted)) return;
    const isAccepted = reply?.type === "accepted";
    for (const rows of [this.#rows, this.#causality]) {
      const at = rows.find(rowKey);
      if (at === undefined) continue;
      if (!isAccepted || rows.nAt(at) !== KEY_MARK + n) rows.drop(rowKey);
      else {
        const kept = rows === this.#rows ? state : NO_STATE;
        rows.keep({ rowKey, value: encodeProposal({ ballot, state: kept }), n: KEY_MARK + n });
      }
    }
  }

  #afterCommit(command: WriteCommand, staged: Staged | undefined): void {
    // The shard may have committed the write, and could not sync it.
    if (staged === undefined) {
      this.#forget();
      return;
    }
    if (command.type === "page") {
      // No client has asked for these rows, so they are not kept.
      for (const { rowKey } of command.writes) this.#drop(rowKey);
      if (staged.type !== "merged" || staged.recovering) this.#forget();
      return;
    }
    if (staged.type === "refused") {
      if (command.type === "mint" || command.type === "merge") {
        this.#learnRound(command.rowKey, roundShownBy(command, staged));
      }
      return;
    }
    if (command.type === "linearizable") {
      this.#afterVote(command, staged);
      return;
    }
    if (command.type === "installRing") this.#raiseEpoch(decodeRingRecord(command.record).epoch);
    if (WRITE_TRAITS[command.type].forgetsCache) this.#forget();
    // What this node does not own is not here.
    if (command.type === "clearLinearizableKeys" && command.which !== "leftover") this.#forget();
    if (command.type === "dropRow") this.#drop(command.rowKey);
    if (command.type !== "mint" && command.type !== "merge") return;
    if (command.type === "mint" && command.asFallback === true) return;
    if (staged.type !== "minted" && staged.type !== "merged") return;
    this.#ranges.drop(command.rowKey);
    // A write over a damaged row makes the whole partition recovering, and other rows of it may be cached.
    if (staged.recovering) this.#clearFor(command.rowKey);
    else if (command.epoch === this.#epoch) {
      const { versions, era } = staged;
      const { rowKey, bucket } = command;
      if (versions.length <= UNREAD_BYTES_MAX || this.#rows.find(rowKey) !== undefined) {
        this.#rows.keep({ rowKey, value: versions, n: bucket.n, era });
      }
      if (versions.length > LARGE_BYTES) {
        this.#causality.keep({ rowKey, value: causalityOf(versions), n: bucket.n, era });
      } else if (this.#causality.bytes > 0) this.#causality.drop(rowKey);
    }
  }

  #drop(rowKey: RowKey): void {
    this.#rows.drop(rowKey);
    this.#causality.drop(rowKey);
    this.#ranges.drop(rowKey);
  }

  /** The shard can have discarded the partition only once for each round. */
  #learnRound(rowKey: RowKey, round: number): void {
    const where = placeOf(rowKey);
    if ((this.#rounds.get(where) ?? 0) >= round) return;
    this.#rounds.set(where, round);
    this.#forget();
  }

  #raiseEpoch(epoch: number): void {
    if (epoch <= this.#epoch) return;
    this.#epoch = epoch;
    this.#forget();
  }

  /** Clears the cache once for each place, because rows of a recovering partition are not cached again. */
  #clearFor(rowKey: RowKey): void {
    const where = placeOf(rowKey);
    if (this.#recovering.has(where)) return;
    this.#recovering.add(where);
    this.#clear();
  }

  #forget(): void {
    this.#forgotten++;
    this.#recovering.clear();
    this.#clear();
  }

  #clear(): void {
    this.#rows.clear();
    this.#causality.clear();
    this.#ranges.clear();
  }
}
