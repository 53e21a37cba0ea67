// For the other packages of Coterie. These names may change in any release.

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
} from "@coterie/versions/internal";
export { dropsNotes } from "./collection/row-fold.ts";
export type {
  IndexCommand,
  IndexDefinition,
  IndexScan,
  WhyUnanswered,
} from "./commands/index-commands.ts";
export { type Feed, JOURNAL_TICK_MS } from "./commands/journal-commands.ts";
export { type AnyMailbox, type Shard, shardOf } from "./commands/shard.ts";
export type { PageCommand } from "./commands/shard-commands.ts";
export {
  type EndedWrite,
  PromisedWrite,
  promisedRead,
  promisedWrite,
  type ReadListener,
  refuseWrite,
  type WriteListener,
} from "./commands/shard-listeners.ts";
export { EngineMailbox } from "./commands/shard-mailbox.ts";
export type { AnswerTo, QuestionKind, QuestionOf } from "./commands/shard-questions.ts";
export { WRITE_TRAITS } from "./commands/write-traits.ts";
export { RowValue, storedTerms } from "./indexes/entry-format.ts";
export { identityOf } from "./indexes/index-catalog.ts";
export {
  cutTerm,
  joined,
  positionsOf,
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
export { homeOfFeed, homeRingOf } from "./linearizable/home-of-row.ts";
export { putMeta } from "./meta/meta-space.ts";
export { EPOCH_OF_SKIP } from "./meta/recovery-marks.ts";
export { type FoundDamage, findDamage, readNodeFacts } from "./offline-store.ts";
export { decodeListedKeys, type ListedKey } from "./ranges/read-linearizable-range.ts";
export { decodeNamedRows, encodeNames, type NamedRow } from "./ranges/read-named-rows.ts";
export { bucketIdOf, bucketIdsOf, contextOwnerOf, rowHashOf } from "./row-format/row-key.ts";
export { LATE_MS, SKEW_MS } from "./rows/mint-stamp.ts";
export { decodeContext } from "./rows/request-context.ts";
export { successor } from "./store/entries-of.ts";
export { LostKeys } from "./store/lost-keys.ts";
export type { AnySpace, Gap, LinkedSpace } from "./store/ordered-store.ts";
