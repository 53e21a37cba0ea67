import { CodecError, decodeUtf8, encodeUtf8 } from "@coterie/core";
import type { MetaEntry } from "../commands/shard-commands.ts";
import { CHECKSUM_BYTES, isSealed, NO_TOKEN, seal } from "../row-format/seal.ts";
import { entriesOf, successor } from "../store/entries-of.ts";
import { type Entry, type OrderedTransaction, StorageError } from "../store/ordered-store.ts";

/** The format of the store, and which shard it is. */
export const LAYOUT = "layout";
/** The actors of the last starts: `actor/<actor>`. */
export const ACTOR = "actor/";

/** Partitions that may lack data: `recovering/<partition>`, or `recovering/all`. See `RecoveryMarks`. */
export const RECOVERING = "recovering/";
export const RECOVERING_ALL = "recovering/all";

/** The sums of a partition's rows: `leaves/<partition>`. See `MerkleLeaves`. */
export const LEAVES = "leaves/";
/** When the scrub last ended a pass. Like the sums, it is copied to no other store, and may be lost. */
export const SCRUBBED = `${LEAVES}scrubbed`;
/** What `BucketCounter` has saved. Every release takes an entry under `LEAVES` for sums that can be computed again. */
export const BUCKET_COUNTS = `${LEAVES}buckets`;
/** The last actor, and how many there were, when the shard last ran with the order of its keys. */
export const KEY_ORDER_KEPT = `${LEAVES}key-order`;
/** Facts that the node stores for itself. */
export const NODE = "node/";
/** The ring in force, and the id of this node. */
export const RING = "ring";
/** The number of linearizable keys. */
export const LINEARIZABLE_KEYS = "registers";
/** The epoch up to which deleted linearizable keys were dropped: `dropped/<partition>`. See `droppedBefore`. */
export const DROPPED_KEYS = "dropped/";
/** The id and the spans of a feed's journal: `journal/<first epoch>`. See `ShardJournals`. */
export const JOURNAL = "journal/";
/** The id and the lease of a backup's journal: `lease/<name>`. See `LeasedJournals`. */
export const LEASE = "lease/";
/** Present while the space `journal` may have entries. */
export const HAS_JOURNALS = "has-journals";
/** The definition of an index, and how far it is built: `index/<id>`. See `IndexCatalog`. */
export const INDEX = "index/";

/** Entries that are read at a time. */
const PAGE_ENTRIES = 10_000;

/** A meta value with its checksum. */
export function encodeMeta(value: Uint8Array): Uint8Array {
  const sealed = new Uint8Array(CHECKSUM_BYTES + value.length);
  sealed.set(value, CHECKSUM_BYTES);
  seal(sealed, NO_TOKEN);
  return sealed;
}

/** Undefined if the checksum does not match. */
export function decodeMeta(sealed: Uint8Array): Uint8Array | undefined {
  return isSealed(sealed, NO_TOKEN) ? sealed.slice(CHECKSUM_BYTES) : undefined;
}

/** `getMeta` and `listMeta` throw a `StorageError` of kind `corrupt` if a checksum does not match. */
export function getMeta(transaction: OrderedTransaction, key: string): Uint8Array | undefined {
  // The checksum does not cover the key. In a range, the store checks the key as well.
  const from = encodeUtf8(key);
  const [entry] = transaction.range("meta", from, successor(from), 1);
  return entry && unsealed(transaction, key, entry.value);
}

export function putMeta(transaction: OrderedTransaction, key: string, value: Uint8Array): void {
  transaction.put("meta", encodeUtf8(key), encodeMeta(value));
}

export function deleteMeta(transaction: OrderedTransaction, key: string): void {
  transaction.delete("meta", encodeUtf8(key));
}

/** Deletes the entries that `listMeta` returns, and throws like it. */
export function deleteMetaUnder(transaction: OrderedTransaction, prefix: string): void {
  for (const { key } of listMeta(transaction, prefix)) deleteMeta(transaction, key);
}

/** Only the values of entries that are `wanted` are read and checked. */
export function listMeta(
  transaction: OrderedTransaction,
  prefix: string,
  wanted: (key: string) => boolean = () => true,
): MetaEntry[] {
  let from = encodeUtf8(prefix);
  const to = Uint8Array.of(...from, 0xff);
  const entries: MetaEntry[] = [];
  for (;;) {
    const page = transaction.range("meta", from, to, PAGE_ENTRIES);
    for (const entry of page) {
      const key = nameOf(transaction, entry.key);
      if (wanted(key)) entries.push({ key, value: unsealed(transaction, key, entry.value) });
    }
    if (page.length < PAGE_ENTRIES) return entries;
    from = successor(page.at(-1)!.key);
  }
}

/** Like `listMeta`, but only one page of the entries whose keys follow `after`. */
export function pageOfMeta(
  transaction: OrderedTransaction,
  prefix: string,
  after: string,
): MetaEntry[] {
  const to = Uint8Array.of(...encodeUtf8(prefix), 0xff);
  return transaction.range("meta", successor(encodeUtf8(after)), to, PAGE_ENTRIES).map((entry) => {
    const key = nameOf(transaction, entry.key);
    return { key, value: unsealed(transaction, key, entry.value) };
  });
}

/** Throws a `StorageError` of kind `corrupt` if the entry is damaged. Damaged sums are only computed again. */
export function checkMetaEntry(transaction: OrderedTransaction, { key, value }: Entry): void {
  const name = nameOf(transaction, key);
  if (!name.startsWith(LEAVES)) unsealed(transaction, name, value);
}

/** Reads all metadata, and throws like `checkMetaEntry`. */
export function checkAllMeta(transaction: OrderedTransaction): void {
  for (const entry of entriesOf(transaction, "meta", new Uint8Array(0), undefined))
    checkMetaEntry(transaction, entry);
}

function nameOf(transaction: OrderedTransaction, key: Uint8Array): string {
  try {
    return decodeUtf8(key);
  } catch (error) {
    if (!(error instanceof CodecError)) throw error;
    return fail(transaction, "a key is no text");
  }
}

function unsealed(transaction: OrderedTransaction, key: string, sealed: Uint8Array): Uint8Array {
  return decodeMeta(sealed) ?? fail(transaction, `"${key}"`);
}

/** Like every `StorageError`, this one ends the transaction. */
function fail(transaction: OrderedTransaction, what: string): never {
  transaction.rollback();
  throw damagedMeta(what);
}

export function damagedMeta(what: string): StorageError {
  const cure = 'stop the node and put the file aside with "coterie quarantine"';
  return new StorageError("corrupt", `the metadata of the shard is damaged (${what}): ${cure}`);
}
