import type { MessageInitShape } from "@bufbuild/protobuf";
import { mapConcurrently } from "@coterie/client/core";
import { sleep } from "@coterie/core";
import { parseRowKey } from "@coterie/shard-engine";
import type {
  BackupRow,
  Bucket,
  PlanClusterBackupResponse,
  ReadClusterBackupRequestSchema,
  ReadClusterBackupResponse,
} from "@coterie/wire";
import { writeManifest } from "../files/manifest-file.ts";
import { RowFileWriter } from "../files/row-file.ts";
import { clusterFaultOf } from "../model/backup-error.ts";
import { droppedSince } from "../model/dropped-buckets.ts";
import {
  type Checkpoint,
  linearizableBucketsOf,
  type PlainManifest,
  type RowFile,
  timeToText,
} from "../model/manifest.ts";
import type { Cluster } from "../ports/cluster.ts";
import type { Directory } from "../ports/directory.ts";
import { type Machine, randomId } from "../ports/machine.ts";
import { BackupCut } from "./backup-cut.ts";

export interface SaveOptions {
  readonly cluster: Cluster;
  readonly directory: Directory;
  /** For how long a cut is tried while nodes are missing. */
  readonly patienceMs?: number;
  readonly onProgress: (partitions: number, of: number, rows: number) => void;
  /** Called as soon as it is known that writes may be missing, and again when that concerns more nodes or buckets. */
  readonly onLack?: (unread: ReadonlyMap<string, string>, buckets: readonly string[]) => void;
}

/** What is saved, and how it becomes one state. */
export interface SaveScope {
  /** The rows end with a cut, for which the nodes keep journals this long. */
  readonly leaseMs?: number;
  /** The cursor of a follower, in place of a cut. */
  readonly baseOf?: Uint8Array;
  readonly onlyBucket?: string;
  readonly acceptLoss?: boolean;
}

export interface SavedCluster {
  /** Without `endedAt` if the backup is not complete. */
  readonly manifest: PlainManifest;
  /** Nodes that could not be read for some time, each with the reason as a clause. */
  readonly unread: ReadonlyMap<string, string>;
  /** Partitions that keep the backup from being complete, ascending, and the buckets that may lack writes in them. */
  readonly missing: { readonly partitions: readonly number[]; readonly buckets: readonly string[] };
}

/**
 * A backup has at most this many files with rows. One that was stopped continues with the first file that is missing.
 */
const FILES_MAX = 64;
/** Files that are written at the same time, from different partitions. More would take more from clients. */
const FILES_AT_ONCE = 4;
/** A node that does not answer gets this many further chances, with this pause before each. */
const RETRIES = 3;
const PAUSE_MS = 1_000;

const ONLY_NOW =
  "it was missing at the earlier attempt, whose files are kept: save it into a new directory";

const NOTHING: Uint8Array = new Uint8Array(0);

/**
 * Writes the files of a plain backup, and a checkpoint after each. The nodes merge the replicas of each partition
 * (`MergedRows` in packages/node), so each row comes once. Memory does not grow with the data.
 */
export class ClusterSaver {
  readonly #options: SaveOptions;
  readonly #scope: SaveScope;
  readonly #cluster: Cluster;
  readonly #machine: Machine;
  readonly #plan: PlanClusterBackupResponse;
  readonly #files: Map<string, RowFile>;
  readonly #buckets: Map<string, Bucket>;
  /** The generation in which each bucket was first seen. */
  readonly #generations: Map<string, number>;
  readonly #unread = new Map<string, string>();
  /** Nodes that answer now, and are missing from files that were kept. */
  readonly #passedOver = new Map<string, string>();
  /** Partitions of which acknowledged writes may be missing. */
  readonly #incomplete: Set<number>;
  readonly #incompleteBuckets: Set<string>;
  readonly #groupedBuckets: Set<string>;
  #checkpoint: Checkpoint;
  #saved: Promise<void> = Promise.resolve();
  #partitions = 0;
  #rows = 0;
  #epoch: number;
  #hasFences: boolean;
  /** How many nodes and buckets `onLack` has named. */
  #lacksTold = 0;

