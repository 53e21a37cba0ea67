// Each row makes a call that is INVALID, checks what the message advises, and makes the call as advised.
// advice.test.ts does this for the other codes. `as never` marks what only a program without types can write.
import {
  contextFromText,
  contextToText,
  counter,
  map,
  record,
  register,
  set,
} from "@coterie/client/core";
import { afterAll, beforeAll, expect, it } from "vitest";
import { orError } from "../../../src/clients/single-writes.ts";
import {
  bank,
  begin,
  big,
  type Call,
  create,
  done,
  end,
  ID,
  json,
  last,
  nextOf,
  notes,
  open,
  opened,
  putAll,
  type Row,
  raw,
  sets,
  store,
  stored,
  TTL,
  texts,
  written,
} from "./advice-rows.ts";

beforeAll(begin);
afterAll(end);

class Point {
  x = 1;
  twice(): number {
    return 2 * this.x;
  }
}

const ROWS: readonly Row[] = [
  // Buckets
  opened("write { type: set() }, with the parentheses", { type: set }, { type: set() }),
  opened("such as { type: set() }", { mode: "types" }, { type: set() }),
  opened("pass { defaults: { strict: true } }", { mode: "strict" }, { defaults: { strict: true } }),
  opened("left out, because `merge` asks", { mode: "siblings", merge: "lww" }, { merge: "lww" }),
  opened("{ definition: { ttlMs } } of a bucket", TTL, { definition: TTL }),
  opened(
    "leave the home out",
    { mode: "linearizable", definition: { home: "eu" } },
    { mode: "linearizable" },
  ),
  [
    "set() or counter(), with the parentheses",
    () => record(counter as never),
    (k) => store.bucket(k, { type: record(counter()) }).get("k"),
  ],
  [
    "use 1 to 64 characters of A-Z a-z 0-9 . _ -",
    () => last("a b").get("k"),
    () => last("Az09._-".padEnd(64, "x")).get("k"),
  ],
  [
    "change it with alterBucket",
    (k) => store.bucket(k, { definition: { r: 3, ...TTL } }).get("k"),
    async (k) => {
      await store.alterBucket(k, { r: 3, ...TTL });
      await store.bucket(k, { definition: { r: 3, ...TTL } }).get("k");
    },
    (k) => store.bucket(k).get("k"),
  ],
  [
    "n=3, not 2: choose another name",
    () => store.bucket("notes", { definition: { n: 2 } }).get("k"),
    (k) => store.bucket(k, { definition: { n: 2 } }).get("k"),
  ],
  [
    "for ever, pass null",
    () => store.alterBucket("notes", { ttlMs: 0 }),
    () => store.alterBucket("notes", { ttlMs: null }),
  ],
  [
    "name r, w, a time to live or an index",
    () => store.alterBucket("notes", {}),
    () => store.alterBucket("notes", { w: 2 }),
  ],
  [
    'to use the name again, run "coterie bucket create',
    (k) => raw(k).put("k", json("1"), "unseen"),
    async (k) => {
      await create(k, "lww");
      await raw(k).put("k", json("1"), "unseen");
    },
    async (k) => {
      await last(k).get("k");
      await store.dropBucket(k);
    },
  ],
  [
    '--mode lww"',
    (k) => raw(k).touch("k", TTL),
    async (k) => {
      await create(k, "lww");
      await raw(k).touch("k", TTL);
    },
  ],
  [
    "--mode linearizable",
    () => raw("last").put("k", json("1"), "unseen", { ifVersion: 0 }),
    async (k) => {
      await create(k, "linearizable");
      await raw(k).put("k", json("1"), "unseen", { ifVersion: 0 });
    },
  ],
  [
    "COTERIE_REGION): leave it out",
    (k) => open(k, { region: "eu" }).ready(10_000),
    (k) => open(`${k} again`).ready(10_000),
  ],

  // Options
  written("pass { ifVersion: read.version }", { version: 0 }, { ifVersion: 0 }, bank),
  written("left out: in a linearizable bucket", { w: 2 }, {}, bank),
  written("An expiry is ttlMs", { ttl: 60 }, TTL),
  written("put with the expiresAtMs of a read", { keepExpiry: true }, { expiresAtMs: 4e12 }, bank),
  opened(
    "left out: in a linearizable bucket",
    { mode: "linearizable", w: 2 },
    { mode: "linearizable" },
  ),
  [
    "expires by the ttlMs of a change",
    (k) => sets().add(k, "a", { expiresAtMs: 4e12 } as never),
    (k) => sets().add(k, "a", TTL),
  ],
  written(
    "left out where expiresAtMs is given",
    { ...TTL, expiresAtMs: 4e12 },
    { expiresAtMs: 4e12 },
  ),
  written("give a duration as ttlMs", { expiresAtMs: 2e9 }, TTL),
  written("strict, regions, w", { eachRegion: true }, { regions: "each" }),
  written("raise w", { strict: true, w: 1 }, { strict: true, w: 2 }),
  written("or leave strict out", { strict: true, w: 1 }, { w: 1 }),
  written(
    "the `signal` of an AbortController",
    { signal: new AbortController() },
    { signal: new AbortController().signal },
  ),
  written(
    "pass { firstAttempt: true }",
    { operationId: ID },
    { operationId: ID, firstAttempt: true },
    bank,
  ),
  [
    "say with ifVersion",
    (k) => bank().put(k, 1, { operationId: ID }),
    (k) => bank().put(k, 1, { operationId: ID, ifVersion: 0 }),
    async (k) => {
      const other = open(k);
      await other.ready(10_000);
      await other
        .bucket(bank().name, { mode: "linearizable" })
        .put(k, 1, { operationId: ID, firstAttempt: true });
    },
  ],
  [
    'belong to put and delete in a bucket with { mode: "linearizable" }',
    (k) => last().put(k, 1, { ifVersion: 0 } as never),
    (k) => bank().put(k, 1, { ifVersion: 0 }),
  ],
  [
    "pass { fence: lock.token }",
    async (k) => bank().put(k, 1, (await store.lease(k).take()) as never),
    async (k) => bank().put(k, 1, { fence: (await store.lease(`${k}b`).take()).token }),
  ],
  [
    "Options are the argument after the basis",
    (k) => notes().put(k, 1, TTL as never),
    (k) => notes().put(k, 1, "unseen", TTL),
  ],
  [
    "Pass one object",
    (k) => Reflect.apply(last().put, last(), [k, 1, {}, TTL]),
    (k) => last().put(k, 1, TTL),
  ],
  [
    "write { bookmark }",
    (k) => last().get(k, store.bookmark() as never),
    (k) => last().get(k, { bookmark: store.bookmark() }),
  ],
  [
    "takes the result of store.bookmark(text)",
    (k) => last().get(k, { bookmark: `${store.bookmark()}` as never }),
    (k) => last().get(k, { bookmark: store.bookmark(`${store.bookmark()}`) }),
  ],
  [
    "begin again with an empty one",
    () => store.bookmark("damaged"),
    (k) => last().get(k, { bookmark: store.bookmark("") }),
  ],

  // Values
  stored("store it as text or a number", new Date(0), new Date(0).toISOString()),
  stored("is a bigint: store it as text", 1n, "1"),
  stored(
    "store Object.fromEntries(it)",
    new Map([["a", 1]]),
    Object.fromEntries(new Map([["a", 1]])),
  ),
  stored("store the list [...it]", new Set([1]), [...new Set([1])]),
  stored("store it as base64 text", Uint8Array.of(1), "AQ=="),
  stored("leave it out, or store text", Number.NaN, "NaN"),
  stored("leave it out, or store null", [undefined], [null]),
  stored("store its data as a plain object", new Point(), { ...new Point() }),
  stored(
    "give the class a toJSON",
    new Point(),
    Object.assign(new Point(), { toJSON: () => ({ x: 1 }) }),
  ),
  [
    'alone in a bucket with { encoding: "bytes" }',
    (k) => last().put(k, Uint8Array.of(1)),
    (k) => store.bucket(k, { mode: "lww", encoding: "bytes" }).put(k, Uint8Array.of(1)),
  ],
  [
    "Split it",
    (k) => last().put(k, big(1_200)),
    (k) => last().putMany(texts(2).map((i) => ({ key: k + i, value: big(600) }))),
  ],
  [
    "store it as bytes",
    (k) => raw("last").put(k, json("NaN"), "unseen"),
    (k) => raw("last").put(k, { ...json("NaN"), encoding: "bytes" }, "unseen"),
  ],
  [
    "contextToText and contextFromText carry it",
    async (k) => notes().put(k, 1, JSON.parse(JSON.stringify(await notes().get(k)))),
    async (k) => notes().put(k, 1, contextFromText(contextToText(await notes().get(k)))),
    (k) => notes().put(k, 0, "unseen"),
  ],
  [
    "pass the text that contextToText gave",
    () => contextFromText("?"),
    async (k) => contextFromText(contextToText(await notes().get(k))),
  ],
  [
    "a get or put of this key returned",
    async (k) => notes().put(k, 1, await notes().put(`${k}b`, 1, "unseen")),
    async (k) => notes().put(k, 1, await notes().get(k)),
  ],
  [
    "Read the key and write with the context of that read",
    async (k) => {
      for (let i = 0; i < 1_000; i++) await notes().put(k, i, "unseen");
    },
    async (k) => notes().put(k, 1, await notes().get(k)),
  ],
  [
    "names the version that it replaces",
    async (k) => raw("bank").put(k, json("1"), await notes().put(k, 1, "unseen")),
    (k) => raw("bank").put(k, json("1"), "unseen", { ifVersion: 0 }),
  ],

  // Touches and data types
  [
    'in a bucket with { mode: "lww" }',
    (k) => Reflect.get(notes(), "touch").call(notes(), k, TTL),
    (k) => store.bucket(k, { mode: "lww" }).touch(k, TTL),
  ],
  [
    "put it with ifVersion and a new ttlMs",
    (k) => Reflect.get(bank(), "touch").call(bank(), k, TTL),
    async (k) => bank().put(k, 1, { ifVersion: (await bank().get(k)).version, ...TTL }),
    (k) => bank().put(k, 1, TTL),
  ],
  [
    "add an entry again to renew it",
    (k) => raw("sets").touch(k, TTL),
    (k) => sets().add(k, "a", TTL),
    (k) => sets().add(k, "a", TTL),
  ],
  [
    "must say how long the value shall live",
    (k) => last().touch(k),
    (k) => last().touch(k, TTL),
    (k) => last().put(k, 1),
  ],
  [
    "change the key with Update",
    (k) => raw("sets").put(k, json("[]"), "unseen"),
    (k) => sets().update(k, (items) => items.add("a")),
  ],
  [
    "must not be async: wait before it",
    (k) => sets().update(k, async (items) => items.add(await Promise.resolve("a"))),
    async (k) => {
      const item = await Promise.resolve("a");
      await sets().update(k, (items) => items.add(item));
    },
  ],
  [
    "Send several",
    (k) =>
      sets().update(k, (items) => {
        for (const text of texts(1_001)) items.add(text);
      }),
    async (k) => {
      for (const part of [texts(1_000), ["1000"]])
        await sets().update(k, (items) => {
          for (const text of part) items.add(text);
        });
    },
  ],
  [
    "Spread what it holds over several keys",
    (k) => sets().add(k, big(600, "y")),
    (k) => sets().add(`${k}b`, big(600, "y")),
    (k) => sets().add(k, big(600)),
  ],
  [
    "Use another key",
    (k) => store.bucket("sets", { type: counter() }).increment(k),
    (k) => store.bucket("sets", { type: counter() }).increment(`${k}b`),
    (k) => sets().add(k, "a"),
  ],
  [
    "remove the field first",
    (k) => store.bucket("sets", { type: map({ a: set<number>() }) }).update(k, ({ a }) => a.add(1)),
    (k) =>
      store.bucket("sets", { type: map({ a: set<number>() }) }).update(k, ({ a }) => {
        a.clear();
        a.add(1);
      }),
    (k) =>
      store.bucket("sets", { type: map({ a: register<number>() }) }).update(k, ({ a }) => a.set(1)),
  ],

  // Many keys, groups and ranges
  ["pass [key], or call get", (k) => last().getMany(k as never), (k) => last().getMany([k])],
  [
    "pass [key], or call delete",
    (k) => last().deleteMany(k as never),
    (k) => last().deleteMany([k]),
  ],
  [
    "pass { key, context } for each key",
    (k) => notes().deleteMany([{ key: k }] as never),
    async (k) => notes().deleteMany([{ key: k, context: (await notes().get(k)).context }]),
    (k) => notes().put(k, 1, "unseen"),
  ],
  [
    "put both parts into one name",
    (k) => last().group(k).group("b"),
    (k) => last().group(`${k}/b`).range(),
  ],
  [
    "call bucket.group(name) first",
    (k) => last().clear({ group: k } as never),
    (k) => last().group(k).clear(),
  ],
  [
    "from, to, prefix, after",
    (k) =>
      last()
        .group(k)
        .range({ start: "a" } as never),
    (k) => last().group(k).range({ from: "a" }),
  ],
  [
    "entries() reads any number of keys",
    (k) => last().group(k).range({ limit: 1e6 }),
    (k) => last().group(k).entries().next(),
  ],
  [
    "pass `next` of a page to range() as `cursor`",
    async (k) =>
      last()
        .group(k)
        .range({ after: await nextOf(k) }),
    async (k) =>
      last()
        .group(k)
        .range({ cursor: await nextOf(k) }),
  ],
  [
    "or a key as `after`",
    (k) => last().group(k).range({ cursor: "a" }),
    (k) => last().group(k).range({ after: "a" }),
  ],
  [
    "use it with the range that returned it",
    async (k) =>
      last()
        .group(k)
        .range({ cursor: await nextOf(k), reverse: true }),
    async (k) =>
      last()
        .group(k)
        .range({ cursor: await nextOf(k) }),
  ],
  [
    "pass both",
    (k) => last().keys({ afterGroup: k }).next(),
    (k) => last().keys({ afterGroup: k, after: "a" }).next(),
  ],
  [
    "pass only `after`",
    (k) => last().group(k).keys({ afterGroup: k, after: "a" }).next(),
    (k) => last().group(k).keys({ after: "a" }).next(),
  ],

  // Feeds
  [
    'run "coterie feed enable',
    (k) => last(k).feedCursor(),
    async (k) => {
      await last(k).enableFeed();
      await last(k).feedCursor();
    },
  ],
  [
    "Its options are signal, timeoutMs, keepMs",
    (k) => last(k).enableFeed(TTL as never),
    (k) => last(k).enableFeed({ keepMs: 60_000 }),
  ],
  ["call this on the bucket", (k) => last().group(k).feedCursor(), () => last().feedCursor()],
  [
    "pass the text from feedCursor()",
    () =>
      last()
        .feed({} as never)
        .next(),
    async (k) => {
      const cursor = await last().feedCursor();
      await last().put(k, 1);
      await last().feed({ cursor }).next();
    },
  ],

  // Transactions and updates
  [
    'open a bucket with { mode: "linearizable" }',
    () => Reflect.get(last(), "atomic").call(last()),
    (k) => putAll([k]),
  ],
  [
    "as in check(key, read.version)",
    async (k) =>
      bank()
        .atomic()
        .check(k, (await bank().get(k)) as never)
        .commit(),
    async (k) =>
      bank()
        .atomic()
        .check(k, (await bank().get(k)).version)
        .commit(),
  ],
  [
    "To check a key that you write, pass { ifVersion }",
    (k) => bank().atomic().check(k, 0).put(k, 1).commit(),
    (k) => bank().atomic().put(k, 1, { ifVersion: 0 }).commit(),
  ],
  [
    "Split the work",
    () => putAll(texts(101)),
    async () => {
      await putAll(texts(100));
      await putAll(["100"]);
    },
  ],
  [
    "fence belongs to commit or transact",
    (k) =>
      bank()
        .atomic()
        .put(k, 1, { fence: 1 } as never)
        .commit(),
    (k) => bank().atomic().put(k, 1).commit({ fence: 1 }),
  ],
  [
    "fence belongs to commit or transact",
    (k) => bank().transact((tx) => tx.put(k, 1, { fence: 1 } as never)),
    (k) => bank().transact((tx) => tx.put(k, 1), { fence: 1 }),
  ],
  [
    "Conditions belong to put and delete",
    (k) => bank().transact((tx) => tx.put(k, 1, { ifVersion: 0 } as never)),
    (k) => bank().atomic().put(k, 1, { ifVersion: 0 }).commit(),
  ],
  [
    "call bucket.group(name) first",
    (k) => bank().transact((tx) => tx.put("k", 1), { group: k } as never),
    (k) =>
      bank()
        .group(k)
        .transact((tx) => tx.put("k", 1)),
  ],
  [
    "Keep such keys in one bucket, in groups",
    (k) => bank().atomic().in(bank(k)).commit(),
    (k) => bank().atomic().put(k, 1).in(bank().group(k)).put("k", 1).commit(),
  ],
  [
    "Read it before",
    (k) =>
      bank()
        .group(k)
        .transact((tx) => Reflect.get(tx, "range")()),
    async (k) => {
      const { entries } = await bank().group(k).range();
      await bank()
        .group(k)
        .transact((tx) => tx.put("count", entries.length));
    },
  ],
  [
    "await each tx.get",
    (k) => bank().transact((tx) => void tx.get(k)),
    (k) => bank().transact(async (tx) => void (await tx.get(k))),
  ],
  [
    "await all its work before",
    async (k) => (await bank().transact((tx) => tx)).put(k, 1),
    (k) => bank().transact((tx) => tx.put(k, 1)),
  ],
  [
    "let it put a key that names the job",
    (k) => bank().transact((tx) => tx.put(k, 1), { operationId: ID }),
    (k) => bank().transact(async (tx) => (await tx.get(k)) ?? tx.put(k, 1)),
  ],
  [
    "update other keys after that",
    (k) =>
      last().update(k, async () => {
        await last().update(k, () => 1);
        return 2;
      }),
    async (k) => {
      await last().update(k, () => 2);
      await last().update(`${k}b`, () => 1);
    },
  ],

  // Locks
  [
    "queues of locks and elections: choose another name",
    (k) => store.lease(`.waiters/${k}`).take(),
    (k) => store.lease(k).take(),
  ],
  [
    "is no lock: delete it",
    (k) => store.lease(k).take(),
    async (k) => {
      await bank("locks").delete(k);
      await store.lease(k).take();
    },
    (k) => bank("locks").put(k, 1),
  ],
  [
    "onWait, ttlMs, about",
    (k) => store.lease(k).take({ ttl: 60 } as never),
    (k) => store.lease(k).take(TTL),
  ],
  [
    "pass the number that take returned",
    async (k) => store.lease(k).renew((await store.lease(k).take()) as never),
    async (k) => store.lease(`${k}b`).renew((await store.lease(`${k}b`).take()).token),
  ],
];

/** A store cannot tell an id that is new from one that it has forgotten. */
const FOR_UNKNOWN_IDS = /firstAttempt|say with ifVersion|names the job/;

it.each(ROWS.map((row, i) => [row[0], `row${i}`, row] as const))(
  "the advice leads on: %s",
  async (advice, k, [, wrong, advised, before]) => {
    const call = async (each: Call | undefined): Promise<unknown> => each?.(k);
    await done(call(before));
    expect(await done(orError(call(wrong)))).toMatchObject({
      code: FOR_UNKNOWN_IDS.test(advice) ? "IN_DOUBT" : "INVALID",
      message: expect.stringContaining(advice),
    });
    await done(call(advised));
  },
);
