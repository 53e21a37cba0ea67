import { compareBytes, decodeUtf8, encodeUtf8, isWellFormed } from "@coterie/core";
import type { QueryIndexRequest } from "@coterie/wire/internal";
import { refuse } from "../option-checks.ts";
import type { RawValue } from "../values/raw-value.ts";
import type { IndexQuery } from "./index-types.ts";

type Plain = string | number | bigint | boolean;

/** The text of a date after the year 9999 begins with "+", and so sorts before this and all other dates. */
const AFTER_FAR_DATES = "-";

/** The values and bounds of a query, checked and as JSON has them. */
export class Selection {
  readonly #equals: readonly Plain[];
  readonly #from: Plain | undefined;
  readonly #to: Plain | undefined;
  readonly #prefix: string | undefined;

  /** Throws a `CoterieError`. Only a bucket with a schema can store dates. */
  constructor({ equals = [], from, to, prefix }: IndexQuery, mayHaveDates: boolean) {
    if (!Array.isArray(equals))
      refuse("equals", equals, "a list with a value for each of the first fields");
    if (prefix !== undefined && typeof prefix !== "string") refuse("prefix", prefix, "text");
    const plain = (name: string, value: unknown) => plainOf(name, value, mayHaveDates);
    this.#equals = Array.from(equals, (value, at) => plain(`equals[${at}]`, value));
    for (const [name, bound] of Object.entries({ from, to })) {
      if (bound instanceof Date && /^[+-]/.test(bound.toJSON()))
        refuse(
          name,
          bound,
          "in the years 0 to 9999, in which dates sort as text. For no limit, leave it out",
        );
    }
    const lowest = to instanceof Date ? AFTER_FAR_DATES : undefined;
    this.#from = from === undefined ? lowest : plain("from", from);
    this.#to = to === undefined ? undefined : plain("to", to);
    this.#prefix = prefix === undefined ? undefined : String(plain("prefix", prefix));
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
    return fields.every((field, at) =>
      valuesAt(json, field.split(".")).some((value) => this.#admits(value, at)),
    );
  }

  #admits(value: Plain, at: number): boolean {
    if (at < this.#equals.length) return compare(value, this.#equals[at]!) === 0;
    if (at > this.#equals.length) return true;
    const [from, to, prefix] = [this.#from, this.#to, this.#prefix];
    // A long integer is rounded here. If that makes it equal to `to`, the node's exact check stands.
    const isRounded = typeof value === "number" && Math.abs(value) > Number.MAX_SAFE_INTEGER;
    return (
      (from === undefined || compare(value, from) >= 0) &&
      (to === undefined || compare(value, to) < 0 || (isRounded && compare(value, to) === 0)) &&
      (prefix === undefined || (typeof value === "string" && value.startsWith(prefix)))
    );
  }
}

function plainOf(name: string, value: unknown, mayHaveDates: boolean): Plain {
  if (value instanceof Date) {
    if (mayHaveDates && Number.isFinite(value.getTime())) return value.toJSON();
    refuse(name, value, "what the field has, such as date.getTime() or date.toISOString()");
  }
  if (typeof value === "string" && isWellFormed(value)) return value;
  if (typeof value === "bigint" || typeof value === "boolean") return value;
  if (typeof value === "number" && Number.isFinite(value)) return value;
  return refuse(name, value, "text of whole characters, a finite number, true or false");
}

function jsonOf(value: Plain): string {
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
function valuesAt(json: unknown, [name, ...rest]: readonly string[]): Plain[] {
  const items: unknown[] = Array.isArray(json) ? json : [json];
  return items.flatMap((item) => {
    if (item === null || item === undefined) return [];
    if (typeof item !== "object") return name === undefined ? [item as Plain] : [];
    const hasField = name !== undefined && Object.hasOwn(item, name);
    return hasField ? valuesAt((item as Record<string, unknown>)[name], rest) : [];
  });
}

/** NaN if the types differ. Texts compare by their code points. */
function compare(value: Plain, bound: Plain): number {
  if (typeof value === "string" && typeof bound === "string")
    return compareBytes(encodeUtf8(value), encodeUtf8(bound));
  const isSameType = typeof value === (typeof bound === "bigint" ? "number" : typeof bound);
  return isSameType ? Number(value) - Number(bound) : Number.NaN;
}
