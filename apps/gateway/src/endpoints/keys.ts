// Reading and writing one key.
import { randomBytes } from "node:crypto";
import {
  type BucketModeName,
  CoterieError,
  contextFromText,
  type RawBucket,
  type RawRead,
  type RawValue,
  type ReadOptions,
  type Seen,
  type WriteOptions,
  type Written,
} from "@coterie/client";
import { timeToText } from "@coterie/core";
import * as z from "zod";
import {
  type Answer,
  type Described,
  type EndpointCall,
  endpoint,
  json,
  notIdempotent,
  operationIdOf,
} from "../endpoint.ts";
import { needsMode } from "../open-buckets.ts";
import {
  type Asked,
  BOOKMARK,
  EXPIRY,
  expiryOf,
  FENCE,
  IDEMPOTENCY_KEY,
  KEY,
  MONOTONIC,
  quorumOf,
  READ,
  WRITE,
} from "../parameters.ts";
import {
  invalid,
  mismatch,
  PROBLEM_TYPE,
  Problem,
  problemOf,
  problemSchema,
  unlessRepeated,
} from "../problem.ts";
import {
  bufferOf,
  CONTENT_TYPES,
  contextOf,
  encodingSchema,
  stateSchema,
  stateToJson,
  UNSEEN,
  valueOfBody,
} from "../values.ts";

export const KEY_PATH = "/v1/buckets/{bucket}/keys/{key}";
const NOTHING_SEEN: Seen = { context: new Uint8Array(0) };

/**
 * A shell often removes the quotation marks. A proxy that compresses makes an ETag weak, or adds its coding to it. The
 * version in it still names exactly one value.
 */
const TAG = String.raw`(W/)?"?\d{1,16}(-(gzip|br|zstd|deflate))?"?`;

/** `*`, or a list of versions. */
function entityTags(description: string): z.ZodType<"*" | number[] | undefined> {
  const error = 'must be *, or the ETag or the Coterie-Version of an answer, such as "12"';
  return z
    .string()
    .regex(new RegExp(String.raw`^(\*|${TAG}(\s*,\s*${TAG})*)$`), error)
    .transform((text) => (text === "*" ? text : text.match(/\d+/g)!.map(Number)))
    .optional()
    .describe(description);
}

const CONDITIONS = {
  "If-Match": entityTags("Only if the linearizable key has this ETag, or with `*` any value."),
  "If-None-Match": entityTags("A write: `*`, only if the key is absent. A read: unless unchanged."),
};

const DELETE = {
  ...KEY,
  ...WRITE,
  ...FENCE,
  ...CONDITIONS,
  "Coterie-Context": z
    .string()
    // curl drops a header whose shell variable is empty, but not one with quotation marks.
    .overwrite((text) => text.replace(/^"(.*)"$/, "$1"))
    .min(1, `is empty: pass the header of a read, or "${UNSEEN}"`)
    .optional()
    .describe("What the write replaces: the context of a read, or `unseen`. Default: all values."),
  ...BOOKMARK,
  ...IDEMPOTENCY_KEY,
};
const PUT = { ...DELETE, ...EXPIRY };

const writtenSchema = z
  .object({
    detail: z.string().describe("What the write has done, in words."),
    replaced: z.int32().optional().describe("Without a context: how many values the key had."),
    encoding: encodingSchema.optional().describe("How the value was stored."),
    version: z.int().optional(),
    context: z.string().optional(),
    acknowledged: z.array(z.string()).describe("The nodes that have confirmed the write."),
  })
  .meta({ id: "Written" });
type Outcome = Omit<z.infer<typeof writtenSchema>, "acknowledged"> & {
  acknowledged: readonly string[];
};

const WRITTEN: Described = {
  description: "The write is on the disks of enough replicas.",
  headers: ["ETag", "Coterie-Version", "Coterie-Context"],
  body: writtenSchema,
};

const UNSURE =
  "the nodes that have answered have no value of the key, but they are too few to be sure";

/**
 * In an `lww` bucket, a client that takes the key for absent erases its value with the next put. So if fallbacks have
 * stood in for the primaries that may have it, the read has failed.
 */
export function refuseUnsure(
  { siblings, receipt }: RawRead,
  mode: BucketModeName | undefined,
): void {
  if (mode !== "lww" || siblings.length > 0 || receipt.intersects) return;
  if (receipt.primaries < receipt.acknowledged.length)
    throw new Problem("UNAVAILABLE", `${UNSURE}: try again when more of its primaries answer`, {
      unsure: true,
    });
}

