// Listing, creating, changing and dropping buckets.
import {
  type AlterBucketOptions,
  type BucketDefinition,
  type BucketInfo,
  type BucketModeName,
  register,
} from "@coterie/client";
import { durationToText } from "@coterie/core";
import * as z from "zod";
import type { Limits } from "../caller.ts";
import { type EndpointCall, endpoint, json } from "../endpoint.ts";
import { BUCKET, duration, flag, TIMEOUT, whole } from "../parameters.ts";
import { invalid, Problem } from "../problem.ts";

const PATH = "/v1/buckets/{bucket}";
const modeSchema = z.enum(["siblings", "lww", "types", "linearizable"]);

const bucketSchema = z
  .object({
    name: z.string(),
    mode: modeSchema,
    n: z.int32(),
    r: z.int32(),
    w: z.int32(),
    ttl: z.string().optional(),
    home: z.string().optional(),
    indexes: z
      .record(z.string(), z.array(z.string()).readonly())
      .optional()
      .describe("The fields of each index."),
  })
  .meta({ id: "Bucket" });

const QUORUMS = {
  r: whole(1, 255, "The number of replicas that a read waits for.").optional(),
  w: whole(1, 255, "The number of replicas that a write waits for.").optional(),
};
const TTL = duration("How long values live that are written without an expiry.");

/** The name that a setting of the SDK has over HTTP, where a duration is text. */
type Named<Name> = Name extends `${infer Short}Ms` ? Short : Name;

/** The parameters with which a bucket is created: one for each setting. */
const SETTINGS = {
  n: whole(1, 255, "The number of replicas of each key.").optional(),
  ...QUORUMS,
  ttl: TTL.optional(),
  home: z.string().optional().describe("The region of a linearizable bucket, or `all`."),
} satisfies Record<Named<keyof BucketDefinition>, unknown>;

/** The parameters with which a bucket is changed. Its indexes have requests of their own. */
const CHANGES = {
  ...QUORUMS,
  ttl: z
    .union([z.literal("none"), TTL], "must be a duration, such as 30d, or none")
    .meta({
      anyOf: undefined,
      type: "string",
      description: "How long values live that are written without an expiry, or `none`.",
    })
    .optional(),
} satisfies Record<Named<keyof AlterBucketOptions & keyof BucketDefinition>, unknown>;

export const changedSchema = z.object({
  bucket: bucketSchema,
  unheard: z.array(z.string()).describe("The nodes that have not confirmed the change yet."),
});

export const listBuckets = endpoint({
  id: "listBuckets",
  method: "GET",
  path: "/v1/buckets",
  summary: "List the buckets",
  parameters: TIMEOUT,
  answers: {
    200: { description: "All buckets.", body: z.object({ buckets: z.array(bucketSchema) }) },
  },
  answer: async (_, { buckets, caller }) =>
    json({ buckets: (await buckets.all(caller)).map(shown) }),
});

export const getBucket = endpoint({
  id: "getBucket",
  method: "GET",
  path: PATH,
  summary: "Show the settings of a bucket",
  parameters: { ...BUCKET, ...TIMEOUT },
  answers: { 200: { description: "The bucket.", body: bucketSchema } },
  async answer({ bucket }, call) {
    const found = (await find(call, bucket)) ?? (await call.buckets.lookUp(bucket, call.caller));
    if (found !== undefined) return json(shown(found));
    throw new Problem("BUCKET_UNKNOWN", `there is no bucket "${bucket}"`);
  },
});

