// For the other packages of Coterie. These names may change in any release.
export { checkNodeBackup, compact, refusesLocks } from "@coterie/storage-sqlite/internal";
