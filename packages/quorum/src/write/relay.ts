import type { NodeId } from "@coterie/core";
import { EpochAgreement } from "../epoch-agreement.ts";
import type { MergeOptions, Ports, RelayOrder, ReplicaWrite } from "../replicas.ts";
import {
  type Copy,
  type Receiver,
  type ReplyListener,
  type RowTarget,
  WriteFanOut,
} from "./write-fan-out.ts";
import { nextAfter } from "./write-recovery.ts";

type Order = RelayOrder & Pick<MergeOptions, "repair">;

/**
 * Spreads a copy from another region over the replicas of one region, so that it crosses the long link only once. It
 * answers when W have confirmed, or when all have replied, and names those that have the copy.
 *
 * A relay decides nothing. The copy keeps the epoch and the era of its sender: with a newer era, a delayed copy could
 * bring a collected key back. What needs another ring, era or timestamp goes back to the sender.
 */
export class Relay implements ReplyListener {
  readonly #fanOut: WriteFanOut;
  readonly #agreement: EpochAgreement;
  /** A repair is the delivery of a hint, which its sender keeps until all primaries have it. */
  readonly #keepsHints: boolean;
  /** Undefined once the sender is answered. */
  #answer: ((reply: ReplicaWrite) => void) | undefined;
  /** A refusal that the sender can overcome. */
  #refusal: ReplicaWrite | undefined;
  #outdoneAt: NodeId | undefined;

  /** The placement of `target` is that of one region, under the sender's epoch. */
  constructor(ports: Ports, target: RowTarget, { required, strict, repair }: Order) {
    const options = {
      required,
      strict,
      repair,
      fromRelay: true,
      asFallback: false,
      mayBeStored: true,
    };
    this.#fanOut = new WriteFanOut(this, target, options);
    this.#agreement = new EpochAgreement(ports);
    this.#keepsHints = !repair;
  }

  spread(copy: Copy): Promise<ReplicaWrite> {
    return new Promise((resolve) => {
      this.#answer = resolve;
      this.#fanOut.replicate(copy);
    });
  }

  onReply(receiver: Receiver, reply: ReplicaWrite): void {
    const next = nextAfter(reply);
    if (next === "restamp") this.#outdoneAt ??= receiver.node;
    if (next === "resendInNewEra") this.#refusal ??= reply;
    if (next !== "agreeOnRing" || reply.type !== "refused") {
      this.#count(receiver, reply);
      return;
    }
    const { replicas, rowKey, bucket, placement, deadlineMs } = this.#fanOut.target;
    this.#agreement.seek(receiver.node, reply.epoch, deadlineMs, (agreed) => {
      const isOutdated = replicas.placement(rowKey, bucket).epoch !== placement.epoch;
      if (isOutdated) this.#refusal = reply;
      if (agreed && !isOutdated) this.#fanOut.send(receiver);
      else this.#count(receiver, reply);
    });
  }

  #count(receiver: Receiver, reply: ReplicaWrite): void {
    const fanOut = this.#fanOut;
    fanOut.settle(receiver, reply, this.#answer !== undefined);
    const isReached = fanOut.quorum.outcome.type === "reached";
    if (!isReached && !fanOut.hasAllReplies) return;
    const refusal = isReached ? undefined : this.#refusal;
    this.#answer?.(refusal ?? this.#report(isReached));
    this.#answer = undefined;
    if (this.#keepsHints && refusal === undefined) fanOut.keepHintsForMissed();
  }

  #report(isReached: boolean): ReplicaWrite {
    const { quorum, failures } = this.#fanOut;
    const confirmed = quorum.acknowledged.map(({ node }) => node);
    const whyTooFew = isReached ? undefined : ["too few took it", ...failures].join("; ");
    return { type: "durable", relayed: { confirmed, whyTooFew, outdoneAt: this.#outdoneAt } };
  }
}
