// A *term* is what an index sorts a value by: the tuple of some of its fields, as bytes that sort like the tuple. Each
// field is a letter for its type and a part of the SDK's `sortable`. So 5 and "5" differ, and all booleans come before
// all numbers, and these before all texts.
import {
  CodecError,
  compareBytes,
  decodeUtf8,
  encodeUtf8,
  fieldAt,
  hasDecimals,
  integerOf,
  isDecimal,
  namesMoment,
  SORTABLE_DIGITS,
  SORTABLE_END,
  sortableMoment,
  sortableNumber,
  sortableText,
  withNumbersAsText,
} from "@coterie/core";
import { prefixEnd } from "@coterie/versions";

/** A client cannot write a value whose indexed list has more items. A value that is stored already gets all entries. */
export const LIST_ITEMS_MAX = 256;
/** Longer integers all count as the same one. */
const INTEGER_DIGITS_MAX = 1_000;
/** Further digits behind the point do not count. */
const FRACTION_DIGITS_MAX = 1_000;
const SORTABLE_MAX = 10n ** BigInt(SORTABLE_DIGITS);

/**
 * How a query sees the fields. An ISO date is a moment, whatever its form, unless the query compares the field with
 * other text, such as a prefix. So a view has one bit for each of the four fields, which is set if its dates are text.
 */
export type View = number;

export const VIEW = {
  moments: 0,
  texts: 0b1111,
  /** That of the bounds in a stored cursor of the first index format: dates are text, and fractions are doubles. */
  firstFormat: 0b1_1111,
} as const;

/** A JSON number that a double cannot hold. */
class Decimal {
  readonly #written: string;

  constructor(written: string) {
    this.#written = written;
  }

  toString(): string {
    return this.#written;
  }
}

/** What a field must be to count. A number that is too large to be exact stands for the digits that JSON gives it. */
export type FieldValue = string | number | bigint | boolean | Decimal;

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

type Store = (part: string) => string;

const NO_TERMS: Terms = { head: "", items: [], tail: "" };

/** The fields of a JSON text. It is parsed once for all indexes. */
export class JsonFields {
  readonly #text: string = "";
  readonly #parsed: unknown;
  #withDigits: unknown;
  #hasDecimals: boolean | undefined;

  /** Bytes that are no JSON have no fields. */
  constructor(json: Uint8Array) {
    try {
      this.#text = decodeUtf8(json);
      this.#parsed = JSON.parse(this.#text);
    } catch (error) {
      if (!(error instanceof CodecError || error instanceof SyntaxError)) throw error;
    }
  }

  /** The terms for an index, one for each item if a field is a list. `store` sees the part of each field once. */
  terms(fields: readonly string[], view: View = VIEW.moments, store?: Store): string[] {
    const { head, items, tail } = this.#terms(fields, view, store);
    return items.map((item) => head + item + tail);
  }

