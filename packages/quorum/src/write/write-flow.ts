import type { NodeId } from "@coterie/core";
import { type HlcStamp, laterStamp } from "@coterie/hybrid-clock";
import { NOT_PRIMARY } from "@coterie/shard-engine";
import { EpochAgreement } from "../epoch-agreement.ts";
import {
  effectOf,
  type FailureReason,
  isRequestFault,
  type WriteOutcome,
  wasStoredBefore,
} from "../outcomes.ts";
import { receiptOf } from "../receipt.ts";
import { reasonOf } from "../replica-failure.ts";
import type { LocalMint, MintStaged, Ports, ReplicaWrite } from "../replicas.ts";
import type { RequestTimers, TimedRequest } from "../request-timers.ts";
import type { Consistency } from "../required-count.ts";
import { OutdoneCopies, type OutdoneWrite } from "./outdone-copies.ts";
import type { UncommittedWrites } from "./uncommitted-writes.ts";
import { WriteFanOut, type WriteFanOutListener } from "./write-fan-out.ts";
import { whyUnreachable } from "./write-quorum.ts";

/** A put, a delete or an update: what to mint, and the quorum that must store it. */
export interface WriteRequest extends Omit<LocalMint, "type" | "epoch" | "asFallback"> {
  /** Chooses w, and whether fallbacks count. */
  readonly consistency: Consistency;
  /** Set when no primary can be reached: this node may then coordinate the write although it is only a fallback. */
  readonly mayBeFallback?: boolean | undefined;
  /** The caller is answered by this time (monotonic clock, milliseconds). */
  readonly deadlineMs: number;
}

/** What the writes of one coordinator share. */
export interface WriteTools {
  readonly timers: RequestTimers;
  readonly uncommittedWrites: UncommittedWrites;
  /** How long after the start of a write its copies may be under way. */
  readonly replicationTimeoutMs: number;
}

/**
 * One write at its coordinator (Dynamo §4.5). The usual way:
 * 1. `#askOwnShard` has this node's shard mint the new version.
 * 2. `#onStaged` gets the row's complete version set, before it is on disk here. `WriteFanOut.replicate` sends it to
 *    all other primaries in parallel.
 * 3. The fan-out calls `onReply` for each answer. When W nodes have the write on disk, `#succeed` answers the caller.
 *
 * The methods stand in this order, and a first reading can end at `#answer`. After it come hints, failures, ring
 * changes and wrong clocks. If no primary can be reached, a fallback runs the same steps with hints in place of rows.
 *
 * It is a class with callbacks, and not an `async` function, because replies, the deadline and a new ring can come in
 * any order.
 */
export class WriteFlow implements TimedRequest, WriteFanOutListener, OutdoneWrite {
  readonly #ports: Ports;
  readonly #tools: WriteTools;
  #request: WriteRequest;
  readonly #required: number;
  readonly #resolve: (outcome: WriteOutcome) => void;
  /** How the caller was answered. Undefined while it still waits. */
  #answered: WriteOutcome["type"] | undefined;
  // Only `RequestTimers` uses these three (see `TimedRequest`). They stand here to save an object for each request.
  dueMs = 0;
  mayHedge = false;
  index = 0;
  /** Whether this node is a primary of the row. Once the version is minted: whether it was one then. */
  #mintsAsPrimary = true;
  readonly #replicationDeadlineMs: number;
  readonly #agreement: EpochAgreement;
  #fanOut: WriteFanOut;
  /** Handles copies that have lost to a stamp from the future. Made when the first one has. */
  #outdoneCopies: OutdoneCopies | undefined;
  #minted: Extract<MintStaged, { type: "minted" }> | undefined;

