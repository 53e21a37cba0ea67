import type { NodeId } from "@coterie/core";
import type { CallResult } from "@coterie/peer-session";
import type {
  AcceptedRead,
  LinearizableKey,
  LinearizablePlacement,
  LinearizableReplicas,
  LinearizableState,
  NoAnswer,
  ReplicaCallOptions,
} from "@coterie/quorum";
import { type Listener, nodesOf, RequestTimers } from "@coterie/quorum/internal";
import { stepToEpoch } from "@coterie/rebalance";
import {
  homeRingOf,
  type LinearizableRead,
  type PaxosReply,
  type PaxosRequest,
  partitionOfRow,
  promisedRead,
} from "@coterie/shard-engine";
import type { LinearizableCall, LinearizableResult, PeerReply } from "@coterie/wire";
import type { CoreWith } from "../cluster/core/core.ts";
import { askedOf } from "../cluster/peers/ask-peer.ts";
import { AS_TRANSFER, TRANSFER_WORK_MS } from "../cluster/peers/transfer-window.ts";
import { refusalFromWire } from "../local/wire/refusal.ts";
import type { LinearizableKeyService } from "./linearizable-key-service.ts";
import { acceptedFromWire, callToWire, replyFromWire } from "./linearizable-messages.ts";
import type { SettledDeletes } from "./settled-deletes.ts";

export interface ClusterLinearizableReplicasParts
  extends CoreWith<"cluster" | "ringGossip" | "peers" | "ringRegister" | "installedRing"> {
  readonly linearizableKeyService: LinearizableKeyService;
  readonly settledDeletes: SettledDeletes;
  /** Every call is a transfer, whatever its deadline. For work that no client waits for. */
  readonly asTransfers?: boolean;
}

/** In effect, reads that are transfers ask further replicas only after a failure. */
const HEDGE_OF_TRANSFERS_MS = 60_000;
const SLOW_DISK: NoAnswer = {
  type: "lost",
  reason: "it is recovering, or its disk has not answered in time",
};

/** The replicas of linearizable keys, as a coordinator on this node reaches them. */
export class ClusterLinearizableReplicas implements LinearizableReplicas {
  readonly #parts: ClusterLinearizableReplicasParts;
  readonly #ownAnswers: RequestTimers;
  #isRequestingEpoch = false;

  constructor(parts: ClusterLinearizableReplicasParts) {
    this.#parts = parts;
    this.#ownAnswers = new RequestTimers(parts);
  }

  get self(): NodeId {
    return this.#parts.self;
  }

  /** No client waits for a transfer, and to go around its replica would send a large state twice. */
  get lateness(): LinearizableReplicas["lateness"] {
    return this.#parts.asTransfers ? undefined : this.#parts.peers.lateness;
  }

  onDeleted(key: LinearizableKey, { version, intent }: LinearizableState): void {
    if (intent !== undefined) return;
    this.#parts.settledDeletes.add(nodesOf(this.placement(key).writeGroups), key.rowKey, version);
  }

