export { CachedStore } from "../cache/cached-store.ts";
export { CommittedRowCache, type CommittedRowCacheOptions } from "../cache/committed-row-cache.ts";
export { LocalMailbox, type LocalMailboxOptions } from "./local-mailbox.ts";
export { promisedKey, promisedRow } from "./promised-reads.ts";
