import { isUtf8 } from "node:buffer";
import type { RawEntry, RawValue } from "@coterie/client";
import { decodeUtf8, encodeUtf8 } from "@coterie/core";
import { CliError } from "../../cli-error.ts";
import { JsonText, jsonLine } from "./json-line.ts";
import type { Terminal } from "./terminal.ts";
import { visible } from "./visible.ts";

/**
 * Bytes that are UTF-8 are stored as text, others as bytes. With `asJson` they must be one JSON text. Throws
 * `CliError`.
 */
export function encodeValue(bytes: Uint8Array, asJson: boolean): RawValue {
  const text = textOf(bytes);
  if (asJson) {
    checkJson(text);
    return { bytes, encoding: "json" };
  }
  return { bytes, encoding: text === undefined ? "bytes" : "utf8" };
}

function checkJson(text: string | undefined): void {
  if (text === undefined) throw new CliError("usage", "--json-value: the value is not UTF-8 text");
  try {
    JSON.parse(text);
  } catch (error) {
    throw new CliError("usage", `--json-value: the value is not JSON: ${(error as Error).message}`);
  }
}

/**
 * A value as one line of JSON, for `--json`. Text becomes a string. JSON stays as it is stored, with all digits of its
 * numbers. Bytes become `{"base64": …}`.
 */
export function valueToJson({ bytes, encoding }: RawValue): string {
  const text = encoding === "bytes" ? undefined : textOf(bytes);
  if (text === undefined) {
    return JSON.stringify({ base64: Buffer.from(bytes).toString("base64") });
  }
  // In a JSON text, line breaks occur only as space between tokens.
  return encoding === "json" && isJson(text)
    ? text.replace(/[\r\n]+/g, " ").trim()
    : JSON.stringify(text);
}

/** A value for people. Text is shown without characters that control the terminal, and bytes as base64. */
export function valueToText({ bytes, encoding }: RawValue, show = visible): string {
  const text = encoding === "bytes" ? undefined : textOf(bytes);
  if (text !== undefined) return show(text);
  const begin = Buffer.from(bytes.subarray(0, SHOWN_BYTES_MAX)).toString("base64");
  return `${bytes.length} bytes, base64 ${begin}${bytes.length > SHOWN_BYTES_MAX ? "…" : ""}`;
}

/** Number of bytes that are shown if a value is no text. */
const SHOWN_BYTES_MAX = 192;

export function isJson(text: string): boolean {
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}

function textOf(bytes: Uint8Array): string | undefined {
  return isUtf8(bytes) ? decodeUtf8(bytes) : undefined;
}

/** A key or a group as text, or as base64 if it is not UTF-8. */
export function keyToJson(bytes: Uint8Array): string | { readonly base64: string } {
  return textOf(bytes) ?? { base64: Buffer.from(bytes).toString("base64") };
}

/** The fields by which a request names a key. */
export function keyFields(
  text: string,
  group: string | undefined,
): { key: Uint8Array } | { groupedKey: { group: Uint8Array; key: Uint8Array } } {
  const key = encodeUtf8(text);
  return group === undefined ? { key } : { groupedKey: { group: encodeUtf8(group), key } };
}

/** Names a key in a sentence. */
export function keyInWords(key: string, group: string | undefined): string {
  return `key "${visible(key)}"${group === undefined ? "" : ` in group "${visible(group)}"`}`;
}

/** A context in a form that people can copy. */
export function contextBytesToText(context: Uint8Array): string {
  return Buffer.from(context).toString("base64url");
}

/** Throws `CliError`. The node checks whether the context belongs to the key. */
export function contextBytesFromText(text: string): Uint8Array {
  if (!/^[A-Za-z0-9_-]*={0,2}$/.test(text)) {
    throw new CliError(
      "invalid",
      "--context is not a context: paste one that a put or get printed",
    );
  }
  return new Uint8Array(Buffer.from(text, "base64url"));
}

/**
 * A person sees that a key has several values, and so does a program that reads JSON. Any other program would take
 * their text for one value. Returns the error with which the command must end then.
 */
export function siblingsError(
  { stdout }: Terminal,
  json: boolean | undefined,
  {
    key,
    group,
    siblings,
  }: Pick<RawEntry, "key" | "siblings"> & { readonly group?: string | undefined },
): CliError | undefined {
  if (siblings.length < 2 || json || stdout.isTTY === true) return undefined;
  const what = `${keyInWords(key, group)} has ${siblings.length} values from concurrent writes (siblings)`;
  return new CliError("siblings", `${what}: read them with --json, or replace them by one`);
}

/** A key with its values: one line of JSON, or a line for each sibling. */
export function entryToLines(entry: RawEntry, json: boolean | undefined): string {
  const { key, keyBytes, group, groupBytes, siblings, context, version } = entry;
  const place = group === undefined ? visible(key) : `${visible(group)}\t${visible(key)}`;
  if (!json) return siblings.map((each) => `${place}\t${valueToText(each)}\n`).join("");
  const line = jsonLine({
    group: groupBytes && keyToJson(groupBytes),
    key: keyToJson(keyBytes),
    values: valuesToJson(siblings),
    context: contextBytesToText(context),
    version,
  });
  return `${line}\n`;
}

export function valuesToJson(values: readonly RawValue[]): JsonText[] {
  return values.map((value) => new JsonText(valueToJson(value)));
}
