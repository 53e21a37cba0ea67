// For the other packages of Coterie. These names may change in any release.
export {
  checkNodeBackup,
  compact,
  diskSpaceOf,
  withoutQuarantineAdvice,
} from "@coterie/storage-sqlite";
