// Increments of linearizable keys.
import { CoterieError, type LinearizableBucket, type Store } from "@coterie/client/core";
import { encodeUtf8 } from "@coterie/core";
import { create, Error_Code, type IncrementRequest, IncrementRequestSchema } from "@coterie/wire";
import { afterEach, expect, it } from "vitest";
import { SdkProcess } from "../../../src/clients/sdk-process.ts";
import { orError } from "../../../src/clients/single-writes.ts";
import type { Message } from "../../../src/recording/messages.ts";
import { Scenario, type ScenarioOptions } from "../../../src/scenario/scenario.ts";

const SAFE = Number.MAX_SAFE_INTEGER;
const HOUR_MS = 3_600_000;
const OWN_ID = "ab".repeat(16);

let scenario: Scenario;
let store: Store;
let numbers: LinearizableBucket<number>;
let sent: Message[];
afterEach(() => scenario.close());

const done = <T>(call: Promise<T>) => scenario.world.until(call, 120_000);
const told = <T>(call: Promise<T>) => done(orError(call));
const open = (at: Store) => at.bucket<number>("linearizable", { mode: "linearizable" });
const stored = async (key = "k") => ({ value: undefined, ...(await done(numbers.get(key))) });
const expiry = async () => ({ expiresAtMs: undefined, ...(await stored()) }).expiresAtMs;

async function program(name: string): Promise<Store> {
  const { world, cluster } = scenario;
  const parts = { name, world, cluster, random: world.random, storeOptions: { timeoutMs: 9_000 } };
  return (await SdkProcess.start(parts)).store;
}

async function begin(options: ScenarioOptions = {}): Promise<void> {
  sent = [];
  const otherKeys = new Map([["k", "linearizable"]] as const);
  const onMessage = (message: Message): void => void sent.push(message);
  scenario = await Scenario.begin({ nodes: 3, otherKeys, onMessage, ...options });
  store = await program("app");
  numbers = open(store);
}

async function count(times: number): Promise<void> {
  for (let i = 0; i < times; i++) await done(numbers.increment("k"));
}

/** No node remembers more than its disk has. */
async function restart(): Promise<void> {
  scenario.crash("n1", "n2", "n3");
  await scenario.start("n1", "n2", "n3");
  await scenario.run(5_000);
}

/** One attempt of the same operation, as plain gRPC sends it. */
function attempt(fields: Partial<Omit<IncrementRequest, "$typeName" | "$unknown">>, at = "n1") {
  const operationId = new Uint8Array(16).fill(7);
  const message = { bucket: "linearizable", key: encodeUtf8("k"), operationId, ...fields };
  const { clients } = scenario.machine(at).storageNode!;
  return done(clients.serve("increment", create(IncrementRequestSchema, message)));
}

it("an increment is one request, and its number is an ordinary value", async () => {
  await begin();
  expect(await done(numbers.increment("k"))).toMatchObject({ value: 1 });
  expect(sent.filter(({ from, key }) => from === "app" && key === "k")).toHaveLength(1);
  await done(numbers.update("k", (value) => value! * 10));
  await done(numbers.transact(async (tx) => tx.put("k", (await tx.get("k"))! + 5)));
  const { value, version } = await done(numbers.increment("k", -20));
  expect(value).toBe(-5);
  await restart();
  expect(await stored()).toMatchObject({ value, version });
  expect((await done(numbers.range())).entries).toMatchObject([{ key: "k", value }]);
  await done(numbers.delete("k"));
  expect(await done(numbers.increment("k", 2))).toMatchObject({ value: 2 });
  expect(await done(numbers.group("g").increment("k"))).toMatchObject({ value: 1 });
});

it("a watch and the feed see an increment", async () => {
  await begin();
  await done(numbers.enableFeed());
  const cursor = await done(numbers.feedCursor());
  const watch = numbers.watch("k");
  await done(watch.next());
  await done(numbers.increment("k", 7));
  expect((await done(watch.next())).value).toMatchObject({ value: 7 });
  const feed = numbers.feed({ cursor });
  expect((await done(feed.next())).value).toMatchObject({ entries: [{ read: { value: 7 } }] });
  await done(Promise.all([watch.return(), feed.return()]));
});

