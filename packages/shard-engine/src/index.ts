export {
  ballotAfter,
  COUNTERS,
  coversMajorities,
  LINEARIZABLE_RULES,
  majorityOf,
  type ReplicaStanding,
} from "@coterie/caspaxos/internal";
export {
  decodeRingRecord,
  encodeRingRecord,
  FEATURE_LEVEL,
  type RecordedChange,
  type RingRecord,
  RingView,
  stableRing,
} from "@coterie/hash-ring";
export {
  type AdoptEraCommand,
  type Candidate,
  type CollectableRow,
  type Collected,
  type CollectionAnswer,
  type CollectionQuestion,
  isDeletable,
  type RoundCommand,
  type RoundId,
  type RoundIdentity,
  type SweepCommand,
} from "./commands/collection-commands.ts";
export type {
  ClearLinearizableCommand,
  LinearizableProposal,
  LinearizableRead,
  LinearizableScan,
  LinearizableScanResult,
  NoteDroppedKeysCommand,
  PaxosReply,
  PaxosRequest,
  ReadLinearizableCommand,
  ScannedLinearizableKey,
  Voted,
  WriteLinearizableCommand,
} from "./commands/linearizable-commands.ts";
export {
  type CollectRowsCommand,
  roundCommandToMailbox,
  type SweepPartitionCommand,
} from "./commands/mailbox-round-commands.ts";
export type { MerkleAnswer, MerkleQuestion } from "./commands/merkle-question.ts";
export {
  NOT_PRIMARY,
  type RefusalReason,
  type Refused,
  refused,
  WRONG_ERA,
} from "./commands/refusal.ts";
export type {
  BucketRules,
  CommitResult,
  DropHintCommand,
  DropRowCommand,
  HintScan,
  HintScanResult,
  InstallRingCommand,
  KeepHintCommand,
  KeptHint,
  MergeCommand,
  Merged,
  MetaEntry,
  MetaResult,
  MintCommand,
  Minted,
  PutMetaCommand,
  ReadCommand,
  ReadResult,
  RowRead,
  ScanCommand,
  ScannedRow,
  ScanResult,
  ShardStats,
  Staged,
  WriteCommand,
} from "./commands/shard-commands.ts";
export type {
  ShardMailbox,
  ShardWrite,
  WatchableMailbox,
  WriteWatch,
} from "./commands/shard-mailbox.ts";
export type { CollectedRow, TreeName } from "./deprecated.ts";
export {
  type DiskLinearizableKey,
  type DiskRow,
  linearizableKeysOnDisk,
  rowsOnDisk,
} from "./disk-contents.ts";
export { leafShape } from "./leaves/merkle-leaves.ts";
export { STATE_HEAD_BYTES } from "./linearizable/linearizable-store.ts";
export {
  type Abstention,
  EMPTY_LINEARIZABLE_ROW,
  isDroppable,
  isForgotten,
  type LinearizableRow,
  takeCopy,
  tellRow,
  type Vote,
  vote,
} from "./linearizable/votes.ts";
export {
  checkMeta,
  copyMeta,
  forgetMembers,
  forgetRing,
  isUnused,
  leaveCluster,
  markAllRecovering,
  markReplacement,
} from "./offline-store.ts";
export {
  parseRowKey,
  partitionOfRow,
  partitionRange,
  rowKey,
  shardOfRow,
  tokenOf,
} from "./row-format/row-key.ts";
export { ShardEngine } from "./shard-engine.ts";
export type { ShardEngineOptions } from "./shard-parts.ts";
export { type MemorySnapshot, MemoryStore, type MemoryStoreOptions } from "./store/memory-store.ts";
export {
  type Entry,
  type OrderedStore,
  type OrderedTransaction,
  type Space,
  StorageError,
  type StorageErrorKind,
  type StoreStats,
} from "./store/ordered-store.ts";
