import { getEventListeners } from "node:events";
import { create, Encoding, Error_Code, GetResponseSchema, PutResponseSchema } from "@coterie/wire";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { z } from "zod";
import { type CoterieError, counter, map, set } from "../src/core.ts";
import { type Answer, refuse, ScriptedCluster } from "./scripted-cluster.ts";

let cluster: ScriptedCluster;
let warnings: string[];
/** The expiries of the siblings that each read finds. 0: never. */
let expiries: number[];
let answerToWrites: Answer;
const DONE: Answer = { case: "put", value: create(PutResponseSchema, { receipt: {}, version: 2 }) };

beforeEach(async () => {
  [warnings, expiries, answerToWrites] = [[], [], DONE];
  cluster = new ScriptedCluster({ onWarning: (sentence) => warnings.push(sentence) });
  for (const node of ["a", "b", "c"]) {
    cluster.scripts.set(node, ({ body }) => {
      if (body.case !== "get") return answerToWrites;
      const siblings = expiries.map((expiresAtMs) => ({
        value: Buffer.from("1"),
        encoding: Encoding.JSON,
        expiresAtMs,
      }));
      return {
        case: "get",
        value: create(GetResponseSchema, { receipt: {}, version: 1, siblings }),
      };
    });
  }
  await cluster.open();
});
afterEach(() => cluster.store.close());

const siblings = () => cluster.store.bucket<unknown>("notes");
const merged = () => cluster.store.bucket<unknown>("notes", { merge: (a: unknown) => a });
const linearizable = () => cluster.store.bucket<unknown>("scores", { mode: "linearizable" });
const sets = () => cluster.store.bucket("carts", { type: set<unknown>() });
const raw = () => cluster.store.rawBucket("notes");
const puts = () =>
  cluster.asked.flatMap(({ call: { body } }) => (body.case === "put" ? [body.value] : []));
const text = (bytes: Uint8Array): string => Buffer.from(bytes).toString();
const stored = (): string[] =>
  puts()
    .map(({ key, value }) => `${text(key)}=${text(value)}`)
    .sort();
const SOON = 4e12;
const READ = { context: new Uint8Array(0) };
const surplus = (options: object) => [options] as unknown as [];
const nested = (levels: number): unknown => JSON.parse("[".repeat(levels) + "]".repeat(levels));

async function expectRefusal(call: () => unknown, words: string): Promise<void> {
  const { result } = await cluster.outcome(Promise.resolve().then(call));
  expect(result).toMatchObject({ code: "INVALID", message: expect.stringContaining(words) });
  expect(cluster.asked).toEqual([]);
}

