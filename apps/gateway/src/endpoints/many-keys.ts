// Reading and writing many keys in one request, and clearing a range. Each key is read or written on its own.
import { CoterieError, type Key } from "@coterie/client";
import { bytesOfRead, mapConcurrently } from "@coterie/client/core";
import * as z from "zod";
import { endpoint, json, listIn, parseBody } from "../endpoint.ts";
import { type Entry, IN_BATCH } from "../entries.ts";
import { LIMITS } from "../limits.ts";
import { nameSchema } from "../names.ts";
import {
  BASE64_KEYS,
  BOOKMARK,
  BOUNDS,
  BUCKET,
  FENCE,
  IDEMPOTENCY_KEY,
  MONOTONIC,
  quorumOf,
  READ,
  SELECTION,
  selectionOf,
  WRITE,
} from "../parameters.ts";
import { invalid, Problem, problemOf, resultSchema, unlessRepeated } from "../problem.ts";
import { keyOf, stateSchema, stateToJson } from "../values.ts";
import { prepareWrite, refuseUnsure } from "./keys.ts";
import { entriesIn, entrySchema } from "./transactions.ts";

/** The reads of one request that run at the same time. They begin with fewer, until they know the size of values. */
const CALLS = { first: 8, max: 64 };
const TOO_MANY = `a request has at most ${LIMITS.keys} keys: split the work`;

const keysSchema = z
  .array(
    z
      .strictObject(
        { key: nameSchema, group: nameSchema.optional() },
        {
          error: ({ code }) =>
            code === "invalid_type" ? 'must be an object, such as {"key": "alice"}' : undefined,
        },
      )
      .meta({ id: "KeyInBucket" }),
  )
  .max(LIMITS.keys);

export const readMany = endpoint({
  id: "readMany",
  method: "POST",
  path: "/v1/buckets/{bucket}/read",
  summary: "Read up to 1,000 keys. They are no snapshot",
  parameters: { ...BUCKET, ...READ, ...MONOTONIC, ...BASE64_KEYS, ...BOOKMARK },
  body: keysSchema,
  answers: {
    200: {
      description: "The keys, in the order of the request.",
      body: z
        .object({
          entries: z.array(stateSchema),
          unread: keysSchema.describe(
            "The keys for which the answer had no room. Ask for them again.",
          ),
        })
        .meta({ id: "ManyStates" }),
    },
  },
  isIdempotent: true,
  async answer(asked, { store, buckets, caller, body, bookmark, roomForPage }) {
    const items = listIn(body, LIMITS.keys, '{"key": "alice"}', TOO_MANY);
    const named = parseBody(keysSchema, body, items, LIMITS.parsedBytes);
    const keys = named.map(({ key, group }) => ({
      key: keyOf(key, asked),
      group: group === undefined ? undefined : keyOf(group, asked),
    }));
    return buckets.use(asked, caller, async (bucket, mode) => {
      const options = { r: asked.r, bookmark, ...quorumOf(asked, bucket, "r") };
      await roomForPage();
      const queue = store.callQueue(bucket.name, caller.limits());
      const states: string[] = [];
      let [bytes, largest] = [0, LIMITS.pageBytes / CALLS.first];
      const reads = mapConcurrently(
        keys,
        () => Math.min(CALLS.max, Math.max(CALLS.first, LIMITS.pageBytes / largest)),
        async ({ key, group }) => {
          const inGroup = group === undefined ? bucket : bucket.group(group);
          const get = () => inGroup.get(key, { ...options, ...caller.limits() });
          const read = await queue.run(get, { receivedBytes: bytesOfRead, endsWork: true });
          refuseUnsure(read, mode);
          const names = {
            keyBytes: Buffer.from(key),
            groupBytes: group === undefined ? undefined : Buffer.from(group),
          };
          return stateToJson(read, names, asked);
        },
        () => queue.end(),
      );
      for await (const state of reads) {
        largest = states.push(state) === 1 ? state.length : Math.max(largest, state.length);
        bytes += state.length;
        if (bytes >= LIMITS.pageBytes) break;
      }
      return {
        body: `{"entries":[${states}],"unread":${JSON.stringify(named.slice(states.length))}}`,
      };
    });
  },
});

