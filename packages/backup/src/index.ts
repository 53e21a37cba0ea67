export { isClusterBackup, readManifest, writeManifest } from "./files/manifest-file.ts";
export { RowFileWriter, readPages } from "./files/row-file.ts";
export { type SavedKey, versionsOf } from "./files/sorted-keys.ts";
export { endJournals, unfollow } from "./follow/followed-cluster.ts";
export { Follower, type FollowerEvent, type FollowerLimits } from "./follow/follower.ts";
export type { Chain } from "./log/log-chain.ts";
export { LogDirectory } from "./log/log-directory.ts";
export { readCursor, readKeys } from "./log/log-file.ts";
export { LOG_LIMITS } from "./log/log-limits.ts";
export {
  BackupError,
  type Damage,
  type Fault,
  type Faults,
  type Flaw,
  type KeyChoice,
} from "./model/backup-error.ts";
export {
  bytesOfFiles,
  type Definitions,
  lacksNothing,
  linearizableBucketsOf,
  type Manifest,
  type PlainManifest,
  rowsOfFiles,
  unreadNodesOf,
} from "./model/manifest.ts";
export type { Gap, Mark, Moment, MomentRole, NamedTime } from "./model/mark.ts";
export type { Note, Notes, Obstacle, OnNote } from "./model/note.ts";
export {
  type AdminMethod,
  type AdminRequest,
  type AdminResponse,
  type Cluster,
  unreadIn,
} from "./ports/cluster.ts";
export { Directory } from "./ports/directory.ts";
export {
  BACKUP_FILE_MODE,
  type Disk,
  diskError,
  isDiskError,
  type Machine,
  type ReadableFile,
  type WritableFile,
} from "./ports/machine.ts";
export { MEMORY_CODECS, MemoryDisk, MemoryVolume } from "./ports/memory-disk.ts";
export { type Backup, checkHasBuckets } from "./read/backup.ts";
export { openBackup } from "./read/open-backup.ts";
export { type MarkNeeds, Timeline, wholeUntilMs } from "./read/timeline.ts";
export { type Restored, type RestoreOptions, restoreCluster } from "./restore/restore-cluster.ts";
export { markToContinue } from "./restore/restore-progress.ts";
export type { RestoredUsers } from "./restore/restore-users.ts";
export { backupToContinue, beginBackup } from "./save/backup-directory.ts";
export type { SavedCluster } from "./save/cluster-saver.ts";
export { deleteEarlierAttempts, deleteOldBackups } from "./save/old-backups.ts";
export { saveBucket, saveCluster } from "./save/save-cluster.ts";
export { LiveBucket } from "./undo/live-bucket.ts";
export type { PlanOutput } from "./undo/make-plan.ts";
export { PlanFile, type PlanHead } from "./undo/plan-file.ts";
export {
  countKeys,
  type PlanSummary,
  type Sample,
  Samples,
  summarize,
} from "./undo/plan-summary.ts";
export { Outcome } from "./undo/run-plan.ts";
export { type Draft, findTarget, type Times, Undo, type UndoRequest } from "./undo/undo.ts";
