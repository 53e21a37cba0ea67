import { listNodeIds, type NodeId, type NodeIdList } from "@coterie/core";
import { WRONG_ERA } from "@coterie/shard-engine";
import { groupsOf, type QuorumShape } from "../quorum-tally.ts";
import { detailOf, reasonOf } from "../replica-failure.ts";
import type { MergeOptions, Placement, ReplicaWrite } from "../replicas.ts";
import { forStrictQuorum } from "../strict-reply.ts";
import { FallbackAssignments } from "./fallback-assignments.ts";
import { type Copy, type RowTarget, renewCopy } from "./renew-copy.ts";
import { WriteQuorum } from "./write-quorum.ts";

const NOBODY: readonly NodeId[] = [];

/**
 * What a fan-out tells the write that it belongs to. Each call names the fan-out, because late replies can come when
 * the write has already begun another one.
 */
export interface WriteFanOutListener {
  /** Whether the caller still waits. If not, a copy that fails is not sent to a fallback any more. */
  readonly isCallerWaiting: boolean;
  /** A copy was confirmed, refused or lost. */
  onReply(fanOut: WriteFanOut): void;
  /**
   * `node` serves under another ring. Calls `resume` with true when both nodes have the same ring, or with false when
   * time has run out. Never calls it after the fan-out was replaced.
   */
  onOtherEpoch(
    fanOut: WriteFanOut,
    node: NodeId,
    epoch: number,
    resume: (agreed: boolean) => void,
  ): void;
  /**
   * In `lww`, `node` has a version that the coordinator did not know and that wins over this write, because some clock
   * is wrong. Either the write is minted again, or `resume` is called and told whether the copy counts.
   */
  onOutdone(fanOut: WriteFanOut, node: NodeId, resume: (counts: boolean) => void): void;
}

/** What a fan-out has to reach, and how. */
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
 * The usual way is `replicate`, then `#send` and `#count` for each node.
 *
 * A fan-out belongs to one ring. When the ring changes, a new fan-out asks every node again, and the old answers do not
 * count. A node may have confirmed the write, lost its disk since and recovered without it (docs/decisions/0025).
 */
export class WriteFanOut {
  readonly quorum: WriteQuorum;
  readonly shape: QuorumShape;
  readonly target: RowTarget;
  readonly #listener: WriteFanOutListener;
  readonly #options: WriteFanOutOptions;
  /** Undefined until the first fallback is asked. */
  #assignments: FallbackAssignments | undefined;
  #failures: readonly string[] = [];
  #copy: Copy | undefined;
  /** This node's own commit. Undefined if this node is sent a copy like the others. */
  #ownCommit: Promise<ReplicaWrite> | undefined;
  #missed = NOBODY;
  /** Number of copies that are in flight or wait for an agreement on the ring. */
  #underWay = 0;

