// The three purposes for which rows are saved: a plain backup, the base of a continuous one, and an export.

import { toHex } from "@coterie/core";
import { BackupError } from "../model/backup-error.ts";
import { droppedSince } from "../model/dropped-buckets.ts";
import {
  lacksNothing,
  type PlainManifest,
  rowsOfFiles,
  timeOfText,
  timeToText,
} from "../model/manifest.ts";
import { listUsers } from "../ports/cluster.ts";
import { PlainBackup } from "../read/plain-backup.ts";
import { backupToContinue, beginBackup } from "./backup-directory.ts";
import {
  ClusterSaver,
  type SavedCluster,
  type SaveOptions,
  type SaveScope,
} from "./cluster-saver.ts";

/** How long the nodes have to note a complete backup. One of them is enough for the alert. */
const RECORD_MS = 3_000;
/** The nodes note the present time. For a backup that is older than this, that would silence the alert wrongly. */
const FRESH_MS = 3_600_000;
/** The nodes keep the journals for a cut this long. A backup that is continued later reads all rows again. */
const LEASE_MS = { backup: 24 * 3_600_000, export: 600_000 };

export interface BackupOptions extends SaveOptions {
  /** Completes the backup although acknowledged writes may be missing. */
  readonly acceptLoss: boolean;
  /** Accepts a complete backup of this cluster in the directory, if it is not damaged. */
  readonly once: boolean;
  /** Called when an earlier attempt is continued, or is complete already. */
  readonly onContinue: (manifest: PlainManifest) => void;
}

/** Saves all data of a cluster into one directory while it serves, and tells the nodes of it, for their alert. */
export async function saveCluster(options: BackupOptions): Promise<SavedCluster> {
  const { cluster, directory, acceptLoss, once, onContinue } = options;
  const saved = await save(options, { acceptLoss, leaseMs: LEASE_MS.backup }, (manifest) => {
    if (manifest.endedAt !== undefined && !once)
      throw new BackupError({ type: "completeAlready", path: directory.path });
    onContinue(manifest);
  });
  const { endedAt } = saved.manifest;
  const isFresh =
    endedAt !== undefined && directory.machine.clock.nowMs() - timeOfText(endedAt) < FRESH_MS;
  if (isFresh && lacksNothing(saved.manifest))
    await cluster.tellAll("recordClusterBackup", RECORD_MS);
  return saved;
}

/** Saves all rows for a follower that has taken this cursor before. Its first mark takes the place of a cut. */
export function saveBase(options: SaveOptions, cursor: Uint8Array): Promise<SavedCluster> {
  return save(options, { baseOf: cursor });
}

/** Saves one linearizable bucket as at one moment. Nobody will continue this backup. */
export function saveBucket(options: SaveOptions, bucket: string): Promise<SavedCluster> {
  return save(options, { onlyBucket: bucket, leaseMs: LEASE_MS.export });
}

async function save(
  options: SaveOptions,
  scope: SaveScope,
  onContinue?: BackupOptions["onContinue"],
): Promise<SavedCluster> {
  const { cluster, directory } = options;
  const { path } = directory;
  const plan = await cluster.ask("planClusterBackup", {});
  const users = await listUsers(cluster);
  cluster.meet(plan.clusterId, plan.nodes);
  const identity = { clusterId: toHex(plan.clusterId), partitions: plan.partitions };
  const lock = await directory.lock();
  try {
    let earlier = await backupToContinue(directory, identity);
    if (earlier?.follows) throw new BackupError({ type: "ofOtherKind", path, isContinuous: true });
    if (earlier?.endedAt !== undefined) {
      onContinue?.(earlier);
      return await checkComplete(options, earlier);
    }
    if (earlier !== undefined) {
      const [bucket] = droppedSince(earlier, { buckets: plan.buckets, dropped: [] });
      if (bucket !== undefined) throw new BackupError({ type: "bucketReplaced", path, bucket });
      const nowMs = directory.machine.clock.nowMs();
      if (nowMs - timeOfText(earlier.begunAt) > (scope.leaseMs ?? Infinity))
        earlier = begunAgain(earlier, nowMs);
      onContinue?.(earlier);
    }
    const checkpoint = { ...(earlier ?? (await beginBackup(directory, identity))), ...users };
    return await new ClusterSaver(options, scope, plan, checkpoint).run();
  } finally {
    lock.release();
  }
}

/**
 * The old files count as files that may lack writes, so each is read again. One stays only if its partitions cannot be
 * read whole now, because it may be all that is left of them.
 */
function begunAgain(earlier: PlainManifest, nowMs: number): PlainManifest {
  return {
    ...earlier,
    begunAt: timeToText(nowMs),
    files: earlier.files.map((file) => ({ unread: [], ...file })),
    incompletePartitions: [...Array(earlier.partitions).keys()],
    incompleteBuckets: earlier.buckets.map(({ name }) => name),
  };
}

/** Ends the work of a command that was stopped after it had completed the backup. */
async function checkComplete(
  { directory, onProgress }: SaveOptions,
  manifest: PlainManifest,
): Promise<SavedCluster> {
  const { partitions, files } = manifest;
  let checked = 0;
  const step = (): void => {
    const share = ++checked / (1 + files.length);
    onProgress(Math.floor(share * partitions), partitions, Math.floor(share * rowsOfFiles(files)));
  };
  await PlainBackup.open(directory, manifest, { progress: { begin: () => {}, step } });
  return { manifest, unread: new Map(), missing: { partitions: [], buckets: [] } };
}
