// For the other packages of Coterie. These names may change in any release.
export { skipCausality } from "./causality.ts";
export { contentFlags, readContent, writeContent } from "./content-codec.ts";
export { readBareContext, writeBareContext } from "./context-token.ts";
export { covers } from "./covers.ts";
export { EncodedSet, mergeEncoded } from "./encoded-set.ts";
export { ROUNDS_PER_EPOCH } from "./era.ts";
export { withoutExpiredValues } from "./expired-values.ts";
export { clockWithout, foldCountAfter, hasReplaced, wasFoldedSince } from "./fold.ts";
export { hasLiveValue, hasValue } from "./has-value.ts";
export { withTwinsApart } from "./merge.ts";
export { mintContent } from "./mint.ts";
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
export {
  NOT_PRIMARY,
  type RefusalReason,
  type Refused,
  WRONG_ERA,
} from "./replica-protocol/refusal.ts";
export type { RowRead } from "./replica-protocol/row-read.ts";
export { SECOND_WRITE_MS } from "./second-write.ts";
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
export { dotOfWrite } from "./version.ts";
