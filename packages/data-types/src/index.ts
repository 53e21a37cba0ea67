export {
  applyChanges,
  type ChangedRow,
  type ChangesRequest,
  coveredEntries,
  type KindClash,
} from "./apply-changes.ts";
export { applyToEncoded, type EncodedRow } from "./apply-to-encoded.ts";
export {
  CHANGES_MAX,
  type Change,
  type CoveredEntries,
  decodeChanges,
  encodeChanges,
  setsRegister,
} from "./change.ts";
export { changeIdOf, changeIdsOf, isChangeOf } from "./change-ids.ts";
export { type Entry, encodeEntry, type Kind, type Path } from "./entry.ts";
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
export { type Count, countOf, countText, isNote, type Tally } from "./tally.ts";
