// An update erases no value that it could not read, and shortens no life.
import type { Store } from "@coterie/client/core";
import type { NodeId } from "@coterie/core";
import { afterEach, expect, it } from "vitest";
import { SdkProcess } from "../../../src/clients/sdk-process.ts";
import { Scenario, type ScenarioOptions } from "../../../src/scenario/scenario.ts";

const MINUTE_MS = 60_000;
const ONE = { r: 1, w: 1, rMin: 1, wMin: 1 };
let scenario: Scenario;
afterEach(() => scenario.close());

const done = <T>(call: Promise<T>): Promise<T> => scenario.world.until(call, 120_000);
const outcome = (call: Promise<unknown>): Promise<unknown> => done(call.catch((error) => error));
const carts = (store: Store) => store.bucket<string[]>("story", { mode: "lww" });
const addTea = (cart: string[] = []): string[] => [...cart, "tea"];

async function begin({ bucket, ...options }: ScenarioOptions = {}): Promise<NodeId[]> {
  scenario = await Scenario.begin({ bucket: { mode: "lww", ...bucket }, ...options });
  return scenario.nodesOf("ada");
}

async function at(address: NodeId): Promise<Store> {
  const { world, cluster } = scenario;
  const storeOptions = { discover: false };
  const options = {
    name: `at-${address}`,
    world,
    cluster,
    random: world.random,
    address,
    storeOptions,
  };
  return (await SdkProcess.start(options)).store;
}

/** Returns programs on the side with two primaries of the key, and on the side with one. */
async function split(bucket: ScenarioOptions["bucket"] = {}): Promise<[Store, Store]> {
  const [one, two, three, four, five] = (await begin({ bucket })) as [NodeId, ...NodeId[]];
  const stores: [Store, Store] = [await at(one), await at(three!)];
  scenario.splitNetwork([one, two!, four!], [three!, five!]);
  await scenario.run(8_000);
  return stores;
}

it("an update and a touch behind a cut do not take a key for absent, but a get and a put go on", async () => {
  const [near, far] = (await split()).map(carts);
  await done(near!.update("ada", () => ["milk"], { ttlMs: MINUTE_MS }));
  expect(await outcome(far!.update("ada", addTea))).toMatchObject({
    code: "UNAVAILABLE",
    inDoubt: false,
    message: expect.stringContaining("to be sure that the key is absent"),
  });
  expect(await outcome(far!.touch("ada", { ttlMs: MINUTE_MS }))).toMatchObject({
    code: "UNAVAILABLE",
  });
  expect(await done(far!.get("ada"))).toMatchObject({
    kind: "absent",
    receipt: { intersects: false },
  });
  await done(far!.put("ada", ["coffee"]));
  await done(far!.update("ada", addTea));
  expect(await done(far!.get("ada"))).toMatchObject({ value: ["coffee", "tea"] });
});

it("an update of a new key with siblings works on both sides of a cut", async () => {
  for (const store of await split({ mode: "siblings" })) {
    const merged = store.bucket<string[]>("story", { merge: (a, b) => [...a, ...b] });
    expect(await done(merged.update("ada", addTea))).toMatchObject({ kind: "written" });
  }
});

it.each(["update", "touch"])(
  "with R=W=1, %s asks the primaries that have the key",
  async (call) => {
    const [one, two, three] = (await begin({ bucket: ONE })) as [NodeId, NodeId, NodeId];
    const [near, far] = [carts(await at(one)), carts(await at(three))];
    for (const id of [two, three]) scenario.machine(id).disk.isFull = true;
    await done(near.put("ada", ["milk"]));
    expect(await done(far.get("ada"))).toMatchObject({ kind: "absent" });
    if (call === "touch") expect(await done(far.touch("ada", { ttlMs: MINUTE_MS }))).toBe(true);
    else {
      await done(far.update("ada", addTea));
      expect(await done(far.get("ada", { level: "all" }))).toMatchObject({
        value: ["milk", "tea"],
      });
    }
  },
);

it("the only owner is sure of an absent key, although N is 3", async () => {
  const [only] = await begin({ nodes: 1, bucket: { n: 3, ...ONE } });
  const bucket = carts(await at(only!));
  expect(await done(bucket.touch("ada", { ttlMs: MINUTE_MS }))).toBe(false);
  expect(await done(bucket.update("ada", addTea))).toMatchObject({ kind: "written" });
});

it.each([
  [60, {}, 60],
  [0.5, {}, 1],
  [60, { ttlMs: 2 * MINUTE_MS }, 2],
  [60, { keepExpiry: false }, 1],
])(
  "with a bucket's TTL of a minute, %d minutes and an update with %j leave %d",
  async (minutes, options, left) => {
    const [node] = await begin({ bucket: { ttlMs: MINUTE_MS } });
    const bucket = carts(await at(node!));
    await done(bucket.put("ada", [], { ttlMs: minutes * MINUTE_MS }));
    await done(bucket.update("ada", addTea, options));
    const expiresAtMs = expect.closeTo(scenario.world.time.nowMs() + left * MINUTE_MS, -3);
    expect(await done(bucket.get("ada"))).toMatchObject({ expiresAtMs });
  },
);

it("a transaction sees an expiry, and can hand it on", async () => {
  const [node] = await begin();
  const holds = (await at(node!)).bucket<string>("holds", { mode: "linearizable" });
  const expiresAtMs = Math.floor(scenario.world.time.nowMs()) + MINUTE_MS;
  await done(holds.put("old", "ada", { expiresAtMs }));
  const seen = await done(
    holds.transact(async (tx) => {
      const absent = await tx.expiresAtMs("new");
      tx.put("new", "ada", { expiresAtMs: await tx.expiresAtMs("old") });
      tx.put("old", "nobody");
      return [absent, await tx.expiresAtMs("new"), await tx.expiresAtMs("old")];
    }),
  );
  expect(seen).toEqual([undefined, expiresAtMs, undefined]);
  expect(await done(holds.get("new"))).toMatchObject({ expiresAtMs });
});
