// A *term* is what an index sorts a value by: the tuple of some of its fields, as bytes that sort like the tuple. Each
// field is a letter for its type and a part of the SDK's `sortable`. So 5 and "5" differ, and all booleans come before
// all numbers, and these before all texts.
import { CodecError, compareBytes, decodeUtf8, encodeUtf8, type RowKey } from "@coterie/core";
import {
  integerOf,
  SORTABLE_DIGITS,
  SORTABLE_END,
  sortableNumber,
  sortableText,
  withNumbersAsText,
} from "@coterie/core/internal";
import { prefixEnd, successor } from "@coterie/versions/internal";

/** A stored term is cut after this many bytes. A query checks the whole term of each value that it finds. */
export const TERM_BYTES_MAX = 256;
/** A client cannot write a value whose indexed list has more items. A value that is stored already gets all entries. */
export const LIST_ITEMS_MAX = 256;
/** Longer integers all count as the same one. */
const INTEGER_DIGITS_MAX = 1_000;
const SORTABLE_MAX = 10n ** BigInt(SORTABLE_DIGITS);

/** What a field must be to count. A number that is too large to be exact stands for the digits that JSON gives it. */
export type FieldValue = string | number | bigint | boolean;

/** The values of the first fields of an index, and bounds for the next one, which must have one type. */
export interface TermBounds {
  readonly equals: readonly FieldValue[];
  /** Inclusive. */
  readonly from?: FieldValue | undefined;
  /** Exclusive. */
  readonly to?: FieldValue | undefined;
  readonly prefix?: string | undefined;
}

/** Terms or positions from `from` (inclusive) to `to` (exclusive). None if `to` is not above `from`. */
export interface TermRange {
  readonly from: Uint8Array;
  readonly to: Uint8Array;
}

/** A stored or written value. Only the encoding `json` has fields. */
interface Content {
  readonly encoding: string;
  readonly value: Uint8Array;
}

/** The terms of one value differ only in the item of a list. So a long text beside the list is held once. */
interface Terms {
  readonly head: string;
  /** Without a list, there is one empty item. */
  readonly items: readonly string[];
  readonly tail: string;
}

const NO_TERMS: Terms = { head: "", items: [], tail: "" };

/** The fields of a JSON text. It is parsed once for all indexes. */
export class JsonFields {
  readonly #text: string = "";
  readonly #parsed: unknown;
  #withDigits: unknown;

  /** Bytes that are no JSON have no fields. */
  constructor(json: Uint8Array) {
    try {
      this.#text = decodeUtf8(json);
      this.#parsed = JSON.parse(this.#text);
    } catch (error) {
      if (!(error instanceof CodecError || error instanceof SyntaxError)) throw error;
    }
  }

  /**
   * The terms for an index, one for each item if a field is a list. Only their first `bytes` bytes are right, so that
   * many items do not multiply a long text.
   */
  terms(fields: readonly string[], bytes: number): string[] {
    const terms = this.#terms(fields);
    return terms.items.map((item) => beginningOf(terms, item, bytes));
  }

  /** The exact check of a query: the first whole term in the range, in its direction. Undefined if there is none. */
  firstTermIn(
    fields: readonly string[],
    range: TermRange,
    reverse: boolean,
  ): Uint8Array | undefined {
    const { from, to } = range;
    const terms = this.#terms(fields);
    let first: { item: string; bytes: Uint8Array } | undefined;
    for (const item of terms.items) {
      const bytes = encodeUtf8(item);
      if (first !== undefined && compareBytes(bytes, first.bytes) < 0 === reverse) continue;
      const term = encodeUtf8(beginningOf(terms, item, Math.max(from.length, to.length)));
      if (compareBytes(term, from) >= 0 && compareBytes(term, to) < 0) first = { item, bytes };
    }
    return first && encodeUtf8(terms.head + first.item + terms.tail);
  }

