// The entries of a transaction or a batch in JSON. `coterie commit` loads this file without the rest of the gateway.
import type { IndexQuery, Key, RawBucket, RawValue } from "@coterie/client";
import { durationMsOf, encodeUtf8, isWellFormed, keepsItsValue } from "@coterie/core";
import * as z from "zod";
import { LIMITS } from "./limits.ts";

/** What a transaction or a batch does to one key. */
export interface Entry {
  readonly action: keyof typeof IN_TRANSACTION;
  readonly key: Key;
  readonly group: Key | undefined;
  readonly ifVersion: number | undefined;
  readonly value?: RawValue;
  readonly ttlMs?: number | undefined;
  readonly expiresAtMs?: number | undefined;
  readonly context?: string;
}

/** The further fields of each action. Any other one is refused, because it may be a misspelled condition. */
const IN_TRANSACTION = {
  check: ["group", "ifVersion"],
  put: ["group", "ifVersion", "value", "encoding", "ttl", "expiresAt"],
  delete: ["group", "ifVersion"],
} as const;
export const IN_BATCH: Fields = {
  put: [...IN_TRANSACTION.put, "context"],
  delete: [...IN_TRANSACTION.delete, "context"],
};
export type Fields = Readonly<Partial<Record<Entry["action"], readonly string[]>>>;
export type EntryField = Entry["action"] | (typeof IN_TRANSACTION)["put"][number];

const FIELDS_MAX = 32;
export const ENTRIES_MAX = 100;
export const TOO_MANY_ENTRIES = `a transaction has at most ${ENTRIES_MAX} keys: split the work`;
export const EXAMPLE_ENTRY = '{"put":"alice","value":90,"ifVersion":12}';

/** Either alphabet, with line breaks, and with or without padding. */
const BASE64 = /^[\w+/\s-]*(=[=\s]*)?$/;

/** What is wrong with one entry. */
export class MalformedEntry extends Error {}

/** The names of a valid JSON object, each with its JSON text. So a value keeps all digits of its numbers. */
export function fieldsOf(text: string): [name: string, text: string][] {
  if (!text.startsWith("{"))
    throw new MalformedEntry(`it is no JSON object, such as ${EXAMPLE_ENTRY}`);
  // No entry has so many fields, so the caller refuses one of these.
  const parts = partsOf(text, 2 * FIELDS_MAX);
  return parts.flatMap((part, i) => (i % 2 === 0 ? [[JSON.parse(part), parts[i + 1]!]] : []));
}

/** Throws `MalformedEntry`. Null stands for an absent group, encoding or expiry. */
export function entryOf(
  fields: ReadonlyMap<string, string>,
  allowed: Fields = IN_TRANSACTION,
): Entry {
  const field = (name: EntryField | "context"): unknown => fieldValueOf(fields.get(name) ?? "null");
  const actions = Object.keys(allowed) as Entry["action"][];
  const [action, another] = actions.filter((one) => fields.has(one));
  if (action === undefined || another !== undefined)
    throw new MalformedEntry(
      `it needs exactly one of "${actions.join('", "')}", as in ${EXAMPLE_ENTRY}`,
    );
  const known = allowed[action]!;
  // A generated Java client sends a value of null with each entry that has none.
  const named = [...fields.keys()].filter((one) => one !== "value" || fields.get(one) !== "null");
  const unknown = named.find((one) => one !== action && !known.includes(one));
  if (unknown !== undefined)
    throw new MalformedEntry(
      `a ${action} has no field ${JSON.stringify(unknown)}; it takes ${known.join(", ")}`,
    );
  const nameIn = (name: EntryField): Key => {
    const given = field(name);
    const found = typeof given === "string" ? given : bytesIn(given);
    if (found?.length) return found;
    throw new MalformedEntry(`its "${name}" is empty, or neither a string nor {"base64":"…"}`);
  };
  const entry = {
    action,
    key: nameIn(action),
    group: field("group") === null ? undefined : nameIn("group"),
    ifVersion: versionOf(fields.get("ifVersion"), action),
    ...(fields.has("context") && { context: contextOf(field("context")) }),
  };
  if (action !== "put") return entry;
  const value = storedValueOf(fields.get("value"), field("encoding"));
  if (field("ttl") !== null && field("expiresAt") !== null)
    throw new MalformedEntry(`it takes "ttl" or "expiresAt", not both`);
  return { ...entry, value, ttlMs: ttlOf(field("ttl")), expiresAtMs: timeOf(field("expiresAt")) };
}

export function atomicOf(
  bucket: RawBucket,
  entries: readonly Entry[],
): ReturnType<RawBucket["atomic"]> {
  const atomic = bucket.atomic();
  for (const { action, key, group, ifVersion, value, ttlMs, expiresAtMs } of entries) {
    if (action === "check") atomic.check(key, ifVersion!, { group });
    else if (action === "delete") atomic.delete(key, { group, ifVersion });
    else atomic.put(key, value!, { group, ifVersion, ttlMs, expiresAtMs });
  }
  return atomic;
}

