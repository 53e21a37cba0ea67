import { BucketMode, type ClientCall } from "@coterie/wire";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { type BucketDefinition, CoterieError, type ManyError, register } from "../src/core.ts";
import { shortageOfOwners } from "../src/definitions/bucket-guard.ts";
import { obey, ScriptedCluster } from "./scripted-cluster.ts";

let cluster: ScriptedCluster;
const notes = () => cluster.store.bucket<string>("notes");
const collect = async (entries: AsyncIterable<unknown>) => {
  for await (const _ of entries);
};

beforeEach(async () => {
  cluster = new ScriptedCluster();
  await cluster.open();
});
afterEach(() => cluster.store.close());

const { NaN: NONE, POSITIVE_INFINITY: ENDLESS } = Number;
const COUNTS = [0, -1, 1.5, 256, 2 ** 32, NONE, ENDLESS, "2"] as number[];
const TIMES = [0, -1, 2 ** 31, 2 ** 32, NONE, ENDLESS, "500"] as number[];
const EXPIRIES = [-1, 1.5, 2 ** 53, NONE, ENDLESS] as number[];
const TTLS = [0, -1, 1.5, 2 ** 53, NONE, ENDLESS, "5"] as number[];
const BOUNDS = [0, -1, 1.5, NONE] as number[];
const NAMES = ["most", "", "toString"] as never[];

const calls: readonly [string, readonly unknown[], (value: never) => Promise<unknown>][] = [
  ["timeoutMs", TIMES, (timeoutMs) => notes().get("k", { timeoutMs })],
  ["timeoutMs", TIMES, (timeoutMs) => notes().put("k", "v", "unseen", { timeoutMs })],
  ["timeoutMs", TIMES, (timeoutMs) => notes().delete("k", seen, { timeoutMs })],
  ["timeoutMs", TIMES, (timeoutMs) => collect(notes().entries({ timeoutMs }))],
  ["r", COUNTS, (r) => notes().get("k", { r })],
  ["r", COUNTS, (r) => collect(notes().entries({ r }))],
  ["r", COUNTS, (r) => cluster.store.rawBucket("notes").get("k", { r })],
  ["w", COUNTS, (w) => notes().put("k", "v", "unseen", { w })],
  ["w", COUNTS, (w) => notes().delete("k", seen, { w })],
  ["w", COUNTS, (w) => notes().update("k", () => "v", { w })],
  ["expiresAtMs", EXPIRIES, (expiresAtMs) => notes().put("k", "v", "unseen", { expiresAtMs })],
  ["ttlMs", TTLS, (ttlMs) => notes().put("k", "v", "unseen", { ttlMs })],
  ["ttlMs", [5], (ttlMs) => notes().put("k", "v", "unseen", { ttlMs, expiresAtMs: 4e12 })],
  ["definition.ttlMs", TTLS.slice(1), (ttlMs) => defined({ ttlMs })],
  ["timeoutMs", TIMES, (timeoutMs) => merged().put("k", "v", { timeoutMs })],
  ["timeoutMs", TIMES, (timeoutMs) => merged().delete("k", { timeoutMs })],
  ["level", NAMES, (level) => notes().get("k", { level })],
  ["mode", NAMES, (mode) => notes().put("k", "v", "unseen", { mode } as object)],
  ["concurrency", BOUNDS, (concurrency) => notes().getMany(["k"], { concurrency })],
  ["concurrency", BOUNDS, (concurrency) => notes().putMany([], { concurrency })],
  ["concurrency", BOUNDS, (concurrency) => collect(notes().entries({ concurrency }))],
  ["retries", [-1, 1.5, NONE], (retries) => notes().update("k", () => "v", { retries })],
  ["definition.w", [-1, 1.5, 2 ** 32], (w) => defined({ w })],
];
const merged = () => cluster.store.bucket<string>("notes", { merge: (a) => a });
const seen = { context: new Uint8Array(0) };
const defined = (definition: BucketDefinition) =>
  cluster.store.bucket("new", { definition }).get("k");

