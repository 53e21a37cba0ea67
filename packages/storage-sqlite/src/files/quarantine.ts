import { existsSync, lstatSync, renameSync, rmSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { systemClock } from "@coterie/core";
import { copyMeta, markAllRecovering, StorageError } from "@coterie/shard-engine";
import { isUnreadable } from "../sqlite-error.ts";
import { SqliteStore, withStore } from "../sqlite-store.ts";
import { checkStore } from "./check-store.ts";
import { damagedLogsOf } from "./damaged-log.ts";
import { DirectoryLock } from "./directory-lock.ts";
import { ensureDirectory, syncDirectory } from "./durable-directory.ts";
import { markStandalone } from "./open-file.ts";
import {
  absenceOf,
  DATA_OF_A_NODE,
  expectData,
  lastCommitFileOf,
  replacementOf,
  shardFile,
  shardsOf,
  sideFiles,
} from "./shard-files.ts";

/** A shard that starts empty again. */
interface QuarantinedShard {
  readonly shard: number;
  /** What was wrong, in one sentence. */
  readonly reason: string;
  /** Whether the node's identity and its ring could be read from the damaged file. */
  readonly metaKept: boolean;
}

export interface QuarantineReport {
  /** Where the damaged files are now. Undefined if nothing was damaged. */
  readonly movedTo: string | undefined;
  readonly shards: readonly QuarantinedShard[];
  /**
   * Logs that have lost commits, although their files are whole. They stay beside these files, whose shards were marked
   * as recovering when the loss was found, now or earlier.
   */
  readonly damagedLogs: readonly string[];
}

/**
 * Checks every file of a stopped node completely, moves the damaged ones aside and creates empty ones. All their
 * partitions are recovering: the node takes writes again at once, and the other replicas bring back what it lost.
 * Nothing is deleted. If it is interrupted, run it again. Throws `StorageError`.
 */
export async function quarantine(directory: string): Promise<QuarantineReport> {
  expectData(directory, DATA_OF_A_NODE);
  const lock = new DirectoryLock(directory);
  try {
    const shards = shardsOf(directory);
    const movedTo = join(directory, `quarantine-${systemClock.nowMs()}`);
    const quarantined: QuarantinedShard[] = [];
    const damagedLogs: string[] = [];
    for (let shard = 0; shard < shards; shard++) {
      const file = shardFile(directory, shard, shards);
      const reason = faultOf(file);
      if (reason === undefined) {
        damagedLogs.push(...damagedLogsOf(file));
        continue;
      }
      const metaKept = await replace(file, movedTo);
      quarantined.push({ shard, reason, metaKept });
    }
    return {
      movedTo: quarantined.length > 0 ? movedTo : undefined,
      shards: quarantined,
      damagedLogs,
    };
  } finally {
    lock.release();
  }
}

function faultOf(file: string): string | undefined {
  const absence = absenceOf(file);
  if (absence !== undefined) return absence;
  try {
    const hasLostCommits = SqliteStore.inspect(file, (store) => {
      checkStore(store);
      return store.commits.hasLostCommits;
    });
    // This marks the store as recovering, and sets its log aside.
    if (hasLostCommits) SqliteStore.open(file).close();
    rmSync(replacementOf(file), { force: true });
    return undefined;
  } catch (error) {
    if (error instanceof StorageError && isUnreadable(error)) return error.message;
    throw error;
  }
}

/**
 * The order makes an interruption safe at any point. The empty file is complete and marked before the damaged one
 * moves. The log of the damaged file moves first, because otherwise it would be replayed into the empty one.
 */
async function replace(file: string, movedTo: string): Promise<boolean> {
  const replacement = replacementOf(file);
  if (existsSync(file)) rmSync(replacement, { force: true });
  const metaKept = prepare(replacement, file);
  await ensureDirectory(movedTo);
  markStandalone(replacement);
  rmSync(lastCommitFileOf(replacement), { force: true });
  for (const name of [...damagedLogsOf(file), ...sideFiles(file), file, lastCommitFileOf(file)]) {
    // Of a link to another disk, only the link moves. Its target stays there with its log.
    const isHere = dirname(name) === dirname(file) && lstatSync(name, { throwIfNoEntry: false });
    if (isHere) renameSync(name, join(movedTo, basename(name)));
  }
  await syncDirectory(movedTo);
  renameSync(replacement, file);
  await syncDirectory(join(file, ".."));
  return metaKept;
}

/** Creates an empty file with the metadata of the damaged one, as far as it can be read. */
function prepare(replacement: string, damaged: string): boolean {
  const isNew = !existsSync(replacement);
  return withStore(replacement, (store) => {
    const metaKept = isNew && rescueMeta(damaged, store);
    markAllRecovering(store);
    return metaKept;
  });
}

function rescueMeta(damaged: string, into: SqliteStore): boolean {
  if (absenceOf(damaged) !== undefined) return false;
  try {
    SqliteStore.inspect(damaged, (store) => copyMeta(store, into));
    return true;
  } catch (error) {
    if (error instanceof StorageError) return false;
    throw error;
  }
}
