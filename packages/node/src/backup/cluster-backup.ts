import { create, type MessageInitShape } from "@bufbuild/protobuf";
import {
  ByteReader,
  ByteWriter,
  bytesEqual,
  CodecError,
  compareBytes,
  type NodeId,
  type RowKey,
  sleep,
} from "@coterie/core";
import { nodesInWords } from "@coterie/core/internal";
import { oldAndNewOwners, type RingView } from "@coterie/hash-ring";
import type { Bucket, LinearizableKey } from "@coterie/quorum";
import { stepToEpoch } from "@coterie/rebalance";
import { parseRowKey, partitionOfRow } from "@coterie/shard-engine";
import { IntervalClock } from "@coterie/vector-clock";
import { decodeVersions } from "@coterie/versions";
import {
  type BackupRow,
  Error_Code,
  type PlanClusterBackupResponse,
  PlanClusterBackupResponseSchema,
  type ReadClusterBackupRequest,
  type ReadClusterBackupResponse,
  ReadClusterBackupResponseSchema,
  type RestoreRowsRequest,
  type RestoreRowsResponse,
  RestoreRowsResponseSchema,
  type Bucket as WireBucket,
} from "@coterie/wire";
import {
  type ReadRowsRequest,
  type ReadRowsResponse,
  type RecordClusterBackupResponse,
  RecordClusterBackupResponseSchema,
} from "@coterie/wire/internal";
import { bucketOfRow, rowInGeneration } from "../buckets/bucket-of-row.ts";
import { whyNoGroups } from "../cluster/feature-levels.ts";
import type { CoreWith } from "../core/core.ts";
import { yieldMs } from "../overload/yield-ms.ts";
import { bytesOfRows, type CopiedRow } from "../replicas/cluster-replicas.ts";
import type { NodeStore } from "../storage/node-store.ts";
import { bucketToWire } from "../wire/bucket.ts";
import { type Failure, failure } from "../wire/failure.ts";
import { decodeCursor } from "./backup-cursor.ts";
import { EarlyJournals } from "./early-journals.ts";
import {
  type Base,
  LinearizableRows,
  type LinearizableRowsParts,
  PAGE_MS,
} from "./linearizable-rows.ts";
import {
  type MergedPage,
  type MergedRow,
  MergedRows,
  type MergedRowsParts,
} from "./merged-rows.ts";
import { type PresentRowsParts, readPresentRows } from "./present-rows.ts";
import { ReplicaPages, type ReplicaPagesParts } from "./replica-pages.ts";
import { RestoredRows, type RestoredRowsParts } from "./restored-rows.ts";
import { clockOf, nextPart, PART_BYTES } from "./row-parts.ts";

export type ClusterBackupParts = ReplicaPagesParts &
  Omit<MergedRowsParts, "pages"> &
  LinearizableRowsParts &
  PresentRowsParts &
  RestoredRowsParts &
  CoreWith<
    | "store"
    | "readiness"
    | "ringRegister"
    | "installedRing"
    | "reportPoller"
    | "clockCheck"
    | "slownessMs"
    | "copyPace"
  >;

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
/** Versions are exact numbers up to epoch 2^21. A restore leaves the last 97,000 epochs to the life of the cluster. */
const EPOCH_MAX = 2_000_000;

const LAST_BACKUP = "last-backup";

/** When this node last heard of a complete backup of the cluster, in wall time. 0: never. Throws `StoreFailure`. */
export async function lastBackupMs(store: Pick<NodeStore, "meta">): Promise<number> {
  const [entry] = await store.meta(LAST_BACKUP);
  return entry === undefined ? 0 : 1_000 * new ByteReader(entry.value).uint32();
}

/** Throws `StoreFailure`. */
export function recordBackup(store: Pick<NodeStore, "putMeta">, atMs: number): Promise<void> {
  return store.putMeta(LAST_BACKUP, new ByteWriter(4).uint32(Math.floor(atMs / 1_000)).finish());
}

/** An acknowledged write of the bucket is on at least this many nodes of one region. */
export function copiesOf({ w, wLowest = w, wMin }: Bucket): number {
  return Math.min(wLowest, wMin);
}

/** Whether a write with this many copies may be on these owners only. A small region has fewer copies to give. */
export function mayHide(ring: RingView, unread: readonly NodeId[], copies: number): boolean {
  return ring.regions.some((region) => {
    const { owners } = ring.inRegion(region).record;
    const count = unread.filter((id) => ring.regionOf(id) === region).length;
    return count >= Math.min(copies, owners.length || copies);
  });
}

