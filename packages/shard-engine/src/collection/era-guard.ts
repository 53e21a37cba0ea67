import {
  type Era,
  FIRST_ERA,
  hasMissedRound,
  predatesClosedRound,
  type RoundNumber,
} from "@coterie/versions";
import type { RowChanger } from "../changes/row-changer.ts";
import type { AdoptEraCommand } from "../commands/collection-commands.ts";
import { isRefused, type Refused, refused } from "../commands/refusal.ts";
import type { Staged } from "../commands/shard-commands.ts";
import type { HintStore } from "../hints/hint-store.ts";
import type { EraStore } from "../meta/era-store.ts";
import type { ShardMeta } from "../meta/shard-meta.ts";
import { ringOfEpoch } from "../ring/ring-check.ts";
import { getRow } from "../row-format/held-row.ts";
import { partitionRange } from "../row-format/row-key.ts";
import { entriesOf } from "../store/entries-of.ts";
import type { OrderedTransaction } from "../store/ordered-store.ts";

/** One transaction discards about this much, because all requests of the shard wait for it. */
const DISCARD_BYTES_MAX = 4 << 20;
/** Deleting a row takes about as long as this many bytes of its value. */
const ROW_COST_BYTES = 4_096;
/** The answer to `adopt` while rows are left to discard. The caller repeats the command. */
const UNFINISHED: Staged = { type: "collected", deleted: 0, folded: 0, kept: 0 };

/**
 * Keeps deleted keys from coming back. It runs in every transaction that writes versions, and has two rules ("GC
 * generations keep old versions out" in docs/internals/deletes.md):
 * 1. Versions are refused if they were read before their sender had answered the sweep of the last closed round.
 * 2. If this node has missed a closed round, its own rows and hints of the partition may contain deleted values. It
 *    discards them, and recovers the partition from the other primaries.
 */
export class EraGuard {
  readonly #eraStore: EraStore;
  readonly #meta: ShardMeta;
  readonly #changer: RowChanger;
  readonly #hints: HintStore;
  #discardedBytes = 0;

  constructor(eraStore: EraStore, meta: ShardMeta, changer: RowChanger, hints: HintStore) {
    this.#eraStore = eraStore;
    this.#meta = meta;
    this.#changer = changer;
    this.#hints = hints;
  }

