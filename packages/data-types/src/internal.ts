export { decodeConcerned } from "./apply-to-encoded.ts";
export { decodeUpdate } from "./change.ts";
export { withoutExpired } from "./expiry.ts";
export { undoEntries } from "./undo-entries.ts";
