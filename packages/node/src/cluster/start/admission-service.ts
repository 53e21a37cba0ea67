import { create } from "@bufbuild/protobuf";
import { bytesEqual, type NodeId } from "@coterie/core";
import { Error_Code, type JoinRequest, type JoinResponse, JoinResponseSchema } from "@coterie/wire";
import { encodeRingRegisterState } from "../../local/storage/ring-register-state.ts";
import { bucketToWire } from "../../local/wire/bucket.ts";
import { type Failure, failure } from "../../local/wire/failure.ts";
import type { CoreWith } from "../core/core.ts";
import { askPeer } from "../peers/ask-peer.ts";
import type { FoundingGrants } from "./founding-grants.ts";

/** How long a member waits for the bootstrap node's answer about a first owner. */
const BOOTSTRAP_NODE_TIMEOUT_MS = 2_000;
/** How long a member that has just started may need to find a distant bootstrap node, and to connect to it. */
const MEETING_MS = 10_000;

export interface AdmissionServiceParts
  extends CoreWith<
    "cluster" | "readiness" | "installedRing" | "buckets" | "users" | "peers" | "ringRegisterClient"
  > {
  readonly grants: FoundingGrants;
}

/** A member's side of a join. Tells a newcomer about the cluster, and whether it may start without data. */
export class AdmissionService {
  readonly #parts: AdmissionServiceParts;
  /** The cluster's bootstrap node. Undefined while this node does not serve. */
  #bootstrapNode: NodeId | undefined;
  #startedMs = 0;

  constructor(parts: AdmissionServiceParts) {
    this.#parts = parts;
  }

  /** Lets newcomers in from now on. */
  start(bootstrapNode: NodeId): void {
    this.#bootstrapNode = bootstrapNode;
    this.#startedMs = this.#parts.clock.monotonicMs();
  }

  async answer(newcomer: JoinRequest): Promise<JoinResponse | Failure> {
    const { cluster, readiness, installedRing, buckets, users } = this.#parts;
    if (this.#bootstrapNode === undefined) {
      return failure(Error_Code.NOT_READY, `node ${cluster.self} belongs to no cluster yet`);
    }
    if (readiness.ringRefusal) return readiness.ringRefusal;
    const state = installedRing.state!;
    const { record } = state.value;
    const founding = await this.#foundingOf(newcomer, this.#bootstrapNode);
    if (founding === undefined)
      return failure(
        Error_Code.NOT_READY,
        `node ${cluster.self} has not reached ${this.#bootstrapNode} yet`,
      );
    const isPaged = newcomer.fetchesBuckets === true && !buckets.isSmall;
    return create(JoinResponseSchema, {
      clusterId: cluster.clusterId,
      epoch: record.epoch,
      partitions: record.partitions,
      ringState: encodeRingRegisterState(state),
      ...(isPaged
        ? { hasMoreBuckets: true }
        : { buckets: buckets.entries(buckets.names()).map(bucketToWire) }),
      users: users.list(),
      members: cluster.addresses(),
      founding,
      bootstrapNode: this.#bootstrapNode,
    });
  }

  /**
   * Only the bootstrap node knows who has started before. If it cannot be asked, the newcomer counts as one that has
   * lost its data. Recovering is safe. An empty replica that counts for reads is not. Undefined: it is too early to
   * tell.
   */
  async #foundingOf(newcomer: JoinRequest, bootstrapNode: NodeId): Promise<boolean | undefined> {
    const { clock, cluster, peers, grants, ringRegisterClient } = this.#parts;
    const { record } = cluster.ring;
    // Owners of later rings were not there at the founding. One that comes without data has lost it.
    const isFirstOwner =
      record.epoch === 1 && record.owners.some(({ id }) => id === newcomer.nodeId);
    if (!isFirstOwner) return false;
    if (bootstrapNode === cluster.self) {
      // A bootstrap node that was cut off may have missed that this owner started without a grant, and has lost its
      // data.
      const newest = await ringRegisterClient.read(BOOTSTRAP_NODE_TIMEOUT_MS / 2);
      if (newest.type !== "ok" || newest.value.record.epoch !== 1) return false;
      const hasStarted = newest.value.acceptors.has(newcomer.nodeId);
      return grants.grant(bootstrapNode, newcomer.nodeId, newcomer.identity, hasStarted);
    }
    if (!peers.isUp(bootstrapNode) && clock.monotonicMs() < this.#startedMs + MEETING_MS)
      return undefined;
    const timeoutMs = BOOTSTRAP_NODE_TIMEOUT_MS + ringRegisterClient.travelMs;
    const asked = await askPeer(peers, bootstrapNode, "join", newcomer, timeoutMs);
    if (asked.type !== "answer") return false;
    const { founding, clusterId } = asked.value;
    return founding && bytesEqual(clusterId, cluster.clusterId);
  }
}
