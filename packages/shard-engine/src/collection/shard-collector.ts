import { assert, bytesEqual, type Clock, type RowKey } from "@coterie/core";
import { type ActorId, IntervalClock } from "@coterie/vector-clock";
import {
  causalityOf,
  clockWithout,
  decodeCausality,
  decodeCausalityOf,
  decodeVersions,
  encodeVersions,
  FIRST_ERA,
  hasMissedRound,
  isLive,
  type VersionSet,
  withoutExpiredValues,
} from "@coterie/versions";
import type { RowChanger } from "../changes/row-changer.ts";
import {
  type CollectableRow,
  type Collected,
  type CollectionAnswer,
  type CollectionQuestion,
  type DeleteCommand,
  isDeletable,
  type RemoveExpiredValuesCommand,
  type RoundCommand,
  type SweepCommand,
} from "../commands/collection-commands.ts";
import { isRefused, type Refused, refused } from "../commands/refusal.ts";
import type { ForgottenDots } from "../commands/shard-questions.ts";
import type { HintStore } from "../hints/hint-store.ts";
import type { EraStore } from "../meta/era-store.ts";
import type { ShardMeta } from "../meta/shard-meta.ts";
import { ringOfEpoch } from "../ring/ring-check.ts";
import { getRow } from "../row-format/held-row.ts";
import { partitionOfRow, partitionRange } from "../row-format/row-key.ts";
import { encodeContext } from "../rows/request-context.ts";
import type { OrderedTransaction } from "../store/ordered-store.ts";
import { candidatesIn } from "./candidate-search.ts";
import { afterFold, foldOf, RecentFolds, type RowFold } from "./row-fold.ts";

export interface ShardCollectorParts {
  readonly changer: RowChanger;
  readonly hints: HintStore;
  readonly meta: ShardMeta;
  readonly eraStore: EraStore;
  readonly folds: RecentFolds;
  readonly clock: Pick<Clock, "nowMs">;
  /** The actor that mints versions in this process. */
  readonly actor: () => ActorId | undefined;
}

type Accepted = typeof ACCEPTED;
const ACCEPTED = { type: "accepted" } as const;
/** Of all collected rows that are remembered. That is about 2 MB. */
const COLLECTED_ACTORS_MAX = 10_000;

/** Carries out the steps of collection rounds at one shard. Each step checks its conditions in its own transaction. */
export class ShardCollector {
  readonly #parts: ShardCollectorParts;
  /**
   * The partitions that were swept since the start and the last failed commit. Only their rounds may close. Copies
   * leave before their commit, so others may carry the new era with a write that no vote or sweep has seen.
   */
  readonly #sweptWithoutLoss = new Set<number>();
  /** A collected row has lost all its dots. Writes do not look here, so that deletes do not slow them. */
  readonly #collected: RecentFolds;

  constructor(parts: ShardCollectorParts) {
    this.#parts = parts;
    this.#collected = new RecentFolds(parts.clock, COLLECTED_ACTORS_MAX);
  }

  /** What rounds have lately taken from a row, as far as this process remembers. */
  forgottenDots(transaction: OrderedTransaction, rowKey: RowKey): ForgottenDots {
    const [folded = IntervalClock.EMPTY, collected = IntervalClock.EMPTY] = [
      this.#parts.folds.of(rowKey),
      this.#collected.of(rowKey),
    ];
    const forgotten = folded.join(collected);
    const stored = forgotten.isEmpty ? undefined : getRow(transaction, rowKey).stored;
    const present = stored ? decodeCausalityOf(stored.versions).context : IntervalClock.EMPTY;
    return {
      type: "forgottenDots",
      forgotten: encodeContext(forgotten),
      present: encodeContext(present),
    };
  }

  /** Answers a read-only question from the committed rows: the vote, or the leader's search for candidates. */
  answer(transaction: OrderedTransaction, question: CollectionQuestion): CollectionAnswer {
    const { meta, clock } = this.#parts;
    const shardRing = ringOfEpoch(meta, question.epoch);
    if (isRefused(shardRing)) return shardRing;
    const { partition, clusterMs = Number.POSITIVE_INFINITY } = question;
    const nowMs = Math.min(clock.nowMs(), clusterMs);
    if (question.type === "vote") return this.#vote(transaction, partition, question.rows, nowMs);
    const range = partitionRange(partition, meta.partitions);
    return candidatesIn(transaction, range, question, nowMs);
  }

