import { counter } from "@coterie/client/core";
import { encodeUtf8, type NodeId } from "@coterie/core";
import { isFailure } from "@coterie/node";
import {
  create,
  DeleteRequestSchema,
  GetRequestSchema,
  Level,
  PutRequestSchema,
  TouchRequestSchema,
} from "@coterie/wire";
import { afterEach, expect, it } from "vitest";
import { textOf } from "../../../src/clients/client-answer.ts";
import { SdkProcess } from "../../../src/clients/sdk-process.ts";
import { orError } from "../../../src/clients/single-writes.ts";
import { Scenario, type ScenarioOptions } from "../../../src/scenario/scenario.ts";

const HOUR_MS = 3_600_000;
const KEY = { bucket: "story", key: encodeUtf8("k") };
const ONE = { level: Level.ONE };
let scenario: Scenario;
afterEach(() => scenario.close());

async function begin(options: ScenarioOptions = {}): Promise<void> {
  scenario = await Scenario.begin({ nodes: 3, bucket: { mode: "lww" }, ...options });
}

const inMs = (ms: number): number => Math.floor(scenario.world.time.nowMs()) + ms;
const at = (node: NodeId) => scenario.machine(node).storageNode!.clients;

async function ok<T extends object>(call: Promise<T>) {
  const answer = await scenario.world.until(call, 60_000);
  if (isFailure(answer)) throw new Error(answer.message);
  return answer as Exclude<T, { code: number }>;
}

function put(node: NodeId, text: string, ttlMs: number, more = {}) {
  const request = {
    ...KEY,
    value: encodeUtf8(text),
    expiresAtMs: inMs(ttlMs),
    level: Level.ALL,
    ...more,
  };
  return ok(at(node).serve("put", create(PutRequestSchema, request)));
}

function remove(node: NodeId, more = {}) {
  return ok(at(node).serve("delete", create(DeleteRequestSchema, { ...KEY, ...more })));
}

async function touch(node: NodeId, ttlMs: number, more = {}): Promise<boolean> {
  const request = create(TouchRequestSchema, { ...KEY, expiresAtMs: inMs(ttlMs), ...more });
  return (await ok(at(node).serve("touch", request, undefined))).found;
}

async function valuesAfter(ms: number): Promise<string[]> {
  scenario.heal();
  await scenario.run(ms);
  const { siblings } = await ok(at("n1").serve("get", create(GetRequestSchema, { ...KEY, r: 3 })));
  return siblings.map(({ value }) => textOf(value));
}

async function connect() {
  const { world, cluster } = scenario;
  return (await SdkProcess.start({ name: "app", world, cluster, random: world.random })).store;
}

it("a touch at any node extends a value, never shortens it, and does not revive it", async () => {
  await begin({ nodes: 5 });
  const stranger = scenario.nodesOf("k")[4]!;
  expect(await touch(stranger, 1_000)).toBe(false);
  await put("n1", "ada", 1_000);
  expect(await touch(stranger, 3_000)).toBe(true);
  expect(await touch(stranger, 500)).toBe(true);
  expect(await valuesAfter(2_500)).toEqual(["ada"]);
  expect(await valuesAfter(1_000)).toEqual([]);
  expect(await touch(stranger, HOUR_MS)).toBe(false);
  expect(await valuesAfter(0)).toEqual([]);
});

it("a value without an expiry gets none", async () => {
  await begin();
  await put("n1", "ada", 0, { expiresAtMs: 0 });
  expect(await touch("n2", 100)).toBe(true);
  expect(await valuesAfter(500)).toEqual(["ada"]);
});

it("a touch of the SDK takes the ttl of the bucket", async () => {
  await begin({ bucket: { mode: "lww", ttlMs: 2_000 } });
  const bucket = (await connect()).bucket("story", { merge: "lww" });
  await put("n1", "ada", 500);
  expect(await scenario.world.until(bucket.touch("k"), 1_000)).toBe(true);
  expect(await valuesAfter(1_500)).toEqual(["ada"]);
  expect(await valuesAfter(1_000)).toEqual([]);
});

it.each([
  ["n1", "n2"],
  ["n2", "n1"],
])("of two concurrent touches the longer one holds (at %s)", async (long, short) => {
  await begin();
  await put("n1", "ada", 1_000);
  scenario.isolate(long);
  await touch(long, HOUR_MS, ONE);
  await touch(short, 2_000, ONE);
  expect(await valuesAfter(3_000)).toEqual(["ada"]);
});

it.each([0, 60_000])(
  "a touch that loses to a delete %i ms ahead gets no higher timestamp",
  async (aheadMs) => {
    await begin();
    await put("n1", "ada", HOUR_MS, { begunAtMs: inMs(-HOUR_MS) });
    scenario.machine("n3").disk.isFull = true;
    if (aheadMs > 0) await shiftClocks(aheadMs);
    await remove("n1");
    if (aheadMs > 0) await shiftClocks(0);
    await scenario.run(20);
    scenario.machine("n3").disk.isFull = false;
    expect(await touch("n3", 2 * HOUR_MS, { ...ONE, w: 3 })).toBe(true);
    expect(await valuesAfter(3_000)).toEqual([]);
  },
);

