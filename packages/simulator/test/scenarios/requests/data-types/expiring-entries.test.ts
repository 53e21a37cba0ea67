import { counter, map, register, set } from "@coterie/client/core";
import { decodeUtf8, encodeUtf8 } from "@coterie/core";
import { rowsOnDisk } from "@coterie/shard-engine";
import { encodeVersions } from "@coterie/versions";
import { create, Error_Code, GetRequestSchema, UpdateRequestSchema } from "@coterie/wire";
import { afterEach, expect, it } from "vitest";
import { SdkProcess } from "../../../../src/clients/sdk-process.ts";
import { Scenario, type ScenarioOptions } from "../../../../src/scenario/scenario.ts";

let scenario: Scenario;
afterEach(() => scenario.close());

async function begin(options: ScenarioOptions = {}) {
  scenario = await Scenario.begin({ nodes: 3, ...options });
  const { world, cluster } = scenario;
  const { store } = await SdkProcess.start({ name: "app", world, cluster, random: world.random });
  await scenario.run(3_000);
  return store;
}

const until = <T>(call: Promise<T>) => scenario.world.until(call, 60_000);
const nextWindow = (ms: number) => scenario.run(ms - (scenario.world.time.nowMs() % ms));
const rowAt = (node: string) =>
  rowsOnDisk(scenario.machine(node).disk.copy()).find(({ bucket }) => bucket === "b")?.versions;
const PLACE = { bucket: "b", key: encodeUtf8("k") };
const ONE = { case: "increment", value: 1 } as const;
const text = (kind: "add" | "set", value: string) => ({
  case: kind,
  value: encodeUtf8(`"${value}"`),
});

/** Calls `Update` as a program in another language does. */
function update(node: string, act: object, fields: object = {}, path: string[] = []) {
  const changes = [{ path, act: act as typeof ONE }];
  const request = create(UpdateRequestSchema, { ...PLACE, changes, ...fields });
  return until(scenario.machine(node).storageNode!.clients.serve("update", request));
}

async function get(): Promise<string> {
  const { clients } = scenario.machine("n1").storageNode!;
  const read = await until(clients.serve("get", create(GetRequestSchema, { ...PLACE, r: 3 })));
  return "siblings" in read
    ? read.siblings.map(({ value }) => decodeUtf8(value)).join()
    : read.message;
}

it("each item expires by itself, and adding it again renews it", async () => {
  const online = (await begin()).bucket("b", { type: set<string>(), definition: { ttlMs: 1_000 } });
  await until(online.update("k", (items) => items.add("once", "twice")));
  await until(online.add("k", "long", { ttlMs: 5_000 }));
  await scenario.run(600);
  await until(online.add("k", "twice"));
  await scenario.run(600);
  expect(await get()).toBe('["long","twice"]');
  await scenario.run(600);
  await until(online.add("k", "new", { w: 3 }));
  expect(await get()).toBe('["long","new"]');
  expect(rowAt("n1")!.siblings).toHaveLength(2);
});

it("a busy rate limit does not grow, and is collected when it is no longer used", async () => {
  await begin({ collection: { graceMs: 2_000, intervalMs: 500 } });
  const sizes: number[] = [];
  for (let window = 0; window < 30; window++) {
    await nextWindow(500);
    for (const [i, node] of ["n1", "n2", "n3", "n1"].entries()) {
      const answer = await update(node, ONE, { ttlMs: 500, w: 3, wantValue: true });
      expect(answer).toMatchObject({ value: `${i + 1}` });
    }
    sizes.push(encodeVersions(rowAt("n1")!).length);
  }
  expect(Math.max(...sizes)).toBeLessThan(sizes[0]! + 10);
  await scenario.run(20_000);
  expect(["n1", "n2", "n3"].map(rowAt)).toEqual([undefined, undefined, undefined]);
});

