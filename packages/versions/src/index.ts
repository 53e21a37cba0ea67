export {
  type Causality,
  causalityOf,
  decodeCausality,
  decodeCausalityOf,
  encodeCausality,
  skipCausality,
  subsumes,
} from "./causality.ts";
export { contentFlags, readContent, writeContent } from "./content-codec.ts";
export {
  decodeContextToken,
  encodeContextToken,
  followInContextToken,
  hasLaterTimestamp,
  joinContextTokens,
  readBareContext,
  readContextToken,
  writeBareContext,
} from "./context-token.ts";
export { covers } from "./covers.ts";
export { EncodedSet, mergeEncoded } from "./encoded-set.ts";
export {
  commonEra,
  type Era,
  FIRST_ERA,
  hasMissedRound,
  predatesClosedRound,
  ROUNDS_PER_EPOCH,
  type RoundNumber,
} from "./era.ts";
export { withoutExpiredValues } from "./expired-values.ts";
export { clockWithout, foldClock, foldCountAfter, hasReplaced, wasFoldedSince } from "./fold.ts";
export { FOLLOWS_MAX, followedBy } from "./follows.ts";
export { hasLiveValue, hasValue } from "./has-value.ts";
export {
  compareTimestamps,
  type HlcTimestamp,
  laterTimestamp,
  MAX_WALL_MS,
  nextTimestamp,
  ZERO_TIMESTAMP,
} from "./hlc-timestamp.ts";
export { HybridClock } from "./hybrid-clock.ts";
export { loneVersionOf } from "./lone-version.ts";
export {
  changedAtMs,
  EMPTY_VERSIONS,
  findOperation,
  highestTimestamp,
  mergeVersions,
  withTwinsApart,
} from "./merge.ts";
export {
  claimsFuture,
  mint,
  mintContent,
  type RowToMint,
  seenByRepeat,
  versionOf,
} from "./mint.ts";
export { JoinedParts, partOfVersions } from "./part.ts";
export { type Concern, PartlyDecoded } from "./partly-decoded.ts";
export { RepeatedOperations } from "./repeated-operations.ts";
export {
  FIRST_KEY,
  type KeyRange,
  prefixEnd,
  rangeAfter,
  rangeWithPrefix,
  rowInGroup,
  successor,
} from "./replica-protocol/key-range.ts";
export type {
  BucketRules,
  MintCommand,
  Minted,
  Update,
  UpdateResult,
} from "./replica-protocol/mint-command.ts";
export {
  PAGE_BYTES_MAX,
  type RangeQuestion,
  type RangeRows,
} from "./replica-protocol/range-question.ts";
export type { RefusalReason, Refused } from "./replica-protocol/refusal.ts";
export type { RowRead } from "./replica-protocol/row-read.ts";
export { SECOND_WRITE_MS } from "./second-write.ts";
export { joinSeen, type Seen } from "./seen.ts";
export { touch } from "./touch.ts";
export {
  copyOf,
  hashOf,
  hasLaterWrite,
  isOfUndo,
  type KeyToUndo,
  laterWrites,
  newerThan,
  originOf,
  tombstoneOf,
  UndoDots,
  type Undone,
  type UndoRun,
  type UndoWrite,
  undoValues,
  withUndo,
} from "./undo.ts";
export { unreplaced } from "./unreplaced.ts";
export {
  dotOfWrite,
  type Encoding,
  isLive,
  live,
  type Mode,
  timeOfWrite,
  type ValueEncoding,
  type Version,
  type VersionSet,
  type WriteContent,
} from "./version.ts";
export { decodeVersions, encodeVersions, operationsOf, withoutValues } from "./version-codec.ts";
