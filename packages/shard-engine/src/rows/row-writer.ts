import { CLOCK_DIFFERENCE_MS_MAX, type Clock, type Random, type RowKey } from "@coterie/core";
import type { ActorId, DotInterval, IntervalClock } from "@coterie/vector-clock";
import {
  decodeCausalityOf,
  decodeVersions,
  EncodedSet,
  type Era,
  encodeVersions,
  HybridClock,
} from "@coterie/versions";
import type { RowChanger } from "../changes/row-changer.ts";
import { isRefused, type Refused, refused } from "../commands/refusal.ts";
import type { MergeCommand, MintCommand, Staged } from "../commands/shard-commands.ts";
import type { EraStore } from "../meta/era-store.ts";
import type { ShardMeta } from "../meta/shard-meta.ts";
import { partitionIfPrimary } from "../ring/ring-check.ts";
import { getRow, type HeldRow } from "../row-format/held-row.ts";
import type { StoredRow } from "../row-format/row-codec.ts";
import type { OrderedTransaction } from "../store/ordered-store.ts";
import { addToRow, mintedOf } from "./add-to-row.ts";
import type { MintTools, RowLimits, RowUpdate } from "./add-write-to-row.ts";
import { DotMinter } from "./dot-minter.ts";
import { mergeRow } from "./merge-row.ts";
import { outdoneVersion, restampOutdone } from "./outdone-version.ts";

/** The part of `EraGuard` that writes of rows need. */
interface RowGuard {
  checkAndAdopt(
    transaction: OrderedTransaction,
    partition: number,
    theirs: Era | undefined,
  ): Refused | undefined;
}

interface WriterPorts {
  readonly eraStore: EraStore;
  readonly eraGuard: RowGuard;
  /** See `RecentFolds`. */
  readonly folds: {
    readonly isEmpty: boolean;
    shortened(rowKey: RowKey, versions: Uint8Array): Uint8Array | undefined;
    withShortContexts(command: MintCommand): MintCommand;
  };
}

export interface RowWriterOptions extends Partial<RowLimits> {
  readonly clock: Pick<Clock, "nowMs">;
  readonly random: Random;
  /** How far a timestamp may run ahead of the wall clock; see `HybridClock`. Default 60,000. */
  readonly maxDriftMs?: number;
}

const SIBLINGS_MAX = 128;
const VALUE_BYTES_MAX = 1 << 20;

/**
 * Writes the rows of one shard. The coordinator of a write calls `mint`, and the other replicas call `merge`.
 *
 * It also manages the shard's *actor*, the random id in all dots that it mints into rows. A new actor is committed to
 * disk before its first dot is minted.
 */
export class RowWriter {
  readonly #meta: ShardMeta;
  readonly #changer: RowChanger;
  readonly #eraStore: EraStore;
  readonly #eraGuard: RowGuard;
  readonly #clock: Pick<Clock, "nowMs">;
  readonly #random: Random;
  readonly hybridClock: HybridClock;
  readonly limits: RowLimits;
  readonly #folds: WriterPorts["folds"];
  /** Undefined until a new actor is durable. */
  #minter: DotMinter | undefined;
  #pendingMinter: DotMinter | undefined;

  constructor(
    meta: ShardMeta,
    changer: RowChanger,
    { eraStore, eraGuard, folds }: WriterPorts,
    options: RowWriterOptions,
  ) {
    this.#eraStore = eraStore;
    this.#eraGuard = eraGuard;
    this.#folds = folds;
    const { clock, random, maxDriftMs, siblingsMax, valueBytesMax } = options;
    this.#meta = meta;
    this.#changer = changer;
    this.#clock = clock;
    this.#random = random;
    this.hybridClock = new HybridClock({
      clock,
      maxDriftMs: maxDriftMs ?? CLOCK_DIFFERENCE_MS_MAX,
    });
    this.limits = {
      siblingsMax: siblingsMax ?? SIBLINGS_MAX,
      valueBytesMax: valueBytesMax ?? VALUE_BYTES_MAX,
    };
  }

  /** The actor that mints versions now. */
  get actor(): ActorId | undefined {
    return this.#minter?.actor;
  }

