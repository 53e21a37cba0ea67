import { findEmptyPartitions } from "@coterie/anti-entropy";
import { backoffMs, inLanes, type NodeId, type RowKey, sleep } from "@coterie/core";
import type { Bucket } from "@coterie/quorum";
import type { QuorumRules, ScanDuty } from "@coterie/rebalance";
import { type DutyReport, dutiesAround, reportedDuties } from "@coterie/rebalance";
import { allRulesOf } from "../../cluster/buckets/bucket-rules.ts";
import type { CoreWith } from "../../cluster/core/core.ts";
import { type ReadPartitionResult, readPartition } from "../../cluster/replicas/read-partition.ts";
import type { LinearizableCopier, TakenStates } from "../../linearizable/linearizable-copier.ts";
import { PassLoop } from "../../local/background/pass-loop.ts";
import type { CopiedPartitions } from "./copied-partitions.ts";

export interface PartitionCopierParts
  extends CoreWith<
    | "cluster"
    | "buckets"
    | "peers"
    | "emptyPartitions"
    | "rowCopier"
    | "copyPace"
    | "store"
    | "ringGossip"
    | "reportPoller"
  > {
  readonly copiedPartitions: CopiedPartitions;
  readonly linearizableCopier: Pick<LinearizableCopier, "copy">;
}

/** Time between two passes over the partitions to copy. It doubles after a pass that completed nothing. */
const PASS_PAUSE_MS = { first: 500, max: 4_000 };
/** How often the copier asks for buckets that it has missed. That is rare, because new buckets are announced. */
const BUCKETS_INTERVAL_MS = 5_000;
/** Every node asks every other. So the interval grows with the cluster, and the work of a node does not. */
const BUCKETS_INTERVAL_MS_PER_PEER = 500;
/** The pause after each source of a partition. A longer one makes copying slower, and disturbs clients less. */
const SOURCE_PAUSE_MS = 2;
/** A copy saves its position after this many pages, and when it fails. Each time costs a commit. */
const PAGES_PER_POSITION = 8;

/**
 * Copies the partitions that this node gains in a ring change, from their old primaries (the *sources*). It works in
 * the phase `joining`.
 *
 * `#pass` finds the open duties, `#copyPartition` reads enough sources for one partition, and `#copyFromSource` reads
 * one source. First the rows are stored, then `CopiedPartitions` stores that the source was read, and only then does
 * the node report it. So a crash never leaves a report without its rows.
 */
export class PartitionCopier {
  readonly #parts: PartitionCopierParts;
  readonly loop: PassLoop;
  /** The passes in a row that have completed nothing. */
  #failedPasses = 0;
  /** The epoch in which this node last asked the others for their buckets, and when. */
  #lastBucketExchange = { epoch: 0, atMs: 0 };

  constructor(parts: PartitionCopierParts) {
    this.#parts = parts;
    const { timers, onEvent } = parts;
    this.loop = new PassLoop({
      timers,
      pauseMs: () => backoffMs(PASS_PAUSE_MS, this.#failedPasses),
      pass: () => this.#pass(),
      onStoreFailure: ({ message: detail }) =>
        onEvent({ type: "fault", doing: "copying partitions", detail }),
    });
  }

  /** Copies all partitions that this node still needs for the current change. Empty ones are handled first, at once. */
  async #pass(): Promise<void> {
    const { cluster, copiedPartitions } = this.#parts;
    const { change } = cluster.ring.record;
    const failedPasses = this.#failedPasses;
    this.#failedPasses = 0;
    await copiedPartitions.begin(change?.id);
    copiedPartitions.obstacles.clear();
    copiedPartitions.recovering.clear();
    if (!this.#mayCopy(change?.id)) return;
    await this.#askForBuckets();
    const lanes = (): number => this.#parts.copyPace.lanes;
    await this.#recordEmptyPartitions(change!.id);
    if (await this.#hasNoRoom()) await this.#skipPartitions(change!.id);
    else copiedPartitions.skipped.clear();
    const duties = this.#openDuties();
    await inLanes(duties, lanes, async (duty) => {
      if (this.#mayCopy(change?.id)) await this.#copyPartition(duty);
    });
    // Back off if nothing was completed. Otherwise a recovering source would be read again and again.
    const madeNoProgress = duties.length > 0 && this.#openDuties().length === duties.length;
    if (madeNoProgress) this.#failedPasses = failedPasses + 1;
  }

  /**
   * Exchanges buckets with all other nodes. A bucket that this node does not know may have an N that gives it more
   * to copy.
   */
  async #askForBuckets(): Promise<void> {
    const { cluster, buckets, peers, clock } = this.#parts;
    const { epoch } = cluster.ring.record;
    const monotonicMs = clock.monotonicMs();
    const intervalMs = Math.max(
      BUCKETS_INTERVAL_MS,
      BUCKETS_INTERVAL_MS_PER_PEER * peers.up().length,
    );
    if (
      this.#lastBucketExchange.epoch === epoch &&
      monotonicMs - this.#lastBucketExchange.atMs < intervalMs
    )
      return;
    await Promise.all(peers.up().map((id) => buckets.exchangeWith(id)));
    this.#lastBucketExchange = { epoch, atMs: monotonicMs };
  }

  #mayCopy(changeId: string | undefined): boolean {
    const { phase, change } = this.#parts.cluster.ring.record;
    const isRunning =
      change !== undefined && change.id === changeId && !change.paused && !change.aborting;
    return isRunning && phase === "joining" && !this.loop.isStopped;
  }

  /** The scans that this node still has to make, for the buckets that it has just exchanged with the others. */
  #openDuties(): readonly ScanDuty[] {
    const { cluster, copiedPartitions, self, reportPoller } = this.#parts;
    const { skipped } = copiedPartitions;
    const own = {
      rules: this.#rules(),
      scans: { change: cluster.ring.record.change?.id ?? "", skipped },
    };
    // This node may have to stand in for others that have no room.
    const full = [...reportPoller.latest].filter(
      ([, { scans }]) => scans?.change === own.scans.change && scans.skipped,
    );
    const reports = new Map<NodeId, DutyReport>([...full, [self, own]]);
    return reportedDuties(cluster.ring, reports).filter(
      ({ node, partition, sources, required }) => {
        const sourcesRead = sources.filter((source) =>
          copiedPartitions.has(source, partition, "whole"),
        );
        return node === self && sourcesRead.length < required;
      },
    );
  }

