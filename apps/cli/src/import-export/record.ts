import { isUtf8 } from "node:buffer";
import type { EncodingName, RawEntry, RawSibling } from "@coterie/client";
import {
  checkJsonDepth,
  decodeUtf8,
  encodeUtf8,
  isWellFormed,
  VALUE_DEPTH_MAX,
} from "@coterie/core";
import { bytesIn } from "@coterie/gateway/entries";
import { jsonLine } from "../shared/output/json-line.ts";
import { contextBytesToText, keyToJson } from "../shared/output/key-value-text.ts";
import { printable } from "../shared/output/visible.ts";
import {
  type BucketKind,
  type ImportRecord,
  type RecordShape,
  shapeRecord,
} from "./record-shape.ts";

export type ExportedEntry = Pick<
  RawEntry,
  "keyBytes" | "groupBytes" | "siblings" | "context" | "version"
>;

/** A line that `export` writes. */
interface ExportedLine {
  readonly bucket: string;
  readonly group?: string | Base64 | undefined;
  readonly key: string | Base64;
  readonly values: readonly unknown[];
  readonly encodings: readonly LineEncoding[];
  readonly expiresAtMs?: readonly (number | null)[];
  readonly context?: string;
  // Release 0.2.0 would ignore `group`, but it refuses a line without `context`.
  /** For a key in a group, in place of `context`. */
  readonly groupContext?: string;
  /** Of a linearizable key. An import ignores it, because each write makes a version of its own. */
  readonly version?: number | undefined;
  /** The definition of the bucket, if it is not the default. */
  readonly definition?: BucketKind;
}

/** `json-text` is JSON as a string, for texts that parsing would change. */
type LineEncoding = EncodingName | "json-text";

interface Base64 {
  readonly base64: string;
}

/**
 * A key with all its values as one line. `encodings` says how each value was stored, because a string may be text or
 * JSON. `expiresAtMs` is present only if a value expires. `onlyGroup` is set in the export of one group. Characters
 * that would control a terminal are JSON escapes.
 */
export function exportLine(
  { name, mode = "siblings", ttlMs, indexes }: Partial<BucketKind> & { readonly name: string },
  { keyBytes, groupBytes, siblings, context, version }: ExportedEntry,
  onlyGroup?: string,
): string {
  const group = groupBytes === undefined ? onlyGroup : keyToJson(groupBytes);
  const expiries = siblings.map(({ expiresAtMs }) => expiresAtMs ?? null);
  const shown = siblings.map(showValue);
  const line: ExportedLine = {
    bucket: name,
    group,
    key: keyToJson(keyBytes),
    values: shown.map(({ value }) => value),
    encodings: shown.map(({ encoding }) => encoding),
    ...(expiries.some((at) => at !== null) ? { expiresAtMs: expiries } : {}),
    [group === undefined ? "context" : "groupContext"]: contextBytesToText(context),
    version,
    ...((mode !== "siblings" || ttlMs || indexes) && {
      definition: { mode, ttlMs, ...(indexes && { indexes }) },
    }),
  };
  return printable(jsonLine(line));
}

/**
 * Returns what a line asks to write. With a shape, the line may be any JSON object. Without one, it must be a line of
 * an export. If the result is a string, it says what is wrong.
 */
export function parseLine(text: string, shape: RecordShape | undefined): ImportRecord | string {
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch (error) {
    return `it is not JSON (${(error as Error).message})`;
  }
  if (typeof value !== "object" || value === null || Array.isArray(value)) {
    return "it is no JSON object";
  }
  try {
    return shape === undefined
      ? parseExported(value as Partial<ExportedLine>)
      : shapeRecord(value, text, shape);
  } catch (error) {
    // `JSON.parse` reads any depth. Whatever else goes through a value has the limit of `checkJsonDepth`.
    if (error instanceof RangeError) return `it is nested more than ${VALUE_DEPTH_MAX} levels deep`;
    throw error;
  }
}

function parseExported(line: Partial<ExportedLine>): ImportRecord | string {
  const { key, values, encodings, expiresAtMs, context = line.groupContext, definition } = line;
  const advice = "; name the field that holds each record's key with --key";
  if (!Array.isArray(values)) return `it has no "values"${advice}`;
  const keyOf = typeof key === "string" ? key : isBase64(key) ? fromBase64(key) : undefined;
  if (keyOf === undefined || keyOf.length === 0) return `it has no "key"${advice}`;
  if (isBase64(key) && bytesIn(key) === undefined) return `its "key" is not base64`;
  if (typeof context !== "string") return `it has no "context"${advice}`;
  if (values.length === 0)
    return "it is a deleted key, and an import deletes nothing: use `coterie delete`";
  const group = parseName(line.group);
  if (group === undefined && (line.group ?? undefined) !== undefined)
    return `its "group" is empty, or neither text nor base64`;
  const siblings: ImportRecord["values"][number][] = [];
  for (const [index, value] of values.entries()) {
    const encoding = encodings?.[index] ?? guessEncoding(value);
    const bytes = bytesOf(value, encoding);
    if (bytes === undefined) return `value ${index + 1} is not what its encoding says`;
    if (encoding !== "json" && typeof value === "string" && !isWellFormed(value)) {
      return `value ${index + 1} holds half of a character`;
    }
    const expiry = expiresAtMs?.[index] ?? undefined;
    siblings.push({ ...bytes, expiresAtMs: expiry });
  }
  return {
    key: keyOf,
    ...(group && { group }),
    values: siblings,
    // Other programs write null for what they do not have.
    ...(definition && { definition: kindOf(definition) }),
  };
}

