import { create, type MessageInitShape } from "@bufbuild/protobuf";
import { bytesEqual, compareBytes, type RowKey, sleep } from "@coterie/core";
import { parseRowKey, partitionOfRow } from "@coterie/shard-engine";
import { IntervalClock } from "@coterie/vector-clock";
import {
  type BackupRow,
  BackupRowSchema,
  Error_Code,
  type PlanClusterBackupRequest,
  type PlanClusterBackupResponse,
  PlanClusterBackupResponseSchema,
  type ReadClusterBackupRequest,
  type ReadClusterBackupResponse,
  ReadClusterBackupResponseSchema,
  type RecordClusterBackupResponse,
  RecordClusterBackupResponseSchema,
  type Bucket as WireBucket,
} from "@coterie/wire";
import { afterGroup, afterRow, laterOf, roundPosition } from "../../../cluster/access/cursor.ts";
import { bucketOfRow, rowInGeneration } from "../../../cluster/buckets/bucket-of-row.ts";
import type { CoreWith } from "../../../cluster/core/core.ts";
import { yieldMs } from "../../../cluster/overload/yield-ms.ts";
import { bytesOfRows } from "../../../cluster/replicas/cluster-replicas.ts";
import { bucketToWire } from "../../../local/wire/bucket.ts";
import { type Failure, failure } from "../../../local/wire/failure.ts";
import { decodeCursor } from "../common/backup-cursor.ts";
import { copiesOf, mayHide } from "../common/copies.ts";
import { EpochSteps, type EpochStepsParts } from "../common/epoch-steps.ts";
import { recordBackup } from "../common/last-backup.ts";
import { ReplicaPages, type ReplicaPagesParts } from "../common/replica-pages.ts";
import { clockOf, nextPart, PART_BYTES } from "../common/row-parts.ts";
import { isNotNow, type NotNow } from "../common/setback.ts";
import { EarlyJournals } from "./early-journals.ts";
import {
  type Base,
  LinearizableRows,
  type LinearizableRowsParts,
  linearizableKeyOf,
  PAGE_MS,
} from "./linearizable-rows.ts";
import {
  type MergedPage,
  type MergedRow,
  MergedRows,
  type MergedRowsParts,
} from "./merged-rows.ts";

export type ClusterScanParts = ReplicaPagesParts &
  Omit<MergedRowsParts, "pages"> &
  LinearizableRowsParts &
  EpochStepsParts &
  CoreWith<"store" | "readiness" | "slownessMs">;

/** A page with the linearizable keys among its rows. */
interface CompletedPage extends MergedPage {
  /** Linearizable buckets of which keys may be missing. */
  readonly incompleteBuckets?: readonly string[];
}

/** About this many bytes, and at most this many partitions, are read together with a small first one. */
const FURTHER_BYTES = 1 << 20;
const PARTITIONS_MAX = 32;
/** This many partitions are looked at, because empty ones cost next to nothing. */
const AHEAD_MAX = 128;
/** A partition of which no node has anything. */
const EMPTY_PAGE: MergedPage = { rows: [], next: undefined, gaps: new Map() };
/** What reading a partition costs at least, compared with bytes. */
const ROW_BYTES = 1 << 10;

/** Stands in a list of incomplete buckets. No bucket can have this name. */
const UNKNOWN_BUCKET = "(unknown)";

/** Reads the data of the whole cluster for a backup, at any node. */
export class ClusterScan {
  readonly #parts: ClusterScanParts;
  readonly #merged: MergedRows;
  readonly #epochs: EpochSteps;
  readonly #linearizable: LinearizableRows;

  constructor(parts: ClusterScanParts) {
    this.#parts = parts;
    this.#merged = new MergedRows({ ...parts, pages: new ReplicaPages(parts) });
    this.#epochs = new EpochSteps(parts);
    this.#linearizable = new LinearizableRows(parts);
  }

