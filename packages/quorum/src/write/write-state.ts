import type { NodeId } from "@coterie/core";
import { confirmedOutcome, type FailureReason, type WriteOutcome } from "../outcomes.ts";
import { atMostCan, inRegions } from "../quorum-tally.ts";
import { receiptOf } from "../receipt.ts";
import type { LocalMint, MintStaged, Replicas } from "../replicas.ts";
import type { Consistency } from "../required-count.ts";
import { nearPartOf, type ReplyListener, WriteFanOut } from "./write-fan-out.ts";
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

/** A write that belongs to its coordinator, which fills in the rest and passes the same object to the shard. */
export interface OwnWrite extends WriteRequest {
  readonly type: "mint";
  epoch: number;
  asFallback: boolean;
  nowMs?: number | undefined;
}

/** What is known of one write, and what its caller may be told. It sends nothing. */
export class WriteState {
  request: OwnWrite;
  /** Undefined until this node's shard has minted the version. */
  minted: Extract<MintStaged, { type: "minted" }> | undefined;
  /** How the caller was answered. Undefined while it still waits. */
  answered: WriteOutcome["type"] | undefined;
  /** Whether this node mints into its row, and not into a hint. Fixed once the version is minted. */
  mintsAsPrimary = true;
  fanOut: WriteFanOut;
  readonly #replicas: Replicas;
  readonly #listener: ReplyListener;
  readonly #required: number;

  /** Copies may be under way until `replicationDeadlineMs`. */
  constructor(
    replicas: Replicas,
    listener: ReplyListener,
    request: OwnWrite,
    required: number,
    replicationDeadlineMs: number,
  ) {
    this.#replicas = replicas;
    this.#listener = listener;
    this.request = request;
    this.#required = required;
    this.fanOut = this.#newFanOut(replicationDeadlineMs, false);
  }

  get isCallerWaiting(): boolean {
    return this.answered === undefined;
  }

  /** Begins to count anew, under the current ring. Replies to earlier copies are ignored from now on. */
  replaceFanOut(): void {
    this.fanOut = this.#newFanOut(this.fanOut.target.deadlineMs, this.fanOut.quorum.mayBeStored);
  }

  #newFanOut(deadlineMs: number, mayBeStored: boolean): WriteFanOut {
    const { rowKey, bucket, consistency } = this.request;
    const replicas = this.#replicas;
    const placement = replicas.placement(rowKey, bucket, consistency.eachRegion);
    const isPrimary = nearPartOf(placement).writeGroups.some((group) =>
      group.includes(replicas.self),
    );
    if (this.minted === undefined) this.mintsAsPrimary = isPrimary;
    // If a new ring has made this fallback a primary, it gets a copy like every other primary.
    const asFallback = !this.mintsAsPrimary && !isPrimary;
    const isSpare = (): boolean => this.answered === "ok";
    return new WriteFanOut(
      this.#listener,
      { replicas, rowKey, bucket, placement, deadlineMs },
      { required: this.#required, strict: consistency.strict, asFallback, mayBeStored, isSpare },
    );
  }

  /** The caller's new context, and a receipt that names the nodes which have the write. */
  success(): WriteOutcome {
    const { placement, quorum } = this.fanOut;
    const receipt = receiptOf({
      kind: "w",
      epoch: placement.epoch,
      coordinator: this.#replicas.self,
      required: this.#required,
      acknowledged: quorum.acknowledged,
      groups: placement.writeGroups,
      regions: placement.regions,
      bucket: this.request.bucket,
    });
    return confirmedOutcome(this.minted!, receipt);
  }

  /** W cannot be reached: `failed` if it is certain that nothing was written, otherwise `inDoubt`. */
  failure(
    reason: FailureReason,
    why: string,
    where: string = this.fanOut.quorum.where,
  ): WriteOutcome {
    const { quorum, failures } = this.fanOut;
    const { required, received } = quorum.progress;
    const causes = [why, ...failures].join("; ");
    if (quorum.verdict === "failed") {
      const detail = `not written: the write needs ${required} durable copies${where} (${causes})`;
      return { type: "failed", reason, required, received, detail };
    }
    const { operationId } = this.request;
    const { possible } = quorum;
    const count =
      possible === undefined ? `${received} confirmed` : `${atMostCan(possible)} confirm`;
    const detail = `in doubt: the write needs ${required} durable copies${where}, and ${count} (${causes}). Some replica may have it`;
    return { type: "inDoubt", required, received, operationId, detail };
  }

  /** Undefined unless this node may not coordinate the write, or knows that W is out of reach. */
  failureBeforeMint(): WriteOutcome | undefined {
    const replicas = this.#replicas;
    const { self } = replicas;
    const { shape, placement, nearFallbacks } = this.fanOut;
    if (!this.mintsAsPrimary && !(this.request.mayBeFallback && nearFallbacks.includes(self))) {
      const primaries = [...new Set(nearPartOf(placement).writeGroups.flat())].join(", ");
      const why = `${self} keeps no copy of this key and cannot coordinate the write: ${primaries} can`;
      return this.failure("notPrimary", why);
    }
    const isDown = (node: NodeId): boolean => node !== self && replicas.isDown(node);
    const why = whyUnreachable(shape, isDown);
    if (why === undefined) return undefined;
    const lacking = shape.groups.filter((group) =>
      whyUnreachable({ ...shape, groups: [group] }, isDown),
    );
    return this.failure("unreachable", why, inRegions(lacking));
  }
}