  constructor(
    ports: Ports,
    tools: WriteTools,
    request: WriteRequest,
    required: number,
    resolve: (outcome: WriteOutcome) => void,
  ) {
    this.#ports = ports;
    this.#tools = tools;
    this.#request = request;
    this.#required = required;
    this.#resolve = resolve;
    this.#agreement = new EpochAgreement(ports);
    this.#replicationDeadlineMs = Math.max(
      request.deadlineMs,
      ports.clock.monotonicMs() + tools.replicationTimeoutMs,
    );
    this.#fanOut = this.#newFanOut(false);
  }

  /** Starts the timer of the deadline, and mints. */
  begin(): void {
    const monotonicMs = this.#ports.clock.monotonicMs();
    if (this.deadlineMs <= monotonicMs) {
      this.#giveUp("deadline", "the deadline had passed on arrival");
      return;
    }
    this.#tools.timers.begin(this, monotonicMs);
    this.#askOwnShard();
  }

  /** Asks the own shard for the new version, unless it is clear already that the write cannot succeed here. */
  #askOwnShard(): void {
    const { replicas } = this.#ports;
    const { self } = replicas;
    const { quorum, shape, placement } = this.#fanOut;
    const unreachable = whyUnreachable(shape, (node) => node !== self && replicas.isDown(node));
    const mayBeFallback = this.#request.mayBeFallback === true && shape.fallbacks.includes(self);
    if (!this.#mintsAsPrimary && !mayBeFallback) {
      const primaries = [...new Set(placement.writeGroups.flat())].join(", ");
      this.#giveUp(
        NOT_PRIMARY,
        `${self} keeps no copy of this key and cannot coordinate the write: ${primaries} can`,
      );
    } else if (unreachable !== undefined) {
      this.#giveUp("unreachable", unreachable);
    } else {
      quorum.noteSent();
      const { epoch } = placement;
      const { staged, durable } = replicas.mint({
        type: "mint",
        ...this.#request,
        epoch,
        asFallback: !this.#mintsAsPrimary,
      });
      staged.then(
        (result) => this.#onStaged(result, durable),
        (error) => this.#onStaged({ type: "lost", reason: String(error) }, durable),
      );
    }
  }

  /** The own shard has answered. If it has minted the version, the copies are sent before its commit ends. */
  #onStaged(staged: MintStaged, durable: Promise<ReplicaWrite>): void {
    if (staged.type === "minted") {
      this.#minted = staged;
      this.#fanOut.replicate(staged, this.#trackOwnCommit(wasStoredBefore(staged), durable));
    } else {
      this.#onNotMinted(staged);
    }
  }

  /** A copy was confirmed, refused or lost. */
  onReply(fanOut: WriteFanOut): void {
    if (this.isCurrent(fanOut)) this.#evaluate();
  }

  /** Answers the caller if W is reached, or can no longer be reached. */
  #evaluate(): void {
    const { outcome } = this.#fanOut.quorum;
    if (this.isCallerWaiting) {
      if (outcome.type === "reached") this.#succeed();
      else if (outcome.type === "unreachable" || this.#fanOut.isOver) {
        this.#giveUp("unreachable", "too few can take it");
      }
    }
    this.#keepHintsForMissed();
  }

  /** Answers the caller with its new context, and a receipt that names the nodes which have the write. */
  #succeed(): void {
    const { context, follows, stamp } = this.#minted!;
    const { placement, quorum } = this.#fanOut;
    const receipt = receiptOf({
      kind: "w",
      epoch: placement.epoch,
      coordinator: this.#ports.replicas.self,
      required: this.#required,
      acknowledged: quorum.acknowledged,
      groups: placement.writeGroups,
      bucket: this.#request.bucket,
    });
    const effect = effectOf(this.#minted!);
    this.#answer({ type: "ok", context, follows, stamp, effect, receipt });
  }

  /** Answers the caller. Only the first call has an effect. */
  #answer(outcome: WriteOutcome): void {
    if (!this.isCallerWaiting) return;
    this.#answered = outcome.type;
    this.#tools.timers.end(this);
    this.#resolve(outcome);
  }

  // What the steps above need: hints, the own commit, the fan-out.

  /**
   * Asks for a hint for each primary that missed the write. It does not after `failed`, which promises that the write
   * will never appear.
   */
  #keepHintsForMissed(): void {
    const { copy } = this.#fanOut;
    if (this.isCallerWaiting || this.#answered === "failed" || copy === undefined) return;
    for (const node of this.#fanOut.takeMissed()) {
      const { versions, era } = copy;
      void this.#ports.replicas.onMissed(node, this.#request.row, versions, era);
    }
  }

  /**
   * Lists the write in `uncommittedWrites` until this node's own commit has ended, and returns how it ended. A commit
   * that fails normally counts as `refused`: the write is not stored here. In two cases it counts as `lost`, because
   * the write may be stored all the same:
   * - An earlier attempt of this write had stored it.
   * - Another write has spread it. Say that A and then B are staged for one row. B sends the whole row to the other
   *   primaries, with A in it. They may now have A, even if this commit fails and they refuse the copies of A.
   */
  #trackOwnCommit(isStoredBefore: boolean, durable: Promise<ReplicaWrite>): Promise<ReplicaWrite> {
    const { uncommittedWrites } = this.#tools;
    const uncommitted = uncommittedWrites.enter(this.#request.row);
    const onReply = (reply: ReplicaWrite): ReplicaWrite => {
      uncommittedWrites.leave(uncommitted);
      if (reply.type !== "refused" || !(isStoredBefore || uncommitted.isInLaterWrite)) return reply;
      return { type: "lost", reason: reply.detail };
    };
    return durable.then(onReply, (error) => onReply({ type: "lost", reason: String(error) }));
  }

  /** Makes a fan-out under the present ring. `mayBeStored`: an earlier fan-out may have left the write at some node. */
  #newFanOut(mayBeStored = this.#fanOut.quorum.mayBeStored): WriteFanOut {
    const { row, bucket, consistency } = this.#request;
    const { replicas } = this.#ports;
    const placement = replicas.placement(row, bucket);
    const isPrimary = placement.writeGroups.some((group) => group.includes(replicas.self));
    // A primary mints into its row, a fallback into a hint. Once the version is minted, no later ring changes that.
    if (this.#minted === undefined) this.#mintsAsPrimary = isPrimary;
    const deadlineMs = this.#replicationDeadlineMs;
    return new WriteFanOut(
      this,
      { replicas, row, bucket, placement, deadlineMs },
      {
        required: this.#required,
        strict: consistency.strict,
        // A later ring may have made this fallback a primary. Then it is sent a copy like the others.
        asFallback: !this.#mintsAsPrimary && !isPrimary,
        mayBeStored,
      },
    );
  }

  isCurrent(fanOut: WriteFanOut): boolean {
    return this.#fanOut === fanOut;
  }

  get isCallerWaiting(): boolean {
    return this.#answered === undefined;
  }

  get deadlineMs(): number {
    return this.#request.deadlineMs;
  }

  // When the write fails.

  onDeadline(): void {
    this.#giveUp("deadline", "the deadline passed");
    this.#evaluate();
  }

  /** The own shard has refused the write, or has not answered. */
  #onNotMinted(failure: Exclude<MintStaged, { type: "minted" }>): void {
    const { self } = this.#ports.replicas;
    const role = this.#mintsAsPrimary ? "primary" : "fallback";
    this.#fanOut.quorum.add({ node: self, role, type: failure.type });
    if (failure.type === "lost") {
      this.#giveUp("unreachable", `${self}: ${failure.reason}`);
      return;
    }
    const { epoch, detail } = failure;
    const reason = reasonOf(failure);
    if (reason === "epoch") {
      this.#mintUnderAnotherRing(epoch, detail);
    } else if (!isRequestFault(reason)) {
      this.#giveUp(reason, `${self}: ${detail}`);
    } else if (this.#fanOut.quorum.mayBeStored) {
      // The write was minted and sent before (see `restamp`), so it is in doubt.
      this.#giveUp("unreachable", `${self}: ${detail}`);
    } else {
      this.#answer({ type: "invalid", detail, byReplica: true });
    }
  }

  /** Answers that W cannot be reached: `failed` if it is certain that nothing was written, otherwise `inDoubt`. */
  #giveUp(reason: FailureReason, why: string): void {
    const { quorum, failures } = this.#fanOut;
    const { required, received } = quorum.progress;
    const because = [why, ...failures].join("; ");
    if (quorum.verdict === "failed") {
      const detail = `not written: the write needs ${required} durable copies (${because})`;
      this.#answer({ type: "failed", reason, required, received, detail });
    } else {
      const { operationId } = this.#request;
      const detail = `in doubt: the write needs ${required} durable copies and ${received} confirmed (${because}). Some replica may have it. A retry with the same operation id is safe`;
      this.#answer({ type: "inDoubt", required, received, operationId, detail });
    }
  }

  // When the ring has changed.

  /** The own shard has a newer ring than this write. Mints again once this node has that ring in force. */
  #mintUnderAnotherRing(epoch: number, detail: string): void {
    const { self } = this.#ports.replicas;
    // A write that was acknowledged and must be minted again has as much time as its copies.
    const deadlineMs = this.isCallerWaiting ? this.deadlineMs : this.#replicationDeadlineMs;
    this.#agreement.seek(self, epoch, deadlineMs, (agreed) => {
      // Stop if the caller was told of a failure. After `ok`, go on: an `lww` write is being minted again with a higher
      // stamp, and would lose without it.
      if (!this.isCallerWaiting && this.#answered !== "ok") return;
      if (agreed) {
        this.#fanOut = this.#newFanOut();
        this.#askOwnShard();
      } else {
        this.#giveUp("epoch", detail);
      }
    });
  }

  /** If the replica had the older ring, it alone is asked again. Otherwise a new fan-out asks all nodes. */
  onOtherEpoch(
    fanOut: WriteFanOut,
    node: NodeId,
    epoch: number,
    resume: (agreed: boolean) => void,
  ): void {
    if (!this.isCurrent(fanOut)) return;
    this.#agreement.seek(node, epoch, this.#replicationDeadlineMs, (agreed) => {
      if (!this.isCurrent(fanOut)) return;
      const next = this.#newFanOut();
      if (!agreed || next.placement.epoch === fanOut.placement.epoch) {
        resume(agreed);
      } else {
        this.#fanOut = next;
        next.replicate(this.#minted!);
        this.#evaluate();
      }
    });
  }

  // When an `lww` write has lost to a stamp from the future. `OutdoneCopies` decides what follows.

  onOutdone(fanOut: WriteFanOut, node: NodeId, resume: (counts: boolean) => void): void {
    this.#outdoneCopies ??= new OutdoneCopies(this);
    this.#outdoneCopies.settle(fanOut, node, resume);
  }

  get minted(): Extract<MintStaged, { type: "minted" }> {
    return this.#minted!;
  }

  /** Mints the write again with a stamp above that of the version to which it has lost, and sends it anew. */
  restamp(above: HlcStamp): void {
    const { stamp } = this.minted;
    // The row still has our first version. Say that we have seen its stamp. Otherwise the shard would take that version
    // for a later write of somebody else, and mint nothing.
    const contextStamp = laterStamp(this.#request.contextStamp ?? stamp, stamp);
    const restamp = { above, isAcknowledged: !this.isCallerWaiting };
    const again = { restamp, contextStamp, retry: true };
    this.#request = { ...this.#request, ...again };
    this.#fanOut = this.#newFanOut();
    this.#askOwnShard();
  }
}
