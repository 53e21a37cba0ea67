import { create } from "@bufbuild/protobuf";
import {
  AntiEntropy,
  type AntiEntropyOptions,
  type ComparePorts,
  type Comparison,
  type RepairRequest,
} from "@coterie/anti-entropy";
import type { NodeId } from "@coterie/core";
import { Error_Code, type RepairState, RepairStateSchema } from "@coterie/wire";
import { replicationFactorsOf } from "../buckets/bucket-rules.ts";
import type { Buckets } from "../buckets/buckets.ts";
import type { Cluster } from "../cluster/cluster.ts";
import type { NodeEvent } from "../node-event.ts";
import { failure } from "../wire/failure.ts";

export interface ReplicaComparisonParts {
  readonly self: NodeId;
  readonly cluster: Cluster;
  readonly buckets: Buckets;
  readonly peerComparison: ComparePorts;
  readonly options: AntiEntropyOptions;
  /** Whether this node is slow. Then comparisons wait. */
  readonly isSlow: () => boolean;
  readonly onEvent: (event: NodeEvent) => void;
}

/** What operators are told about the comparisons of this node. They call it repair. */
export interface ComparisonFacts {
  readonly unrepairedMs: number;
  readonly repairedRows: number;
  /** Why the last comparison failed. Empty if it did not. */
  readonly repairFailure: string;
}

/** Compares this node's partitions with the other replicas, continuously and when an operator asks. */
export class ReplicaComparison {
  readonly #parts: ReplicaComparisonParts;
  readonly #comparer: AntiEntropy;
  /** The last repair that an operator asked for. */
  #asked: RepairState;

  constructor(parts: ReplicaComparisonParts) {
    const { self, cluster, peerComparison, options, onEvent } = parts;
    this.#parts = parts;
    this.#asked = create(RepairStateSchema, { nodeId: self });
    this.#comparer = new AntiEntropy(
      {
        ...peerComparison,
        partitions: () => (cluster.hasRing ? cluster.ring.record.partitions : 0),
        comparisons: (partition, all) => this.#comparisons(partition, all),
        isStrained: parts.isSlow,
      },
      {
        ...options,
        onCompared: ({ comparison, differed, pulled, pushed }) => {
          if (!differed) return;
          const { partition, peer } = comparison;
          onEvent({ type: "replicasDiffered", partition, peer, pulled, pushed });
        },
      },
    );
  }

  start(): void {
    this.#comparer.start();
  }

  stop(): void {
    this.#comparer.stop();
  }

  get facts(): ComparisonFacts {
    const { pulled, pushed, lastFailure } = this.#comparer.progress;
    return {
      unrepairedMs: Math.round(this.#comparer.oldestMs),
      repairedRows: pulled + pushed,
      repairFailure: lastFailure ?? "",
    };
  }

  /** The progress of the last repair that an operator asked for. */
  get asked(): RepairState {
    return this.#asked;
  }

  /** Begins a repair, and does not wait for it. Only one runs at a time. */
  begin(request: RepairRequest): RepairState {
    const { self, cluster } = this.#parts;
    if (this.#asked.running) {
      const { compared, failed, comparisons } = this.#asked;
      const detail = `a repair is under way: ${compared + failed} of ${comparisons} comparisons are done`;
      return create(RepairStateSchema, {
        nodeId: self,
        error: failure(Error_Code.OVERLOADED, detail),
      });
    }
    const state = create(RepairStateSchema, { nodeId: self, running: true });
    this.#asked = state;
    void this.#comparer
      .repair(
        { ...request, all: request.all || (cluster.hasRing && cluster.ring.regions.length > 1) },
        (comparisons) => {
          state.comparisons = comparisons;
        },
        ({ comparison, failure: reason, differed, pulled, pushed }) => {
          if (reason === undefined) state.compared++;
          else {
            state.failed++;
            state.lastFailure = `${comparison.peer}: ${reason}`;
          }
          if (differed) state.differed++;
          state.pulled += pulled;
          state.pushed += pushed;
        },
      )
      .then(() => {
        state.running = false;
      });
    return state;
  }

  /** The comparisons of a partition: one for each N and each other replica. Only `all` includes other regions. */
  #comparisons(partition: number, all: boolean): Comparison[] {
    const { self, cluster, buckets } = this.#parts;
    const comparisons: Comparison[] = [];
    for (const n of replicationFactorsOf(buckets.list())) {
      // Only replicas that answer reads. Until the ring has switched, the ring change copies what a gainer lacks.
      const groups = cluster.ring.readGroups(partition, n);
      const own = groups.find((group) => group.includes(self));
      if (own === undefined) continue;
      for (const peer of all ? groups.flat() : own) {
        if (peer !== self && (all || isTurnOf(self, peer, partition))) {
          comparisons.push({ partition, n, peer });
        }
      }
    }
    return comparisons;
  }
}

/**
 * Whether this node begins the comparison of a partition with `peer`. For half of the partitions the node with the
 * lower id does it, for the others the node with the higher id.
 */
function isTurnOf(self: NodeId, peer: NodeId, partition: number): boolean {
  return self < peer === (partition % 2 === 0);
}
