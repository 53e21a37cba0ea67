import { bytesEqual, CodecError, compareBytes, LEVEL_OF, type RowKey } from "@coterie/core";
import type { KeyRange } from "@coterie/versions";
import type { RowChange, RowObserver } from "../changes/row-changer.ts";
import type {
  IndexCommand,
  IndexDefinition,
  IndexScan,
  IndexSize,
  IndexStats,
  ScannedEntries,
} from "../commands/index-commands.ts";
import { type Refused, refused } from "../commands/refusal.ts";
import type { ShardStats, Staged } from "../commands/shard-commands.ts";
import type { BucketCount } from "../commands/shard-questions.ts";
import { linearizableRowOf } from "../linearizable/linearizable-row-codec.ts";
import type { ShardMeta } from "../meta/shard-meta.ts";
import { getRow } from "../row-format/held-row.ts";
import { decodeFoundRow, type StoredRow } from "../row-format/row-codec.ts";
import { parseRowKey, tokenOf } from "../row-format/row-key.ts";
import { entriesOf } from "../store/entries-of.ts";
import type {
  AnySpace,
  Entry,
  Gap,
  OrderedStore,
  OrderedTransaction,
} from "../store/ordered-store.ts";
import {
  type Audience,
  entryKey,
  entryValue,
  isSameAudience,
  keyAtPosition,
  NO_BYTES,
  type RowValue,
  storedTerms,
  valuesOf,
} from "./entry-format.ts";
import { IndexAudit } from "./index-audit.ts";
import { hasReached, type Index, IndexCatalog, identityOf, UNSAVED_MAX } from "./index-catalog.ts";
import {
  isKeyOrder,
  keyEntryKey,
  keyEntryValue,
  keyInBucket,
  positionOfKey,
  positionsInGroup,
  UNSETTLED,
  versionOfDelete,
} from "./key-order.ts";
import { scanEntries } from "./scan-entries.ts";
import { indexedValues } from "./several-lists.ts";

type Transaction = OrderedTransaction<AnySpace>;

/** A step of building ends early over large rows: it may read this many bytes for each row that it may read. */
const BYTES_PER_ROW = 2_048;
/** Below every row, and long enough to have a token. */
const FIRST_ROW = new Uint8Array(8);

interface IndexEntry extends Entry {
  readonly index: Index;
  readonly rowKey: RowKey;
}

interface Parts {
  readonly store: Pick<OrderedStore, "hasIndexEntries" | "isSlow">;
  readonly meta: ShardMeta;
  /** Keys among which are all rows of the bucket. Undefined if it has many, or if the shard is not sure. */
  readonly knownRows: (bucket: IndexDefinition) => readonly RowKey[] | undefined;
  /** Must see to it that the partition of the row recovers, in this transaction. */
  readonly onDamagedRow: (transaction: Transaction, space: Index["space"], rowKey: RowKey) => void;
}

/**
 * The indexes of a shard (docs/internals/indexes.md). It sees every change of a row, and writes the row's entries in
 * the same transaction.
 *
 * Invariants:
 * 1. The rows that building has reached have exactly their entries, and the others have none.
 * 2. A scan answers for a partition only if building has passed it, and it is not recovering.
 * 3. An index that is found damaged answers nothing. The next commit drops it, and begins another one in its place.
 */
export class ShardIndexes implements RowObserver {
  readonly audit: IndexAudit;
  readonly #parts: Parts;
  readonly #catalog: IndexCatalog;
  readonly #damaged = new Set<Index>();
  #mismatches = 0;

  constructor(transaction: Transaction, parts: Parts) {
    this.#parts = parts;
    this.#catalog = new IndexCatalog(transaction, parts.meta.hasKeptKeyOrder);
    this.audit = new IndexAudit(this.#catalog, (index) => this.#noteMismatch(index));
    this.#catalog.mayComplete = () =>
      (parts.meta.shardRing?.ring.record.featureLevel ?? 1) >= LEVEL_OF.severalLists;
  }

  #noteMismatch(index: Index): void {
    this.#damaged.add(index);
    this.#mismatches++;
  }

