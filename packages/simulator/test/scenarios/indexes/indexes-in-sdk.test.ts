import { type StandardSchema, type Store, set } from "@coterie/client/core";
import { afterEach, beforeEach, expect, it } from "vitest";
import { SdkProcess } from "../../../src/clients/sdk-process.ts";
import { orError } from "../../../src/clients/single-writes.ts";
import { Scenario } from "../../../src/scenario/scenario.ts";

let scenario: Scenario;
let store: Store;
let warnings: string[];

beforeEach(async () => {
  scenario = await Scenario.begin({ nodes: 3 });
  const { world, cluster } = scenario;
  warnings = [];
  const storeOptions = {
    defaults: { timeoutMs: 5_000 },
    onWarning: (sentence: string) => void warnings.push(sentence),
  };
  const options = { name: "app", world, cluster, random: world.random, storeOptions };
  store = (await SdkProcess.start(options)).store;
  await scenario.run(200);
});
afterEach(() => scenario.close());

type Item = { kind: string; rank: number };

const indexes = { byRank: ["kind", "rank"] } as const;
const done = <T>(call: Promise<T>): Promise<T> => scenario.world.until(call, 120_000);
const items = () => store.bucket<Item>("b", { mode: "lww", indexes, defaults: { strict: true } });
const saying = (code: string, words: string) => ({ code, message: expect.stringContaining(words) });
const indexesOf = async (bucket: string) =>
  (await done(store.buckets())).find(({ name }) => name === bucket)?.indexes;
const keysOf = async (page: Promise<{ entries: { key: string }[] }>) =>
  (await done(page)).entries.map(({ key }) => key);
const fill = (count: number) =>
  done(
    store.bucket<Item>("b", { mode: "lww", defaults: { strict: true } }).putMany(
      Array.from({ length: count }, (_, rank) => ({
        key: `k${rank}`,
        value: { kind: "a", rank },
      })),
    ),
  );

it.each(["lww", "linearizable"] as const)(
  "a new %s bucket answers a query at once, with the group of each key",
  async (mode) => {
    const bucket = mode === "lww" ? items() : store.bucket<Item>("b", { mode, indexes });
    expect(await keysOf(bucket.index("byRank").range())).toEqual([]);
    await done(bucket.put("two", { kind: "a", rank: 2 }).then(() => {}));
    await done(
      bucket
        .group("g")
        .put("one", { kind: "a", rank: 1 })
        .then(() => {}),
    );
    await done(bucket.put("other", { kind: "b", rank: 1 }).then(() => {}));
    const { entries } = await done<{ entries: object[] }>(
      bucket.index("byRank").range({ equals: ["a"] }),
    );
    expect(entries).toMatchObject([
      { group: "g", key: "one", value: { rank: 1 } },
      { key: "two", value: { rank: 2 } },
    ]);
    expect(warnings).toEqual([]);
  },
);

it("an index that is declared for a full bucket answers its first query, in pages and as a stream", async () => {
  await fill(130);
  const index = items().index("byRank");
  const query = { equals: ["a"], from: 10, to: 15, reverse: true, limit: 3 };
  const first = await done(index.range(query));
  expect(first.entries.map(({ key }) => key)).toEqual(["k14", "k13", "k12"]);
  expect(await keysOf(index.range({ ...query, cursor: first.next }))).toEqual(["k11", "k10"]);
  const foreign = index.range({ ...query, equals: ["b"], cursor: first.next });
  expect(await done(orError(foreign))).toMatchObject(saying("INVALID", "another group, query"));
  const stream = async (): Promise<number[]> => {
    const ranks = [];
    for await (const { value } of index.entries({ prefix: "a" })) ranks.push(value.rank);
    return ranks;
  };
  expect(await done(stream())).toEqual(Array.from({ length: 130 }, (_, rank) => rank));
});

it("opening a bucket with other indexes adds them, and neither drops nor changes one", async () => {
  await done(items().get("k"));
  const other = store.bucket<Item>("b", {
    mode: "lww",
    indexes: { byRank: ["rank"], more: ["kind"] },
  });
  await done(other.index("more").ready());
  expect(await indexesOf("b")).toEqual({ ...indexes, more: ["kind"] });
  expect(await done(orError(other.index("byRank").range()))).toMatchObject(
    saying("INVALID", "kind"),
  );
});

it("a query brings back a declared index that was dropped, and a write does not", async () => {
  const bucket = items();
  await done(bucket.index("byRank").range());
  await done(store.alterBucket("b", { dropIndexes: ["byRank"] }));
  await done(bucket.put("k", { kind: "a", rank: 1 }));
  expect(await indexesOf("b")).toBeUndefined();
  expect(await keysOf(bucket.index("byRank").range())).toEqual(["k"]);
});

