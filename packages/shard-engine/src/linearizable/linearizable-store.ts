import { compareBallots, LINEARIZABLE_RULES, type ReplicaStanding } from "@coterie/caspaxos";
import { bytesEqual, type NodeId, type RowKey } from "@coterie/core";
import type { RingRecord, RingView } from "@coterie/hash-ring";
import { layoutsOf } from "@coterie/hash-ring/internal";
import type { Cause, RowChanger } from "../changes/row-changer.ts";
import type {
  ClearLinearizableCommand,
  LinearizableProposal,
  LinearizableRead,
  LinearizableScan,
  LinearizableScanResult,
  ReadLinearizableCommand,
  ScannedLinearizableKey,
  WriteLinearizableCommand,
} from "../commands/linearizable-commands.ts";
import { isRefused, type Refused, refused } from "../commands/refusal.ts";
import type { Staged } from "../commands/shard-commands.ts";
import type { ShardMeta } from "../meta/shard-meta.ts";
import { foundRow, getRow } from "../row-format/held-row.ts";
import type { StoredRow } from "../row-format/row-codec.ts";
import {
  parseRowKey,
  partitionOfRow,
  partitionRange,
  partitionsOfDamagedKey,
} from "../row-format/row-key.ts";
import { entriesOf } from "../store/entries-of.ts";
import type { OrderedTransaction } from "../store/ordered-store.ts";
import { homeOf, homeRingOf } from "./home-of-row.ts";
import { decodeLinearizableRow, linearizableRowOf, storedRowOf } from "./linearizable-row-codec.ts";
import {
  type Abstention,
  EMPTY_LINEARIZABLE_ROW,
  following,
  isDroppable,
  isForgotten,
  type LinearizableRow,
  takeCopy,
  tellRow,
  vote,
} from "./votes.ts";

const space = "linearizableKeys";
const SLICE_BYTES_MAX = 1 << 20;
/** This many other keys are passed over in one slice, because everybody else waits for the shard meanwhile. */
const PASSED_MAX = 4_096;
/** Keys that one command clears. On a full disk, a larger commit would find no room. */
const CLEARED_MAX = 512;
/** What a key takes in a slice besides its row and state, about. */
const KEY_BYTES = 64;
/** The beginning of a state has everything but the value. So the state of a deleted key is not longer. */
export const STATE_HEAD_BYTES = 256;

/**
 * The linearizable keys of a shard. They have a space of their own in the store, so nothing that reads, merges,
 * compares or collects ordinary rows ever meets one. Each command compares the epoch, and that this node is a primary,
 * in the transaction in which it reads and writes.
 */
export class LinearizableStore {
  readonly #meta: ShardMeta;
  readonly #changer: RowChanger;
  /** By partition, the key at which the last `clear` has stopped. */
  readonly #clearFrom = new Map<number, RowKey>();

  constructor(meta: ShardMeta, changer: RowChanger) {
    this.#meta = meta;
    this.#changer = changer;
  }