describe("a number that no message or timer can hold is refused by name, and nothing is sent", () => {
  test.each(calls)("%s %j", async (name, values, call) => {
    for (const value of values) {
      const { result } = await cluster.outcome(call(value as never));
      expect(result).toMatchObject({ code: "INVALID", inDoubt: false });
      const shown = typeof value === "string" ? JSON.stringify(value) : String(value);
      expect((result as Error).message).toContain(`${name} is ${shown}; it must be `);
    }
    expect(cluster.asked).toEqual([]);
  });

  test("also as an option of a store", () => {
    const open = (options: ConstructorParameters<typeof ScriptedCluster>[0]) => () =>
      new ScriptedCluster(options);
    expect(open({ timeoutMs: ENDLESS })).toThrow(/^timeoutMs is Infinity/);
    expect(open({ callsMax: NONE })).toThrow(/^callsMax is NaN/);
    expect(open({ limits: { inFlightMax: 0 } })).toThrow(/^limits.inFlightMax is 0/);
    expect(open({ limits: { silenceMs: ENDLESS } })).toThrow(/^limits.silenceMs is Infinity/);
  });
});

test("valid numbers are sent: half milliseconds, the longest time, no expiry", async () => {
  const accepted = [
    notes().get("k", { timeoutMs: 0.5 + 1_000, r: 255 }),
    notes().put("k", "v", "unseen", { timeoutMs: 2 ** 31 - 1, expiresAtMs: 0, w: 1 }),
    notes().putMany([{ key: "k", value: "v", basis: "unseen" }], { concurrency: ENDLESS }),
  ];
  const { result } = await cluster.outcome(Promise.all(accepted));
  expect(result).toHaveLength(3);
});

test("a key that would be stored under another's bytes is refused, and so is a text that would come back changed", async () => {
  for (const key of ["a\ud800", "\udfff", "", "k".repeat(4097), 7 as unknown as string]) {
    const { result } = await cluster.outcome(notes().put(key, "v", "unseen"));
    expect(result).toMatchObject({ code: "INVALID" });
  }
  const words = cluster.store.bucket("notes", { encoding: "utf8" });
  const { result } = await cluster.outcome(words.put("k", "half \ud83d", "unseen"));
  expect(result).toMatchObject({ code: "INVALID" });
  expect(cluster.asked).toEqual([]);
});

test("a write without a basis is refused, and so is whatever else cannot be made into a call; none of it stays under way", async () => {
  const store = new ScriptedCluster({ callsMax: 1 });
  await store.open();
  const raw = store.store.rawBucket("notes");
  const value = { bytes: new Uint8Array(1), encoding: "bytes" } as const;
  for (const basis of [undefined, null, {}, "seen"] as never[]) {
    const { result } = await store.outcome(raw.put("k", value, basis));
    expect(result).toMatchObject({ code: "INVALID" });
  }
  for (const wrong of [{ bytes: "text" }, { bytes: undefined }, { encoding: "xml" }] as never[]) {
    const { result } = await store.outcome(
      raw.put("k", { ...value, ...(wrong as object) }, "unseen"),
    );
    expect(result).toMatchObject({ code: "INVALID" });
  }
  expect((await store.outcome(raw.get("k"))).result).toMatchObject({ siblings: [] });
  store.store.close();
});

test("a call that no message can carry fails alone and at once, whatever is beside it", async () => {
  const large = { context: new Uint8Array(9 << 20) };
  const before = Array.from({ length: 5 }, (_, i) => notes().get(`k${i}`));
  const absurd = cluster.outcome(notes().put("k", "v", large));
  const after = Array.from({ length: 5 }, (_, i) => notes().get(`l${i}`));
  const { result, tookMs } = await absurd;
  expect(result).toMatchObject({ code: "INVALID", inDoubt: false });
  expect(tookMs).toBeLessThan(5);
  expect(await Promise.all([...before, ...after])).toHaveLength(10);
});

test("a change of a data type counts with its size, as a put does, so that it cannot overfill a session", async () => {
  const small = new ScriptedCluster({ limits: { callBytesMax: 50_000 } });
  await small.open();
  const text = "x".repeat(100_000);
  const titles = small.store.bucket("carts", { type: register<string>() });
  const texts = small.store.bucket<string>("notes");
  for (const call of [titles.set("k", text), texts.put("k", text, "unseen")]) {
    expect((await small.outcome<unknown>(call)).result).toMatchObject({
      code: "INVALID",
      message: expect.stringMatching(/about 100\d{3} bytes/),
    });
  }
  small.store.close();
});