  plan(request?: PlanClusterBackupRequest): PlanClusterBackupResponse | Failure {
    const { cluster, readiness, buckets } = this.#parts;
    if (readiness.refusal) return readiness.refusal;
    const listed = request?.withoutBuckets ? [] : buckets.listForClients();
    return create(PlanClusterBackupResponseSchema, {
      clusterId: cluster.clusterId,
      partitions: cluster.ring.record.partitions,
      buckets: this.#definitions(listed.map(({ name }) => name)),
      nodes: cluster.addresses(),
    });
  }

  /** Keeps the time of a complete backup. Only the program that writes its files knows of the end. */
  async record(): Promise<RecordClusterBackupResponse> {
    const { store, clock } = this.#parts;
    await recordBackup(store, clock.nowMs());
    return create(RecordClusterBackupResponseSchema);
  }

  /** Reads the next rows. If this node is slow, it waits before it answers, so that clients come first. */
  async read(request: ReadClusterBackupRequest): Promise<ReadClusterBackupResponse | Failure> {
    const { partition, end, from } = request;
    const { cluster, readiness, clock, timers, slownessMs } = this.#parts;
    if (readiness.refusal) return readiness.refusal;
    const { partitions } = cluster.ring.record;
    if (partition >= end || end > partitions) {
      const range = `the partitions from ${partition} to before ${end}`;
      return failure(
        Error_Code.INVALID,
        `there are no such partitions: ${range}; Q is ${partitions}`,
      );
    }
    const have = clockOf(request.have);
    if (have === undefined) return failure(Error_Code.INVALID, "`have` is not a clock");
    const { cursor: encoded, linearizableBucket: only } = request;
    const cursor = encoded && decodeCursor(encoded);
    if (encoded && !cursor) return failure(Error_Code.INVALID, "the cursor is damaged");
    const early = cursor?.ordinary && new EarlyJournals(cursor.ordinary.journals);
    const beganMs = clock.monotonicMs();
    const pages = await this.#withLinearizableKeys(
      partition,
      from,
      // An export reads no ordinary rows.
      only === undefined
        ? await this.#pages(partition, end, from, early)
        : blankPages(end - partition),
      cursor && {
        epoch: cursor.epoch,
        early: new EarlyJournals(cursor.layouts[0]!.journals),
        isFollowed: early !== undefined,
        only,
        leaveEpoch: () => this.#epochs.leave(cursor.epoch),
      },
    );
    const restMs = yieldMs(clock.monotonicMs() - beganMs, slownessMs());
    if (restMs > 0) await sleep(timers, restMs);
    if (isNotNow(pages)) {
      const detail = `partition ${partition} cannot be read now: ${pages.reason}. Try again in a moment`;
      return failure(Error_Code.UNAVAILABLE, detail);
    }
    const isWanted = (name: string): boolean => name === (request.bucket ?? name);
    const isShown = ({ rowKey }: MergedRow): boolean =>
      this.#hasBucket(rowKey) &&
      (request.bucket === undefined || isWanted(parseRowKey(rowKey).bucket));
    const rows = pages.flatMap((page) => page.rows).filter(isShown);
    const following = partition + pages.length;
    const last = pages.at(-1)!;
    let { next } = last;
    if (next !== undefined && request.bucket !== undefined) {
      const shown = last.rows.findLast(isShown)?.rowKey;
      const end = laterOf(last.rows.at(-1) && afterGroup(last.rows.at(-1)!.rowKey), next);
      next = laterOf(shown && afterRow(shown), roundPosition(last.rows[0]?.rowKey, next));
      // The page is one large row or group of another bucket. If it is not the first, the next answer begins with it.
      if (next === undefined && pages.length === 1) return this.read({ ...request, from: end });
      next ??= new Uint8Array(0);
    }
    const rest =
      next === undefined ? { nextPartition: following } : { nextPartition: following - 1, next };
    const names = new Set(rows.map(({ rowKey }) => parseRowKey(rowKey).bucket));
    const gaps = new Map(pages.flatMap((page) => [...page.gaps]));
    // Unread owners that are a majority may have created a bucket of which this node knows nothing.
    const { owners } = cluster.ring.record;
    const unread = owners.filter(({ id }) => gaps.has(id));
    const mayLackBucket =
      (request.bucket ?? only) === undefined &&
      2 * unread.length > owners.length &&
      // A follower gets all rows of a node whose journal begins later.
      early?.areAtAnyOf([...gaps.keys()]) !== false;
    const incomplete = pages
      .map((page, at) => this.#incomplete(partition + at, page, early))
      .map((buckets) => (mayLackBucket && buckets.length === 0 ? [UNKNOWN_BUCKET] : buckets));
    return create(ReadClusterBackupResponseSchema, {
      ...inParts(rows, { from, have, partitions, rest }),
      buckets: this.#definitions([...names]).filter(({ name }) => isWanted(name)),
      epoch: cluster.ring.record.epoch,
      gaps: [...gaps].map(([node, reason]) => ({ node, reason })),
      incomplete: incomplete.flatMap((buckets, at) => (buckets.length > 0 ? partition + at : [])),
      incompleteBuckets: [...new Set(incomplete.flat())].filter(isWanted),
    });
  }