/** `JSON.stringify` for what `JSON.parse` has returned. Exports of earlier releases have values of any depth. */
function stringifyAnyDepth(value: unknown): string {
  try {
    return JSON.stringify(value);
  } catch {
    return stringifyInLoop(value);
  }
}

/** Slower, but needs no call stack. */
function stringifyInLoop(value: unknown): string {
  const pending = (part: unknown): string | object =>
    typeof part === "object" && part !== null ? part : JSON.stringify(part);
  const stack = [pending(value)];
  let text = "";
  for (let part = stack.pop(); part !== undefined; part = stack.pop()) {
    if (typeof part === "string") {
      text += part;
      continue;
    }
    const isList = Array.isArray(part);
    const members = Object.entries(part).flatMap(([name, member]) => [
      ",",
      isList ? "" : `${JSON.stringify(name)}:`,
      pending(member),
    ]);
    const [open, close] = isList ? "[]" : "{}";
    for (const each of [open!, ...members.slice(1), close!].reverse()) stack.push(each);
  }
  return text;
}

/** Reads what `keyToJson` writes. Undefined if it is something else, or an empty text. */
function parseName(name: unknown): string | Uint8Array | undefined {
  return typeof name === "string" && name !== "" ? name : bytesIn(name);
}

function kindOf({ mode, ttlMs, indexes }: Partial<BucketKind>): BucketKind {
  const isTtl = Number.isSafeInteger(ttlMs) && Number(ttlMs) > 0;
  const isFields = (fields: unknown): boolean =>
    Array.isArray(fields) && fields.every((field) => typeof field === "string");
  return {
    mode: mode === "lww" || mode === "linearizable" || mode === "types" ? mode : "siblings",
    ttlMs: isTtl ? ttlMs : undefined,
    ...(indexes && Object.values(indexes).every(isFields) && { indexes }),
  };
}

function guessEncoding(value: unknown): EncodingName {
  if (typeof value === "string") return "utf8";
  return isBase64(value) ? "bytes" : "json";
}

function bytesOf(
  value: unknown,
  encoding: LineEncoding,
): { bytes: Uint8Array; encoding: EncodingName } | undefined {
  switch (encoding) {
    case "json":
      return { bytes: encodeUtf8(stringifyAnyDepth(value)), encoding };
    case "json-text":
      return typeof value === "string" ? { bytes: encodeUtf8(value), encoding: "json" } : undefined;
    case "utf8":
      return typeof value === "string" ? { bytes: encodeUtf8(value), encoding } : undefined;
    case "bytes": {
      const bytes = bytesIn(value);
      return bytes && { bytes, encoding };
    }
    default:
      return undefined;
  }
}

/**
 * Returns the value in a form that `bytesOf` can read without loss. A value that does not match its encoding becomes
 * bytes.
 */
function showValue({ bytes, encoding }: RawSibling): { value: unknown; encoding: LineEncoding } {
  if (encoding === "bytes" || !isUtf8(bytes)) return { value: base64(bytes), encoding: "bytes" };
  const text = decodeUtf8(bytes);
  if (encoding === "utf8") return { value: text, encoding };
  try {
    const value: unknown = JSON.parse(text);
    // Parsing would change long numbers, duplicate fields and the spelling. Then the text itself is the value.
    const isExact = checkJsonDepth(text) === JSON.stringify(value);
    return isExact ? { value, encoding } : { value: text, encoding: "json-text" };
  } catch (error) {
    // It is JSON, but nested too deeply to be imported as a part of the line.
    if (error instanceof RangeError) return { value: text, encoding: "json-text" };
    return { value: base64(bytes), encoding: "bytes" };
  }
}

function base64(bytes: Uint8Array): Base64 {
  return { base64: Buffer.from(bytes).toString("base64") };
}

function isBase64(value: unknown): value is Base64 {
  return (
    typeof value === "object" &&
    value !== null &&
    typeof (value as Partial<Base64>).base64 === "string"
  );
}

function fromBase64({ base64 }: Base64): Uint8Array {
  return new Uint8Array(Buffer.from(base64, "base64"));
}