export const getKey = endpoint({
  id: "get",
  method: "GET",
  path: KEY_PATH,
  summary: "Read a key",
  parameters: { ...KEY, ...READ, ...MONOTONIC, ...CONDITIONS, ...BOOKMARK },
  answers: {
    200: {
      description: "The value, as it was written.",
      body: "value",
      headers: ["ETag", "Coterie-Version", "Coterie-Context", "Coterie-Expires-At"],
    },
    304: { description: "The key still has the version of `If-None-Match`." },
    409: {
      description: "The key has concurrent values. Merge them, and write with the context.",
      body: problemSchema
        .extend(stateSchema.pick({ kind: true, context: true, siblings: true }).shape)
        .meta({ id: "SiblingsProblem" }),
      type: PROBLEM_TYPE,
      headers: ["Coterie-Context"],
    },
  },
  answer: (asked, { buckets, caller, bookmark }) =>
    buckets.use(asked, caller, async (bucket, mode) => {
      refuseConditions(asked, bucket);
      const options = { r: asked.r, bookmark, ...caller.limits(), ...quorumOf(asked, bucket, "r") };
      const read = await bucket.get(asked.key, options);
      const { siblings, version = 0 } = read;
      const headers = headersOf({ version: read.version, context: contextOf(read) });
      if (siblings.length === 0) {
        refuseUnsure(read, mode);
        const why = mode ? "the key has no value" : `there is no bucket "${bucket.name}" yet`;
        if (read.receipt.intersects) throw new Problem("NOT_FOUND", why, { headers });
        throw new Problem("NOT_FOUND", UNSURE, { headers, unsure: true });
      }
      if (matches(asked["If-Match"], version) === false) throw mismatch(version);
      if (matches(asked["If-None-Match"], version)) return { status: 304, headers };
      if (siblings.length > 1) return siblingsOf(read, headers);
      const { bytes, encoding, expiresAtMs } = siblings[0]!;
      headers["content-type"] = CONTENT_TYPES[encoding];
      if (expiresAtMs !== undefined) headers["coterie-expires-at"] = timeToText(expiresAtMs);
      return { headers, body: bufferOf(bytes) };
    }),
});

/** An error, because clients take any status below 400 for success, and its body for the value. */
function siblingsOf(read: RawRead, ofKey: Record<string, string>): Answer {
  const detail = `the key has ${read.siblings.length} concurrent values: merge the siblings, and write the result with this context as Coterie-Context`;
  const { status, headers, json: facts } = new Problem("SIBLINGS", detail, { headers: ofKey });
  return { status, headers, body: `${facts.slice(0, -1)},${stateToJson(read).slice(1)}` };
}

export const putKey = endpoint({
  id: "put",
  method: "PUT",
  path: KEY_PATH,
  summary: "Write a value. The first write to a new bucket creates it, with the mode siblings",
  parameters: PUT,
  body: "value",
  answers: { 200: WRITTEN, 201: { ...WRITTEN, description: "`If-None-Match: *` has held." } },
  answer: async (asked, call) => write(asked, call, valueOfBody(call.body, call.contentType)),
});

export const deleteKey = endpoint({
  id: "delete",
  method: "DELETE",
  path: KEY_PATH,
  summary: "Delete a key",
  parameters: DELETE,
  answers: { 200: WRITTEN },
  answer: (asked, call) => write(asked, call, undefined),
});

export const touchKey = endpoint({
  id: "touch",
  method: "POST",
  path: "/v1/buckets/{bucket}/touch",
  summary: "Let a value of an lww bucket expire later",
  parameters: { ...KEY, ...EXPIRY, ...WRITE, ...BOOKMARK },
  answers: {
    200: {
      description: "The key has a value, which lives at least so long.",
      body: z.object({ found: z.boolean() }),
    },
  },
  isIdempotent: true,
  answer: (asked, { buckets, caller, bookmark }) =>
    buckets.use(asked, caller, async (bucket, mode) => {
      if (mode !== "lww") throw needsMode("lww", "a touch", bucket);
      const options = {
        w: asked.w,
        bookmark,
        ...caller.limits(),
        ...quorumOf(asked, bucket, "w"),
        ...expiryOf(asked),
      };
      if (await bucket.touch(asked.key, options)) return json({ found: true });
      throw new Problem("NOT_FOUND", "the key has no value, so nothing was touched");
    }),
});