  /** False if the bucket was dropped since the row was read. Its name may be that of another one now. */
  #hasBucket(rowKey: RowKey): boolean {
    const { buckets, linearizableBuckets } = this.#parts;
    return (bucketOfRow(buckets, rowKey) ?? bucketOfRow(linearizableBuckets, rowKey)) !== undefined;
  }

  /** The definitions of these buckets, and of all linearizable ones. */
  #definitions(names: readonly string[]): WireBucket[] {
    const { buckets, linearizableBuckets } = this.#parts;
    const ordinary = names.flatMap((name) => buckets.getForClients(name) ?? []).map(bucketToWire);
    return [...ordinary, ...linearizableBuckets.list()];
  }

  /** Adds the linearizable keys to the pages, each where it belongs by its token. */
  async #withLinearizableKeys(
    partition: number,
    from: Uint8Array,
    pages: readonly MergedPage[] | NotNow,
    base: Base | undefined,
  ): Promise<readonly CompletedPage[] | NotNow> {
    if (isNotNow(pages) || this.#parts.linearizableBuckets.list().length === 0) return pages;
    const all: CompletedPage[] = [];
    let bytes = 0;
    const { clock } = this.#parts;
    const untilMs = clock.monotonicMs() + PAGE_MS;
    for (const [at, page] of pages.entries()) {
      if (page === EMPTY_PAGE) {
        all.push(page);
        continue;
      }
      const start = at === 0 ? from : new Uint8Array();
      const linearizable = await this.#linearizable.read(
        partition + at,
        start,
        page.next,
        page.gaps,
        base,
      );
      if (isNotNow(linearizable)) return linearizable;
      const { next = page.next, incompleteBuckets } = linearizable;
      const ordinary = page.rows.filter(
        ({ rowKey }) =>
          linearizableKeyOf(this.#parts, rowKey) === undefined &&
          (next === undefined || compareBytes(rowKey, next) < 0),
      );
      const rows = [...ordinary, ...linearizable.rows];
      rows.sort((a, b) => compareBytes(a.rowKey, b.rowKey));
      all.push({ ...page, rows, next, incompleteBuckets });
      bytes += bytesOfRows(linearizable.rows);
      if (next !== undefined || bytes > FURTHER_BYTES || clock.monotonicMs() > untilMs) break;
    }
    return all;
  }

  /**
   * Reads a page of the first partition. If that is all of it, the next partitions follow: as many as have about one
   * page of rows, and the empty ones between them. They are read at the same time, because most of the work for a small
   * partition is to ask for it. Every page but the last one ends its partition.
   */
  async #pages(
    partition: number,
    end: number,
    from: Uint8Array,
    early: EarlyJournals | undefined,
  ): Promise<readonly MergedPage[] | NotNow> {
    const count = Math.min(AHEAD_MAX, end - partition);
    const ahead = Array.from({ length: count }, (_, at) => partition + at);
    const empty = from.length === 0 ? await this.#merged.findEmpty(ahead) : new Set<number>();
    const read = async (each: number, start = new Uint8Array()): Promise<MergedPage | NotNow> =>
      empty.has(each) ? EMPTY_PAGE : this.#merged.read(each, start, early);
    const first = await read(partition, from.slice());
    // The end of a large partition says nothing about the size of the next ones.
    if (isNotNow(first) || first.next !== undefined || from.length > 0) {
      return isNotNow(first) ? first : [first];
    }
    const bytes = first.rows.reduce((sum, { versions }) => sum + versions.length, ROW_BYTES);
    const fitting = Math.min(PARTITIONS_MAX, Math.floor(FURTHER_BYTES / bytes));
    const further = ahead.slice(1);
    const tooMany = further.filter((each) => !empty.has(each))[fitting] ?? end;
    const rest = further.filter((each) => each < tooMany).map((each) => read(each));
    const pages = [first];
    for (const page of await Promise.all(rest)) {
      if (isNotNow(page)) break;
      pages.push(page);
      if (page.next !== undefined) break;
    }
    return pages;
  }

  /**
   * The buckets of which a write may be missing because some owners could not be read. An acknowledged write is on as
   * many nodes as its bucket asks for, so fewer unread nodes cannot hide it. A base lacks nothing that later changes
   * bring.
   */
  #incomplete(
    partition: number,
    { gaps, incompleteBuckets = [] }: CompletedPage,
    early: EarlyJournals | undefined,
  ): readonly string[] {
    const { ring } = this.#parts.cluster;
    if (early?.areAtAnyOf([...gaps.keys()]) === false) return incompleteBuckets;
    const ordinary = this.#parts.buckets.list().filter((bucket) => {
      const leftOut = early?.latePrimaries(ring, partition, bucket.n) ?? [];
      return mayHide(ring, [...new Set([...gaps.keys(), ...leftOut])], copiesOf(bucket));
    });
    return [...ordinary.map(({ name }) => name), ...incompleteBuckets];
  }
}

