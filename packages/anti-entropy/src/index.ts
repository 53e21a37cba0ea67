export {
  AntiEntropy,
  type AntiEntropyOptions,
  type AntiEntropyPorts,
  type AntiEntropyProgress,
  type RepairRequest,
} from "./anti-entropy.ts";
export type {
  ComparePorts,
  MovedRows,
  PeerAnswer,
  RepairedRow,
  Unavailable,
} from "./compare-ports.ts";
export {
  type Compared,
  type CompareOptions,
  type Comparison,
  compareReplicas,
} from "./compare-replicas.ts";
export { type AskEmpty, findEmptyPartitions, type PartitionToRead } from "./empty-partitions.ts";
export {
  Recovery,
  type RecoveryOptions,
  type RecoveryPass,
  type RecoveryPorts,
  type SourceDemand,
} from "./recovery.ts";
export { type SyncOptions, type SyncResult, sync } from "./sync/sync.ts";
export { type SyncHandlerOptions, syncHandler } from "./sync/sync-handler.ts";
export type { SyncStore } from "./sync/sync-store.ts";