  /**
   * Applies both rules to a write of a row. `theirs` is the era that came with the write. It may name a closed round
   * that this node has missed. Then all rows and hints of the partition are discarded, and the write goes on.
   * It is refused if they are too many for one transaction.
   */
  checkAndAdopt(
    transaction: OrderedTransaction,
    partition: number,
    theirs: Era = FIRST_ERA,
  ): Refused | undefined {
    const ours = this.#eraStore.current(partition);
    if (predatesClosedRound(theirs, ours)) return refusedAsTooOld(partition, theirs, ours);
    if (this.#adoptClosedRound(transaction, partition, theirs.lastClosed)) return undefined;
    return refused(
      "recovering",
      `this node is discarding its outdated copy of partition ${partition}`,
    );
  }

  afterTransaction(): void {
    this.#discardedBytes = 0;
  }

  /**
   * Checks a hint before it is stored ("Hints and rounds" in docs/internals/deletes.md).
   * - Rule 1 applies as for rows.
   * - If the hint shows that this node has missed a round, the hint is refused. Nothing is discarded.
   * - If the hint was made before this node's last sweep, it is kept. But in that sweep the node has confirmed that it
   *   has no hints, so it cancels the round (`voidRound`). The round then cannot close, and deletes nothing.
   */
  checkHint(
    transaction: OrderedTransaction,
    partition: number,
    theirs: Era = FIRST_ERA,
  ): Refused | undefined {
    const ours = this.#eraStore.current(partition);
    const isNodeBehind = hasMissedRound(ours, theirs.lastClosed);
    if (isNodeBehind || predatesClosedRound(theirs, ours)) {
      return isNodeBehind
        ? refusedAsBehind(partition, theirs)
        : refusedAsTooOld(partition, theirs, ours);
    }
    if (theirs.swept < ours.swept) this.#eraStore.voidRound(transaction, partition);
    return undefined;
  }

  /** Adopts a closed round that another node has reported. A gainer adopts the whole era of its source. */
  adopt(
    transaction: OrderedTransaction,
    { partition, swept, lastClosed, gainedIn }: AdoptEraCommand,
  ): Staged {
    if (gainedIn !== undefined)
      return this.#adoptAsGainer(transaction, partition, { swept, lastClosed }, gainedIn);
    return this.#adoptClosedRound(transaction, partition, lastClosed)
      ? { type: "accepted" }
      : UNFINISHED;
  }

  /**
   * A gainer also takes over the `swept` of its source, because the rows that it copies belong to that era. This skips
   * the checks of a sweep. So it is allowed only in the phase `joining`, in which no round can run.
   */
  #adoptAsGainer(
    transaction: OrderedTransaction,
    partition: number,
    source: Era,
    epoch: number,
  ): Staged {
    const shardRing = ringOfEpoch(this.#meta, epoch);
    if (isRefused(shardRing)) return shardRing;
    const { phase } = shardRing.ring.record;
    if (phase !== "joining") return refused("epoch", `nobody gains anything: it is ${phase}`);
    if (!this.#adoptClosedRound(transaction, partition, source.lastClosed)) return UNFINISHED;
    const ours = this.#eraStore.current(partition);
    if (source.swept > ours.swept) {
      this.#eraStore.stage(transaction, partition, { ...ours, swept: source.swept });
    }
    return { type: "accepted" };
  }

  /**
   * Notes the number of the last closed round. If this node has missed the sweep of that round, it discards its copy of
   * the partition, and recovers it. False if rows are left to discard.
   */
  #adoptClosedRound(
    transaction: OrderedTransaction,
    partition: number,
    lastClosed: RoundNumber,
  ): boolean {
    const ours = this.#eraStore.current(partition);
    if (lastClosed <= ours.lastClosed) return true;
    if (hasMissedRound(ours, lastClosed)) {
      return this.#discardAndRecover(transaction, partition, lastClosed);
    }
    const roundId = this.#eraStore.currentRoundId(partition);
    const era = { swept: ours.swept, lastClosed };
    this.#eraStore.stage(transaction, partition, era, roundId);
    return true;
  }

  /** Deletes all rows and hints of the partition, because some may have been collected, and marks it as recovering. */
  #discardAndRecover(
    transaction: OrderedTransaction,
    partition: number,
    lastClosed: RoundNumber,
  ): boolean {
    const { ring, self } = this.#meta.shardRing!;
    const { partitions, phase, owners } = ring.record;
    const isNew = phase === "joining" && owners.every(({ id }) => id !== self);
    // A new owner that holds nothing yet has lost nothing, and copies the partition anyway.
    if (!isNew || holdsAnything(transaction, partition, partitions)) {
      this.#meta.stageRecovering(transaction, partition, true);
    }
    // The era changes only with the last row. Until then, other nodes refuse what is left here, also after a crash.
    if (!this.#discard(transaction, partition)) return false;
    this.#eraStore.stage(transaction, partition, { swept: lastClosed, lastClosed });
    return true;
  }

  #discard(transaction: OrderedTransaction, partition: number): boolean {
    const space = "rows";
    const { from, to } = partitionRange(partition, this.#meta.partitions);
    for (const { key: rowKey } of entriesOf(transaction, space, from, to)) {
      if (this.#discardedBytes >= DISCARD_BYTES_MAX) return false;
      const before = getRow(transaction, rowKey);
      // A row with a damaged key may be found by no delete. It must not use up every step.
      if (before.state !== "absent") this.#discardedBytes += ROW_COST_BYTES + before.valueBytes;
      this.#changer.change(transaction, { space, partition, rowKey, before, cause: "outdated" });
    }
    for (const hint of entriesOf(transaction, "hints", from, to)) {
      if (this.#discardedBytes >= DISCARD_BYTES_MAX) return false;
      this.#discardedBytes += ROW_COST_BYTES + hint.value.length;
      this.#hints.discard(transaction, hint);
    }
    return true;
  }
}

function holdsAnything(
  transaction: OrderedTransaction,
  partition: number,
  partitions: number,
): boolean {
  const { from, to } = partitionRange(partition, partitions);
  const spaces = ["rows", "hints"] as const;
  return spaces.some((space) => transaction.range(space, from, to, 1).length > 0);
}

function refusedAsTooOld(partition: number, theirs: Era, ours: Era): Refused {
  return refused(
    "wrongEra",
    `it was read before collection round ${Math.max(ours.lastClosed, theirs.lastClosed)} of partition ${partition}, which is closed`,
  );
}

function refusedAsBehind(partition: number, theirs: Era): Refused {
  return refused(
    "wrongEra",
    `this node has missed collection round ${theirs.lastClosed} of partition ${partition}, so it cannot keep hints of it yet`,
  );
}
