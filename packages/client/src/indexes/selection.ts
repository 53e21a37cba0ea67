import {
  compareBytes,
  decodeUtf8,
  encodeUtf8,
  fieldAt,
  isWellFormed,
  namesMoment,
  sortableMoment,
  tuplesAt,
} from "@coterie/core";
import type { QueryIndexRequest } from "@coterie/wire";
import type { IndexQuery } from "../options/index-types.ts";
import { refuse } from "../options/option-checks.ts";
import type { RawValue } from "../values/raw-value.ts";

type Plain = Exclude<IndexQuery["from"], Date | undefined>;

const JSON_NUMBER = /^-?(0|[1-9]\d*)(\.\d+)?([eE][+-]?\d+)?$/;

/** A date after the year 9999 begins with "+". Below feature level 7, it sorts before this and all other dates. */
const AFTER_FAR_DATES = "-";

/** The values and bounds of a query, checked and as JSON has them. */
export class Selection {
  readonly #equals: readonly Plain[];
  readonly #from: Plain | undefined;
  readonly #to: Plain | undefined;
  readonly #prefix: string | undefined;
  /** The numbers of the fields for which the query has a `Date`. */
  readonly #dated: readonly number[];
  /** What the last key of the answer had in the field that sorts it. */
  #lastText = "";

  /** Throws a `CoterieError`. Only a bucket with a schema can store dates. */
  constructor({ equals = [], from, to, prefix }: IndexQuery, mayHaveDates: boolean) {
    if (!Array.isArray(equals))
      refuse("equals", equals, "a list with a value for each of the first fields");
    if (prefix !== undefined && typeof prefix !== "string") refuse("prefix", prefix, "text");
    const plain = (name: string, value: unknown) => plainOf(name, value, mayHaveDates);
    this.#equals = Array.from(equals, (value, at) => plain(`equals[${at}]`, value));
    for (const [name, bound] of Object.entries({ from, to })) {
      if (bound instanceof Date && /^[+-]/.test(bound.toJSON()))
        refuse(name, bound, "in the years 0 to 9999. For no limit, leave it out");
    }
    const lowest = to instanceof Date ? AFTER_FAR_DATES : undefined;
    this.#from = from === undefined ? lowest : plain("from", from);
    this.#to = to === undefined ? undefined : plain("to", to);
    this.#prefix = prefix === undefined ? undefined : String(plain("prefix", prefix));
    const compared = mayHaveDates ? [...equals, from instanceof Date ? from : to] : [];
    this.#dated = compared.flatMap((value, at) => (value instanceof Date ? at : []));
  }

  get hasDates(): boolean {
    return this.#dated.length > 0;
  }

  /** Such a bound often comes from a URL or a form, and is meant as a number. */
  get hasNumberAsText(): boolean {
    return [this.#from, this.#to].some(
      (bound) => typeof bound === "string" && /^-?\d+(\.\d+)?$/.test(bound),
    );
  }