  /** None if a field is missing or is no `FieldValue`, or if two are lists: their combinations would be too many. */
  #terms(fields: readonly string[]): Terms {
    let [head, tail] = ["", ""];
    let items: string[] | undefined;
    for (const field of fields) {
      const found = this.#at(field);
      if (Array.isArray(found) && !items) items = found.filter(isFieldValue).map(partOf);
      else if (!isFieldValue(found)) return NO_TERMS;
      else if (items) tail += partOf(found);
      else head += partOf(found);
    }
    return { head, items: items ?? [""], tail };
  }

  /** Whether a client may not write this value. Most values need only a look at the lengths of their lists. */
  hasTooManyItems(fields: readonly string[]): boolean {
    if (this.#text.length <= 2 * LIST_ITEMS_MAX) return false;
    const isLong = (found: unknown): boolean =>
      Array.isArray(found) && found.length > LIST_ITEMS_MAX;
    return (
      fields.some((field) => isLong(follow(this.#parsed, field))) &&
      isLong(this.#terms(fields).items)
    );
  }

  /** Says why the value has no term. Undefined if it has one. */
  whyNoTerms(fields: readonly string[]): string | undefined {
    if (this.#parsed === undefined) return "the value is not valid JSON";
    if (typeof this.#parsed !== "object" || this.#parsed === null || Array.isArray(this.#parsed))
      return "the value is not a JSON object";
    let list: string | undefined;
    for (const field of fields) {
      const [found, name] = [this.#at(field), JSON.stringify(field)];
      if (found === undefined) return `the field ${name} is missing`;
      if (found === null) return `the field ${name} is null`;
      if (isFieldValue(found)) continue;
      if (!Array.isArray(found)) return `the field ${name} is an object`;
      if (list !== undefined)
        return `${list} and ${name} are both lists, and only one field may be`;
      if (!found.some(isFieldValue)) return `the list ${name} has no text, number or boolean`;
      list = name;
    }
    return undefined;
  }

  /** The values of the fields in each of the `terms`, for people to read. */
  tuples(fields: readonly string[]): FieldValue[][] {
    let tuples: FieldValue[][] = this.#terms(fields).items.length === 0 ? [] : [[]];
    for (const field of fields) {
      const items = [this.#at(field)].flat().filter(isFieldValue);
      tuples = tuples.flatMap((tuple) => items.map((item) => [...tuple, item]));
    }
    return tuples;
  }

  /** What a path such as "address.city" leads to. Integers beyond 2^53 are bigints with the digits of the text. */
  #at(field: string): unknown {
    const found = follow(this.#parsed, field);
    if (!(Array.isArray(found) ? found.some(isInexact) : isInexact(found))) return found;
    this.#withDigits ??= JSON.parse(withNumbersAsText(this.#text));
    const written = follow(this.#withDigits, field);
    const exact = (item: unknown, digits: unknown): unknown =>
      isInexact(item) ? integerOf(digits as string, INTEGER_DIGITS_MAX) : item;
    if (!Array.isArray(found)) return exact(found, written);
    return found.map((item, i) => exact(item, (written as unknown[])[i]));
  }
}

/** A character has at least one byte. One more is kept, because it may be the second half of a pair. */
function beginningOf({ head, tail }: Terms, item: string, bytes: number): string {
  return head.slice(0, bytes + 1) + item + tail.slice(0, bytes + 1);
}

/** A path that leads through a list of objects gives the list of what each of them has there. */
function follow(value: unknown, path: string): unknown {
  let found = Array.isArray(value) ? undefined : value;
  for (const name of path.includes(".") ? path.split(".") : [path]) {
    found = Array.isArray(found)
      ? found.flatMap((item) => fieldOf(item, name))
      : fieldOf(found, name);
  }
  return found;
}

function fieldOf(value: unknown, name: string): unknown {
  const isObject = typeof value === "object" && value !== null && !Array.isArray(value);
  return isObject && Object.hasOwn(value, name)
    ? (value as Record<string, unknown>)[name]
    : undefined;
}

function isInexact(value: unknown): value is number {
  return typeof value === "number" && Math.abs(value) > Number.MAX_SAFE_INTEGER;
}

function isFieldValue(value: unknown): value is FieldValue {
  return typeof value !== "object" && value !== undefined;
}

/** Reads a bound that comes as JSON text, with all its digits. Undefined if it is no text, number or boolean. */
export function fieldValueOfJson(json: string): FieldValue | undefined {
  try {
    const value: unknown = JSON.parse(json);
    if (isInexact(value)) return integerOf(json.trim(), INTEGER_DIGITS_MAX);
    return isFieldValue(value) ? value : undefined;
  } catch {
    return undefined;
  }
}

function typeOf(value: FieldValue): "b" | "n" | "s" {
  if (typeof value === "string") return "s";
  return typeof value === "boolean" ? "b" : "n";
}

function partOf(value: FieldValue): string {
  if (typeof value === "string") return `s${sortableText(value)}${SORTABLE_END}`;
  if (typeof value === "boolean") return `b${Number(value)}${SORTABLE_END}`;
  return `n${digitsOf(value)}${SORTABLE_END}`;
}

/** An integer that is too long for `sortable` begins with a sign that is beyond all others, and with its length. */
function digitsOf(value: number | bigint): string {
  if (typeof value === "number" && !isInexact(value)) return sortableNumber(value);
  const integer = integerOf(String(value).replace("Infinity", "1e9999"), INTEGER_DIGITS_MAX);
  if (-SORTABLE_MAX < integer && integer < SORTABLE_MAX) return sortableNumber(integer);
  const { length } = String(integer < 0 ? -integer : integer);
  if (integer > 0) return `:${sortableNumber(length)}${integer}`;
  const complement = String(10n ** BigInt(length) + integer).padStart(length, "0");
  return `,${sortableNumber(-length)}${complement}`;
}

/** The whole terms that a query asks for. A bound admits only values of its own type. No number may be NaN. */
export function termRangeOf({ equals, from, to, prefix }: TermBounds): TermRange {
  const equal = equals.map(partOf).join("");
  const bound = from ?? to;
  let common = bound === undefined ? equal : equal + typeOf(bound);
  if (prefix !== undefined) common = `${equal}s${sortableText(prefix)}`;
  const first = encodeUtf8(common);
  // No byte of UTF-8 is 0xff.
  const end = common === "" ? Uint8Array.of(0xff) : prefixEnd(first);
  const lower = from === undefined ? first : encodeUtf8(equal + partOf(from));
  const upper = to === undefined ? end : encodeUtf8(equal + partOf(to));
  return {
    from: compareBytes(lower, first) > 0 ? lower : first,
    to: compareBytes(upper, end) < 0 ? upper : end,
  };
}

/** A term as it is stored. */
export function cutTerm(term: Uint8Array): Uint8Array {
  return term.length > TERM_BYTES_MAX ? term.subarray(0, TERM_BYTES_MAX) : term;
}

/** Says why a client may not write this value to a bucket with these indexes. Undefined if it may. */
export function whyTooManyItems(
  { encoding, value }: Content,
  indexes: readonly (readonly string[])[],
): string | undefined {
  // An item takes two bytes at least.
  if (encoding !== "json" || indexes.length === 0 || value.length <= 2 * LIST_ITEMS_MAX)
    return undefined;
  const json = new JsonFields(value);
  const fields = indexes.find((each) => json.hasTooManyItems(each));
  if (fields === undefined) return undefined;
  return `the value has a list of ${json.terms(fields, 0).length} items in the index on ${fields.join(", ")}, and ${LIST_ITEMS_MAX} is the most: split the value, or drop the index`;
}

// The *position* of an entry is: cut term | 0 | row key. No term has a 0, so positions sort by term, and then by row.
// They are the same on every replica.

/** The positions of all entries whose whole terms may be in the range. */
export function positionsOf({ from, to }: TermRange): TermRange {
  if (to.length <= TERM_BYTES_MAX) return { from: cutTerm(from), to };
  return { from: cutTerm(from), to: prefixEnd(successor(cutTerm(to))) };
}

export function termOfPosition(position: Uint8Array): Uint8Array {
  return position.subarray(0, position.indexOf(0));
}

export function rowOfPosition(position: Uint8Array): RowKey {
  return position.subarray(position.indexOf(0) + 1);
}
