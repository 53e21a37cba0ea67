// The key of an entry is: id of its index u32 | stored term | 0 | row key. The store's links protect the keys.
// Its value says which scans it is for: views u16 | expiry f64 | checksum u32. It is empty if they all are.

import { jsonValuesOfState, summaryOf } from "@coterie/caspaxos";
import { CodecError, cutBytes, encodeUtf8, type RowKey, SORTABLE_END, xxh64 } from "@coterie/core";
import { decodeVersions } from "@coterie/versions";
import type { RowChange } from "../changes/row-changer.ts";
import type { IndexDefinition } from "../commands/index-commands.ts";
import { linearizableRowOf } from "../linearizable/linearizable-row-codec.ts";
import type { StoredRow } from "../row-format/row-codec.ts";
import { writeUint32 } from "../row-format/uint32.ts";
import { joined } from "./positions.ts";
import { JsonFields, VIEW } from "./terms.ts";

export const ID_BYTES = 4;
export const NO_BYTES: Uint8Array = new Uint8Array(0);
/** Of a longer field, a stored term has this many bytes and a hash. So the fields after it keep their order. */
export const PART_BYTES_MAX = 1_024;

/** The stored term of a value that would have too many. No range of a query has it: no byte of UTF-8 is 0xff. */
export const UNINDEXED = "\xff";

/** Which scans an entry is for. */
export interface Audience {
  /** One bit for each `View`. */
  readonly views: number;
  /** Infinity if one of the values with this term does not expire. */
  readonly expiresAtMs: number;
}

const EVERYONE: Audience = { views: 0xffff, expiresAtMs: Infinity };
const VALUE = { expiryAt: 2, checksumAt: 10, bytes: 14 };

/** A JSON value of a row. It is parsed when the first index needs it. */
export class RowValue {
  readonly json: Uint8Array;
  readonly expiresAtMs: number;
  #fields: JsonFields | undefined;

  constructor(json: Uint8Array, expiresAtMs = Infinity) {
    this.json = json;
    this.expiresAtMs = expiresAtMs;
  }

  get fields(): JsonFields {
    this.#fields ??= new JsonFields(this.json);
    return this.#fields;
  }
}

/** The key at a position of an index. Without a position, it is below all entries of the index. */
export function keyAtPosition(id: number, position: Uint8Array = NO_BYTES): Uint8Array {
  const key = cutBytes(ID_BYTES + position.length);
  writeUint32(key, 0, id);
  key.set(position, ID_BYTES);
  return key;
}

/** `term` is one of `storedTerms`. */
export function entryKey(id: number, term: string, rowKey: RowKey): Uint8Array {
  const key = cutBytes(ID_BYTES + term.length + 1 + rowKey.length);
  writeUint32(key, 0, id);
  for (let i = 0; i < term.length; i++) key[ID_BYTES + i] = term.charCodeAt(i);
  key.set(rowKey, key.length - rowKey.length);
  return key;
}

export function entryValue(audience: Audience): Uint8Array {
  if (isSameAudience(audience, EVERYONE)) return NO_BYTES;
  const value = cutBytes(VALUE.bytes);
  const fields = new DataView(value.buffer, value.byteOffset);
  fields.setUint16(0, audience.views);
  fields.setFloat64(VALUE.expiryAt, audience.expiresAtMs);
  fields.setUint32(VALUE.checksumAt, checksumOf(value));
  return value;
}

/** An entry with a damaged value is for everyone, because only a missing entry does harm. */
export function audienceOf(value: Uint8Array): Audience {
  if (value.length !== VALUE.bytes) return EVERYONE;
  const fields = new DataView(value.buffer, value.byteOffset);
  if (fields.getUint32(VALUE.checksumAt) !== checksumOf(value)) return EVERYONE;
  return { views: fields.getUint16(0), expiresAtMs: fields.getFloat64(VALUE.expiryAt) };
}

function checksumOf(value: Uint8Array): number {
  return xxh64(value.subarray(0, VALUE.checksumAt)).low >>> 0;
}

export function isSameAudience(a: Audience, b: Audience | undefined): boolean {
  return a.views === b?.views && a.expiresAtMs === b.expiresAtMs;
}

/** The distinct terms of a row's values in all views, as they are stored, with one character for each byte. */
export function storedTerms(
  values: readonly RowValue[],
  { fields }: Pick<IndexDefinition, "fields">,
): Map<string, Audience> {
  const stored = new Map<string, Audience>();
  for (const { fields: value, expiresAtMs } of values) {
    if (value.hasTooManyTerms(fields))
      stored.set(UNINDEXED, united({ ...EVERYONE, expiresAtMs }, stored.get(UNINDEXED)));
    const dates = value.fieldsWithTwoViews(fields);
    for (let view = 0; view <= dates; view++) {
      if ((view & dates) !== view) continue;
      const audience = { views: viewsLike(view, dates), expiresAtMs };
      for (const term of value.terms(fields, view, storedPart))
        stored.set(term, united(audience, stored.get(term)));
    }
  }
  return stored;
}

/** The views that treat the fields `dates` as this one does. */
function viewsLike(view: number, dates: number): number {
  if (dates === 0) return EVERYONE.views;
  let views = 0;
  for (let other = 0; other <= VIEW.texts; other++)
    if ((other & dates) === view) views |= 1 << other;
  return views;
}

function united(a: Audience, b: Audience | undefined): Audience {
  if (b === undefined) return a;
  return { views: a.views | b.views, expiresAtMs: Math.max(a.expiresAtMs, b.expiresAtMs) };
}

function storedPart(part: string): string {
  if (part.length <= PART_BYTES_MAX && !/[\x80-\uffff]/.test(part)) return part;
  return Reflect.apply(String.fromCharCode, undefined, shortened(encodeUtf8(part)));
}

/** One field of a term with its `SORTABLE_END`, as it is stored. */
export function shortened(part: Uint8Array): Uint8Array {
  if (part.length <= PART_BYTES_MAX + 1) return part;
  const { high, low } = xxh64(part);
  const hash = [high, low].map((half) => (half >>> 0).toString(16).padStart(8, "0")).join("");
  return joined(part.subarray(0, PART_BYTES_MAX), encodeUtf8(hash + SORTABLE_END));
}

/**
 * The JSON values that a read may return from a row, now or later: each sibling, or the value of a linearizable key and
 * that of its intent. An expired value keeps its entries until it is removed, because clocks differ.
 */
export function valuesOf(space: RowChange["space"], stored: StoredRow | undefined): RowValue[] {
  if (stored === undefined) return [];
  try {
    return space === "rows" ? ofSiblings(stored) : ofLinearizableKey(stored);
  } catch (error) {
    // A shard accepts any bytes as a state. No read returns a value from them.
    if (error instanceof CodecError) return [];
    throw error;
  }
}

function ofSiblings({ versions }: StoredRow): RowValue[] {
  const values: RowValue[] = [];
  for (const sibling of decodeVersions(versions).siblings) {
    for (const { encoding, tombstone, value, expiresAtMs } of [sibling, ...(sibling.twins ?? [])])
      if (encoding === "json" && !tombstone) values.push(new RowValue(value, expiresAtMs));
  }
  return values;
}

function ofLinearizableKey(stored: StoredRow): RowValue[] {
  const { accepted } = linearizableRowOf(stored);
  if (accepted === undefined) return [];
  const summary = summaryOf(accepted.state);
  // A value does not expire under an intent.
  const expiresAtMs = summary?.isUnfinished ? undefined : summary?.expiresAtMs;
  return jsonValuesOfState(accepted.state).map((json) => new RowValue(json, expiresAtMs));
}
