export {
  ballotAfter,
  COUNTERS,
  coversMajorities,
  LINEARIZABLE_RULES,
  majorityOf,
  type ReplicaStanding,
} from "@coterie/caspaxos";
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
  contentFlags,
  FIRST_KEY,
  type KeyRange,
  PAGE_BYTES_MAX,
  type RangeQuestion,
  type RangeRows,
  rangeAfter,
  rangeWithPrefix,
  readContent,
  rowInGroup,
  writeContent,
} from "@coterie/versions";
export { dropsNotes } from "./collection/row-fold.ts";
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
  IndexCommand,
  IndexDefinition,
  IndexScan,
  WhyUnanswered,
} from "./commands/index-commands.ts";
export { type Feed, JOURNAL_TICK_MS } from "./commands/journal-commands.ts";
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
export { type AnyMailbox, type Shard, shardOf } from "./commands/shard.ts";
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
  PageCommand,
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
export {
  type EndedWrite,
  PromisedWrite,
  promisedRead,
  promisedWrite,
  type ReadListener,
  refuseWrite,
  type WriteListener,
} from "./commands/shard-listeners.ts";
export type {
  ShardMailbox,
  ShardWrite,
  WatchableMailbox,
  WriteWatch,
} from "./commands/shard-mailbox.ts";
export { EngineMailbox } from "./commands/shard-mailbox.ts";
export type { AnswerTo, QuestionKind, QuestionOf } from "./commands/shard-questions.ts";
export { WRITE_TRAITS } from "./commands/write-traits.ts";
export type { CollectedRow, TreeName } from "./deprecated.ts";
export {
  type DiskLinearizableKey,
  type DiskRow,
  linearizableKeysOnDisk,
  rowsOnDisk,
} from "./disk-contents.ts";
export { RowValue, storedTerms } from "./indexes/entry-format.ts";
export { identityOf } from "./indexes/index-catalog.ts";
export {
  cutTerm,
  joined,
  rowOfPosition,
  sharedLength,
  TERM_BYTES_MAX,
  termOfPosition,
} from "./indexes/positions.ts";
export {
  type FieldValue,
  fieldValueOfJson,
  JsonFields,
  LIST_ITEMS_MAX,
  type TermRange,
  termRangeOf,
  VIEW,
  type View,
  viewOf,
  whyTooManyItems,
} from "./indexes/terms.ts";
export { leafShape } from "./leaves/merkle-leaves.ts";
export { homeOfFeed, homeRingOf } from "./linearizable/home-of-row.ts";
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
export { putMeta } from "./meta/meta-space.ts";
export { EPOCH_OF_SKIP } from "./meta/recovery-marks.ts";
export {
  checkMeta,
  copyMeta,
  type FoundDamage,
  findDamage,
  forgetMembers,
  forgetRing,
  isUnused,
  leaveCluster,
  markAllRecovering,
  markReplacement,
  readNodeFacts,
} from "./offline-store.ts";
export { decodeListedKeys, type ListedKey } from "./ranges/read-linearizable-range.ts";
export { decodeNamedRows, encodeNames, type NamedRow } from "./ranges/read-named-rows.ts";
export {
  bucketIdOf,
  bucketIdsOf,
  contextOwnerOf,
  parseRowKey,
  partitionOfRow,
  partitionRange,
  rowHashOf,
  rowKey,
  shardOfRow,
  tokenOf,
} from "./row-format/row-key.ts";
export { LATE_MS, SKEW_MS } from "./rows/mint-stamp.ts";
export { decodeContext } from "./rows/request-context.ts";
export { ShardEngine } from "./shard-engine.ts";
export type { ShardEngineOptions } from "./shard-parts.ts";
export { successor } from "./store/entries-of.ts";
export { LostKeys } from "./store/lost-keys.ts";
export { type MemorySnapshot, MemoryStore, type MemoryStoreOptions } from "./store/memory-store.ts";
export type { AnySpace, Gap, LinkedSpace } from "./store/ordered-store.ts";
export {
  type Entry,
  type OrderedStore,
  type OrderedTransaction,
  type Space,
  StorageError,
  type StorageErrorKind,
  type StoreStats,
} from "./store/ordered-store.ts";
