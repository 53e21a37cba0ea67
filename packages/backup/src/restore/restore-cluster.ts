import type { Store } from "@coterie/client/core";
import { mapConcurrently } from "@coterie/client/core";
import { compareBytes, fromHex, toHex } from "@coterie/core";
import { parseRowKey } from "@coterie/shard-engine";
import { EMPTY_VERSIONS, encodeVersions } from "@coterie/versions";
import {
  type BackupRow,
  BackupRowSchema,
  type Bucket,
  create,
  type GetStatusResponse,
  type ListBucketsResponse,
} from "@coterie/wire";
import {
  bytesOfKey,
  copyOf,
  pagesOf,
  type SavedKey,
  type SortedKeys,
  shareBefore,
} from "../files/sorted-keys.ts";
import { BackupError } from "../model/backup-error.ts";
import { droppedSince } from "../model/dropped-buckets.ts";
import { linearizableBucketsOf } from "../model/manifest.ts";
import type { OnNote } from "../model/note.ts";
import type { Cluster } from "../ports/cluster.ts";
import type { SavedState } from "../read/backup.ts";
import { type DeletedKeys, type Row, Undeleter } from "./deleted-keys.ts";
import { withoutReplaced } from "./replaced-versions.ts";
import { createBuckets, restoreFeeds, restoreIndexes } from "./restore-buckets.ts";
import { type Done, type RestoreJob, RestoreProgress } from "./restore-progress.ts";
import {
  type RestoredUsers,
  type Restorer,
  restoreRevocations,
  restoreUsers,
} from "./restore-users.ts";
import { restoredEpoch } from "./restored-epoch.ts";

export interface RestoreOptions extends RestoreJob {
  readonly cluster: Cluster;
  /** With a store, keys that were deleted since the backup are counted, and with `undelete` written again. */
  readonly store?: Store | undefined;
  /** Undefined without TLS. */
  readonly restorer?: Restorer | undefined;
  /** How long a part may fail before the command gives up. */
  readonly patienceMs: number;
  /** Restores into a cluster that has data. */
  readonly merge: boolean;
  /** New tokens of locks are above this one, whatever the backup says. */
  readonly aboveToken?: number | undefined;
  readonly onNote: OnNote;
  /** `share` goes from 0 to 1. */
  readonly onProgress: (share: number, rows: number) => void;
}

/** Rows are sent in pages of about this size, and this many pages at the same time. */
const PAGE = { items: Infinity, bytes: 256 * 1024 };
const PAGES_AT_ONCE = 8;
/** How often the progress is stored. */
const SAVE_MS = 1_000;
const NO_VERSIONS = encodeVersions(EMPTY_VERSIONS);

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
 * get their permissions.
 */
export async function restoreCluster(options: RestoreOptions): Promise<Restored> {
  const { cluster, backup, mark, merge, aboveToken, onNote } = options;
  const state = backup.stateAt(mark);
  const status = await cluster.ask("getStatus", {});
  const isOtherCluster = toHex(status.clusterId) !== backup.manifest.clusterId;
  const progress = new RestoreProgress(options, toHex(status.clusterId));
  const stopped = await progress.load();
  const owners = status.nodes.filter(({ owner }) => owner);
  const buckets = options.buckets && new Set(options.buckets);
  const droppedAmong = state.buckets.map(({ name }) => name);
  const listed = await cluster.ask("listBuckets", { droppedAmong });
  // A bucket that does not exist is empty, whatever the others have.
  const taken = listed.buckets.find(({ name }) => buckets?.has(name))?.name;
  const isNew = buckets !== undefined && taken === undefined;
  if (stopped === undefined && !merge && !isNew) checkEmpty(status, taken);
  const skipped = bucketsToSkip(state, listed, isOtherCluster, options);
  const isWanted = (name: string): boolean => buckets?.has(name) ?? !skipped.has(name);
  // A drop since the stopped restore has also dropped the rows that it had sent.
  const dropped = droppedSince({ ...state, generations: stopped?.generations ?? [] }, listed);
  const done = dropped.some(isWanted) ? undefined : stopped;
  const hasTokens = aboveToken !== undefined || linearizableBucketsOf(state).some(isWanted);
  const ageMs = backup.directory.machine.clock.nowMs() - mark.firstMs;
  // Tokens must rise above those of the newest moment, whichever one is restored.
  const minEpoch = hasTokens
    ? restoredEpoch({ epoch: await backup.highestEpoch(), ageMs, isOtherCluster, aboveToken })
    : 0;
  const send: Send = async (rows) => {
    await cluster.write("restoreRows", { rows, minEpoch });
  };
  cluster.meet(status.clusterId, owners);

  if (done !== undefined) onNote({ type: "continuing", rows: done.rows ?? 0 });
  const saved = state.buckets.filter(({ name }) => isWanted(name));
  const existing = await createBuckets(cluster, status, saved, onNote);
  // Before the rows, so that the indexes need no building.
  await restoreIndexes(cluster, options, saved, existing);
  const created = await cluster.ask("listBuckets", {});
  const generations = created.buckets.map(({ name, generation }) => [name, generation] as const);
  const begun = { upTo: done?.upTo, rows: done?.rows ?? 0, generations, deleted: done?.deleted };
  await progress.save(begun, onNote);
  const members = status.nodes.map(({ id }) => id);
  // The cluster of the backup knows its revocations, and may have taken some back since.
  const unheard =
    buckets === undefined && isOtherCluster
      ? await restoreRevocations(cluster, options, state, members)
      : [];
  // A request without rows raises the tokens at every owner. The cluster of the backup mostly has them already.
  const mustRise = isOtherCluster || aboveToken !== undefined || status.epoch < minEpoch;
  if (hasTokens && mustRise) await send([]);

  // Only the buckets that a backup was made from have seen its writes, and can have forgotten them. An incomplete
  // backup may be from the other side of a cut.
  const unrelated = new Set([...droppedSince(state, listed), ...mark.incompleteBuckets]);
  const same =
    merge && !isOtherCluster ? listed.buckets.filter(({ name }) => !unrelated.has(name)) : [];
  const { rows, deleted } = await restoreKeys(options, send, isWanted, progress, begun, same);
  // After the rows, each of which would otherwise get an entry that no consumer reads.
  await restoreFeeds(cluster, options, { ...state, buckets: saved }, existing);
  const known = buckets === undefined ? (state.users ?? []) : [];
  const given = await restoreUsers(cluster, options.restorer, known);
  const users = { ...given, unheard: [...new Set([...unheard, ...given.unheard])] };
  await progress.remove();
  return { rows, users, skipped: [...skipped], deleted };
}

