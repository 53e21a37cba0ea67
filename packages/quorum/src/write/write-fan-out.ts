import { listNodeIds, type NodeId, type NodeIdList } from "@coterie/core";
import { WRONG_ERA } from "@coterie/shard-engine";
import { groupsOf, type QuorumShape } from "../quorum-tally.ts";
import { detailOf, reasonOf } from "../replica-failure.ts";
import type { MergeOptions, Placement, ReplicaWrite } from "../replicas.ts";
import { forStrictQuorum } from "../strict-reply.ts";
import { FallbackAssignments } from "./fallback-assignments.ts";
import { type Copy, type RowTarget, renewCopy } from "./renew-copy.ts";
import { WriteQuorum } from "./write-quorum.ts";

const NO_NODES: readonly NodeId[] = [];

/**
 * The callbacks from a fan-out to its `WriteFlow`. Each one passes the fan-out, so that the flow can ignore late
 * replies to a fan-out that it has replaced.
 */
export interface WriteFanOutListener {
  /** Whether the caller still waits for its answer. Fallbacks are asked only until then. */
  readonly isCallerWaiting: boolean;
  /** A copy was confirmed, refused or lost. */
  onReply(fanOut: WriteFanOut): void;
  /**
   * `node` has refused the copy, because its ring has another epoch. The listener calls `resume(true)` when both nodes
   * have the same ring, and `resume(false)` on timeout. If it replaces the fan-out, it does not call `resume`.
   */
  onOtherEpoch(
    fanOut: WriteFanOut,
    node: NodeId,
    epoch: number,
    resume: (agreed: boolean) => void,
  ): void;
  /**
   * Only for `lww`: `node` keeps a version with a higher stamp, which may come from a wrong clock. The listener either
   * mints the write again, or calls `resume` and says whether the copy counts for W.
   */
  onOutdone(fanOut: WriteFanOut, node: NodeId, resume: (counts: boolean) => void): void;
}

/** The quorum that a fan-out must reach. */
export interface WriteFanOutOptions {
  readonly required: number;
  readonly strict: boolean;
  /** This node coordinates the write as a fallback, because no primary could be reached. */
  readonly asFallback: boolean;
  /** An earlier fan-out may have left the write somewhere. */
  readonly mayBeStored: boolean;
}

/** Who gets a copy: a primary, or a fallback. */
interface Receiver {
  readonly node: NodeId;
  /** The primary whose place the fallback takes. */
  readonly inPlaceOf?: NodeId;
}

/**
 * Sends the copies of one write to its primaries, counts their answers, and asks fallbacks in place of those that fail.
 * The usual way is `replicate`, then `#sendCopy` and `#countReply` for each node.
 *
 * A fan-out belongs to one ring. When the ring changes, a new fan-out asks every node again, and the old answers do not
 * count. The reason is that a node may have confirmed the write, lost its disk, and recovered without the write. Such a
 * recovery ends only in a later epoch (docs/decisions/0025).
 */
export class WriteFanOut {
  readonly quorum: WriteQuorum;
  readonly shape: QuorumShape;
  readonly target: RowTarget;
  readonly #listener: WriteFanOutListener;
  readonly #options: WriteFanOutOptions;
  /** Undefined until the first fallback is asked. */
  #fallbackAssignments: FallbackAssignments | undefined;
  #failures: readonly string[] = [];
  #copy: Copy | undefined;
  /** The commit of this node's own mint. Undefined if the ring has changed since, and this node gets a copy too. */
  #ownCommit: Promise<ReplicaWrite> | undefined;
  /** Primaries that have missed the write, and for which no fallback keeps it. */
  #missedPrimaries = NO_NODES;
  /** Number of copies that are in flight or wait for an agreement on the ring. */
  #pendingCopies = 0;

  constructor(listener: WriteFanOutListener, target: RowTarget, options: WriteFanOutOptions) {
    const { placement } = target;
    const { required, strict, mayBeStored } = options;
    this.#listener = listener;
    this.target = target;
    this.#options = options;
    this.shape = {
      groups: groupsOf(placement.writeGroups, required),
      strict,
      fallbacks: strict ? NO_NODES : placement.fallbacks,
    };
    this.quorum = new WriteQuorum(this.shape, mayBeStored);
  }

  get placement(): Placement {
    return this.target.placement;
  }

  /** The version set that is being sent. Undefined before `replicate`. */
  get copy(): Copy | undefined {
    return this.#copy;
  }