  stage(transaction: OrderedTransaction, command: WriteLinearizableCommand): Staged {
    const partition = this.#partitionOf(command);
    if (isRefused(partition)) return partition;
    const { epoch, rowKey, step, ballot, state, agreedIn = 0 } = command;
    const before = getRow(transaction, rowKey, space);
    const change = (cause: Cause, to?: LinearizableRow): void => {
      const after = to && storedRowOf(command.n, to);
      this.#changer.change(transaction, { space, partition, rowKey, before, after, cause });
    };
    // A damaged key has forgotten its promise. So it is deleted, and its partition recovers: the mark is durable with
    // this batch, although the command is refused.
    if (before.state === "damaged") {
      change("damaged");
      this.#meta.stageRecovering(transaction, partition, true);
      return DAMAGED;
    }
    const held = before.stored ? linearizableRowOf(before.stored) : EMPTY_LINEARIZABLE_ROW;
    const standing = this.#standing(partition);
    if (step === "copy") {
      const taken = takeCopy(held, { ballot, state }, epoch, standing);
      if (taken !== undefined && "type" in taken) return this.#abstained(taken);
      if (taken !== undefined) change("merge", following(held, taken));
      return { type: "accepted" };
    }
    if (step === "drop") {
      if (!isDroppable(held, ballot, agreedIn, standing)) {
        return refused("invalid", "the key has changed since its primaries agreed to drop it");
      }
      change("collected");
      this.#meta.noteDropped(transaction, partition, agreedIn + 1);
      return { type: "accepted" };
    }
    if (step === "forget") {
      const isSeen =
        held.accepted !== undefined && compareBallots(held.accepted.ballot, ballot) === 0;
      if (isSeen && isForgotten(held, standing)) change("outdated");
      return { type: "accepted" };
    }
    const request =
      step === "prepare"
        ? ({ type: "prepare", ballot } as const)
        : ({ type: "accept", proposal: { ballot, state } } as const);
    const decided = vote(held, request, epoch, standing);
    if (decided.type === "abstains") return this.#abstained(decided);
    // The feed has named this state when it came, and passes that entry only after the state is decided.
    const cause = held.accepted && bytesEqual(held.accepted.state, state) ? "confirmed" : "write";
    if (decided.row !== undefined)
      change(step === "prepare" ? "bookkeeping" : cause, following(held, decided.row));
    const { reply } = decided;
    if (reply.type !== "promise" || reply.accepted !== undefined) return { type: "voted", reply };
    const dropped = this.#meta.droppedBefore(transaction, partition);
    return { type: "voted", reply: { droppedBefore: dropped, ...reply } };
  }

