import { randomUUID } from "node:crypto";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import type { MessageInitShape } from "@bufbuild/protobuf";
import { mapConcurrently } from "@coterie/client/core";
import { toHex } from "@coterie/core";
import { parseRowKey } from "@coterie/shard-engine";
import type {
  BackupRow,
  Bucket,
  PlanClusterBackupResponse,
  ReadClusterBackupRequestSchema,
  ReadClusterBackupResponse,
} from "@coterie/wire";
import { CliError } from "../cli-error.ts";
import { clusterAddresses } from "../cluster/cluster-address.ts";
import { ClusterAdmin } from "../cluster/cluster-admin.ts";
import type { ClusterOptions } from "../cluster/cluster-options.ts";
import { BackupCut, CUTS_LEVEL } from "./backup-cut.ts";
import {
  type BackupFacts,
  type BackupLock,
  checkBackup,
  lacksNothing,
  linearizableBucketsOf,
  lockBackup,
  openBackup,
  writeFacts,
} from "./backup-directory.ts";
import { droppedSince } from "./dropped-buckets.ts";
import { NodePool, onNewNodes } from "./node-pool.ts";
import { type RowFile, RowFileWriter } from "./row-file.ts";

export interface SaveOptions {
  /** How to reach the cluster. The deadline does not count. */
  readonly access: ClusterOptions;
  readonly directory: string;
  /** How long a part may fail before the command gives up. */
  readonly patienceMs: number;
  /** Completes the backup although acknowledged writes may be missing. */
  readonly acceptLoss: boolean;
  /** Accepts a complete backup of this cluster in the directory, if it is not damaged. */
  readonly once?: boolean;
  /** The rows are the base of a following backup, which has taken this cursor before. */
  readonly baseOf?: Uint8Array;
  /** Saves only this linearizable bucket, for an export. Nobody will continue or record this backup. */
  readonly onlyBucket?: string;
  /** Called when an earlier attempt is continued, or is complete already. */
  readonly onContinue: (facts: BackupFacts) => void;
  readonly onProgress: (partitions: number, of: number, rows: number) => void;
}

export interface SavedCluster {
  /** Without `endedAt` if the backup is not complete. */
  readonly facts: BackupFacts;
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
/** How long the nodes have to note a complete backup. One of them is enough for the alert. */
const RECORD_MS = 3_000;
/** The nodes note the present time. For a backup that is older than this, that would silence the alert wrongly. */
const FRESH_MS = 3_600_000;
/** A backup that is continued later than this reads all rows again, because its journals are gone. */
const LEASE_MS = { backup: 24 * 3_600_000, export: 600_000 };

/**
 * Saves all data of a cluster into one directory while it serves. The nodes merge the replicas of each partition
 * (`MergedRows` in packages/node), so each row comes once. Memory does not grow with the data.
 */
export async function saveCluster(options: SaveOptions): Promise<SavedCluster> {
  const { access, patienceMs } = options;
  const cluster = new ClusterAdmin({ ...access, timeoutMs: patienceMs });
  const plan = await onNewNodes(() => cluster.ask("planClusterBackup", {}));
  const { users, revokedCertificates, removedNodes } = await cluster.ask("listUsers", {});
  const pool = new NodePool(cluster, clusterAddresses(access.cluster), patienceMs);
  pool.add(plan.clusterId, plan.nodes);
  let lock: BackupLock | undefined;
  try {
    lock = await lockBackup(options.directory);
    const clusterId = toHex(plan.clusterId);
    const { partitions } = plan;
    const { facts, continued } = await openBackup(
      options.directory,
      { clusterId, partitions },
      options.once,
    );
    if (facts.endedAt !== undefined) {
      options.onContinue(facts);
      return await acceptComplete(options, pool, facts);
    }
    const [replaced] = droppedSince(facts, { buckets: plan.buckets, dropped: [] });
    if (replaced !== undefined) {
      throw new CliError(
        "usage",
        `bucket "${replaced}" was dropped and created again, so the unfinished backup in ${options.directory} would lack its data: name a new directory`,
      );
    }
    if (continued) options.onContinue(facts);
    const revoked = [...revokedCertificates, ...removedNodes.map((id) => `node/${id}`)];
    const saved = await new ClusterSaver(options, lock, pool, plan, {
      ...facts,
      users,
      revoked,
    }).run();
    if (saved.facts.endedAt !== undefined) await record(options, pool, saved.facts);
    return saved;
  } finally {
    lock?.release();
    pool.close();
  }
}

/** Ends the work of a command that was stopped after it had completed the backup. */
async function acceptComplete(
  options: SaveOptions,
  pool: NodePool,
  facts: BackupFacts,
): Promise<SavedCluster> {
  const { directory, onProgress } = options;
  const rows = facts.files.reduce((sum, file) => sum + file.rows, 0);
  let [checked, files] = [0, 1];
  await checkBackup(directory, {
    begin: (count) => {
      files = count;
    },
    step: () => {
      const share = ++checked / files;
      onProgress(Math.floor(share * facts.partitions), facts.partitions, Math.floor(share * rows));
    },
  });
  if (Date.now() - Date.parse(facts.endedAt!) < FRESH_MS) await record(options, pool, facts);
  return { facts, unread: new Map(), missing: { partitions: [], buckets: [] } };
}

/** Tells the nodes of a complete backup, for their alert. A base is none: only its first mark can be restored. */
async function record(
  { baseOf, onlyBucket }: SaveOptions,
  pool: NodePool,
  facts: BackupFacts,
): Promise<void> {
  if (lacksNothing(facts) && !baseOf && !onlyBucket)
    await pool.tellAll("recordClusterBackup", RECORD_MS);
}

const NOTHING: Uint8Array = new Uint8Array(0);

class ClusterSaver {
  readonly #options: SaveOptions;
  readonly #lock: BackupLock;
  readonly #pool: NodePool;
  readonly #plan: PlanClusterBackupResponse;
  readonly #files: Map<string, RowFile>;
  readonly #buckets: Map<string, Bucket>;
  /** The generation in which each bucket was first seen. */
  readonly #generations: Map<string, number>;
  readonly #unread = new Map<string, string>();
  /** Partitions of which acknowledged writes may be missing. */
  readonly #incomplete: Set<number>;
  readonly #incompleteBuckets: Set<string>;
  readonly #groupedBuckets: Set<string>;
  #facts: BackupFacts;
  #saved: Promise<void> = Promise.resolve();
  #partitions = 0;
  #rows = 0;
  #epoch: number;
  #hasFences: boolean;

