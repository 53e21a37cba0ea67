// The key of an entry is: id of its index u32 | position. Its value is empty. The store's links protect the keys.

import { jsonValuesOfState } from "@coterie/caspaxos/internal";
import { CodecError, cutBytes, encodeUtf8, type RowKey } from "@coterie/core";
import { decodeVersions } from "@coterie/versions";
import type { RowChange } from "../changes/row-changer.ts";
import { linearizableRowOf } from "../linearizable/linearizable-row-codec.ts";
import type { StoredRow } from "../row-format/row-codec.ts";
import { writeUint32 } from "../row-format/uint32.ts";
import { cutTerm, type JsonFields, TERM_BYTES_MAX } from "./terms.ts";

export const ID_BYTES = 4;
export const NO_BYTES: Uint8Array = new Uint8Array(0);

/** The key at a position of an index. Without a position, it is below all entries of the index. */
export function keyAtPosition(id: number, position: Uint8Array = NO_BYTES): Uint8Array {
  const key = cutBytes(ID_BYTES + position.length);
  writeUint32(key, 0, id);
  key.set(position, ID_BYTES);
  return key;
}

/** `term` is one of `storedTerms`. */
export function entryKey(id: number, term: string, row: RowKey): Uint8Array {
  const key = cutBytes(ID_BYTES + term.length + 1 + row.length);
  writeUint32(key, 0, id);
  for (let i = 0; i < term.length; i++) key[ID_BYTES + i] = term.charCodeAt(i);
  key.set(row, key.length - row.length);
  return key;
}

/** The distinct cut terms of a row's values, with one character for each byte. */
export function storedTerms(values: readonly JsonFields[], fields: readonly string[]): Set<string> {
  const stored = new Set<string>();
  for (const value of values) {
    for (const term of value.terms(fields, TERM_BYTES_MAX)) {
      if (/[\x80-\uffff]/.test(term)) stored.add(String.fromCharCode(...cutTerm(encodeUtf8(term))));
      else stored.add(term.slice(0, TERM_BYTES_MAX));
    }
  }
  return stored;
}

/**
 * The JSON values that a read may return from a row, now or later: each sibling, or the value of a linearizable key and
 * that of its intent. An expired value keeps its entries until it is removed, because clocks differ.
 */
export function valuesOf(space: RowChange["space"], stored: StoredRow | undefined): Uint8Array[] {
  if (stored === undefined) return [];
  try {
    return space === "rows" ? ofSiblings(stored) : ofLinearizableKey(stored);
  } catch (error) {
    // A shard accepts any bytes as a state. No read returns a value from them.
    if (error instanceof CodecError) return [];
    throw error;
  }
}

function ofSiblings({ versions }: StoredRow): Uint8Array[] {
  const values: Uint8Array[] = [];
  for (const sibling of decodeVersions(versions).siblings) {
    for (const { encoding, tombstone, value } of [sibling, ...(sibling.twins ?? [])])
      if (encoding === "json" && !tombstone) values.push(value);
  }
  return values;
}

function ofLinearizableKey(stored: StoredRow): Uint8Array[] {
  const { accepted } = linearizableRowOf(stored);
  return accepted === undefined ? [] : jsonValuesOfState(accepted.state);
}
