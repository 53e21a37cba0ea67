// The parameters that several endpoints take. Their schemas check the requests, and describe them in /openapi.json.
import { isUtf8 } from "node:buffer";
import type { CallOptions, Key, KeyRange, PutOptions, RawBucket } from "@coterie/client";
import { durationMsOf } from "@coterie/core";
import * as z from "zod";
import { LIMITS } from "./limits.ts";
import { invalid, tooFewNodes } from "./problem.ts";

const NEEDS_DECODING = /[%\x80-\xff]/;
const BAD_ESCAPE = /%(?![0-9a-f]{2})/i;
const FLAGS = new Map([
  ...["", "true", "True", "1"].map((text) => [text, true] as const),
  ...["false", "False", "0"].map((text) => [text, false] as const),
]);

/** A part of a URL as text, or as bytes if it is not UTF-8. A usual decoder would give two such keys one name. */
export function decodePart(part: string): Key {
  if (!NEEDS_DECODING.test(part)) return part;
  if (BAD_ESCAPE.test(part)) throw invalid('the URL has a "%" without two digits: write it as %25');
  const octet = (_: string, digits: string): string =>
    String.fromCharCode(Number.parseInt(digits, 16));
  const bytes = Buffer.from(part.replace(/%(..)/g, octet), "latin1");
  return isUtf8(bytes) ? bytes.toString() : bytes;
}

/** A key or a group. */
function name(description: string): z.ZodType<Key> {
  const isName = (value: unknown): boolean => typeof value === "string" || Buffer.isBuffer(value);
  return z.custom<Key>(isName).meta({ type: "string", description });
}

export function whole(min: number, max: number, description: string): z.ZodType<number> {
  const error = `must be a whole number from ${min} to ${max}`;
  const parse = (text: unknown): unknown => (/^-?\d+$/.test(String(text)) ? Number(text) : text);
  return z.preprocess(parse, z.int(error).min(min, error).max(max, error)).describe(description);
}

export function flag(description: string): z.ZodType<boolean> {
  const parse = (text: unknown): unknown => FLAGS.get(text as string) ?? text;
  return z.preprocess(parse, z.boolean("must be true or false")).describe(description);
}

/** A duration has its unit, so that nobody confuses seconds and milliseconds. The result is in milliseconds. */
export function duration(description: string, msMax = Infinity, msMin = 1): z.ZodType<number> {
  const error = "must be a duration with its unit, such as 500ms, 90s, 1h30m or 30d";
  return z
    .string(error)
    .transform(durationMsOf)
    .pipe(
      z
        .number(error)
        .min(msMin, `must be at least ${msMin}ms. For the default, leave it out`)
        .max(msMax, `must be at most ${msMax / 1_000}s`),
    )
    .describe(description);
}

export const BUCKET = {
  bucket: z.string().min(1, "is empty").describe("The name of the bucket."),
};

export const GROUP = { group: name("The group of keys.").optional() };

export const KEY = {
  ...BUCKET,
  key: name("The key. With percent escapes, it can have any bytes."),
  ...GROUP,
};

export const TIMEOUT = {
  timeout: duration(
    "How long the gateway tries, for the whole request. Default 5s.",
    LIMITS.timeoutMs,
  ).optional(),
};

const QUORUM = {
  level: z.enum(["one", "quorum", "all"]).optional().describe("The number of replicas, by name."),
  strict: flag("Count only the key's own replicas, so that R + W > N holds.").optional(),
  regions: z.enum(["local", "each"]).optional().describe("Where the quorum is needed."),
  ...TIMEOUT,
};

export const READ = {
  r: whole(1, 255, "The number of replicas that must answer.").optional(),
  ...QUORUM,
};

export const WRITE = {
  w: whole(1, 255, "The number of replicas that must have the write on disk.").optional(),
  ...QUORUM,
};

export const MONOTONIC = {
  monotonic: flag("No later monotonic read returns anything older.").optional(),
};

export const BASE64_KEYS = {
  base64Keys: flag(
    "All keys and groups in the JSON of the body and the answer are strings of base64.",
  ).optional(),
};