export const writeMany = endpoint({
  id: "writeMany",
  method: "POST",
  path: "/v1/buckets/{bucket}/write",
  summary: "Put and delete up to 1,000 keys. If some fail, the others are still written",
  parameters: { ...BUCKET, ...WRITE, ...FENCE, ...BASE64_KEYS, ...BOOKMARK, ...IDEMPOTENCY_KEY },
  body: z
    .array(
      entrySchema
        .omit({ check: true })
        .extend({ context: z.string().optional().describe("As the header `Coterie-Context`.") })
        .meta({ id: "WriteEntry" }),
    )
    .max(LIMITS.keys),
  answers: {
    200: {
      description: "All entries are written. Otherwise, the error has the `results`.",
      body: z.object({ results: z.array(resultSchema) }).meta({ id: "ManyWritten" }),
    },
  },
  async answer(asked, call) {
    const { store, buckets, caller, body } = call;
    const entries = entriesIn(
      listIn(body, LIMITS.keys, '{"put": "alice", "value": 90}', TOO_MANY),
      asked,
      IN_BATCH,
    );
    refuseTwice(entries);
    const isRepeatable = asked["Idempotency-Key"] !== undefined;
    return buckets.use(asked, caller, async (bucket, mode) => {
      const queue = store.callQueue(bucket.name, caller.limits());
      // All entries are checked before the first is written.
      const writes = entries.map(
        ({ key, group, value, ttlMs: ttl, ifVersion, context, ...entry }, i) => {
          const conditions = {
            "If-Match": ifVersion === undefined ? undefined : [ifVersion],
            "If-None-Match": undefined,
            "Coterie-Context": context,
          };
          const inGroup = group === undefined ? bucket : bucket.group(group);
          try {
            const write = prepareWrite(
              { ...asked, key, group, ttl, expiresAt: entry.expiresAtMs, ...conditions },
              call,
              inGroup,
              mode,
              value,
            );
            return () => queue.run(write, { sentBytes: value?.bytes.length });
          } catch (error) {
            if (error instanceof Problem)
              error.message = `body[${i}]: ${inWordsOfEntry(error.message)}`;
            throw error;
          }
        },
      );
      const failures: Problem[] = [];
      const results: z.infer<typeof resultSchema>[] = [];
      const outcomes = mapConcurrently(
        writes,
        () => queue.concurrency,
        (write) =>
          write().catch((error: unknown) => {
            if (!(error instanceof CoterieError || error instanceof Problem)) throw error;
            return unlessRepeated(
              error instanceof Problem ? error : problemOf(error, isRepeatable),
              isRepeatable,
            );
          }),
      );
      for await (const outcome of outcomes) {
        if (outcome instanceof Problem) failures.push(outcome);
        results.push(
          outcome instanceof Problem
            ? outcome.result
            : { status: 200, version: outcome.version, context: outcome.context },
        );
      }
      const [first] = failures;
      if (first === undefined) return json({ results });
      const hasDoneNothing =
        failures.length === entries.length && results.every((each) => !each.inDoubt);
      const retryable =
        failures.every((each) => each.result.retryable) && (hasDoneNothing || isRepeatable);
      const detail = `${failures.length} of ${entries.length} entries have failed, and \`results\` says which. The first: ${first.message}`;
      throw new Problem(hasDoneNothing ? first.code : "INCOMPLETE", detail, {
        inDoubt: !hasDoneNothing,
        retryable,
        retryAfterMs: Math.max(...failures.map((each) => each.retryAfterMs)),
        results,
      });
    });
  },
});

/** An entry has fields where the write of one key has headers. */
function inWordsOfEntry(message: string): string {
  // biome-ignore lint/plugin: only names are replaced, whatever the sentence says
  return message.replaceAll("If-Match", "ifVersion").replaceAll("Coterie-Context", "context");
}

/** Two writes of one key would have no order. */
function refuseTwice(entries: readonly Entry[]): void {
  const places = new Map<string, number>();
  const hexOf = (name: Key = "") => Buffer.from(name).toString("hex");
  for (const [i, { key, group }] of entries.entries()) {
    const name = `${hexOf(group)}/${hexOf(key)}`;
    if (places.has(name))
      throw invalid(`body[${i}]: it has the key of body[${places.get(name)}]. Name each key once`);
    places.set(name, i);
  }
}

export const clearKeys = endpoint({
  id: "clear",
  method: "POST",
  path: "/v1/buckets/{bucket}/clear",
  summary: "Delete the keys of a group, of a range or with a prefix. Concurrent writes may stay",
  parameters: {
    ...SELECTION,
    confirm: z
      .string()
      .optional()
      .describe("Without `group`, `groupPrefix` and `prefix`: the name of the bucket."),
    ...WRITE,
  },
  answers: {
    200: {
      description: "All these keys are deleted.",
      body: z.object({ deleted: z.int() }).meta({ id: "Cleared" }),
    },
  },
  async answer(asked, { buckets, caller, lasts }) {
    const { group, groupPrefix, prefix, w, confirm } = asked;
    const bounds = selectionOf(asked);
    for (const name of BOUNDS) {
      // A variable of a script that is empty must not select all keys.
      if (asked[name] === "")
        throw invalid(`${name} is empty: leave it out to delete without this bound`);
    }
    if (
      (confirm !== undefined || (group ?? groupPrefix ?? prefix) === undefined) &&
      confirm !== asked.bucket
    )
      throw invalid(
        "name a group or a prefix. To delete from the whole bucket, confirm must be the name of the bucket",
      );
    return buckets.use(asked, caller, async (bucket, mode) => {
      if (mode === undefined)
        throw new Problem("BUCKET_UNKNOWN", `there is no bucket "${bucket.name}"`);
      let deleted = 0;
      const onProgress = (count: number): void => {
        deleted = count;
      };
      const options = {
        ...quorumOf(asked, bucket, "w"),
        ...caller.limitsOfScan(lasts({ untilStop: true })),
      };
      try {
        return json({ deleted: await bucket.clear({ ...options, ...bounds, w, onProgress }) });
      } catch (error) {
        if (!(error instanceof CoterieError)) throw error;
        const { message, result } = problemOf(
          error.cause instanceof CoterieError ? error.cause : error,
          true,
        );
        if (deleted === 0 && !(result.retryable || result.inDoubt)) throw error;
        // Deletes that ran beside the failed one are not counted.
        const detail = `not all keys are deleted, but at least ${deleted} are: ${message}`;
        throw new Problem("INCOMPLETE", detail, {
          inDoubt: true,
          retryable: result.retryable!,
          deleted,
        });
      }
    });
  },
});