  constructor(listener: WriteFanOutListener, target: RowTarget, options: WriteFanOutOptions) {
    const { placement } = target;
    const { required, strict, mayBeStored } = options;
    this.#listener = listener;
    this.target = target;
    this.#options = options;
    this.shape = {
      groups: groupsOf(placement.writeGroups, required),
      strict,
      fallbacks: strict ? NOBODY : placement.fallbacks,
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
  get isOver(): boolean {
    return this.#copy !== undefined && this.#underWay === 0;
  }

  /** Returns the primaries that missed the write since the last call, if no fallback has taken their place. */
  takeMissed(): readonly NodeId[] {
    const missed = this.#missed;
    this.#missed = NOBODY;
    return missed;
  }

  /**
   * Sends the version set to all primaries in parallel. `ownCommit` is this node's commit if that is under way already.
   */
  replicate({ versions, era }: Copy, ownCommit?: Promise<ReplicaWrite>): void {
    this.#copy = { versions, era };
    this.#ownCommit = ownCommit;
    const { replicas, placement } = this.target;
    const { writeGroups } = placement;
    const primaries = writeGroups.length === 1 ? writeGroups[0]! : new Set(writeGroups.flat());
    if (this.#options.asFallback) this.#assignFallbacksAtOnce([...primaries], ownCommit);
    else if (ownCommit !== undefined) this.#awaitOwnReply(ownCommit, { node: replicas.self });
    for (const node of primaries) {
      if (node === replicas.self && ownCommit !== undefined) continue;
      // A primary that seems to be down is asked all the same, because it may be back. Its fallback is asked at once.
      this.#ask({ node });
      if (node === replicas.self || !replicas.isDown(node)) continue;
      if (this.#assignments?.has(node) !== true) this.#assignFallback(node);
    }
  }

  /**
   * Lets this node and enough other fallbacks keep the write at once. It does not wait until each primary is known to
   * be down, because the node that asked has already failed to reach any of them.
   */
  #assignFallbacksAtOnce(
    primaries: readonly NodeId[],
    ownCommit: Promise<ReplicaWrite> | undefined,
  ): void {
    const { self } = this.target.replicas;
    const [first] = primaries;
    if (first === undefined || !this.shape.fallbacks.includes(self)) return;
    this.#assignments = new FallbackAssignments(this.shape.fallbacks, {
      fallback: self,
      primary: first,
    });
    const receiver = { node: self, inPlaceOf: first };
    if (ownCommit === undefined) this.#ask(receiver);
    else this.#awaitOwnReply(ownCommit, receiver);
    for (const primary of primaries.slice(1, this.#options.required)) this.#assignFallback(primary);
  }

  #awaitOwnReply(ownCommit: Promise<ReplicaWrite>, receiver: Receiver): void {
    this.#underWay++;
    this.#awaitReply(ownCommit, receiver);
  }

  #ask(receiver: Receiver): void {
    this.quorum.noteSent();
    this.#underWay++;
    this.#send(receiver);
  }

  /** Sends the copy to one node. A fallback is told to keep it as a hint. */
  #send(receiver: Receiver): void {
    const { replicas, row, bucket, placement, deadlineMs } = this.target;
    const { inPlaceOf } = receiver;
    const copy = this.#copy!;
    const { versions, era } = copy;
    const { epoch } = placement;
    const options: MergeOptions =
      inPlaceOf === undefined
        ? { epoch, deadlineMs, repair: false, era }
        : { epoch, deadlineMs, repair: false, era, hintFor: this.#primariesThatMiss(inPlaceOf) };
    const write = replicas.merge(receiver.node, row, versions, bucket, options);
    this.#awaitReply(write, receiver, copy);
  }

  /**
   * The primaries that the hint of a fallback names: `primary`, and all others that are known to miss the write. So the
   * hint is delivered when the first of them is back.
   */
  #primariesThatMiss(primary: NodeId): NodeIdList {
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
        if (agreed) this.#send(receiver);
        else this.#count(receiver, reply);
      });
    } else if (reason === WRONG_ERA && sent !== undefined) {
      // A collection round was closed after the copy was made. Send the row as it is now.
      void this.#sendRenewed(receiver, reply, sent);
    } else if (reply.type === "durable" && reply.outdone) {
      // In an `lww` bucket, the replica kept its own version, whose stamp is higher. That clock may have been wrong.
      const reason = "it keeps a version that is stamped later";
      this.#listener.onOutdone(this, receiver.node, (counts) =>
        this.#count(receiver, counts ? { type: "durable" } : { type: "lost", reason }),
      );
    } else {
      this.#count(receiver, reply);
    }
  }

  /** Sends the row again, as it is in a later era. The era grows with every attempt, so the attempts end. */
  async #sendRenewed(receiver: Receiver, refused: ReplicaWrite, sent: Copy): Promise<void> {
    // A read of this node's row shows the write only after its commit.
    await this.#ownCommit?.catch(() => {});
    const renewed = await renewCopy(this.target, sent).catch(() => undefined);
    if (renewed === undefined) {
      this.#count(receiver, refused);
    } else {
      this.#copy = renewed;
      this.#send(receiver);
    }
  }

  /** Gives the final reply of one node to the quorum, and tells the write. */
  #count(receiver: Receiver, reply: ReplicaWrite): void {
    const { node, inPlaceOf } = receiver;
    this.#underWay--;
    const role = inPlaceOf === undefined ? "primary" : "fallback";
    this.quorum.add({ node, role, type: this.#isConclusive(node, reply) ? reply.type : "lost" });
    if (reply.type !== "durable") {
      this.#failures = [...this.#failures, `${node}: ${detailOf(reply)}`];
      this.#askFallbackOrNoteMissed(receiver);
    }
    this.#listener.onReply(this);
  }

  /**
   * Whether the reply proves what it says. A peer's failed commit does not prove that the write is nowhere. Say that
   * the peer merged our version, and then minted a write of its own on that row. It sent the whole set, with our
   * version, to other nodes before its commit failed. For this node, `UncommittedWrites` knows whether that happened.
   */
  #isConclusive(node: NodeId, reply: ReplicaWrite): boolean {
    const isFailedCommit = reply.type === "refused" && reasonOf(reply) === "storage";
    return !isFailedCommit || node === this.target.replicas.self;
  }

  /** Handles a copy that failed. While the caller waits, the next fallback is asked; later the primary gets a hint. */
  #askFallbackOrNoteMissed({ node, inPlaceOf }: Receiver): void {
    const primary = inPlaceOf ?? node;
    // If a primary failed, it may have a fallback already. If a fallback failed, its primary may have confirmed since.
    const needsNoFallback =
      inPlaceOf === undefined
        ? this.#assignments?.has(primary)
        : this.quorum.acknowledged.some((other) => other.node === primary);
    if (needsNoFallback) return;
    if (this.#listener.isCallerWaiting && this.#assignFallback(primary)) return;
    this.#missed = [...this.#missed, primary];
  }

  #assignFallback(primary: NodeId): boolean {
    const { replicas } = this.target;
    this.#assignments ??= new FallbackAssignments(this.shape.fallbacks);
    const node = this.#assignments.take(primary, (fallback) => replicas.isDown(fallback));
    if (node !== undefined) this.#ask({ node, inPlaceOf: primary });
    return node !== undefined;
  }
}
