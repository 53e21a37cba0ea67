import { existsSync, rmSync } from "node:fs";
import { stat } from "node:fs/promises";
import { availableParallelism } from "node:os";
import { resolve } from "node:path";
import {
  forgetRing,
  isUnused,
  type MetaEntry,
  markAllRecovering,
  type ShardMailbox,
  StorageError,
} from "@coterie/shard-engine";
import { checkForStart } from "./files/check-store.ts";
import { damagedLogsOf } from "./files/damaged-log.ts";
import { DirectoryLock } from "./files/directory-lock.ts";
import { diskSpaceOf } from "./files/disk-space.ts";
import { ensureDirectory, makeDirectory, syncDirectory } from "./files/durable-directory.ts";
import {
  absenceOf,
  countShards,
  lastCommitFileOf,
  logOf,
  removeCompactedCopy,
  replacementOf,
  shardFile,
  shardsOf,
  sideFiles,
} from "./files/shard-files.ts";
import { SqliteStore, type SqliteStoreOptions, withStore } from "./sqlite-store.ts";
import type { MailboxLimits } from "./thread/mailbox-limits.ts";
import { WorkerMailbox } from "./thread/worker-mailbox.ts";

export interface OpenShardsOptions extends SqliteStoreOptions, MailboxLimits {
  /** Created if it is missing. */
  readonly directory: string;
  /**
   * Number of shards. Each has its own file, thread and disk flushes. The first start of a directory fixes it. Default:
   * what the directory has. A new one gets `shardsDefault`.
   */
  readonly shards?: number;
  /** Number of shards of a new directory. Default: one for every 4 cores, and at least 1. */
  readonly shardsDefault?: number;
  /** Sets 8 MiB aside for each shard. On a full disk, it then refuses new data, but can still delete. Default false. */
  readonly reserve?: boolean;
  /** See `ShardEngineOptions`. */
  readonly maxDriftMs?: number;
  readonly siblingsMax?: number;
  readonly valueBytesMax?: number;
  /** Called if a shard's thread ends by itself. That is a bug, and the node must stop. */
  readonly onFailure?: (shard: number, error: Error) => void;
}

interface BackUpReport {
  readonly bytes: number;
  readonly seconds: number;
}

/** The shards of a data directory. The directory is locked until all of them are closed. */
export interface OpenShards {
  /** In the order of the shards. Close them one by one, or all together with `close`. */
  readonly mailboxes: readonly ShardMailbox[];
  /** The directory held no data before. */
  readonly created: boolean;
  /**
   * Logs that have lost commits, found by this start or an earlier one. Their shards were marked as recovering then.
   * The logs may hold the only copy, so they stay until an operator deletes them.
   */
  readonly damagedLogs: readonly string[];
  /**
   * Copies every shard into a new directory while reads and writes go on. Each copy is consistent in itself. The
   * directory appears when it is complete. Throws `StorageError`.
   */
  backUp(directory: string): Promise<BackUpReport>;
  /** Carries out all commands that were handed over, closes every mailbox and releases the lock. */
  close(): Promise<void>;
}

/**
 * Opens a data directory, with one SQLite file and one thread for each shard. Throws `StorageError` if it is in use,
 * damaged, incomplete or not ours. Then nothing has been changed.
 */
export function openShards(options: OpenShardsOptions): Promise<OpenShards> {
  return openNodeShards(options, async () => {});
}

/** The shards of a node whose start may still be refused. */
export interface NodeShards extends OpenShards {
  /** If the directory had no shards before, they are deleted when they are closed. */
  discardIfNew(): void;
}