it("a declared index appears in a bucket that another program has dropped and created again", async () => {
  const index = items().index("byRank");
  await done(index.range());
  const { world, cluster } = scenario;
  const other = await SdkProcess.start({ name: "other", world, cluster, random: world.random });
  await done(other.store.dropBucket("b"));
  await done(other.store.bucket("b", { mode: "lww" }).put("k", { kind: "a", rank: 1 }));
  expect(await keysOf(index.range())).toEqual(["k"]);
});

it("the timeout of a range holds for all its requests together", async () => {
  const bucket = items();
  const large = { kind: "a", rank: 1, photo: "x".repeat(600_000) };
  for (let key = 0; key < 20; key++) await done(bucket.put(`k${key}`, large));
  const { time } = scenario.world;
  const beganMs = time.monotonicMs();
  expect(await keysOf(bucket.index("byRank").range())).toHaveLength(20);
  const timeoutMs = Math.ceil((time.monotonicMs() - beganMs) / 2);
  expect(await done(orError(bucket.index("byRank").range({ timeoutMs })))).toHaveProperty(
    "code",
    "UNAVAILABLE",
  );
});

it("a write goes on while its declared index cannot be added, and a later query adds it", async () => {
  await fill(1);
  const [, ...others] = scenario.cluster.nodes.map(({ id }) => id);
  scenario.crash(...others);
  const bucket = items();
  await done(bucket.put("k1", { kind: "a", rank: 1 }, { strict: false, w: 1 }));
  await scenario.run(15_000);
  expect(warnings).toEqual([expect.stringContaining('lacks the index "byRank"')]);
  await scenario.start(...others);
  await scenario.run(15_000);
  expect(await keysOf(bucket.index("byRank").range())).toEqual(["k0", "k1"]);
});

it("a key with siblings is found by each of them, and comes once with all of them", async () => {
  const bucket = store.bucket<Item>("b", { indexes, defaults: { strict: true } });
  for (const rank of [1, 2]) await done(bucket.put("k", { kind: "a", rank }, "unseen"));
  for (const query of [{ equals: ["a", 1] }, { equals: ["a"], from: 2 }, { prefix: "a" }]) {
    const { entries } = await done(bucket.index("byRank").range(query));
    expect(entries).toMatchObject([{ key: "k", siblings: { length: 2 } }]);
  }
});

it("a program that declares no index queries those that the bucket has", async () => {
  await fill(1);
  await done(items().index("byRank").ready());
  expect(await keysOf(store.bucket("b", { mode: "lww" }).index("byRank").range())).toEqual(["k0"]);
});

it("a query that finds nothing with a number in a text says so", async () => {
  await fill(2);
  expect(await keysOf(query({ equals: ["a"], from: 5 }))).toEqual([]);
  expect(warnings).toEqual([]);
  expect(await keysOf(query({ equals: ["a"], from: "1" }))).toEqual([]);
  expect(warnings).toEqual([expect.stringContaining("Number()")]);
});

it.each([
  ["1000-01 1000-01-001", {}, 1],
  ["1000-01-01 1000-01-010", { reverse: true }, 1],
  ["1000-01 1000-01-001", { prefix: "" }, 0],
  ["2030-03 2030-03-01 2030-03-01T00:00:00.000Z 2030-03-01T00:00+01:00 never", {}, 0],
  ["1000-13 1000-13-001", {}, 0],
])("a query says if it has sorted part numbers as dates: %s %o", async (kinds, options, count) => {
  const all = kinds.split(" ");
  for (const kind of all) await done(items().put(kind, { kind, rank: 0 }));
  expect(await keysOf(items().index("byRank").range(options))).toHaveLength(all.length);
  expect(warnings).toEqual(Array(count).fill(expect.stringContaining("an empty prefix")));
});

it("the wait for an index outlasts an outage", async () => {
  await fill(1_500);
  await done(store.alterBucket("b", { addIndexes: indexes }));
  for (const { disk } of scenario.cluster.nodes) disk.commitMs = 400;
  const [, ...others] = scenario.cluster.nodes.map(({ id }) => id);
  let isDown = false;
  const onProgress = (): void => {
    if (!isDown) scenario.crash(...others);
    isDown = true;
  };
  const ready = orError(items().index("byRank").ready({ onProgress }));
  await scenario.run(10_000);
  expect(isDown).toBe(true);
  await scenario.start(...others);
  expect(await done(ready)).toBeUndefined();
});

it("a name that the program has not declared fails before any query", () => {
  expect(() => items().index("byRnak")).toThrow('"byRnak": use one of byRank');
});

it("a query of a linearizable bucket passes over `strict`, as a get does", async () => {
  const index = store.bucket<Item>("b", { mode: "linearizable", indexes }).index("byRank");
  expect(await keysOf(index.range({ strict: true } as never))).toEqual([]);
});