  /** The parts of which the terms consist. */
  parts(fields: readonly string[]): string[] {
    return fields.flatMap((field) => [this.#at(field)].flat().filter(isFieldValue).map(partOf));
  }

  /** One bit for each field with a date whose text is not that of its moment. */
  fieldsWithTwoViews(fields: readonly string[]): number {
    let bits = 0;
    for (let at = 0; at < fields.length; at++) {
      const found = fieldAt(this.#parsed, fields[at]!);
      if (Array.isArray(found) ? found.some(hasTwoViews) : hasTwoViews(found)) bits |= 1 << at;
    }
    return bits;
  }

  /** The exact check of a query: the first whole term in the range, in its direction. Undefined if there is none. */
  firstTermIn(
    fields: readonly string[],
    range: TermRange,
    reverse: boolean,
    view: View = VIEW.moments,
  ): Uint8Array | undefined {
    const { from, to } = range;
    const terms = this.#terms(fields, view);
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
  #terms(fields: readonly string[], view: View = VIEW.moments, store: Store = String): Terms {
    let [head, tail] = ["", ""];
    let items: string[] | undefined;
    for (let at = 0; at < fields.length; at++) {
      const found = this.#at(fields[at]!);
      if (Array.isArray(found) && !items)
        items = found.filter(isFieldValue).map((item) => store(partIn(view, at, item)));
      else if (!isFieldValue(found)) return NO_TERMS;
      else if (items) tail += store(partIn(view, at, found));
      else head += store(partIn(view, at, found));
    }
    return { head, items: items ?? [""], tail };
  }

  /** Whether a client may not write this value. Most values need only a look at the lengths of their lists. */
  hasTooManyItems(fields: readonly string[]): boolean {
    if (this.#text.length <= 2 * LIST_ITEMS_MAX) return false;
    const isLong = (found: unknown): boolean =>
      Array.isArray(found) && found.length > LIST_ITEMS_MAX;
    return (
      fields.some((field) => isLong(fieldAt(this.#parsed, field))) &&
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

  /** What a path such as "address.city" leads to. Numbers that a double cannot hold have the digits of the text. */
  #at(field: string): unknown {
    const found = fieldAt(this.#parsed, field);
    if (!this.#mayBeRounded(found)) return found;
    this.#withDigits ??= JSON.parse(withNumbersAsText(this.#text));
    const written = fieldAt(this.#withDigits, field);
    const exact = (item: unknown, digits: unknown): unknown =>
      typeof item === "number" ? numberOf(digits as string) : item;
    if (!Array.isArray(found)) return exact(found, written);
    return found.map((item, i) => exact(item, (written as unknown[])[i]));
  }

  #mayBeRounded(found: unknown): boolean {
    const isNumber = (item: unknown): boolean => typeof item === "number";
    if (!(Array.isArray(found) ? found.some(isNumber) : isNumber(found))) return false;
    this.#hasDecimals ??= hasDecimals(this.#text);
    return this.#hasDecimals || (Array.isArray(found) ? found.some(isInexact) : isInexact(found));
  }
}

/** A character has at least one byte. One more is kept, because it may be the second half of a pair. */
function beginningOf({ head, tail }: Terms, item: string, bytes: number): string {
  return head.slice(0, bytes + 1) + item + tail.slice(0, bytes + 1);
}

function hasTwoViews(value: unknown): boolean {
  return typeof value === "string" && sortableMoment(value) !== value;
}

function numberOf(written: string, view: View = VIEW.moments): FieldValue {
  const rounded = Number(written);
  if (view === VIEW.firstFormat || !/[.eE]/.test(written))
    return isInexact(rounded) ? integerOf(written, INTEGER_DIGITS_MAX) : rounded;
  return isInexact(rounded) || isDecimal(written) ? new Decimal(written) : rounded;
}

function isInexact(value: unknown): value is number {
  return typeof value === "number" && Math.abs(value) > Number.MAX_SAFE_INTEGER;
}

function isFieldValue(value: unknown): value is FieldValue {
  return typeof value === "object" ? value instanceof Decimal : value !== undefined;
}

/** Reads a bound that comes as JSON text, with all its digits. Undefined if it is no text, number or boolean. */
export function fieldValueOfJson(json: string, view: View = VIEW.moments): FieldValue | undefined {
  try {
    const value: unknown = JSON.parse(json);
    if (typeof value === "number") return numberOf(json.trim(), view);
    return isFieldValue(value) ? value : undefined;
  } catch {
    return undefined;
  }
}

function typeOf(value: FieldValue): "b" | "n" | "s" {
  if (typeof value === "string") return "s";
  return typeof value === "boolean" ? "b" : "n";
}

/** The part of field number `at`. */
function partIn(view: View, at: number, value: FieldValue): string {
  return partOf(typeof value === "string" && !(view & (1 << at)) ? sortableMoment(value) : value);
}

function partOf(value: FieldValue): string {
  if (typeof value === "string") return `s${sortableText(value)}${SORTABLE_END}`;
  if (typeof value === "boolean") return `b${Number(value)}${SORTABLE_END}`;
  return `n${value instanceof Decimal ? digitsOfDecimal(value) : digitsOf(value)}${SORTABLE_END}`;
}

/** The next lower integer and the distance from it. That is the form which `sortable` gives to a fraction. */
function digitsOfDecimal(value: Decimal): string {
  const written = String(value);
  const places = Math.min(/e-/i.test(written) ? Infinity : written.length, FRACTION_DIGITS_MAX);
  const scaled = integerOf(written, INTEGER_DIGITS_MAX + places, places);
  const one = 10n ** BigInt(places);
  const distance = ((scaled % one) + one) % one;
  const floor = digitsOf((scaled - distance) / one);
  if (distance === 0n) return floor;
  return `${floor}.${/^.*[1-9]/.exec(String(distance).padStart(places, "0"))![0]}`;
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

/** A field is seen as text if the query compares it with text that names no moment. */
export function viewOf({ equals, from, to, prefix }: TermBounds): View {
  const isText = (value: unknown): boolean => typeof value === "string" && !namesMoment(value);
  const isBoundText = prefix !== undefined || (isText(from ?? to) && isText(to ?? from));
  return equals.reduce<View>(
    (view, value, at) => view | (Number(isText(value)) << at),
    Number(isBoundText) << equals.length,
  );
}

/** The whole terms that a query asks for. A bound admits only values of its own type. No number may be NaN. */
export function termRangeOf(
  { equals, from, to, prefix }: TermBounds,
  view: View = VIEW.moments,
): TermRange {
  const equal = equals.map((value, at) => partIn(view, at, value)).join("");
  const bound = from ?? to;
  let common = bound === undefined ? equal : equal + typeOf(bound);
  if (prefix !== undefined) common = `${equal}s${sortableText(prefix)}`;
  // The text of a Date stands for its whole millisecond, because its reader does not see further digits.
  if (common === equal && isTextOfDate(equals.at(-1)) && !(view & (1 << (equals.length - 1))))
    common = equal.slice(0, -SORTABLE_END.length);
  const first = encodeUtf8(common);
  // No byte of UTF-8 is 0xff.
  const end = common === "" ? Uint8Array.of(0xff) : prefixEnd(first);
  const lower = from === undefined ? first : encodeUtf8(equal + partIn(view, equals.length, from));
  const upper = to === undefined ? end : encodeUtf8(equal + partIn(view, equals.length, to));
  return {
    from: compareBytes(lower, first) > 0 ? lower : first,
    to: compareBytes(upper, end) < 0 ? upper : end,
  };
}

function isTextOfDate(value: unknown): boolean {
  return namesMoment(value) && /\.\d{3}Z$/.test(value);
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
  return `the value has a list of ${json.terms(fields).length} items in the index on ${fields.join(", ")}, and ${LIST_ITEMS_MAX} is the most: split the value, or drop the index`;
}