describe("a caller that changes its arguments after the call", () => {
  const argumentsOf = () => ({
    key: Buffer.from("k"),
    value: [[1]],
    bytes: Buffer.from("[[1]]"),
    basis: { context: Buffer.from("c") },
    options: { expiresAtMs: SOON },
  });
  type Call = (given: ReturnType<typeof argumentsOf>) => Promise<unknown>;
  async function callAndChange(call: Call): Promise<void> {
    const given = argumentsOf();
    const called = call(given);
    for (const bytes of [given.key, given.bytes, given.basis.context]) bytes.fill("x");
    given.value[0]![0] = 2;
    given.options.expiresAtMs = SOON + 1;
    await cluster.outcome(called);
  }
  const checked =
    (schema: z.ZodType): Call =>
    (a) =>
      cluster.store.bucket("notes", { schema }).put(a.key, a.value, a.basis, a.options);

  test.each<[string, string, Call]>([
    ["put", "c", (a) => siblings().put(a.key, a.value, a.basis, a.options)],
    ["put with a schema", "c", checked(z.any())],
    ["put with an asynchronous schema", "c", checked(z.any().refine(async () => true))],
    [
      "put of bytes",
      "c",
      (a) =>
        cluster.store
          .bucket("notes", { encoding: "bytes" })
          .put(a.key, a.bytes, a.basis, a.options),
    ],
    ["put that reads first", "", (a) => merged().put(a.key, a.value, a.options)],
    [
      "put with the option basis",
      "c",
      (a) => merged().put(a.key, a.value, { ...a.options, basis: a.basis }),
    ],
    ["linearizable put", "", (a) => linearizable().put(a.key, a.value, a.options)],
    [
      "raw put",
      "c",
      (a) => raw().put(a.key, { bytes: a.bytes, encoding: "json" }, a.basis, a.options),
    ],
    [
      "putMany",
      "c",
      ({ key, value, basis, options }) => siblings().putMany([{ key, value, basis, ...options }]),
    ],
    ["update", "", (a) => siblings().update(a.key, () => [[1]], a.options)],
    ["merged update", "", (a) => merged().update(a.key, () => [[1]], a.options)],
    ["linearizable update", "", (a) => linearizable().update(a.key, () => [[1]], a.options)],
  ])("does not change its %s", async (_, context, call) => {
    await callAndChange(call);
    expect(stored()).toEqual(["k=[[1]]"]);
    expect(puts().map((put) => [text(put.context), put.expiresAtMs])).toEqual([[context, SOON]]);
  });

  test.each<[string, Call]>([
    ["get", (a) => merged().get(a.key)],
    ["getMany", (a) => siblings().getMany([a.key])],
    ["delete", (a) => siblings().delete(a.key, a.basis)],
    ["linearizable delete", (a) => linearizable().delete(a.key)],
    ["add", (a) => sets().add(a.key, 1)],
  ])("does not change the key of its %s", async (_, call) => {
    await callAndChange(call);
    expect(text((cluster.asked.at(-1)!.call.body.value as { key: Uint8Array }).key)).toBe("k");
  });

  test("may yield one object again and again to putMany", async () => {
    function* rows() {
      for (const value = { n: 0 }; value.n < 3; value.n++) yield { key: `${value.n}`, value };
    }
    await cluster.outcome(merged().putMany(rows()));
    expect(stored()).toEqual(['0={"n":0}', '1={"n":1}', '2={"n":2}']);
  });

  test("repeats an update in doubt with the value that it had", async () => {
    const [bucket, value] = [merged(), [1]];
    answerToWrites = refuse(Error_Code.IN_DOUBT);
    const { result } = await cluster.outcome(bucket.update("k", () => value, { timeoutMs: 200 }));
    value.push(2);
    answerToWrites = DONE;
    cluster.asked.length = 0;
    await cluster.outcome(
      bucket.update("k", () => value, { operationId: (result as CoterieError).operationId }),
    );
    expect(stored()).toEqual(["k=[1]"]);
  });
});

describe("the expiry of an update", () => {
  test.each([
    [[500], {}, 500],
    [[500], { expiresAtMs: SOON }, SOON],
    [[500], { keepExpiry: false }, 0],
    [[500], { keepExpiry: true, ttlMs: 900 }, 500],
    [[], { keepExpiry: true, expiresAtMs: SOON }, SOON],
    [[0], {}, 0],
  ])("that has read %j and got %j is %d", async (read, options, expected) => {
    expiries = read;
    for (const bucket of [siblings(), merged(), linearizable()])
      await cluster.outcome<unknown>(bucket.update("k", () => 2, options));
    expect(puts().map((put) => put.expiresAtMs)).toEqual([expected, expected, expected]);
  });

  test("is that of the sibling that lives longest", async () => {
    for (expiries of [
      [500, 700, 600],
      [500, 0],
    ])
      await cluster.outcome(merged().update("k", () => 2));
    expect(puts().map((put) => put.expiresAtMs)).toEqual([700, 0]);
  });
});