it("a refusal tells the number, and writes nothing", async () => {
  await begin();
  const refusal = { code: "OUT_OF_RANGE", inDoubt: false, retryable: false };
  expect(await told(numbers.increment("k", -1, { min: 0 }))).toMatchObject({
    ...refusal,
    value: 0,
  });
  expect(await stored()).toMatchObject({ kind: "absent" });
  const { version } = await done(numbers.increment("k", 3, { min: 3, max: 3 }));
  sent = [];
  expect(await told(numbers.increment("k", 1, { max: 3 }))).toMatchObject({ ...refusal, value: 3 });
  expect(sent.filter(({ phase }) => phase === "accept")).toEqual([]);
  expect(await stored()).toMatchObject({ value: 3, version });
});

it("a burst gets each number once, up to the limit, and its calls share rounds", async () => {
  await begin();
  const calls = Array.from({ length: 600 }, () => orError(numbers.increment("k", 1, { max: 500 })));
  const results = await done(Promise.all(calls));
  const given = results.flatMap((each) => (each instanceof CoterieError ? [] : each.value));
  expect(given.sort((a, b) => a - b)).toEqual(Array.from({ length: 500 }, (_, i) => i + 1));
  const errors = results.flatMap((each) => (each instanceof CoterieError ? each.code : []));
  expect(new Set(errors)).toEqual(new Set(["OUT_OF_RANGE"]));
  expect(sent.filter(({ phase }) => phase === "accept").length).toBeLessThan(600);
});

it.each([SAFE, -SAFE])("a number stays exact up to %i, and goes no further", async (end) => {
  await begin();
  await done(numbers.increment("k", end));
  const refusal = { code: "OUT_OF_RANGE", value: end };
  expect(await told(numbers.increment("k", Math.sign(end)))).toMatchObject(refusal);
  expect(await done(numbers.increment("k", -end))).toMatchObject({ value: 0 });
});

it("only a whole number in JSON is counted", async () => {
  await begin();
  const raw = store.rawBucket("linearizable");
  const after = async (text: string, encoding: "json" | "utf8" = "json") => {
    await done(raw.put("k", { bytes: encodeUtf8(text), encoding }, "unseen"));
    const result = await told(raw.increment("k"));
    return result instanceof CoterieError ? result.code : result.value;
  };
  for (const text of ["1.5", '"5"', "null", "[5]", "9007199254740992", "1.00000000000000000001"])
    expect(await after(text), text).toBe("NOT_A_NUMBER");
  expect(await after("5", "utf8")).toBe("NOT_A_NUMBER");
  expect([await after(" 5\n"), await after("5.0"), await after("1e2")]).toEqual([6, 6, 101]);
});

it("wrong numbers, options and buckets are refused with the reason", async () => {
  await begin();
  const validate = (value: unknown) => ({ value: value as number });
  const schema = { "~standard": { version: 1, vendor: "test", validate } } as const;
  await done(store.bucket("plain", { mode: "lww" }).put("k", 1));
  for (const [call, words] of [
    [() => numbers.increment("k", 0.5), "by is 0.5"],
    [() => numbers.increment("k", 1, { min: 2, max: 1 }), "max is 1"],
    [() => numbers.increment("k", 1, { sinceVersion: 1 }), "no operationId"],
    [() => numbers.increment("k", 1, { ifVersion: 1 } as object), 'no option "ifVersion"'],
    [() => store.bucket("linearizable", { mode: "linearizable", schema }).increment("k"), "schema"],
    [() => store.rawBucket("plain").increment("k"), "is not linearizable"],
    [() => store.rawBucket("none").increment("k"), "there is no bucket"],
  ] as const) {
    const refusal = { code: "INVALID", message: expect.stringContaining(words) };
    expect(await told(call())).toMatchObject(refusal);
  }
  for (const fields of [{ by: Number.NaN }, { max: 2 ** 53 }, { min: 1, max: 0 }, { ttlMs: 0 }])
    expect(await attempt(fields)).toMatchObject({ code: Error_Code.INVALID });
  expect(await stored()).toMatchObject({ kind: "absent" });
});

it("a number beyond a limit may move towards it, and in no other way", async () => {
  await begin();
  const after = async (value: number, by: number) => {
    await done(numbers.put("k", value));
    const result = await told(numbers.increment("k", by, { min: 3, max: 5 }));
    return result instanceof CoterieError
      ? result.message.match(/(below|above) \d/)?.[0]
      : result.value;
  };
  expect([await after(9, -1), await after(9, -6), await after(0, 1)]).toEqual([8, 3, 1]);
  for (const [value, by, limit] of [
    [9, 1, "above 5"],
    [9, 0, "above 5"],
    [9, -7, "below 3"],
    [0, -1, "below 3"],
    [0, 0, "below 3"],
    [0, 6, "above 5"],
  ] as const)
    expect(await after(value, by), `${value} + ${by}`).toBe(limit);
});

