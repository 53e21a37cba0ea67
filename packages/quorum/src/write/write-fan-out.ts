import { listNodeIds, type NodeId, type NodeIdList, type RowKey } from "@coterie/core";
import type { Era } from "@coterie/versions";
import type { Bucket } from "../bucket.ts";
import { groupsOf, type QuorumShape } from "../quorum-tally.ts";
import { detailOf } from "../replica-failure.ts";
import type {
  MergeOptions,
  Placement,
  RegionPlacement,
  Replicas,
  ReplicaWrite,
} from "../replicas.ts";
import { forStrictQuorum } from "../strict-reply.ts";
import { FallbackAssignments } from "./fallback-assignments.ts";
import { WriteQuorum } from "./write-quorum.ts";

const NO_NODES: readonly NodeId[] = [];
const NONE: readonly never[] = [];

/** A version set, and the era under which it was minted or read. */
export interface Copy {
  readonly versions: Uint8Array;
  readonly era?: Era | undefined;
}

/** A row with its placement under one ring, as its coordinator needs it. */
export interface RowTarget {
  readonly replicas: Replicas;
  readonly rowKey: RowKey;
  readonly bucket: Bucket;
  readonly placement: Placement;
  /** Monotonic milliseconds. */
  readonly deadlineMs: number;
}

export interface ReplyListener {
  /** A copy was confirmed, refused or lost. It stays pending until it is passed to `settle`. */
  onReply(receiver: Receiver, reply: ReplicaWrite): void;
}

/** The quorum that a fan-out must reach. */
export interface WriteFanOutOptions {
  readonly required: number;
  readonly strict: boolean;
  /** This node coordinates the write as a fallback, because no primary could be reached. */
  readonly asFallback: boolean;
  /** An earlier fan-out may have left the write somewhere. */
  readonly mayBeStored: boolean;
  /** See `MergeOptions`. */
  readonly repair?: boolean;
  readonly fromRelay?: boolean;
  readonly isSpare?: () => boolean;
}

/** Who gets a copy: a primary, a fallback, or the relay of another region. */
export interface Receiver {
  readonly fanOut: WriteFanOut;
  readonly node: NodeId;
  /** The primary whose place the fallback takes. */
  readonly inPlaceOf: NodeId | undefined;
  /** What it was sent last. Undefined for this node's own commit. */
  sent: Copy | undefined;
  readonly relay: RelayAttempt | undefined;
}

interface RelayAttempt {
  readonly region: RegionPlacement;
  /** Another relay has failed before this one. */
  readonly isSecond: boolean;
  /** How often this relay was sent the copy. */
  sends: number;
}

/** The nodes that get their copies straight from the coordinator: those of its region. */
export function nearPartOf(placement: Placement): Pick<Placement, "writeGroups" | "fallbacks"> {
  return placement.regions?.[0] ?? placement;
}

/**
 * Sends the copies of one write to its primaries, and to fallbacks in place of those that fail. It reports each reply.
 * Each other region gets one copy, which a `Relay` spreads there.
 *
 * A fan-out belongs to one ring. When the ring changes, a new fan-out asks every node again, and the old answers do not
 * count. The reason is that a node may have confirmed the write, lost its disk, and recovered without the write. Such a
 * recovery ends only in a later epoch (docs/decisions/0025).
 */
export class WriteFanOut {
  readonly quorum: WriteQuorum;
  readonly shape: QuorumShape;
  readonly target: RowTarget;
  readonly #listener: ReplyListener;
  readonly #options: WriteFanOutOptions;
  /** Undefined until the first fallback is asked. */
  #fallbackAssignments: FallbackAssignments | undefined;
  #failures: readonly string[] = [];
  #copy: Copy | undefined;
  /** This node, while the commit of its mint runs. If the ring has changed since, it gets a copy instead. */
  #own: Receiver | undefined;
  #afterOwnCommit: readonly (() => void)[] = NONE;
  /** Primaries that have missed the write, and for which no fallback keeps it. Another region is one entry. */
  #missedPrimaries = NO_NODES;
  /** Number of copies that are in flight or wait for an agreement on the ring, and that the quorum needs. */
  #pendingCopies = 0;

  constructor(listener: ReplyListener, target: RowTarget, options: WriteFanOutOptions) {
    const { placement } = target;
    const { required, strict, mayBeStored } = options;
    this.#listener = listener;
    this.target = target;
    this.#options = options;
    this.shape = {
      groups: groupsOf(placement.writeGroups, required, placement.regions),
      strict,
      fallbacks: strict ? NO_NODES : placement.fallbacks,
    };
    this.quorum = new WriteQuorum(this.shape, mayBeStored);
  }

  get placement(): Placement {
    return this.target.placement;
  }

