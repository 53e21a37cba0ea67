import {
  type AntiEntropyOptions,
  type Compared,
  type ComparePorts,
  type Comparison,
  compareReplicas,
} from "@coterie/anti-entropy";
import { INTERVAL_MS } from "@coterie/anti-entropy/internal";
import { inLanes, type NodeId } from "@coterie/core";
import type { TreeId } from "@coterie/merkle-tree/internal";
import { replicationFactorsOf } from "../../cluster/buckets/bucket-rules.ts";
import type { CoreWith } from "../../cluster/core/core.ts";
import type { LinearizableComparison } from "../../linearizable/linearizable-comparison.ts";
import { PassLoop } from "../../local/background/pass-loop.ts";

export interface RegionComparisonParts
  extends Pick<AntiEntropyOptions, "intervalMs" | "settleMs">,
    CoreWith<"cluster" | "readiness" | "buckets" | "peers"> {
  readonly peerComparison: ComparePorts;
  readonly linearizableComparison: Pick<LinearizableComparison, "list" | "compare">;
  /** Whether this node is slow. Then comparisons wait. */
  readonly isSlow: () => boolean;
}

/** How often a node looks whether a region is due. */
const LOOK_MS = 2_000;
const RETRY_MS = 20_000;
/** Longer than a relayed write takes. */
const SETTLE_MS = 6_000;
/** Comparisons at a time. Each of their steps waits for a long round trip. */
const LANES = 16;

/**
 * Anti-entropy between regions. For each partition, the first primary here that is up *pulls* what it lacks from the
 * first one there, and passes it on to its neighbours. So a row crosses the long link once. Every region pulls for
 * itself, and so knows by itself how old its copy of another one may be, also when that one is lost.
 */
export class RegionComparison {
  readonly #parts: RegionComparisonParts;
  /** Also to be started with each new ring. */
  readonly loop: PassLoop;
  /** By region, when the last comparison without a failure began. */
  readonly #comparedMs = new Map<string, number>();
  /** When each region is compared next. One that was out of reach has no entry, so it is due when it returns. */
  readonly #dueMs = new Map<string, number>();

  constructor(parts: RegionComparisonParts) {
    this.#parts = parts;
    this.loop = new PassLoop({
      timers: parts.timers,
      pauseMs: () => (this.#otherRegions().length > 0 ? LOOK_MS : undefined),
      pass: () => inLanes(this.#otherRegions(), 1, (region) => this.#compareIfDue(region)),
    });
  }

  /** How long ago the last comparison without a failure began. Undefined if there was none since the node's start. */
  ageMs(region: string): number | undefined {
    const comparedMs = this.#comparedMs.get(region);
    return comparedMs === undefined ? undefined : this.#parts.clock.monotonicMs() - comparedMs;
  }

  /** Only regions that answer reads compare. Until the ring has switched, the ring change fills a new one. */
  #otherRegions(): readonly string[] {
    const { self, cluster } = this.#parts;
    if (!cluster.hasRing) return [];
    const { readRegions } = cluster.ring;
    const own = cluster.ring.regionOf(self);
    return own !== undefined && readRegions.includes(own)
      ? readRegions.filter((each) => each !== own)
      : [];
  }

  async #compareIfDue(region: string): Promise<void> {
    const { cluster, peers, clock, readiness, isSlow, intervalMs = INTERVAL_MS } = this.#parts;
    if (!this.#otherRegions().includes(region)) return;
    if (!cluster.ring.inRegion(region).record.owners.some(({ id }) => peers.isUp(id))) {
      this.#dueMs.delete(region);
      return;
    }
    const beganMs = clock.monotonicMs();
    if (beganMs < (this.#dueMs.get(region) ?? beganMs)) return;
    if (readiness.whyNotReady !== undefined || isSlow()) return;
    const results = await this.#compare(this.#comparisonsWith(region), true);
    const hasKeys = await this.#pullLinearizableKeys(region);
    const isWhole = hasKeys && results.every(({ failure }) => failure === undefined);
    if (isWhole) this.#comparedMs.set(region, beganMs);
    const pulled = results.filter((result) => result.pulled > 0);
    await this.#compare(
      pulled.flatMap(({ comparison }) => this.#withNeighbours(comparison)),
      false,
    );
    this.#dueMs.set(region, beganMs + (isWhole ? intervalMs : Math.min(intervalMs, RETRY_MS)));
  }

  /**
   * Fetches the linearizable writes that only `region` may have. That is possible where it has the majority of a key,
   * and then each of its replicas has them. Returns whether all have arrived.
   */
  async #pullLinearizableKeys(region: string): Promise<boolean> {
    const { cluster, peers, linearizableComparison } = this.#parts;
    const { ring } = cluster;
    const comparisons = linearizableComparison.list().filter(({ partition, n, home, peer }) => {
      const primaries = ring.atHome(home).readGroups(partition, n)[0]!;
      const there = primaries.filter((id) => ring.regionOf(id) === region);
      return (
        2 * there.length > primaries.length &&
        peer === (there.find((id) => peers.isUp(id)) ?? there[0])
      );
    });
    let isWhole = true;
    await inLanes(comparisons, LANES, async (comparison) => {
      const { failure } = await linearizableComparison.compare(comparison, "pull");
      if (failure !== undefined) isWhole = false;
    });
    return isWhole;
  }

  #comparisonsWith(region: string): Comparison[] {
    const { self, cluster, buckets, peers } = this.#parts;
    const { ring } = cluster;
    const firstUp = (of: string, partition: number, n: number): NodeId => {
      const primaries = ring.inRegion(of).readGroups(partition, n)[0]!;
      return primaries.find((id) => id === self || peers.isUp(id)) ?? primaries[0]!;
    };
    const comparisons: Comparison[] = [];
    for (const n of replicationFactorsOf(buckets.list())) {
      for (let partition = 0; partition < ring.record.partitions; partition++) {
        if (firstUp(ring.regionOf(self)!, partition, n) !== self) continue;
        comparisons.push({ partition, n, peer: firstUp(region, partition, n) });
      }
    }
    return comparisons;
  }

  #withNeighbours({ partition, n }: TreeId): Comparison[] {
    const { self, cluster } = this.#parts;
    const own = cluster.ring.readGroups(partition, n).find((group) => group.includes(self)) ?? [];
    return own.filter((peer) => peer !== self).map((peer) => ({ partition, n, peer }));
  }

  async #compare(comparisons: readonly Comparison[], isFar: boolean): Promise<Compared[]> {
    const { peerComparison, settleMs = SETTLE_MS, onEvent } = this.#parts;
    const results: Compared[] = [];
    await compareReplicas(peerComparison, comparisons, {
      settleMs,
      pullOnly: isFar,
      lanes: isFar ? LANES : 1,
      isStopped: () => this.loop.isStopped,
      onCompared: (result) => {
        results.push(result);
        const {
          pulled,
          pushed,
          comparison: { partition, peer },
        } = result;
        if (pulled + pushed > 0)
          onEvent({ type: "replicasDiffered", partition, peer, pulled, pushed });
      },
    });
    return results;
  }
}
