import type { BucketInfo, Key, RawSibling } from "@coterie/client";
import { checkJsonDepth, encodeUtf8, isWellFormed, keepsItsValue } from "@coterie/core";
import { isLosslessNumber, parse, stringify } from "lossless-json";
import { quote } from "../shared/connection/command-to-paste.ts";
import { type KeyType, sortablePart } from "../shared/input/key-types.ts";
import type { Line } from "../shared/input/read-lines.ts";
import { compactJson } from "./compact-json.ts";
import { isOfDynamoDb } from "./dynamodb-item.ts";
import { type ExpiryField, expiryIn } from "./expiry-field.ts";

/**
 * The parts of a bucket's definition that belong to its data: how it handles concurrent writes, and how long a put
 * lives.
 */
export type BucketKind = Pick<BucketInfo, "mode" | "ttlMs" | "indexes">;

/** What a line writes: one value, or the siblings of an exported key. */
export interface ImportRecord {
  readonly key: Key;
  readonly group?: Key;
  readonly values: readonly Omit<RawSibling, "writtenAtMs">[];
  /** The record's own time to live. It counts from the write. */
  readonly ttlMs?: number;
  /** Definition of the bucket from which the record was exported. Undefined if the line does not name it. */
  readonly definition?: BucketKind;
}

/** Which parts of a JSON object become the key and the value. */
export interface RecordShape {
  /**
   * The texts of these fields make the key together. `address.zip` is the field `zip` of the field `address`, unless
   * there is a field with exactly this name. `id` is also `ID`, if no other field fits.
   */
  readonly keyFields: readonly string[];
  /** The text between two parts of the key. */
  readonly keySeparator: string;
  /** One for each of `keyFields`. Unless all are text, the key is that of the SDK's `sortable`, with no separator. */
  readonly keyTypes?: readonly KeyType[] | undefined;
  /** The field that is stored. Undefined: the whole object. */
  readonly valueField: string | undefined;
  /** The field with the name of the record's group. */
  readonly groupField?: string | undefined;
  readonly expiry?: ExpiryField;
}

/** `value` is the parsed `text`. If the result is a string, it says what is wrong. */
export function shapeRecord(
  value: object,
  text: string,
  { keyFields, keySeparator, keyTypes, valueField, groupField, expiry }: RecordShape,
): ImportRecord | string {
  const parts: string[] = [];
  const types = keyTypes?.some((type) => type !== "text") ? keyTypes : undefined;
  for (const asked of groupField === undefined ? keyFields : [...keyFields, groupField]) {
    const field = meantField(value, asked);
    const found = plain(fieldOf(value, field));
    if (found === undefined) {
      return `its field "${field}" is missing; it has ${namesOf(value)}${wrapping(value, field)}`;
    }
    if (typeof found !== "string" && typeof found !== "number") {
      const [inner] = typeof found === "object" && found !== null ? Object.keys(found) : [];
      const advice = inner === undefined ? "" : `: name a field in it, such as ${field}.${inner}`;
      return `its field "${field}" is neither text nor a number${isOfDynamoDb(value) ? `. ${UNWRAP}` : advice}`;
    }
    const part = typeof found === "string" ? found : digitsOf(text, field);
    if (part === "") return `its field "${field}" is empty`;
    if (!isWellFormed(part)) return `its field "${field}" holds half of a character`;
    const isJoined = types === undefined && keyFields.length > 1 && parts.length < keyFields.length;
    if (isJoined && part.includes(keySeparator)) {
      return `its field "${field}" contains "${keySeparator}", which stands between the parts of a key: choose another with --key-separator`;
    }
    const type = types?.[parts.length];
    const written = type === undefined ? part : sortablePart(part, type);
    if (written === undefined) {
      const wanted = type === "number" ? "no number such as -12.5" : "not base64";
      return `its field "${field}" is ${wanted}: correct it, or name the type text in --key-types`;
    }
    parts.push(written);
  }
  const stored = valueField === undefined ? compactJson(text) : fieldText(value, text, valueField);
  if (stored === undefined) return `its field "${valueField}" is missing`;
  if (!isWellFormed(stored)) return `its field "${valueField}" holds half of a character`;
  const end = expiry ? expiryIn(fieldOf(value, meantField(value, expiry.field)), expiry) : {};
  if (typeof end === "string") return end;
  const { expiresAtMs, ttlMs } = end;
  const isText = valueField !== undefined && typeof fieldOf(value, valueField) === "string";
  return {
    key: parts.slice(0, keyFields.length).join(types === undefined ? keySeparator : ""),
    ...(groupField !== undefined && { group: parts.at(-1)! }),
    values: [{ bytes: encodeUtf8(stored), encoding: isText ? "utf8" : "json", expiresAtMs }],
    ...(ttlMs !== undefined && { ttlMs }),
  };
}

