import { create } from "@bufbuild/protobuf";
import {
  AntiEntropy,
  type AntiEntropyOptions,
  type Compared,
  type ComparePorts,
  type Comparison,
  type RepairRequest,
} from "@coterie/anti-entropy";
import { inLanes, type NodeId, shuffle, sleep } from "@coterie/core";
import { Error_Code, type RepairState, RepairStateSchema } from "@coterie/wire";
import { replicationFactorsOf } from "../../cluster/buckets/bucket-rules.ts";
import type { CoreWith } from "../../cluster/core/core.ts";
import type {
  KeyComparison,
  LinearizableComparison,
} from "../../linearizable/linearizable-comparison.ts";
import { failure } from "../../local/wire/failure.ts";
import { verifyStore } from "./verify-store.ts";

export interface ReplicaComparisonParts
  extends CoreWith<"cluster" | "buckets" | "store" | "isQuiet"> {
  readonly peerComparison: ComparePorts;
  readonly linearizableComparison: LinearizableComparison;
  readonly options: AntiEntropyOptions;
  /** Whether this node is slow. Then comparisons wait. */
  readonly isSlow: () => boolean;
}

/** What operators are told about the comparisons of this node. They call it repair. */
export interface ComparisonFacts {
  readonly unrepairedMs: number;
  readonly repairedRows: number;
  /** Why the last comparison failed. Empty if it did not, or if the other node was removed since. */
  readonly repairFailure: string;
}

/** Comparisons of linearizable keys that a repair makes at a time. */
const LANES = 8;
/** They fail when the epoch changes, and while a replica recovers. A repair ends after so many passes in vain. */
const VAIN_PASSES_MAX = 4;
const PASS_PAUSE_MS = 3_000;

/** Compares this node's partitions with the other replicas, continuously and when an operator asks. */
export class ReplicaComparison {
  readonly #parts: ReplicaComparisonParts;
  readonly #comparer: AntiEntropy;
  /** The last repair that an operator asked for. */
  #asked: RepairState;
  #isStopped = false;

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
    this.#isStopped = true;
    this.#comparer.stop();
  }

  get facts(): ComparisonFacts {
    const { pulled, pushed, lastFailure } = this.#comparer.progress;
    const { mostOverdue, copiedKeys } = this.#parts.linearizableComparison;
    const { cluster } = this.#parts;
    const removed = cluster.hasRing ? cluster.ring.record.removed : [];
    const failure = removed.some((id) => lastFailure?.startsWith(`${id}:`))
      ? undefined
      : lastFailure;
    return {
      unrepairedMs: Math.round(Math.max(this.#comparer.oldestMs, mostOverdue.ageMs)),
      repairedRows: pulled + pushed + copiedKeys,
      repairFailure: failure ?? mostOverdue.failure ?? "",
    };
  }

  /** The progress of the last repair that an operator asked for. */
  get asked(): RepairState {
    return this.#asked;
  }

  /** Begins a repair, and does not wait for it. Only one runs at a time. `verifies`: it first reads all stored data. */
  begin(request: RepairRequest, verifies = false): RepairState {
    const { self } = this.#parts;
    if (this.#asked.running) {
      const { compared, failed, comparisons } = this.#asked;
      const detail = `a repair is under way: ${compared + failed} of ${comparisons} comparisons are done`;
      return create(RepairStateSchema, {
        nodeId: self,
        error: failure(Error_Code.OVERLOADED, detail),
      });
    }
    this.#asked = create(RepairStateSchema, {
      nodeId: self,
      running: true,
      withLinearizable: true,
      ...(verifies && { verification: {} }),
    });
    void this.#repair(request);
    return this.#asked;
  }

  async #repair(request: RepairRequest): Promise<void> {
    const { cluster, linearizableComparison } = this.#parts;
    const { verification } = this.#asked;
    const unverified =
      verification && (await verifyStore(this.#parts, verification, () => this.#isStopped));
    // The other nodes may have compared their share with this one before it had found its damage.
    const hasDamage = verification !== undefined && verification.damageFound > 0;
    const ofKeys = linearizableComparison
      .list()
      .filter(
        ({ partition, n }) =>
          partition === (request.partition ?? partition) && n === (request.n ?? n),
      );
    await this.#comparer.repair(
      {
        ...request,
        all: request.all || hasDamage || (cluster.hasRing && cluster.ring.regions.length > 1),
      },
      (ofRows) => {
        this.#asked.comparisons = ofRows + ofKeys.length;
      },
      (compared) => this.#count(compared),
    );
    await this.#repairLinearizableKeys(ofKeys);
    const damage = (await this.#remainingDamage(verification !== undefined)) ?? unverified;
    if (damage !== undefined) this.#asked.damage = damage;
    this.#asked.running = false;
  }

  /** What is still wrong with this node's data after a repair, as a sentence. */
  async #remainingDamage(hasVerified: boolean): Promise<string | undefined> {
    if (this.#isStopped) return undefined;
    const shards = await this.#parts.store.stats();
    const fault = shards.find(({ readFault }) => readFault !== undefined)?.readFault;
    const rows = shards.reduce((sum, { suspectRows }) => sum + suspectRows, 0);
    if (fault !== undefined || !hasVerified || rows === 0) return fault;
    return `no other replica has replaced ${rows} of its damaged rows: start the nodes that are down, or restore these keys from a backup`;
  }

  async #repairLinearizableKeys(comparisons: readonly KeyComparison[]): Promise<void> {
    const { timers, random, linearizableComparison } = this.#parts;
    const open = new Set(comparisons);
    let vainPasses = 0;
    while (open.size > 0 && !this.#isStopped) {
      // In the same order, all replicas would send the same keys to one that lacks them.
      const pass = shuffle(random, [...open]);
      await inLanes(pass, LANES, async (comparison) => {
        const compared = await linearizableComparison.compare(comparison, "both");
        if (compared.failure !== undefined && vainPasses < VAIN_PASSES_MAX) return;
        open.delete(comparison);
        this.#count(compared);
      });
      if (open.size === pass.length) vainPasses++;
      if (open.size > 0) await sleep(timers, PASS_PAUSE_MS);
    }
  }

  #count({ comparison, failure: reason, differed, pulled, pushed }: Compared): void {
    const state = this.#asked;
    if (reason === undefined) state.compared++;
    else {
      state.failed++;
      state.lastFailure = `${comparison.peer}: ${reason}`;
    }
    if (differed) state.differed++;
    state.pulled += pulled;
    state.pushed += pushed;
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
        if (peer !== self && (all || leadsComparison(self, peer, partition))) {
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
function leadsComparison(self: NodeId, peer: NodeId, partition: number): boolean {
  return self < peer === (partition % 2 === 0);
}
