import {
  ByteReader,
  ByteWriter,
  bytesEqual,
  type Clock,
  decodeUtf8,
  encodeUtf8,
  listNodeIds,
  nodeIdsIn,
  type RowKey,
} from "@coterie/core";
import type { RingView } from "@coterie/hash-ring";
import { causalityOf, EncodedSet, type Era, mergeEncoded } from "@coterie/versions";
import { isRefused, type Refused, refused } from "../commands/refusal.ts";
import {
  type DropHintCommand,
  type HintScan,
  type KeepHintCommand,
  type KeptHint,
  type ReadCommand,
  type ReadResult,
  rowRead,
  type Staged,
} from "../commands/shard-commands.ts";
import type { EraStore } from "../meta/era-store.ts";
import type { ShardMeta } from "../meta/shard-meta.ts";
import { ringOfEpoch } from "../ring/ring-check.ts";
import { decodeFoundRow, encodeRow, HINT_N, type StoredRow } from "../row-format/row-codec.ts";
import { isRowKey, partitionOfRow } from "../row-format/row-key.ts";
import { entriesOf } from "../store/entries-of.ts";
import type { Entry, OrderedTransaction } from "../store/ordered-store.ts";

const SCAN_BYTES_MAX = 1 << 20;
const FIRST_KEY = new Uint8Array();

/** The part of `EraGuard` that hints need. */
export interface HintGuard {
  checkHint(
    transaction: OrderedTransaction,
    partition: number,
    theirs: Era | undefined,
  ): Refused | undefined;
}

export interface HintStoreOptions {
  readonly clock: Pick<Clock, "nowMs">;
  /** Limit for the keys and values of all hints, in bytes. A hint beyond it is refused as `overloaded`. */
  readonly hintBytesMax: number;
  /** Called in the transaction in which the hint of a row gets new versions, or goes. */
  readonly onChange: (transaction: OrderedTransaction, rowKey: RowKey, bytes: number) => void;
}

/**
 * Stores the hints of one shard: the versions that this node keeps for primaries that missed a write. Each row has at
 * most one hint, and later versions merge into it. So hints take no more space than the rows that they are for. The
 * reasons are in docs/decisions/0009.
 */
export class HintStore {
  readonly #meta: ShardMeta;
  readonly #eraStore: EraStore;
  readonly #clock: Pick<Clock, "nowMs">;
  readonly #bytesMax: number;
  readonly #onChange: HintStoreOptions["onChange"];
  #hints = 0;
  #bytes = 0;
  /** Changes in the open transaction. */
  #staged = { hints: 0, bytes: 0 };
  #isCounted = false;

  /** Call `count` next. */
  constructor(meta: ShardMeta, eraStore: EraStore, options: HintStoreOptions) {
    this.#meta = meta;
    this.#eraStore = eraStore;
    this.#clock = options.clock;
    this.#bytesMax = options.hintBytesMax;
    this.#onChange = options.onChange;
  }

  get isCounted(): boolean {
    return this.#isCounted;
  }