  /** One phrase for each copy that failed, for error messages. */
  get failures(): readonly string[] {
    return this.#failures;
  }

  /**
   * True when every node that was asked has answered, and no other node is left to ask. Fallbacks that are down are not
   * asked.
   */
  get hasAllReplies(): boolean {
    return this.#copy !== undefined && this.#pendingCopies === 0;
  }

  /** Returns `#missedPrimaries`, and clears it. The caller stores hints for these primaries. */
  takeMissed(): readonly NodeId[] {
    const missed = this.#missedPrimaries;
    this.#missedPrimaries = NO_NODES;
    return missed;
  }

  /**
   * Sends the version set to all primaries in parallel. If `ownCommit` is given, this node is already writing the set,
   * and that commit counts as its reply.
   */
  replicate({ versions, era }: Copy, ownCommit?: Promise<ReplicaWrite>): void {
    this.#copy = { versions, era };
    this.#ownCommit = ownCommit;
    const { replicas, placement } = this.target;
    const { writeGroups } = placement;
    const primaries = writeGroups.length === 1 ? writeGroups[0]! : new Set(writeGroups.flat());
    if (this.#options.asFallback) this.#replicateAsFallback([...primaries], ownCommit);
    else if (ownCommit !== undefined) this.#awaitOwnReply(ownCommit, { node: replicas.self });
    for (const node of primaries) {
      if (node === replicas.self && ownCommit !== undefined) continue;
      // A primary that seems to be down gets its copy anyway, because it may be back. A fallback is asked in parallel.
      this.#beginCopy({ node });
      if (node === replicas.self || !replicas.isDown(node)) continue;
      if (this.#fallbackAssignments?.has(node) !== true) this.#assignFallback(node);
    }
  }

  /**
   * Only for a coordinator that is a fallback. It takes the place of the first primary, and asks W − 1 other fallbacks
   * at once. It need not wait for the primaries to fail, because the node that forwarded the request has tried them
   * all.
   */
  #replicateAsFallback(
    primaries: readonly NodeId[],
    ownCommit: Promise<ReplicaWrite> | undefined,
  ): void {
    const { self } = this.target.replicas;
    const [first] = primaries;
    if (first === undefined || !this.shape.fallbacks.includes(self)) return;
    this.#fallbackAssignments = new FallbackAssignments(this.shape.fallbacks, {
      fallback: self,
      primary: first,
    });
    const receiver = { node: self, inPlaceOf: first };
    if (ownCommit === undefined) this.#beginCopy(receiver);
    else this.#awaitOwnReply(ownCommit, receiver);
    for (const primary of primaries.slice(1, this.#options.required)) this.#assignFallback(primary);
  }

  #awaitOwnReply(ownCommit: Promise<ReplicaWrite>, receiver: Receiver): void {
    this.#pendingCopies++;
    this.#awaitReply(ownCommit, receiver);
  }

