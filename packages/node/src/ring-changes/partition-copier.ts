import { findEmptyPartitions } from "@coterie/anti-entropy";
import { inLanes, type NodeId, type RowKey, sleep } from "@coterie/core";
import type { Bucket } from "@coterie/quorum";
import { type ScanDuty, scanDuties, weakestRules } from "@coterie/rebalance";
import { decodeCausality, decodeCausalityOf, subsumes } from "@coterie/versions";
import type { RowClock } from "@coterie/wire";
import type { Obstacle } from "../background/obstacle.ts";
import { PassLoop } from "../background/pass-loop.ts";
import { bucketOfRow, isDroppedRow } from "../buckets/bucket-of-row.ts";
import { linearizableQuorumRules, rulesOf } from "../buckets/bucket-rules.ts";
import type { CoreWith } from "../core/core.ts";
import type { LinearizableCopier } from "../linearizable/linearizable-copier.ts";
import { yieldMs } from "../overload/yield-ms.ts";
import type { CopiedPartitions } from "./copied-partitions.ts";
import { CopyThrottle } from "./copy-throttle.ts";
import {
  type PartitionPage,
  type ReadPartitionParts,
  type ReadPartitionResult,
  readPartition,
} from "./read-partition.ts";

export interface PartitionCopierParts
  extends ReadPartitionParts,
    CoreWith<"buckets" | "peers" | "replicas" | "emptyPartitions" | "slownessMs" | "isQuiet"> {
  readonly copiedPartitions: CopiedPartitions;
  readonly linearizableCopier: Pick<LinearizableCopier, "copy">;
}

