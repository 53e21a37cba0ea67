import { assert, CLOCK_DIFFERENCE_MS_MAX, type NodeId } from "@coterie/core";
import {
  decodeCausalityOf,
  decodeVersions,
  FIRST_ERA,
  type HlcTimestamp,
  highestTimestamp,
  laterTimestamp,
  subsumes,
} from "@coterie/versions";
import { EpochAgreement } from "../epoch-agreement.ts";
import { isRequestFault, type WriteOutcome } from "../outcomes.ts";
import { replyOf } from "../replica-calls.ts";
import type { MintStaged, Ports, ReplicaRead, ReplicaWrite } from "../replicas.ts";
import type { Copy, Receiver, RowTarget } from "./write-fan-out.ts";
import type { WriteState } from "./write-state.ts";

type Next = "count" | "agreeOnRing" | "resendInNewEra" | "restamp";

/** What a replica's reply asks for. All but `count` are methods of `WriteRecovery`. */
export function nextAfter(reply: ReplicaWrite): Next {
  if (reply.type === "durable")
    return reply.outdone || reply.relayed?.outdoneAt ? "restamp" : "count";
  if (reply.type !== "refused") return "count";
  const reason = reply.reason;
  if (reason === "epoch") return "agreeOnRing";
  return reason === "wrongEra" ? "resendInNewEra" : "count";
}

/** The steps of the usual write, at which a rare case joins it again. */
export interface WriteSteps {
  mint(): void;
  count(receiver: Receiver, reply: ReplicaWrite): void;
  answer(outcome: WriteOutcome): void;
}

const OUTDONE: ReplicaWrite = { type: "lost", reason: "it keeps a version that is stamped later" };

/** The rare cases of one write: the ring has changed, tombstones were collected meanwhile, or a clock was wrong. */
export class WriteRecovery {
  readonly #write: WriteState;
  readonly #steps: WriteSteps;
  readonly #epochAgreement: EpochAgreement;
  /** Nodes where another version had won over the write, which has got a higher timestamp since. */
  readonly #restampedFor: NodeId[] = [];
  #restamping: Promise<void> = Promise.resolve();

  constructor(ports: Ports, write: WriteState, steps: WriteSteps) {
    this.#write = write;
    this.#steps = steps;
    this.#epochAgreement = new EpochAgreement(ports);
  }

  /** This node's shard has refused the write, or has not answered. */
  onNotMinted(failure: Exclude<MintStaged, { type: "minted" }>): void {
    const write = this.#write;
    const { quorum, target } = write.fanOut;
    const { self } = target.replicas;
    const role = write.mintsAsPrimary ? "primary" : "fallback";
    quorum.add({ node: self, role, type: failure.type });
    if (failure.type === "lost") {
      this.#steps.answer(write.failure("unreachable", `${self}: ${failure.reason}`));
      return;
    }
    const { epoch, detail } = failure;
    const reason = failure.reason;
    if (reason === "epoch") {
      this.#mintUnderNewRing(epoch, detail);
    } else if (!isRequestFault(reason)) {
      this.#steps.answer(write.failure(reason, `${self}: ${detail}`));
    } else if (quorum.mayBeStored) {
      // Only after `restamp`: copies of the first version were sent already, so the write is in doubt.
      this.#steps.answer(write.failure("unreachable", `${self}: ${detail}`));
    } else {
      this.#steps.answer({ type: "invalid", detail, byReplica: true });
    }
  }