/** Like `openShards`. `check` gets the node's stored facts before anything is changed, and throws to refuse them. */
export async function openNodeShards(
  options: OpenShardsOptions,
  check: (facts: readonly MetaEntry[]) => Promise<void>,
): Promise<NodeShards> {
  const directory = resolve(options.directory);
  const isMissing = !existsSync(directory);
  if (isMissing) await check([]);
  await ensureDirectory(directory);
  const lock = new DirectoryLock(directory);
  const mailboxes: WorkerMailbox[] = [];
  try {
    const isFirstStart = wasNeverUsed(directory);
    const found = isFirstStart ? shardsOf(directory) : countShards(directory);
    const shards = options.shards ?? (found || options.shardsDefault || defaultShards());
    if (found !== 0 && found !== shards) {
      throw new StorageError(
        "foreign",
        `${directory} has ${found} shards, and their number is fixed: it cannot be opened with ${shards}`,
      );
    }
    const files = Array.from({ length: shards }, (_, shard) => shardFile(directory, shard, shards));
    const [facts = []] = files.map((file, shard) =>
      absenceOf(file) === undefined ? checkForStart(file, shard, shards) : [],
    );
    if (!isMissing) await check(facts);
    for (const [shard, file] of files.entries()) {
      removeCompactedCopy(file);
      mailboxes.push(await openShard(directory, shard, shards, options));
    }
    for (const shard of await shardsAheadOfFirst(mailboxes)) {
      await mailboxes[shard]!.close();
      setBack(shardFile(directory, shard, shards));
      mailboxes[shard] = await openShard(directory, shard, shards, options);
    }
    await syncDirectory(directory);
    let isDiscarded = false;
    const released = Promise.all(mailboxes.map((mailbox) => mailbox.ended)).then(() => {
      // The first file goes last, so that an interruption leaves no later shard without it.
      for (const file of isDiscarded ? files.toReversed() : []) {
        for (const name of [...sideFiles(file), lastCommitFileOf(file), file])
          rmSync(name, { force: true });
      }
      lock.release();
    });
    return {
      mailboxes,
      created: isFirstStart,
      damagedLogs: files.flatMap(damagedLogsOf),
      discardIfNew: () => {
        isDiscarded = found === 0;
      },
      backUp: (target) => backUp(mailboxes, resolve(target)),
      close: async () => {
        await Promise.all(mailboxes.map((mailbox) => mailbox.close()));
        await released;
      },
    };
  } catch (error) {
    await Promise.all(mailboxes.map((mailbox) => mailbox.close()));
    lock.release();
    throw error;
  }
}

/**
 * Whether no node has used the directory yet. A first start may have been interrupted after it had created some of the
 * files, of which the last may be empty. They are created in order, and a node writes to the first one as soon as all
 * of them exist. A file is written before it gets a log or a last-commit file, so an empty file with either has lost
 * data.
 */
function wasNeverUsed(directory: string): boolean {
  const shards = shardsOf(directory);
  if (shards === 0) return true;
  const files = Array.from({ length: shards }, (_, shard) => shardFile(directory, shard, shards));
  const [first = "", ...later] = files;
  if (files.some((file) => existsSync(replacementOf(file)))) return false;
  if (absenceOf(first) !== undefined) {
    return (
      existsSync(first) &&
      ![logOf(first), lastCommitFileOf(first), ...later].some((file) => existsSync(file))
    );
  }
  if (later.every((file) => absenceOf(file) === undefined)) return false;
  return SqliteStore.inspect(first, isUnused);
}

/**
 * The shards that have a later ring than the node remembers, because its first shard has lost commits. They would
 * refuse the older ring with which the node starts.
 */
async function shardsAheadOfFirst(mailboxes: readonly WorkerMailbox[]): Promise<number[]> {
  if (mailboxes.length === 1) return [];
  const [first, ...later] = await Promise.all(mailboxes.map((mailbox) => mailbox.stats()));
  if (first!.recoveringPartitions.length === 0) return [];
  return later.filter(({ epoch }) => epoch > first!.epoch).map(({ shard }) => shard);
}

/** Makes a shard like a restored copy: it takes any ring, and vouches for nothing until it has recovered. */
function setBack(file: string): void {
  withStore(file, (store) => {
    markAllRecovering(store);
    forgetRing(store);
  });
}

async function openShard(
  directory: string,
  shard: number,
  shards: number,
  options: OpenShardsOptions,
): Promise<WorkerMailbox> {
  const { durability, cacheMiB, pageBytes, maxDriftMs, siblingsMax, valueBytesMax } = options;
  // A disk that does not tell its space works all the same.
  const space = options.reserve && (await diskSpaceOf(directory).catch(() => undefined));
  const data = {
    file: shardFile(directory, shard, shards),
    shard,
    shards,
    store: defined({ durability, cacheMiB, pageBytes }),
    ...(space && { reserve: space }),
    engine: defined({ maxDriftMs, siblingsMax, valueBytesMax }),
  };
  return WorkerMailbox.open(data, options, (error) => options.onFailure?.(shard, error));
}

async function backUp(
  mailboxes: readonly WorkerMailbox[],
  directory: string,
): Promise<BackUpReport> {
  const startedMs = performance.now();
  let bytes = 0;
  await makeDirectory(directory, async (partial) => {
    for (const [shard, mailbox] of mailboxes.entries()) {
      const file = shardFile(partial, shard, mailboxes.length);
      await mailbox.backUp(file);
      bytes += (await stat(file)).size;
    }
  });
  return { bytes, seconds: (performance.now() - startedMs) / 1000 };
}

export function defaultShards(): number {
  return Math.max(1, Math.floor(availableParallelism() / 4));
}

type Defined<T> = { [K in keyof T]?: Exclude<T[K], undefined> };

/** Removes the properties that are undefined. */
function defined<T extends object>(options: T): Defined<T> {
  return Object.fromEntries(
    Object.entries(options).filter(([, value]) => value !== undefined),
  ) as Defined<T>;
}