  placement({ rowKey, n }: LinearizableKey): LinearizablePlacement {
    const ring = homeRingOf(this.#parts.cluster.ring, rowKey);
    const { epoch, partitions } = ring.record;
    const partition = partitionOfRow(rowKey, partitions);
    return {
      epoch,
      readGroups: ring.readGroups(partition, n),
      writeGroups: ring.writeGroups(partition, n),
    };
  }

  voteFor(
    to: NodeId,
    key: LinearizableKey,
    request: PaxosRequest,
    options: ReplicaCallOptions,
    onVote: Listener<PaxosReply | NoAnswer>,
  ): void {
    const { self, linearizableKeyService } = this.#parts;
    if (to === self)
      linearizableKeyService.vote(key, request, options.epoch, this.#inTime(onVote, options));
    else {
      const call = callToWire(options.epoch, key.rowKey, request);
      const voteIn = (result: LinearizableResult): PaxosReply =>
        replyFromWire(result, request.type);
      this.#call(to, call, options, voteIn, onVote);
    }
  }

  readAcceptedFor(
    from: NodeId,
    key: LinearizableKey,
    want: "state" | "ballot",
    options: ReplicaCallOptions,
    onRead: Listener<AcceptedRead>,
  ): AcceptedRead | undefined {
    const { self, linearizableKeyService } = this.#parts;
    if (from !== self) {
      this.#call(
        from,
        callToWire(options.epoch, key.rowKey, { type: want }),
        options,
        toldIn,
        onRead,
      );
      return undefined;
    }
    const known = linearizableKeyService.read(key, want, options.epoch, (read) =>
      onLater(acceptedOf(read)),
    );
    if (known !== undefined) return acceptedOf(known);
    const onLater = this.#inTime(onRead, options);
    return undefined;
  }

  /** Like `voteFor`, for background work. */
  vote(
    to: NodeId,
    key: LinearizableKey,
    request: PaxosRequest,
    options: ReplicaCallOptions,
  ): Promise<PaxosReply | NoAnswer> {
    return new Promise((resolve) => this.voteFor(to, key, request, options, resolve));
  }

  /** Like `readAcceptedFor`, for background work. */
  readAccepted(
    from: NodeId,
    key: LinearizableKey,
    want: "state" | "ballot",
    options: ReplicaCallOptions,
  ): AcceptedRead | Promise<AcceptedRead> {
    return promisedRead((listener) =>
      this.readAcceptedFor(from, key, want, options, (read) => listener.onRead(read)),
    );
  }

  /** Cancels the timer. */
  stop(): void {
    this.#ownAnswers.stop();
  }

  rank(nodes: readonly NodeId[]): readonly NodeId[] {
    return this.#parts.peers.rank(nodes);
  }

  roundTripMs(node: NodeId): number {
    const { peers } = this.#parts;
    return peers.isUp(node) ? peers.roundTripMs(node) : 0;
  }

  /** A read that asks further replicas, because a large state is slow to come, ends in a round that sends it again. */
  expectedLatencyMs(node: NodeId): number {
    return this.#parts.asTransfers
      ? HEDGE_OF_TRANSFERS_MS
      : this.#parts.peers.expectedLatencyMs(node);
  }

  /**
   * Only failed calls count, and not SWIM as in `ClusterReplicas`. There are no fallbacks here, so a node that SWIM
   * takes for dead by mistake may be needed for the majority.
   */
  isDown(node: NodeId): boolean {
    return node !== this.self && this.#parts.peers.refuses(node);
  }

  agreeOnEpoch(node: NodeId): Promise<void> {
    return this.#parts.ringGossip.agreeWith(node);
  }

  requestEpoch(isUrgent = false): void {
    const { cluster, ringRegister, installedRing } = this.#parts;
    if (this.#isRequestingEpoch || !(isUrgent || installedRing.isEpochOld)) return;
    this.#isRequestingEpoch = true;
    const { epoch } = cluster.ring.record;
    void ringRegister
      .replaceRecord((record) => stepToEpoch(record, epoch + 1))
      .finally(() => {
        this.#isRequestingEpoch = false;
      });
  }

  /**
   * Waits for this node's own shard, but not longer than for another node. If its disk hangs, the other replicas may
   * still be a majority.
   */
  #inTime<T>(
    listener: Listener<T | NoAnswer>,
    options: ReplicaCallOptions,
  ): Listener<T | NoAnswer> {
    const { clock, asTransfers } = this.#parts;
    const monotonicMs = clock.monotonicMs();
    let isOver = false;
    const end = (answer: T | NoAnswer): void => {
      if (isOver) return;
      isOver = true;
      this.#ownAnswers.end(wait);
      listener(answer);
    };
    const deadlineMs = asTransfers ? monotonicMs + TRANSFER_WORK_MS : options.deadlineMs;
    const wait = {
      deadlineMs,
      dueMs: 0,
      mayHedge: false,
      index: 0,
      onDeadline: () => end(SLOW_DISK),
    };
    this.#ownAnswers.begin(wait, monotonicMs);
    return end;
  }

  #call<T>(
    to: NodeId,
    value: LinearizableCall,
    { deadlineMs, isSpare }: ReplicaCallOptions,
    read: (result: LinearizableResult) => T,
    listener: Listener<NoInfer<T> | NoAnswer>,
  ): void {
    const { clock, peers, asTransfers } = this.#parts;
    const beganMs = clock.monotonicMs();
    const leftMs = asTransfers ? AS_TRANSFER : deadlineMs - beganMs;
    const onResult = (result: CallResult<PeerReply>): void => {
      const asked = askedOf("linearizableKey", result);
      if (asked.type === "answer") listener(refusalFromWire(asked.value) ?? read(asked.value));
      else listener({ type: asked.type === "notSent" ? "notSent" : "lost", reason: asked.reason });
    };
    peers.send(to, { case: "linearizableKey", value }, leftMs, beganMs, onResult, { isSpare });
  }
}

function toldIn(result: LinearizableResult): AcceptedRead {
  return { type: "accepted", accepted: acceptedFromWire(result), isDormant: result.dormant };
}

function acceptedOf(read: LinearizableRead): AcceptedRead {
  if (read.type !== "key") return read;
  return { type: "accepted", accepted: read.accepted, isDormant: read.isDormant };
}