  /** Counts the committed hints. */
  count(transaction: OrderedTransaction): void {
    let [hints, bytes] = [0, 0];
    for (const { key, value } of entriesOf(transaction, "hints", FIRST_KEY, undefined)) {
      hints++;
      bytes += key.length + value.length;
    }
    [this.#hints, this.#bytes, this.#isCounted] = [hints, bytes, true];
  }

  /** To be called when the store has lost hints. */
  doubtCounts(): void {
    this.#isCounted = false;
  }

  get counts(): { readonly hints: number; readonly hintBytes: number } {
    return { hints: this.#hints, hintBytes: this.#bytes };
  }

  /** Returns where the row belongs if this node may keep a hint of it now, and otherwise why not. */
  placeIfMayKeep(
    transaction: OrderedTransaction,
    { epoch, rowKey, era }: Pick<KeepHintCommand, "epoch" | "rowKey" | "era">,
    eraGuard: HintGuard,
  ): { readonly ring: RingView; readonly partition: number } | Refused {
    const shardRing = ringOfEpoch(this.#meta, epoch);
    if (isRefused(shardRing)) return shardRing;
    const { ring, self } = shardRing;
    if (!ring.mayKeepHints(self)) {
      const detail = `${self} keeps no hints: it does not own partitions, or may lose them in the current ring change`;
      return refused("notPrimary", detail);
    }
    const partition = partitionOfRow(rowKey, ring.record.partitions);
    return eraGuard.checkHint(transaction, partition, era) ?? { ring, partition };
  }

  keep(transaction: OrderedTransaction, command: KeepHintCommand, eraGuard: HintGuard): Staged {
    const place = this.placeIfMayKeep(transaction, command, eraGuard);
    if (isRefused(place)) return place;
    const held = this.held(transaction, command.rowKey);
    const ours = held === undefined ? EncodedSet.EMPTY : new EncodedSet(held.versions);
    const versions = mergeEncoded(
      command.bucket.mode,
      ours,
      new EncodedSet(command.versions),
    ).bytes;
    const { intendedFor } = command;
    const hint = { intendedFor, versions, ownDot: held?.ownDot };
    return this.put(transaction, command.rowKey, hint) ?? { type: "accepted" };
  }

  /** Reads the hint of a row in the open transaction. Undefined if there is none or it is damaged. */
  held(transaction: OrderedTransaction, rowKey: RowKey): StoredHint | undefined {
    const value = transaction.get("hints", rowKey);
    return value === undefined ? undefined : decodeHint(rowKey, value);
  }

  /**
   * Writes the hint of a row. The primaries of an earlier hint still get it as well. Refused if the limit is reached.
   */
  put(
    transaction: OrderedTransaction,
    rowKey: RowKey,
    hint: Omit<StoredHint, "sinceMs">,
  ): Refused | undefined {
    const before = transaction.get("hints", rowKey);
    const held = before === undefined ? undefined : decodeHint(rowKey, before);
    const sinceMs = held?.sinceMs ?? Math.max(0, this.#clock.nowMs());
    const missedBy = [...nodeIdsIn(held?.intendedFor ?? ""), ...nodeIdsIn(hint.intendedFor)];
    const value = encodeHint(rowKey, { ...hint, sinceMs, intendedFor: listNodeIds(missedBy) });
    const grown = value.length - (before?.length ?? -rowKey.length);
    if (grown > 0 && !this.#hasRoom(grown)) {
      return refused(
        "overloaded",
        `this shard keeps ${this.#bytes} bytes of hints and its limit is ${this.#bytesMax}: bring the missing replicas back`,
      );
    }
    if (grown > 0 && this.#exceedsFarShare(hint.intendedFor, grown)) {
      return refused(
        "overloaded",
        `hints for other regions may fill half of this shard's ${this.#bytesMax} bytes: the comparison of replicas will bring them further writes`,
      );
    }
    transaction.put("hints", rowKey, value);
    this.#staged.bytes += grown;
    if (before === undefined) this.#staged.hints++;
    this.#onChange(transaction, rowKey, value.length);
    return undefined;
  }

  /** Removes a hint that was delivered. A hint that has changed since the drainer read it stays. */
  drop(transaction: OrderedTransaction, { rowKey, versions, stillFor }: DropHintCommand): Staged {
    const before = transaction.get("hints", rowKey);
    if (before === undefined) return { type: "accepted" };
    const held = decodeHint(rowKey, before);
    const isAsSeen = held === undefined || bytesEqual(held.versions, versions);
    // Once its own region has it, a hint falls under the limit for other regions. A ring change may still need it.
    const isStable = this.#meta.shardRing?.ring.record.phase === "stable";
    const stays = stillFor !== undefined && !(isStable && this.#exceedsFarShare(stillFor, 0));
    if (isAsSeen && held !== undefined && stays) {
      const value = encodeHint(rowKey, { ...held, intendedFor: stillFor });
      const grown = value.length - before.length;
      // Without this update, deliveries of the hint are only tried more often than necessary.
      if (grown > 0 && !this.#hasRoom(grown)) return { type: "accepted" };
      transaction.put("hints", rowKey, value);
      this.#staged.bytes += grown;
    } else if (isAsSeen) this.discard(transaction, { key: rowKey, value: before });
    return { type: "accepted" };
  }

  /** Answers a sloppy read on a fallback with the hint of the row. */
  read(transaction: OrderedTransaction, { epoch, rowKey, want }: ReadCommand): ReadResult {
    const shardRing = ringOfEpoch(this.#meta, epoch);
    if (isRefused(shardRing)) return shardRing;
    const value = transaction.get("hints", rowKey);
    const held = value === undefined ? undefined : decodeHint(rowKey, value)?.versions;
    const versions = held !== undefined && want === "causality" ? causalityOf(held) : held;
    return rowRead(versions, false, epoch, this.#eraOf(rowKey));
  }

  /** Reads the next hints in the order of their rows. Damaged hints cannot be delivered, and are listed separately. */
  scan(
    transaction: OrderedTransaction,
    { from, limit }: HintScan,
  ): { hints: KeptHint[]; damaged: Uint8Array[]; next: Uint8Array | undefined } {
    const hints: KeptHint[] = [];
    const damaged: Uint8Array[] = [];
    let bytes = 0;
    for (const { key, value } of entriesOf(transaction, "hints", from ?? FIRST_KEY, undefined)) {
      const isFull = hints.length + damaged.length >= limit || bytes > SCAN_BYTES_MAX;
      if (isFull) return { hints, damaged, next: key };
      const hint = decodeHint(key, value);
      if (hint === undefined) damaged.push(key);
      else {
        const { versions, intendedFor, sinceMs } = hint;
        hints.push({ rowKey: key, versions, intendedFor, sinceMs, era: this.#eraOf(key) });
      }
      bytes += value.length;
    }
    return { hints, damaged, next: undefined };
  }

  /** Drops a stored hint, whether it was delivered or not. */
  discard(transaction: OrderedTransaction, { key, value }: Entry): void {
    transaction.delete("hints", key);
    this.#staged.bytes -= key.length + value.length;
    this.#staged.hints--;
    if (isRowKey(key)) this.#onChange(transaction, key, value.length);
  }

  /** The primaries that a hint is for, as far as it can be read. */
  intendedFor(rowKey: RowKey, value: Uint8Array): string {
    return decodeHint(rowKey, value)?.intendedFor ?? "a node that a damaged hint does not name";
  }

  #eraOf(rowKey: RowKey): Era | undefined {
    const { shardRing, partitions } = this.#meta;
    return shardRing && this.#eraStore.committed(partitionOfRow(rowKey, partitions));
  }

  /** Hints that only other regions lack get half of the space. Otherwise a long cut would fail sloppy writes here. */
  #exceedsFarShare(intendedFor: string, grown: number): boolean {
    if (this.#hasRoom(grown + this.#bytesMax / 2) || this.#meta.shardRing === undefined)
      return false;
    const { ring, self } = this.#meta.shardRing;
    const own = ring.regionOf(self);
    return (
      own !== undefined && nodeIdsIn(intendedFor).every((id) => (ring.regionOf(id) ?? own) !== own)
    );
  }

  #hasRoom(grown: number): boolean {
    return this.#bytes + this.#staged.bytes + grown <= this.#bytesMax;
  }

  /** Keeps the staged counts if the transaction has committed. Otherwise drops them. */
  afterTransaction(committed: boolean): void {
    if (committed) {
      this.#hints += this.#staged.hints;
      this.#bytes += this.#staged.bytes;
    }
    this.#staged = { hints: 0, bytes: 0 };
  }
}

/** A hint as it is stored under its row's key. */
export interface StoredHint extends Pick<StoredRow, "ownDot"> {
  /** The primaries that missed the versions (`listNodeIds`). */
  readonly intendedFor: string;
  /** Milliseconds since the Unix epoch. */
  readonly sinceMs: number;
  /** See `encodeVersions`. */
  readonly versions: Uint8Array;
}

/** A hint is stored like a row, with the same checksum. Its receivers and its time come before the versions. */
function encodeHint(rowKey: RowKey, hint: StoredHint): Uint8Array {
  const body = new ByteWriter(32 + hint.versions.length)
    .block(encodeUtf8(hint.intendedFor))
    .varint(hint.sinceMs)
    .raw(hint.versions)
    .finish();
  return encodeRow(rowKey, HINT_N, hint.ownDot, body);
}

/** Undefined if the hint is damaged. */
export function decodeHint(rowKey: RowKey, value: Uint8Array): StoredHint | undefined {
  const stored = decodeFoundRow(rowKey, value);
  if (stored?.n !== HINT_N) return undefined;
  const reader = new ByteReader(stored.versions);
  const intendedFor = decodeUtf8(reader.block());
  const sinceMs = reader.varint();
  return { intendedFor, sinceMs, ownDot: stored.ownDot, versions: reader.raw(reader.remaining) };
}
