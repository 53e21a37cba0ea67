import type { NodeId } from "@coterie/core";
import { create, Refusal, ScanRowsSchema } from "@coterie/wire";
import type { NodeStore } from "../../local/storage/node-store.ts";
import { askPeer } from "../peers/ask-peer.ts";
import type { Peers } from "../peers/peers.ts";
import type { RingGossip } from "../ring/installed/ring-gossip.ts";

export interface EmptyPartitionsParts {
  readonly self: NodeId;
  readonly store: Pick<NodeStore, "emptyPartitions">;
  readonly peers: Pick<Peers, "call">;
  readonly ringGossip: Pick<RingGossip, "agreeWith">;
}

/** How long another node may take. */
const ASK_TIMEOUT_MS = 3_000;

/** Asks nodes about many partitions at once, so that empty ones need not be read one by one. */
export class EmptyPartitions {
  readonly #parts: EmptyPartitionsParts;

  constructor(parts: EmptyPartitionsParts) {
    this.#parts = parts;
  }

  /**
   * Finds the partitions of which the node has nothing and lacks nothing: see `NodeStore.emptyPartitions`.
   * Undefined if the node does not answer.
   */
  async at(
    node: NodeId,
    epoch: number,
    partitions: readonly number[],
  ): Promise<ReadonlySet<number> | undefined> {
    const { self, store, peers, ringGossip } = this.#parts;
    if (node === self) return new Set(await store.emptyPartitions(epoch, partitions));
    const [partition = 0] = partitions;
    const asked = { epoch, partition, limit: 1, perhapsEmpty: [...partitions] };
    const request = create(ScanRowsSchema, asked);
    for (let isAgreed = false; ; isAgreed = true) {
      const result = await askPeer(peers, node, "scan", request, ASK_TIMEOUT_MS);
      if (result.type !== "answer") return result.type === "error" ? new Set() : undefined;
      const { refusal, empty } = result.value;
      if (refusal !== Refusal.EPOCH || isAgreed) return new Set(empty);
      // Mostly, the other node is about to hear of the step of the ring that this one has just heard of.
      await ringGossip.agreeWith(node);
    }
  }
}
