import { once } from "node:events";
import { chmodSync, readdirSync, renameSync, rmSync, statSync } from "node:fs";
import { dirname, join } from "node:path";
import { Worker } from "node:worker_threads";
import { StorageError } from "@coterie/shard-engine";
import { storageErrorOf } from "../sqlite-error.ts";
import { SqliteStore, withStore } from "../sqlite-store.ts";
import { damagedLogsOf } from "./damaged-log.ts";
import { DirectoryLock } from "./directory-lock.ts";
import { diskSpaceOf } from "./disk-space.ts";
import { syncDirectory } from "./durable-directory.ts";
import { markStandalone } from "./open-file.ts";
import { createPrivateFile } from "./private-files.ts";
import {
  compactedCopyOf,
  countShards,
  DATA_OF_A_NODE,
  expectData,
  lastCommitFileOf,
  removeCompactedCopy,
  shardFile,
  sideFiles,
  targetOf,
} from "./shard-files.ts";

export interface CompactReport {
  readonly shards: number;
  readonly bytesBefore: number;
  readonly bytesAfter: number;
  /** Quarantined files and damaged logs. They may hold deleted values, and only an operator deletes them. */
  readonly notErased: readonly string[];
}

export interface CompactProgress {
  readonly shard: number;
  readonly shards: number;
  readonly step: "checking" | "copying";
  /** Of the whole directory, from 0 to 1. */
  readonly share: number;
}

const PROGRESS_MS = 200;
const MIB = 1 << 20;

/**
 * Rewrites the files of a stopped node, so that they hold its present rows and no trace of earlier ones. Each file is
 * copied, and the complete copy takes its name. So the node can start after an interruption at any point. Throws
 * `StorageError`.
 */
export async function compact(
  directory: string,
  onProgress: (progress: CompactProgress) => void = () => {},
): Promise<CompactReport> {
  expectData(directory, DATA_OF_A_NODE);
  const lock = new DirectoryLock(directory);
  try {
    const shards = countShards(directory);
    const files = Array.from({ length: shards }, (_, shard) => shardFile(directory, shard, shards));
    for (const file of files) removeCompactedCopy(file);
    const bytesBefore = bytesOf(files);
    for (const [shard, file] of files.entries()) {
      await rewrite(file, (copied) => {
        const step = copied === 0 ? "checking" : "copying";
        onProgress({ shard, shards, step, share: (shard + copied) / shards });
      });
    }
    const quarantined = readdirSync(directory).filter((name) => name.startsWith("quarantine-"));
    const notErased = [
      ...quarantined.map((name) => join(directory, name)),
      ...files.flatMap(damagedLogsOf),
    ];
    return { shards, bytesBefore, bytesAfter: bytesOf(files), notErased };
  } catch (error) {
    throw storageErrorOf(error, directory);
  } finally {
    lock.release();
  }
}

async function rewrite(file: string, onCopied: (share: number) => void): Promise<void> {
  const neededBytes = usedBytesOf(file) + MIB;
  const { freeBytes } = await diskSpaceOf(file);
  if (freeBytes < neededBytes) throw noRoom(file, neededBytes, freeBytes);
  const copy = compactedCopyOf(file);
  onCopied(0);
  const timer = setInterval(
    () => onCopied(Math.min(1, bytesOf([copy]) / neededBytes)),
    PROGRESS_MS,
  );
  try {
    createPrivateFile(copy);
    chmodSync(copy, statSync(file).mode);
    await copyInThread(file);
    markStandalone(copy);
    SqliteStore.open(copy).close();
    rmSync(lastCommitFileOf(copy), { force: true });
    // A log of the old file would be replayed into the new one. Closing deletes it, unless the disk fails.
    const [log] = [file, copy].flatMap(sideFiles).filter((name) => name.endsWith("-wal"));
    if (log !== undefined)
      throw new StorageError(
        "io",
        `${log} could not be written into its file: check the disk and its free space`,
      );
    // So that no deleted log is back after a power cut.
    await syncDirectory(dirname(copy));
    // If the file is a link to another disk, it is the target that must be erased.
    renameSync(copy, targetOf(file));
    await syncDirectory(dirname(copy));
  } catch (error) {
    removeCompactedCopy(file);
    throw error instanceof StorageError && error.kind === "full"
      ? noRoom(file, neededBytes, (await diskSpaceOf(file)).freeBytes)
      : error;
  } finally {
    clearInterval(timer);
  }
}

async function copyInThread(file: string): Promise<void> {
  const worker = new Worker(new URL("./compact-thread.js", import.meta.url), { workerData: file });
  let failure: StorageError | undefined;
  worker.on("message", ({ kind, message }: Pick<StorageError, "kind" | "message">) => {
    failure = new StorageError(kind, message);
  });
  await once(worker, "exit");
  if (failure !== undefined) throw failure;
}

/** The pages that hold rows. The copy packs them more tightly. */
function usedBytesOf(file: string): number {
  // After a crash, this brings the write-ahead log into the file.
  SqliteStore.open(file).close();
  return withStore(file, (store) => {
    const { fileBytes, reusableBytes = 0 } = store.stats();
    return fileBytes - reusableBytes;
  });
}

function bytesOf(files: readonly string[]): number {
  return files
    .flatMap((file) => [file, ...sideFiles(file)])
    .reduce((sum, name) => sum + (statSync(name, { throwIfNoEntry: false })?.size ?? 0), 0);
}

function noRoom(file: string, neededBytes: number, freeBytes: number): StorageError {
  return new StorageError(
    "full",
    `there is too little room to compact ${file}: its copy needs up to ${Math.ceil(neededBytes / MIB)} MiB, and ${Math.floor(freeBytes / MIB)} MiB are free. No row was changed. Make room, and run the command again`,
  );
}
