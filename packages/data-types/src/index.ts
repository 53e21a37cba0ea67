export { applyChanges, type ChangedRow, coveredEntries, type KindClash } from "./apply-changes.ts";
export { decodeConcerned, type EncodedRow } from "./apply-to-encoded.ts";
export {
  CHANGES_MAX,
  type Change,
  type CoveredEntries,
  decodeChanges,
  decodeUpdate,
  encodeChanges,
  setsRegister,
} from "./change.ts";
export { changeIdOf, changeIdsOf, isChangeOf } from "./change-ids.ts";
export { decodeEntry, type Entry, encodeEntry, type Kind, type Path } from "./entry.ts";
export { withoutExpired } from "./expiry.ts";
export { jsonOf } from "./json-of.ts";
export { jsonTextOf } from "./json-text.ts";
export {
  FoundEntries,
  isRemovedBy,
  type Removal,
  type RemovalOptions,
  removedBefore,
  removedEntries,
} from "./removed-entries.ts";
export { renewed } from "./renewed.ts";
export { spentNotes, talliesIn } from "./spent-notes.ts";
export { countOf, countText, isNote, type Tally } from "./tally.ts";
export { undoEntries } from "./undo-entries.ts";
