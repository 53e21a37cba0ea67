import { create, GetResponseSchema, Level, PutResponseSchema } from "@coterie/wire";
import { afterEach, expect, test } from "vitest";
import { type StoreOptions, set } from "../src/core.ts";
import { ScriptedCluster } from "./scripted-cluster.ts";

let cluster: ScriptedCluster;
let warnings: string[];

async function connect(options: StoreOptions): Promise<ScriptedCluster["store"]> {
  warnings = [];
  cluster = new ScriptedCluster({ onWarning: (sentence) => warnings.push(sentence), ...options });
  const answer = { receipt: {}, version: 1 };
  for (const node of ["a", "b", "c"]) {
    cluster.scripts.set(node, ({ body }) =>
      body.case === "get"
        ? { case: "get", value: create(GetResponseSchema, answer) }
        : { case: "put", value: create(PutResponseSchema, answer) },
    );
  }
  await cluster.open();
  return cluster.store;
}
afterEach(() => cluster.store.close());

/** The requests of a call that succeeds. */
async function sent(call: () => Promise<unknown>): Promise<unknown[]> {
  cluster.asked.length = 0;
  expect((await cluster.outcome(call())).result).not.toBeInstanceOf(Error);
  return cluster.asked.map(({ call: { body } }) => body.value);
}

test("the defaults of a connection hold in each kind of bucket, also for the read within a write", async () => {
  const store = await connect({ defaults: { strict: true, r: 3, w: 1 } });
  const [read, write] = [
    { strict: true, r: 3 },
    { strict: true, w: 1 },
  ];
  const notes = store.bucket<number>("notes");
  expect(await sent(() => notes.group("g").update("k", () => 1))).toMatchObject([read, write]);
  expect(await sent(() => notes.putMany([{ key: "k", value: 1, basis: "unseen" }]))).toMatchObject([
    write,
  ]);
  expect(await sent(() => store.rawBucket("notes").getMany(["k"]))).toMatchObject([read]);
  expect(await sent(() => store.bucket("carts", { type: set() }).get("k"))).toMatchObject([read]);
  const merged = store.bucket<number>("notes", { merge: Math.max });
  expect(await sent(() => merged.put("k", 1))).toMatchObject([{ strict: true }, write]);
  expect(warnings).toEqual([]);
});

test("a call has priority over its bucket, and that over the connection, also with a level against r", async () => {
  const store = await connect({ defaults: { strict: true, r: 3 } });
  const notes = store.bucket("notes", { defaults: { level: "one", timeoutMs: 100 } });
  const own = { strict: true, r: 0, level: Level.ONE, timeoutMs: 90 };
  expect(await sent(() => notes.get("k"))).toMatchObject([own]);
  expect(await sent(() => notes.get("k", { strict: false, r: 2 }))).toMatchObject([
    { strict: false, r: 2 },
  ]);
  const all = { r: 0, level: Level.ALL };
  expect(await sent(() => store.bucket("notes").get("k", { level: "all" }))).toMatchObject([all]);
});

test("a linearizable bucket takes only the time limit of the defaults, also as a raw bucket", async () => {
  const store = await connect({ defaults: { strict: true, level: "all", w: 3, timeoutMs: 100 } });
  const plain = { strict: false, level: Level.UNSPECIFIED, timeoutMs: 90 };
  const scores = store.bucket<number>("scores", { mode: "linearizable" });
  expect(await sent(() => scores.put("k", 1, { ifVersion: 1 }))).toMatchObject([
    { w: 0, ...plain },
  ]);
  expect(await sent(() => store.rawBucket("scores").get("k"))).toMatchObject([plain]);
});

test("strict of a call has priority over a default", async () => {
  const store = await connect({ defaults: { strict: true } });
  const get = (options: object) => store.bucket("notes").get("k", options);
  const sloppy = store.bucket("notes", { defaults: { strict: false } });
  for (const call of [() => get({}), () => sloppy.get("k", { strict: true })])
    expect(await sent(call)).toMatchObject([{ strict: true }]);
  for (const call of [() => get({ strict: false }), () => sloppy.get("k")])
    expect(await sent(call)).toMatchObject([{ strict: false }]);
  await expect(get({ strict: "yes" })).rejects.toThrow("true or false");
  expect(warnings).toEqual([]);
});

test.each([
  ["strict", "pass { strict: true }"],
  ["sloppy", "pass { strict: false }"],
])("the mode %s is refused in calls and defaults, and nothing is sent", async (mode, advice) => {
  const store = await connect({});
  const notes = store.bucket("notes");
  const options: object = { mode };
  const ofClass = new (class {
    get mode(): string {
      return mode;
    }
  })() as object;
  await expect(notes.get("k", options)).rejects.toThrow(advice);
  await expect(notes.get("k", ofClass)).rejects.toThrow(advice);
  await expect(notes.put("k", 1, "unseen", options)).rejects.toThrow(advice);
  await expect(notes.keys(options).next()).rejects.toThrow(advice);
  expect(() => store.bucket("notes", { defaults: options })).toThrow(advice);
  expect(() => new ScriptedCluster({ defaults: options })).toThrow(advice);
  expect(cluster.asked).toEqual([]);
});

test("a default in the wrong place, or a wrong one, is named", async () => {
  const store = await connect({});
  expect(() => new ScriptedCluster({ strict: true } as StoreOptions)).toThrow(
    "pass { defaults: { strict",
  );
  const open = (options: object) => () => store.bucket("notes", options);
  expect(open({ mode: "strict" })).toThrow("pass { defaults: { strict: true } }");
  expect(open({ defaults: { mode: "lww" } })).toThrow("pass { strict: true }");
  expect(open({ defaults: { ttlMs: 5 } })).toThrow('got "ttlMs"');
  expect(open({ defaults: "strict" })).toThrow("got strict");
  expect(open({ mode: "linearizable", defaults: { r: 1 } })).toThrow("needs a majority");
  expect(open({ mode: "lww", merge: Math.max })).toThrow("asks for another one");
  expect(open({ mode: "siblings", merge: "lww" })).toThrow("asks for another one");
});
