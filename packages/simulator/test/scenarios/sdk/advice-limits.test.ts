// Each test runs into a limit of a cluster or a value, checks what the message advises, and does that.
import { map, register, type Store, type StoreOptions } from "@coterie/client/core";
import { afterEach, expect, it } from "vitest";
import { CounterLoad } from "../../../src/clients/counter-load.ts";
import { SdkProcess } from "../../../src/clients/sdk-process.ts";
import { orError } from "../../../src/clients/single-writes.ts";
import { Scenario, type ScenarioOptions } from "../../../src/scenario/scenario.ts";
import { operatorAt } from "../ring-changes/ring-operator.ts";

let scenario: Scenario;
let store: Store;
afterEach(() => scenario.close());

const done = <T>(call: Promise<T>): Promise<T> => scenario.world.until(call, 120_000);
const last = (name = "last") => store.bucket<unknown>(name, { mode: "lww" });
const bank = (name = "bank") => store.bucket<number>(name, { mode: "linearizable" });

async function connect(name: string, more: StoreOptions = {}): Promise<Store> {
  const { world, cluster } = scenario;
  const storeOptions = { timeoutMs: 10_000, ...more };
  return (await SdkProcess.start({ name, world, cluster, random: world.random, storeOptions }))
    .store;
}

async function begin(options: ScenarioOptions = { nodes: 3 }): Promise<void> {
  scenario = await Scenario.begin(options);
  store = await connect("app");
}

async function advised(call: Promise<unknown>, advice: string): Promise<void> {
  expect(await done(orError(call))).toMatchObject({
    code: "INVALID",
    message: expect.stringContaining(advice),
  });
}

it("one feed too many can be enabled when another is disabled", { tags: "long" }, async () => {
  await begin();
  for (let i = 0; i < 100; i++) await done(last(`b${i}`).enableFeed());
  await advised(last().enableFeed(), "at most 100 feeds: disable another one");
  await done(last("b0").disableFeed());
  await done(last().enableFeed());
  await done(last().feedCursor());
});

it("the keys of one linearizable bucket too many fit into another", {
  tags: "long",
  timeout: 600_000,
}, async () => {
  await begin();
  for (let i = 0; i < 1_000; i++) await done(bank(`b${i}`).get("k"));
  await advised(bank().put("k", 1), "put more keys into one of them");
  await done(bank("b0").group("bank").put("k", 1));
  expect(await done(bank("b0").group("bank").get("k"))).toMatchObject({ value: 1 });
});

it("a bucket with more replicas than a region has nodes is created with a smaller N", async () => {
  await begin({ regions: { eu: 4, us: 3 } });
  const withN = (n: number) => store.bucket("b", { definition: { n } }).put("k", 1, "unseen");
  await advised(withN(4), "choose a smaller N");
  await done(withN(3));
});

it("a cluster that has shrunk below N keeps its counts, and answers from N replicas after a join", async () => {
  await begin();
  const { log, random, time: timers } = scenario.world;
  const load = new CounterLoad({
    stores: [store],
    log,
    random,
    timers,
    timeoutMs: 3_000,
    stepsMax: 3,
  });
  const change = async (kind: "leave" | "join"): Promise<void> => {
    const id = (kind === "leave" ? "a" : "b").repeat(16);
    await operatorAt(scenario, "n1").begin({
      id,
      change: { case: kind, value: { nodes: ["n3"] } },
    });
    await scenario.run(30_000);
  };
  await change("leave");
  expect(load.tally).toEqual({ "increment ok": 18 });
  expect(await done(load.judge(2))).toEqual([]);
  await expect(done(last().get("k", { r: 3 }))).rejects.toThrow(
    'add others with "coterie ring join"',
  );
  await change("join");
  expect(await done(load.judge(3))).toEqual([]);
});

it("each region that an unknown one is answered with can be used", async () => {
  await begin({ regions: { eu: 3, us: 3 } });
  const { message } = (await orError(connect("lost", { region: "asia" }))) as Error;
  const regions = /use one of (.*)$/.exec(message)![1]!.split(", ");
  expect(regions).toEqual(["eu", "us"]);
  for (const region of regions) {
    store = await connect(region, { region });
    expect((await done(last().put("k", 1))).receipt.regions).toEqual([region]);
  }
});

it("a cursor of another cluster is replaced by a new one", async () => {
  await begin();
  await done(last().enableFeed());
  const old = await done(last().feedCursor());
  for (const node of scenario.cluster.nodes) {
    node.crash();
    node.wipe();
  }
  await scenario.cluster.startAll();
  store = await connect("again");
  await done(last().enableFeed());
  await advised(last().feed({ cursor: old }).next(), "take a new cursor");
  const cursor = await done(last().feedCursor());
  await done(last().put("k", 1));
  expect((await done(last().feed({ cursor }).next())).value).toMatchObject({
    entries: [{ key: "k" }],
  });
});

it("a value that JSON cannot hold is stored as its error says", async () => {
  await begin();
  const nested = (levels: number): unknown => (levels === 0 ? 1 : [nested(levels - 1)]);
  const later = Promise.resolve(1);
  for (const [advice, wrong, right] of [
    ["flatten it, or store it as text", nested(1_001), JSON.stringify(nested(1_001))],
    ["is a function: store data alone", { x: 1, twice: () => 2 }, { x: 1 }],
    ["is a symbol: store it as text", [Symbol("a")], ["a"]],
    ["is a Promise: await it first", [later], [await later]],
  ] as const) {
    await advised(last().put("k", wrong), advice);
    await done(last().put("k", right));
    expect(await done(last().get("k"))).toMatchObject({ value: right });
  }
});

it("maps that are nested too deep fit when they are flatter", async () => {
  await begin();
  // The type of the innermost map stands for that of all.
  const innermost = map({ a: register<number>() });
  const maps = (levels: number): typeof innermost =>
    levels === 1 ? innermost : map({ a: maps(levels - 1) as never });
  const write = async (levels: number) =>
    store.bucket("maps", { type: maps(levels) }).update("k", (changes) => {
      let inner = changes;
      for (let i = 1; i < levels; i++) inner = inner.a as never;
      inner.a.set(1);
    });
  await advised(write(33), "more than 32 levels deep: flatten them");
  await done(write(32));
});