async function write(
  asked: Asked<typeof PUT>,
  call: EndpointCall,
  value: RawValue | undefined,
): Promise<Answer> {
  const isRepeatable = asked["Idempotency-Key"] !== undefined;
  const outcome = await call.buckets
    .use(asked, call.caller, (bucket, mode) => prepareWrite(asked, call, bucket, mode, value)())
    .catch((error: unknown) => {
      const problem = error instanceof CoterieError ? problemOf(error, isRepeatable) : error;
      throw problem instanceof Problem ? unlessRepeated(problem, isRepeatable) : problem;
    });
  const { version, context } = outcome;
  return {
    status: exactVersionOf(asked) === 0 && value !== undefined ? 201 : 200,
    // An absent key has no ETag.
    headers: value === undefined && version !== undefined ? {} : headersOf({ version, context }),
    body: JSON.stringify(outcome),
  };
}

/** One put or delete of a request. */
interface Write {
  readonly asked: Asked<typeof PUT>;
  readonly bucket: RawBucket;
  /** Undefined for a delete. */
  readonly value: RawValue | undefined;
  readonly options: WriteOptions;
  /** The read on which the write will be based. */
  read(options?: ReadOptions): Promise<RawRead>;
  send(seen: Seen, ifVersion?: number): Promise<Written>;
}

/** Checks a put, or without `value` a delete. Returns the function that carries it out. */
export function prepareWrite(
  asked: Asked<typeof PUT>,
  { caller, bookmark }: EndpointCall,
  bucket: RawBucket,
  mode: BucketModeName | undefined,
  value: RawValue | undefined,
): () => Promise<Outcome> {
  refuseConditions(asked, bucket);
  if (mode === "types" && value !== undefined)
    throw invalid(`bucket "${bucket.name}" has data types: change its keys with PATCH`);
  if (mode === undefined && value === undefined)
    throw new Problem(
      "BUCKET_UNKNOWN",
      `there is no bucket "${bucket.name}" to delete from: check its name, or put a key first`,
    );
  const { key, group, fence, ttl, expiresAt, w } = asked;
  const conditions = [asked["Coterie-Context"], asked["If-Match"], fence];
  const facts = [asked.bucket, group, key, value?.encoding, ttl, expiresAt, ...conditions];
  const operationId = operationIdOf(
    asked["Idempotency-Key"],
    facts,
    value?.bytes ?? NOTHING_SEEN.context,
  );
  const options = { ...quorumOf(asked, bucket, "w"), w, bookmark, operationId };
  const expiry = expiryOf(asked);
  const read: Write["read"] = async (quorum) => {
    const found = await bucket.get(key, { ...quorum, ...caller.limits() });
    await caller.confirm();
    return found;
  };
  const send: Write["send"] = (seen, ifVersion) => {
    // After a doubt, the client's next write may come through another gateway. With an id of ours, the SDK names the
    // version that it reads, so any later write ends this one.
    const own = mode === "linearizable" &&
      !ifVersion && { operationId: randomBytes(16).toString("hex"), firstAttempt: true };
    const all = { ...options, ...own, ...caller.limits(), ifVersion, fence };
    if (value === undefined) return bucket.delete(key, seen, all);
    return bucket.put(key, value, seen, { ...all, ...expiry });
  };
  const one = { asked, bucket, value, options, read, send };
  return mode === "linearizable"
    ? prepareVersion(one)
    : prepareWithContext(one, mode ?? "siblings");
}

/** Without a context, a write replaces all that the key has, as HTTP says. With siblings, that takes a read. */
function prepareWithContext(one: Write, mode: BucketModeName): () => Promise<Outcome> {
  const { asked, bucket, value, options, send } = one;
  const text = asked["Coterie-Context"];
  if (options.operationId !== undefined && mode === "lww")
    throw notIdempotent("in an lww bucket, a repeat can replace a later write. Leave it out");
  if (text === UNSEEN && value === undefined)
    throw invalid(
      `a delete with the context "${UNSEEN}" deletes nothing: leave Coterie-Context out`,
    );
  if (text !== undefined) {
    const seen = text === UNSEEN ? NOTHING_SEEN : seenOf(text);
    const covered = text === UNSEEN ? "nothing" : "what the context has seen";
    const what = mode === "lww" ? "any older value, as always in an lww bucket" : covered;
    return async () => outcomeOf(one, await send(seen), what);
  }
  if (mode !== "siblings")
    return async () => outcomeOf(one, await send(NOTHING_SEEN), "any value that the key had");
  if (options.operationId !== undefined)
    throw notIdempotent(
      `without a context, a repeat would replace later writes. Send Coterie-Context from a read, or "${UNSEEN}" for a new key`,
    );
  // A write that needs few replicas must not fail for its read.
  const { w, operationId: _, ...quorum } = options;
  const isFewer = w !== undefined && !asked.strict && w < (bucket.readNumbers?.r ?? 2);
  const r = isFewer ? w : undefined;
  quorumOf({ r, level: asked.level, regions: asked.regions }, bucket, "r");
  return async () => {
    const read = await one.read({ ...quorum, r }).catch(adviseWriter);
    const { length } = read.siblings;
    const had = ["nothing, because the key had no value", "the value that the key had"][length];
    const what = had ?? `all ${length} concurrent values that the key had`;
    return outcomeOf(one, await send(read), what, length);
  };
}