  /** The fallbacks that this node may ask itself. */
  get nearFallbacks(): readonly NodeId[] {
    const { fallbacks } = this.shape;
    return fallbacks.length === 0 ? fallbacks : nearPartOf(this.placement).fallbacks;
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

  /** Stores a hint on this node for each of `#missedPrimaries`. */
  keepHintsForMissed(): void {
    const { replicas, rowKey } = this.target;
    for (const node of this.#missedPrimaries) {
      void replicas.onMissed(node, rowKey, this.#copy!.versions, this.#copy!.era);
    }
    this.#missedPrimaries = NO_NODES;
  }

  /**
   * Sends the version set to all primaries in parallel. `isMinted`: this node is already writing the set, and
   * `onOwnCommit` brings its reply.
   */
  replicate(copy: Copy, isMinted = false): void {
    this.#copy = copy;
    const { replicas, placement } = this.target;
    const { writeGroups } = nearPartOf(placement);
    const primaries = writeGroups.length === 1 ? writeGroups[0]! : new Set(writeGroups.flat());
    if (this.#options.asFallback) this.#replicateAsFallback([...primaries], isMinted);
    else if (isMinted) this.#beginCopy(replicas.self, undefined, true);
    for (const node of primaries) {
      if (node === replicas.self && isMinted) continue;
      // A primary that seems to be down gets its copy anyway, because it may be back. A fallback is asked in parallel.
      this.#beginCopy(node);
      if (node === replicas.self || !replicas.isDown(node)) continue;
      if (this.#fallbackAssignments?.has(node) !== true) this.#assignFallback(node);
    }
    if (placement.regions === undefined) return;
    for (const region of placement.regions.slice(1)) {
      this.#beginRelay(this.#chooseRelay(region) ?? region.primaries[0]!, region, false);
    }
  }

  /** The first primary that is up and prompt. A fallback will do if the write needs the region and is sloppy. */
  #chooseRelay(region: RegionPlacement, failed?: NodeId): NodeId | undefined {
    const isFit = (node: NodeId): boolean => node !== failed && !this.target.replicas.isDown(node);
    const fallbacks = region.mustConfirm && !this.shape.strict ? region.fallbacks : NO_NODES;
    const { lateness } = this.target.replicas;
    const prompt = region.primaries.find((node) => isFit(node) && !lateness?.isAvoided(node));
    return prompt ?? region.primaries.find(isFit) ?? fallbacks.find(isFit);
  }

  #beginRelay(node: NodeId, region: RegionPlacement, isSecond: boolean): void {
    if (region.mustConfirm) this.#pendingCopies++;
    this.quorum.noteSent();
    const relay = { region, isSecond, sends: 0 };
    this.send({ fanOut: this, node, inPlaceOf: undefined, sent: undefined, relay });
  }

  /** Counts the nodes that a relay names. If it has failed, one more is tried. After that, this node keeps a hint. */
  #settleRelay(node: NodeId, attempt: RelayAttempt, reply: ReplicaWrite): void {
    const { region, isSecond, sends } = attempt;
    // A relay's refusal proves nothing: it may be that of one replica, while another has stored the copy.
    if (reply.type === "notSent" && sends === 1) this.quorum.noteNotSent();
    const confirmed = (reply.type === "durable" && reply.relayed?.confirmed) || NO_NODES;
    const why = reply.type === "durable" ? reply.relayed?.whyTooFew : detailOf(reply);
    if (region.mustConfirm) {
      this.#pendingCopies--;
      for (const holder of confirmed) {
        const role = region.primaries.includes(holder) ? "primary" : "fallback";
        this.quorum.add({ node: holder, role, type: "durable" });
      }
      if (why !== undefined) this.#failures = [...this.#failures, `relay ${node}: ${why}`];
    }
    // Once the copy is in the region, the relay keeps the hints.
    const hasArrived = confirmed.length > 0;
    if (hasArrived && (why === undefined || !region.mustConfirm)) return;
    const next = isSecond ? undefined : this.#chooseRelay(region, node);
    if (next !== undefined) this.#beginRelay(next, region, true);
    else if (!hasArrived)
      this.#missedPrimaries = [...this.#missedPrimaries, listNodeIds(region.primaries)];
  }

  /**
   * Only for a coordinator that is a fallback. It takes the place of the first primary, and asks W − 1 other fallbacks
   * at once. It need not wait for the primaries to fail, because the node that forwarded the request has tried them
   * all.
   */
  #replicateAsFallback(primaries: readonly NodeId[], isMinted: boolean): void {
    const { self } = this.target.replicas;
    const [first] = primaries;
    if (first === undefined || !this.nearFallbacks.includes(self)) return;
    this.#fallbackAssignments = new FallbackAssignments(this.nearFallbacks, {
      fallback: self,
      primary: first,
    });
    this.#beginCopy(self, first, isMinted);
    for (const primary of primaries.slice(1, this.#options.required)) this.#assignFallback(primary);
  }

  #beginCopy(node: NodeId, inPlaceOf?: NodeId, isMinted = false): void {
    const receiver: Receiver = { fanOut: this, node, inPlaceOf, sent: undefined, relay: undefined };
    this.#pendingCopies++;
    if (isMinted) this.#own = receiver;
    else {
      this.quorum.noteSent();
      this.send(receiver);
    }
  }

  onOwnCommit(reply: ReplicaWrite): void {
    const own = this.#own;
    this.#own = undefined;
    if (own !== undefined) this.#report(own, reply);
    for (const resume of this.#afterOwnCommit) resume();
  }

  async untilOwnCommit(): Promise<void> {
    if (this.#own === undefined) return;
    await new Promise<void>((resume) => {
      this.#afterOwnCommit = [...this.#afterOwnCommit, resume];
    });
  }

  /** Sends a pending copy, perhaps again. A fallback is told to keep it as a hint. */
  send(receiver: Receiver, copy: Copy = this.#copy!): void {
    const { replicas, rowKey, bucket, placement, deadlineMs } = this.target;
    const { inPlaceOf } = receiver;
    this.#copy = copy;
    receiver.sent = copy;
    const { versions, era } = copy;
    const { epoch } = placement;
    const { required, strict, repair = false, fromRelay } = this.#options;
    const relay = receiver.relay && { required, strict };
    if (receiver.relay !== undefined) receiver.relay.sends++;
    // Another region gets only this copy, however long it waits.
    const isSpare = relay ? undefined : this.#options.isSpare;
    const options: MergeOptions =
      inPlaceOf === undefined
        ? { epoch, deadlineMs, repair, era, relay, fromRelay, isSpare }
        : { epoch, deadlineMs, repair, era, hintFor: this.#hintRecipients(inPlaceOf) };
    const onReply = (reply: ReplicaWrite): void => this.#report(receiver, reply);
    replicas.mergeFor(receiver.node, rowKey, versions, bucket, options, onReply);
  }

  /**
   * The primaries that a hint is meant for: `primary`, and all others that are down. The fallback delivers the hint as
   * soon as one of them is back.
   */
  #hintRecipients(primary: NodeId): NodeIdList {
    const { replicas, placement } = this.target;
    const isMissing = (node: NodeId): boolean =>
      node !== replicas.self && (node === primary || replicas.isDown(node));
    return listNodeIds(nearPartOf(placement).writeGroups.flat().filter(isMissing));
  }

  #report(receiver: Receiver, reply: ReplicaWrite): void {
    this.#listener.onReply(receiver, this.shape.strict ? forStrictQuorum(reply) : reply);
  }

  /** Passes the final reply of one node to the quorum. Fallbacks are asked only while the caller waits. */
  settle(receiver: Receiver, reply: ReplicaWrite, isCallerWaiting: boolean): void {
    const { node, inPlaceOf, relay } = receiver;
    if (relay !== undefined) {
      this.#settleRelay(node, relay, reply);
      return;
    }
    this.#pendingCopies--;
    const role = inPlaceOf === undefined ? "primary" : "fallback";
    this.quorum.add({ node, role, type: this.#isReplyReliable(node, reply) ? reply.type : "lost" });
    if (reply.type !== "durable") {
      this.#failures = [...this.#failures, `${node}: ${detailOf(reply)}`];
      this.#askFallbackOrNoteMissed(receiver, isCallerWaiting);
    }
  }

  /**
   * A refusal normally proves that a node has not stored the write. The failed commit of a peer proves less:
   * 1. The peer merges our version into its row.
   * 2. In the same batch it mints a write of its own, and sends the whole row, with our version, to other nodes.
   * 3. Its commit fails. It refuses our copy, but our version now exists at those other nodes.
   *
   * Such a reply counts as `lost`. For this node's own commit, `UncommittedWrites` knows whether step 2 has happened.
   */
  #isReplyReliable(node: NodeId, reply: ReplicaWrite): boolean {
    const isFailedCommit = reply.type === "refused" && reply.reason === "storage";
    return !isFailedCommit || node === this.target.replicas.self;
  }

  /**
   * Handles a failed copy. While the caller waits, the next fallback is asked. Otherwise, or if no fallback is left,
   * the primary is added to `#missedPrimaries`.
   */
  #askFallbackOrNoteMissed({ node, inPlaceOf }: Receiver, isCallerWaiting: boolean): void {
    const primary = inPlaceOf ?? node;
    // If a primary failed, it may have a fallback already. If a fallback failed, its primary may have confirmed since.
    const needsNoFallback =
      inPlaceOf === undefined
        ? this.#fallbackAssignments?.has(primary)
        : this.quorum.acknowledged.some((other) => other.node === primary);
    if (needsNoFallback) return;
    if (isCallerWaiting && this.#assignFallback(primary)) return;
    this.#missedPrimaries = [...this.#missedPrimaries, primary];
  }

  #assignFallback(primary: NodeId): boolean {
    const { replicas } = this.target;
    this.#fallbackAssignments ??= new FallbackAssignments(this.nearFallbacks);
    const isDown = (id: NodeId): boolean => replicas.isDown(id);
    const isDownOrLate = (id: NodeId): boolean => isDown(id) || !!replicas.lateness?.isLate(id);
    const node =
      this.#fallbackAssignments.take(primary, isDownOrLate) ??
      this.#fallbackAssignments.take(primary, isDown);
    if (node !== undefined) this.#beginCopy(node, primary);
    return node !== undefined;
  }
}