  /** The shard already has a newer ring than the event loop. Waits until both have it, and then mints again. */
  #mintUnderNewRing(epoch: number, detail: string): void {
    const write = this.#write;
    const { target } = write.fanOut;
    // `restamp` can mint after the caller was answered. Then the longer deadline of the copies applies.
    const { deadlineMs } = write.isCallerWaiting ? write.request : target;
    this.#epochAgreement.seek(target.replicas.self, epoch, deadlineMs, (agreed) => {
      // Stop if the caller was told of a failure. If it was told `ok`, this mint comes from `restamp`. That must
      // finish, or the acknowledged write loses.
      if (!write.isCallerWaiting && write.answered !== "ok") return;
      if (agreed) this.#mintAgain();
      else this.#steps.answer(write.failure("epoch", detail));
    });
  }

  /**
   * A replica has refused its copy, because its ring differs from ours. If the replica was behind, it gets our ring and
   * the copy again. If this node was behind, a new fan-out sends the copy to all primaries of the new ring.
   */
  agreeOnRing(receiver: Receiver, refused: ReplicaWrite): void {
    assert(refused.type === "refused", "only a refusal names another ring");
    const { fanOut, node } = receiver;
    const { replicas, rowKey, bucket, placement, deadlineMs } = fanOut.target;
    this.#epochAgreement.seek(node, refused.epoch, deadlineMs, (agreed) => {
      if (fanOut !== this.#write.fanOut) return;
      if (!agreed) this.#steps.count(receiver, refused);
      else if (replicas.placement(rowKey, bucket).epoch === placement.epoch) fanOut.send(receiver);
      else {
        this.#write.replaceFanOut();
        this.#write.fanOut.replicate(this.#write.minted!);
      }
    });
  }

  /**
   * A collection round was closed after the copy was made. Sends the row as it is now. A copy is sent again only with a
   * later era, so this cannot loop.
   */
  async resendInNewEra(receiver: Receiver, refused: ReplicaWrite): Promise<void> {
    const { fanOut, sent } = receiver;
    // A read of this node's row shows the write only after its commit.
    await fanOut.untilOwnCommit();
    const renewed = sent && (await renewCopy(fanOut.target, sent).catch(() => undefined));
    if (renewed === undefined) this.#steps.count(receiver, refused);
    else fanOut.send(receiver, renewed);
  }

  /**
   * In an `lww` bucket, the replica has kept a version with a higher timestamp, which the coordinator did not know. It
   * may come from a clock that ran ahead, and would then win over every such write (docs/decisions/0023). Three cases:
   * 1. What wins there now has come after this write: the write was already minted again above what had won there, or a
   *    later write had replaced it from the start. That later write sees to its own copies, and this copy counts.
   *    The same holds for every touch, which is meant to lose to later timestamps.
   * 2. This write can be minted again, with a higher timestamp. A new fan-out sends it to all nodes.
   * 3. The other version stays. While the caller waits, it would hide a write that the answer promises, so the copy
   *    does not count. After the answer, only much later versions are overwritten. So this one is probably a write that
   *    has come since, and has rightly replaced this one: the copy counts.
   *
   * Nodes are handled one after the other, because the first to answer usually has the highest timestamp.
   */
  restamp(receiver: Receiver, durable: ReplicaWrite): void {
    const write = this.#write;
    const { fanOut } = receiver;
    const node = (durable.type === "durable" && durable.relayed?.outdoneAt) || receiver.node;
    this.#restamping = this.#restamping.then(async () => {
      if (fanOut !== write.fanOut) return;
      const hasComeAfter = this.#restampedFor.includes(node) || write.minted!.superseded;
      if (hasComeAfter || write.request.isTouch) return this.#steps.count(receiver, durable); // case 1
      const above = await highestTimestampAt(fanOut.target, node);
      const { isCallerWaiting, request } = write;
      const { timestamp } = write.minted!;
      // After the answer, others may have written, with similar timestamps. Their writes are later ones.
      const afterMs = isCallerWaiting ? 0 : timestamp.wallMs + CLOCK_DIFFERENCE_MS_MAX;
      if (above === undefined || above.wallMs <= afterMs) {
        return this.#steps.count(receiver, isCallerWaiting ? OUTDONE : durable); // case 3
      }
      this.#restampedFor.push(node);
      // The row still has the first version of this write. Put its timestamp into the context. Otherwise the shard
      // would take that version for a later write of another client, and mint nothing.
      const contextTimestamp = laterTimestamp(request.contextTimestamp ?? timestamp, timestamp);
      const restamp = { above, isAcknowledged: !isCallerWaiting };
      write.request = { ...request, restamp, contextTimestamp, retry: true };
      this.#mintAgain(); // case 2
    });
  }

  #mintAgain(): void {
    this.#write.replaceFanOut();
    this.#steps.mint();
  }
}

/**
 * Returns what to send after a replica has refused a copy as too old for a collection round. The replica has deleted
 * rows since the copy was minted, and cannot know whether the copy brings one of them back. The coordinator was swept
 * before anything was deleted, so its row as it is *now* belongs to the new era. If that row subsumes the copy, a
 * replica that merges it has the write. Undefined if it does not, or if its era is no newer than that of the copy.
 */
async function renewCopy(
  { replicas, rowKey, bucket, placement: { epoch }, deadlineMs }: RowTarget,
  late: Copy,
): Promise<Copy | undefined> {
  const own = await replyOf<ReplicaRead>((onRead) =>
    replicas.readFor(replicas.self, rowKey, "versions", bucket, { epoch, deadlineMs }, onRead),
  );
  if (own.type !== "row" || own.versions === undefined || own.recovering) return undefined;
  const { versions, era = FIRST_ERA } = own;
  if (era.swept <= (late.era?.swept ?? 0)) return undefined;
  const holds = subsumes(decodeCausalityOf(versions), decodeCausalityOf(late.versions));
  return holds ? { versions, era } : undefined;
}

/** Returns the highest timestamp in another replica's row. Undefined if it cannot be read. Never rejects. */
async function highestTimestampAt(
  { replicas, rowKey, bucket, placement: { epoch }, deadlineMs }: RowTarget,
  node: NodeId,
): Promise<HlcTimestamp | undefined> {
  try {
    const held = await replyOf<ReplicaRead>((onRead) =>
      replicas.readFor(node, rowKey, "versions", bucket, { epoch, deadlineMs }, onRead),
    );
    const isRow = held.type === "row" && held.versions !== undefined;
    return isRow ? highestTimestamp(decodeVersions(held.versions!)) : undefined;
  } catch {
    return undefined;
  }
}
