import { bytesEqual, compareBytes, type RowKey, xxh64 } from "@coterie/core";
import { decodeFoundRow } from "../row-format/row-codec.ts";
import { readUint32 } from "../row-format/uint32.ts";
import { entriesOf, successor } from "../store/entries-of.ts";
import type { AnySpace, Entry, OrderedTransaction } from "../store/ordered-store.ts";
import { entryKey, entryValue, NO_BYTES, storedTerms, valuesOf } from "./entry-format.ts";
import type { Index, IndexCatalog } from "./index-catalog.ts";
import { isKeyOrder, keyEntryKey, keyEntryValue, UNSETTLED } from "./key-order.ts";
import { joined } from "./positions.ts";
import { indexedValues } from "./several-lists.ts";

const SPACES = ["rows", "linearizableKeys", "indexEntries"] as const;
type AuditedSpace = (typeof SPACES)[number];
/** A step over large values ends early. All writes of the shard wait while it runs. */
const STEP_BYTES = 1 << 20;

interface Sums {
  /** The hashes of the entries that the rows call for, combined by "exclusive or" with those of the stored ones. */
  difference: number;
  /** The size of the stored ones. */
  entries: number;
  bytes: number;
}

/**
 * The part of the scrub that compares the built indexes with their rows. Links show a missing entry to the scan that
 * needs it. This also finds a page that is whole but old, and the entries of rows that were lost.
 *
 * It reads the rows and then the entries, both in their own order, so it needs no search. Writes go on meanwhile: a
 * change behind the place that it has reached changes the sums too.
 */
export class IndexAudit {
  readonly #catalog: IndexCatalog;
  readonly #onDamaged: (index: Index) => void;
  /** By the ids of the indexes. Undefined between audits. */
  #audited: Map<number, Sums & { readonly index: Index }> | undefined;
  /** What the open transaction adds to the sums. */
  readonly #staged = new Map<Index, Sums>();
  /** The number of the space that is being read, and the next key in it. */
  #space = 0;
  #from = NO_BYTES;

  constructor(catalog: IndexCatalog, onDamaged: (index: Index) => void) {
    this.#catalog = catalog;
    this.#onDamaged = onDamaged;
  }

  rewind(): void {
    this.#audited = undefined;
  }

  /** Leaves an index out of the running audit, because nobody knows which entries a damaged row has had. */
  excuse({ id }: Index): void {
    this.#audited?.delete(id);
  }

  /** To be called when the entry `key` of a row is put (1) or deleted (-1). */
  changed(index: Index, rowKey: RowKey, key: Uint8Array, value: Uint8Array, sign: 1 | -1): void {
    if (this.#audited?.get(index.id)?.index !== index || !this.#hasPassed(index.space, rowKey))
      return;
    const sums = this.#staged.get(index) ?? { difference: 0, entries: 0, bytes: 0 };
    this.#staged.set(index, sums);
    sums.difference ^= hashOf(key, value);
    if (this.#hasPassed("indexEntries", key)) addStored(sums, key, value, sign);
  }

  afterTransaction(committed: boolean): void {
    if (this.#staged.size === 0) return;
    for (const [{ id }, { difference, entries, bytes }] of committed ? this.#staged : []) {
      const sums = this.#audited!.get(id);
      if (sums === undefined) continue;
      sums.difference ^= difference;
      sums.entries += entries;
      sums.bytes += bytes;
    }
    this.#staged.clear();
  }

  /** Reads at most `limit` further rows or entries. Returns whether there are more. */
  step(transaction: OrderedTransaction<AnySpace>, limit: number): boolean {
    const audited = [...(this.#audited ?? this.#begin()).values()];
    let [read, bytes] = [0, 0];
    for (let space = SPACES[this.#space]; space !== undefined; space = SPACES[++this.#space]) {
      const isNeeded = audited.some(
        ({ index }) => space === "indexEntries" || space === index.space,
      );
      for (const entry of isNeeded ? entriesOf(transaction, space, this.#from, undefined) : []) {
        this.#add(space, entry);
        this.#from = successor(entry.key);
        bytes += entry.key.length + entry.value.length;
        if (++read >= limit || bytes >= STEP_BYTES) return true;
      }
      this.#from = NO_BYTES;
    }
    for (const { index, difference, entries, bytes } of this.#audited!.values()) {
      if (index.isDropped) continue;
      if (difference === 0) this.#catalog.correctSize(index, entries, bytes);
      else this.#onDamaged(index);
    }
    this.rewind();
    return false;
  }

  #begin(): Map<number, Sums & { readonly index: Index }> {
    const built = this.#catalog.live.filter(({ unbuiltFrom }) => unbuiltFrom === undefined);
    this.#space = 0;
    this.#from = NO_BYTES;
    this.#audited = new Map(
      built.map((index) => [index.id, { index, difference: 0, entries: 0, bytes: 0 }]),
    );
    return this.#audited;
  }

  #add(space: AuditedSpace, { key, value }: Entry): void {
    if (space === "indexEntries") {
      const sums = this.#audited!.get(readUint32(key, 0));
      // Only a shard that has heard of it knows that a delete is settled. So the rows do not tell of these entries.
      if (
        sums !== undefined &&
        !(isKeyOrder(sums.index.definition) && bytesEqual(value, UNSETTLED))
      )
        addStored(sums, key, value, 1);
      return;
    }
    const stored = decodeFoundRow(key, value);
    const id = this.#catalog.keyOrderOf(space)?.id ?? 0;
    const order = this.#audited!.get(id);
    // A damaged row takes its entry along when it goes. That is no reason to order all keys again.
    if (stored === undefined) this.#audited!.delete(id);
    else if (order !== undefined && keyEntryValue(space, stored) === NO_BYTES)
      order.difference ^= hashOf(keyEntryKey(id, key), NO_BYTES);
    const indexes = this.#catalog.ofRow(space, key);
    if (indexes === undefined) return;
    const values = valuesOf(space, stored);
    for (const index of indexes) {
      const { id, definition } = index;
      const sums = this.#audited!.get(id);
      if (sums === undefined) continue;
      for (const [term, audience] of storedTerms(indexedValues(index, key, values), definition))
        sums.difference ^= hashOf(entryKey(id, term, key), entryValue(audience));
    }
  }

  #hasPassed(space: AuditedSpace, key: Uint8Array): boolean {
    return (SPACES.indexOf(space) - this.#space || compareBytes(key, this.#from)) < 0;
  }
}

function addStored(sums: Sums, key: Uint8Array, value: Uint8Array, sign: 1 | -1): void {
  sums.difference ^= hashOf(key, value);
  sums.entries += sign;
  sums.bytes += sign * key.length;
}

function hashOf(key: Uint8Array, value: Uint8Array): number {
  return xxh64(value.length === 0 ? key : joined(key, value)).low;
}
