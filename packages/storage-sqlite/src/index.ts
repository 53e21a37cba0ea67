export { compact } from "./files/compact.ts";
export { DirectoryLock } from "./files/directory-lock.ts";
export { type DiskSpace, diskSpaceOf } from "./files/disk-space.ts";
export { type QuarantineReport, quarantine } from "./files/quarantine.ts";
export { reclaim } from "./files/reclaim.ts";
export { checkNodeBackup, type RestoreOptions, restore } from "./files/restore.ts";
export { shardsOf } from "./files/shard-files.ts";
export {
  defaultShards,
  type NodeShards,
  type OpenShards,
  openNodeShards,
  openShards,
} from "./open-shards.ts";
export { withoutQuarantineAdvice } from "./sqlite-error.ts";
export { SqliteStore } from "./sqlite-store.ts";
