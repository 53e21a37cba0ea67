// Changes to the store of a node that does not run: to restore a copy, to replace damaged files, or to take a copy out
// of its cluster.
import { NO_BALLOT } from "@coterie/caspaxos";
import { ByteReader, ByteWriter, CodecError } from "@coterie/core";
import type { MetaEntry } from "./commands/shard-commands.ts";
import {
  decodeLinearizableRow,
  encodeLinearizableRow,
} from "./linearizable/linearizable-row-codec.ts";
import {
  ACTOR,
  checkAllMeta,
  DROPPED_KEYS,
  damagedMeta,
  deleteMeta,
  deleteMetaUnder,
  getMeta,
  INDEX,
  JOURNAL,
  KEY_ORDER_KEPT,
  LAYOUT,
  LEASE,
  LEAVES,
  LINEARIZABLE_KEYS,
  listMeta,
  NODE,
  putMeta,
  RECOVERING,
  RECOVERING_ALL,
  RING,
} from "./meta/meta-space.ts";
import { ShardMeta } from "./meta/shard-meta.ts";
import { decodeFoundRow } from "./row-format/row-codec.ts";
import { entriesOf, successor } from "./store/entries-of.ts";
import { LostKeys } from "./store/lost-keys.ts";
import {
  type Gap,
  type LinkedSpace,
  type OrderedStore,
  type OrderedTransaction,
  StorageError,
} from "./store/ordered-store.ts";

/** Promises to other nodes. They hold only while this store has lost nothing. */
const PROMISES = [`${NODE}once/`, `${NODE}founding/`];
/** Addresses of other nodes. */
const MEMBERS = `${NODE}member/`;
/**
 * Facts that are still true in another cluster: definitions of buckets, the buckets whose rows follow an older one, and
 * users with their permissions. Without them, a certificate that gives all permissions would count again after `user
 * revoke`.
 */
const SHARED = [`${NODE}bucket/`, `${NODE}redefined/`, `${NODE}user/`];
const FIRST_START = `${NODE}node/birth`;
/** See `markReplacement`. */
const REPLACED = `${NODE}replaced`;

/** The ring record of the cluster that a copy has left. It has the definitions of the linearizable buckets. */
const RING_LEFT = `${NODE}ring-left`;

const STEP_BYTES = 1 << 20;

/**
 * Marks everything in a store as possibly incomplete. Used for files that replace damaged ones, and for restored
 * copies. It deletes the promises to other nodes, because an older copy of a promise is worth nothing. No engine may
 * have the store open.
 */
export function markAllRecovering(store: OrderedStore): void {
  const transaction = store.begin();
  for (const promises of PROMISES) deleteMetaUnder(transaction, promises);
  // Cursors may be ahead of these journals, so the next start begins new ones.
  deleteMetaUnder(transaction, JOURNAL);
  deleteMetaUnder(transaction, LEASE);
  // The mark of a single partition would count instead of this one, with the epoch of an earlier loss.
  deleteMetaUnder(transaction, RECOVERING);
  putMeta(transaction, RECOVERING_ALL, new Uint8Array());
  transaction.commit();
}

/**
 * Marks a store as the replacement of whatever its node ran on last. An operator has decided this, so other nodes
 * accept the store although it is an older copy. Call `markAllRecovering` first. No engine may have the store open.
 */
export function markReplacement(store: OrderedStore): void {
  const transaction = store.begin();
  putMeta(transaction, REPLACED, new Uint8Array());
  transaction.commit();
}

/**
 * Deletes the addresses of other nodes from a copy that may be started elsewhere, so that it does not call its cluster.
 * No engine may have the store open.
 */
export function forgetMembers(store: OrderedStore): void {
  const transaction = store.begin();
  deleteMetaUnder(transaction, MEMBERS);
  transaction.commit();
}

/**
 * Deletes the ring from a copy of one of several shards. The shards were copied one after the other, perhaps under
 * different rings. At its next start the node installs the ring of its register on all of them. No engine may have the
 * store open.
 */
export function forgetRing(store: OrderedStore): void {
  const transaction = store.begin();
  deleteMeta(transaction, RING);
  transaction.commit();
}

/**
 * Takes a store out of its cluster. Rows, linearizable keys, buckets and users with their permissions stay. The ring,
 * the recovery marks, and what the node knew of itself and others are deleted. `replaceFirstStart` makes the new record
 * of the first start from the old one. No engine may have the store open. Throws `StorageError`, also if
 * `replaceFirstStart` cannot read the old record.
 */
export function leaveCluster(
  store: OrderedStore,
  replaceFirstStart: (firstStart: Uint8Array) => Uint8Array,
): void {
  const transaction = store.begin();
  const oldFirstStart = getMeta(transaction, FIRST_START);
  const firstStart = oldFirstStart && replacedBy(replaceFirstStart, oldFirstStart);
  for (const { key } of listMeta(transaction, NODE)) {
    if (!SHARED.some((kept) => key.startsWith(kept))) deleteMeta(transaction, key);
  }
  deleteMetaUnder(transaction, RECOVERING);
  const ring = getMeta(transaction, RING);
  if (ring !== undefined) {
    const reader = new ByteReader(ring);
    reader.block(); // the id of the node
    putMeta(transaction, RING_LEFT, reader.raw(reader.remaining));
  }
  deleteMeta(transaction, RING);
  lowerBallots(transaction);
  deleteMetaUnder(transaction, DROPPED_KEYS);
  if (firstStart !== undefined) putMeta(transaction, FIRST_START, firstStart);
  transaction.commit();
}