test("one write of many whose schema throws fails alone, and the others are written", async () => {
  const schema = {
    "~standard": {
      version: 1 as const,
      vendor: "test",
      validate: (value: unknown) => {
        if (value === "bad") throw new TypeError("a bug of the schema");
        return { value: value as string };
      },
    },
  };
  const bucket = cluster.store.bucket("notes", { schema });
  const entries = ["one", "bad", "two"].map((value) => ({
    key: value,
    value,
    basis: "unseen" as const,
  }));
  const { result } = await cluster.outcome(bucket.putMany(entries));
  expect(result).toBeInstanceOf(CoterieError);
  expect((result as ManyError).failures).toMatchObject([
    { key: "bad", error: { code: "INVALID", cause: new TypeError("a bug of the schema") } },
  ]);
  expect(cluster.asked).toHaveLength(2);
});

test("a merge or an encoding that there is not is refused with those that there are", () => {
  const open = (options: object) => () => cluster.store.bucket("notes", options);
  expect(open({ merge: "lastwrite" })).toThrow(/^merge is "lastwrite"; it must be "lww"/);
  expect(open({ merge: null })).toThrow(/^merge is null/);
  expect(open({ encoding: "text" })).toThrow(/^encoding is "text"; it must be json/);
});

test("a time to live is sent as the moment when it ends", async () => {
  const beganMs = cluster.time.nowMs();
  await cluster.outcome(notes().put("k", "v", "unseen", { ttlMs: 60_000 }));
  const { body } = cluster.asked[0]!.call;
  expect(body.case === "put" && body.value.expiresAtMs - beganMs).toBeGreaterThanOrEqual(60_000);
  expect(body.case === "put" && body.value.expiresAtMs - beganMs).toBeLessThan(61_000);
});

test("a zero in a definition stands for the default, for a new bucket and for one that exists", async () => {
  const define = ({ body }: ClientCall) =>
    body.case === "define"
      ? ({ case: "define", value: { ...body.value, n: 3, r: 2, w: 2 } } as const)
      : obey({ body } as ClientCall);
  for (const id of ["a", "b", "c"]) cluster.scripts.set(id, define);
  const definition = { n: 0, r: 0, w: 0, ttlMs: 0 };
  for (const name of ["new", "notes"]) {
    const read = cluster.store.bucket(name, { definition }).get("k");
    expect((await cluster.outcome<unknown>(read)).result).toMatchObject({ kind: "absent" });
  }
});

test("a bucket with more replicas than there are nodes is made with a warning", async () => {
  const warnings: string[] = [];
  const warned = new ScriptedCluster({ onWarning: (sentence) => warnings.push(sentence) });
  await warned.open();
  const define = (call: ClientCall) =>
    call.body.case === "define"
      ? ({ case: "define", value: call.body.value } as const)
      : obey(call);
  for (const id of ["a", "b", "c"]) warned.scripts.set(id, define);
  const open = (name: string, definition: BucketDefinition) =>
    warned.outcome(warned.store.bucket(name, { definition }).get("k"));
  await open("three", { n: 3, r: 2, w: 2 });
  expect(warnings).toEqual([]);
  expect((await open("four", { n: 4, r: 2, w: 3 })).result).toMatchObject({ kind: "absent" });
  expect((await open("nine", { n: 9, r: 5, w: 5 })).result).toMatchObject({ kind: "absent" });
  expect(warnings).toEqual([
    'bucket "four" keeps 4 copies of each key, and the cluster has 3 nodes that store data: there are 3 copies until "coterie ring join" adds more',
    'bucket "nine" keeps 9 copies of each key, and the cluster has 3 nodes that store data: reads ask for 5 of them and writes for 5, so that calls fail until "coterie ring join" adds more. For fewer nodes, define another bucket with n=3',
  ]);
  warned.store.close();
});

test("the warning for a linearizable bucket on one node does not say that calls fail", () => {
  const locks = { name: "locks", n: 3, r: 2, w: 2, mode: BucketMode.LINEARIZABLE };
  expect(shortageOfOwners(locks, 1)).toBe(
    'bucket "locks" keeps 3 copies of each key, and the cluster has 1 node that stores data: there is 1 copy until "coterie ring join" adds more',
  );
});

test("a read that has been JSON is no basis, and the refusal names what carries one", async () => {
  const copy = JSON.parse(JSON.stringify({ context: Uint8Array.of(1, 2) }));
  const { result } = await cluster.outcome(notes().put("k", "v", copy));
  expect(result).toMatchObject({
    code: "INVALID",
    message: expect.stringContaining("contextFromText"),
  });
});