  /**
   * Adds a client's write to its row. `addWriteToRow` does the work, after the checks of the ring and the era. If the
   * era shows that this node has missed a collection round, `EraGuard` first discards its copy of the partition.
   */
  mint(transaction: OrderedTransaction, command: MintCommand): Staged {
    const partition = partitionIfPrimary(this.#meta, command);
    if (isRefused(partition)) return partition;
    if (this.#minter === undefined) return refusedWithoutActor();
    const refusal = this.#eraGuard.checkAndAdopt(transaction, partition, command.era);
    if (refusal !== undefined) return refusal;
    const existing = getRow(transaction, command.rowKey);
    const { hybridClock, limits } = this;
    const tools = { minter: this.#minter, hybridClock, limits };
    const written = this.#folds.isEmpty
      ? addToRow(command, existing.stored, tools)
      : this.#addAfterFold(command, existing.stored, tools);
    if (written.type === "refused") return written;
    if (written.type !== "unchanged") {
      const { dot: ownDot, versions } = written;
      const after = { n: command.bucket.n, ownDot, versions, causality: undefined };
      this.#storeRow(transaction, command, partition, existing, after);
    }
    const recovering = this.#isRecovering(partition, existing);
    return mintedOf(written, recovering, this.#eraStore.currentIfSwept(partition));
  }

  /** Merges another replica's version set into the row, after the same checks. `mergeRow` does the work. */
  merge(transaction: OrderedTransaction, command: MergeCommand): Staged {
    const partition = partitionIfPrimary(this.#meta, command);
    if (isRefused(partition)) return partition;
    const refusal = this.#eraGuard.checkAndAdopt(transaction, partition, command.era);
    if (refusal !== undefined) return refusal;
    const existing = getRow(transaction, command.rowKey);
    const { stored } = existing;
    const merged = mergeRow(command, stored, this.#minter, this.hybridClock);
    if (merged.type === "refused") return merged;
    // The copy has dots of our actor that we never minted, for example because a machine image was started twice. Stop
    // using that actor.
    if (merged.actorCopied) this.#minter = undefined;
    const { changed, wasAlreadySeen } = merged;
    // Rare, and only in `lww`.
    const restamped = changed && this.#restampIfOutdone(command, stored, changed.bytes);
    if (isRefused(restamped)) return restamped;
    const { n } = command.bucket;
    const versions = changed?.bytes ?? stored?.versions ?? EncodedSet.EMPTY.bytes;
    const short =
      changed && !this.#folds.isEmpty
        ? this.#shortened(command.rowKey, stored, changed)
        : undefined;
    const after = restamped ?? {
      n,
      ownDot: stored?.ownDot,
      versions: short ?? versions,
      causality: short ? undefined : changed?.causality,
    };
    // The row may be stored under an old N, if the bucket got another definition.
    if (changed !== undefined || (stored !== undefined && stored.n !== n)) {
      this.#storeRow(transaction, command, partition, existing, after);
    }
    return {
      type: "merged",
      versions: after.versions,
      recovering: this.#isRecovering(partition, existing),
      wasAlreadySeen: wasAlreadySeen || undefined,
      era: this.#eraStore.currentIfSwept(partition),
    };
  }

  /** The dots that this actor has given to a row, as far back as it is certain that the row has seen them all. */
  ownDots(stored: StoredRow, clock: IntervalClock): DotInterval | undefined {
    const last = this.#minter?.lastOwnCounter(stored);
    return last === undefined
      ? undefined
      : clock.intervals(this.actor).find(({ to }) => to === last);
  }

  #addAfterFold(
    command: MintCommand,
    stored: StoredRow | undefined,
    tools: MintTools,
  ): RowUpdate | Refused {
    const versions = stored && this.#folds.shortened(command.rowKey, stored.versions);
    const short = versions ? { n: stored.n, ownDot: stored.ownDot, versions } : stored;
    return addToRow(this.#folds.withShortContexts(command), short, tools);
  }

  /** A copy without a new version brings folded dots back. Otherwise repair could never make the replicas equal. */
  #shortened(
    rowKey: RowKey,
    stored: StoredRow | undefined,
    merged: EncodedSet,
  ): Uint8Array | undefined {
    const short = this.#folds.shortened(rowKey, merged.bytes);
    const seen = short && stored && decodeCausalityOf(stored.versions).context;
    return seen && merged.dots.some((dot) => !seen.contains(dot)) ? short : undefined;
  }

  /** Makes a new actor durable if there is none. To be called before each commit. */
  stageActor(transaction: OrderedTransaction): void {
    if (this.#minter !== undefined) return;
    this.#pendingMinter = new DotMinter(this.#random);
    this.#meta.stageActor(transaction, this.#pendingMinter.actor, this.#clock.nowMs());
  }

  /**
   * Updates the actor when the transaction has ended.
   * - Committed: if the transaction has stored a new actor, that actor mints from now on.
   * - In doubt: the actor is given up, and nothing is minted until a new one is on disk.
   * - Failed: copies leave before the commit, so other replicas may have versions that this shard has now forgotten.
   *   `DotMinter` must know this, or a later write could erase such a version without having seen it.
   */
  afterTransaction(committed: boolean, inDoubt: boolean): void {
    if (inDoubt) this.#minter = undefined;
    else if (!committed) this.#minter?.stopExtendingIntervals();
    else if (this.#pendingMinter !== undefined) this.#minter = this.#pendingMinter;
    this.#pendingMinter = undefined;
  }

  #storeRow(
    transaction: OrderedTransaction,
    { type, rowKey }: MintCommand | MergeCommand,
    partition: number,
    before: HeldRow,
    after: StoredRow,
  ): void {
    const cause = type === "mint" ? "write" : "merge";
    this.#changer.change(transaction, { space: "rows", partition, rowKey, before, after, cause });
    // The damaged row may have had versions that this write does not bring back. So the partition must be recovered.
    if (before.state === "damaged") this.#meta.stageRecovering(transaction, partition, true);
  }

  /**
   * In `lww`, the later of two writes may have lost the merge to a timestamp from the future. Then it is minted again,
   * so that it wins (docs/decisions/0023). Undefined if `merged` is right as it is, which is nearly always so.
   */
  #restampIfOutdone(
    command: MergeCommand,
    stored: StoredRow | undefined,
    merged: Uint8Array,
  ): StoredRow | Refused | undefined {
    if (command.mayRestamp !== true || stored === undefined) return undefined;
    const outdone = outdoneVersion(stored.versions, command.versions, this.hybridClock);
    if (outdone === undefined) return undefined;
    if (this.#minter === undefined) return refusedWithoutActor();
    const current = {
      set: decodeVersions(merged),
      lastOwnCounter: this.#minter.lastOwnCounter(stored),
    };
    const ownDot = this.#minter.next();
    const versions = encodeVersions(restampOutdone(outdone, current, ownDot));
    return { n: command.bucket.n, ownDot, versions };
  }

  #isRecovering(partition: number, existing: HeldRow): boolean {
    return existing.state === "damaged" || this.#meta.isCurrentlyRecovering(partition);
  }
}

function refusedWithoutActor(): Refused {
  return refused(
    "storage",
    "the shard takes writes again when it has stored a new actor: try again",
  );
}
