import { existsSync } from "node:fs";
import { mkdir, readFile, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { fromBinary, toBinary } from "@bufbuild/protobuf";
import { nodesInWords } from "@coterie/core/internal";
import {
  type ReadBackupChangesResponse,
  ReadBackupChangesResponseSchema,
} from "@coterie/wire/internal";
import { CliError } from "../cli-error.ts";
import { renameDurably } from "../output/durable-files.ts";
import { type BackupFacts, SCAN } from "./backup-directory.ts";
import { BackupHistory } from "./backup-history.ts";
import { checkCluster, type FollowedCluster } from "./followed-cluster.ts";
import type { Scan } from "./log-writer.ts";
import { BACKUP_FILE_MODE } from "./row-file.ts";
import type { SaveOptions } from "./save-cluster.ts";

interface ScanOptions {
  readonly cluster: FollowedCluster;
  readonly directory: string;
  readonly facts: BackupFacts;
  /** The last step of the log. A scan that was begun for another one is of no use. */
  readonly afterStep: number;
  readonly onProgress: SaveOptions["onProgress"];
}

/**
 * Takes a new cursor, and then saves all rows into a folder of the backup. A scan that was stopped continues with its
 * cursor. Throws `CliError` while too many nodes are down.
 */
export async function scanCluster(options: ScanOptions): Promise<Scan> {
  const { cluster, directory, facts, onProgress } = options;
  const { cursor, buckets } = await startOf(options);
  const rows = join(directory, SCAN, "rows");
  try {
    const saved = await cluster.save(rows, cursor, onProgress);
    checkCluster(directory, facts, saved.facts);
    if (saved.facts.endedAt === undefined) {
      const nodes = nodesInWords([...saved.unread.keys()]);
      throw new CliError("unavailable", `acknowledged writes may be only on ${nodes}`);
    }
    const history = await BackupHistory.open(rows);
    const { groupedBuckets = [] } = saved.facts;
    return { cursor, buckets, groupedBuckets, keys: history.keysAt(history.marks[0]!) };
  } catch (error) {
    // The rows so far are damaged, or of a bucket that was dropped. The next attempt begins again.
    if (!(error instanceof CliError && ["usage", "storage"].includes(error.code))) throw error;
    await deleteScan(directory);
    throw new CliError("unavailable", `the rows must be read again (${error.message})`);
  }
}

/** Deletes the folder of the scan, unless that was begun after the step `unlessAfter`. */
export async function deleteScan(directory: string, unlessAfter?: number): Promise<void> {
  if (unlessAfter !== undefined && existsSync(cursorPath(directory, unlessAfter))) return;
  await rm(join(directory, SCAN), { recursive: true, force: true });
}

function cursorPath(directory: string, afterStep: number): string {
  return join(directory, SCAN, `cursor-after-${afterStep}`);
}

async function startOf({
  cluster,
  directory,
  facts,
  afterStep,
}: ScanOptions): Promise<ReadBackupChangesResponse> {
  const path = cursorPath(directory, afterStep);
  try {
    return fromBinary(ReadBackupChangesResponseSchema, await readFile(path));
  } catch {
    await deleteScan(directory);
  }
  const start = await cluster.changes(facts.id, new Uint8Array(0), false);
  await mkdir(join(directory, SCAN), { mode: 0o700 });
  const bytes = toBinary(ReadBackupChangesResponseSchema, start);
  await writeFile(`${path}.new`, bytes, { mode: BACKUP_FILE_MODE, flush: true });
  renameDurably(`${path}.new`, path);
  return start;
}
