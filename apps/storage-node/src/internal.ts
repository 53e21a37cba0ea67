// For commands that work on files. They need not load a node and gRPC.
export {
  checkNodeBackup,
  compact,
  diskSpaceOf,
  withoutQuarantineAdvice,
} from "@coterie/storage-sqlite";