  #rules(): readonly QuorumRules[] {
    const { buckets, cluster } = this.#parts;
    return allRulesOf(buckets.list(), cluster.ring.record);
  }

  /** Whether this node is an old owner with a full disk, to which only the end of a join will give room. */
  async #hasNoRoom(): Promise<boolean> {
    const { cluster, store, self } = this.#parts;
    const { change } = cluster.ring.record;
    if (change?.kind !== "join" || change.nodes.includes(self)) return false;
    if (this.#openDuties().length === 0 && this.#parts.copiedPartitions.skipped.size === 0)
      return false;
    return (await store.stats()).some(({ storage }) => storage?.whyFull !== undefined);
  }

  /**
   * Asks to skip what is left to copy (`dutiesAround`). The node still reads one row from each source, in order to
   * adopt its era. Otherwise it could keep old rows of the partition whose deletes were collected.
   *
   * A partition is marked as recovering before any report calls it skipped. So whenever the ring switches, no read
   * counts this node until it has the rows. A partition that cannot be skipped for some bucket gets no mark.
   */
  async #skipPartitions(changeId: string): Promise<void> {
    const { cluster, copiedPartitions, store, self } = this.#parts;
    const { skipped } = copiedPartitions;
    const needed = dutiesAround(cluster.ring, this.#rules(), ({ node }) => node === self);
    const mustCopy = new Set(
      needed.flatMap(({ node, partition }) => (node === self ? partition : [])),
    );
    const oneRow = { as: "gainer", pageRows: () => 1, to: new Uint8Array() } as const;
    const silent = new Set<NodeId>();
    for (const { partition, sources, standsIn } of this.#openDuties()) {
      for (const source of standsIn || mustCopy.has(partition) ? [] : sources) {
        if (silent.has(source) || skipped.get(source)?.has(partition)) continue;
        const read = await readPartition(
          this.#parts,
          source,
          partition,
          oneRow,
          async () => undefined,
        );
        if (!this.#mayCopy(changeId)) return;
        if (read.obstacle !== undefined) silent.add(source);
        if (read.obstacle !== undefined || read.recovering) continue;
        if (!copiedPartitions.isSkipped(partition)) await store.markSkipped(partition);
        skipped.set(source, (skipped.get(source) ?? new Set<number>()).add(partition));
      }
    }
  }

  /** Records those partitions as copied that are empty at enough sources. */
  async #recordEmptyPartitions(changeId: string): Promise<void> {
    const { cluster, copiedPartitions, emptyPartitions } = this.#parts;
    const { epoch } = cluster.ring.record;
    const empty = await findEmptyPartitions(this.#openDuties(), (source, partitions) =>
      emptyPartitions.at(source, epoch, partitions),
    );
    if (this.#mayCopy(changeId)) await copiedPartitions.addMany(empty);
  }

  /**
   * Copies one partition from its sources, one after the other, until `required` complete ones were read. Then it
   * records them in `CopiedPartitions`.
   *
   * A recovering source may lack rows. It is copied too, but recorded as `partial`, which counts only with
   * `--accept-loss`. If too few sources were complete, such a change goes on with the primaries `elsewhere`.
   */
  async #copyPartition({
    partition,
    sources,
    required,
    elsewhere = [],
    standsIn,
  }: ScanDuty): Promise<void> {
    const { copiedPartitions, timers } = this.#parts;
    const isWhole = (source: NodeId): boolean => copiedPartitions.has(source, partition, "whole");
    const stillNeeded = required - sources.filter(isWhole).length;
    const copied = { whole: [] as NodeId[], partial: [] as NodeId[] };
    const taken: TakenStates = new Set();
    for (const source of [...sources, ...elsewhere]) {
      if (
        copied.whole.filter((id) => sources.includes(id)).length >= stillNeeded ||
        this.loop.isStopped
      )
        break;
      if (isWhole(source) || copiedPartitions.obstacles.has(source)) continue;
      // After one source, most rows are here. From the others, read only the clocks, and fetch the rows that differ.
      const withValues =
        !standsIn &&
        copied.whole.length === 0 &&
        !copiedPartitions.hasAny(partition) &&
        !this.#sharesRowsWith(source);
      const result = await this.#copyFromSource(source, partition, withValues, taken);
      if (result !== "incomplete") copied[result].push(source);
      await sleep(timers, SOURCE_PAUSE_MS);
    }
    if (copied.whole.length + copied.partial.length > 0)
      await copiedPartitions.add(partition, copied);
  }

  /** An old owner has nearly all rows of a primary in another region already. */
  #sharesRowsWith(source: NodeId): boolean {
    const { ring } = this.#parts.cluster;
    const own = ring.record.owners.find(({ id }) => id === this.#parts.self);
    return own !== undefined && (own.region ?? "") !== ring.regionOf(source);
  }

  /**
   * Copies the rows and the linearizable keys of one source.
   * - `whole`: everything was copied.
   * - `partial`: everything was copied, but the source is recovering, and may itself lack writes.
   * - `incomplete`: the copy must be tried again. The node's report says why.
   */
  async #copyFromSource(
    source: NodeId,
    partition: number,
    withValues: boolean,
    taken: TakenStates,
  ): Promise<"whole" | "partial" | "incomplete"> {
    const { cluster, copiedPartitions, linearizableCopier } = this.#parts;
    const { change, linearizable } = cluster.ring.record;
    const mayGoOn = (): boolean => this.#mayCopy(change?.id);
    const scan = await this.#copyRows(source, partition, withValues, mayGoOn);
    const { recovering } = scan;
    // A recovering source may still have linearizable keys that the others have deleted, and a copy would bring them
    // back. So a cluster with such keys waits until the source has recovered, or the operator accepts the loss.
    const mustWait = recovering && linearizable !== undefined && change?.acceptLoss !== true;
    if (scan.obstacle === undefined && mustWait) {
      copiedPartitions.recovering.add(source);
      return "incomplete";
    }
    const obstacle =
      scan.obstacle ??
      (await linearizableCopier.copy(source, partition, {
        purpose: this.#parts.copyPace.purposeOfChange,
        acceptsLoss: recovering,
        mayGoOn,
        taken,
      }));
    if (obstacle === undefined) return recovering ? "partial" : "whole";
    copiedPartitions.obstacles.set(source, obstacle);
    return "incomplete";
  }

  /** Copies the rows of one source that this node lacks. It begins where an interrupted copy has ended. */
  async #copyRows(
    source: NodeId,
    partition: number,
    withValues: boolean,
    mayGoOn: () => boolean,
  ): Promise<ReadPartitionResult> {
    const { self, rowCopier, copiedPartitions } = this.#parts;
    let pages = 0;
    /** Where the copy would go on, if that is not saved yet. */
    let position: RowKey | undefined;
    const save = async (): Promise<void> => {
      if (position !== undefined) await copiedPartitions.savePosition(source, partition, position);
      position = undefined;
    };
    const result = await rowCopier.copy(source, self, partition, {
      purpose: this.#parts.copyPace.purposeOfChange,
      as: "gainer",
      withValues,
      from: copiedPartitions.positionIn(source, partition),
      mayGoOn,
      wants: (_, bucket) => this.#isWanted(bucket, source, partition),
      onStored: async ({ next, recovering }) => {
        // What a recovering source has sent must be read again when it is complete.
        if (recovering || next.length === 0) return;
        position = next.slice();
        if (++pages % PAGES_PER_POSITION === 0) await save();
      },
    });
    if (result.obstacle !== undefined && mayGoOn()) await save();
    return result;
  }

  /**
   * Whether to copy the row: this node and the source are both old or new primaries of it. That depends on the
   * N of the row's bucket, so it can differ between the rows of one partition.
   */
  #isWanted({ n }: Bucket, source: NodeId, partition: number): boolean {
    const { self } = this.#parts;
    const { ring } = this.#parts.cluster;
    return ring.isPrimary(self, partition, n) && ring.isPrimary(source, partition, n);
  }
}