  /** How often the scrub or a scan has found that an index differs from its rows, since the start. */
  get mismatches(): number {
    return this.#mismatches;
  }

  /** Whether a damaged index waits for a commit. */
  get mustRenew(): boolean {
    return this.#damaged.size > 0;
  }

  changed(transaction: Transaction, change: RowChange): void {
    const { space, rowKey, before, after } = change;
    const order = this.#catalog.keyOrderOf(space);
    if (order !== undefined && hasReached(order, rowKey)) this.#order(transaction, order, change);
    const indexes = this.#catalog.ofRow(space, rowKey);
    if (indexes === undefined) return;
    const [old, now] = [valuesOf(space, before.stored), valuesOf(space, after)];
    if (old.length === now.length && old.every((value, i) => isSameValue(value, now[i]!))) return;
    for (const index of indexes) {
      if (!hasReached(index, rowKey)) continue;
      const [from, to] = [indexedValues(index, rowKey, old), indexedValues(index, rowKey, now)];
      this.#replace(transaction, index, rowKey, from, to);
    }
  }

  /** Writes the difference between the entries of two states of a row. */
  #replace(
    transaction: Transaction,
    index: Index,
    rowKey: RowKey,
    old: readonly RowValue[],
    now: readonly RowValue[],
  ): void {
    const lacking = storedTerms(now, index.definition);
    for (const [term, audience] of storedTerms(old, index.definition)) {
      const entry = entryOf(index, term, rowKey, audience);
      if (isSameAudience(audience, lacking.get(term))) lacking.delete(term);
      // A put replaces it, which costs less than a delete.
      else if (lacking.has(term)) this.#count(entry, -1);
      else transaction.delete("indexEntries", this.#count(entry, -1).key);
    }
    for (const [term, audience] of lacking)
      this.#put(transaction, entryOf(index, term, rowKey, audience));
    this.#countLongLists(index, old, now);
  }

  /** Follows a change in the order of the keys. */
  #order(transaction: Transaction, index: Index, change: RowChange): void {
    const { space, rowKey, before, after } = change;
    const [old, now] = [keyEntryValue(space, before.stored), keyEntryValue(space, after)];
    const isDamaged = before.state === "damaged";
    // A new delete may hide a value that this replica has missed, although the earlier one was settled.
    if (old === now && !isDamaged && (now !== UNSETTLED || hasSameState(before.stored!, after!)))
      return;
    if (isDamaged) this.audit.excuse(index);
    let key: Uint8Array;
    try {
      key = keyEntryKey(index.id, rowKey);
    } catch (error) {
      // The key of the row is damaged. The scrub finds the entry that it has had.
      if (error instanceof CodecError) return;
      throw error;
    }
    if (old !== undefined) this.#count({ index, rowKey, key, value: old }, -1);
    if (now === undefined) transaction.delete("indexEntries", key);
    else this.#put(transaction, { index, rowKey, key, value: now });
  }

  /** A replica that has gone on to a later state keeps its entry. */
  #settle(transaction: Transaction, rowKey: RowKey, version: number): void {
    const order = this.#catalog.keyOrderOf("linearizableKeys");
    const { stored } = getRow(transaction, rowKey, "linearizableKeys");
    const state = stored && linearizableRowOf(stored).accepted?.state;
    if (
      order !== undefined &&
      state !== undefined &&
      (versionOfDelete(state) ?? Infinity) <= version
    )
      transaction.delete("indexEntries", keyEntryKey(order.id, rowKey));
  }

  /**
   * The first key in a range of the group of `rowKey` that has an entry. An empty key: there is none. Undefined if the
   * shard cannot tell.
   */
  firstKeyIn(
    transaction: Transaction,
    space: Index["space"],
    rowKey: RowKey,
    range: KeyRange,
  ): Uint8Array | undefined {
    const order = this.#catalog.keyOrderOf(space);
    if (order === undefined || order.unbuiltFrom !== undefined || this.#damaged.has(order))
      return undefined;
    const name = parseRowKey(rowKey);
    const head = keyInBucket(order.id, name, positionOfKey(NO_BYTES, name.keyGroup));
    const { from, to } = positionsInGroup(head, range);
    const [entry] = transaction[range.reverse ? "rangeDescending" : "range"](
      "indexEntries",
      from,
      to,
      1,
    );
    return entry?.key.subarray(head.length) ?? NO_BYTES;
  }

  #put(transaction: Transaction, entry: IndexEntry): void {
    const { key, value } = this.#count(entry, 1);
    transaction.put("indexEntries", key, value);
    entry.index.hiddenSpans.split(key);
  }

  /** Notes that an entry comes (1) or goes (-1), and returns it. */
  #count(entry: IndexEntry, sign: 1 | -1): Entry {
    const { index, rowKey, key, value } = entry;
    if (value === UNSETTLED) return entry;
    this.#catalog.count(index, key, sign);
    this.audit.changed(index, rowKey, key, value, sign);
    return entry;
  }

  scan(transaction: Transaction, scan: IndexScan): ScannedEntries | Refused {
    const index = this.#catalog.find(scan.index);
    const trusted = index !== undefined && this.#damaged.has(index) ? undefined : index;
    const scanned = scanEntries(transaction, scan, trusted, this.#parts);
    if (scanned === undefined) {
      this.#noteMismatch(trusted!);
      return this.scan(transaction, scan);
    }
    if (!scan.withSize || trusted === undefined || scanned.type === "refused") return scanned;
    return { size: sizeOf(transaction, trusted), ...scanned };
  }

  stage(transaction: Transaction, command: IndexCommand): Staged {
    if (command.type === "setIndexes") return this.#set(transaction, command.indexes);
    if (command.type === "buildIndexes") this.#build(transaction, command.rowsMax);
    else if (command.type === "removeEntries") this.#remove(transaction, command.entriesMax);
    else for (const each of command.deletes) this.#settle(transaction, each.rowKey, each.version);
    return { type: "accepted" };
  }

  #set(transaction: Transaction, definitions: readonly IndexDefinition[]): Staged {
    const { store, knownRows } = this.#parts;
    if (definitions.length > 0 && !store.hasIndexEntries)
      return refused("storage", "the store has no table for the entries of indexes yet");
    const wanted = new Map(definitions.map((each) => [identityOf(each), each]));
    const dropped = this.#catalog.live.filter(
      ({ definition }) => !wanted.delete(identityOf(definition)),
    );
    this.#catalog.replace(dropped, [...wanted.values()], FIRST_ROW);
    for (const index of this.#catalog.live) {
      if (index.unbuiltFrom === undefined) continue;
      const isEmpty = (): boolean => !transaction.range(index.space, NO_BYTES, undefined, 1).length;
      const rows = isKeyOrder(index.definition)
        ? isEmpty()
          ? []
          : undefined
        : knownRows(index.definition);
      if (rows !== undefined) this.#buildAtOnce(transaction, index, rows);
    }
    return { type: "accepted" };
  }

  /** `rows` includes all rows of the bucket. */
  #buildAtOnce(transaction: Transaction, index: Index, rows: readonly RowKey[]): void {
    const { space } = index;
    for (const rowKey of rows) {
      const value = hasReached(index, rowKey) ? undefined : transaction.get(space, rowKey);
      if (value === undefined) continue;
      const stored = decodeFoundRow(rowKey, value);
      if (stored === undefined) this.#parts.onDamagedRow(transaction, space, rowKey);
      this.#replace(
        transaction,
        index,
        rowKey,
        [],
        indexedValues(index, rowKey, valuesOf(space, stored)),
      );
    }
    this.#catalog.advance(index, undefined);
  }

  /** Follows the change of one row's values in the number of rows whose lists a client may not write. */
  #countLongLists(index: Index, old: readonly RowValue[], now: readonly RowValue[]): void {
    const isLong = (value: RowValue): boolean =>
      value.fields.whyRefused(index.definition.fields) !== undefined;
    const change = Number(now.some(isLong)) - Number(old.some(isLong));
    if (change !== 0) this.#catalog.countLongLists(index, change);
  }

  /** The rows of all buckets are mixed. So one walk serves all indexes, and begins where the last of them stands. */
  #build(transaction: Transaction, rowsMax: number): void {
    const unbuilt = this.#catalog.live.filter(({ unbuiltFrom }) => unbuiltFrom !== undefined);
    const [last] = unbuilt.sort((a, b) => compareBytes(a.unbuiltFrom!, b.unbuiltFrom!));
    if (last === undefined) {
      this.#complete(transaction, rowsMax);
      return;
    }
    const { space } = last;
    const entries: IndexEntry[] = [];
    let left = rowsMax;
    let next: RowKey | undefined;
    for (const { key: rowKey, value } of entriesOf(
      transaction,
      space,
      last.unbuiltFrom!,
      undefined,
    )) {
      if (left <= 0) {
        next = new Uint8Array(rowKey);
        break;
      }
      const stored = decodeFoundRow(rowKey, value);
      if (stored === undefined) this.#parts.onDamagedRow(transaction, space, rowKey);
      const lacking = this.#lackingEntries(space, rowKey, stored);
      for (const entry of lacking) entries.push(entry);
      left -= Math.max(1, lacking.length, value.length / BYTES_PER_ROW);
    }
    // In this order, the store's searches meet the same memory again. That saves a fifth of the time.
    entries.sort((a, b) => compareBytes(a.key, b.key));
    for (const entry of entries) this.#put(transaction, entry);
    for (const index of unbuilt) {
      if (index.space === space && (next === undefined || !hasReached(index, next)))
        this.#catalog.advance(index, next);
    }
  }

  /** Gives values with several lists their entries, in indexes from below feature level 10. These answer meanwhile. */
  #complete(transaction: Transaction, rowsMax: number): void {
    const open = this.#catalog.live.filter((index) => this.#lackingFrom(index) !== undefined);
    const [last] = open.sort((a, b) => compareBytes(a.incompleteFrom!, b.incompleteFrom!));
    if (last === undefined) return;
    const { space, incompleteFrom } = last;
    const rows: Entry[] = [];
    let left = rowsMax;
    let next: RowKey | undefined;
    for (const { key, value } of entriesOf(transaction, space, incompleteFrom!, undefined)) {
      next = left > 0 ? undefined : new Uint8Array(key);
      if (next !== undefined) break;
      if (this.#catalog.ofRow(space, key))
        rows.push({ key: new Uint8Array(key), value: new Uint8Array(value) });
      left -= Math.max(1, value.length / BYTES_PER_ROW);
    }
    let written = 0;
    for (const { key: rowKey, value } of rows) {
      if (written >= rowsMax) {
        next = rowKey;
        break;
      }
      const values = valuesOf(space, decodeFoundRow(rowKey, value));
      for (const index of this.#catalog.ofRow(space, rowKey)!) {
        const [before, { entries }] = [indexedValues(index, rowKey, values), index];
        if (before.length < values.length)
          this.#replace(transaction, index, rowKey, before, values);
        written += index.entries - entries;
      }
    }
    for (const index of open) {
      if (
        index.space === space &&
        (next === undefined || compareBytes(index.incompleteFrom!, next) < 0)
      )
        this.#catalog.complete(index, next);
    }
  }

  /** The first row that may lack entries. Undefined if there is no work for `#build`. */
  #lackingFrom({ unbuiltFrom, incompleteFrom }: Index): RowKey | undefined {
    if (unbuiltFrom !== undefined || !this.#catalog.mayComplete()) return unbuiltFrom;
    return incompleteFrom?.length === 0 ? FIRST_ROW : incompleteFrom;
  }

  /** The entries of a row in the indexes that have not reached it. It also counts the row's long lists. */
  #lackingEntries(
    space: Index["space"],
    rowKey: RowKey,
    stored: StoredRow | undefined,
  ): IndexEntry[] {
    const entries: IndexEntry[] = [];
    const order = this.#catalog.keyOrderOf(space);
    const value = order && !hasReached(order, rowKey) ? keyEntryValue(space, stored) : undefined;
    if (value) entries.push({ index: order!, rowKey, key: keyEntryKey(order!.id, rowKey), value });
    let values: RowValue[] | undefined;
    for (const index of this.#catalog.ofRow(space, rowKey) ?? []) {
      if (hasReached(index, rowKey)) continue;
      values ??= valuesOf(space, stored);
      const indexed = indexedValues(index, rowKey, values);
      this.#countLongLists(index, [], indexed);
      for (const [term, audience] of storedTerms(indexed, index.definition))
        entries.push(entryOf(index, term, rowKey, audience));
    }
    return entries;
  }

  #remove(transaction: Transaction, entriesMax: number): void {
    const [index] = this.#catalog.dropped;
    if (index === undefined) return;
    const { id } = index;
    const entries = transaction.range(
      "indexEntries",
      keyAtPosition(id),
      keyAtPosition(id + 1),
      entriesMax,
    );
    for (const { key } of entries) {
      transaction.delete("indexEntries", key);
      this.#catalog.count(index, key, -1);
    }
    if (entries.length < entriesMax) this.#catalog.forget(transaction, index);
  }

  /** To be called in the transaction that mends a gap among the entries. */
  noteLoss({ before, next }: Gap): void {
    for (const index of this.#catalog.live) {
      const isBefore =
        before !== undefined && compareBytes(keyAtPosition(index.id + 1), before) <= 0;
      const isAfter = next !== undefined && compareBytes(keyAtPosition(index.id), next) >= 0;
      if (!isBefore && !isAfter) this.#damaged.add(index);
    }
  }

  /** Stores the sizes for the next start. */
  save(): void {
    this.#catalog.saveAll();
  }

  beforeCommit(transaction: Transaction): void {
    if (this.mustRenew) {
      const damaged = [...this.#damaged].filter(({ isDropped }) => !isDropped);
      this.#catalog.replace(
        damaged,
        damaged.map(({ definition }) => definition),
        FIRST_ROW,
      );
    }
    this.#catalog.beforeCommit(transaction);
  }

  afterTransaction(committed: boolean): void {
    this.#catalog.afterTransaction(committed);
    this.audit.afterTransaction(committed);
    if (committed && this.mustRenew) this.#damaged.clear();
  }

  /** The entries as a part of the size of their buckets. */
  get bucketCounts(): BucketCount[] {
    return this.#catalog.live
      .filter(({ bytes, definition }) => bytes > 0 && !isKeyOrder(definition))
      .map(({ definition: { bucket, generation, linearizable }, bytes }) => ({
        bucket,
        generation,
        linearizable,
        keys: 0,
        tombstones: 0,
        bytes,
      }));
  }

  /** Empty if the store has nothing of any index. */
  get stats(): Pick<ShardStats, "indexes" | "droppedIndexes"> {
    const { live, dropped } = this.#catalog;
    if (live.length + dropped.length === 0) return {};
    const indexes = live.map((index): IndexStats => {
      const from = this.#damaged.has(index) ? FIRST_ROW : this.#lackingFrom(index);
      const builtShare = from === undefined ? 1 : tokenOf(from).high / 2 ** 32;
      const [entries, bytes] = [Math.max(0, index.entries), Math.max(0, index.bytes)];
      return { builtShare, entries, bytes, ...index.definition };
    });
    return { indexes, droppedIndexes: dropped.length };
  }
}

/** A crash loses the last changes of the stored size. So a small index is counted, and never seems to be empty. */
function sizeOf(transaction: Transaction, { id, entries, longLists }: Index): IndexSize {
  const [from, to] = [keyAtPosition(id), keyAtPosition(id + 1)];
  const { length } = transaction.range("indexEntries", from, to, UNSAVED_MAX);
  return { entries: length < UNSAVED_MAX ? length : Math.max(length, entries), longLists };
}

function entryOf(index: Index, term: string, rowKey: RowKey, audience: Audience): IndexEntry {
  return { index, rowKey, key: entryKey(index.id, term, rowKey), value: entryValue(audience) };
}

function hasSameState(a: StoredRow, b: StoredRow): boolean {
  return bytesEqual(linearizableRowOf(a).accepted!.state, linearizableRowOf(b).accepted!.state);
}

function isSameValue(a: RowValue, b: RowValue): boolean {
  return a.expiresAtMs === b.expiresAtMs && bytesEqual(a.json, b.json);
}
