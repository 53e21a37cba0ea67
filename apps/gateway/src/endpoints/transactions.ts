// Transactions, in the form that `coterie commit` reads.
import { CoterieError, type Key } from "@coterie/client";
import * as z from "zod";
import { endpoint, json, listIn, notIdempotent, operationIdOf } from "../endpoint.ts";
import {
  atomicOf,
  ENTRIES_MAX,
  type Entry,
  type EntryField,
  EXAMPLE_ENTRY,
  entryOf,
  type Fields,
  fieldsOf,
  MalformedEntry,
  TOO_MANY_ENTRIES,
} from "../entries.ts";
import { type Naming, nameSchema } from "../names.ts";
import { needsMode } from "../open-buckets.ts";
import { BASE64_KEYS, BUCKET, FENCE, IDEMPOTENCY_KEY, TIMEOUT } from "../parameters.ts";
import { invalid, problemOf, unlessRepeated } from "../problem.ts";
import { bufferOf, encodingSchema, keyOf } from "../values.ts";

/** Describes what `entryOf` reads. */
export const entrySchema = z
  .strictObject({
    put: nameSchema,
    delete: nameSchema,
    check: nameSchema,
    group: nameSchema,
    ifVersion: z.int().min(0).describe("The version that the key must have. 0: absent."),
    value: z.unknown().describe('A string is text, {"base64": "…"} bytes, all else JSON.'),
    encoding: encodingSchema.describe("Says otherwise how to store `value`."),
    ttl: z.string().describe("How long the value lives."),
    expiresAt: z.string().describe("When the value expires. Pass that of a read to keep it."),
  } satisfies Record<EntryField, z.ZodType>)
  .partial()
  .meta({ id: "TransactionEntry" });

export const commit = endpoint({
  id: "commit",
  method: "POST",
  path: "/v1/buckets/{bucket}/commit",
  summary:
    "Check, put and delete up to 100 keys of a linearizable bucket, all together or not at all",
  parameters: { ...BUCKET, ...FENCE, ...TIMEOUT, ...BASE64_KEYS, ...IDEMPOTENCY_KEY },
  body: z.array(entrySchema).min(1).max(ENTRIES_MAX),
  answers: {
    200: {
      description: "The transaction has committed.",
      body: z.object({ version: z.int().describe("Of all written keys. 0 if there are none.") }),
    },
  },
  async answer(asked, { buckets, caller, body }) {
    const entries = entriesIn(listIn(body, ENTRIES_MAX, EXAMPLE_ENTRY, TOO_MANY_ENTRIES), asked);
    if (entries.length === 0) throw invalid(`body: there is no entry, such as ${EXAMPLE_ENTRY}`);
    const { fence, base64Keys } = asked;
    const facts = [asked.bucket, fence, ...(base64Keys ? ["base64"] : [])];
    const operationId = operationIdOf(asked["Idempotency-Key"], facts, body);
    const written = entries.filter(({ action }) => action !== "check");
    if (
      operationId !== undefined &&
      written.length > 0 &&
      !written.some(({ ifVersion }) => ifVersion)
    )
      throw notIdempotent(
        "a repeat is recognised only if a put or a delete has an ifVersion above 0. Instead, let the transaction create a key for its job, with ifVersion 0",
      );
    return buckets.use(asked, caller, async (bucket, mode) => {
      if (mode !== "linearizable") throw needsMode("linearizable", "a transaction", bucket);
      const atomic = atomicOf(bucket, entries);
      const { version } = await atomic
        .commit({ fence, operationId, ...caller.limits() })
        .catch((error) => {
          if (!(error instanceof CoterieError) || error.code !== "VERSION_MISMATCH") throw error;
          const isRepeatable = operationId !== undefined || written.length === 0;
          const mismatches = mismatchesOf(entries, error, asked);
          throw unlessRepeated(problemOf(error, isRepeatable).with({ mismatches }), isRepeatable);
        });
      return json({ version });
    });
  },
});

export function entriesIn(texts: readonly string[], naming: Naming, allowed?: Fields): Entry[] {
  return texts.map((text, i) => {
    try {
      const { key, group, ...rest } = entryOf(new Map(fieldsOf(text)), allowed);
      return { ...rest, key: keyOf(key, naming), group: group && keyOf(group, naming) };
    } catch (error) {
      throw error instanceof MalformedEntry ? invalid(`body[${i}]: ${error.message}`) : error;
    }
  });
}

/** The SDK names the keys that have changed as text. The answer names them as the request did, also in base64. */
function mismatchesOf(
  entries: readonly Entry[],
  { mismatches }: CoterieError,
  { base64Keys }: Naming,
) {
  const textOf = (name?: Key) => (typeof name === "object" ? bufferOf(name).toString() : name);
  const asGiven = (name: Key) => {
    if (typeof name === "string") return name;
    const base64 = bufferOf(name).toString("base64");
    return base64Keys ? base64 : { base64 };
  };
  return mismatches?.map((changed) => {
    const { key, group } =
      entries
        .filter(({ ifVersion = changed.version }) => ifVersion !== changed.version)
        .find(({ key, group }) => textOf(key) === changed.key && textOf(group) === changed.group) ??
      changed;
    return { key: asGiven(key), group: group && asGiven(group), version: changed.version };
  });
}