it("a quota lives from its first increment on, and begins anew when its time is over", async () => {
  await begin();
  const use = () => told(numbers.increment("k", 1, { max: 2, ttlMs: 60_000 }));
  const { time } = scenario.world;
  await scenario.run(90_000 - (time.nowMs() % 60_000));
  const firstMs = time.nowMs();
  await use();
  await scenario.run(50_000);
  await done(numbers.increment("k"));
  const expiresAtMs = (await expiry())!;
  expect(expiresAtMs).toBeCloseTo(firstMs + 60_000, -3);
  const refusal = (await use()) as CoterieError;
  expect(refusal).toMatchObject({ code: "OUT_OF_RANGE", value: 2, expiresAtMs, retryable: false });
  expect(refusal.message).toContain("The number expires in 10s");
  await scenario.run(refusal.retryAfterMs!);
  expect(await use()).toMatchObject({ value: 1, kind: "written" });
  expect(await expiry()).toBeCloseTo(firstMs + 120_000, -3);
});

it("an increment keeps the expiry of a put, and gives one to a number that has none", async () => {
  await begin();
  const nowMs = Math.floor(scenario.world.time.nowMs());
  await done(numbers.put("k", 1, { expiresAtMs: nowMs + HOUR_MS }));
  await done(numbers.increment("k", 1, { ttlMs: 5_000 }));
  expect(await expiry()).toBe(nowMs + HOUR_MS);
  await done(numbers.transact(async (tx) => tx.put("k", 1)));
  const refusal = await told(numbers.increment("k", 1, { max: 1, ttlMs: 5_000 }));
  expect(refusal).toMatchObject({ code: "OUT_OF_RANGE", retryAfterMs: undefined });
  expect(refusal).not.toHaveProperty("expiresAtMs");
  await done(numbers.increment("k", 1, { ttlMs: 5_000 }));
  expect(await expiry()).toBeCloseTo(nowMs + 5_000, -3);
});

it("repeats change no expiry, and a repeated refusal never tells that of another number", async () => {
  await begin();
  const { version: sinceVersion } = await done(numbers.put("k", 0));
  const terms = { max: 1, ttlMs: HOUR_MS, sinceVersion, retry: true };
  const first = () => attempt({ ...terms, operationId: new Uint8Array(16).fill(8) });
  await first();
  const refusal = { code: Error_Code.OUT_OF_RANGE, value: 1, expiresAtMs: (await expiry())! };
  expect(await attempt(terms)).toMatchObject(refusal);
  await done(numbers.increment("k", -1));
  await restart();
  expect(await first()).toMatchObject({ value: 1 });
  expect(await expiry()).toBe(refusal.expiresAtMs);
  expect(await attempt(terms, "n2")).toMatchObject(refusal);
  await done(numbers.put("k", 0, { ttlMs: 2 * HOUR_MS }));
  await restart();
  const late = await attempt(terms);
  expect(late).toMatchObject({ code: Error_Code.OUT_OF_RANGE, value: 1 });
  expect(late).not.toHaveProperty("expiresAtMs");
});

it.each([HOUR_MS, -HOUR_MS])(
  "a coordinator whose clock is off by %i ms counts by the others",
  async (offMs) => {
    await begin();
    const { coordinator } = (await done(numbers.increment("k"))).receipt;
    scenario.machine(coordinator).clock.offsetMs += offMs;
    await scenario.run(30_000);
    const nowMs = scenario.world.time.nowMs();
    const use = () => told(numbers.increment("k", 1, { max: 2, ttlMs: 2 * HOUR_MS }));
    expect(await use()).toMatchObject({ receipt: { coordinator } });
    const { expiresAtMs, retryAfterMs } = (await use()) as CoterieError;
    expect(expiresAtMs).toBeCloseTo(nowMs + 2 * HOUR_MS, -3);
    expect(retryAfterMs).toBeCloseTo(2 * HOUR_MS, -3);
  },
);

it("a time to live does not begin early if one of two clocks is behind, and the third is unknown", async () => {
  await begin();
  scenario.crash("n1", "n2", "n3");
  scenario.machine("n2").clock.offsetMs -= HOUR_MS;
  await scenario.start("n1", "n2");
  await scenario.run(30_000);
  const nowMs = scenario.world.time.nowMs();
  await done(numbers.increment("k", 1, { ttlMs: 2 * HOUR_MS }));
  expect(await expiry()).toBeCloseTo(nowMs + 2 * HOUR_MS, -4);
});

