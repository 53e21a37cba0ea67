// For the other packages of Coterie. These names may change in any release.
export { compact } from "@coterie/storage-sqlite/internal";
