// Querying, adding and dropping the indexes of a bucket.
import * as z from "zod";
import { endpoint, json } from "../endpoint.ts";
import { type IndexValue, indexValueOf, partsOf } from "../entries.ts";
import { LIMITS } from "../limits.ts";
import {
  BASE64_KEYS,
  BUCKET,
  flag,
  MONOTONIC,
  quorumOf,
  RANGE,
  READ,
  TIMEOUT,
} from "../parameters.ts";
import { changedSchema, shown } from "./buckets.ts";
import { countSchema, PAGE, pageSchema, pageToJson } from "./listings.ts";

const PATH = "/v1/buckets/{bucket}/indexes/{index}";
const INDEX = { ...BUCKET, index: z.string().describe("The name of the index.") };

/** JSON tells the text "5" from the number 5, which an index does too. */
function inJson<T>(read: (text: string) => T | undefined, expected: string, description: string) {
  return z
    .string()
    .transform(read)
    .refine((value) => value !== undefined, `must be ${expected}`)
    .optional()
    .describe(description);
}

function bound(description: string): z.ZodType<IndexValue | undefined> {
  return inJson(
    indexValueOf,
    'JSON: a number, true, false, or a string with its quotes, as in "ada"',
    description,
  );
}

function valuesOf(text: string): IndexValue[] | undefined {
  try {
    if (!Array.isArray(JSON.parse(text))) return undefined;
  } catch {
    return undefined;
  }
  const values = partsOf(text).map(indexValueOf);
  return values.every((value) => value !== undefined) ? values : undefined;
}

const QUERY = {
  ...INDEX,
  equals: inJson(
    valuesOf,
    'a JSON list of strings, numbers or booleans, such as ["ada",5]',
    "The values of the first fields, as a JSON list.",
  ),
  from: bound("The lowest value of the next field, as JSON."),
  to: bound("Only values of the next field below this one, as JSON."),
  prefix: z.string().optional().describe("The next field begins with this text."),
};

export const queryIndex = endpoint({
  id: "queryIndex",
  method: "GET",
  path: PATH,
  summary: "Read a page of the keys whose values have certain fields",
  parameters: {
    ...QUERY,
    reverse: flag("The highest values come first.").optional(),
    limit: RANGE.limit,
    ...PAGE,
    ...BASE64_KEYS,
    ...READ,
    ...MONOTONIC,
  },
  answers: { 200: { description: "One page, in the order of the fields.", body: pageSchema } },
  answer: (asked, { buckets, caller, roomForPage }) =>
    buckets.use(asked, caller, async (bucket) => {
      const { equals, from, to, prefix, reverse, limit, cursor, r } = asked;
      const query = { equals, from, to, prefix, reverse, limit, cursor, r };
      const read = { bytesMax: LIMITS.pageBytes, ...quorumOf(asked, bucket, "r") };
      await roomForPage();
      const page = await bucket.index(asked.index).range({ ...query, ...read, ...caller.limits() });
      return { body: pageToJson(page, asked) };
    }),
});

export const countMatches = endpoint({
  id: "countMatches",
  method: "GET",
  path: `${PATH}/count`,
  summary: "Count the keys whose values have certain fields",
  parameters: { ...QUERY, ...READ },
  answers: { 200: { description: "Of the keys that the query would return.", body: countSchema } },
  answer: (asked, { buckets, caller, lasts }) =>
    buckets.use(asked, caller, async (bucket) => {
      const { index, equals, from, to, prefix, r } = asked;
      const read = { r, ...quorumOf(asked, bucket, "r"), ...caller.limitsOfScan(lasts()) };
      return json({ keys: await bucket.index(index).count({ equals, from, to, prefix, ...read }) });
    }),
});

export const addIndex = endpoint({
  id: "addIndex",
  method: "PUT",
  path: PATH,
  summary: "Add an index, which the nodes then build",
  parameters: {
    ...INDEX,
    fields: z.string().describe("One to four fields with commas between them, as in `email,at`."),
    ...TIMEOUT,
  },
  answers: { 200: { description: "The bucket with the index.", body: changedSchema } },
  isIdempotent: true,
  async answer({ bucket: name, index, fields }, { store, caller }) {
    const addIndexes = { [index]: fields.split(",").map((field) => field.trim()) };
    const { bucket, unheard } = await store.alterBucket(name, { addIndexes, ...caller.limits() });
    return json({ bucket: shown(bucket), unheard });
  },
});

export const dropIndex = endpoint({
  id: "dropIndex",
  method: "DELETE",
  path: PATH,
  summary: "Drop an index. The keys stay",
  parameters: { ...INDEX, ...TIMEOUT },
  answers: { 200: { description: "The bucket without the index.", body: changedSchema } },
  isIdempotent: true,
  async answer({ bucket: name, index }, { store, caller }) {
    const change = { dropIndexes: [index], ...caller.limits() };
    const { bucket, unheard } = await store.alterBucket(name, change);
    return json({ bucket: shown(bucket), unheard });
  },
});