  /** Reads a committed key. */
  read(transaction: OrderedTransaction, command: ReadLinearizableCommand): LinearizableRead {
    const partition = this.#partitionOf(command);
    if (isRefused(partition)) return partition;
    const value = transaction.get("linearizableKeys", command.rowKey);
    const held =
      value === undefined ? EMPTY_LINEARIZABLE_ROW : decodeLinearizableRow(command.rowKey, value);
    if (held === undefined) return DAMAGED;
    const told = tellRow(held, command.epoch, this.#standing(partition));
    if ("type" in told) return this.#abstained(told);
    const { accepted, promised } = told;
    return {
      type: "key",
      accepted: accepted && (command.want === "ballot" ? withoutState(accepted) : accepted),
      isDormant: accepted !== undefined && LINEARIZABLE_RULES.isDormant(promised, command.epoch),
      epoch: this.#meta.epoch,
    };
  }

  /** Reads committed linearizable keys for another replica, which takes them as copies. */
  scan(transaction: OrderedTransaction, command: LinearizableScan): LinearizableScanResult {
    const { partition, epoch, from, limit, want, n, home, evenRecovering = false } = command;
    const { shardRing } = this.#meta;
    if (shardRing === undefined) return this.#abstained(OTHER_EPOCH);
    const keys: ScannedLinearizableKey[] = [];
    let bytes = 0;
    let passed = 0;
    let promisedOnly = 0;
    const range = partitionRange(partition, this.#meta.partitions);
    let next: Uint8Array | undefined;
    const begin = from ?? range.from;
    for (const { key, value } of entriesOf(transaction, "linearizableKeys", begin, range.to)) {
      if (keys.length >= limit || bytes >= SLICE_BYTES_MAX || passed >= PASSED_MAX) {
        next = key;
        break;
      }
      const held = decodeLinearizableRow(key, value);
      if (held === undefined) return DAMAGED;
      const isWanted =
        this.#isPrimary(key, partition, held.n) &&
        (home === undefined || home === homeOf(shardRing.ring, key)) &&
        (n ?? held.n) === held.n &&
        !isOfDroppedBucket(key, shardRing.ring.record);
      if (!isWanted || held.accepted === undefined) {
        passed++;
        if (isWanted) promisedOnly++;
        continue;
      }
      const accepted = CUTS[want](held.accepted);
      keys.push({ rowKey: key, ...accepted });
      bytes += key.length + accepted.state.length + KEY_BYTES;
    }
    // Also says whether this replica may tell anything, if the partition is empty.
    const standing = this.#standing(partition);
    const told = tellRow(
      EMPTY_LINEARIZABLE_ROW,
      epoch,
      evenRecovering ? { ...standing, recovery: undefined } : standing,
    );
    if ("type" in told) return this.#abstained(told);
    const before = this.#meta.droppedBefore(transaction, partition);
    const { epoch: ours } = this.#meta;
    return { type: "keys", keys, next, epoch: ours, promisedOnly, droppedBefore: before };
  }

  /** Deletes linearizable keys of a partition: see `ClearLinearizableCommand`. */
  clear(transaction: OrderedTransaction, command: ClearLinearizableCommand): Staged {
    const { partition, epoch, which } = command;
    const { shardRing } = this.#meta;
    if (shardRing === undefined || !LINEARIZABLE_RULES.isOneRound(epoch, this.#meta.epoch))
      return this.#abstained(OTHER_EPOCH);
    const isStable = shardRing.ring.record.phase === "stable";
    const causeOf = (stored: StoredRow | undefined, rowKey: RowKey): Cause | undefined => {
      if (which === "damaged") {
        if (stored !== undefined) return undefined;
        this.#recoverLost(transaction, rowKey);
        return "damaged";
      }
      if (stored === undefined) return undefined;
      if (isOfDroppedBucket(rowKey, shardRing.ring.record)) return "dropped";
      if (!this.#isPrimary(rowKey, partition, stored.n)) return isStable ? "moved" : undefined;
      const { accepted, promised } = linearizableRowOf(stored);
      const isOldPromise = accepted === undefined && LINEARIZABLE_RULES.epochOf(promised) < epoch;
      return isOldPromise ? "bookkeeping" : undefined;
    };
    const slice = { from: this.#clearFrom.get(partition), limit: CLEARED_MAX };
    const { deleted, next } = this.#deleteWhere(
      transaction,
      partition,
      this.#meta.partitions,
      causeOf,
      slice,
    );
    if (next === undefined) this.#clearFrom.delete(partition);
    else this.#clearFrom.set(partition, new Uint8Array(next));
    // The commit of an earlier slice may have failed. So only a walk over the whole partition ends the work.
    const isDone = slice.from === undefined && next === undefined;
    return isDone ? { type: "accepted" } : { type: "collected", deleted, folded: 0, kept: 0 };
  }

  /** Deletes a key that the scrub has found damaged, unless it was replaced since. */
  dropIfDamaged(transaction: OrderedTransaction, rowKey: RowKey): void {
    const before = foundRow(rowKey, transaction.get(space, rowKey));
    if (before.state !== "damaged") return;
    this.#changer.change(transaction, {
      space,
      partition: undefined,
      rowKey,
      before,
      cause: "damaged",
    });
    this.#recoverLost(transaction, rowKey);
  }

  /**
   * Lets the partition of a lost key recover. If the row's key itself is damaged, nobody knows which one is missing
   * instead, so several partitions may recover.
   */
  #recoverLost(transaction: OrderedTransaction, rowKey: RowKey): void {
    const { partitions, shard, shards } = this.#meta;
    for (const partition of partitionsOfDamagedKey(rowKey, partitions)) {
      if (partition % shards === shard) this.#meta.stageRecovering(transaction, partition, true);
    }
  }

  /**
   * Deletes the leftovers in partitions that this node gains with the ring `after`. Otherwise they could bring back
   * what the primaries have dropped since. Called in the transaction that installs the ring.
   */
  discardBeforeGain(transaction: OrderedTransaction, after: RingView, self: NodeId): void {
    const { shardRing, shard, shards } = this.#meta;
    const { linearizable = [], phase, change, partitions } = after.record;
    const isBegun = shardRing?.ring.record.change?.id === change?.id;
    if (linearizable.length === 0 || phase !== "joining" || isBegun) return;
    const layouts = layoutsOf(after.record);
    for (let partition = shard; partition < partitions; partition += shards) {
      const gained = layouts.filter(({ n, home }) =>
        after.atHome(home).gainers(partition, n).includes(self),
      );
      if (gained.length === 0) continue;
      // A damaged key may belong to another layout, of which this node was a primary before. Then it must be recovered.
      const hasOthers = layouts.some(
        (each) =>
          !gained.includes(each) && after.atHome(each.home).isPrimary(self, partition, each.n),
      );
      this.#deleteWhere(transaction, partition, partitions, (stored, rowKey) => {
        if (stored === undefined) return hasOthers ? undefined : "damaged";
        const isGained = gained.some(
          ({ n, home }) => n === stored.n && home === homeOf(after, rowKey),
        );
        return isGained ? "moved" : undefined;
      });
    }
  }

