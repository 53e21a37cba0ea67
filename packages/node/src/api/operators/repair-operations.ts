import { create } from "@bufbuild/protobuf";
import type { RepairRequest } from "@coterie/anti-entropy";
import type { NodeId } from "@coterie/core";
import { nodesInWords } from "@coterie/core";
import { oldAndNewOwners } from "@coterie/hash-ring/internal";
import {
  Error_Code,
  type GetRepairResponse,
  GetRepairResponseSchema,
  type RepairCall,
  RepairCallSchema,
  type RepairResponse,
  RepairResponseSchema,
  type RepairState,
  RepairStateSchema,
  type RepairRequest as WireRepairRequest,
} from "@coterie/wire";
import type { Core } from "../../cluster/core/core.ts";
import { askPeer } from "../../cluster/peers/ask-peer.ts";
import { type Failure, failure } from "../../local/wire/failure.ts";
import type { ReplicaComparison } from "../../upkeep/repair/replica-comparison.ts";
import type { ReplicaRecovery } from "../../upkeep/repair/replica-recovery.ts";

export interface RepairOperationsParts
  extends Pick<Core, "self" | "cluster" | "readiness" | "buckets" | "peers"> {
  readonly replicaComparison: Pick<ReplicaComparison, "begin" | "asked">;
  readonly recovery: Pick<ReplicaRecovery, "acceptLoss">;
}

/** How long each of the other nodes may take to answer. */
const ASK_TIMEOUT_MS = 1_000;

/** Repairs that operators ask for: begun on every owner or on one, and watched from any node. */
export class RepairOperations {
  readonly #parts: RepairOperationsParts;

  constructor(parts: RepairOperationsParts) {
    this.#parts = parts;
  }

  async begin(request: WireRepairRequest): Promise<RepairResponse | Failure> {
    const { bucket, partition, nodeId, acceptLoss, verify } = request;
    const { cluster, readiness, buckets } = this.#parts;
    if (readiness.refusal) return readiness.refusal;
    const { partitions, linearizable = [] } = cluster.ring.record;
    if (partition !== undefined && partition >= partitions) {
      return failure(Error_Code.INVALID, `there is no partition ${partition}; Q is ${partitions}`);
    }
    const owners = this.#owners();
    if (nodeId !== "" && !owners.includes(nodeId)) {
      return failure(
        Error_Code.INVALID,
        `${nodeId} stores no data; the nodes that do are ${nodesInWords(owners)}`,
      );
    }
    if (acceptLoss && bucket !== "") {
      const why = "--accept-loss applies to all buckets of a partition: leave out the bucket";
      return failure(Error_Code.INVALID, why);
    }
    const named = linearizable.find(({ name }) => name === bucket) ?? buckets.get(bucket);
    const n = bucket === "" ? 0 : named?.n;
    if (n === undefined) {
      return failure(Error_Code.BUCKET_UNKNOWN, `there is no bucket "${bucket}"`);
    }
    const call = create(RepairCallSchema, { begin: true, n, all: nodeId !== "", acceptLoss });
    if (partition !== undefined) call.partition = partition;
    if (verify) call.verify = true;
    const nodes = await Promise.all(
      (nodeId === "" ? owners : [nodeId]).map((id) => this.#tell(id, call)),
    );
    return create(RepairResponseSchema, { nodes });
  }

  async progress(): Promise<GetRepairResponse | Failure> {
    const { readiness } = this.#parts;
    if (readiness.refusal) return readiness.refusal;
    const call = create(RepairCallSchema);
    const nodes = await Promise.all(this.#owners().map((id) => this.#tell(id, call)));
    return create(GetRepairResponseSchema, { nodes });
  }

  /** Answers another node's `begin` or `progress`. */
  answer({ begin, partition, n, all, acceptLoss, verify }: RepairCall): RepairState {
    const { replicaComparison, recovery } = this.#parts;
    if (!begin) return replicaComparison.asked;
    const request: RepairRequest = {
      all,
      ...(partition === undefined ? {} : { partition }),
      ...(n === 0 ? {} : { n }),
    };
    const state = replicaComparison.begin(request, verify);
    // An order that is refused changes nothing.
    if (acceptLoss && state.error === undefined) void recovery.acceptLoss(partition);
    return state;
  }

  async #tell(id: NodeId, call: RepairCall): Promise<RepairState> {
    const asked = await askPeer(this.#parts.peers, id, "repair", call, ASK_TIMEOUT_MS);
    if (asked.type === "answer") return asked.value;
    const error = failure(Error_Code.UNAVAILABLE, asked.reason);
    return create(RepairStateSchema, { nodeId: id, error });
  }

  #owners(): NodeId[] {
    return oldAndNewOwners(this.#parts.cluster.ring.record);
  }
}
