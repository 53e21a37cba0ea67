import type { Store } from "@coterie/client";
import { mapConcurrently } from "@coterie/client/core";
import { compareBytes, toHex } from "@coterie/core";
import { nodesInWords } from "@coterie/core/internal";
import { parseRowKey } from "@coterie/shard-engine";
import { EMPTY_VERSIONS, encodeVersions } from "@coterie/versions";
import {
  type BackupRow,
  BackupRowSchema,
  create,
  type GetStatusResponse,
  type ListBucketsResponse,
} from "@coterie/wire";
import { CliError } from "../cli-error.ts";
import { clusterAddresses } from "../cluster/cluster-address.ts";
import { ClusterAdmin } from "../cluster/cluster-admin.ts";
import type { ClusterOptions } from "../cluster/cluster-options.ts";
import { clusterTime } from "../cluster/cluster-time.ts";
import { withStore } from "../cluster/with-store.ts";
import { quantityToText } from "../output/table.ts";
import { type BackupFacts, linearizableBucketsOf } from "./backup-directory.ts";
import { type DeletedKeys, type Row, Undeleter } from "./deleted-keys.ts";
import { droppedSince } from "./dropped-buckets.ts";
import { NodePool, onNewNodes } from "./node-pool.ts";
import { createBuckets, restoreFeeds, restoreIndexes } from "./restore-buckets.ts";
import { type RestoreJob, RestoreProgress } from "./restore-progress.ts";
import { type RestoredUsers, restoreRevocations, restoreUsers } from "./restore-users.ts";
import { restoredEpoch } from "./restored-epoch.ts";
import {
  bytesOfKey,
  copyOf,
  pagesOf,
  type SavedKey,
  type SortedKeys,
  shareBefore,
} from "./sorted-keys.ts";

export interface RestoreOptions extends RestoreJob {
  /** How to reach the cluster. The deadline does not count. */
  readonly access: ClusterOptions;
  /** The content of the backup, which was checked. */
  readonly facts: BackupFacts;
  readonly keys: SortedKeys;
  /** How long a part may fail before the command gives up. */
  readonly patienceMs: number;
  /** Restores into a cluster that has data. */
  readonly merge: boolean;
  /**
   * With `merge`: writes keys again that were deleted since the backup. False: does not look for them. Undefined:
   * counts them.
   */
  readonly undelete?: boolean;
  /** Only these buckets, and no users. Undefined: everything. */
  readonly buckets?: readonly string[] | undefined;
  /** New tokens of locks are above this one, whatever the backup says. */
  readonly aboveToken?: number | undefined;
  readonly onNote: (sentence: string) => void;
  /** `share` goes from 0 to 1. */
  readonly onProgress: (share: number, rows: number) => void;
}

/** Rows are sent in pages of about this size, and this many pages at the same time. */
const PAGE = { items: Infinity, bytes: 256 * 1024 };
const PAGES_AT_ONCE = 8;
/** How often the progress is stored. */
const SAVE_MS = 1_000;
const NO_VERSIONS = encodeVersions(EMPTY_VERSIONS);
const GROUPS_LEVEL = 3;

export interface Restored {
  /** Rows of the backup that the cluster has taken. */
  readonly rows: number;
  readonly users: RestoredUsers;
  /** Buckets that were left out, because they were dropped. */
  readonly skipped: readonly string[];
  /** Undefined if nobody looked for them. */
  readonly deleted: DeletedKeys | undefined;
}

/**
 * Merges the rows of a backup into a running cluster, whatever its size and its number of partitions. Then its users
 * get their rights.
 */
export function restoreCluster(options: RestoreOptions): Promise<Restored> {
  if (!options.merge || options.undelete === false) return restoreInto(options, undefined);
  return withStore(options.access, (store) => restoreInto(options, store));
}

