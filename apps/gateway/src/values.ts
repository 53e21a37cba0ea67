// Values as bodies, and as parts of JSON. Stored bytes are never parsed and written again, so all digits stay.
import { isUtf8 } from "node:buffer";
import {
  contextToText,
  type EncodingName,
  type Key,
  type RawRead,
  type RawValue,
} from "@coterie/client";
import {
  checkJsonDepth,
  isJsonScalar,
  timeToText,
  VALUE_DEPTH_MAX,
  whyNotJson,
} from "@coterie/core";
import * as z from "zod";
import { bytesIn } from "./entries.ts";
import { LIMITS } from "./limits.ts";
import { type Naming, nameSchema, nameToJson } from "./names.ts";
import { invalid } from "./problem.ts";

export const JSON_TYPE = "application/json";

/** No browser runs any of these as a page. */
export const CONTENT_TYPES: Readonly<Record<EncodingName, string>> = {
  json: JSON_TYPE,
  utf8: "text/plain; charset=utf-8",
  bytes: "application/octet-stream",
};

/** The context of a client that has seen no value. A header cannot be empty in all clients. */
export const UNSEEN = "unseen";

/** What curl and Python's urllib send if nobody has named a type. */
const FORM_TYPE = "application/x-www-form-urlencoded";

export const encodingSchema = z.enum(["json", "utf8", "bytes"]);

const valueSchema = z
  .object({
    value: z.unknown().describe('As `encoding` says: any JSON, a string, or {"base64": "…"}.'),
    encoding: encodingSchema,
    expiresAt: z.iso.datetime().optional(),
  })
  .meta({ id: "Sibling" });

export const stateSchema = z
  .object({
    key: nameSchema.optional(),
    group: nameSchema.optional(),
    kind: z.enum(["value", "absent", "siblings"]),
    unsure: z.boolean().optional().describe("Too few primaries have said that the key is absent."),
    ...valueSchema.partial().shape,
    siblings: z.array(valueSchema).optional().describe("Concurrent values, in place of `value`."),
    version: z.int().optional().describe("Of a linearizable key. 0: it is absent."),
    context: z.string().optional().describe("Of any other key, for `Coterie-Context`."),
  })
  .meta({ id: "State", description: "What a key holds." });

const TOO_DEEP = `the body is nested more than ${VALUE_DEPTH_MAX} levels deep`;

/** The value that a body stands for. */
export function valueOfBody(bytes: Buffer, contentType = ""): RawValue {
  const type = contentType.split(";", 1)[0]!.trim().toLowerCase();
  if (type === JSON_TYPE || type.endsWith("+json")) {
    checkJson(bytes);
    return { bytes, encoding: "json" };
  }
  if (type === FORM_TYPE) {
    if (/^\s*[[{]/.test(bytes.toString("latin1", 0, 64)) && isJson(bytes)) {
      const advice = `send Content-Type: ${JSON_TYPE}, or text/plain to store it as text`;
      throw invalid(`the body looks like JSON, but its type is that of a form: ${advice}`, 415);
    }
    if (isJsonScalar(bytes)) return { bytes, encoding: "json" };
    return { bytes, encoding: isUtf8(bytes) ? "utf8" : "bytes" };
  }
  if (!type.startsWith("text/")) return { bytes, encoding: "bytes" };
  const charset = /;\s*charset="?([^";\s]*)/i.exec(contentType)?.[1] ?? "utf-8";
  const isAsNamed = /^utf-?8$/i.test(charset) || bytes.every((byte) => byte > 0 && byte < 0x80);
  if (isAsNamed && isUtf8(bytes)) return { bytes, encoding: "utf8" };
  throw invalid(`text must be UTF-8: convert it, or send it as ${CONTENT_TYPES.bytes}`, 415);
}