it.each([
  ["n1", "n2", "n3"],
  ["n2", "n3", "n1"],
  ["n3", "n1", "n2"],
  ["n1", "n3", "n2"],
  ["n2", "n1", "n3"],
  ["n3", "n2", "n1"],
])(
  "a touch does not decide between a put at %s and a delete at %s with equal timestamps",
  async (putter, deleter, toucher) => {
    await begin();
    scenario.isolate(deleter);
    const begunAtMs = inMs(0);
    await put(putter, "ada", HOUR_MS, { begunAtMs, w: 2 });
    await remove(deleter, { begunAtMs, w: 1 });
    const [ofPut, ofDelete] = [putter, deleter].map(
      (node) => scenario.stored(node)[0]!.versions[0]!.dot.actor,
    );
    await touch(toucher, 2 * HOUR_MS, ONE);
    expect(await valuesAfter(1_000)).toEqual(ofPut! > ofDelete! ? ["ada"] : []);
  },
);

it("a late attempt does not extend what was put after the touch began", async () => {
  await begin();
  const begunAtMs = inMs(0);
  await scenario.run(500);
  await put("n1", "one-time code", 1_000);
  await touch("n2", HOUR_MS, { begunAtMs });
  expect(await valuesAfter(1_500)).toEqual([]);
});

function shiftClocks(ms: number): Promise<void> {
  for (const { clock } of scenario.cluster.nodes) clock.offsetMs = ms;
  return scenario.run(5_000);
}

it("a value with a timestamp from the future is not touched", async () => {
  await begin();
  await shiftClocks(HOUR_MS);
  await put("n1", "ada", 2 * HOUR_MS);
  await shiftClocks(0);
  await expect(touch("n1", 3 * HOUR_MS)).rejects.toThrow("timestamp from the future");
});

it.each(["put", "delete"])(
  "repair does not lift a touch over a %s with a timestamp from the future",
  async (kind) => {
    await begin();
    await put("n1", "ada", 3 * HOUR_MS);
    await shiftClocks(HOUR_MS);
    scenario.crash("n3");
    await (kind === "put" ? put("n1", "bob", 3 * HOUR_MS, { w: 2 }) : remove("n1"));
    scenario.isolate("n3");
    await shiftClocks(0);
    await scenario.start("n3");
    await scenario.run(5_000);
    expect(await touch("n3", 4 * HOUR_MS, ONE)).toBe(true);
    await scenario.run(11_000);
    expect(await valuesAfter(20_000)).toEqual(kind === "put" ? ["bob"] : []);
  },
);

it("a touch that cannot be meant is refused with the cause, and creates no bucket", async () => {
  await begin({
    otherKeys: new Map([
      ["a", "types"],
      ["b", "linearizable"],
    ]),
  });
  await put("n1", "milk", 1_000, { bucket: "carts" });
  const store = await connect();
  for (const [name, options, cause] of [
    ["carts", { ttlMs: 1 }, "keeps siblings"],
    ["types", { ttlMs: 1 }, "has data types"],
    ["linearizable", { ttlMs: 1 }, "is linearizable"],
    ["typo", { ttlMs: 1 }, 'there is no bucket "typo"'],
    ["story", {}, "has no ttl"],
    ["story", { ttlMs: 0 }, "above 0"],
    ["story", { ttlMs: -1 }, "above 0"],
    ["story", { ttl: 60 }, 'no option "ttl"'],
    ["story", 60, "such as { ttlMs }"],
    ["story", { ttlMs: 1, w: 4 }, "w=4 can never be met"],
  ] as const) {
    const call = orError(store.rawBucket(name).touch("k", options as object));
    expect(await scenario.world.until(call, 60_000)).toMatchObject({
      inDoubt: false,
      message: expect.stringContaining(cause),
    });
  }
  await expect(touch("n1", 0, { expiresAtMs: -1 })).rejects.toThrow("expires_at_ms");
  const { buckets } = scenario.machine("n1").storageNode!.operators.listBuckets();
  expect(buckets.map(({ name }) => name)).not.toContain("typo");
});

it("a bucket object that has no touch tells plain JavaScript what to do", async () => {
  await begin();
  const store = await connect();
  for (const [bucket, advice] of [
    [store.bucket("a"), 'mode: "lww"'],
    [store.bucket("b", { type: counter() }), "add an entry again"],
    [store.bucket("c", { mode: "linearizable" }), "ifVersion"],
  ] as const) {
    // @ts-expect-error The compiler refuses the call.
    await expect(bucket.touch("k", { ttlMs: 1 })).rejects.toMatchObject({
      code: "INVALID",
      message: expect.stringContaining(advice),
    });
  }
});

it("a slow touch does not bring back a value whose delete was collected meanwhile", async () => {
  await begin({ collection: { graceMs: 0, intervalMs: 300 } });
  const [leader, toucher, slow] = scenario.nodesOf("k") as [NodeId, NodeId, NodeId];
  await put(leader, "ada", HOUR_MS);
  scenario.world.network.hold(slow, toucher);
  const asked = { ...KEY, expiresAtMs: inMs(2 * HOUR_MS), level: Level.ALL, timeoutMs: 8_000 };
  const touching = at(toucher).serve("touch", create(TouchRequestSchema, asked), undefined);
  await scenario.run(50);
  await remove(leader, { w: 3 });
  await scenario.run(1_500);
  expect(scenario.stored(toucher)).toEqual([]);
  scenario.world.network.release(slow, toucher);
  await scenario.world.until(touching, 60_000);
  expect(await valuesAfter(1_000)).toEqual([]);
});