  toWire(): Pick<QueryIndexRequest, "equals" | "from" | "to" | "prefix"> {
    const [from, to, prefix] = [this.#from, this.#to, this.#prefix].map((bound) =>
      bound === undefined ? undefined : jsonOf(bound),
    );
    return { equals: this.#equals.map(jsonOf), from, to, prefix };
  }

  /** Checks a value that was read after a node had checked its key. */
  matches({ bytes, encoding }: RawValue, fields: readonly string[]): boolean {
    const json = encoding === "json" ? parsed(bytes) : undefined;
    const { tuples } = tuplesAt(json, fields, isValue);
    return tuples.some((tuple) => tuple.every((value, at) => this.#admits(value, at)));
  }

  /**
   * Says why a key that a node has found by a `Date` is in the wrong place for its reader. `shown` are the values that
   * the schema has made of `stored`. Undefined if schema and index agree.
   */
  whyMisdated(
    stored: readonly RawValue[],
    shown: readonly unknown[],
    fields: readonly string[],
  ): string | undefined {
    for (const at of this.#dated) {
      const field = fields[at];
      if (field === undefined) continue;
      const dates = shown.flatMap((value) => datesAt(value, field));
      if (dates.length === 0) continue;
      const texts = stored.flatMap(({ bytes }) => valuesAt(parsed(bytes), field));
      const matching = texts.filter((text) => this.#admits(text, at));
      const moments = new Set(dates.map(millisecondOf));
      if (!matching.some((text) => moments.has(millisecondOf(text))))
        return `the schema reads "${field}" as another moment than the index, which knows only ISO dates and takes a time without a zone as UTC. Store the date with its zone, as toISOString does`;
    }
    return undefined;
  }

  /**
   * Takes the values of an answer in their order. Says why if a text has come after a longer one that begins with it:
   * a part number such as `1000-01` is also an ISO month. A bound or a prefix decides how the field is seen.
   */
  whyMisordered(
    stored: RawValue | undefined,
    shown: unknown,
    fields: readonly string[],
    reverse = false,
  ): string | undefined {
    const field = fields[this.#equals.length];
    if (field === undefined || (this.#from ?? this.#to ?? this.#prefix) !== undefined) return;
    const text = fieldAt(shown ?? (stored && parsed(stored.bytes)), field);
    if (typeof text !== "string") return;
    const [lower, higher] = reverse ? [text, this.#lastText] : [this.#lastText, text];
    this.#lastText = text;
    if (!lower.startsWith(higher) || sortableMoment(higher) === higher) return;
    if (sortableMoment(lower) !== lower || namesMoment(lower)) return;
    return `some values of "${field}" look like ISO dates, and sort as dates among its other texts. To sort all as text, give the query an empty prefix`;
  }

  /** Whether the dates that a schema has restored in a value are those that the query asks for. */
  admitsDates(shown: unknown, fields: readonly string[]): boolean {
    return this.#dated.every((at) => {
      const dates = datesAt(shown, fields[at] ?? "");
      return dates.length === 0 || dates.some((date) => this.#admits(date, at));
    });
  }

  #admits(value: unknown, at: number): boolean {
    const equal = this.#equals[at];
    if (namesMoment(equal)) return millisecondOf(value) === millisecondOf(equal);
    if (equal !== undefined) return compare(value, equal, false) === 0;
    if (at > this.#equals.length) return true;
    const [from, to, prefix] = [this.#from, this.#to, this.#prefix];
    const byMoment = prefix === undefined && (namesMoment(from) || namesMoment(to));
    const toEnd = to === undefined ? -1 : compare(value, to, byMoment);
    // A long number is rounded here. If that makes it equal to `to`, the node's exact check stands.
    const isRounded =
      typeof to === "object" ||
      (typeof value === "number" && Math.abs(value) > Number.MAX_SAFE_INTEGER);
    return (
      (from === undefined || compare(value, from, byMoment) >= 0) &&
      (toEnd < 0 || (isRounded && toEnd === 0)) &&
      (prefix === undefined || (typeof value === "string" && value.startsWith(prefix)))
    );
  }
}

/** The JSON of each `Date` in a field. */
function datesAt(shown: unknown, field: string): unknown[] {
  return valuesAt(shown, field).flatMap((each) => (each instanceof Date ? [each.toJSON()] : []));
}

function millisecondOf(text: unknown): string | undefined {
  return typeof text === "string" ? sortableMoment(text).replace(/Z\d+$/, "Z") : undefined;
}

function plainOf(name: string, value: unknown, mayHaveDates: boolean): Plain {
  if (value instanceof Date) {
    if (mayHaveDates && Number.isFinite(value.getTime())) return value.toJSON();
    refuse(name, value, "what the field has, such as date.getTime() or date.toISOString()");
  }
  if (typeof value === "string" && isWellFormed(value)) return value;
  if (typeof value === "bigint" || typeof value === "boolean") return value;
  if (typeof value === "number" && Number.isFinite(value)) return value;
  if (typeof value === "object" && value !== null && "decimal" in value) {
    const { decimal } = value;
    if (typeof decimal === "string" && JSON_NUMBER.test(decimal)) return { decimal };
    refuse(`${name}.decimal`, decimal, 'the text of a number, such as "12.50"');
  }
  return refuse(name, value, "text of whole characters, a finite number, true or false");
}

function jsonOf(value: Plain): string {
  if (typeof value === "object") return value.decimal;
  return typeof value === "bigint" ? String(value) : JSON.stringify(value);
}

/** Undefined if the bytes are no JSON. */
function parsed(bytes: Uint8Array): unknown {
  try {
    return JSON.parse(decodeUtf8(bytes));
  } catch {
    return undefined;
  }
}

/** What a path leads to. A list stands for each of its items. */
function valuesAt(json: unknown, field: string): unknown[] {
  return [fieldAt(json, field)].flat().filter(isValue);
}

function isValue(item: unknown): boolean {
  return typeof item === "object" ? item instanceof Date : item !== undefined;
}

/** NaN if the types differ. Texts compare by their code points. */
function compare(value: unknown, bound: Plain, byMoment: boolean): number {
  const bytesOf = (text: string): Uint8Array => encodeUtf8(byMoment ? sortableMoment(text) : text);
  if (typeof bound === "string")
    return typeof value === "string" ? compareBytes(bytesOf(value), bytesOf(bound)) : Number.NaN;
  if (typeof value !== (typeof bound === "boolean" ? "boolean" : "number")) return Number.NaN;
  return Number(value) - Number(typeof bound === "object" ? bound.decimal : bound);
}
