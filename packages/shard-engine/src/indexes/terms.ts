// A *term* is what an index sorts a value by: the tuple of some of its fields, as bytes that sort like the tuple. Each
// field is a letter for its type and a part of the SDK's `sortable`. So 5 and "5" differ, and all booleans come before
// all numbers, and these before all texts.
import {
  CodecError,
  compareBytes,
  decodeUtf8,
  encodeUtf8,
  type FieldTuples,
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
  tuplesAt,
  withNumbersAsText,
} from "@coterie/core";
import { prefixEnd } from "@coterie/versions";
import { joined } from "./positions.ts";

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

type Store = (part: string) => string;

const NO_TUPLES: FieldTuples = { tuples: [] };
const BRACKET = "[".charCodeAt(0);

/** The fields of a JSON text. It is parsed once for all indexes. */
export class JsonFields {
  readonly #text: string = "";
  readonly #parsed: unknown;
  #withDigits: unknown;
  #hasDecimals: boolean | undefined;
  /** The last result of `#find`. */
  #found: { readonly fields: readonly string[]; readonly found: FieldTuples } | undefined;

  /** Bytes that are no JSON have no fields. */
  constructor(json: Uint8Array) {
    try {
      this.#text = decodeUtf8(json);
      this.#parsed = JSON.parse(this.#text);
    } catch (error) {
      if (!(error instanceof CodecError || error instanceof SyntaxError)) throw error;
    }
  }

