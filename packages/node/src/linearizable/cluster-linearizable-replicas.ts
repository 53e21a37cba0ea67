import type { NodeId } from "@coterie/core";
import type {
  AcceptedRead,
  LinearizableKey,
  LinearizablePlacement,
  LinearizableReplicas,
  NoAnswer,
  ReplicaCallOptions,
} from "@coterie/quorum";
import {
  type LinearizableRead,
  type PaxosReply,
  type PaxosRequest,
  partitionOfRow,
} from "@coterie/shard-engine";
import { homeRingOf } from "@coterie/shard-engine/internal";
import type { LinearizableCall, LinearizableResult } from "@coterie/wire";
import { askPeer } from "../cluster/ask-peer.ts";
import { AS_TRANSFER, TRANSFER_WORK_MS } from "../cluster/transfer-window.ts";
import type { CoreWith } from "../core/core.ts";
import { refusalFromWire } from "../wire/refusal.ts";
import type { LinearizableKeyService } from "./linearizable-key-service.ts";
import { acceptedFromWire, callToWire, replyFromWire } from "./linearizable-messages.ts";

export interface ClusterLinearizableReplicasParts
  extends CoreWith<"cluster" | "ringGossip" | "peers" | "ringRegister"> {
  readonly linearizableKeyService: LinearizableKeyService;
  /** Every call is a transfer, whatever its deadline. For work that no client waits for. */
  readonly asTransfers?: boolean;
}

/** In effect, reads that are transfers ask further replicas only after a failure. */
const HEDGE_OF_TRANSFERS_MS = 60_000;

/** The replicas of linearizable keys, as a coordinator on this node reaches them. */
export class ClusterLinearizableReplicas implements LinearizableReplicas {
  readonly #parts: ClusterLinearizableReplicasParts;
  #isRequestingEpoch = false;

  constructor(parts: ClusterLinearizableReplicasParts) {
    this.#parts = parts;
  }

  get self(): NodeId {
    return this.#parts.self;
  }

  /** No client waits for a transfer, and to go around its replica would send a large state twice. */
  get lateness(): LinearizableReplicas["lateness"] {
    return this.#parts.asTransfers ? undefined : this.#parts.peers.lateness;
  }

  placement({ row, n }: LinearizableKey): LinearizablePlacement {
    const ring = homeRingOf(this.#parts.cluster.ring, row);
    const { epoch, partitions } = ring.record;
    const partition = partitionOfRow(row, partitions);
    return {
      epoch,
      readGroups: ring.readGroups(partition, n),
      writeGroups: ring.writeGroups(partition, n),
    };
  }

  vote(
    to: NodeId,
    key: LinearizableKey,
    request: PaxosRequest,
    options: ReplicaCallOptions,
  ): Promise<PaxosReply | NoAnswer> {
    const { self, linearizableKeyService } = this.#parts;
    if (to === self) {
      return this.#inTime(linearizableKeyService.vote(key, request, options.epoch), options);
    }
    const call = callToWire(options.epoch, key.row, request);
    return this.#call(to, call, options, (result) => replyFromWire(result, request.type));
  }

  readAccepted(
    from: NodeId,
    key: LinearizableKey,
    want: "state" | "ballot",
    options: ReplicaCallOptions,
  ): AcceptedRead | Promise<AcceptedRead> {
    const { self, linearizableKeyService } = this.#parts;
    if (from === self) {
      const reading = linearizableKeyService.read(key, want, options.epoch);
      return reading instanceof Promise
        ? this.#inTime(this.#parts.peers.lateness.followOwn(reading), options).then(acceptedOf)
        : acceptedOf(reading);
    }
    const call = callToWire(options.epoch, key.row, { type: want });
    return this.#call(from, call, options, (result) => {
      return { type: "accepted", accepted: acceptedFromWire(result) };
    });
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

  requestEpoch(): void {
    if (this.#isRequestingEpoch) return;
    this.#isRequestingEpoch = true;
    const { cluster, ringRegister } = this.#parts;
    const { epoch } = cluster.ring.record;
    void ringRegister
      .replaceRecord((record) =>
        record.epoch > epoch
          ? { type: "refused", reason: "there is a later epoch already" }
          : { type: "accepted", record: { ...record, epoch: epoch + 1 } },
      )
      .finally(() => {
        this.#isRequestingEpoch = false;
      });
  }

  /**
   * Waits for this node's own shard, but not longer than for another node. If its disk hangs, the other replicas may
   * still be a majority.
   */
  #inTime<T>(answer: Promise<T>, { deadlineMs }: ReplicaCallOptions): Promise<T | NoAnswer> {
    const { clock, timers, asTransfers } = this.#parts;
    return new Promise((resolve, reject) => {
      const leftMs = asTransfers ? TRANSFER_WORK_MS : deadlineMs - clock.monotonicMs();
      const timer = timers.after(Math.max(0, leftMs), () =>
        resolve({ type: "lost", reason: "it is recovering, or its disk has not answered in time" }),
      );
      void answer.then(resolve, reject).finally(() => timer.cancel());
    });
  }

  async #call<T>(
    to: NodeId,
    value: LinearizableCall,
    { deadlineMs }: ReplicaCallOptions,
    read: (result: LinearizableResult) => T,
  ): Promise<T | NoAnswer> {
    const { clock, asTransfers } = this.#parts;
    const leftMs = asTransfers ? AS_TRANSFER : deadlineMs - clock.monotonicMs();
    if (leftMs <= 0) return { type: "notSent", reason: "the deadline passed" };
    const asked = await askPeer(this.#parts.peers, to, "linearizableKey", value, leftMs, {
      isDeadline: true,
    });
    if (asked.type === "answer") return refusalFromWire(asked.value) ?? read(asked.value);
    return { type: asked.type === "notSent" ? "notSent" : "lost", reason: asked.reason };
  }
}

function acceptedOf(read: LinearizableRead | NoAnswer): AcceptedRead {
  return read.type === "key" ? { type: "accepted", accepted: read.accepted } : read;
}