  #beginCopy(receiver: Receiver): void {
    this.quorum.noteSent();
    this.#pendingCopies++;
    this.#sendCopy(receiver);
  }

  /** Sends the copy to one node. A fallback is told to keep it as a hint. */
  #sendCopy(receiver: Receiver): void {
    const { replicas, row, bucket, placement, deadlineMs } = this.target;
    const { inPlaceOf } = receiver;
    const copy = this.#copy!;
    const { versions, era } = copy;
    const { epoch } = placement;
    const options: MergeOptions =
      inPlaceOf === undefined
        ? { epoch, deadlineMs, repair: false, era }
        : { epoch, deadlineMs, repair: false, era, hintFor: this.#hintRecipients(inPlaceOf) };
    const write = replicas.merge(receiver.node, row, versions, bucket, options);
    this.#awaitReply(write, receiver, copy);
  }

  /**
   * The primaries that a hint is meant for: `primary`, and all others that are down. The fallback delivers the hint as
   * soon as one of them is back.
   */
  #hintRecipients(primary: NodeId): NodeIdList {
    const { replicas, placement } = this.target;
    const isMissing = (node: NodeId): boolean =>
      node !== replicas.self && (node === primary || replicas.isDown(node));
    return listNodeIds(placement.writeGroups.flat().filter(isMissing));
  }

  #awaitReply(write: Promise<ReplicaWrite>, receiver: Receiver, sent?: Copy): void {
    write.then(
      (reply) => this.#onReply(receiver, reply, sent),
      (error) => this.#onReply(receiver, { type: "lost", reason: String(error) }, sent),
    );
  }

  /** Counts a reply. In three rare cases something else must happen first; a first reading can skip them. */
  #onReply(receiver: Receiver, answer: ReplicaWrite, sent?: Copy): void {
    const reply = this.shape.strict ? forStrictQuorum(answer) : answer;
    const reason = reply.type === "refused" ? reasonOf(reply) : undefined;
    if (reply.type === "refused" && reason === "epoch") {
      // The replica has another ring. Send the copy again once both have the same.
      this.#listener.onOtherEpoch(this, receiver.node, reply.epoch, (agreed) => {
        if (agreed) this.#sendCopy(receiver);
        else this.#countReply(receiver, reply);
      });
    } else if (reason === WRONG_ERA && sent !== undefined) {
      // A collection round was closed after the copy was made. Send the row as it is now.
      void this.#resendInCurrentEra(receiver, reply, sent);
    } else if (reply.type === "durable" && reply.outdone) {
      // In an `lww` bucket, the replica kept its own version, whose stamp is higher. That clock may have been wrong.
      const whyNotCounted = "it keeps a version that is stamped later";
      this.#listener.onOutdone(this, receiver.node, (counts) =>
        this.#countReply(
          receiver,
          counts ? { type: "durable" } : { type: "lost", reason: whyNotCounted },
        ),
      );
    } else {
      this.#countReply(receiver, reply);
    }
  }

  /**
   * Reads the row again, which gives it the current era, and sends that instead of the refused copy. A copy is sent
   * again only with a later era, so this cannot loop.
   */
  async #resendInCurrentEra(receiver: Receiver, refused: ReplicaWrite, sent: Copy): Promise<void> {
    // A read of this node's row shows the write only after its commit.
    await this.#ownCommit?.catch(() => {});
    const renewed = await renewCopy(this.target, sent).catch(() => undefined);
    if (renewed === undefined) {
      this.#countReply(receiver, refused);
    } else {
      this.#copy = renewed;
      this.#sendCopy(receiver);
    }
  }

  /** Passes the final reply of one node to the quorum, and notifies the listener. */
  #countReply(receiver: Receiver, reply: ReplicaWrite): void {
    const { node, inPlaceOf } = receiver;
    this.#pendingCopies--;
    const role = inPlaceOf === undefined ? "primary" : "fallback";
    this.quorum.add({ node, role, type: this.#isReplyReliable(node, reply) ? reply.type : "lost" });
    if (reply.type !== "durable") {
      this.#failures = [...this.#failures, `${node}: ${detailOf(reply)}`];
      this.#askFallbackOrNoteMissed(receiver);
    }
    this.#listener.onReply(this);
  }

  /**
   * A refusal normally proves that a node has not stored the write. The failed commit of a peer proves less:
   * 1. The peer merges our version into its row.
   * 2. In the same batch it mints a write of its own, and sends the whole row, with our version, to other nodes.
   * 3. Its commit fails. It refuses our copy, but our version now exists at those other nodes.
   *
   * Such a reply counts as `lost`. For this node's own commit, `WriteFlow` knows whether step 2 has happened.
   */
  #isReplyReliable(node: NodeId, reply: ReplicaWrite): boolean {
    const isFailedCommit = reply.type === "refused" && reasonOf(reply) === "storage";
    return !isFailedCommit || node === this.target.replicas.self;
  }

  /**
   * Handles a failed copy. While the caller waits, the next fallback is asked. Otherwise, or if no fallback is left,
   * the primary is added to `#missedPrimaries`.
   */
  #askFallbackOrNoteMissed({ node, inPlaceOf }: Receiver): void {
    const primary = inPlaceOf ?? node;
    // If a primary failed, it may have a fallback already. If a fallback failed, its primary may have confirmed since.
    const needsNoFallback =
      inPlaceOf === undefined
        ? this.#fallbackAssignments?.has(primary)
        : this.quorum.acknowledged.some((other) => other.node === primary);
    if (needsNoFallback) return;
    if (this.#listener.isCallerWaiting && this.#assignFallback(primary)) return;
    this.#missedPrimaries = [...this.#missedPrimaries, primary];
  }

  #assignFallback(primary: NodeId): boolean {
    const { replicas } = this.target;
    this.#fallbackAssignments ??= new FallbackAssignments(this.shape.fallbacks);
    const node = this.#fallbackAssignments.take(primary, (fallback) => replicas.isDown(fallback));
    if (node !== undefined) this.#beginCopy({ node, inPlaceOf: primary });
    return node !== undefined;
  }
}
