export { CachedStore } from "../cache/cached-store.ts";
export { CommittedRowCache } from "../cache/committed-row-cache.ts";
export { LocalMailbox } from "./local-mailbox.ts";
export { promisedRow } from "./promised-reads.ts";
