import { backoffMs, inLanes, type NodeId, toHex } from "@coterie/core";
import type { RingRecord, RingView } from "@coterie/hash-ring";
import { ALL_REGIONS } from "@coterie/hash-ring/internal";
import type { LeftoverReport } from "@coterie/rebalance";
import { bucketOfRow } from "../../cluster/buckets/bucket-of-row.ts";
import { replicationFactorsOf } from "../../cluster/buckets/bucket-rules.ts";
import type { CoreWith } from "../../cluster/core/core.ts";
import { type ReadPartitionParts, readPartition } from "../../cluster/replicas/read-partition.ts";
import type { BucketRow } from "../../cluster/replicas/row-copier.ts";
import type { Obstacle } from "../../local/background/obstacle.ts";
import { PassLoop } from "../../local/background/pass-loop.ts";

export type LeftoverRemoverParts = ReadPartitionParts &
  CoreWith<"buckets" | "rowCopier" | "copyPace" | "isQuiet">;

/** Partitions that are handled in parallel if no client uses this node. Otherwise it is one at a time. */
const LANES_IF_QUIET = 16;
/** Time between two passes, while something is left or the ring is new. It doubles after a pass in vain. */
const PASS_PAUSE_MS = { first: 1_000, max: 8_000 };

/**
 * Deletes *leftovers*: rows of partitions that this node has given up in a ring change. Before it deletes them, it
 * sends the new primaries any that they are missing.
 *
 * During a change, the old primaries still count as primaries. So rows become leftovers only when the ring is stable
 * again.
 */
export class LeftoverRemover {
  readonly #parts: LeftoverRemoverParts;
  readonly loop: PassLoop;
  /** The epoch in which the last pass found nothing left. */
  #cleanEpoch = 0;
  /** The placement under which the last pass found nothing left. Epochs with the same placement need no pass. */
  #cleanPlacement: string | undefined;
  /** How often `lookAgain` was called. */
  #rechecks = 0;
  /** Number of partitions with leftovers after the last pass. */
  #partitionsWithLeftovers = 0;
  /** The passes in a row that have deleted nothing. */
  #failedPasses = 0;
  /** Primaries that kept the last pass from deleting leftovers. A later ring has other primaries to try. */
  #obstacles = { epoch: 0, byNode: new Map<NodeId, Obstacle>() };
  /** The region in which this process was last an owner. */
  #region: string | undefined;

