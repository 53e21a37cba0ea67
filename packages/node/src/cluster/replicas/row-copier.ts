import {
  bytesEqual,
  type Clock,
  compareBytes,
  inLanes,
  type NodeId,
  type RowKey,
} from "@coterie/core";
import type { Bucket } from "@coterie/quorum";
import { detailOf } from "@coterie/quorum/internal";
import { decodeCausality, decodeCausalityOf, subsumes } from "@coterie/versions";
import type { Obstacle } from "../../local/background/obstacle.ts";
import { bucketOfRow, isDroppedRow } from "../buckets/bucket-of-row.ts";
import type { Buckets } from "../buckets/buckets.ts";
import { AS_TRANSFER } from "../peers/transfer-window.ts";
import { bytesOfRows, type ClusterReplicas } from "./cluster-replicas.ts";
import { type CopyPace, INTERRUPTED, type PacedCopy } from "./copy-pace.ts";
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
  readonly buckets: Buckets;
  readonly replicas: ClusterReplicas;
  readonly copyPace: CopyPace;
}

interface CopyOptions extends ReadPartitionOptions, PacedCopy {
  readonly wants?: (rowKey: RowKey, bucket: Bucket) => boolean;
  /** Called when this page and all before it are durable. */
  readonly onStored?: (page: PartitionPage) => Promise<void>;
}

export type BucketRow = PageRow & { readonly bucket: Bucket };

const ALWAYS = (): boolean => true;
/** Rows that are fetched one by one in parallel. */
const FETCH_LANES = 16;

/**
 * Moves the rows of a partition between this node and another one, page by page: for ring changes, recovery, repair and
 * leftovers. `CopyPace` says how fast.
 *
 * A row always travels with the era in which its source has read it. Under a later era, a row that was read before a
 * collection round would bring a deleted key back.
 */
export class RowCopier {
  readonly #parts: RowCopierParts;
  readonly #rowSizes = new RowSizes();

  constructor(parts: RowCopierParts) {
    this.#parts = parts;
  }

  /** Copies rows until a page fails. `rows` counts the wanted rows of the pages that are durable at `target`. */
  async copy(
    source: NodeId,
    target: NodeId,
    partition: number,
    options: CopyOptions,
  ): Promise<ReadPartitionResult & { readonly rows: number }> {
    const { self, buckets, clock, replicas, peers, copyPace } = this.#parts;
    const { mayGoOn = ALWAYS, wants = ALWAYS, onStored } = options;
    let rows = 0;
    const peer = source === self ? target : source;
    const pageRows = (): number =>
      options.withValues ? this.#rowSizes.rowsIn(peers.pageBytes(peer), PAGE_ROWS) : PAGE_ROWS;
    const read = await readPartition(
      this.#parts,
      source,
      partition,
      { ...options, pageRows, isLostCopy: options.purpose === "lostCopy" },
      async (page) => {
        if (!mayGoOn()) return INTERRUPTED;
        const beganMs = clock.monotonicMs();
        if (source !== self) copyPace.noteSource(source, page);
        const wanted: BucketRow[] = [];
        let unknown: Obstacle | undefined;
        for (const { rowKey, versions, causality } of page.rows) {
          const bucket = bucketOfRow(buckets, rowKey);
          if (bucket !== undefined) {
            if (wants(rowKey, bucket)) wanted.push({ rowKey, versions, causality, bucket });
          } else if (!isDroppedRow(buckets, rowKey)) {
            unknown = "it has rows of a bucket that is not known here yet, or with damaged keys";
          }
        }
        const whole = wanted.filter(({ versions }) => versions.length > 0);
        const listed = wanted.filter(({ versions }) => versions.length === 0);
        this.#rowSizes.note(bytesOfRows(whole), whole.length);
        if (source !== target) copyPace.spend(options, bytesOfRows(whole));
        const stored = await replicas.mergePage(target, whole, page);
        if (stored.type !== "durable")
          return `${target} did not take every row (${detailOf(stored)})`;
        const obstacle = (await this.#fetch(source, partition, listed, options)) ?? unknown;
        if (obstacle !== undefined) return obstacle;
        rows += wanted.length;
        await onStored?.(page);
        // A page of large rows is full with fewer of them.
        const worked = page.next.length > 0 ? PAGE_ROWS : page.rows.length;
        return copyPace.rest(options, source, beganMs, worked);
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
    const span = { from: rows[0]!.rowKey, to: rows.at(-1)!.rowKey };
    let at = 0;
    const { obstacle } = await readPartition(this.#parts, node, partition, span, async (page) => {
      this.#parts.copyPace.noteSource(node, { busyWithLostCopy: page.busyWithLostCopy });
      for (const { rowKey, causality } of page.rows) {
        while (at < rows.length - 1 && compareBytes(rows[at]!.rowKey, rowKey) < 0) at++;
        const asked = rows[at]!;
        if (bytesEqual(asked.rowKey, rowKey) && includes(causality, asked.causality))
          missing.delete(asked);
      }
      return undefined;
    });
    return obstacle ?? [...missing];
  }

  /** Fetches the rows that a page has only listed, unless this node has them already. */
  async #fetch(
    source: NodeId,
    partition: number,
    listed: readonly BucketRow[],
    copy: PacedCopy,
  ): Promise<Obstacle | undefined> {
    const { self, replicas, cluster, copyPace } = this.#parts;
    const missing = await this.missingAt(self, partition, listed);
    if (typeof missing === "string") return missing;
    return untilObstacle(missing, async ({ rowKey, causality, bucket }) => {
      const failed = "some of its rows could not be fetched";
      const options = { epoch: cluster.ring.record.epoch, deadlineMs: AS_TRANSFER };
      const theirs = await replicas.read(source, rowKey, "versions", bucket, options);
      if (theirs.type !== "row" || hasLostListedRow(theirs, causality)) return failed;
      if (theirs.versions === undefined) return undefined;
      copyPace.spend(copy, rowKey.length + causality.length + theirs.versions.length);
      const repair = { ...options, repair: true, era: theirs.era };
      const { type } = await replicas.merge(self, rowKey, theirs.versions, bucket, repair);
      return type === "durable" ? copyPace.waitForThrottle(copy) : failed;
    });
  }
}

async function untilObstacle<T>(
  items: readonly T[],
  work: (item: T) => Promise<Obstacle | undefined>,
): Promise<Obstacle | undefined> {
  let first: Obstacle | undefined;
  await inLanes(items, FETCH_LANES, async (item) => {
    const obstacle = first ?? (await work(item));
    first ??= obstacle;
  });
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