/** With a store, keys that were deleted since the backup are looked for. */
async function restoreInto(options: RestoreOptions, store: Store | undefined): Promise<Restored> {
  const { access, facts, patienceMs, merge, undelete = false, onNote, onProgress } = options;
  const cluster = new ClusterAdmin({ ...access, timeoutMs: patienceMs });
  const status = await cluster.ask("getStatus", {});
  const progress = new RestoreProgress(options, toHex(status.clusterId));
  const stopped = await progress.load();
  const owners = status.nodes.filter(({ owner }) => owner);
  const buckets = options.buckets && new Set(options.buckets);
  const listed = await cluster.ask("listBuckets", {});
  // A bucket that does not exist is empty, whatever the others have.
  const existing = listed.buckets.find(({ name }) => buckets?.has(name))?.name;
  const isNew = buckets !== undefined && existing === undefined;
  if (stopped === undefined && !merge && !isNew) checkEmpty(status, existing);
  const skipped = bucketsToSkip(listed, toHex(status.clusterId), options);
  const isWanted = (name: string): boolean => buckets?.has(name) ?? !skipped.has(name);
  // A drop since the stopped restore has also dropped the rows that it had sent.
  const dropped = droppedSince({ ...facts, generations: stopped?.generations ?? [] }, listed);
  const done = dropped.some(isWanted) ? undefined : stopped;
  checkGroups(status, facts.groupedBuckets?.find(isWanted));
  const hasTokens = options.aboveToken !== undefined || linearizableBucketsOf(facts).some(isWanted);
  const minEpoch = hasTokens
    ? await restoredEpoch(options, toHex(status.clusterId), Date.now())
    : 0;
  let metOldNode = false;
  const pool = new NodePool(cluster, clusterAddresses(access.cluster), patienceMs);
  pool.add(status.clusterId, owners);
  const send = async (rows: BackupRow[]): Promise<void> => {
    const { epoch } = await onNewNodes(() => pool.write("restoreRows", { rows, minEpoch }));
    if (epoch >= minEpoch || metOldNode) return;
    metOldNode = true;
    onNote(
      "a node of release 0.2.0 restores no fences and raises no tokens: upgrade all nodes, and run this again with --merge",
    );
  };
  const merging = { merge: (row: Row) => send([create(BackupRowSchema, row)]), undelete };
  const undeleter =
    store &&
    new Undeleter(
      { ...merging, store, clusterTime: clusterTime(pool), timeoutMs: patienceMs },
      done?.deleted,
    );
  try {
    if (done !== undefined) onNote(`continuing after ${quantityToText(done.rows ?? 0, "row")}`);
    const saved = facts.buckets.filter(({ name }) => isWanted(name));
    const existing = await createBuckets(pool, status, saved, onNote);
    // Before the rows, so that the indexes need no building.
    await restoreIndexes(pool, options, saved, existing);
    const created = await pool.ask("listBuckets", {});
    const generations = created.buckets.map(({ name, generation }) => [name, generation] as const);
    let { upTo, rows = 0 } = done ?? {};
    let savedMs = 0;
    const save = async (): Promise<void> => {
      await progress.save({ upTo, rows, generations, deleted: undeleter?.found }, onNote);
      savedMs = performance.now();
    };
    await save();
    const members = status.nodes.map(({ id }) => id);
    // The cluster of the backup knows its revocations, and may have taken some back since.
    const isOtherCluster = toHex(status.clusterId) !== facts.clusterId;
    const unheard =
      buckets === undefined && isOtherCluster
        ? await restoreRevocations(pool, options, members)
        : [];
    // A request without rows raises the tokens at every owner. The cluster of the backup mostly has them already.
    const mustRise = isOtherCluster || options.aboveToken !== undefined || status.epoch < minEpoch;
    if (hasTokens && mustRise) await send([]);
    const sentBefore = Buffer.from(upTo ?? "", "hex");
    const isDue = ({ row }: SavedKey): boolean =>
      compareBytes(row, sentBefore) > 0 && isWanted(parseRowKey(row).bucket);
    const pages = pagesOf(keysToSend(options.keys, isDue), bytesOfKey, PAGE);
    const sent = mapConcurrently(pages, PAGES_AT_ONCE, async (page) => {
      const parts = page.flatMap((key) => key.parts);
      // A page of one key may be large: each of its parts has up to 4 MiB.
      for (const some of page.length === 1 ? parts.map((part) => [part]) : [parts])
        await send(some);
      await undeleter?.lookAt(page);
      return page;
    });
    try {
      for await (const page of sent) {
        const { row } = page.at(-1)!;
        upTo = toHex(row);
        for (const { parts } of page) rows += parts.length;
        onProgress(shareBefore(row), rows);
        if (performance.now() > savedMs + SAVE_MS) await save();
      }
    } finally {
      await save();
    }
    onProgress(1, rows);
    // After the rows, each of which would otherwise get an entry that no consumer reads.
    await restoreFeeds(pool, options, saved, existing);
    const known = buckets === undefined ? (facts.users ?? []) : [];
    const given = await restoreUsers(pool, access, known);
    const users = { ...given, unheard: [...new Set([...unheard, ...given.unheard])] };
    await progress.remove();
    return { rows, users, skipped: [...skipped], deleted: undeleter?.found };
  } finally {
    pool.close();
  }
}

