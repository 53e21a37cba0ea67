import {
  bytesEqual,
  type Clock,
  compareBytes,
  inLanes,
  type NodeId,
  type RowKey,
  sleep,
  type Timers,
} from "@coterie/core";
import { type Bucket, detailOf } from "@coterie/quorum";
import { decodeCausality, decodeCausalityOf, subsumes } from "@coterie/versions";
import type { Obstacle } from "../background/obstacle.ts";
import { bucketOfRow, isDroppedRow } from "../buckets/bucket-of-row.ts";
import type { Buckets } from "../buckets/buckets.ts";
import { AS_TRANSFER } from "../cluster/transfer-window.ts";
import { yieldMs } from "../overload/yield-ms.ts";
import { bytesOfRows, type ClusterReplicas } from "./cluster-replicas.ts";
import { CopyThrottle } from "./copy-throttle.ts";
import {
  PAGE_ROWS,
  type PageRow,
  type PartitionPage,
  type ReadPartitionOptions,
  type ReadPartitionParts,
  type ReadPartitionResult,
  readPartition,
} from "./read-partition.ts";
import { RowSizes } from "./row-sizes.ts";

interface RowCopierParts extends ReadPartitionParts {
  readonly clock: Clock;
  readonly timers: Timers;
  readonly buckets: Buckets;
  readonly replicas: ClusterReplicas;
  readonly config: { readonly throttleBytes?: number };
  readonly slownessMs: () => number;
  readonly isQuiet: () => boolean;
}

interface CopyOptions extends ReadPartitionOptions {
  readonly mayGoOn?: () => boolean;
  readonly wants?: (row: RowKey, bucket: Bucket) => boolean;
  /** Called when this page and all before it are durable. */
  readonly onStored?: (page: PartitionPage) => Promise<void>;
}

export type BucketRow = PageRow & { readonly bucket: Bucket };

const ALWAYS = (): boolean => true;
const INTERRUPTED = "the copying was interrupted";
/** Partitions that are copied in parallel. A higher number copies faster, and slows clients down more. */
const LANES = 4;
/** Partitions that are copied in parallel while no client is active. Small ones mostly wait for a commit. */
const LANES_IF_QUIET = 16;
/** Each lane fetches a page before it pays for it. So it needs this much of the throttle, in bytes per second. */
const LANE_THROTTLE = 1 << 20;
/** Rows that are fetched one by one in parallel. */
const FETCH_LANES = 16;
/** While clients are active, a full page is followed by a rest this many times as long as its work, up to a limit. */
const REST_FACTOR = 3;
/** A page that takes over a third of this has mostly waited behind clients. For a slow node, `yieldMs` adds more. */
const REST_MS_MAX = 60;
/** The longest pause before checking again whether the copy should go on. */
const CHECK_INTERVAL_MS = 250;

/**
 * Moves the rows of a partition between this node and another one, page by page: for ring changes, recovery, repair and
 * leftovers. All copies of a node share its throttle and its rests, also restores and those of linearizable keys.
 *
 * A row always travels with the era in which its source has read it. Under a later era, a row that was read before a
 * collection round would bring a deleted key back.
 */
export class RowCopier {
  readonly #parts: RowCopierParts;
  readonly #throttle: CopyThrottle;
  /** Sources that reported no client traffic with their last page. */
  readonly #quietSources = new Set<NodeId>();
  readonly #rowSizes = new RowSizes();
  #restUntilMs = 0;

  constructor(parts: RowCopierParts) {
    this.#parts = parts;
    this.#throttle = new CopyThrottle(parts.clock.monotonicMs());
  }