describe("an option that a call does not take", () => {
  test.each<[string, string, (options: never) => unknown]>([
    ["ifVersion", "a merged put", (o) => merged().put("k", 1, o)],
    ["fence", "a merged delete", (o) => merged().delete("k", o)],
    ["ifVersion", "a linearizable update", (o) => linearizable().update("k", () => 1, o)],
    ["operationId", "putMany", (o) => merged().putMany([{ key: "k", value: 1 }], o)],
    ["basis", "a linearizable put", (o) => linearizable().put("k", 1, o)],
    ["ttl", "a put", (o) => siblings().put("k", 1, "unseen", o)],
    ["maxAge", "a put", (o) => merged().put("k", 1, o)],
    ["token", "a linearizable update", (o) => linearizable().update("k", () => 1, o)],
    ["fencingToken", "a linearizable delete", (o) => linearizable().delete("k", o)],
    ["expiresAtMs", "an add", (o) => sets().add("k", 1, o)],
    ["ttlMs", "a bucket", (o) => cluster.store.bucket("notes", o)],
    ["ttl", "a definition", (definition) => cluster.store.bucket("notes", { definition })],
    ["ttlMs", "putMany", (o) => merged().putMany([{ key: "k", value: 1 }], o)],
    ["ifVersion", "a linearizable deleteMany", (o) => linearizable().deleteMany(["k"], o)],
    ["ifVersion", "a merged entry", (o: object) => merged().deleteMany([{ key: "k", ...o }])],
    ["version", "a key", (o: object) => linearizable().deleteMany([{ key: "k", ...o }])],
    ["abortSignal", "a listing", (o) => raw().keys(o).next()],
    ["limit", "clear", (o) => siblings().clear(o)],
    ["ttl", "a lock", (o) => cluster.store.lock("job", o)],
    ["ttlMs", "a campaign", (o) => cluster.store.election("e").campaign("me", o)],
    ["abortSignal", "follow", (o) => cluster.store.election("e").follow(o).next()],
    ["signal", "a store", (o) => new ScriptedCluster(o)],
    ["colour", "a put", (o) => merged().put("k", 1, o)],
    ["group", "a put", (o) => merged().put("k", 1, o)],
    ["group", "a get", (o) => linearizable().get("k", o)],
    ["group", "entries", (o) => siblings().entries(o).next()],
    ["ttlMs", "a get", (o) => siblings().get("k", o)],
    ["fence", "linearizable keys", (o) => linearizable().keys(o).next()],
    ["dryRun", "clear", (o) => merged().clear(o)],
    ["strict", "a store", (o) => new ScriptedCluster(o)],
    ["colour", "a transaction", (o) => linearizable().transact(() => {}, o)],
    ["colour", "a consumer", (o) => merged().consume("c", () => {}, o)],
    ["context", "an entry", (o: object) => merged().putMany([{ key: "k", value: 1, ...o }])],
    ["version", "an entry", (o: object) => merged().putMany([{ key: "k", value: 1, ...o }])],
  ])("is refused: %s of %s", (name, _, call) =>
    expectRefusal(() => call({ [name]: 1 } as never), `no option "${name}"`),
  );

  test("counts as absent if it is undefined", async () => {
    const options = { colour: undefined, fence: undefined, w: 1 };
    await cluster.outcome(merged().put("a", 1, options));
    expect(stored()).toEqual(["a=1"]);
  });

  test("may be strict: true in a linearizable bucket, which is strict in any case", async () => {
    await cluster.outcome(linearizable().put("a", 1, { strict: true } as never));
    expect(stored()).toEqual(["a=1"]);
  });

  test("may be a fact of an entry that was read", async () => {
    expiries = [SOON];
    const { result } = await cluster.outcome(linearizable().get("k"));
    const entry = { key: "copy", ...(result as { value: unknown }) };
    await cluster.outcome(merged().putMany([entry]));
    expect([entry, stored()]).toMatchObject([{ version: 1 }, ["copy=1"]]);
  });

  test("never comes from the SDK's own calls", async () => {
    await cluster.outcome(merged().update("k", () => 1, { r: 1, w: 1, retries: 1, ttlMs: 5 }));
    await cluster.outcome(merged().getMany(["k"], { concurrency: 2 }));
    await cluster.outcome(merged().putMany([{ key: "l", value: 2, w: 1 }], { concurrency: 2 }));
    expect([stored(), warnings]).toEqual([["k=1", "l=2"], []]);
  });
});

