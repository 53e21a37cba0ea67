// Transactions, in the form that `coterie commit` reads.
import { CoterieError, type Key } from "@coterie/client";
import * as z from "zod";
import { endpoint, json, notIdempotent, operationIdOf } from "../endpoint.ts";
import {
  atomicOf,
  ENTRIES_MAX,
  type Entry,
  type EntryField,
  EXAMPLE_ENTRY,
  entryOf,
  fieldsOf,
  MalformedEntry,
  partsOf,
  TOO_MANY_ENTRIES,
} from "../entries.ts";
import { needsMode } from "../open-buckets.ts";
import { BUCKET, FENCE, IDEMPOTENCY_KEY, TIMEOUT } from "../parameters.ts";
import { invalid, Problem } from "../problem.ts";
import { bufferOf, encodingSchema, nameSchema, parseJson } from "../values.ts";

/** Describes what `entryOf` reads. */
const entrySchema = z
  .strictObject({
    put: nameSchema,
    delete: nameSchema,
    check: nameSchema,
    group: nameSchema,
    ifVersion: z.int().min(0).describe("The version that the key must have. 0: absent."),
    value: z.unknown().describe('A string is text, {"base64": "…"} bytes, all else JSON.'),
    encoding: encodingSchema.describe("Says otherwise how to store `value`."),
    ttl: z.string().describe("How long the value lives."),
  } satisfies Record<EntryField, z.ZodType>)
  .partial()
  .meta({ id: "TransactionEntry" });

export const commit = endpoint({
  id: "commit",
  method: "POST",
  path: "/v1/buckets/{bucket}/commit",
  summary:
    "Check, put and delete up to 100 keys of a linearizable bucket, all together or not at all",
  parameters: { ...BUCKET, ...FENCE, ...TIMEOUT, ...IDEMPOTENCY_KEY },
  body: z.array(entrySchema).min(1).max(ENTRIES_MAX),
  answers: {
    200: {
      description: "The transaction has committed.",
      body: z.object({ version: z.int().describe("Of all written keys. 0 if there are none.") }),
    },
  },
  async answer(asked, { buckets, body }) {
    const entries = entriesIn(body);
    const { fence, timeout: timeoutMs } = asked;
    const operationId = operationIdOf(asked["Idempotency-Key"], [asked.bucket, fence], body);
    const written = entries.filter(({ action }) => action !== "check");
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
      const atomic = atomicOf(bucket, entries);
      const { version } = await atomic.commit({ fence, timeoutMs, operationId }).catch((error) => {
        throw withNamesOf(entries, error);
      });
      return json({ version });
    });
  },
});

function entriesIn(body: Buffer): Entry[] {
  const list = parseJson(body);
  if (!Array.isArray(list) || list.length === 0)
    throw invalid(`body: must be a list, such as [${EXAMPLE_ENTRY}]`);
  if (list.length > ENTRIES_MAX) throw invalid(TOO_MANY_ENTRIES);
  return partsOf(body.toString()).map((text, i) => {
    try {
      return entryOf(new Map(fieldsOf(text)));
    } catch (error) {
      throw error instanceof MalformedEntry ? invalid(`body[${i}]: ${error.message}`) : error;
    }
  });
}

/** The SDK names the keys that have changed as text. The answer names them as the request did, also in base64. */
function withNamesOf(entries: readonly Entry[], error: unknown): unknown {
  if (!(error instanceof CoterieError) || error.mismatches === undefined) return error;
  const textOf = (name?: Key) => (typeof name === "object" ? bufferOf(name).toString() : name);
  const asGiven = (name?: Key) =>
    typeof name === "object" ? { base64: bufferOf(name).toString("base64") } : name;
  const mismatches = error.mismatches.map((changed) => {
    const { key, group } =
      entries
        .filter(({ ifVersion = changed.version }) => ifVersion !== changed.version)
        .find(({ key, group }) => textOf(key) === changed.key && textOf(group) === changed.group) ??
      changed;
    return { ...changed, key: asGiven(key), group: asGiven(group) };
  });
  return new Problem("VERSION_MISMATCH", error.message, { mismatches });
}