function adviseWriter(error: unknown): never {
  if (!(error instanceof CoterieError && error.code === "FORBIDDEN")) throw error;
  const advice = `Without a context, a write reads the key first: send Coterie-Context: ${UNSEEN}`;
  throw new Problem("FORBIDDEN", `${error.message}. ${advice}`);
}

/** The one version that the conditions allow. 0: the key must be absent. */
function exactVersionOf({
  "If-Match": wanted,
  "If-None-Match": unwanted,
}: Asked<typeof CONDITIONS>): number | undefined {
  if (unwanted === "*") return 0;
  return Array.isArray(wanted) && wanted.length === 1 ? wanted[0] : undefined;
}

function prepareVersion(one: Write): () => Promise<Outcome> {
  const { asked, options, read, send } = one;
  const { "If-Match": wanted, "If-None-Match": unwanted } = asked;
  if (asked["Coterie-Context"] !== undefined)
    throw invalid("a linearizable key has no context: send its ETag as If-Match");
  if (unwanted !== undefined && (unwanted !== "*" || wanted !== undefined))
    throw invalid("a write takes either If-Match, or If-None-Match: *");
  const exact = exactVersionOf(asked);
  if (options.operationId !== undefined && !exact)
    throw notIdempotent(
      `a linearizable key recognises a repeat only with the ETag of a value in If-Match. ${exact === 0 ? "Repeat If-None-Match: * without this header, and read the key after a 412" : "Read the key and send its ETag, or leave out this header"}`,
    );
  if (exact !== undefined || wanted === undefined) {
    const what =
      exact === 0 ? "nothing" : exact ? `version ${exact}` : "any value that the key had";
    return async () => outcomeOf(one, await send(NOTHING_SEEN, exact), what);
  }
  return async () => {
    for (;;) {
      const { version = 0 } = await read();
      if (!matches(wanted, version)) throw mismatch(version);
      try {
        return outcomeOf(one, await send(NOTHING_SEEN, version), `version ${version}`);
      } catch (error) {
        if (!(error instanceof CoterieError && error.code === "VERSION_MISMATCH")) throw error;
      }
    }
  };
}

function outcomeOf({ value }: Write, written: Written, what: string, replaced?: number): Outcome {
  const { version, receipt } = written;
  return {
    detail: value === undefined ? `deleted ${what}` : `written, and replaced ${what}`,
    replaced,
    encoding: value?.encoding,
    version,
    context: version === undefined ? contextOf(written) : undefined,
    acknowledged: receipt.acknowledged,
  };
}

/** Some proxies remove the ETag of what they compress, so the version also has a header of its own. */
function headersOf(seen: {
  version?: number | undefined;
  context: string | undefined;
}): Record<string, string> {
  if (seen.version === undefined) return { "coterie-context": seen.context! };
  return seen.version === 0
    ? {}
    : { etag: `"${seen.version}"`, "coterie-version": `${seen.version}` };
}

function seenOf(text: string): Seen {
  try {
    return contextFromText(text);
  } catch {
    throw invalid("Coterie-Context is damaged: pass that of a read unchanged");
  }
}

function refuseConditions(asked: Asked<typeof CONDITIONS & typeof FENCE>, bucket: RawBucket): void {
  if (bucket.isLinearizable) return;
  for (const name of ["If-Match", "If-None-Match", "fence"] as const)
    if (asked[name] !== undefined) throw needsMode("linearizable", name, bucket);
}

/** Undefined if there is no such condition. */
function matches(tags: "*" | number[] | undefined, version: number): boolean | undefined {
  return tags === "*" ? version > 0 : tags?.includes(version);
}