/** Time between two passes over the partitions to copy. */
const PASS_PAUSE_MS = 500;
/** After a pass that completed nothing, the next one waits twice as long, but not longer than this. */
const PASS_PAUSE_MS_MAX = 4_000;
/** How often the copier asks for buckets that it has missed. That is rare, because new buckets are announced. */
const BUCKETS_INTERVAL_MS = 5_000;
/** Partitions that are copied in parallel. A higher number copies faster, and slows clients down more. */
const LANES = 4;
/** Partitions that are copied in parallel while no client is active. Small ones mostly wait for a commit. */
const LANES_IF_QUIET = 64;
/** The pause after each source of a partition. A longer one makes copying slower, and disturbs clients less. */
const SOURCE_PAUSE_MS = 2;
/** Rows of a partition that are stored in parallel. */
const PARALLEL_MERGES = 16;
const ROW_TIMEOUT_MS = 3_000;
/** The longest pause before checking again whether the copy should go on. */
const CHECK_INTERVAL_MS = 250;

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
  readonly #copyThrottle: CopyThrottle;
  /** Sources that reported no client traffic with their last page. */
  readonly #quietSources = new Set<NodeId>();
  #pauseMs = PASS_PAUSE_MS;
  /** The epoch in which this node last asked the others for their buckets, and when. */
  #lastBucketExchange = { epoch: 0, atMs: 0 };

  constructor(parts: PartitionCopierParts) {
    this.#parts = parts;
    this.#copyThrottle = new CopyThrottle(parts.clock.monotonicMs());
    const { timers, onEvent } = parts;
    this.loop = new PassLoop({
      timers,
      pauseMs: () => this.#pauseMs,
      pass: () => this.#pass(),
      onStoreFailure: ({ message: detail }) =>
        onEvent({ type: "fault", doing: "copying partitions", detail }),
    });
  }

  /** Copies all partitions that this node still needs for the current change. Empty ones are handled first, at once. */
  async #pass(): Promise<void> {
    const { cluster, copiedPartitions } = this.#parts;
    const { change } = cluster.ring.record;
    const lastPauseMs = this.#pauseMs;
    this.#pauseMs = PASS_PAUSE_MS;
    await copiedPartitions.begin(change?.id);
    copiedPartitions.obstacles.clear();
    copiedPartitions.recovering.clear();
    if (!this.#mayCopy(change?.id)) return;
    await this.#askForBuckets();
    const lanes = (): number => {
      return this.#quietSources.size > 0 && this.#parts.isQuiet() ? LANES_IF_QUIET : LANES;
    };
    await this.#recordEmptyPartitions(change!.id);
    const duties = this.#openDuties();
    await inLanes(duties, lanes, async (duty) => {
      if (this.#mayCopy(change?.id)) await this.#copyPartition(duty);
    });
    // Back off if nothing was completed. Otherwise a recovering source would be read again and again.
    const madeNoProgress = duties.length > 0 && this.#openDuties().length === duties.length;
    this.#pauseMs = madeNoProgress ? Math.min(2 * lastPauseMs, PASS_PAUSE_MS_MAX) : PASS_PAUSE_MS;
  }

  /**
   * Exchanges buckets with all other nodes. A bucket that this node does not know may have an N that gives it more
   * to copy.
   */
  async #askForBuckets(): Promise<void> {
    const { cluster, buckets, peers, clock } = this.#parts;
    const { epoch } = cluster.ring.record;
    const monotonicMs = clock.monotonicMs();
    if (
      this.#lastBucketExchange.epoch === epoch &&
      monotonicMs - this.#lastBucketExchange.atMs < BUCKETS_INTERVAL_MS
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
    const { cluster, buckets, copiedPartitions, self } = this.#parts;
    const known = [...rulesOf(buckets.list()), ...linearizableQuorumRules(cluster.ring.record)];
    // For each N, the smallest quorums that any of these buckets allows. They decide how many sources must be read.
    const rules = weakestRules(new Map([[self, { rules: known }]]));
    return scanDuties(cluster.ring, rules).filter(({ node, partition, sources, required }) => {
      const sourcesRead = sources.filter((source) =>
        copiedPartitions.has(source, partition, "whole"),
      );
      return node === self && sourcesRead.length < required;
    });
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
  async #copyPartition({ partition, sources, required, elsewhere = [] }: ScanDuty): Promise<void> {
    const { copiedPartitions, timers } = this.#parts;
    const isWhole = (source: NodeId): boolean => copiedPartitions.has(source, partition, "whole");
    const stillNeeded = required - sources.filter(isWhole).length;
    const copied = { whole: [] as NodeId[], partial: [] as NodeId[] };
    for (const source of [...sources, ...elsewhere]) {
      if (
        copied.whole.filter((id) => sources.includes(id)).length >= stillNeeded ||
        this.loop.isStopped
      )
        break;
      if (isWhole(source) || copiedPartitions.obstacles.has(source)) continue;
      // After one source, most rows are here. From the others, read only the clocks, and fetch the rows that differ.
      const withValues =
        copied.whole.length === 0 &&
        !copiedPartitions.hasAny(partition) &&
        !this.#sharesRowsWith(source);
      const result = await this.#copyFromSource(source, partition, withValues);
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
  ): Promise<"whole" | "partial" | "incomplete"> {
    const { cluster, copiedPartitions } = this.#parts;
    const { change, linearizable } = cluster.ring.record;
    const scan = await this.#copyRows(source, partition, withValues);
    const { recovering } = scan;
    // A recovering source may still have linearizable keys that the others have deleted, and a copy would bring them
    // back. So a cluster with such keys waits until the source has recovered, or the operator accepts the loss.
    const mustWait = recovering && linearizable !== undefined && change?.acceptLoss !== true;
    if (scan.obstacle === undefined && mustWait) {
      copiedPartitions.recovering.add(source);
      return "incomplete";
    }
    const obstacle =
      scan.obstacle ?? (await this.#copyLinearizableKeys(source, partition, recovering));
    if (obstacle === undefined) return recovering ? "partial" : "whole";
    copiedPartitions.obstacles.set(source, obstacle);
    return "incomplete";
  }

  /** Copies the linearizable keys of one source. They share the throttle with the rows. */
  #copyLinearizableKeys(
    source: NodeId,
    partition: number,
    acceptsLoss: boolean,
  ): Promise<Obstacle | undefined> {
    const { cluster, clock, linearizableCopier } = this.#parts;
    const changeId = cluster.ring.record.change?.id;
    let beganMs = clock.monotonicMs();
    return linearizableCopier.copy(source, partition, {
      acceptsLoss,
      onPage: async (keys) => {
        const pageBytes = keys.reduce((sum, { row, state }) => sum + row.length + state.length, 0);
        this.#spend(pageBytes);
        await this.#yieldToClients(source, clock.monotonicMs() - beganMs);
        beganMs = clock.monotonicMs();
        return this.#mayCopy(changeId) ? undefined : "the copying was interrupted";
      },
    });
  }

  /** Reads one partition from one source, page by page, and stores the rows that this node lacks. */
  #copyRows(source: NodeId, partition: number, withValues: boolean): Promise<ReadPartitionResult> {
    const changeId = this.#parts.cluster.ring.record.change?.id;
    const reading = { as: "gainer", withValues } as const;
    return readPartition(this.#parts, source, partition, reading, async (page) => {
      if (page.quiet) this.#quietSources.add(source);
      else this.#quietSources.delete(source);
      const rows = page.rows.filter(({ row }) => !isDroppedRow(this.#parts.buckets, row));
      if (rows.some(({ row }) => this.#bucketOf(row) === undefined)) {
        return "it has rows of a bucket that is not known here yet, or with damaged keys";
      }
      const wanted = rows.filter(({ row }) => this.#isWanted(row, source, partition));
      const missing = await this.#storePage(source, { ...page, rows: wanted });
      if (!this.#mayCopy(changeId)) return "the copying was interrupted";
      return missing === 0 ? undefined : `${missing} of its rows could not be fetched`;
    });
  }

  /**
   * Whether to copy the row: this node and the source are both old or new primaries of it. That depends on the
   * N of the row's bucket, so it can differ between the rows of one partition.
   */
  #isWanted(row: RowKey, source: NodeId, partition: number): boolean {
    const { self } = this.#parts;
    const { n } = this.#bucketOf(row)!;
    const { ring } = this.#parts.cluster;
    return ring.isPrimary(self, partition, n) && ring.isPrimary(source, partition, n);
  }

  /** Stores the rows of a page, and fetches those that came without values. Returns how many of them are missing. */
  async #storePage(source: NodeId, page: PartitionPage): Promise<number> {
    const { clock, cluster } = this.#parts;
    const changeId = cluster.ring.record.change?.id;
    let missing = 0;
    await inLanes(
      page.rows,
      () => PARALLEL_MERGES,
      async (entry) => {
        // If copying was paused, count the skipped row as missing. Otherwise the page would count as complete when the
        // change is resumed before this method returns.
        if (!this.#mayCopy(changeId)) {
          missing++;
          return;
        }
        const beganMs = clock.monotonicMs();
        const isStored =
          entry.versions.length > 0
            ? await this.#storeRow(entry, page)
            : await this.#fetchRow(source, entry);
        if (!isStored) missing++;
        await this.#yieldToClients(source, clock.monotonicMs() - beganMs);
      },
    );
    return missing;
  }

  /**
   * Pauses after a copy: as long as the operator's throttle demands, or else long enough to leave time for clients. It
   * sleeps in short steps, because the throttle may change and the ring change may be paused or aborted.
   */
  async #yieldToClients(source: NodeId, tookMs: number): Promise<void> {
    const { clock, timers, cluster, peers, slownessMs } = this.#parts;
    const changeId = cluster.ring.record.change?.id;
    const slowMs = Math.max(slownessMs(), peers.averageLatencyMs(source));
    const isQuiet = this.#quietSources.has(source) && this.#parts.isQuiet();
    const yieldUntilMs = clock.monotonicMs() + (isQuiet ? 0 : yieldMs(tookMs, slowMs));
    while (this.#mayCopy(changeId)) {
      const monotonicMs = clock.monotonicMs();
      const throttle = cluster.ring.record.change?.throttle;
      const leftMs =
        throttle === undefined
          ? yieldUntilMs - monotonicMs
          : this.#copyThrottle.debtMs(throttle, monotonicMs);
      if (leftMs <= 0) return;
      await new Promise<void>((resolve) =>
        timers.after(Math.min(leftMs, CHECK_INTERVAL_MS), resolve),
      );
    }
  }

  /** Stores a row that came with its page. Returns whether it is durable. */
  async #storeRow({ row, versions }: RowClock, { epoch, era }: PartitionPage): Promise<boolean> {
    const { self, replicas, clock } = this.#parts;
    this.#spend(row.length + versions.length);
    const options = { epoch, deadlineMs: clock.monotonicMs() + ROW_TIMEOUT_MS, repair: true, era };
    const bucket = this.#bucketOf(row);
    if (bucket === undefined) return false;
    return (await replicas.merge(self, row, versions, bucket, options)).type === "durable";
  }

  /** Fetches a row that the page has only described, unless this node has it already. Returns whether it is durable. */
  async #fetchRow(source: NodeId, { row, causality }: RowClock): Promise<boolean> {
    const { self, replicas, cluster, clock } = this.#parts;
    const bucket = this.#bucketOf(row);
    if (bucket === undefined) return false;
    const { epoch } = cluster.ring.record;
    const options = { epoch, deadlineMs: clock.monotonicMs() + ROW_TIMEOUT_MS };
    const ours = await replicas.read(self, row, "causality", bucket, options);
    if (ours.type !== "row") return false;
    if (ours.versions !== undefined && !ours.recovering) {
      if (subsumes(decodeCausality(ours.versions), decodeCausality(causality))) return true;
    }
    const theirs = await replicas.read(source, row, "versions", bucket, options);
    if (theirs.type !== "row" || hasLostListedRow(theirs, causality)) return false;
    if (theirs.versions === undefined) return true;
    this.#spend(row.length + causality.length + theirs.versions.length);
    const repair = { ...options, repair: true, era: theirs.era };
    return (await replicas.merge(self, row, theirs.versions, bucket, repair)).type === "durable";
  }

  #spend(bytes: number): void {
    const { cluster, clock } = this.#parts;
    this.#copyThrottle.spend(bytes, cluster.ring.record.change?.throttle, clock.monotonicMs());
  }

  #bucketOf(row: RowKey): Bucket | undefined {
    return bucketOfRow(this.#parts.buckets, row);
  }
}

/**
 * Whether a source no longer has a row as its page has `listed` it, because it has lost data since. The page has said
 * that the source is complete, so without this check it would count as read although a write is missing.
 */
export function hasLostListedRow(
  {
    versions,
    recovering,
  }: { readonly versions: Uint8Array | undefined; readonly recovering: boolean },
  listed: Uint8Array,
): boolean {
  if (!recovering) return false;
  return versions === undefined || !subsumes(decodeCausalityOf(versions), decodeCausality(listed));
}