  /** Applies a sweep, close or delete to the open transaction. All steps of a round need the same stable ring. */
  takeStep(transaction: OrderedTransaction, command: RoundCommand): Collected | Accepted | Refused {
    const shardRing = ringOfEpoch(this.#parts.meta, command.epoch);
    if (isRefused(shardRing)) return shardRing;
    const { phase } = shardRing.ring.record;
    if (phase !== "stable") return refused("epoch", "a ring change is on its way");
    switch (command.type) {
      case "sweep":
        return this.#sweep(transaction, command);
      case "close":
        return this.#close(transaction, command) ?? ACCEPTED;
      case "delete":
        // Close again, and delete unless that is refused. The close checks that the sweep is still valid here.
        return this.#close(transaction, command) ?? this.#delete(transaction, command);
    }
  }

  afterTransaction(committed: boolean): void {
    if (!committed) this.#sweptWithoutLoss.clear();
  }

  /** The rows keep their causality, and so their Merkle hashes. That is why this needs no round and no stable ring. */
  removeExpiredValues(
    transaction: OrderedTransaction,
    { partition, rows }: RemoveExpiredValuesCommand,
  ): Accepted {
    const { changer, clock } = this.#parts;
    for (const { rowKey, causality: atVote } of rows) {
      const before = getRow(transaction, rowKey);
      const { stored } = before;
      if (stored === undefined || !bytesEqual(causalityOf(stored.versions), atVote)) continue;
      const tombstones = withoutExpiredValues(decodeVersions(stored.versions), clock.nowMs());
      if (tombstones === undefined) continue;
      const after = { n: stored.n, ownDot: stored.ownDot, versions: encodeVersions(tombstones) };
      const cause = "bookkeeping";
      changer.change(transaction, { space: "rows", partition, rowKey, before, after, cause });
    }
    return ACCEPTED;
  }

  /** The vote: says of each row whether this shard can do without what the round would take of it. */
  #vote(
    transaction: OrderedTransaction,
    partition: number,
    rows: readonly CollectableRow[],
    nowMs: number,
  ): CollectionAnswer {
    const { meta, eraStore, actor } = this.#parts;
    return {
      type: "vote",
      holds: rows.map((collectable) => this.#agrees(transaction, collectable, nowMs)),
      era: eraStore.committed(partition) ?? FIRST_ERA,
      recovering: meta.isCommittedAsRecovering(partition),
      actor: actor(),
    };
  }

  /**
   * The sweep: stores the number and the id of the round, if this node has nothing that could bring back a collected
   * row: no old copy of its disk, and no hints. `CollectionParticipant` has checked that it has no leftovers.
   */
  #sweep(transaction: OrderedTransaction, command: SweepCommand): Accepted | Refused {
    const { partition, roundId, roundNumber, lastClosed, actorAtVote } = command;
    const { meta, eraStore, hints } = this.#parts;
    const ours = eraStore.current(partition);
    // The same sweep has arrived twice. The first one has passed the checks below, so accept it again.
    if (ours.swept === roundNumber && eraStore.currentRoundId(partition) === roundId)
      return ACCEPTED;
    if (hasMissedRound(ours, lastClosed)) {
      return refused(
        "wrongEra",
        `it has missed collection ${lastClosed} of partition ${partition}`,
      );
    }
    if (actorAtVote !== undefined && actorAtVote !== this.#parts.actor()) {
      return refused("recovering", "it was restarted since it voted");
    }
    if (meta.isCurrentlyRecovering(partition)) {
      return refused("recovering", `it is recovering partition ${partition}`);
    }
    if (roundNumber <= ours.swept) {
      return refused("wrongEra", `it has answered round ${ours.swept} of partition ${partition}`);
    }
    const { from, to } = partitionRange(partition, meta.partitions);
    const [hint] = transaction.range("hints", from, to, 1);
    if (hint !== undefined) {
      const whom = hints.intendedFor(hint.key, hint.value);
      return refused("hints", `it keeps hints of partition ${partition} for ${whom}`);
    }
    eraStore.stage(transaction, partition, { ...ours, swept: roundNumber }, roundId);
    this.#sweptWithoutLoss.add(partition);
    return ACCEPTED;
  }