  /** How many partitions a ring change copies at a time. */
  get lanes(): number {
    const isQuiet = this.#quietSources.size > 0 && this.#parts.isQuiet();
    const affordable = (this.#bytesPerSecond ?? Number.POSITIVE_INFINITY) / LANE_THROTTLE;
    return Math.min(isQuiet ? LANES_IF_QUIET : LANES, Math.ceil(affordable));
  }

  /** Copies rows until a page fails. `rows` counts the wanted rows of the pages that are durable at `target`. */
  async copy(
    source: NodeId,
    target: NodeId,
    partition: number,
    options: CopyOptions,
  ): Promise<ReadPartitionResult & { readonly rows: number }> {
    const { self, buckets, clock, replicas, peers } = this.#parts;
    const { mayGoOn = ALWAYS, wants = ALWAYS, onStored } = options;
    let rows = 0;
    const peer = source === self ? target : source;
    const pageRows = (): number =>
      options.withValues ? this.#rowSizes.rowsIn(peers.pageBytes(peer), PAGE_ROWS) : PAGE_ROWS;
    const read = await readPartition(
      this.#parts,
      source,
      partition,
      { ...options, pageRows },
      async (page) => {
        if (!mayGoOn()) return INTERRUPTED;
        const beganMs = clock.monotonicMs();
        if (page.quiet && source !== self) this.#quietSources.add(source);
        else this.#quietSources.delete(source);
        const wanted: BucketRow[] = [];
        let unknown: Obstacle | undefined;
        for (const { row, versions, causality } of page.rows) {
          const bucket = bucketOfRow(buckets, row);
          if (bucket !== undefined) {
            if (wants(row, bucket)) wanted.push({ row, versions, causality, bucket });
          } else if (!isDroppedRow(buckets, row)) {
            unknown = "it has rows of a bucket that is not known here yet, or with damaged keys";
          }
        }
        const whole = wanted.filter(({ versions }) => versions.length > 0);
        const listed = wanted.filter(({ versions }) => versions.length === 0);
        this.#rowSizes.note(bytesOfRows(whole), whole.length);
        if (source !== target) this.spend(bytesOfRows(whole));
        const stored = await replicas.mergePage(target, whole, page);
        if (stored.type !== "durable")
          return `${target} did not take every row (${detailOf(stored)})`;
        const obstacle = (await this.#fetch(source, partition, listed, mayGoOn)) ?? unknown;
        if (obstacle !== undefined) return obstacle;
        rows += wanted.length;
        await onStored?.(page);
        // A page of large rows is full with fewer of them.
        return this.rest(
          source,
          beganMs,
          page.next.length > 0 ? PAGE_ROWS : page.rows.length,
          mayGoOn,
        );
      },
    );
    return { ...read, rows };
  }

  /** Those of the rows of which `node` lacks a version. They must be in key order, and have their causality. */
  async missingAt(
    node: NodeId,
    partition: number,
    rows: readonly BucketRow[],
  ): Promise<BucketRow[] | Obstacle> {
    if (rows.length === 0) return [];
    const missing = new Set(rows);
    const span = { from: rows[0]!.row, to: rows.at(-1)!.row };
    let at = 0;
    const { obstacle } = await readPartition(this.#parts, node, partition, span, async (page) => {
      for (const { row, causality } of page.rows) {
        while (at < rows.length - 1 && compareBytes(rows[at]!.row, row) < 0) at++;
        const asked = rows[at]!;
        if (bytesEqual(asked.row, row) && includes(causality, asked.causality))
          missing.delete(asked);
      }
      return undefined;
    });
    return obstacle ?? [...missing];
  }

  /** The limit in bytes per second: that of the running ring change, or else this node's own. */
  get #bytesPerSecond(): number | undefined {
    const { cluster, config } = this.#parts;
    return cluster.ring.record.change?.throttle ?? (config.throttleBytes || undefined);
  }

  /** Counts copied bytes for the throttle. */
  spend(bytes: number): void {
    this.#throttle.spend(bytes, this.#bytesPerSecond, this.#parts.clock.monotonicMs());
  }