/** Pages without ordinary rows. Unlike `EMPTY_PAGE`, they may get linearizable keys. */
function blankPages(count: number): MergedPage[] {
  return Array.from({ length: Math.min(count, PARTITIONS_MAX) }, () => ({ ...EMPTY_PAGE }));
}

/** Where the next answer begins. */
type Cursor = Pick<
  MessageInitShape<typeof ReadClusterBackupResponseSchema>,
  "nextPartition" | "next" | "nextHave"
>;

interface Limits {
  /** The caller already has some versions of this row, and `have` is their clock. */
  readonly from: Uint8Array;
  readonly have: IntervalClock;
  readonly partitions: number;
  /** Where the next answer begins if all rows fit into this one. */
  readonly rest: Cursor;
}

/** Ends an answer early if the rows are too large for one message, if necessary within a row. */
function inParts(
  all: readonly MergedRow[],
  { from, have, partitions, rest }: Limits,
): Cursor & { rows: BackupRow[] } {
  const rows: BackupRow[] = [];
  let bytes = 0;
  for (const { rowKey, versions, fence = 0 } of all) {
    const next = { rows, nextPartition: partitionOfRow(rowKey, partitions), next: rowKey };
    if (rows.length > 0 && bytes + versions.length > PART_BYTES) return next;
    const had = bytesEqual(rowKey, from) ? have : IntervalClock.EMPTY;
    const part = nextPart(versions, had);
    const row = rowInGeneration(rowKey, 0);
    rows.push(create(BackupRowSchema, { row, versions: part.versions, fence }));
    bytes += part.versions.length;
    if (part.have !== undefined) return { ...next, nextHave: part.have };
  }
  return { rows, ...rest };
}
