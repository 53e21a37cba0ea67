import type { WriteOutcome } from "../outcomes.ts";
import type { Listener } from "../replica-calls.ts";
import type { MintStaged, Ports, ReplicaWrite } from "../replicas.ts";
import type { RequestTimers, TimedRequest } from "../request-timers.ts";
import type { UncommittedWrites } from "./uncommitted-writes.ts";
import type { Receiver, ReplyListener } from "./write-fan-out.ts";
import { nextAfter, WriteRecovery, type WriteSteps } from "./write-recovery.ts";
import { type OwnWrite, WriteState } from "./write-state.ts";

/** What the writes of one coordinator share. */
export interface WriteTools {
  readonly timers: RequestTimers;
  readonly uncommittedWrites: UncommittedWrites;
  /** How long after the start of a write its copies may be under way. */
  readonly replicationTimeoutMs: number;
}

/**
 * One write at its coordinator (Dynamo §4.5): mint, send, count, answer. If no primary can be reached, a fallback runs
 * the same steps with hints in place of rows. `WriteRecovery` has the rare cases.
 *
 * It has callbacks, and is no `async` function, because replies, the deadline and a new ring can come in any order.
 */
export class WriteFlow implements TimedRequest, ReplyListener, WriteSteps {
  readonly #ports: Ports;
  readonly #tools: WriteTools;
  readonly #write: WriteState;
  readonly #resolve: (outcome: WriteOutcome) => void;
  readonly #beganMs: number;
  #recoveryIfNeeded: WriteRecovery | undefined;
  // These three fields belong to `RequestTimers` (see `TimedRequest`). Keeping them here saves one object per request.
  dueMs = 0;
  mayHedge = false;
  index = 0;

  constructor(
    ports: Ports,
    tools: WriteTools,
    request: OwnWrite,
    required: number,
    resolve: (outcome: WriteOutcome) => void,
  ) {
    this.#ports = ports;
    this.#tools = tools;
    this.#resolve = resolve;
    this.#beganMs = ports.clock.monotonicMs();
    const copiesUntilMs = this.#beganMs + tools.replicationTimeoutMs;
    const deadlineMs = Math.max(request.deadlineMs, copiesUntilMs);
    this.#write = new WriteState(ports.replicas, this, request, required, deadlineMs);
  }

  begin(): void {
    if (this.deadlineMs <= this.#beganMs) {
      this.answer(this.#write.failure("deadline", "the deadline had passed on arrival"));
      return;
    }
    this.#tools.timers.begin(this, this.#beganMs);
    this.mint();
  }

  /** 1. This node's shard adds the new version to its row. */
  mint(): void {
    const failure = this.#write.failureBeforeMint();
    if (failure !== undefined) {
      this.answer(failure);
      return;
    }
    const { request, fanOut, mintsAsPrimary } = this.#write;
    fanOut.quorum.noteSent();
    request.epoch = fanOut.placement.epoch;
    request.asFallback = !mintsAsPrimary;
    let onCommit: Listener<ReplicaWrite> | undefined;
    const onStaged = (staged: MintStaged): void => {
      if (staged.type === "minted") onCommit = this.#send(staged);
      else this.#recovery.onNotMinted(staged);
    };
    this.#ports.replicas.mintFor(request, onStaged, (reply) => onCommit?.(reply));
  }

  /** 2. The whole row goes to the other primaries, while the shard is still committing. Returns who hears of that. */
  #send(minted: MintStaged & { type: "minted" }): Listener<ReplicaWrite> {
    const { request, fanOut } = this.#write;
    const replyOf = this.#tools.uncommittedWrites.track(request.rowKey, minted.wasStoredBefore);
    this.#write.minted = minted;
    fanOut.replicate(minted, true);
    return (commit) => fanOut.onOwnCommit(replyOf(commit));
  }

  /** 3. Each reply is counted. This node's own commit is one of them. */
  onReply(receiver: Receiver, reply: ReplicaWrite): void {
    if (receiver.fanOut !== this.#write.fanOut) return;
    const next = nextAfter(reply);
    if (next === "count") this.count(receiver, reply);
    else this.#recovery[next](receiver, reply);
  }

  count(receiver: Receiver, reply: ReplicaWrite): void {
    const { fanOut, isCallerWaiting } = this.#write;
    if (receiver.fanOut !== fanOut) return;
    fanOut.settle(receiver, reply, isCallerWaiting);
    const { outcome } = fanOut.quorum;
    if (isCallerWaiting) {
      if (outcome.type === "reached") this.answer(this.#write.success());
      else if (outcome.type === "unreachable" || fanOut.hasAllReplies) {
        this.answer(this.#write.failure("unreachable", "too few can take it"));
      }
    }
    this.#keepHints();
  }

  /** 4. The caller is answered, once. The remaining copies go on. */
  answer(outcome: WriteOutcome): void {
    if (!this.#write.isCallerWaiting) return;
    this.#write.answered = outcome.type;
    this.#tools.timers.end(this);
    this.#resolve(outcome);
  }

  /** No hint is kept before the answer, or after `failed`: that answer promises that the write will never appear. */
  #keepHints(): void {
    const { answered, fanOut } = this.#write;
    if (answered !== undefined && answered !== "failed") fanOut.keepHintsForMissed();
  }

  get deadlineMs(): number {
    return this.#write.request.deadlineMs;
  }

  onDeadline(): void {
    this.answer(this.#write.failure("deadline", "the deadline passed"));
    this.#keepHints();
  }

  get #recovery(): WriteRecovery {
    this.#recoveryIfNeeded ??= new WriteRecovery(this.#ports, this.#write, this);
    return this.#recoveryIfNeeded;
  }
}