  /**
   * The close: from now on, `EraGuard` refuses versions that were read before the sweep of this round. Returns a
   * refusal, or undefined if the round is closed.
   */
  #close(
    transaction: OrderedTransaction,
    { partition, roundId }: RoundCommand,
  ): Refused | undefined {
    const { meta, eraStore } = this.#parts;
    if (eraStore.currentRoundId(partition) !== roundId) {
      return refused(
        "wrongEra",
        `it has not answered this round's sweep of partition ${partition}, or no longer holds to it`,
      );
    }
    if (meta.isCurrentlyRecovering(partition)) {
      return refused("recovering", `it is recovering partition ${partition}`);
    }
    const { swept, lastClosed } = eraStore.current(partition);
    if (lastClosed < swept && !this.#sweptWithoutLoss.has(partition))
      return refused("recovering", "it was restarted since the sweep, or its disk has failed");
    eraStore.stage(transaction, partition, { swept, lastClosed: swept }, roundId);
    return undefined;
  }

  /** The delete: removes the rows of deleted keys, and shortens the clocks of the others. */
  #delete(transaction: OrderedTransaction, { partition, rows }: DeleteCommand): Collected {
    const { swept, lastClosed } = this.#parts.eraStore.current(partition);
    assert(lastClosed === swept, "a tombstone goes only when older versions are refused");
    const counts = { deleted: 0, folded: 0, kept: 0 };
    for (const collectable of rows) {
      const isInPartition =
        partitionOfRow(collectable.rowKey, this.#parts.meta.partitions) === partition;
      counts[isInPartition ? this.#deleteOrFold(transaction, partition, collectable) : "kept"]++;
    }
    return { type: "collected", ...counts };
  }

  /** Forgets a deleted key for good, unless it has changed. Or it folds the row of a live one. */
  #deleteOrFold(
    transaction: OrderedTransaction,
    partition: number,
    collectable: CollectableRow,
  ): "deleted" | "folded" | "kept" {
    const { rowKey, causality } = collectable;
    const { changer, clock, folds } = this.#parts;
    const before = getRow(transaction, rowKey);
    const { stored } = before;
    if (stored === undefined) return "kept";
    if (isDeletable(collectable)) {
      if (!isDeletedAs(stored.versions, causality, clock.nowMs())) return "kept";
      changer.change(transaction, { space: "rows", partition, rowKey, before, cause: "collected" });
      this.#collected.add(rowKey, decodeCausality(causality).context);
      return "deleted";
    }
    const fold = foldOf(causality, collectable.folded);
    const folded = this.#afterFold(rowKey, stored.versions, fold);
    if (folded === undefined) return "kept";
    if (!fold.forgotten.isEmpty) folds.add(rowKey, fold.forgotten);
    const after = { n: stored.n, ownDot: stored.ownDot, versions: encodeVersions(folded) };
    const cause = "bookkeeping";
    changer.change(transaction, { space: "rows", partition, rowKey, before, after, cause });
    return "folded";
  }

  #agrees(transaction: OrderedTransaction, collectable: CollectableRow, nowMs: number): boolean {
    const { rowKey, causality, folded } = collectable;
    const versions = getRow(transaction, rowKey).stored?.versions;
    if (versions === undefined) return false;
    if (folded === undefined) return isDeletedAs(versions, causality, nowMs);
    return this.#afterFold(rowKey, versions, foldOf(causality, folded)) !== undefined;
  }

  /** The row has seen the dots of its last fold too, which the leader's row may have got back. */
  #afterFold(rowKey: RowKey, versions: Uint8Array, fold: RowFold): VersionSet | undefined {
    const { context, siblings } = decodeVersions(versions);
    const lacking = clockWithout(fold.forgotten, context);
    const wasFolded = this.#parts.folds.of(rowKey)?.descends(lacking) === true;
    return afterFold({ context: wasFolded ? context.join(lacking) : context, siblings }, fold);
  }
}

/** Whether a row has exactly this causality, and no live version. */
function isDeletedAs(versions: Uint8Array, causality: Uint8Array, nowMs: number): boolean {
  return (
    bytesEqual(causalityOf(versions), causality) &&
    !decodeVersions(versions).siblings.some((version) => isLive(version, nowMs))
  );
}