/** Reads the data of the whole cluster for a backup, and takes in the data of one. */
export class ClusterBackup {
  readonly #parts: ClusterBackupParts;
  readonly #merged: MergedRows;
  readonly #restored: RestoredRows;
  readonly #linearizable: LinearizableRows;

  constructor(parts: ClusterBackupParts) {
    this.#parts = parts;
    this.#merged = new MergedRows({ ...parts, pages: new ReplicaPages(parts) });
    this.#restored = new RestoredRows(parts);
    this.#linearizable = new LinearizableRows(parts);
  }

  plan(): PlanClusterBackupResponse | Failure {
    const { cluster, readiness, buckets } = this.#parts;
    if (readiness.whyNotReady !== undefined)
      return failure(Error_Code.NOT_READY, readiness.whyNotReady);
    return create(PlanClusterBackupResponseSchema, {
      clusterId: cluster.clusterId,
      partitions: cluster.ring.record.partitions,
      buckets: this.#definitions(buckets.listForClients().map(({ name }) => name)),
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
    const { cluster, readiness, clock, timers, slownessMs, linearizableBuckets } = this.#parts;
    if (readiness.whyNotReady !== undefined)
      return failure(Error_Code.NOT_READY, readiness.whyNotReady);
    const refusal = linearizableBuckets.list().length > 0 ? this.#clockRefusal() : undefined;
    if (refusal !== undefined) return refusal;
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
        leaveEpoch: () => this.#leaveEpoch(cursor.epoch),
      },
    );
    const restMs = yieldMs(clock.monotonicMs() - beganMs, slownessMs());
    if (restMs > 0) await sleep(timers, restMs);
    if (typeof pages === "string") {
      const detail = `partition ${partition} cannot be read now: ${pages}. Try again in a moment`;
      return failure(Error_Code.UNAVAILABLE, detail);
    }
    const rows = pages.flatMap((page) => page.rows).filter(({ row }) => this.#hasBucket(row));
    const { next } = pages.at(-1)!;
    const following = partition + pages.length;
    const rest =
      next === undefined ? { nextPartition: following } : { nextPartition: following - 1, next };
    const names = new Set(rows.map(({ row }) => parseRowKey(row).bucket));
    const gaps = new Map(pages.flatMap((page) => [...page.gaps]));
    const incomplete = pages.map((page, at) => this.#incomplete(partition + at, page, early));
    return create(ReadClusterBackupResponseSchema, {
      ...inParts(rows, { from, have, partitions, rest }),
      buckets: this.#definitions([...names]),
      epoch: cluster.ring.record.epoch,
      gaps: [...gaps].map(([node, reason]) => ({ node, reason })),
      incomplete: incomplete.flatMap((buckets, at) => (buckets.length > 0 ? partition + at : [])),
      incompleteBuckets: [...new Set(incomplete.flat())],
    });
  }

  /**
   * Makes the caller ask another node for linearizable keys. Whoever reads or writes one whose time is over deletes its
   * value for the whole cluster, so a node that knows of its wrong clock leaves that to others. One that does not know
   * deletes nothing too early: see `ClockCheck.clusterMs`.
   */
  #clockRefusal(): Failure | undefined {
    const { trouble } = this.#parts.clockCheck;
    if (trouble === undefined) return undefined;
    const detail = `this node cannot tell which linearizable keys have expired: ${trouble}`;
    return failure(Error_Code.UNAVAILABLE, detail);
  }

  /** False if the bucket was dropped since the row was read. Its name may be that of another one now. */
  #hasBucket(row: RowKey): boolean {
    const { buckets, linearizableBuckets } = this.#parts;
    return (bucketOfRow(buckets, row) ?? bucketOfRow(linearizableBuckets, row)) !== undefined;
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
    pages: readonly MergedPage[] | string,
    base: Base | undefined,
  ): Promise<readonly CompletedPage[] | string> {
    if (typeof pages === "string" || this.#parts.linearizableBuckets.list().length === 0)
      return pages;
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
      if (typeof linearizable === "string") return linearizable;
      const { next = page.next, incompleteBuckets } = linearizable;
      const ordinary = page.rows.filter(
        ({ row }) =>
          this.#linearizable.keyOf(row) === undefined &&
          (next === undefined || compareBytes(row, next) < 0),
      );
      const rows = [...ordinary, ...linearizable.rows];
      rows.sort((a, b) => compareBytes(a.row, b.row));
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
  ): Promise<readonly MergedPage[] | string> {
    const count = Math.min(AHEAD_MAX, end - partition);
    const ahead = Array.from({ length: count }, (_, at) => partition + at);
    const empty = from.length === 0 ? await this.#merged.findEmpty(ahead) : new Set<number>();
    const read = async (each: number, start = new Uint8Array()): Promise<MergedPage | string> =>
      empty.has(each) ? EMPTY_PAGE : this.#merged.read(each, start, early);
    const first = await read(partition, from.slice());
    // The end of a large partition says nothing about the size of the next ones.
    if (typeof first === "string" || first.next !== undefined || from.length > 0) {
      return typeof first === "string" ? first : [first];
    }
    const bytes = first.rows.reduce((sum, { versions }) => sum + versions.length, ROW_BYTES);
    const fitting = Math.min(PARTITIONS_MAX, Math.floor(FURTHER_BYTES / bytes));
    const further = ahead.slice(1);
    const tooMany = further.filter((each) => !empty.has(each))[fitting] ?? end;
    const rest = further.filter((each) => each < tooMany).map((each) => read(each));
    const pages = [first];
    for (const page of await Promise.all(rest)) {
      if (typeof page === "string") break;
      pages.push(page);
      if (page.next !== undefined) break;
    }
    return pages;
  }

  /** Reads single keys for an undo. */
  async readRows(request: ReadRowsRequest, withinMs: number): Promise<ReadRowsResponse | Failure> {
    const { whyNotReady } = this.#parts.readiness;
    if (whyNotReady !== undefined) return failure(Error_Code.NOT_READY, whyNotReady);
    const have = clockOf(request.have);
    if (have === undefined) return failure(Error_Code.INVALID, "`have` is not a clock");
    return readPresentRows(this.#parts, request, have, withinMs);
  }

  /** Merges rows of a backup. All of them are on disk when it succeeds. After a failure some may be. */
  async restore(
    { rows, minEpoch }: RestoreRowsRequest,
    withinMs: number,
  ): Promise<RestoreRowsResponse | Failure> {
    const { self, readiness, clock, copyPace } = this.#parts;
    if (readiness.whyNotReady !== undefined)
      return failure(Error_Code.NOT_READY, readiness.whyNotReady);
    const ordinary: CopiedRow[] = [];
    const keys: (BackupRow & { key: LinearizableKey })[] = [];
    for (const row of rows) {
      const bucket = await this.#check(row);
      if ("$typeName" in bucket) return bucket;
      if ("row" in bucket) keys.push({ ...row, key: bucket });
      else
        ordinary.push({
          row: rowInGeneration(row.row, bucket.generation),
          versions: row.versions,
          bucket,
        });
    }
    const deadlineMs = clock.monotonicMs() + withinMs;
    const refusal = await (rows.length === 0 && minEpoch > 0
      ? this.#reachEpochEverywhere(minEpoch)
      : this.#reachEpoch(minEpoch));
    if (refusal !== undefined) return refusal;
    // Pauses get half of the time. A caller that gave up would send the rows again, and they would count twice.
    const mayGoOn = (): boolean => clock.monotonicMs() < deadlineMs - withinMs / 2;
    const copy = { purpose: "other", mayGoOn } as const;
    if (rows.length > 0 && (await copyPace.waitForThrottle(copy)) !== undefined) {
      const detail =
        "this node's throttle leaves no room for more rows now: try again, or raise it";
      return failure(Error_Code.UNAVAILABLE, detail);
    }
    copyPace.spend(copy, bytesOfRows(rows));
    const beganMs = clock.monotonicMs();
    const obstacles = await Promise.all([
      this.#restored.store(ordinary, deadlineMs),
      ...keys.map(({ key, versions, fence }) =>
        this.#linearizable.restore(key, versions, minEpoch > 0 ? fence : 0),
      ),
    ]);
    await copyPace.rest(copy, self, beganMs, rows.length);
    const obstacle = obstacles.find((each) => each !== undefined);
    const { epoch } = this.#parts.cluster.ring.record;
    if (obstacle === undefined) return create(RestoreRowsResponseSchema, { epoch });
    const detail = `too few replicas have taken a row (${obstacle}). Sending it again does no harm`;
    return failure(Error_Code.IN_DOUBT, detail);
  }

  /**
   * A restore begins with this. It skips more epochs than a forced ring does. So a ring that is forced at an owner that
   * has missed the step would go back to lower tokens.
   */
  async #reachEpochEverywhere(epoch: number): Promise<Failure | undefined> {
    const refusal = (await this.#checkOwners(0)) ?? (await this.#reachEpoch(epoch));
    if (refusal !== undefined) return refusal;
    await this.#parts.ringGossip.spread();
    return this.#checkOwners(epoch);
  }

  /** For a base that cannot read all primaries. Returns why the ring stays in this epoch, or undefined. */
  async #leaveEpoch(epoch: number): Promise<string | undefined> {
    const refusal = await this.#reachEpoch(epoch + 1, "begin an epoch for the backup");
    if (refusal === undefined) await this.#parts.ringGossip.spread();
    return refusal?.message;
  }

  /** Refuses unless every owner answers, and has reached this epoch. */
  async #checkOwners(epoch: number): Promise<Failure | undefined> {
    const { cluster, reportPoller } = this.#parts;
    const reports = await reportPoller.poll();
    const missing = oldAndNewOwners(cluster.ring.record).filter(
      (id) => (reports.get(id)?.epoch ?? -1) < epoch,
    );
    if (missing.length === 0) return undefined;
    const detail = `every owner must confirm that the tokens of locks rise: start or remove ${nodesInWords(missing)}, and try again`;
    return failure(Error_Code.UNAVAILABLE, detail);
  }

  /** The epoch leads each version. So one step of the ring raises the versions of all keys, also of absent ones. */
  async #reachEpoch(
    epoch: number,
    purpose = "raise the tokens of locks",
  ): Promise<Failure | undefined> {
    const { cluster, ringRegister, installedRing } = this.#parts;
    if (cluster.ring.record.epoch >= epoch) return undefined;
    if (epoch > EPOCH_MAX) {
      const detail = `tokens cannot rise to epoch ${epoch}, because ${EPOCH_MAX} is the most: move linearizable buckets with export and import`;
      return failure(Error_Code.INVALID, detail);
    }
    const step = await ringRegister.replaceRecord((record) => stepToEpoch(record, epoch));
    await installedRing.untilInstalled();
    if (step.type === "done" || cluster.ring.record.epoch >= epoch) return undefined;
    const detail = `a majority of the owners must agree to ${purpose}: ${step.reason}`;
    return failure(Error_Code.UNAVAILABLE, detail);
  }