const schema: StandardSchema<unknown, { at: Date }> = {
  "~standard": {
    version: 1,
    vendor: "test",
    validate: (value) => ({ value: { at: new Date((value as { at: string }).at) } }),
  },
};

it("a date that the index cannot order does not come outside of the bounds, and the query says so", async () => {
  const index = store.bucket("b", { mode: "lww", schema, indexes: { at: ["at"] } }).index("at");
  const plain = store.bucket("b", { mode: "lww" });
  const from = new Date("2030-03-01T10:00:00Z");
  await done(plain.put("early", { at: "2030-03-01T11:00:00+02:00" }));
  await done(plain.put("late", { at: "2030-03-01T09:00:00-02:00" }));
  expect([await keysOf(index.range({ from })), warnings]).toEqual([["late"], []]);
  await done(plain.put("mail", { at: "Mon, 01 Jan 2029 10:00:00 GMT" }));
  for (const _ of [1, 2]) expect(await keysOf(index.range({ from }))).toEqual(["late"]);
  expect(warnings).toEqual([expect.stringContaining("cannot order some dates")]);
});

it("finds dates that a schema restores, and integers with all their digits", async () => {
  const events = store.bucket("b", { mode: "lww", schema, indexes: { byTime: ["at"] } });
  for (const year of ["2020", "2030", "+010000"])
    await done(events.put(year, { at: new Date(year) }));
  expect(await keysOf(events.index("byTime").range({ to: new Date("2025") }))).toEqual(["2020"]);
  const far = events.index("byTime").range({ to: new Date(8.64e15) });
  expect(await done(orError(far))).toMatchObject(saying("INVALID", "years 0 to 9999"));
  const raw = store.rawBucket("b");
  for (const id of [2n ** 60n, 2n ** 60n + 1n]) {
    const bytes = new TextEncoder().encode(`{"at":${id}}`);
    await done(raw.put(`${id % 2n}`, { bytes, encoding: "json" }, "unseen"));
  }
  expect(await keysOf(raw.index("byTime").range({ equals: [2n ** 60n + 1n] }))).toEqual(["1"]);
});

it("brings values that are too large for a page, also next to a bound with many digits", async () => {
  await done(store.bucket("b", { indexes }).index("byRank").ready());
  const raw = store.rawBucket("b");
  for (const rank of [2n ** 60n, 2n ** 61n]) {
    const json = `{"kind":"a","rank":${rank},"text":"${"x".repeat(900_000)}"}`;
    await done(raw.put("k", { bytes: new TextEncoder().encode(json), encoding: "json" }, "unseen"));
  }
  const { entries } = await done(raw.index("byRank").range({ equals: ["a"], to: 2n ** 60n + 1n }));
  expect(entries.map(({ siblings }) => siblings.length)).toEqual([2]);
});

const query = (options: object) => items().index("byRank").range(options);

it.each<[string, () => unknown, string]>([
  ["an unknown index", () => store.bucket("b").index("byRnak").range(), "byRnak"],
  [
    "indexes with a merge",
    () => store.bucket("b", { merge: Math.max, indexes } as never),
    "without merge",
  ],
  [
    "a query with a merge",
    () => store.bucket<number>("b", { merge: Math.max }).index("a"),
    "without merge",
  ],
  ["a bookmark", () => query({ bookmark: store.bookmark() }), 'no option "bookmark"'],
  [
    "a direction as text",
    () =>
      items()
        .index("byRank")
        .entries({ reverse: "no" } as never)
        .next(),
    "reverse is",
  ],
  ["bounds of two types", () => query({ from: 1, to: "b" }), "type"],
  ["more values than fields", () => query({ equals: ["a", 1, 2] }), "field"],
  ["a value in place of a list", () => query({ equals: "a" }), "equals is"],
  ["a value that is undefined", () => query({ equals: [undefined] }), "equals[0]"],
  ["a list in a list", () => query({ equals: [["a"]] }), "equals[0] is a list"],
  ["a date without a schema", () => query({ to: new Date() }), "getTime"],
  ["a bound by another name", () => query({ lt: 5 }), "equals, from, to, prefix"],
  ["a query of a group", () => items().group("g").index("byRank"), "whole bucket"],
  ["a query of data types", () => store.bucket("t", { type: set() }).index("a"), "data types"],
  [
    "indexes of data types",
    () => store.bucket("t", { type: set(), indexes } as never),
    'no option "indexes"',
  ],
  ["indexes of text", () => store.bucket("t", { encoding: "utf8", indexes } as never), "JSON"],
  ["a field in place of a list", () => store.bucket("t", { indexes: { a: "b" } } as never), "list"],
])("refuses %s", async (_, call, words) => {
  const error = await done(orError((async () => call())()));
  expect(error).toMatchObject(saying("INVALID", words));
});