type Send = (rows: BackupRow[]) => Promise<void>;

/**
 * Sends the keys of the wanted buckets that come after `begun`, and stores how far it has got. `same`: the buckets of
 * the cluster from which the backup was made.
 */
async function restoreKeys(
  options: RestoreOptions,
  send: Send,
  isWanted: (bucket: string) => boolean,
  progress: RestoreProgress,
  begun: Done,
  same: readonly Bucket[],
): Promise<Pick<Restored, "rows" | "deleted">> {
  const { cluster, store, backup, mark, undelete = false, onNote, onProgress } = options;
  const { machine } = backup.directory;
  const merge = (row: Row): Promise<void> => send([create(BackupRowSchema, row)]);
  const parts = { cluster, machine, merge, undelete, timeoutMs: options.patienceMs };
  const undeleter = store && new Undeleter({ ...parts, store }, begun.deleted);
  let { upTo, rows = 0 } = begun;
  let savedMs = machine.clock.monotonicMs();
  const save = async (): Promise<void> => {
    await progress.save({ ...begun, upTo, rows, deleted: undeleter?.found }, onNote);
    savedMs = machine.clock.monotonicMs();
  };
  const sentBefore = fromHex(upTo ?? "") ?? new Uint8Array(0);
  const isDue = ({ rowKey }: SavedKey): boolean =>
    compareBytes(rowKey, sentBefore) > 0 && isWanted(parseRowKey(rowKey).bucket);
  const byName = new Map(same.map((bucket) => [bucket.name, bucket]));
  const pages = pagesOf(keysToSend(backup.keysAt(mark), isDue), bytesOfKey, PAGE);
  const sent = mapConcurrently(pages, PAGES_AT_ONCE, async (page) => {
    const parts = await withoutReplaced(cluster, byName, page);
    // A page of one key may be large: each of its parts has up to 7 MiB.
    for (const some of page.length === 1 ? parts.map((part) => [part]) : [parts])
      if (some.length > 0) await send(some);
    await undeleter?.lookAt(page);
    return page;
  });
  try {
    for await (const page of sent) {
      const { rowKey } = page.at(-1)!;
      upTo = toHex(rowKey);
      for (const { parts } of page) rows += parts.length;
      onProgress(shareBefore(rowKey), rows);
      if (machine.clock.monotonicMs() > savedMs + SAVE_MS) await save();
    }
  } finally {
    await save();
  }
  onProgress(1, rows);
  return { rows, deleted: undeleter?.found };
}

/** The wanted keys, with rows as the nodes take them. */
async function* keysToSend(
  keys: SortedKeys,
  isWanted: (key: SavedKey) => boolean,
): AsyncGenerator<SavedKey[]> {
  for await (const batch of keys) {
    yield batch.filter(isWanted).map((key) => {
      const rowKey = copyOf(key.rowKey);
      // A deleted linearizable key may have nothing but its fence.
      const parts = key.parts.map(({ versions, fence }) =>
        create(BackupRowSchema, {
          row: rowKey,
          versions: versions.length > 0 ? copyOf(versions) : NO_VERSIONS,
          fence,
        }),
      );
      return { rowKey, step: key.step, parts };
    });
  }
}

/** A dropped bucket comes back into a cluster with data only if the operator names it. */
function bucketsToSkip(
  state: SavedState,
  listed: ListBucketsResponse,
  isOtherCluster: boolean,
  { buckets, merge, onNote }: RestoreOptions,
): ReadonlySet<string> {
  if (buckets !== undefined) return new Set();
  const skipped = new Set(state.droppedBuckets);
  if (merge) {
    // The generations of two clusters have nothing to do with each other.
    const now = isOtherCluster ? { ...listed, buckets: [] } : listed;
    for (const name of droppedSince(state, now)) skipped.add(name);
  }
  for (const bucket of skipped) onNote({ type: "bucketSkipped", bucket });
  return skipped;
}

/** Throws `BackupError` unless it is certain that the cluster has no data. `existing`: a bucket that was asked for. */
function checkEmpty({ nodes }: GetStatusResponse, existing: string | undefined): void {
  const owners = nodes.filter(({ owner }) => owner);
  const held = owners.map((node) => node.rows + node.hints);
  const rows = Math.max(...held);
  if (rows > 0) throw new BackupError({ type: "hasData", rows, bucket: existing });
  // Others may know the version of a node that does not answer. If its disk is silent, the numbers are older.
  const silent = owners
    .filter(({ uptimeMs, diskSilent }) => uptimeMs === 0 || diskSilent)
    .map(({ id }) => id);
  if (silent.length > 0) throw new BackupError({ type: "mayHaveData", silent });
}