export const createBucket = endpoint({
  id: "createBucket",
  method: "PUT",
  path: PATH,
  summary: "Create a bucket, unless it exists with these settings",
  parameters: {
    ...BUCKET,
    mode: modeSchema.describe("The mode decides what happens to concurrent writes."),
    ...SETTINGS,
    ...TIMEOUT,
  },
  answers: {
    200: { description: "The bucket was there.", body: bucketSchema },
    201: { description: "The bucket is new.", body: bucketSchema },
  },
  isIdempotent: true,
  async answer({ bucket: name, mode, ttl, timeout: _, ...rest }, call) {
    const definition = { ...rest, ...(ttl && { ttlMs: ttl }) } as BucketDefinition;
    const before = await find(call, name);
    const bucket = before ?? (await create(call, name, mode, definition));
    const isOther = ([field, value]: [string, unknown]): boolean =>
      bucket[field as keyof BucketInfo] !== value;
    if (!Object.entries({ mode, ...definition }).some(isOther))
      return json(shown(bucket), before === undefined ? 201 : 200);
    const advice = "choose another name, change r, w and ttl with PATCH, or drop it with DELETE";
    const detail = `the bucket exists as ${JSON.stringify(shown(bucket))}: ${advice}`;
    throw new Problem("BUCKET_EXISTS", detail);
  },
});

export const alterBucket = endpoint({
  id: "alterBucket",
  method: "PATCH",
  path: PATH,
  summary: "Change r, w or the time to live of a bucket",
  parameters: { ...BUCKET, ...CHANGES, ...TIMEOUT },
  answers: { 200: { description: "The bucket after the change.", body: changedSchema } },
  isIdempotent: true,
  async answer({ bucket: name, ttl, timeout: _, ...rest }, { store, caller }) {
    const settings = {
      ...rest,
      ...(ttl && { ttlMs: ttl === "none" ? null : ttl }),
    } as AlterBucketOptions;
    const { bucket, unheard } = await store.alterBucket(name, { ...settings, ...caller.limits() });
    return json({ bucket: shown(bucket), unheard });
  },
});

export const dropBucket = endpoint({
  id: "dropBucket",
  method: "DELETE",
  path: PATH,
  summary: "Drop a bucket with all its keys, which only a backup can bring back",
  parameters: {
    ...BUCKET,
    // A client turns the path of the key "../../b" into that of a bucket.
    confirm: z.string().describe("Give the name of the bucket again, to confirm the drop."),
    keepSettings: flag("An empty bucket with the same settings takes its place.").optional(),
    ...TIMEOUT,
  },
  answers: { 200: { description: "The bucket as it was.", body: changedSchema } },
  async answer({ bucket: name, confirm, keepSettings = false }, { store, caller }) {
    if (confirm !== name)
      throw invalid("confirm must be the name of the bucket: nothing was dropped");
    const { bucket, unheard } = await store.dropBucket(name, { keepSettings, ...caller.limits() });
    return json({ bucket: shown(bucket), unheard });
  },
});

/** The SDK creates a bucket at its first use. Whether that read itself succeeds does not matter. */
async function create(
  call: EndpointCall,
  name: string,
  mode: BucketModeName,
  definition: BucketDefinition,
): Promise<BucketInfo> {
  const { store, caller } = call;
  const open = {
    siblings: () => store.bucket(name, { definition }),
    lww: () => store.bucket(name, { mode: "lww", definition }),
    types: () => store.bucket(name, { type: register(), definition }),
    linearizable: () => store.bucket(name, { mode: "linearizable", definition }),
  };
  let failure: unknown = new Problem("UNAVAILABLE", "not all nodes know the bucket yet: try again");
  // With one answer, the read does not wait for a quorum that the cluster may lack.
  const options = { ...caller.limits(), ...(mode !== "linearizable" && { r: 1 }) };
  await open[mode]()
    .get("any", options as Limits)
    .catch((error: unknown) => {
      failure = error;
    });
  const made = await find(call, name);
  if (made === undefined) throw failure;
  return made;
}

async function find(
  { buckets, caller }: EndpointCall,
  name: string,
): Promise<BucketInfo | undefined> {
  return (await buckets.all(caller)).find((bucket) => bucket.name === name);
}

export function shown({
  name,
  mode,
  n,
  r,
  w,
  ttlMs,
  home,
  indexes,
}: BucketInfo): z.infer<typeof bucketSchema> {
  const ttl = ttlMs === undefined ? undefined : durationToText(ttlMs);
  return { name, mode, n, r, w, ttl, home, indexes } satisfies Record<
    Named<keyof BucketInfo>,
    unknown
  >;
}