  constructor(parts: LeftoverRemoverParts) {
    this.#parts = parts;
    const { timers } = parts;
    this.loop = new PassLoop({
      timers,
      pauseMs: () => backoffMs(PASS_PAUSE_MS, this.#failedPasses),
      pass: () => this.#pass(),
    });
  }

  /** Makes the next pass check all partitions again, because rows may have become leftovers under the same ring. */
  lookAgain(): void {
    this.#rechecks++;
    this.#cleanEpoch = 0;
    this.#cleanPlacement = undefined;
  }

  /**
   * Must be called for every new ring, because a short-lived ring may come and go between two passes. Suppose that a
   * change gives this node more partitions, and is aborted. The placement is the same as before, but the copied rows
   * are now leftovers.
   */
  onRing(record: RingRecord): void {
    const own = [...record.owners, ...record.next].find(({ id }) => id === this.#parts.self);
    this.#region = own?.region ?? this.#region;
    if (record.epoch !== this.#obstacles.epoch) this.#obstacles.byNode.clear();
    if (this.#cleanPlacement === undefined) return;
    if (this.#placementFingerprint(record) !== this.#cleanPlacement)
      this.#cleanPlacement = undefined;
  }

  /** Until all rows were checked under the present ring, the node counts as having leftovers. */
  report(): LeftoverReport {
    const { cluster } = this.#parts;
    const isClean = cluster.hasRing && this.#cleanEpoch === cluster.ring.record.epoch;
    // Report at least 1 until a pass under this ring has found none.
    const partitions = isClean ? 0 : Math.max(1, this.#partitionsWithLeftovers);
    return { partitions, obstacles: new Map(this.#obstacles.byNode) };
  }

  /**
   * Goes through the partitions that this node has given up, and deletes their rows. It does nothing if a pass has
   * found none under the same placement.
   */
  async #pass(): Promise<void> {
    const { cluster } = this.#parts;
    const { ring } = cluster;
    const { epoch } = ring.record;
    if (epoch === this.#cleanEpoch) return;
    const placement = this.#placementFingerprint(ring.record);
    if (placement === this.#cleanPlacement) {
      this.#cleanEpoch = epoch;
      return;
    }
    const rechecks = this.#rechecks;
    const failedPasses = this.#failedPasses;
    this.#failedPasses = 0;
    const obstacles = new Map<NodeId, Obstacle>();
    let remaining = 0;
    const lanes = (): number => (this.#parts.isQuiet() ? LANES_IF_QUIET : 1);
    const isInterrupted = (): boolean => this.loop.isStopped || cluster.ring.record.epoch !== epoch;
    if (ring.record.linearizable?.some(({ home }) => home === ALL_REGIONS))
      await this.#clearSpreadKeys(ring.record);
    const foreign = this.#foreignPartitions(ring);
    const empty = new Set(await this.#parts.store.emptyPartitions(epoch, foreign));
    const nonEmpty = foreign.filter((partition) => !empty.has(partition));
    await inLanes(nonEmpty, lanes, async (partition) => {
      if (!isInterrupted() && !(await this.#handOverAndDelete(ring, partition, obstacles)))
        remaining++;
    });
    if (isInterrupted()) return;
    // Back off if nothing was deleted, for example because a primary is down.
    if (remaining > 0 && remaining === this.#partitionsWithLeftovers)
      this.#failedPasses = failedPasses + 1;
    this.#partitionsWithLeftovers = remaining;
    this.#obstacles = { epoch, byNode: obstacles };
    if (remaining > 0 || rechecks !== this.#rechecks) return;
    this.#cleanEpoch = epoch;
    this.#cleanPlacement = placement;
  }

  /** A node can lose the linearizable keys of the home "all", and stay a primary of their partition. */
  async #clearSpreadKeys({ epoch, partitions, phase }: RingRecord): Promise<void> {
    if (phase !== "stable") return;
    for (let partition = 0; partition < partitions && !this.loop.isStopped; partition++) {
      await this.#parts.store.clearLinearizableKeys({ epoch, partition, which: "leftover" });
    }
  }

  /**
   * A string that changes whenever the set of rows that this node must keep may change. It includes the feature level,
   * because a new level may change the rules of placement.
   */
  #placementFingerprint({ phase, owners, next, featureLevel }: RingRecord): string {
    const replicationFactors = [...replicationFactorsOf(this.#parts.buckets.list())].sort();
    return JSON.stringify([phase, owners, next, featureLevel, replicationFactors]);
  }

  /**
   * Sends the primaries any leftovers that they are missing, and then deletes them here. Returns whether it succeeded.
   */
  async #handOverAndDelete(
    ring: RingView,
    partition: number,
    obstacles: Map<NodeId, Obstacle>,
  ): Promise<boolean> {
    const { epoch, linearizable } = ring.record;
    // Linearizable keys need no handover: the change has copied them from enough primaries.
    if (linearizable !== undefined) {
      await this.#parts.store.clearLinearizableKeys({ epoch, partition, which: "leftover" });
    }
    // Skip the partition if all its primaries have already failed in this pass.
    const leftoverNs = [...replicationFactorsOf(this.#parts.buckets.list())].filter((n) =>
      this.#isLeftover(ring, partition, n),
    );
    const hasNoReachablePrimary = (n: number): boolean =>
      this.#receivers(ring, partition, n).every((primary) => obstacles.has(primary));
    const isBlocked = (): boolean =>
      leftoverNs.length > 0 && leftoverNs.every(hasNoReachablePrimary);
    if (isBlocked()) return false;
    const { self, buckets, clock, copyPace } = this.#parts;
    let isDone = true;
    const { obstacle } = await readPartition(this.#parts, self, partition, {}, async (page) => {
      if (this.loop.isStopped || page.epoch !== epoch || isBlocked()) return "it was interrupted";
      const beganMs = clock.monotonicMs();
      const rows = page.rows.flatMap((entry) => {
        const bucket = bucketOfRow(buckets, entry.rowKey);
        return bucket && this.#isLeftover(ring, partition, bucket.n) ? { bucket, ...entry } : [];
      });
      if (!(await this.#handOverPage(ring, partition, rows, obstacles))) isDone = false;
      return copyPace.rest({ purpose: "plannedChange" }, self, beganMs, rows.length);
    });
    return isDone && obstacle === undefined;
  }

  async #handOverPage(
    ring: RingView,
    partition: number,
    rows: readonly BucketRow[],
    obstacles: Map<NodeId, Obstacle>,
  ): Promise<boolean> {
    const { epoch } = ring.record;
    const ns = [...new Set(rows.map(({ bucket }) => bucket.n))];
    const primaries = new Set(ns.flatMap((n) => this.#receivers(ring, partition, n)));
    let allPrimariesHaveThem = true;
    for (const primary of primaries) {
      const rowsForPrimary = rows.filter(({ bucket }) =>
        ring.isPrimary(primary, partition, bucket.n),
      );
      const obstacle =
        obstacles.get(primary) ?? (await this.#sendMissing(primary, partition, rowsForPrimary));
      if (obstacle === undefined) continue;
      obstacles.set(primary, obstacle);
      allPrimariesHaveThem = false;
    }
    if (allPrimariesHaveThem) await this.#deleteRows(rows, epoch);
    return allPrimariesHaveThem;
  }

  /** The primaries of this node's region, so that a cut between regions delays nothing. Without one: all primaries. */
  #receivers(ring: RingView, partition: number, n: number): readonly NodeId[] {
    const region = ring.regionOf(this.#parts.self) ?? this.#region;
    const isServing = region !== undefined && ring.readRegions.includes(region);
    return (isServing ? ring.inRegion(region) : ring).allPrimaries(partition, n);
  }

  /** Sends the primary the rows that it lacks. Returns undefined if it has them all now. */
  async #sendMissing(
    primary: NodeId,
    partition: number,
    rows: readonly BucketRow[],
  ): Promise<Obstacle | undefined> {
    const { self, rowCopier } = this.#parts;
    const missing = await rowCopier.missingAt(primary, partition, rows);
    if (typeof missing === "string") return missing;
    if (missing.length === 0) return undefined;
    const keys = new Set(missing.map(({ rowKey }) => toHex(rowKey)));
    const sent = await rowCopier.copy(self, primary, partition, {
      purpose: "plannedChange",
      withValues: true,
      from: missing[0]!.rowKey,
      to: missing.at(-1)!.rowKey,
      wants: (rowKey) => keys.has(toHex(rowKey)),
    });
    return sent.rows === keys.size ? undefined : "it lacks a row that could not be sent to it";
  }

  #deleteRows(rows: readonly BucketRow[], epoch: number): Promise<void> {
    return this.#parts.store.dropRows(
      rows.map(({ rowKey, bucket: { n } }) => ({ type: "dropRow", epoch, rowKey, n })),
    );
  }

  #isLeftover(ring: RingView, partition: number, n: number): boolean {
    return !ring.isPrimary(this.#parts.self, partition, n);
  }

  /** The partitions of which this node is not a primary, for some N that is in use. It may never have held them. */
  #foreignPartitions(ring: RingView): number[] {
    const replicationFactors = new Set(replicationFactorsOf(this.#parts.buckets.list()));
    for (const { n } of ring.record.linearizable ?? []) replicationFactors.add(n);
    const partitions: number[] = [];
    for (let partition = 0; partition < ring.record.partitions; partition++) {
      if ([...replicationFactors].some((n) => this.#isLeftover(ring, partition, n)))
        partitions.push(partition);
    }
    return partitions;
  }
}
