import { existsSync } from "node:fs";
import { chmod, constants, copyFile } from "node:fs/promises";
import { join, resolve } from "node:path";
import type { FoundDamage } from "@coterie/shard-engine";
import {
  forgetMembers,
  forgetRing,
  leaveCluster,
  markAllRecovering,
  markReplacement,
  StorageError,
} from "@coterie/shard-engine";
import { damageOfBackup } from "../sqlite-error.ts";
import { SqliteStore, withStore } from "../sqlite-store.ts";
import { checkStore } from "./check-store.ts";
import { makeDirectory } from "./durable-directory.ts";
import { markStandalone } from "./open-file.ts";
import { createPrivateFile, PRIVATE_FILE } from "./private-files.ts";
import {
  absenceOf,
  countShards,
  expectData,
  hasLog,
  shardFile,
  shardsOf,
  sideFiles,
} from "./shard-files.ts";

export interface RestoreOptions {
  /**
   * Takes the copy out of its cluster, by making a new record of the first start from the old one. Without it, the copy
   * is the node that was backed up.
   */
  readonly replaceFirstStart?: (firstStart: Uint8Array) => Uint8Array;
  /** Restores a backup although some of its rows are damaged or missing. Default false. */
  readonly acceptLoss?: boolean | undefined;
  /** Gets the bytes and the rows that have been checked so far. */
  readonly onProgress?: (bytes: number, rows: number) => void;
}

/**
 * Creates a new data directory from a backup, and verifies the checksum of each row. Throws `StorageError`.
 *
 * By default the copy is the node that was backed up, with its id and identity, and takes its place. So the original
 * must not run again. The copy lacks what the cluster has acknowledged since. So every partition starts as recovering:
 * it takes writes, and counts for no read quorum until it has caught up. The copy forgets the addresses of the other
 * members, so that it meets no cluster unless it is told to.
 */
export async function restore(
  backup: string,
  directory: string,
  options: RestoreOptions = {},
): Promise<void> {
  const { replaceFirstStart } = options;
  const shards = shardsOfBackup(backup);
  const check = checker(options);
  await makeDirectory(resolve(directory), async (partial) => {
    for (let shard = 0; shard < shards; shard++) {
      const file = shardFile(partial, shard, shards);
      createPrivateFile(file);
      await copyFile(shardFile(backup, shard, shards), file, constants.COPYFILE_FICLONE);
      // The copy has got the permissions of the backup.
      await chmod(file, PRIVATE_FILE);
      asBackup(file, shardFile(backup, shard, shards), () => {
        const { gaps, wasClosed } = SqliteStore.inspect(file, (store) => ({
          ...check(store),
          wasClosed: store.commits.wasClosed,
        }));
        // The file of a stopped node lacks nothing, although its last-commit file is not copied.
        if (wasClosed) markStandalone(file);
        prepareCopy(file, gaps, replaceFirstStart);
      });
    }
  });
}

function prepareCopy(
  file: string,
  gaps: FoundDamage["gaps"],
  replaceFirstStart: RestoreOptions["replaceFirstStart"],
): void {
  withStore(file, (store) => {
    const transaction = store.begin();
    for (const gap of gaps) transaction.mend(gap);
    transaction.commit();
    if (replaceFirstStart !== undefined) {
      leaveCluster(store, replaceFirstStart);
    } else {
      markAllRecovering(store);
      markReplacement(store);
      forgetMembers(store);
      forgetRing(store);
    }
  });
}

/** Checks the backup of one node as `restore` does, where it is, and changes nothing. Throws `StorageError`. */
export function checkNodeBackup(backup: string, options: RestoreOptions): void {
  const shards = shardsOfBackup(backup);
  const check = checker(options);
  for (let shard = 0; shard < shards; shard++) {
    const file = shardFile(backup, shard, shards);
    asBackup(file, file, () => SqliteStore.inspect(file, check));
  }
}

function shardsOfBackup(backup: string): number {
  expectData(backup, "name a directory that `coterie backup` has made");
  const shards = shardsOf(backup);
  for (let shard = 0; shard < shards; shard++) {
    const file = shardFile(backup, shard, shards);
    const absence = absenceOf(file);
    if (absence !== undefined) throw new StorageError("corrupt", `${absence}: use another backup`);
    // A log has the node's latest writes, and is not copied. An empty one matters only if the node may still run.
    const mayRun = existsSync(join(backup, "lock")) && sideFiles(file).length > 0;
    if (!mayRun && !hasLog(file)) continue;
    throw new StorageError(
      "io",
      `${backup} is no backup, but the data of a node that runs or was killed: make a backup with \`coterie backup --one-node\`. If that node is gone, \`coterie compact ${backup}\` writes its logs into its files, which can then be restored`,
    );
  }
  return countShards(backup);
}

/** Returns a function that checks one store after the other, and throws for damage that was not accepted. */
function checker({ acceptLoss, onProgress }: RestoreOptions): (store: SqliteStore) => FoundDamage {
  const sums = { bytes: 0, rows: 0 };
  return (store) => {
    const found = checkStore(store, (bytes, rows) => {
      sums.bytes += bytes;
      sums.rows += rows;
      onProgress?.(sums.bytes, sums.rows);
    });
    const { damaged, gaps } = found;
    if (acceptLoss || damaged + gaps.length === 0) return found;
    const what = `rows with a wrong checksum: ${damaged}, places where rows are missing: ${gaps.length}`;
    const cure = "use another backup, or add --accept-loss to restore all other rows";
    throw new StorageError("corrupt", `${store.file} is damaged (${what}): ${cure}`);
  };
}

/** Works on a backup's file or a copy of it. Errors name the `original`, and give no advice meant for a node. */
function asBackup(file: string, original: string, work: () => void): void {
  try {
    work();
  } catch (error) {
    if (!(error instanceof StorageError) || error.kind !== "corrupt") throw error;
    throw damageOfBackup(error, file, original);
  }
}
