// Listing, creating, changing and dropping buckets.
import {
  type BucketDefinition,
  type BucketInfo,
  type BucketModeName,
  register,
  type Store,
} from "@coterie/client";
import { durationToText } from "@coterie/core/internal";
import * as z from "zod";
import { endpoint, json } from "../endpoint.ts";
import { BUCKET, duration, flag, TIMEOUT, whole } from "../parameters.ts";
import { invalid, Problem } from "../problem.ts";

const PATH = "/v1/buckets/{bucket}";
const modeSchema = z.enum(["siblings", "lww", "types", "linearizable"]);

const bucketSchema = z
  .object({
    name: z.string(),
    mode: modeSchema,
    n: z.int(),
    r: z.int(),
    w: z.int(),
    ttl: z.string().optional(),
    home: z.string().optional(),
  })
  .meta({ id: "Bucket" });

const QUORUMS = {
  r: whole(1, 255, "The number of replicas that a read waits for.").optional(),
  w: whole(1, 255, "The number of replicas that a write waits for.").optional(),
};
const TTL = duration("How long values live that are written without an expiry.");

const changedSchema = z.object({
  bucket: bucketSchema,
  unheard: z.array(z.string()).describe("The nodes that have not confirmed the change yet."),
});

export const listBuckets = endpoint({
  id: "listBuckets",
  method: "GET",
  path: "/v1/buckets",
  summary: "List the buckets",
  parameters: {},
  answers: {
    200: { description: "All buckets.", body: z.object({ buckets: z.array(bucketSchema) }) },
  },
  answer: async (_, { store }) => json({ buckets: (await store.buckets()).map(shown) }),
});

export const getBucket = endpoint({
  id: "getBucket",
  method: "GET",
  path: PATH,
  summary: "Show the settings of a bucket",
  parameters: BUCKET,
  answers: { 200: { description: "The bucket.", body: bucketSchema } },
  async answer({ bucket }, { store }) {
    const found = await find(store, bucket);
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
    n: whole(1, 255, "The number of replicas of each key.").optional(),
    ...QUORUMS,
    ttl: TTL.optional(),
    home: z.string().optional().describe("The region of a linearizable bucket, or `all`."),
  },
  answers: {
    200: { description: "The bucket was there.", body: bucketSchema },
    201: { description: "The bucket is new.", body: bucketSchema },
  },
  isIdempotent: true,
  async answer({ bucket: name, mode, ttl, ...rest }, { store }) {
    const definition = { ...rest, ...(ttl && { ttlMs: ttl }) } as BucketDefinition;
    const before = await find(store, name);
    const bucket = before ?? (await create(store, name, mode, definition));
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
  parameters: {
    ...BUCKET,
    ...QUORUMS,
    ttl: z.union([z.literal("none"), TTL], "must be a duration, such as 30d, or none").optional(),
    ...TIMEOUT,
  },
  answers: { 200: { description: "The bucket after the change.", body: changedSchema } },
  isIdempotent: true,
  async answer({ bucket: name, ttl, timeout: timeoutMs, r, w }, { store }) {
    const settings = {
      ...(r && { r }),
      ...(w && { w }),
      ...(ttl && { ttlMs: ttl === "none" ? null : ttl }),
    };
    const { bucket, unheard } = await store.alterBucket(name, { ...settings, timeoutMs });
    return json({ bucket: shown(bucket), unheard });
  },
});

export const dropBucket = endpoint({
  id: "dropBucket",
  method: "DELETE",
  path: PATH,
  summary: "Drop a bucket with all its keys, which cannot be undone",
  parameters: {
    ...BUCKET,
    // A client turns the path of the key "../../b" into that of a bucket.
    confirm: z.string().describe("Give the name of the bucket again, to confirm the drop."),
    keepSettings: flag("An empty bucket with the same settings takes its place.").optional(),
    ...TIMEOUT,
  },
  answers: { 200: { description: "The bucket as it was.", body: changedSchema } },
  async answer({ bucket: name, confirm, keepSettings = false, timeout: timeoutMs }, { store }) {
    if (confirm !== name)
      throw invalid("confirm must be the name of the bucket: nothing was dropped");
    const { bucket, unheard } = await store.dropBucket(name, { keepSettings, timeoutMs });
    return json({ bucket: shown(bucket), unheard });
  },
});

/** The SDK creates a bucket at its first use. Whether that read itself succeeds does not matter. */
async function create(
  store: Store,
  name: string,
  mode: BucketModeName,
  definition: BucketDefinition,
): Promise<BucketInfo> {
  const open = {
    siblings: () => store.bucket(name, { definition }),
    lww: () => store.bucket(name, { merge: "lww", definition }),
    types: () => store.bucket(name, { type: register(), definition }),
    linearizable: () => store.bucket(name, { mode: "linearizable", definition }),
  };
  let failure: unknown = new Problem("UNAVAILABLE", "not all nodes know the bucket yet: try again");
  await open[mode]()
    .get("any")
    .catch((error: unknown) => {
      failure = error;
    });
  const made = await find(store, name);
  if (made === undefined) throw failure;
  return made;
}

async function find(store: Store, name: string): Promise<BucketInfo | undefined> {
  return (await store.buckets()).find((bucket) => bucket.name === name);
}

function shown({ name, mode, n, r, w, ttlMs, home }: BucketInfo): z.infer<typeof bucketSchema> {
  return {
    name,
    mode,
    n,
    r,
    w,
    ttl: ttlMs === undefined ? undefined : durationToText(ttlMs),
    home,
  };
}
