export { bytesOfRead, CallQueue, type QueuedCall } from "./attempts/call-queue.ts";
export { FailedAttempts } from "./attempts/failed-attempts.ts";
export type { Tracer, TracerSpan } from "./attempts/spans.ts";
export type { Bookmark } from "./bookmarks/bookmark.ts";
export type { TypeOptions } from "./bucket-opener.ts";
export type { Incremented } from "./buckets/increments.ts";
export type {
  LinearizableBucket,
  LinearizableOptions,
  VersionedEntry,
  VersionedPutEntry,
  VersionedRead,
} from "./buckets/linearizable-bucket.ts";
export type {
  MergedBucket,
  SettledDeleteOptions,
  SettledEntry,
  SettledPutEntry,
  SettledPutOptions,
} from "./buckets/merged-bucket.ts";
export type { RawBucket, RawConditions, RawEntry } from "./buckets/raw-bucket.ts";
export type { Entry, PutEntry, SiblingBucket } from "./buckets/sibling-bucket.ts";
export type { WatchOptions } from "./buckets/watch.ts";
export {
  CoterieError,
  type ErrorCode,
  type KeyMismatch,
  type NodeRefusal,
} from "./coterie-error.ts";
export type {
  CounterChanges,
  DataType,
  Fields,
  FlagChanges,
  MapChanges,
  MapValue,
  RecordChanges,
  RegisterChanges,
  SetChanges,
  TypedCalls,
} from "./data-types/data-type.ts";
export type {
  ChangeOptions,
  CounterBucket,
  FlagBucket,
  MapBucket,
  RegisterBucket,
  SetBucket,
  TypedBucket,
  TypedEntry,
  TypedRead,
  TypedUpdateOptions,
  TypedWritten,
} from "./data-types/typed-bucket.ts";
export { counter, flag, map, record, register, set } from "./data-types/types.ts";
export type {
  BucketChanged,
  DropBucketOptions,
} from "./definitions/bucket-admin.ts";
export { shortageOfOwners } from "./definitions/bucket-guard.ts";
export type { ConsumeHandler, ConsumeOptions } from "./feed/consumer.ts";
export type { EnableFeedOptions, FeedEntry, FeedOptions, FeedPage } from "./feed/feed.ts";
export type { BucketIndex } from "./indexes/bucket-index.ts";
export {
  ADVICE_IF_SILENT,
  attemptsInWords,
  isSilence,
  type VainAttempt,
} from "./links/attempts-in-words.ts";
export type { ClientDialer } from "./links/node-link.ts";
export { judgeFailure } from "./links/verdict.ts";
export type { Election, ElectionOptions, Leadership } from "./locks/election.ts";
export type { Lease, LeaseTerm } from "./locks/lease.ts";
export type { Lock, LockHolder, LockOptions } from "./locks/lock.ts";
export type { ManyOptions } from "./map-concurrently.ts";
export { mapConcurrently } from "./map-concurrently.ts";
export type { VersionedWrite } from "./messages/linearizable-kv-client.ts";
export type {
  AlterBucketOptions,
  BucketDefinition,
  BucketInfo,
  BucketModeName,
  BucketOptions,
  Merge,
  MergeFunction,
} from "./options/bucket-options.ts";
export type {
  CallDefaults,
  CallOptions,
  IncrementOptions,
  Level,
  LinearizableCallOptions,
  LinearizablePutOptions,
  LinearizableWriteOptions,
  PutOptions,
  ReadOptions,
  TouchOptions,
  WriteOptions,
} from "./options/call-options.ts";
export type { Indexes, IndexQuery } from "./options/index-types.ts";
export type { RangeOptions, RangePage, RawRangeOptions } from "./ranges/group-range.ts";
export type {
  ClearOptions,
  CountOptions,
  EntriesOptions,
  GroupsOptions,
  KeyRange,
  KeysOptions,
  KeysSize,
  ListingStart,
  LiveGroup,
} from "./ranges/key-range.ts";
export type { LiveKey } from "./ranges/live-keys.ts";
export { type FailedPut, ManyError } from "./ranges/many.ts";
export type {
  AbsentRead,
  Basis,
  Read,
  Receipt,
  Seen,
  SettledRead,
  SiblingsRead,
  ValueRead,
  Written,
} from "./result.ts";
export { openStore, Store } from "./store.ts";
export type { StoreOptions, StorePorts } from "./store-options.ts";
export type { Atomic } from "./transactions/atomic.ts";
export type { CommitOptions, Committed } from "./transactions/commits.ts";
export type { AtomicOptions, Joinable } from "./transactions/members.ts";
export type { Transaction, TransactOptions } from "./transactions/transact.ts";
export { contextFromText, contextToText } from "./values/context-text.ts";
export type { Key } from "./values/key.ts";
export type { EncodingName, RawRead, RawSibling, RawValue } from "./values/raw-value.ts";
export { sortable } from "./values/sortable.ts";
export type { SchemaIssue, SchemaResult, StandardSchema } from "./values/standard-schema.ts";
export type { Unstorable } from "./values/storable.ts";
export type { AsyncStorage } from "./writes/running-functions.ts";
export type { UpdateOptions } from "./writes/updates.ts";