export const BOOKMARK = {
  "Coterie-Bookmark": z
    .string()
    .optional()
    .describe("The bookmark from the last answer, or `new`. A read includes all that it has seen."),
};

export const IDEMPOTENCY_KEY = {
  "Idempotency-Key": z
    .string()
    .min(1, "is empty")
    .optional()
    .describe("A random text. The same request with the same text is the same write."),
};

export const FENCE = {
  fence: whole(1, Number.MAX_SAFE_INTEGER, "The token of a lock.").optional(),
};

export const EXPIRY = {
  ttl: duration("How long the value lives.").optional(),
  expiresAt: z.iso
    .datetime({
      offset: true,
      error: "must be a time such as 2030-01-31T12:00:00Z; in a URL, write + as %2B",
    })
    .transform(Date.parse)
    .optional()
    .describe("When the value expires."),
};

export const RANGE = {
  prefix: name("Only keys that begin with this.").optional(),
  from: name("The lowest key.").optional(),
  to: name("Only keys below this one.").optional(),
  after: name("Only keys after this one, in the direction of the read.").optional(),
  reverse: flag("The highest key comes first.").optional(),
  limit: whole(1, 1_000, "The highest number of entries. Default 100.").optional(),
};

/** The keys that a listing, a count or a clear is about. Without `group`, the bounds apply within each group. */
export const SELECTION = {
  ...BUCKET,
  ...GROUP,
  groupPrefix: name("Only keys in the groups whose names begin with this.").optional(),
  prefix: RANGE.prefix,
  from: RANGE.from,
  to: RANGE.to,
};

export const BOUNDS = ["groupPrefix", "prefix", "from", "to"] as const;

export const AFTER_GROUP = {
  afterGroup: name("Without `group`: the group of the key in `after`, if it has one.").optional(),
};

export const GROUP_RANGE = {
  prefix: name("Only groups whose names begin with this.").optional(),
  after: name("Only groups after this one, in the direction of the read.").optional(),
  reverse: flag("The highest name comes first.").optional(),
  limit: RANGE.limit,
};

/** The values of some parameters, after their check. */
export type Asked<Shape extends z.ZodRawShape> = z.output<z.ZodObject<Shape>>;

/**
 * The options of the SDK for the quorum of a read (`r`) or a write (`w`). A linearizable key promises more than
 * `strict` and `monotonic` ask for. Throws for a quorum above the number of nodes, which the SDK would keep trying.
 */
export function quorumOf(
  asked: Asked<typeof READ & typeof WRITE & typeof MONOTONIC>,
  { isLinearizable, readNumbers }: Pick<RawBucket, "isLinearizable" | "readNumbers">,
  kind: "r" | "w",
): CallOptions & { readonly monotonic?: boolean | undefined } {
  const { level, strict, regions, monotonic } = asked;
  if (isLinearizable) return { level, regions };
  if (readNumbers !== undefined && regions !== "each") {
    const { n, owners = n } = readNumbers;
    const named = level && { one: 1, quorum: Math.floor(n / 2) + 1, all: n }[level];
    const required = asked[kind] ?? named ?? readNumbers[kind];
    // Above N, more nodes would not help, and the nodes say so at once.
    if (required > owners && required <= n) throw tooFewNodes(required, owners);
  }
  return { level, regions, strict: strict || undefined, monotonic };
}

/** It has only the bounds that are given, because the SDK may refuse one that is undefined. */
export function selectionOf(asked: Asked<typeof SELECTION>): KeyRange {
  if (asked.group !== undefined && asked.groupPrefix !== undefined)
    throw invalid("pass group or groupPrefix, not both");
  const given = BOUNDS.filter((bound) => asked[bound] !== undefined);
  return Object.fromEntries(given.map((bound) => [bound, asked[bound]]));
}

export function expiryOf({ ttl, expiresAt }: Asked<typeof EXPIRY>): PutOptions {
  if (ttl !== undefined && expiresAt !== undefined)
    throw invalid("pass ttl or expiresAt, not both");
  return { ttlMs: ttl, expiresAtMs: expiresAt };
}