function replacedBy(
  replaceFirstStart: (firstStart: Uint8Array) => Uint8Array,
  firstStart: Uint8Array,
): Uint8Array {
  try {
    return replaceFirstStart(firstStart);
  } catch (error) {
    if (!(error instanceof CodecError)) throw error;
    throw new StorageError(
      "foreign",
      `the data is damaged, or belongs to a newer release (${error.message}): use the newest release that has written it, or another backup`,
      { cause: error },
    );
  }
}

/**
 * Epochs begin anew in another cluster, so the old ballots would be higher than all later ones. Each key gets one that
 * is lower than those of the first epoch. Promises mean nothing there.
 */
function lowerBallots(transaction: OrderedTransaction): void {
  let count = 0;
  const entries = entriesOf(transaction, "linearizableKeys", new Uint8Array(), undefined);
  for (const { key, value } of entries) {
    const held = decodeLinearizableRow(key, value);
    if (held !== undefined && held.accepted === undefined) {
      transaction.delete("linearizableKeys", key);
      continue;
    }
    count++;
    // A damaged key stays damaged, so that it is not taken for an absent one.
    if (held?.accepted === undefined) continue;
    const { state, ballot } = held.accepted;
    const accepted = { state, ballot: { counter: 1, proposer: ballot.proposer } };
    const lowered = encodeLinearizableRow(key, held.n, { promised: NO_BALLOT, accepted });
    transaction.put("linearizableKeys", key, lowered);
  }
  putMeta(transaction, LINEARIZABLE_KEYS, new ByteWriter(8).varint(count).finish());
}

/**
 * Whether no node has ever used the store: it was only opened. No engine may have it open. Throws `StorageError`, also
 * if some metadata is damaged.
 */
export function isUnused(store: OrderedStore): boolean {
  const transaction = store.begin();
  const entries = listMeta(transaction, "");
  transaction.rollback();
  return entries.every(
    ({ key }) => key === LAYOUT || key === KEY_ORDER_KEPT || key.startsWith(ACTOR),
  );
}

/**
 * Reads the metadata that an engine needs to open the store. Throws a `StorageError` of kind `corrupt` if some of it is
 * damaged. Damaged sums are no fault, because they are computed again. No engine may have the store open.
 */
export function checkMeta(store: OrderedStore): void {
  const transaction = store.begin();
  checkAllMeta(transaction);
  transaction.rollback();
}

/**
 * Reads the metadata as an engine does when it opens the store as this shard, and changes nothing. Returns the facts
 * that the node has stored there. Throws `StorageError` if the engine would refuse the metadata.
 */
export function readNodeFacts(store: OrderedStore, shard: number, shards: number): MetaEntry[] {
  const transaction = store.begin();
  try {
    if (getMeta(transaction, LAYOUT) !== undefined) new ShardMeta(transaction, shard, shards);
  } catch (error) {
    throw error instanceof CodecError ? damagedMeta(error.message) : error;
  }
  checkAllMeta(transaction);
  // No check needs the catalog of buckets, which may have a million entries.
  const facts = listMeta(transaction, NODE, (key) => !key.startsWith(`${NODE}bucket/`));
  transaction.rollback();
  return facts.map(({ key, value }) => ({ key: key.slice(NODE.length), value }));
}

/** What `findDamage` has found. */
export interface FoundDamage {
  /** Rows, linearizable keys and hints whose checksum fails. */
  damaged: number;
  readonly gaps: Gap[];
}

/**
 * Reads all rows, linearizable keys and hints, and verifies their checksums. It changes nothing. After each
 * megabyte, `onRead` gets what was read since its last call. No engine may have the store open. Throws `StorageError`.
 *
 * It also reads the entries of indexes, but leaves out their gaps. No data is lost there, and only the engine may mend
 * them, because it must build the index again.
 */
export function findDamage(
  store: OrderedStore,
  onRead?: (bytes: number, entries: number) => void,
  spaces: readonly LinkedSpace[] = ["rows", "linearizableKeys", "hints", "indexEntries"],
): FoundDamage {
  const found: FoundDamage = { damaged: 0, gaps: [] };
  for (const space of spaces) {
    const isData = space !== "indexEntries";
    if (!isData && !store.hasIndexEntries) continue;
    for (let from: Uint8Array | undefined = new Uint8Array(); from !== undefined;) {
      const transaction = store.begin();
      const start: Uint8Array = from;
      let [bytes, entries] = [0, 0];
      from = undefined;
      try {
        for (const { key, value } of entriesOf(transaction, space, start, undefined)) {
          if (isData && decodeFoundRow(key, value) === undefined) found.damaged++;
          bytes += key.length + value.length;
          entries++;
          if (bytes < STEP_BYTES) continue;
          from = successor(key);
          break;
        }
        transaction.rollback();
      } catch (error) {
        if (!(error instanceof LostKeys)) throw error;
        if (isData) found.gaps.push(error.gap);
        from = error.gap.next && successor(error.gap.next);
      }
      onRead?.(bytes, isData ? entries : 0);
    }
  }
  return found;
}

/** Sums and indexes of the rows, and what `markAllRecovering` replaces or deletes. */
const NOT_COPIED = [LEAVES, INDEX, LINEARIZABLE_KEYS, RECOVERING, ...PROMISES];

/**
 * Copies the metadata from a store to one without rows, for which `markAllRecovering` is called next. Throws
 * `StorageError` if some of it cannot be read, and has then copied nothing. No engine may have the stores open.
 */
export function copyMeta(from: OrderedStore, to: OrderedStore): void {
  const reading = from.begin();
  const entries = listMeta(reading, "", (key) => !NOT_COPIED.some((part) => key.startsWith(part)));
  reading.rollback();
  const writing = to.begin();
  for (const { key, value } of entries) putMeta(writing, key, value);
  writing.commit();
}
