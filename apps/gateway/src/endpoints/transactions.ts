// Transactions, in the form that `coterie commit` reads.
import { CoterieError, type Key, type RawValue } from "@coterie/client";
import { isWellFormed } from "@coterie/core";
import * as z from "zod";
import { endpoint, json, notIdempotent, operationIdOf, parseBody } from "../endpoint.ts";
import { needsMode } from "../open-buckets.ts";
import { BUCKET, duration, FENCE, IDEMPOTENCY_KEY, TIMEOUT } from "../parameters.ts";
import { invalid, Problem } from "../problem.ts";
import { base64Schema, encodingSchema, nameSchema, partsOf } from "../values.ts";

const ACTIONS = ["put", "delete", "check"] as const;

const entrySchema = z
  .strictObject({
    put: nameSchema.optional(),
    delete: nameSchema.optional(),
    check: nameSchema.optional(),
    group: nameSchema.optional(),
    ifVersion: z.int().min(0).optional().describe("The version that the key must have. 0: absent."),
    value: z
      .unknown()
      .optional()
      .describe('A string is text, {"base64": "…"} bytes, all else JSON.'),
    encoding: encodingSchema.optional().describe("Says otherwise how to store `value`."),
    ttl: duration("How long the value lives.").optional(),
  })
  .refine(
    (entry) => ACTIONS.filter((action) => entry[action] !== undefined).length === 1,
    "needs exactly one of put, delete and check",
  )
  .refine(
    ({ check, ifVersion }) => check === undefined || ifVersion !== undefined,
    "a check needs ifVersion",
  )
  .refine(({ put, value }) => put === undefined || value !== undefined, "a put needs a value")
  .refine(
    ({ put, value, encoding, ttl }) =>
      put !== undefined || [value, encoding, ttl].every((each) => each === undefined),
    "only a put has value, encoding and ttl",
  )
  .meta({ id: "TransactionEntry" });
const entriesSchema = z
  .array(entrySchema, 'must be a list, such as [{"put": "alice", "value": 90, "ifVersion": 12}]')
  .min(1)
  .max(100, "a transaction has at most 100 keys: split the work");

export const commit = endpoint({
  id: "commit",
  method: "POST",
  path: "/v1/buckets/{bucket}/commit",
  summary:
    "Check, put and delete up to 100 keys of a linearizable bucket, all together or not at all",
  parameters: { ...BUCKET, ...FENCE, ...TIMEOUT, ...IDEMPOTENCY_KEY },
  body: entriesSchema,
  answers: {
    200: {
      description: "The transaction has committed.",
      body: z.object({ version: z.int().describe("Of all written keys. 0 if there are none.") }),
    },
  },
  async answer(asked, { buckets, body }) {
    const entries = parseBody(entriesSchema, body);
    const texts = partsOf(body.toString());
    const { fence, timeout: timeoutMs } = asked;
    const operationId = operationIdOf(asked["Idempotency-Key"], [asked.bucket, fence], body);
    const written = entries.filter(({ check }) => check === undefined);
    if (
      operationId !== undefined &&
      written.length > 0 &&
      !written.some(({ ifVersion }) => ifVersion)
    )
      throw notIdempotent(
        "a repeat is recognised only if a put or a delete has an ifVersion above 0. Instead, let the transaction create a key for its job, with ifVersion 0",
      );
    return buckets.use(asked, async (bucket, mode) => {
      if (mode !== "linearizable") throw needsMode("linearizable", "a transaction", bucket);
      const atomic = bucket.atomic();
      for (const [i, entry] of entries.entries()) {
        const { ifVersion, ttl: ttlMs } = entry;
        const key = keyOf((entry.put ?? entry.delete ?? entry.check)!);
        const group = entry.group === undefined ? undefined : keyOf(entry.group);
        if (entry.check !== undefined) atomic.check(key, ifVersion!, { group });
        else if (entry.delete !== undefined) atomic.delete(key, { group, ifVersion });
        else atomic.put(key, valueIn(entry, texts[i]!), { group, ifVersion, ttlMs });
      }
      const { version } = await atomic.commit({ fence, timeoutMs, operationId }).catch((error) => {
        throw withNamesOf(entries, error);
      });
      return json({ version });
    });
  },
});

/** The SDK names the keys that have changed as text. The answer names them as the request did, also in base64. */
function withNamesOf(entries: readonly z.infer<typeof entrySchema>[], error: unknown): unknown {
  if (!(error instanceof CoterieError) || error.mismatches === undefined) return error;
  const mismatches = error.mismatches.map((changed) => {
    const named = entries
      .filter(({ ifVersion = changed.version }) => ifVersion !== changed.version)
      .map(({ group, ...entry }) => ({ key: (entry.put ?? entry.delete ?? entry.check)!, group }))
      .find(
        ({ key, group }) =>
          `${keyOf(key)}` === changed.key && (group && `${keyOf(group)}`) === changed.group,
      );
    return { ...changed, ...named };
  });
  return new Problem("VERSION_MISMATCH", error.message, { mismatches });
}

function keyOf(name: z.infer<typeof nameSchema>): Key {
  return typeof name === "string" ? name : Buffer.from(name.base64, "base64");
}

/** A JSON value is cut out of the entry's `text`, so it keeps all its digits. */
function valueIn({ value, encoding: named }: z.infer<typeof entrySchema>, text: string): RawValue {
  const looksLikeBytes = typeof value === "object" && Object.keys(value ?? {}).join() === "base64";
  const encoding =
    named ?? (typeof value === "string" ? "utf8" : looksLikeBytes ? "bytes" : "json");
  if (encoding === "json") {
    const parts = partsOf(text);
    const at = parts.findLastIndex((part, i) => i % 2 === 0 && JSON.parse(part) === "value");
    return { bytes: Buffer.from(parts[at + 1]!), encoding };
  }
  if (encoding === "utf8") {
    if (typeof value === "string" && isWellFormed(value))
      return { bytes: Buffer.from(value), encoding };
    throw invalid("a value with the encoding utf8 must be a string of whole characters");
  }
  const { data } = base64Schema.safeParse(value);
  if (data !== undefined) return { bytes: Buffer.from(data.base64, "base64"), encoding };
  throw invalid('bytes are {"base64": "…"}, with valid base64. For JSON, add "encoding": "json"');
}