  /**
   * Pauses after work on some rows, to keep to the throttle and to leave time for clients. An operator who gives a ring
   * change a throttle asks for that speed, so then only the throttle counts.
   */
  rest(
    source: NodeId,
    beganMs: number,
    rows: number,
    mayGoOn = ALWAYS,
  ): Promise<Obstacle | undefined> {
    const isSpeedSet = this.#parts.cluster.ring.record.change?.throttle !== undefined;
    return this.waitForThrottle(mayGoOn, isSpeedSet ? 0 : this.#planRest(source, beganMs, rows));
  }

  /** Waits at least until `untilMs`. It sleeps in short steps, because the throttle may change. */
  async waitForThrottle(mayGoOn = ALWAYS, untilMs = 0): Promise<Obstacle | undefined> {
    const { clock, timers } = this.#parts;
    while (mayGoOn()) {
      const monotonicMs = clock.monotonicMs();
      const limit = this.#bytesPerSecond;
      const debtMs = limit === undefined ? 0 : this.#throttle.debtMs(limit, monotonicMs);
      const leftMs = Math.max(untilMs - monotonicMs, debtMs);
      if (leftMs <= 0) return undefined;
      await sleep(timers, Math.min(Math.ceil(leftMs), CHECK_INTERVAL_MS));
    }
    return INTERRUPTED;
  }

  /** Returns when the rest ends. The rests of parallel copies add up, so more copies take no more from clients. */
  #planRest(source: NodeId, beganMs: number, rows: number): number {
    const { self, clock, peers, slownessMs, isQuiet } = this.#parts;
    if (isQuiet() && (source === self || this.#quietSources.has(source))) return 0;
    const monotonicMs = clock.monotonicMs();
    const tookMs = monotonicMs - beganMs;
    const restMs = Math.min(REST_FACTOR * tookMs, REST_MS_MAX) * Math.min(1, rows / PAGE_ROWS);
    this.#restUntilMs = Math.max(this.#restUntilMs, monotonicMs) + restMs;
    const slowMs = Math.max(slownessMs(), source === self ? 0 : peers.averageLatencyMs(source));
    return this.#restUntilMs + yieldMs(tookMs, slowMs);
  }

  /** Fetches the rows that a page has only listed, unless this node has them already. */
  async #fetch(
    source: NodeId,
    partition: number,
    listed: readonly BucketRow[],
    mayGoOn: () => boolean,
  ): Promise<Obstacle | undefined> {
    const { self, replicas, cluster } = this.#parts;
    const missing = await this.missingAt(self, partition, listed);
    if (typeof missing === "string") return missing;
    return untilObstacle(missing, FETCH_LANES, async ({ row, causality, bucket }) => {
      const failed = "some of its rows could not be fetched";
      const options = { epoch: cluster.ring.record.epoch, deadlineMs: AS_TRANSFER };
      const theirs = await replicas.read(source, row, "versions", bucket, options);
      if (theirs.type !== "row" || hasLostListedRow(theirs, causality)) return failed;
      if (theirs.versions === undefined) return undefined;
      this.spend(row.length + causality.length + theirs.versions.length);
      const repair = { ...options, repair: true, era: theirs.era };
      const { type } = await replicas.merge(self, row, theirs.versions, bucket, repair);
      return type === "durable" ? this.waitForThrottle(mayGoOn) : failed;
    });
  }
}

async function untilObstacle<T>(
  items: readonly T[],
  lanes: number,
  work: (item: T) => Promise<Obstacle | undefined>,
): Promise<Obstacle | undefined> {
  let first: Obstacle | undefined;
  await inLanes(
    items,
    () => lanes,
    async (item) => {
      const obstacle = first ?? (await work(item));
      first ??= obstacle;
    },
  );
  return first;
}

/** Whether a replica with the causality `theirs` needs nothing of one with `ours`. */
function includes(theirs: Uint8Array, ours: Uint8Array): boolean {
  return bytesEqual(theirs, ours) || subsumes(decodeCausality(theirs), decodeCausality(ours));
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
