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
 * 3. The fan-out calls `onReply` for each answer. When W nodes have the write on disk, `#answerSuccess` answers the
 *    caller.
 *
 * The methods stand in this order, up to `#answer`. After it come their helpers, and then what a first reading can
 * skip: failures, ring changes and wrong clocks. If no primary can be reached, a fallback runs the same steps with
 * hints in place of rows.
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
  // These three fields belong to `RequestTimers` (see `TimedRequest`). Keeping them here saves one object per request.
  dueMs = 0;
  mayHedge = false;
  index = 0;
  /**
   * Whether this node is a primary, and so mints into its row. Otherwise it mints into a hint if it may act as a
   * fallback, and fails the write if not. Fixed once the version is minted.
   */
  #mintsAsPrimary = true;
  readonly #replicationDeadlineMs: number;
  readonly #epochAgreement: EpochAgreement;
  #fanOut: WriteFanOut;
  /** Only for `lww`: handles replicas that prefer their own version to this write. Created on first use. */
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
    this.#epochAgreement = new EpochAgreement(ports);
    this.#replicationDeadlineMs = Math.max(
      request.deadlineMs,
      ports.clock.monotonicMs() + tools.replicationTimeoutMs,
    );
    this.#fanOut = this.#newFanOut(false);
  }

  /** Starts the deadline timer, and then the first step. */
  begin(): void {
    const monotonicMs = this.#ports.clock.monotonicMs();
    if (this.deadlineMs <= monotonicMs) {
      this.#answerFailedOrInDoubt("deadline", "the deadline had passed on arrival");
      return;
    }
    this.#tools.timers.begin(this, monotonicMs);
    this.#askOwnShard();
  }

  /** Asks this node's shard to mint the version. Fails at once if this node may not, or if W is out of reach. */
  #askOwnShard(): void {
    const { replicas } = this.#ports;
    const { self } = replicas;
    const { quorum, shape, placement } = this.#fanOut;
    const unreachable = whyUnreachable(shape, (node) => node !== self && replicas.isDown(node));
    const mayBeFallback = this.#request.mayBeFallback === true && shape.fallbacks.includes(self);
    if (!this.#mintsAsPrimary && !mayBeFallback) {
      const primaries = [...new Set(placement.writeGroups.flat())].join(", ");
      this.#answerFailedOrInDoubt(
        NOT_PRIMARY,
        `${self} keeps no copy of this key and cannot coordinate the write: ${primaries} can`,
      );
    } else if (unreachable !== undefined) {
      this.#answerFailedOrInDoubt("unreachable", unreachable);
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

  /** The shard has answered. If it has minted the version, the copies go out now, while it is still committing. */
  #onStaged(staged: MintStaged, durable: Promise<ReplicaWrite>): void {
    if (staged.type === "minted") {
      this.#minted = staged;
      this.#fanOut.replicate(staged, this.#trackOwnCommit(wasStoredBefore(staged), durable));
    } else {
      this.#onNotMinted(staged);
    }
  }

  /** Called by the fan-out when a replica has confirmed or refused its copy, or has not answered. */
  onReply(fanOut: WriteFanOut): void {
    if (this.isCurrent(fanOut)) this.#checkQuorum();
  }

  /** Answers the caller if W is reached, or can no longer be reached. */
  #checkQuorum(): void {
    const { outcome } = this.#fanOut.quorum;
    if (this.isCallerWaiting) {
      if (outcome.type === "reached") this.#answerSuccess();
      else if (outcome.type === "unreachable" || this.#fanOut.hasAllReplies) {
        this.#answerFailedOrInDoubt("unreachable", "too few can take it");
      }
    }
    this.#storeHintsForMissedPrimaries();
  }

  /** Answers the caller with its new context, and a receipt that names the nodes which have the write. */
  #answerSuccess(): void {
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

  // Helpers of the steps above.

  /**
   * Once the caller has its answer, stores a hint on this node for each primary that has missed the write. No hint is
   * stored after the answer `failed`, because that answer promises that the write will never appear.
   */
  #storeHintsForMissedPrimaries(): void {
    const { copy } = this.#fanOut;
    if (this.isCallerWaiting || this.#answered === "failed" || copy === undefined) return;
    for (const node of this.#fanOut.takeMissed()) {
      const { versions, era } = copy;
      void this.#ports.replicas.onMissed(node, this.#request.row, versions, era);
    }
  }

  /**
   * Waits for this node's own commit, and returns its result as the reply of a replica.
   *
   * A failed commit normally counts as `refused`, which means "certainly not stored". In two cases the write may exist
   * anyway, so the commit counts as `lost`:
   * - An earlier attempt has stored the write.
   * - A later write has carried it to other nodes. Suppose that A and then B are staged for one row. The copies of B
   *   contain the whole row, including A. So other primaries may have A even though this commit has failed.
   *   `uncommittedWrites` detects this case.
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

  /**
   * Creates a fan-out for the current ring. Until the version is minted, it also sets `#mintsAsPrimary` for that ring.
   * `mayBeStored`: an earlier fan-out may have stored the write somewhere.
   */
  #newFanOut(mayBeStored = this.#fanOut.quorum.mayBeStored): WriteFanOut {
    const { row, bucket, consistency } = this.#request;
    const { replicas } = this.#ports;
    const placement = replicas.placement(row, bucket);
    const isPrimary = placement.writeGroups.some((group) => group.includes(replicas.self));
    if (this.#minted === undefined) this.#mintsAsPrimary = isPrimary;
    const deadlineMs = this.#replicationDeadlineMs;
    return new WriteFanOut(
      this,
      { replicas, row, bucket, placement, deadlineMs },
      {
        required: this.#required,
        strict: consistency.strict,
        // If a new ring has made this fallback a primary, it gets a copy like every other primary.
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
    this.#answerFailedOrInDoubt("deadline", "the deadline passed");
    this.#checkQuorum();
  }

  /** This node's shard has refused the write, or has not answered. */
  #onNotMinted(failure: Exclude<MintStaged, { type: "minted" }>): void {
    const { self } = this.#ports.replicas;
    const role = this.#mintsAsPrimary ? "primary" : "fallback";
    this.#fanOut.quorum.add({ node: self, role, type: failure.type });
    if (failure.type === "lost") {
      this.#answerFailedOrInDoubt("unreachable", `${self}: ${failure.reason}`);
      return;
    }
    const { epoch, detail } = failure;
    const reason = reasonOf(failure);
    if (reason === "epoch") {
      this.#mintUnderNewRing(epoch, detail);
    } else if (!isRequestFault(reason)) {
      this.#answerFailedOrInDoubt(reason, `${self}: ${detail}`);
    } else if (this.#fanOut.quorum.mayBeStored) {
      // Only after `restamp`: copies of the first version were sent already, so the write is in doubt.
      this.#answerFailedOrInDoubt("unreachable", `${self}: ${detail}`);
    } else {
      this.#answer({ type: "invalid", detail, byReplica: true });
    }
  }

  /** Answers that W cannot be reached: `failed` if it is certain that nothing was written, otherwise `inDoubt`. */
  #answerFailedOrInDoubt(reason: FailureReason, why: string): void {
    const { quorum, failures } = this.#fanOut;
    const { required, received } = quorum.progress;
    const causes = [why, ...failures].join("; ");
    if (quorum.verdict === "failed") {
      const detail = `not written: the write needs ${required} durable copies (${causes})`;
      this.#answer({ type: "failed", reason, required, received, detail });
    } else {
      const { operationId } = this.#request;
      const detail = `in doubt: the write needs ${required} durable copies and ${received} confirmed (${causes}). Some replica may have it. A retry with the same operation id is safe`;
      this.#answer({ type: "inDoubt", required, received, operationId, detail });
    }
  }

  // When the ring has changed.

  /** The shard already has a newer ring than the event loop. Waits until both have it, and then mints again. */
  #mintUnderNewRing(epoch: number, detail: string): void {
    const { self } = this.#ports.replicas;
    // `restamp` can mint after the caller was answered. Then the longer deadline of the copies applies.
    const deadlineMs = this.isCallerWaiting ? this.deadlineMs : this.#replicationDeadlineMs;
    this.#epochAgreement.seek(self, epoch, deadlineMs, (agreed) => {
      // Stop if the caller was told of a failure. If it was told `ok`, this mint comes from `restamp`. That must
      // finish, or the acknowledged write loses.
      if (!this.isCallerWaiting && this.#answered !== "ok") return;
      if (agreed) {
        this.#fanOut = this.#newFanOut();
        this.#askOwnShard();
      } else {
        this.#answerFailedOrInDoubt("epoch", detail);
      }
    });
  }

  /**
   * A replica has refused its copy, because its ring differs from ours. If the replica was behind, it gets our ring and
   * the copy again. If this node was behind, a new fan-out sends the copy to all primaries of the new ring.
   */
  onOtherEpoch(
    fanOut: WriteFanOut,
    node: NodeId,
    epoch: number,
    resume: (agreed: boolean) => void,
  ): void {
    if (!this.isCurrent(fanOut)) return;
    this.#epochAgreement.seek(node, epoch, this.#replicationDeadlineMs, (agreed) => {
      if (!this.isCurrent(fanOut)) return;
      const next = this.#newFanOut();
      if (!agreed || next.placement.epoch === fanOut.placement.epoch) {
        resume(agreed);
      } else {
        this.#fanOut = next;
        next.replicate(this.#minted!);
        this.#checkQuorum();
      }
    });
  }

  // When a clock was wrong (docs/decisions/0023). In an `lww` bucket the highest stamp wins, so an old version from a
  // clock that ran ahead can beat this write. The write is then *outdone*, and `OutdoneCopies` decides what to do.

  onOutdone(fanOut: WriteFanOut, node: NodeId, resume: (counts: boolean) => void): void {
    this.#outdoneCopies ??= new OutdoneCopies(this);
    this.#outdoneCopies.settle(fanOut, node, resume);
  }

  get minted(): Extract<MintStaged, { type: "minted" }> {
    return this.#minted!;
  }

  /** Mints the write again with a stamp higher than `above`, the stamp that has beaten it, and sends new copies. */
  restamp(above: HlcStamp): void {
    const { stamp } = this.minted;
    // The row still has the first version of this write. Put its stamp into the context. Otherwise the shard would take
    // that version for a later write of another client, and mint nothing.
    const contextStamp = laterStamp(this.#request.contextStamp ?? stamp, stamp);
    const restamp = { above, isAcknowledged: !this.isCallerWaiting };
    const overrides = { restamp, contextStamp, retry: true };
    this.#request = { ...this.#request, ...overrides };
    this.#fanOut = this.#newFanOut();
    this.#askOwnShard();
  }
}
