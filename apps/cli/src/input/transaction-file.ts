// The JSON that `coterie commit` reads: a list of checks, puts and deletes.
import { createReadStream } from "node:fs";
import { Readable } from "node:stream";
import type { RawValue } from "@coterie/client";
import { encodeUtf8, isWellFormed } from "@coterie/core";
import { CliError } from "../cli-error.ts";
import type { Terminal } from "../output/terminal.ts";
import { visible } from "../output/visible.ts";
import { compactJson } from "../transfer/compact-json.ts";
import { decodeInput } from "../transfer/decode-input.ts";
import { bytesOf, guessEncoding, parseName } from "../transfer/record.ts";
import { splitJson } from "../transfer/split-json.ts";
import { ttl } from "./ttl.ts";

/** What a transaction does to one key. */
export interface Entry {
  readonly action: keyof typeof FIELDS;
  readonly key: string | Uint8Array;
  readonly group: string | Uint8Array | undefined;
  readonly ifVersion: number | undefined;
  readonly value?: RawValue;
  readonly ttlMs?: number | undefined;
}

/** The further fields of each action. Any other one is refused, because it may be a misspelled condition. */
const FIELDS = {
  check: ["group", "ifVersion"],
  put: ["group", "ifVersion", "value", "encoding", "ttl"],
  delete: ["group", "ifVersion"],
};
const ENTRIES_MAX = 100;
const EXAMPLE = '{"put":"alice","value":90,"ifVersion":12}';

/** What is wrong with one entry. */
class Malformed extends Error {}

/** Reads a JSON array of entries, or entries that follow one another. The file `-` is stdin. Throws `CliError`. */
export async function readTransaction(terminal: Terminal, file: string): Promise<Entry[]> {
  const source = file === "-" ? "stdin" : file;
  const refusal = (why: string) => new CliError("usage", `${source}: ${why}. Nothing was written`);
  const entries: Entry[] = [];
  const { bytes } = await decodeInput(chunksOf(terminal, file), undefined);
  for await (const { number, beginLine, text, fault } of splitJson(bytes)) {
    if (entries.length === ENTRIES_MAX)
      throw refusal(`a transaction has at most ${ENTRIES_MAX} keys: split the work`);
    try {
      if (text === undefined) throw new Malformed(fault);
      entries.push(entryOf(await fieldsOf(text)));
    } catch (error) {
      if (!(error instanceof Malformed)) throw error;
      throw refusal(`entry ${number}, in line ${beginLine}: ${error.message}`);
    }
  }
  if (entries.length === 0) throw refusal(`there is no entry, such as ${EXAMPLE}`);
  return entries;
}

async function* chunksOf({ stdin }: Terminal, file: string): AsyncGenerator<Uint8Array> {
  try {
    for await (const chunk of file === "-" ? stdin : createReadStream(file))
      yield Buffer.from(chunk);
  } catch (error) {
    throw new CliError("usage", `cannot read ${file}: ${(error as Error).message}`);
  }
}

/** The fields of an object, each with its JSON text. So a value keeps all digits of its numbers. */
async function fieldsOf(text: string): Promise<Map<string, string>> {
  try {
    JSON.parse(text);
  } catch (error) {
    throw new Malformed(`it is not JSON (${(error as Error).message})`);
  }
  if (!text.startsWith("{")) throw new Malformed(`it is no JSON object, such as ${EXAMPLE}`);
  const fields = new Map<string, string>();
  const asList = encodeUtf8(`[${compactJson(text).slice(1, -1)}]`);
  for await (const { text: member = "" } of splitJson(Readable.from([asList]))) {
    const [quoted] = /^"[^"\\]*(?:\\.[^"\\]*)*"/.exec(member)!;
    const name: string = JSON.parse(quoted);
    if (fields.has(name)) throw new Malformed(`it has the field "${visible(name)}" twice`);
    fields.set(name, member.slice(quoted.length + 1));
  }
  return fields;
}

function entryOf(fields: ReadonlyMap<string, string>): Entry {
  const field = (name: string): unknown => JSON.parse(fields.get(name) ?? "null");
  const [action, another] = (["check", "put", "delete"] as const).filter((one) => fields.has(one));
  if (action === undefined || another !== undefined)
    throw new Malformed(`it needs exactly one of "check", "put" and "delete", as in ${EXAMPLE}`);
  const unknown = [...fields.keys()].find((one) => one !== action && !FIELDS[action].includes(one));
  if (unknown !== undefined) {
    const known = FIELDS[action].join(", ");
    throw new Malformed(`a ${action} has no field "${visible(unknown)}"; it takes ${known}`);
  }
  const nameIn = (name: string): string | Uint8Array => {
    const found = parseName(field(name));
    if (found !== undefined) return found;
    throw new Malformed(`its "${name}" is empty, or neither a string nor {"base64":"…"}`);
  };
  const entry = {
    action,
    key: nameIn(action),
    group: field("group") === null ? undefined : nameIn("group"),
    ifVersion: versionOf(fields.get("ifVersion"), action),
  };
  if (action !== "put") return entry;
  const value = storedValueOf(fields.get("value"), field("encoding"));
  return { ...entry, value, ttlMs: ttlOf(field("ttl")) };
}

/** Null is refused: jq writes it for a field that is missing, and the write would then have no condition. */
function versionOf(text: string | undefined, action: Entry["action"]): number | undefined {
  if (text === undefined && action !== "check") return undefined;
  const version: unknown = JSON.parse(text ?? "null");
  if (typeof version === "number" && Number.isSafeInteger(version) && version >= 0) return version;
  throw new Malformed(`its "ifVersion" must be a whole number: a version, or 0 for an absent key`);
}

function storedValueOf(text: string | undefined, named: unknown): RawValue {
  if (text === undefined) throw new Malformed(`a put needs a "value"`);
  const value: unknown = JSON.parse(text);
  const encoding = named ?? guessEncoding(value);
  if (encoding === "json") return { bytes: encodeUtf8(text), encoding };
  if (encoding !== "utf8" && encoding !== "bytes")
    throw new Malformed(`its "encoding" is none of json, utf8 and bytes`);
  if (typeof value === "string" && !isWellFormed(value))
    throw new Malformed(`its "value" holds half of a character`);
  const isAlone = typeof value !== "object" || Object.keys(value ?? {}).length === 1;
  if (!isAlone && named === null) return { bytes: encodeUtf8(text), encoding: "json" };
  const stored = isAlone ? bytesOf(value, encoding) : undefined;
  if (stored !== undefined) return stored;
  const form = encoding === "utf8" ? "a string" : '{"base64":"…"} with valid base64';
  throw new Malformed(`its "value" must be ${form}, or have "encoding":"json"`);
}

function ttlOf(duration: unknown): number | undefined {
  try {
    return duration === null ? undefined : ttl(typeof duration === "string" ? duration : "");
  } catch {
    throw new Malformed(`its "ttl" is not a duration, such as "90s", "15m", "12h" or "30d"`);
  }
}