/** The wanted keys, with rows as the nodes take them. */
async function* keysToSend(
  keys: SortedKeys,
  isWanted: (key: SavedKey) => boolean,
): AsyncGenerator<SavedKey[]> {
  for await (const batch of keys) {
    yield batch.filter(isWanted).map((key) => {
      const row = copyOf(key.row);
      // A deleted linearizable key may have nothing but its fence.
      const parts = key.parts.map(({ versions, fence }) =>
        create(BackupRowSchema, {
          row,
          versions: versions.length > 0 ? copyOf(versions) : NO_VERSIONS,
          fence,
        }),
      );
      return { row, step: key.step, parts };
    });
  }
}

/** A dropped bucket comes back into a cluster with data only if the operator names it. */
function bucketsToSkip(
  listed: ListBucketsResponse,
  clusterId: string,
  { facts, buckets, merge, onNote }: RestoreOptions,
): ReadonlySet<string> {
  if (buckets !== undefined) return new Set();
  const skipped = new Set(facts.droppedBuckets);
  if (merge) {
    // The generations of two clusters have nothing to do with each other.
    const now = clusterId === facts.clusterId ? listed : { ...listed, buckets: [] };
    for (const name of droppedSince(facts, now)) skipped.add(name);
  }
  for (const name of skipped) {
    onNote(
      `bucket "${name}" was dropped, and is left out. To bring it back, run this with --merge --bucket ${name}`,
    );
  }
  return skipped;
}

/** Nodes would refuse only the first row of a group, when others are restored already. */
function checkGroups({ featureLevel }: GetStatusResponse, groupedBucket: string | undefined): void {
  if (groupedBucket === undefined || featureLevel >= GROUPS_LEVEL) return;
  throw new CliError(
    "usage",
    `bucket "${groupedBucket}" of the backup has groups of keys, which need feature level ${GROUPS_LEVEL}: upgrade all nodes, and run "coterie upgrade finalize". Nothing was restored`,
  );
}

/** Throws `CliError` unless it is certain that the cluster has no data. `existing`: a bucket that was asked for. */
function checkEmpty({ nodes }: GetStatusResponse, existing: string | undefined): void {
  const owners = nodes.filter(({ owner }) => owner);
  const held = owners.map(({ rows, hints, linearizableKeys }) => rows + hints + linearizableKeys);
  const rows = Math.max(...held);
  if (rows > 0 && existing !== undefined) {
    throw new CliError(
      "usage",
      `bucket "${existing}" exists already, in a cluster that has data. Drop the bucket first to replace it, or add --merge to keep its keys beside those of the backup`,
    );
  }
  if (rows > 0) {
    throw new CliError(
      "usage",
      `the cluster has data already (at least ${quantityToText(rows, "row")}, deleted ones included). Restore into a new cluster, or add --merge to keep this data beside that of the backup`,
    );
  }
  // Others may know the version of a node that does not answer. If its disk is silent, the numbers are older.
  const silent = owners
    .filter(({ uptimeMs, diskSilent }) => uptimeMs === 0 || diskSilent)
    .map(({ id }) => id);
  if (silent.length === 0) return;
  throw new CliError(
    "unavailable",
    `${nodesInWords(silent)} cannot say whether the cluster is empty: start it first, or try again`,
  );
}