/** The types of the key's fields in a valid record. Unless it `isTyped`, a text of digits counts as a number. */
export function keyTypesOf(
  { text, binaryFields }: Line,
  { keyFields }: RecordShape,
  isTyped: boolean,
): KeyType[] {
  const value: object = JSON.parse(text!);
  return keyFields.map((asked) => {
    const field = meantField(value, asked);
    if (binaryFields?.includes(field)) return "binary";
    const found = plain(fieldOf(value, field));
    const isDigits = !isTyped && /^-?(0|[1-9]\d*)(\.\d+)?$/.test(String(found));
    return typeof found === "number" || isDigits ? "number" : "text";
  });
}

function meantField(value: object, asked: string): string {
  const isThere = fieldOf(value, asked) !== undefined;
  return isThere ? asked : (meantName(Object.keys(value), asked) ?? asked);
}

/** Applies `--group` to the result of a line. Keys of different groups are not merged, because they may be equal. */
export function intoGroup(
  record: ImportRecord | string,
  group: string | undefined,
): ImportRecord | string {
  if (typeof record === "string" || group === undefined || record.group === group) return record;
  if (record.group === undefined) return { ...record, group };
  return "it has another group: leave --group out to keep that, or remove it with `jq -c 'del(.group)'`";
}

/** The only one of `names` that differs from `name` in nothing but upper and lower case. */
export function meantName(names: readonly string[], name: string): string | undefined {
  const similar = names.filter((other) => other.toLowerCase() === name.toLowerCase());
  return similar.length === 1 ? similar[0] : undefined;
}

/** MongoDB exports an id as an object with its type: `{"$oid": "64b7"}`. */
function plain(found: unknown): unknown {
  if (typeof found !== "object" || found === null) return found;
  const [[type, text] = ["", undefined], ...others] = Object.entries(found);
  return type.startsWith("$") && typeof text === "string" && others.length === 0 ? text : found;
}

/** Names the option that reaches the field, if the records are wrapped in something. */
function wrapping(value: object, field: string): string {
  const path = arrayWith(value, field, WRAPPERS_MAX);
  if (path !== undefined)
    return `. Its "${path}" is an array of such records: add --records ${quote(path)}`;
  return isOfDynamoDb(value) ? `. ${UNWRAP}` : "";
}

const WRAPPERS_MAX = 3;
const UNWRAP = "It has the typed values of DynamoDB: add --dynamodb";

/** Finds the records of a web service's answer, which are often in one of its fields. */
function arrayWith(value: unknown, field: string, depth: number): string | undefined {
  if (typeof value !== "object" || value === null || Array.isArray(value) || depth === 0)
    return undefined;
  for (const [name, inner] of Object.entries(value)) {
    if (Array.isArray(inner) && fieldOf(inner[0], field) !== undefined) return name;
    const path = arrayWith(inner, field, depth - 1);
    if (path !== undefined) return `${name}.${path}`;
  }
  return undefined;
}

function namesOf(value: object): string {
  const names = Object.keys(value);
  const shown = names.slice(0, NAMES_MAX).map((name) => `"${name}"`);
  if (names.length > NAMES_MAX) shown.push("others");
  return shown.length === 0 ? "none" : shown.join(", ");
}

const NAMES_MAX = 10;

/** A field as text. If it is no string, its JSON text, with all digits of its numbers. */
function fieldText(value: object, text: string, field: string): string | undefined {
  const found = fieldOf(value, field);
  if (found === undefined || typeof found === "string") return found;
  return stringify(fieldOf(parseExactly(text), field));
}

/** A number as text. If a double would change it, the original digits. */
function digitsOf(text: string, field: string): string {
  const exact = fieldOf(parseExactly(text), field);
  const digits = isLosslessNumber(exact) ? exact.value : String(exact);
  const number = Number(digits);
  // JavaScript would print a large id with an exponent.
  return keepsItsValue(digits) && Math.abs(number) <= Number.MAX_SAFE_INTEGER
    ? String(number)
    : digits;
}

/** Keeps the digits of numbers. If a field occurs twice, the last one counts, as with `JSON.parse`. */
function parseExactly(text: string): object {
  return parse(checkJsonDepth(text), undefined, {
    onDuplicateKey: ({ newValue }) => newValue,
  }) as object;
}

function fieldOf(value: unknown, name: string): unknown {
  if (typeof value !== "object" || value === null) return undefined;
  if (Object.hasOwn(value, name)) return (value as Record<string, unknown>)[name];
  for (let dot = name.indexOf("."); dot >= 0; dot = name.indexOf(".", dot + 1)) {
    const found = Object.hasOwn(value, name.slice(0, dot))
      ? fieldOf((value as Record<string, unknown>)[name.slice(0, dot)], name.slice(dot + 1))
      : undefined;
    if (found !== undefined) return found;
  }
  return undefined;
}
