// Pages and counts of the keys of a bucket or a group, and the groups of a bucket.
import type { CountOptions, RangeOptions, RangePage, RawEntry } from "@coterie/client";
import * as z from "zod";
import { type Endpoint, endpoint, json } from "../endpoint.ts";
import { LIMITS } from "../limits.ts";
import { nameSchema, nameToJson } from "../names.ts";
import {
  AFTER_GROUP,
  type Asked,
  BASE64_KEYS,
  BOOKMARK,
  BUCKET,
  flag,
  GROUP_RANGE,
  quorumOf,
  RANGE,
  READ,
  SELECTION,
  selectionOf,
} from "../parameters.ts";
import { invalid } from "../problem.ts";
import { type Shown, stateSchema, stateToJson } from "../values.ts";

export const pageSchema = z
  .object({
    entries: z.array(stateSchema),
    next: z.string().nullable().describe("The `cursor` of the next page. null: this is the last."),
  })
  .meta({ id: "Page" });

export const PAGE = {
  cursor: z.string().min(1, "is empty").optional().describe("`next` of the page before."),
  values: flag("With `false`, the entries have no values.").optional(),
};

export const countSchema = z.object({ keys: z.int() }).meta({ id: "Count" });

export const listKeys = endpoint({
  id: "list",
  method: "GET",
  path: "/v1/buckets/{bucket}/keys",
  summary: "Read a page of the keys of a bucket or a group, in order",
  parameters: {
    ...SELECTION,
    ...RANGE,
    ...AFTER_GROUP,
    ...PAGE,
    ...BASE64_KEYS,
    ...READ,
    ...BOOKMARK,
  },
  answers: { 200: { description: "One page.", body: pageSchema } },
  async answer(asked, { buckets, caller, bookmark, lasts, roomForPage }) {
    const { group, r, cursor } = asked;
    if (bookmark !== undefined && group === undefined)
      throw invalid("Coterie-Bookmark needs the parameter group");
    // After a key without a group, a loop passes the empty text.
    const afterGroup = asked.afterGroup || undefined;
    const range = { ...selectionOf(asked), ...rangeOf(asked), afterGroup, cursor, bookmark };
    return buckets.use(asked, caller, async (bucket) => {
      const read = { r, keysOnly: asked.values === false, ...quorumOf(asked, bucket, "r") };
      await roomForPage();
      const limits = group === undefined ? caller.limitsOfScan(lasts()) : caller.limits();
      return { body: pageToJson(await bucket.range({ ...range, ...read, ...limits }), asked) };
    });
  },
});

export const countKeys = counting(
  "count",
  "Count the keys of a bucket, a group or a range",
  countSchema,
);

export const sizeKeys = counting(
  "size",
  "Count the keys of a bucket, a group or a range, and add up their bytes",
  countSchema
    .extend({ bytes: z.int().describe("Of the keys and their values, with all siblings.") })
    .meta({ id: "Size" }),
);

function counting(id: "count" | "size", summary: string, body: z.ZodType): Endpoint {
  return endpoint({
    id,
    method: "GET",
    path: `/v1/buckets/{bucket}/${id}`,
    summary,
    parameters: { ...SELECTION, ...READ },
    answers: { 200: { description: "Of the keys that a listing would return.", body } },
    answer: (asked, { buckets, caller, lasts }) =>
      buckets.use(asked, caller, async (bucket) => {
        const options: CountOptions = {
          ...selectionOf(asked),
          r: asked.r,
          ...quorumOf(asked, bucket, "r"),
          ...caller.limitsOfScan(lasts()),
        };
        return json(
          id === "size" ? await bucket.size(options) : { keys: await bucket.count(options) },
        );
      }),
  });
}

export const listGroups = endpoint({
  id: "listGroups",
  method: "GET",
  path: "/v1/buckets/{bucket}/groups",
  summary: "Read a page of the groups that have keys, in the order of their names",
  parameters: { ...BUCKET, ...GROUP_RANGE, ...BASE64_KEYS, ...READ },
  answers: {
    200: {
      description: "One page.",
      body: z
        .object({
          groups: z.array(nameSchema),
          more: z.boolean().describe("If true, pass the last group as `after` for the next page."),
        })
        .meta({ id: "Groups" }),
    },
  },
  answer: (asked, { buckets, caller, lasts, roomForPage }) =>
    buckets.use(asked, caller, async (bucket) => {
      const { prefix, after, reverse, limit = 100, r } = asked;
      const range = {
        ...(prefix !== undefined && { prefix }),
        after: after || undefined,
        reverse,
        limit: limit + 1,
      };
      const read = { r, ...quorumOf(asked, bucket, "r") };
      await roomForPage();
      const groups = await Array.fromAsync(
        bucket.groups({ ...range, ...read, ...caller.limitsOfScan(lasts()) }),
        ({ groupBytes }) => nameToJson(groupBytes, asked),
      );
      return json({ groups: groups.slice(0, limit), more: groups.length > limit });
    }),
});

export function rangeOf({
  prefix,
  from,
  to,
  after,
  reverse,
  limit,
}: Asked<typeof RANGE>): RangeOptions {
  // Every key comes after the empty text, with which a loop can begin.
  return {
    prefix,
    from,
    to,
    after: after || undefined,
    reverse,
    limit,
    bytesMax: LIMITS.pageBytes,
  };
}

export function pageToJson({ entries, next }: RangePage<RawEntry>, shown: Shown): string {
  const states = entries.map((entry) => stateToJson(entry, entry, shown));
  return `{"entries":[${states.join(",")}],"next":${JSON.stringify(next ?? null)}}`;
}