  constructor(
    options: SaveOptions,
    lock: BackupLock,
    pool: NodePool,
    plan: PlanClusterBackupResponse,
    facts: BackupFacts,
  ) {
    this.#options = options;
    this.#lock = lock;
    this.#pool = pool;
    this.#plan = plan;
    this.#facts = facts;
    this.#epoch = facts.epoch ?? 0;
    this.#hasFences = facts.hasFences ?? facts.files.length === 0;
    this.#files = new Map(facts.files.map((file) => [file.name, file]));
    this.#buckets = new Map(facts.buckets.map((each) => [each.name, each]));
    this.#generations = new Map(facts.generations);
    this.#noteBuckets(plan.buckets);
    this.#groupedBuckets = new Set(facts.groupedBuckets);
    this.#incomplete = new Set(facts.incompletePartitions);
    this.#incompleteBuckets = new Set(facts.incompleteBuckets);
  }

  async run(): Promise<SavedCluster> {
    const { acceptLoss, baseOf, onlyBucket } = this.#options;
    const cut = new BackupCut(
      this.#pool,
      this.#facts.follower ?? this.#facts.id,
      onlyBucket ? LEASE_MS.export : LEASE_MS.backup,
    );
    try {
      const missing = baseOf === undefined ? await this.#saveWithCut(cut) : await this.#saveRows();
      const { cursor, uncutBuckets = [] } = this.#facts;
      const isComplete = missing.length === 0 && (acceptLoss || uncutBuckets.length === 0);
      await this.#finish(isComplete);
      if (cursor !== undefined && (isComplete || onlyBucket)) await cut.end();
      const buckets = [...this.#incompleteBuckets].sort();
      return {
        facts: this.#facts,
        unread: this.#unread,
        missing: { partitions: missing, buckets },
      };
    } finally {
      cut.close();
    }
  }

  /** Rows are read again unless the journals for the cut have begun before them, and still exist. */
  async #saveWithCut(cut: BackupCut): Promise<number[]> {
    for (let hasExpired = false; ; ) {
      if (this.#facts.cursor === undefined && (await this.#needsCut())) {
        const cursor = Buffer.from(await cut.begin()).toString("base64");
        this.#files.clear();
        await this.#save({ cursor, follower: cut.follower, awaitsNodes: undefined });
      }
      const cursor = this.#cursor;
      if (cursor !== undefined) {
        cut.keepJournals();
        await this.#save({ changes: undefined, uncutBuckets: undefined });
      }
      const missing = await this.#saveRows();
      if (cursor === undefined && !(await this.#needsCut())) return missing;
      try {
        if (cursor === undefined) continue;
        await this.#saveCut(cut, cursor);
        return missing;
      } catch (error) {
        if (hasExpired || !(error instanceof CliError && error.code === "cursor_expired"))
          throw error;
        hasExpired = true;
        await this.#save({ cursor: undefined });
      }
    }
  }

  get #cursor(): Uint8Array | undefined {
    const { cursor } = this.#facts;
    return (
      this.#options.baseOf ?? (cursor === undefined ? undefined : Buffer.from(cursor, "base64"))
    );
  }

  get #linearizable(): readonly string[] {
    const all = linearizableBucketsOf({ ...this.#facts, buckets: [...this.#buckets.values()] });
    return all.filter((name) => name === (this.#options.onlyBucket ?? name));
  }

  async #needsCut(): Promise<boolean> {
    if (this.#linearizable.length === 0) return false;
    return (await this.#pool.ask("getStatus", {})).featureLevel >= CUTS_LEVEL;
  }

  async #saveCut(cut: BackupCut, cursor: Uint8Array): Promise<void> {
    const { directory, patienceMs } = this.#options;
    // No cut helps a bucket whose rows were read without a majority.
    const isLost = (name: string): boolean =>
      this.#incomplete.size > 0 && this.#incompleteBuckets.has(name);
    const { changes, mark, gaps } = await cut.save({
      directory,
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
   * Such a file is kept, because it is better than none. A later attempt replaces it if it can read another node.
   */
  async #saveFile(number: number, from: number, end: number): Promise<Iterable<number>> {
    const { directory, acceptLoss } = this.#options;
    const name = `rows-${String(number).padStart(2, "0")}`;
    const known = this.#files.get(name);
    if (known !== undefined && known.unread === undefined) {
      this.#progress(end - from, known.rows);
      return [];
    }
    const incomplete = new Set<number>();
    let isVain = false;
    const writer = await RowFileWriter.create(join(directory, name));
    try {
      let next = { partition: from, from: NOTHING, have: NOTHING };
      while (next.partition < end) {
        const page = await this.#read({
          ...next,
          end,
          cursor: this.#cursor,
          linearizableBucket: this.#options.onlyBucket,
        });
        this.#epoch = Math.max(this.#epoch, page.epoch);
        this.#hasFences &&= page.epoch > 0;
        for (const partition of page.incomplete) incomplete.add(partition);
        for (const name of page.incompleteBuckets) this.#incompleteBuckets.add(name);
        isVain ||=
          incomplete.size > 0 && known?.unread?.every((id) => this.#unread.has(id)) === true;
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
      if (!isVain) {
        // A crash must not leave the checksum of the earlier file beside the new one. With another id, a restore
        // that was stopped does not take the new file for done.
        if (this.#files.delete(name))
          await this.#save({ awaitsNodes: undefined, id: randomUUID() });
        this.#lock.confirm?.();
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

  async #read(
    request: MessageInitShape<typeof ReadClusterBackupRequestSchema>,
  ): Promise<ReadClusterBackupResponse> {
    for (let tries = 0; ; tries++) {
      const page = await this.#pool.ask("readClusterBackup", request);
      const isNews = page.gaps.some(({ node }) => !this.#unread.has(node));
      if (!isNews || tries === RETRIES) {
        for (const { node, reason } of page.gaps) this.#unread.set(node, reason);
        return page;
      }
      await pause(PAUSE_MS);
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
    for (const { row } of rows) {
      const { bucket, keyGroup } = parseRowKey(row);
      if (keyGroup !== undefined) this.#groupedBuckets.add(bucket);
    }
  }

  async #finish(isComplete: boolean): Promise<void> {
    const now = await this.#pool.ask("listBuckets", {});
    const droppedBuckets = droppedSince(this.#facts, now);
    await this.#save({
      ...(isComplete && { endedAt: new Date().toISOString(), cursor: undefined }),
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

  async #save(more: Partial<BackupFacts>): Promise<void> {
    this.#facts = {
      ...this.#facts,
      ...more,
      epoch: this.#epoch,
      hasFences: this.#hasFences,
      ...(this.#generations.size > 0 && { generations: [...this.#generations] }),
      ...(this.#groupedBuckets.size > 0 && { groupedBuckets: [...this.#groupedBuckets].sort() }),
      buckets: [...this.#buckets.values()].sort((a, b) => (a.name < b.name ? -1 : 1)),
      files: [...this.#files.values()].sort((a, b) => (a.name < b.name ? -1 : 1)),
      incompletePartitions: [...this.#incomplete].sort((a, b) => a - b),
      incompleteBuckets: this.#incomplete.size > 0 ? [...this.#incompleteBuckets].sort() : [],
    };
    this.#saved = this.#saved.then(() =>
      writeFacts(this.#options.directory, this.#facts, this.#lock),
    );
    await this.#saved;
  }
}