  constructor(
    options: SaveOptions,
    scope: SaveScope,
    plan: PlanClusterBackupResponse,
    checkpoint: Checkpoint,
  ) {
    this.#options = options;
    this.#scope = scope;
    this.#cluster = options.cluster;
    this.#machine = options.directory.machine;
    this.#plan = plan;
    this.#checkpoint = checkpoint;
    this.#epoch = checkpoint.epoch ?? 0;
    this.#hasFences = checkpoint.hasFences ?? checkpoint.files.length === 0;
    this.#files = new Map(checkpoint.files.map((file) => [file.name, file]));
    this.#buckets = new Map(checkpoint.buckets.map((each) => [each.name, each]));
    this.#generations = new Map(checkpoint.generations);
    this.#noteBuckets(plan.buckets);
    this.#groupedBuckets = new Set(checkpoint.groupedBuckets);
    this.#incomplete = new Set(checkpoint.incompletePartitions);
    this.#incompleteBuckets = new Set(checkpoint.incompleteBuckets);
  }

  async run(): Promise<SavedCluster> {
    const { directory } = this.#options;
    const { acceptLoss = false, leaseMs, onlyBucket } = this.#scope;
    const { id, follower = id } = this.#checkpoint;
    const cut =
      leaseMs === undefined
        ? undefined
        : new BackupCut(this.#cluster, directory, follower, leaseMs);
    try {
      const missing = cut ? await this.#saveWithCut(cut) : await this.#saveRows();
      const { cursor, uncutBuckets = [] } = this.#checkpoint;
      const isComplete = missing.length === 0 && (acceptLoss || uncutBuckets.length === 0);
      await this.#finish(isComplete);
      if (cursor !== undefined && (isComplete || onlyBucket)) await cut?.end();
      const buckets = [...this.#incompleteBuckets].sort();
      return {
        manifest: this.#checkpoint,
        unread: new Map([...this.#unread, ...this.#passedOver]),
        missing: { partitions: missing, buckets },
      };
    } finally {
      cut?.close();
    }
  }

  /** Rows are read again unless the journals for the cut have begun before them, and still exist. */
  async #saveWithCut(cut: BackupCut): Promise<number[]> {
    for (let hasExpired = false; ;) {
      if (this.#checkpoint.cursor === undefined && this.#needsCut) {
        const cursor = this.#machine.codecs.toBase64(await cut.begin());
        this.#files.clear();
        await this.#save({ cursor, follower: cut.follower, awaitsNodes: undefined });
      }
      const cursor = this.#cursor;
      if (cursor !== undefined) {
        cut.keepJournals();
        await this.#save({ changes: undefined, uncutBuckets: undefined });
      }
      const missing = await this.#saveRows();
      if (cursor === undefined && !this.#needsCut) return missing;
      try {
        if (cursor === undefined) continue;
        await this.#saveCut(cut, cursor);
        return missing;
      } catch (error) {
        if (hasExpired || clusterFaultOf(error)?.kind !== "expired") throw error;
        hasExpired = true;
        await this.#save({ cursor: undefined });
      }
    }
  }

  get #cursor(): Uint8Array | undefined {
    const { cursor } = this.#checkpoint;
    return (
      this.#scope.baseOf ??
      (cursor === undefined ? undefined : this.#machine.codecs.fromBase64(cursor))
    );
  }

  get #linearizable(): readonly string[] {
    const all = linearizableBucketsOf({ buckets: [...this.#buckets.values()] });
    return all.filter((name) => name === (this.#scope.onlyBucket ?? name));
  }

  get #needsCut(): boolean {
    return this.#linearizable.length > 0;
  }

  async #saveCut(cut: BackupCut, cursor: Uint8Array): Promise<void> {
    const { patienceMs = 0 } = this.#options;
    // No cut helps a bucket whose rows were read without a majority.
    const isLost = (name: string): boolean =>
      this.#incomplete.size > 0 && this.#incompleteBuckets.has(name);
    const { changes, mark, gaps } = await cut.save({
      cursor,
      patienceMs,
      isGoodEnough: ({ incompleteBuckets }) =>
        this.#linearizable.every((name) => isLost(name) || !incompleteBuckets.includes(name)),
      onAnswer: ({ rows, buckets }) => {
        this.#noteBuckets(buckets);
        this.#noteGroups(rows);
      },
    });
    const uncutBuckets = this.#linearizable.filter(
      (name) => isLost(name) || mark.incompleteBuckets.includes(name),
    );
    for (const { node, reason } of uncutBuckets.length > 0 ? gaps : [])
      this.#unread.set(node, this.#unread.get(node) ?? reason);
    this.#epoch = Math.max(this.#epoch, mark.epoch);
    await this.#save({ changes: changes.length > 0 ? changes : undefined, uncutBuckets });
  }

  /** Returns the partitions that keep the backup from being complete. */
  async #saveRows(): Promise<number[]> {
    const { partitions } = this.#plan;
    const count = Math.min(FILES_MAX, partitions);
    const each = partitions / count;
    const missing: number[] = [];
    [this.#partitions, this.#rows] = [0, 0];
    const saved = mapConcurrently(Array(count).keys(), FILES_AT_ONCE, (number) =>
      this.#saveFile(number, number * each, (number + 1) * each),
    );
    for await (const incomplete of saved) missing.push(...incomplete);
    return missing;
  }

  /**
   * Writes the rows of partitions `from` … `end` - 1. Returns the partitions that keep the file from being complete.
   * Such a file is kept, because it is better than none. A later attempt replaces it if it can read more.
   */
  async #saveFile(number: number, from: number, end: number): Promise<Iterable<number>> {
    const { directory } = this.#options;
    const { acceptLoss } = this.#scope;
    const name = `rows-${String(number).padStart(2, "0")}`;
    const known = this.#files.get(name);
    if (known !== undefined && known.unread === undefined) {
      this.#progress(end - from, known.rows);
      return [];
    }
    const incomplete = new Set<number>();
    let isVain = false;
    const writer = await RowFileWriter.create(directory, name);
    try {
      let next = { partition: from, from: NOTHING, have: NOTHING };
      while (next.partition < end) {
        const page = await this.#read({
          ...next,
          end,
          cursor: this.#cursor,
          linearizableBucket: this.#scope.onlyBucket,
        });
        this.#epoch = Math.max(this.#epoch, page.epoch);
        this.#hasFences &&= page.epoch > 0;
        for (const partition of page.incomplete) incomplete.add(partition);
        for (const name of page.incompleteBuckets) this.#incompleteBuckets.add(name);
        if (page.incomplete.length > 0) this.#tellLack();
        isVain ||=
          incomplete.size > 0 && known?.unread !== undefined && !this.#readsMore(known.unread);
        const { partition } = next;
        if (isVain && page.next.length > 0) {
          // The earlier file stays. Of the other partitions it only counts whether they can be read.
          next = { partition: page.nextPartition + 1, from: NOTHING, have: NOTHING };
        } else {
          next = { partition: page.nextPartition, from: page.next, have: page.nextHave };
        }
        if (!isVain) await writer.write(page.rows);
        this.#noteBuckets(page.buckets);
        this.#noteGroups(page.rows);
        this.#progress(next.partition - partition, page.rows.length);
      }
      if (isVain) {
        for (const id of known!.unread!)
          if (!this.#unread.has(id)) this.#passedOver.set(id, ONLY_NOW);
      } else {
        // A crash must not leave the checksum of the earlier file beside the new one. With another id, a restore
        // that was stopped does not take the new file for done.
        if (this.#files.delete(name))
          await this.#save({ awaitsNodes: undefined, id: randomId(this.#machine) });
        const file = await writer.finish(name);
        const unread = [...this.#unread.keys()];
        this.#files.set(name, incomplete.size > 0 ? { ...file, unread } : file);
        for (let partition = from; partition < end; partition++) this.#incomplete.delete(partition);
        for (const partition of incomplete) this.#incomplete.add(partition);
        await this.#save({});
      }
    } finally {
      await writer.close();
    }
    return acceptLoss ? [] : incomplete;
  }

  /** Whether all nodes of an earlier attempt are read, and another. Its file may be all that is left of a node. */
  #readsMore(unreadThen: readonly string[]): boolean {
    const unread = [...this.#unread.keys()];
    return unread.length < unreadThen.length && unread.every((id) => unreadThen.includes(id));
  }

  #tellLack(): void {
    const count = this.#unread.size + this.#incompleteBuckets.size;
    if (count === this.#lacksTold) return;
    this.#lacksTold = count;
    this.#options.onLack?.(this.#unread, [...this.#incompleteBuckets].sort());
  }

  async #read(
    request: MessageInitShape<typeof ReadClusterBackupRequestSchema>,
  ): Promise<ReadClusterBackupResponse> {
    for (let tries = 0; ; tries++) {
      const page = await this.#cluster.ask("readClusterBackup", request);
      const isNews = page.gaps.some(({ node }) => !this.#unread.has(node));
      if (!isNews || tries === RETRIES) {
        for (const { node, reason } of page.gaps) this.#unread.set(node, reason);
        return page;
      }
      await sleep(this.#machine.timers, PAUSE_MS);
    }
  }

  #noteBuckets(buckets: readonly Bucket[]): void {
    for (const bucket of buckets) {
      const { name, generation } = bucket;
      if (!this.#buckets.has(name) && generation > 0) this.#generations.set(name, generation);
      this.#buckets.set(name, bucket);
    }
  }

  #noteGroups(rows: readonly BackupRow[]): void {
    for (const { row: rowKey } of rows) {
      const { bucket, keyGroup } = parseRowKey(rowKey);
      if (keyGroup !== undefined) this.#groupedBuckets.add(bucket);
    }
  }

  async #finish(isComplete: boolean): Promise<void> {
    const droppedAmong = this.#checkpoint.buckets.map(({ name }) => name);
    const now = await this.#cluster.ask("listBuckets", { droppedAmong });
    const droppedBuckets = droppedSince(this.#checkpoint, now);
    await this.#save({
      ...(isComplete && { endedAt: timeToText(this.#machine.clock.nowMs()), cursor: undefined }),
      awaitsNodes: isComplete ? undefined : true,
      feeds: now.buckets.flatMap(({ name, feedKeepMs }) =>
        feedKeepMs ? { bucket: name, keepMs: feedKeepMs } : [],
      ),
      ...(droppedBuckets.length > 0 && { droppedBuckets }),
    });
  }

  #progress(partitions: number, rows: number): void {
    this.#partitions += partitions;
    this.#rows += rows;
    this.#options.onProgress(this.#partitions, this.#plan.partitions, this.#rows);
  }

  async #save(more: Partial<Checkpoint>): Promise<void> {
    const unreadNodes = Math.max(this.#unread.size, this.#checkpoint.unreadNodes ?? 0);
    this.#checkpoint = {
      ...this.#checkpoint,
      ...more,
      ...(unreadNodes > 0 && { unreadNodes }),
      epoch: this.#epoch,
      hasFences: this.#hasFences,
      ...(this.#generations.size > 0 && { generations: [...this.#generations] }),
      ...(this.#groupedBuckets.size > 0 && { groupedBuckets: [...this.#groupedBuckets].sort() }),
      buckets: [...this.#buckets.values()].sort((a, b) => (a.name < b.name ? -1 : 1)),
      files: [...this.#files.values()].sort((a, b) => (a.name < b.name ? -1 : 1)),
      incompletePartitions: [...this.#incomplete].sort((a, b) => a - b),
      incompleteBuckets: this.#incomplete.size > 0 ? [...this.#incompleteBuckets].sort() : [],
    };
    this.#saved = this.#saved.then(() => writeManifest(this.#options.directory, this.#checkpoint));
    await this.#saved;
  }
}
