import { fromBinary, toBinary } from "@bufbuild/protobuf";
import { type ReadBackupChangesResponse, ReadBackupChangesResponseSchema } from "@coterie/wire";
import { tryReading } from "../files/damage.ts";
import type { Scan } from "../log/log-writer.ts";
import { BackupError, type Fault } from "../model/backup-error.ts";
import type { ContinuousManifest } from "../model/manifest.ts";
import type { Directory } from "../ports/directory.ts";
import { PlainBackup } from "../read/plain-backup.ts";
import { SCAN } from "../save/backup-directory.ts";
import type { SaveOptions } from "../save/cluster-saver.ts";
import { saveBase } from "../save/save-cluster.ts";
import { checkCluster } from "./followed-cluster.ts";

interface ScanOptions extends SaveOptions {
  readonly manifest: ContinuousManifest;
  readonly leaseMs: number;
  /** The last step of the log. A scan that was begun for another one is of no use. */
  readonly afterStep: number;
}

/**
 * Takes a new cursor, and then saves all rows into a folder of the backup. A scan that was stopped continues with its
 * cursor. Throws `BackupError` while too many nodes are down.
 */
export async function scanCluster(options: ScanOptions): Promise<Scan> {
  const { directory } = options;
  const { cursor, buckets } = await startOf(options);
  const rows = directory.child(SCAN).child("rows");
  try {
    const { manifest, unread } = await saveBase({ ...options, directory: rows }, cursor);
    checkCluster(directory, options.manifest, manifest);
    if (manifest.endedAt === undefined)
      throw new BackupError({ type: "nodesUnread", nodes: [...unread.keys()] });
    const { groupedBuckets = [] } = manifest;
    return {
      cursor,
      buckets,
      groupedBuckets,
      keys: (await PlainBackup.open(rows, manifest)).keysAt(),
    };
  } catch (error) {
    if (!(error instanceof BackupError) || mayPass(error.fault)) throw error;
    // The rows so far are damaged, or of a bucket that was dropped. The next attempt begins again.
    await deleteScan(directory);
    throw new BackupError({ type: "scanSpoiled", cause: error });
  }
}

function mayPass(fault: Fault): boolean {
  return fault.type === "cluster" || fault.type === "nodesUnread";
}

/** Deletes the folder of the scan, unless that was begun after the step `unlessAfter`. */
export async function deleteScan(directory: Directory, unlessAfter?: number): Promise<void> {
  if (unlessAfter !== undefined && (await directory.child(SCAN).has(cursorName(unlessAfter))))
    return;
  await directory.remove(SCAN);
}

function cursorName(afterStep: number): string {
  return `cursor-after-${afterStep}`;
}

async function startOf(options: ScanOptions): Promise<ReadBackupChangesResponse> {
  const { cluster, directory, manifest, leaseMs, afterStep } = options;
  const [scan, name] = [directory.child(SCAN), cursorName(afterStep)];
  const begun = await tryReading(scan, name, async () =>
    fromBinary(ReadBackupChangesResponseSchema, await scan.read(name)),
  );
  if (begun.type === "read") return begun.value;
  await deleteScan(directory);
  const start = await cluster.ask("readBackupChanges", { follower: manifest.id, leaseMs });
  await scan.make();
  await scan.replace(name, toBinary(ReadBackupChangesResponseSchema, start));
  return start;
}