  /** Deletes the keys for which `causeOf` returns a cause. `stored` is undefined for a damaged key. */
  #deleteWhere(
    transaction: OrderedTransaction,
    partition: number,
    partitions: number,
    causeOf: (stored: StoredRow | undefined, rowKey: RowKey) => Cause | undefined,
    slice?: { readonly from: RowKey | undefined; readonly limit: number },
  ): { deleted: number; next?: RowKey } {
    const { from, to } = partitionRange(partition, partitions);
    let deleted = 0;
    for (const { key: rowKey, value } of entriesOf(transaction, space, slice?.from ?? from, to)) {
      if (deleted === slice?.limit) return { deleted, next: rowKey };
      const before = foundRow(rowKey, value);
      const cause = causeOf(before.stored, rowKey);
      if (cause === undefined) continue;
      this.#changer.change(transaction, { space, partition, rowKey, before, cause });
      deleted++;
    }
    return { deleted };
  }

  #partitionOf({
    epoch,
    rowKey,
    n,
  }: Pick<WriteLinearizableCommand, "epoch" | "rowKey" | "n">): number | Refused {
    const { shardRing } = this.#meta;
    if (shardRing === undefined || !LINEARIZABLE_RULES.isOneRound(epoch, this.#meta.epoch))
      return this.#abstained(OTHER_EPOCH);
    if (isOfDroppedBucket(rowKey, shardRing.ring.record)) return DROPPED;
    const partition = partitionOfRow(rowKey, this.#meta.partitions);
    if (this.#isPrimary(rowKey, partition, n)) return partition;
    const sentence = `${shardRing.self} is none of the ${n} primaries of partition ${partition} in epoch ${epoch}`;
    return refused("notPrimary", sentence);
  }

  #isPrimary(rowKey: RowKey, partition: number, n: number): boolean {
    const { ring, self, primaryOf } = this.#meta.shardRing!;
    if (ring.regions.length === 1) return primaryOf.has(partition, n);
    return homeRingOf(ring, rowKey).isPrimary(self, partition, n);
  }

  #standing(partition: number): ReplicaStanding {
    return { epoch: this.#meta.epoch, recovery: this.#meta.currentRecoveryEpoch(partition) };
  }

  #abstained({ reason }: Abstention): Refused {
    if (reason === "recovering") return RECOVERING;
    return refused(
      "epoch",
      `the command is for another ring than that of epoch ${this.#meta.epoch}`,
    );
  }
}

/** A key is only stored under a ring that names its bucket. So if this ring does not, the bucket was dropped. */
function isOfDroppedBucket(rowKey: RowKey, { linearizable, nextGeneration }: RingRecord): boolean {
  if (nextGeneration === undefined) return false;
  const { bucket, generation = 0 } = parseRowKey(rowKey);
  return !linearizable?.some(
    (each) => each.name === bucket && (each.generation ?? 0) === generation,
  );
}

const DROPPED = refused("invalid", "the bucket was dropped");
const OTHER_EPOCH: Abstention = { type: "abstains", reason: "epoch" };
const RECOVERING = refused(
  "recovering",
  "this replica may have forgotten votes, and is still recovering",
);
/** The next write of the key deletes it and marks its partition, and so does `ClearLinearizableCommand`. */
const DAMAGED = refused("storage", "the stored key is damaged");

const NO_STATE = new Uint8Array(0);

function withoutState({ ballot }: Pick<ScannedLinearizableKey, "ballot">): LinearizableProposal {
  return { ballot, state: NO_STATE };
}

/** What a scan tells of each key. */
const CUTS: Readonly<
  Record<LinearizableScan["want"], (accepted: LinearizableProposal) => LinearizableProposal>
> = {
  state: (accepted) => accepted,
  ballot: withoutState,
  head: (accepted) => {
    const { ballot, state } = accepted;
    if (state.length <= STATE_HEAD_BYTES) return accepted;
    // A copy, because a message to another thread takes the whole memory of a view along.
    return { ballot, state: new Uint8Array(state.subarray(0, STATE_HEAD_BYTES)) };
  },
};