/** Like `parseJson`, but builds no objects of a large body. That would take a second or two. */
export function checkJson(bytes: Buffer): void {
  if (bytes.length <= LIMITS.parsedBytes) return void parseJson(bytes);
  const why = whyNotJson(bytes);
  if (why !== undefined) throw invalid(`the body is not JSON: ${why}`);
  try {
    checkJsonDepth(bytes.toString("latin1"));
  } catch {
    throw invalid(TOO_DEEP);
  }
}

/** Throws a `Problem` that says why the bytes are not JSON that every client can read. */
export function parseJson(bytes: Buffer): unknown {
  if (!isUtf8(bytes)) throw invalid("the body is not JSON, because it is not UTF-8");
  const text = bytes.toString();
  try {
    return JSON.parse(checkJsonDepth(text));
  } catch (error) {
    if (error instanceof RangeError) throw invalid(TOO_DEEP);
    if (text.startsWith("\ufeff"))
      throw invalid("the body is not JSON, because it begins with a byte order mark: remove it");
    const hint = /\b(NaN|Infinity)\b/.test(text) ? ". JSON has no NaN and no Infinity" : "";
    throw invalid(`the body is not JSON: ${(error as Error).message}${hint}`);
  }
}

/** The key or the group that a body names. */
export function keyOf(name: Key | { readonly base64: string }, { base64Keys }: Naming): Key {
  if (name instanceof Uint8Array || (typeof name === "string" && !base64Keys)) return name;
  const bytes = bytesIn(typeof name === "string" ? { base64: name } : name);
  if (bytes !== undefined) return bytes;
  throw invalid("with base64Keys, each key and group of the body must be valid base64");
}

/** The parameters that say how keys appear in an answer. */
export interface Shown extends Naming {
  readonly values?: boolean | undefined;
}

/** A key with what it holds, as JSON on one line. See `stateSchema`. */
export function stateToJson(
  read: Omit<RawRead, "receipt"> & Partial<Pick<RawRead, "receipt">>,
  { keyBytes, groupBytes }: { keyBytes?: Uint8Array; groupBytes?: Uint8Array | undefined } = {},
  shown: Shown = {},
): string {
  const { siblings, version } = read;
  const kind = ["absent", "value"][siblings.length] ?? "siblings";
  const facts = JSON.stringify({
    key: keyBytes && nameToJson(keyBytes, shown),
    group: groupBytes && nameToJson(groupBytes, shown),
    kind,
    unsure: (kind === "absent" && read.receipt?.intersects === false) || undefined,
    version,
    context: version === undefined ? contextOf(read) : undefined,
  });
  if (kind === "absent" || shown.values === false) return facts;
  const values = siblings.map(fieldsOf);
  const held = kind === "value" ? values[0] : `"siblings":[{${values.join("},{")}}]`;
  return `${facts.slice(0, -1)},${held}}`;
}

export function contextOf(seen: Pick<RawRead, "context">): string {
  return contextToText(seen) || UNSEEN;
}

/** A value that is not what its encoding says appears as what it is. So it can neither break nor forge the answer. */
function fieldsOf({ bytes: given, encoding, expiresAtMs }: RawRead["siblings"][number]): string {
  const bytes = bufferOf(given);
  const expiry = expiresAtMs === undefined ? "" : `,"expiresAt":"${timeToText(expiresAtMs)}"`;
  // Valid JSON has line breaks only between its parts.
  if (encoding === "json" && isJson(bytes))
    return `"value":${bytes.toString().replace(/[\r\n]/g, " ")},"encoding":"json"${expiry}`;
  if (encoding !== "bytes" && isUtf8(bytes))
    return `"value":${JSON.stringify(bytes.toString())},"encoding":"utf8"${expiry}`;
  return `"value":{"base64":"${bytes.toString("base64")}"},"encoding":"bytes"${expiry}`;
}

function isJson(bytes: Buffer): boolean {
  try {
    JSON.parse(bytes.toString());
    return isUtf8(bytes);
  } catch {
    return false;
  }
}

export function bufferOf({ buffer, byteOffset, length }: Uint8Array): Buffer {
  return Buffer.from(buffer, byteOffset, length);
}
