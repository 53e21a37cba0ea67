// Watches and the feed, as server-sent events.
import { createHash } from "node:crypto";
import * as z from "zod";
import { endpoint, json, type ServerEvent } from "../endpoint.ts";
import {
  BASE64_KEYS,
  BUCKET,
  duration,
  GROUP,
  KEY,
  MONOTONIC,
  quorumOf,
  RANGE,
  READ,
  TIMEOUT,
} from "../parameters.ts";
import { invalid } from "../problem.ts";
import { stateSchema, stateToJson } from "../values.ts";
import { pageSchema, pageToJson, rangeOf } from "./listings.ts";

const FEED_PATH = "/v1/buckets/{bucket}/feed";

const STREAM = {
  ...BASE64_KEYS,
  "Last-Event-ID": z.string().optional().describe("The id of the last event that was handled."),
  access_token: z
    .string()
    .optional()
    .describe("The token, for `EventSource`, which sets no headers."),
};

export const watch = endpoint({
  id: "watch",
  method: "GET",
  path: "/v1/buckets/{bucket}/watch",
  summary: "Follow a key, or without `key` a page of a group",
  parameters: {
    ...BUCKET,
    key: KEY.key.optional(),
    ...GROUP,
    ...RANGE,
    ...READ,
    ...MONOTONIC,
    ...STREAM,
  },
  answers: {
    200: {
      description:
        "The present state, and then each new one. States may be skipped, but not the last.",
      // Not a union, for which a generator of Java makes code that does not compile.
      body: stateSchema
        .extend(pageSchema.shape)
        .partial()
        .meta({ id: "Watched", description: "The fields of a `State`, or those of a `Page`." }),
      isStream: true,
    },
  },
  answer: (asked, { buckets, caller }) =>
    buckets.use(asked, caller, async (bucket) => {
      const { key, r, "Last-Event-ID": lastId } = asked;
      const options = { r, timeoutMs: asked.timeout, ...quorumOf(asked, bucket, "r") };
      if (key === undefined && asked.group === undefined)
        throw invalid(
          "a watch needs the parameter key or group. To follow a bucket, read its feed",
        );
      const surplus = key === undefined ? MONOTONIC : RANGE;
      const idle = Object.keys(surplus).find((name) => name in asked);
      if (idle !== undefined)
        throw invalid(`a watch of a ${key === undefined ? "page" : "key"} takes no ${idle}`);
      const events = (signal: AbortSignal): AsyncIterable<ServerEvent> =>
        key === undefined
          ? states(
              bucket.watchRange({ ...options, ...rangeOf(asked), signal }),
              (page) => pageToJson(page, asked),
              lastId,
            )
          : states(bucket.watch(key, { ...options, signal }), stateToJson, lastId);
      return { events };
    }),
});

/** The id of an event is a hash of its state. So any gateway can tell whether a returning client has missed one. */
async function* states<State>(
  all: AsyncIterable<State>,
  toJson: (state: State) => string,
  lastId: string | undefined,
): AsyncGenerator<ServerEvent> {
  for await (const state of all) {
    const data = toJson(state);
    const id = createHash("sha256").update(data).digest("base64url").slice(0, 22);
    yield id === lastId ? { id } : { id, data };
    lastId = id;
  }
}

export const readFeed = endpoint({
  id: "feed",
  method: "GET",
  path: FEED_PATH,
  summary: "Follow all keys of a bucket that change",
  parameters: {
    ...BUCKET,
    cursor: z
      .string()
      .min(1, "is empty")
      .optional()
      .describe("Where to go on. Default: from now on."),
    limit: RANGE.limit,
    ...STREAM,
  },
  answers: {
    200: {
      description: "Pages of changed keys. The id of each event is its cursor.",
      body: z.object({ entries: z.array(stateSchema), cursor: z.string(), caughtUp: z.boolean() }),
      isStream: true,
    },
  },
  answer: (asked, { buckets, caller }) =>
    buckets.use(asked, caller, async (bucket) => {
      // `EventSource` returns with its first URL, so the header is newer than the parameter.
      const first =
        asked["Last-Event-ID"] || asked.cursor || (await bucket.feedCursor(caller.limits()));
      async function* events(signal: AbortSignal): AsyncGenerator<ServerEvent> {
        let wasCaughtUp: boolean | undefined;
        const pages = bucket.feed({ cursor: first, limit: asked.limit ?? 100, signal });
        for await (const { entries, cursor, caughtUp } of pages) {
          const changed = entries.map((entry) => stateToJson(entry.read, entry, asked)).join(",");
          const data = `{"entries":[${changed}],"cursor":"${cursor}","caughtUp":${caughtUp}}`;
          yield entries.length > 0 || caughtUp !== wasCaughtUp
            ? { id: cursor, data }
            : { id: cursor };
          wasCaughtUp = caughtUp;
        }
      }
      return { events };
    }),
});

export const feedCursor = endpoint({
  id: "feedCursor",
  method: "GET",
  path: `${FEED_PATH}/cursor`,
  summary: "Get a cursor for the changes from now on",
  parameters: { ...BUCKET, ...TIMEOUT },
  answers: { 200: { description: "The cursor.", body: z.object({ cursor: z.string() }) } },
  answer: (asked, { buckets, caller }) =>
    buckets.use(asked, caller, async (bucket) =>
      json({ cursor: await bucket.feedCursor(caller.limits()) }),
    ),
});

export const enableFeed = endpoint({
  id: "enableFeed",
  method: "PUT",
  path: FEED_PATH,
  summary: "Begin to record which keys change",
  parameters: {
    ...BUCKET,
    keep: duration("How long a consumer may be away. Default: as before, or 24h.").optional(),
    ...TIMEOUT,
  },
  answers: { 204: { description: "The bucket has a feed." } },
  isIdempotent: true,
  answer: (asked, { buckets, caller }) =>
    buckets.use(asked, caller, async (bucket) => {
      await bucket.enableFeed({ keepMs: asked.keep, ...caller.limits() });
      return { status: 204 };
    }),
});

export const disableFeed = endpoint({
  id: "disableFeed",
  method: "DELETE",
  path: FEED_PATH,
  summary: "End the feed. All its cursors expire",
  parameters: { ...BUCKET, ...TIMEOUT },
  answers: { 204: { description: "The bucket has no feed." } },
  isIdempotent: true,
  answer: (asked, { buckets, caller }) =>
    buckets.use(asked, caller, async (bucket) => {
      await bucket.disableFeed(caller.limits());
      return { status: 204 };
    }),
});