test.each<[string, () => unknown]>([
  ["options as an object", () => merged().put("k", 1, 500 as never)],
  ["options as an object", () => cluster.store.bucket("notes", "lww" as never)],
  ["options as an object", () => merged().get("k", new AbortController().signal as never)],
  ["an AbortSignal", () => merged().get("k", { signal: new AbortController() as never })],
  ["{ fence: lock.token }", () => linearizable().put("k", 1, { name: "z", token: 7 } as never)],
  [
    "{ ifVersion: read.version }",
    () => linearizable().put("k", 1, { kind: "absent", version: 0 } as never),
  ],
  ["after its options", () => merged().put("k", 1, READ as never, ...surplus({ ttlMs: 5 }))],
  ["after its options", () => linearizable().delete("k", {}, ...surplus({ fence: 5 }))],
  ["after its options", () => sets().remove("k", 1, {}, ...surplus({ seen: READ }))],
  ["{ type: set() }", () => cluster.store.bucket("carts", { type: set } as never)],
  ["a string of 32", () => merged().put("k", 1, { operationId: new Uint8Array(16) as never })],
  ["after its options", () => merged().put("k", 1, {}, ...surplus({ w: 1 }))],
  ["multiply seconds by 1000", () => merged().put("k", 1, { expiresAtMs: 60_000 })],
  ['"ttlMs" in its basis', () => siblings().put("k", 1, { ...READ, ttlMs: 5 } as never)],
  ['"fence" in its basis', () => siblings().delete("k", { ...READ, fence: 5 } as never)],
  ['no option "fence"', () => siblings().deleteMany([{ key: "k", ...READ, fence: 5 } as never])],
  ["as the basis", () => merged().put("k", 1, { kind: "absent", ...READ } as never)],
  ['no limit "quietMs"', () => new ScriptedCluster({ limits: { quietMs: 900 } as never })],
  [
    "another group",
    () =>
      merged()
        .group("a")
        .putMany([{ key: "k", value: 1, group: "b" }]),
  ],
  ['prefix is ""', () => merged().clear({ prefix: "" })],
  ['prefix is ""', () => linearizable().clear({ prefix: new Uint8Array(0) })],
  ["prefix is undefined", () => raw().clear({ prefix: undefined })],
  ["to is undefined", () => siblings().group("g").clear({ to: undefined })],
  ["queues of locks", () => cluster.store.lock(".waiters/z")],
  ["needs a data type", () => map({ tags: set as never })],
  [
    '"ifVersion" in its basis',
    () => cluster.store.rawBucket("scores").delete("k", { ifVersion: 1 } as never),
  ],
  ["a list of keys", () => merged().getMany("alice")],
  ["not Uint16Array", () => merged().get(new Uint16Array([300]) as never)],
  ["lone surrogate", () => map({ "\ud83d": counter() })],
  ["lone surrogate", () => siblings().clear({ prefix: "\ud83d" })],
  ["more than 100 levels", () => sets().add("k", nested(101))],
  ["more than 100 levels", () => sets().add("k", nested(50_000))],
  ["more than 1000 levels", () => merged().put("k", nested(1_001))],
  ["more than 1000 levels", () => merged().putMany([{ key: "k", value: nested(50_000) }])],
])("a wrong argument is refused with its cause: %s", (words, call) => expectRefusal(call, words));

test("a value may be nested as deep as the limit", async () => {
  await cluster.outcome(merged().putMany([{ key: "k", value: nested(1_000) }]));
  expect(puts()[0]?.value).toHaveLength(2_000);
});

test("calls with one signal share a listener, which ends all that are left", async () => {
  const stop = new AbortController();
  const { signal } = stop;
  await cluster.outcome(siblings().get("k", { signal }));
  expect(getEventListeners(signal, "abort")).toHaveLength(0);
  const calls = [raw(), siblings()].flatMap((bucket) =>
    ["a", "b"].map((key) => bucket.get(key, { signal }).catch(({ code }) => code)),
  );
  expect(getEventListeners(signal, "abort")).toHaveLength(1);
  stop.abort();
  expect((await cluster.outcome(Promise.all(calls))).result).toEqual(Array(4).fill("ABORTED"));
});

test("putMany stores what a hidden toJSON returns, as put does", async () => {
  const user = Object.defineProperty({ password: "secret" }, "toJSON", { value: () => "user" });
  const list = Object.assign([1], { toJSON: () => "list" });
  await cluster.outcome(merged().putMany([{ key: "k", value: [user, list] }]));
  expect(stored()).toEqual(['k=["user","list"]']);
});
