// For the other packages of Coterie. These names may change in any release.
export { compact } from "./files/compact.ts";
export { type DiskSpace, diskSpaceOf } from "./files/disk-space.ts";
export { checkNodeBackup } from "./files/restore.ts";
export { shardsOf } from "./files/shard-files.ts";
export { defaultShards, type NodeShards, openNodeShards } from "./open-shards.ts";
export { withoutQuarantineAdvice } from "./sqlite-error.ts";
