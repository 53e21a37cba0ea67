export {
  COUNTERS,
  coversMajorities,
  LINEARIZABLE_RULES,
  type ReplicaStanding,
} from "@coterie/caspaxos";
export { encodeRingRecord, FEATURE_LEVEL, stableRing } from "@coterie/hash-ring/internal";
export {
  contentFlags,
  FIRST_KEY,
  type KeyRange,
  PAGE_BYTES_MAX,
  prefixEnd,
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
  type CollectionQuestion,
  isDeletable,
  type RoundCommand,
  type RoundIdentity,
  type SweepCommand,
} from "./commands/collection-commands.ts";
export type {
  IndexCommand,
  IndexDefinition,
  IndexScan,
  ScannedEntries,
  WhyUnanswered,
} from "./commands/index-commands.ts";
export { type Feed, JOURNAL_TICK_MS } from "./commands/journal-commands.ts";
export type {
  ClearLinearizableCommand,
  LinearizableProposal,
  LinearizableRead,
  LinearizableScan,
  LinearizableScanResult,
  PaxosReply,
  PaxosRequest,
  ReadLinearizableCommand,
  ScannedLinearizableKey,
  Voted,
  WriteLinearizableCommand,
} from "./commands/linearizable-commands.ts";
export type { MerkleAnswer, MerkleQuestion } from "./commands/merkle-question.ts";
export { type RefusalReason, type Refused, refused } from "./commands/refusal.ts";
export type {
  BucketRules,
  CommitResult,
  DropHintCommand,
  DropRowCommand,
  HintScanResult,
  KeepHintCommand,
  KeptHint,
  MergeCommand,
  Merged,
  MetaEntry,
  MintCommand,
  Minted,
  PageCommand,
  ReadCommand,
  ReadResult,
  ScanCommand,
  ScannedRow,
  ScanResult,
  ShardStats,
  Staged,
  WriteCommand,
} from "./commands/shard-commands.ts";
export {
  type BatchWatch,
  type EndedWrite,
  PromisedWrite,
  promisedRead,
  promisedWrite,
  type ReadListener,
  refuseWrite,
  StagedWrites,
  type WriteListener,
} from "./commands/shard-listeners.ts";
export type { ShardMailbox } from "./commands/shard-mailbox.ts";
export type { AnswerTo, QuestionKind, QuestionOf } from "./commands/shard-questions.ts";
export { WRITE_TRAITS } from "./commands/write-traits.ts";
export { linearizableKeysOnDisk, rowsOnDisk } from "./disk-contents.ts";
export { RowValue, storedTerms } from "./indexes/entry-format.ts";
export { identityOf } from "./indexes/index-catalog.ts";
export {
  headOfPosition,
  isKeyOrder,
  KEY_ORDERS,
  keyEntryKey,
  keyOfPosition,
  positionOfKey,
  positionsOfGroups,
} from "./indexes/key-order.ts";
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
  whyListsRefused,
} from "./indexes/terms.ts";
export { leafShape } from "./leaves/merkle-leaves.ts";
export { homeOfFeed, homeRingOf } from "./linearizable/home-of-row.ts";
export { STATE_HEAD_BYTES } from "./linearizable/linearizable-store.ts";
export {
  EMPTY_LINEARIZABLE_ROW,
  isDroppable,
  isForgotten,
  type LinearizableRow,
  takeCopy,
  tellRow,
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
export {
  decodeListedKey,
  decodeListedKeys,
  type ListedKey,
} from "./ranges/read-linearizable-range.ts";
export { decodeNamedRows, encodeNames, type NamedRow } from "./ranges/read-named-rows.ts";
export {
  bucketIdOf,
  bucketIdsOf,
  contextOwnerOf,
  encodeRowKey,
  parseRowKey,
  partitionOfRow,
  partitionRange,
  rowHashOf,
  shardOfRow,
  tokenOf,
} from "./row-format/row-key.ts";
export { LATE_MS, SKEW_MS } from "./rows/mint-timestamp.ts";
export { decodeContext } from "./rows/request-context.ts";
export { ShardEngine } from "./shard-engine.ts";
export { successor } from "./store/entries-of.ts";
export { LostKeys } from "./store/lost-keys.ts";
export { type MemorySnapshot, MemoryStore } from "./store/memory-store.ts";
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