/** Null is refused: jq writes it for a field that is missing, and the write would then have no condition. */
function versionOf(text: string | undefined, action: Entry["action"]): number | undefined {
  if (text === undefined && action !== "check") return undefined;
  const version: unknown = fieldValueOf(text ?? "null");
  if (typeof version === "number" && Number.isSafeInteger(version) && version >= 0) return version;
  throw new MalformedEntry(
    `its "ifVersion" must be a whole number: a version, or 0 for an absent key`,
  );
}

function contextOf(context: unknown): string {
  if (typeof context === "string" && context !== "") return context;
  throw new MalformedEntry(`its "context" must be that of a read, or "unseen"`);
}

function storedValueOf(text: string | undefined, named: unknown): RawValue {
  if (text === undefined) throw new MalformedEntry(`a put needs a "value"`);
  const value = fieldValueOf(text);
  const isBytes = typeof base64In(value) === "string" && Object.keys(value as object).length === 1;
  const encoding = named ?? (typeof value === "string" ? "utf8" : isBytes ? "bytes" : "json");
  if (encoding === "json") return { bytes: encodeUtf8(text), encoding };
  if (encoding !== "utf8" && encoding !== "bytes")
    throw new MalformedEntry(`its "encoding" is none of json, utf8 and bytes`);
  if (encoding === "utf8" && typeof value === "string") {
    if (isWellFormed(value)) return { bytes: encodeUtf8(value), encoding };
    throw new MalformedEntry(`its "value" holds half of a character`);
  }
  const bytes = encoding === "bytes" && isBytes ? bytesIn(value) : undefined;
  if (bytes !== undefined) return { bytes, encoding };
  const form = encoding === "utf8" ? "a string" : '{"base64":"…"} with valid base64';
  throw new MalformedEntry(`its "value" must be ${form}, or have "encoding":"json"`);
}

/** Only scalars and bytes matter here. So an empty list stands for any large list or object, which is not built. */
function fieldValueOf(text: string): unknown {
  const isLarge = text.length > LIMITS.parsedBytes && /^[[{]/.test(text);
  const [name, bytes, more] = isLarge && text.startsWith("{") ? partsOf(text, 3) : [];
  const isBytes = name === '"base64"' && bytes?.startsWith('"') && more === undefined;
  return isLarge && !isBytes ? [] : JSON.parse(text);
}

function base64In(value: unknown): unknown {
  return (value as { base64?: unknown } | null)?.base64;
}

/** Undefined unless the value is `{"base64": "…"}` with valid base64. */
export function bytesIn(value: unknown): Uint8Array | undefined {
  const text = base64In(value);
  if (typeof text !== "string" || !BASE64.test(text)) return undefined;
  return new Uint8Array(Buffer.from(text, "base64"));
}

function ttlOf(duration: unknown): number | undefined {
  if (duration === null) return undefined;
  const ms = typeof duration === "string" && durationMsOf(duration);
  if (ms) return ms;
  throw new MalformedEntry(
    `its "ttl" is not a duration above zero, such as "90s", "15m", "12h" or "30d"`,
  );
}

function timeOf(text: unknown): number | undefined {
  if (text === null) return undefined;
  const time = z.iso.datetime({ offset: true }).safeParse(text);
  if (time.success && Date.parse(time.data) > 0) return Date.parse(time.data);
  throw new MalformedEntry(`its "expiresAt" is not a time such as "2030-01-31T12:00:00Z"`);
}

/** The texts of the items of a valid JSON list. For an object, names and values take turns. It stops at `max`. */
export function partsOf(json: string, max = Infinity): string[] {
  const parts: string[] = [];
  let depth = 0;
  let from = 0;
  let inString = false;
  for (let at = 0; at < json.length && parts.length < max; at++) {
    const character = json[at]!;
    if (character === "\\") at++;
    else if (character === '"') inString = !inString;
    else if (inString) continue;
    else if (character === "[" || character === "{") from = ++depth === 1 ? at + 1 : from;
    else if (character === "]" || character === "}" ? --depth === 0 : isSeparator(character)) {
      parts.push(json.slice(from, at).trim());
      from = at + 1;
    }
  }
  return parts.filter((part) => part !== "");

  function isSeparator(character: string): boolean {
    return depth === 1 && (character === "," || character === ":");
  }
}

/** What a query compares a field with. */
export type IndexValue = NonNullable<IndexQuery["from"]>;

/** What a JSON text means to a query of an index. A long number keeps its digits. Undefined if no field can be so. */
export function indexValueOf(json: string): IndexValue | undefined {
  try {
    const value: unknown = JSON.parse(json);
    if (typeof value === "object") return undefined;
    const isLong = /^-?\d+$/.test(json.trim()) && !Number.isSafeInteger(value);
    if (isLong) return BigInt(json);
    if (value === Infinity || value === -Infinity) return undefined;
    const decimal = json.trim();
    return typeof value === "number" && !keepsItsValue(decimal)
      ? { decimal }
      : (value as IndexValue);
  } catch {
    return undefined;
  }
}