  /** The terms for an index, one for each of the `tuples`. `store` sees the part of each value once. */
  terms(fields: readonly string[], view: View = VIEW.moments, store: Store = String): string[] {
    return this.#partsOfTerms(fields, view, store).map((parts) =>
      parts.reduce((term, part) => term + part, ""),
    );
  }

  /** The parts of which the terms consist. */
  parts(fields: readonly string[]): string[] {
    return [...new Set(this.tuples(fields).flat())].map(partOf);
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
    // So a long text beside a list is not copied for each item.
    const compared = Math.max(from.length, to.length) + 1;
    let first: Uint8Array[] | undefined;
    for (const parts of this.#partsOfTerms(fields, view, encodeUtf8)) {
      const at = first
        ? parts.findIndex((part, i) => part !== first![i] && compareBytes(part, first![i]!))
        : 0;
      if (first && (at < 0 || compareBytes(parts[at]!, first[at]!) < 0 === reverse)) continue;
      const term = termOf(
        parts.map((part) => (part.length > compared ? part.subarray(0, compared) : part)),
      );
      if (compareBytes(term, from) >= 0 && compareBytes(term, to) < 0) first = parts;
    }
    return first && termOf(first);
  }

  /** The parts of each term. Terms with the same value in a field share its part. */
  #partsOfTerms<Part>(
    fields: readonly string[],
    view: View,
    store: (part: string) => Part,
  ): Part[][] {
    const tuples = this.tuples(fields);
    const partAt = (value: FieldValue, at: number): Part => store(partIn(view, at, value));
    if (tuples.length <= 1) return tuples.map((tuple) => tuple.map(partAt));
    const known = fields.map(() => new Map<FieldValue, Part>());
    return tuples.map((tuple) =>
      tuple.map((value, at) => kept(known[at]!, value, () => partAt(value, at))),
    );
  }

  /** Says why a client may not write this value. Most values need only a look at their lists. */
  whyRefused(fields: readonly string[]): string | undefined {
    const isLong = (field: string): boolean => {
      const found = fieldAt(this.#parsed, field);
      return Array.isArray(found) && found.length > LIST_ITEMS_MAX;
    };
    const mayBeLong = this.#text.length > 2 * LIST_ITEMS_MAX;
    if (!(mayBeLong && fields.some(isLong)) && !this.hasSeveralLists(fields)) return undefined;
    const { tuples, crossed } = this.#find(fields);
    const index = `the index on ${fields.join(", ")}`;
    if (crossed !== undefined) {
      const [a, b] = crossed.map((at) => JSON.stringify(fields[at]));
      return `the fields ${a} and ${b} of the value lead into different lists, and ${index} would need an entry for each pair of their items: give each list an index of its own, or keep both fields in the items of one list`;
    }
    if (tuples.length <= LIST_ITEMS_MAX) return undefined;
    return `the value has a list of ${tuples.length} items in ${index}, and ${LIST_ITEMS_MAX} is the most: split the value, or drop the index`;
  }

  /** Whether several fields lead into lists, the same one or different ones. */
  hasSeveralLists(fields: readonly string[]): boolean {
    const isList = (field: string): boolean => Array.isArray(fieldAt(this.#parsed, field));
    return fields.length > 1 && fields.filter(isList).length > 1;
  }

  /** Whether different lists have so many combinations that the value gets no terms. */
  hasTooManyTerms(fields: readonly string[]): boolean {
    return this.#find(fields).isCut === true;
  }

  /** Says why the value has no term. Undefined if it has one. */
  whyNoTerms(fields: readonly string[]): string | undefined {
    if (this.#parsed === undefined) return "the value is not valid JSON";
    if (typeof this.#parsed !== "object" || this.#parsed === null || Array.isArray(this.#parsed))
      return "the value is not a JSON object";
    for (const field of fields) {
      const [found, name] = [fieldAt(this.#parsed, field), JSON.stringify(field)];
      if (found === undefined) return `the field ${name} is missing`;
      if (found === null) return `the field ${name} is null`;
      if (isFieldValue(found)) continue;
      if (!Array.isArray(found)) return `the field ${name} is an object`;
      if (!found.some(isFieldValue)) return `the list ${name} has no text, number or boolean`;
    }
    if (this.hasTooManyTerms(fields)) return this.whyRefused(fields);
    return this.tuples(fields).length > 0 ? undefined : "no item of the list has all the fields";
  }

  /**
   * The values of the fields in each term. Fields in the same list give one tuple for each item, and different lists
   * one for each combination. None if a field is missing or is no `FieldValue`.
   */
  tuples(fields: readonly string[]): readonly (readonly FieldValue[])[] {
    const { tuples, isCut } = this.#find(fields);
    return isCut ? [] : (tuples as readonly FieldValue[][]);
  }

  #find(fields: readonly string[]): FieldTuples {
    if (this.#found?.fields === fields) return this.#found.found;
    let found = tuplesIn(this.#parsed, fields);
    if (found.tuples.some((tuple) => this.#mayBeRounded(tuple))) {
      // A number that a double cannot hold gets the digits of the text.
      this.#withDigits ??= JSON.parse(withNumbersAsText(this.#text));
      const written = tuplesIn(this.#withDigits, fields).tuples;
      const numbers = new Map<string, FieldValue>();
      const exact = (item: unknown, digits: string): unknown =>
        typeof item === "number" ? kept(numbers, digits, () => numberOf(digits)) : item;
      const tuples = found.tuples.map((tuple, i) =>
        tuple.map((item, at) => exact(item, written[i]![at] as string)),
      );
      found = { ...found, tuples };
    }
    this.#found = { fields, found };
    return found;
  }

  #mayBeRounded(tuple: readonly unknown[]): boolean {
    if (!tuple.some((item) => typeof item === "number")) return false;
    this.#hasDecimals ??= hasDecimals(this.#text);
    return this.#hasDecimals || tuple.some(isInexact);
  }
}

/** Most values have no list in their fields, and need no walk. */
function tuplesIn(json: unknown, fields: readonly string[]): FieldTuples {
  const found = fields.map((field) => fieldAt(json, field));
  if (found.some(Array.isArray)) return tuplesAt(json, fields, isFieldValue);
  return found.every(isFieldValue) ? { tuples: [found] } : NO_TUPLES;
}

function kept<Key, Value>(known: Map<Key, Value>, key: Key, make: () => Value): Value {
  if (!known.has(key)) known.set(key, make());
  return known.get(key)!;
}

function termOf(parts: readonly Uint8Array[]): Uint8Array {
  return parts.length === 0 ? new Uint8Array(0) : parts.reduce(joined);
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
export function whyListsRefused(
  { encoding, value }: Content,
  indexes: readonly (readonly string[])[],
): string | undefined {
  const list = encoding === "json" && indexes.length > 0 ? value.indexOf(BRACKET) : -1;
  if (list < 0) return undefined;
  // An item takes two bytes at least.
  const mayBeLong = value.length > 2 * LIST_ITEMS_MAX;
  const mayBeTwo = indexes.some(({ length }) => length > 1) && value.includes(BRACKET, list + 1);
  if (!mayBeLong && !mayBeTwo) return undefined;
  const json = new JsonFields(value);
  return indexes.map((fields) => json.whyRefused(fields)).find((why) => why !== undefined);
}