it("an increment obeys and raises the fence of its key", async () => {
  await begin();
  await done(numbers.increment("k", 1, { fence: 5 }));
  expect(await told(numbers.increment("k", 1, { fence: 4 }))).toMatchObject({ code: "FENCED" });
  expect(await told(numbers.put("k", 0, { fence: 4 }))).toMatchObject({ code: "FENCED" });
});

it("a repeat in another process gets its own number, or is in doubt, and never counts", async () => {
  await begin();
  const other = open(await program("other"));
  const { operationId } = await done(numbers.increment("k", -2));
  const repeat = () => told(other.increment("k", -2, { operationId, timeoutMs: 1_000 }));
  await count(5);
  await restart();
  expect(await repeat()).toMatchObject({ value: -2 });
  await count(100);
  expect(
    await told(open(await program("third")).increment("k", -2, { operationId })),
  ).toMatchObject({ value: -2 });
  await restart();
  const late = open(await program("late"));
  await done(late.get("k"));
  expect(await told(late.increment("k", -2, { operationId, timeoutMs: 1_000 }))).toMatchObject({
    code: "IN_DOUBT",
  });
  expect(await stored()).toMatchObject({ value: 103 });
});

it("with a floor of the caller, any process may make the first call or a repeat", async () => {
  await begin();
  const { version: sinceVersion } = await done(numbers.increment("k", 0));
  const call = async (name: string) =>
    told(open(await program(name)).increment("k", 5, { operationId: OWN_ID, sinceVersion }));
  expect(await call("first")).toMatchObject({ value: 5 });
  await count(20);
  expect(await call("second")).toMatchObject({ value: 5 });
  await restart();
  expect(await call("third")).toMatchObject({ code: "IN_DOUBT", refusal: { cannotTell: true } });
  expect(await stored()).toMatchObject({ value: 25 });
});

it("a first attempt that wakes after its retry was refused does not count", async () => {
  await begin();
  const { version: sinceVersion } = await done(numbers.put("k", 0));
  const terms = { by: -1, min: 0, sinceVersion };
  const refusal = { code: Error_Code.OUT_OF_RANGE, value: 0 };
  expect(await attempt({ ...terms, retry: true })).toMatchObject(refusal);
  await done(numbers.put("k", 10));
  expect(await attempt(terms, "n2")).toMatchObject(refusal);
  await count(10);
  await restart();
  expect(await attempt(terms, "n3")).toMatchObject({ code: Error_Code.VERSION_MISMATCH });
  expect(await stored()).toMatchObject({ value: 20 });
});

it("an increment goes around a frozen coordinator, and counts once", async () => {
  await begin();
  await count(20);
  const { coordinator } = (await done(numbers.increment("k"))).receipt;
  scenario.machine(coordinator).pause();
  expect(await done(numbers.increment("k"))).toMatchObject({ value: 22 });
  await count(20);
  scenario.machine(coordinator).resume();
  await scenario.run(2_000);
  expect(await stored()).toMatchObject({ value: 42 });
});

it("an increment in doubt is repeated with the id of its error, and counts once", async () => {
  await begin();
  await count(10);
  const { network } = scenario.world;
  const nodes = scenario.cluster.nodes.map(({ clientAddress }) => clientAddress);
  for (const node of nodes) network.hold(node, "app");
  const error = await told(numbers.increment("k", 5, { timeoutMs: 500 }));
  expect(error).toMatchObject({ code: "IN_DOUBT" });
  for (const node of nodes) network.release(node, "app");
  await count(30);
  const { operationId } = error;
  expect(await told(numbers.increment("k", 6, { operationId }))).toMatchObject({ code: "INVALID" });
  expect(await done(numbers.increment("k", 5, { operationId }))).toMatchObject({ value: 15 });
  expect(await stored()).toMatchObject({ value: 45 });
});

it("the row of a deleted key keeps none of its numbers", async () => {
  await begin();
  const { version: sinceVersion } = await done(numbers.increment("k"));
  await attempt({ sinceVersion });
  await done(numbers.delete("k"));
  await restart();
  const doubt = { code: Error_Code.IN_DOUBT, cannotTell: true };
  expect(await attempt({ sinceVersion, retry: true })).toMatchObject(doubt);
  expect(await stored()).toMatchObject({ kind: "absent" });
});
