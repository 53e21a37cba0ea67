export {
  applyChanges,
  type ChangedRow,
  type ChangesRequest,
  coveredEntries,
  type KindClash,
} from "./apply-changes.ts";
export { applyToEncoded, decodeConcerned, type EncodedRow } from "./apply-to-encoded.ts";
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
export { type JsonText, jsonTextOf } from "./json-text.ts";
export {
  FoundEntries,
  isRemovedBy,
  type Removal,
  type RemovalOptions,
  removedBefore,
  removedEntries,
} from "./removed-entries.ts";
export { type RenewalPorts, renewed } from "./renewed.ts";
export { spentNotes, talliesIn } from "./spent-notes.ts";
export { type Count, countOf, countText, isNote, type Tally } from "./tally.ts";
export { undoEntries } from "./undo-entries.ts";