  async #check({ row, versions, fence }: BackupRow): Promise<Bucket | LinearizableKey | Failure> {
    const { buckets, peers } = this.#parts;
    if (!Number.isSafeInteger(fence) || fence < 0) {
      return failure(Error_Code.INVALID, `a fence is a whole number from 0 on, not ${fence}`);
    }
    try {
      const { bucket: name, keyGroup } = parseRowKey(row);
      decodeVersions(versions);
      const key = this.#linearizable.keyOf(row);
      const why = keyGroup && whyNoGroups(this.#parts.cluster.ring.record, key !== undefined);
      if (why !== undefined) return failure(Error_Code.INVALID, why);
      if (key !== undefined) return this.#clockRefusal() ?? key;
      // It may have been created a moment ago at another node.
      if (buckets.get(name) === undefined) {
        await Promise.all(peers.up().map((id) => buckets.exchangeWith(id)));
      }
      const bucket = buckets.get(name);
      if (bucket !== undefined) return bucket;
      return failure(Error_Code.BUCKET_UNKNOWN, `there is no bucket "${name}": create it first`);
    } catch (error) {
      if (!(error instanceof CodecError)) throw error;
      return failure(Error_Code.INVALID, `a row cannot be decoded: ${error.message}`);
    }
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
): Cursor & { rows: MergedRow[] } {
  const rows: MergedRow[] = [];
  let bytes = 0;
  for (const { row, versions, fence = 0 } of all) {
    const next = { rows, nextPartition: partitionOfRow(row, partitions), next: row };
    if (rows.length > 0 && bytes + versions.length > PART_BYTES) return next;
    const had = bytesEqual(row, from) ? have : IntervalClock.EMPTY;
    const part = nextPart(versions, had);
    rows.push({ row: rowInGeneration(row, 0), versions: part.versions, fence });
    bytes += part.versions.length;
    if (part.have !== undefined) return { ...next, nextHave: part.have };
  }
  return { rows, ...rest };
}