// From level 9 on, a round drops the note even if it does not expire.
it("a counter that is cleared in its window begins at 0, and leaves nothing afterwards", async () => {
  const store = await begin({ collection: { graceMs: 0, intervalMs: 500 } });
  const calls = store.bucket("b", { type: counter() });
  await nextWindow(10_000);
  await until(calls.increment("k", 5, { ttlMs: 10_000 }));
  await until(calls.delete("k", { w: 3 }));
  // The note of the removal expires too, whether or not a round drops it.
  const notes = rowAt("n1")!.siblings.filter(({ tombstone }) => !tombstone);
  expect(notes.map(({ expiresAtMs }) => typeof expiresAtMs)).toEqual(["number"]);
  await scenario.run(5_000);
  expect((await until(calls.increment("k", 1, { ttlMs: 10_000 }))).value).toBe(1);
  await scenario.run(20_000);
  expect(rowAt("n1")).toBeUndefined();
});

it("an older value of a register expires with the one that has won", async () => {
  await begin();
  await update("n1", ONE, { w: 3 }, ["n"]);
  scenario.isolate("n1");
  await update("n1", text("set", "older"), { w: 1 }, ["r"]);
  await update("n2", text("set", "newer"), { ttlMs: 10_000 }, ["r"]);
  scenario.heal();
  await scenario.run(6_000);
  expect(await get()).toBe('{"n":1,"r":"newer"}');
  await scenario.run(5_000);
  expect(await get()).toBe('{"n":1}');
  await update("n1", ONE, {}, ["n"]);
  expect(await get()).toBe('{"n":2}');
});

it("a field that has expired can get another type", async () => {
  const store = await begin();
  await update("n1", text("add", "x"), { ttlMs: 100, w: 3 }, ["f"]);
  await scenario.run(200);
  const bucket = store.bucket("b", { type: map({ f: register<number>() }) });
  expect((await until(bucket.updateAndGet("k", ({ f }) => f.set(7)))).value).toEqual({ f: 7 });
});

it("a late copy of an addition does not live longer than the first", async () => {
  await begin();
  const begunAtMs = scenario.world.time.nowMs();
  const call = { ttlMs: 500, begunAtMs, operationId: new Uint8Array(16).fill(1), w: 3 };
  await update("n1", text("add", "short"), call);
  await scenario.run(1_000);
  await update("n1", text("add", "lasting"), { w: 3 });
  await update("n2", text("add", "short"), call);
  expect(await get()).toBe('["lasting"]');
});

it("a node whose clock is hours ahead drops nothing, and counts in the right window", async () => {
  await begin();
  await nextWindow(5_000);
  await scenario.run(100);
  await update("n1", ONE, { ttlMs: 5_000, w: 3 }, ["n"]);
  scenario.machine("n2").clock.offsetMs += 7_200_000;
  await update("n2", ONE, { ttlMs: 5_000 }, ["n"]);
  await update("n2", ONE, {}, ["all"]);
  expect(await get()).toBe('{"all":1,"n":2}');
  await nextWindow(5_000);
  expect(await get()).toBe('{"all":1}');
});

it("an increment is told the count of its own window, also if that ends during the write", async () => {
  await begin();
  expect(await update("n1", ONE, { ttlMs: 1, wantValue: true })).toMatchObject({ value: "1" });
});

it("a wrong time to live is refused, and creates no bucket", async () => {
  const store = await begin();
  for (const ttlMs of [0, -1, 0.5, Number.NaN, 1e20]) {
    const refusal = { code: Error_Code.INVALID, message: expect.stringContaining("ttl_ms") };
    expect(await update("n1", ONE, { ttlMs })).toMatchObject(refusal);
    const call = store.bucket("b", { type: counter() }).increment("k", 1, { ttlMs });
    await expect(call).rejects.toThrow(/ttlMs/);
  }
  expect((await until(store.buckets())).map(({ name }) => name)).not.toContain("b");
});
