import { type Store, type StoreOptions, set } from "@coterie/client/core";
import { afterEach, expect, it } from "vitest";
import { SdkProcess } from "../../../src/clients/sdk-process.ts";
import { Scenario, type ScenarioOptions } from "../../../src/scenario/scenario.ts";

const EU = ["eu1", "eu2", "eu3"];
const KEYS = Array.from({ length: 30 }, (_, i) => `k${i}`).sort();
const STRICT = { strict: true } as const;
const EACH = { regions: "each" } as const;

let scenario: Scenario;
let messages: Parameters<NonNullable<ScenarioOptions["onMessage"]>>[0][];
let apps: number;
afterEach(() => scenario.close());

async function begin(options: ScenarioOptions = { regions: { eu: 3, us: 3 } }): Promise<void> {
  messages = [];
  apps = 0;
  scenario = await Scenario.begin({ onMessage: (each) => messages.push(each), ...options });
}

const until = <T>(call: Promise<T>): Promise<T> => scenario.world.until(call, 60_000);
const story = (store: Store) => store.bucket<string>("story");

/** Without `region`, the process is near to all nodes and has all of them as seeds. */
async function open(storeOptions: StoreOptions = {}, region?: string): Promise<Store> {
  const { world, cluster } = scenario;
  const where = { name: `app${++apps}`, world, cluster, random: world.random, region };
  return (await SdkProcess.start({ storeOptions: { timeoutMs: 5_000, ...storeOptions }, ...where }))
    .store;
}

async function regionsOf(store: Store, options = {}): Promise<readonly string[] | undefined> {
  return (await until(story(store).get("k", options))).receipt.regions;
}

async function keysOf(store: Store, options = {}): Promise<string[]> {
  const keys: string[] = [];
  for await (const { key } of story(store).keys(options)) keys.push(key);
  return keys.sort();
}

it.each([true, false])(
  "with seeds of two regions, a client keeps one (discover: %s)",
  async (discover) => {
    await begin({ regions: { eu: 4, us: 4 } });
    const warnings: string[] = [];
    const onWarning = (sentence: string): void => void warnings.push(sentence);
    const eu = await open({ discover, onWarning });
    const us = await open({ discover, onWarning, region: "us" }).catch((error) =>
      expect.fail(String(error)),
    );
    for (const key of KEYS) {
      await until(story(eu).put(key, "v", "unseen"));
      await until(Promise.all([eu.buckets(), us.buckets()]));
      expect([await regionsOf(eu), await regionsOf(us)]).toEqual([["eu"], ["us"]]);
    }
    await scenario.run(500);
    expect(await until(keysOf(us, { r: 1 }))).toEqual(KEYS);
    expect(warnings).toEqual([expect.stringContaining("this client uses eu")]);
  },
);

it("an unknown zone gets a warning with the choices, and calls work", async () => {
  await begin({ regions: { eu: 3, us: 3 }, zones: ["a", "b"] });
  const warnings: string[] = [];
  const store = await open({ zone: "c", onWarning: (each) => void warnings.push(each) }, "eu");
  expect(await regionsOf(store)).toEqual(["eu"]);
  expect(warnings).toEqual([expect.stringMatching(/region eu serves no zone "c".*one of a, b/)]);
});

it("unknown regions and values are refused with the choices", async () => {
  await begin({ regions: { eu: 3, us: 3 }, zones: ["a", "b"] });
  await expect(open({ region: "EU" })).rejects.toThrow(/no region "EU".*one of eu, us/);
  await expect(open({ failover: "no" as never })).rejects.toThrow("true or false");
  const store = await open();
  await expect(regionsOf(store, { regions: "all" })).rejects.toThrow("local or each");
  await expect(regionsOf(store, { eachRegion: true })).rejects.toThrow(
    /no option "eachRegion".* regions,/,
  );
  expect(() => store.bucket("b", { regions: "us" as never })).toThrow("local or each");
});

it("each as the default of a bucket holds for its calls, unless one says local", async () => {
  await begin();
  const store = await open({}, "eu");
  const notes = store.bucket<number>("notes", { merge: Math.max, ...EACH });
  const tags = store.bucket("tags", { type: set<string>(), ...EACH });
  const calls: (() => Promise<unknown>)[] = [
    () => notes.put("k", 1),
    () => notes.get("k"),
    () => notes.update("k", () => 2),
    () => notes.delete("k"),
    () => notes.group("g").put("k", 1),
    async () => (await notes.group("g").range()).entries[0],
    async () => (await notes.watch("k").next()).value,
    () => tags.add("k", "a"),
    () => tags.remove("k", "a"),
  ];
  for (const call of calls)
    expect(await until(call()), String(call)).toMatchObject({ receipt: { regions: ["eu", "us"] } });
  expect((await until(notes.get("k", { regions: "local" }))).receipt.regions).toEqual(["eu"]);
});

it("a listing with each has the keys that only another region has", async () => {
  await begin({ regions: { eu: 3, us: 3 }, roundTripMs: 300 });
  const [eu, us] = [await open({ region: "eu" }), await open({ region: "us" })];
  await until(story(us).put("new", "v", "unseen"));
  expect(await until(Promise.all([keysOf(eu), keysOf(eu, EACH)]))).toEqual([[], ["new"]]);
});

it("over a slow link, calls for each region are sent once", async () => {
  await begin({ regions: { eu: 3, us: 3 }, roundTripMs: 300 });
  const notes = story(await open({}, "eu"));
  for (const key of KEYS) await until(notes.put(key, "v", "unseen"));
  messages = [];
  await until(notes.put("k", "v", "unseen", EACH));
  await until(notes.get("k", EACH));
  const sent = messages.filter(({ from, key }) => from === "app1" && key === "k");
  expect(sent.map(({ kind }) => kind)).toEqual(["put", "get"]);
});

it("calls that wait for a silent region leave room for local ones", async () => {
  await begin();
  const store = await open({ callsMax: 20, limits: { inFlightMax: 2 } }, "eu");
  await regionsOf(store);
  scenario.cutRegion("us");
  const waiting = Promise.allSettled(KEYS.map((key) => story(store).put(key, "v", "unseen", EACH)));
  await scenario.run(500);
  expect(await regionsOf(store, { timeoutMs: 100 })).toEqual(["eu"]);
  expect((await until(waiting)).filter(({ status }) => status === "fulfilled")).toEqual([]);
});

it("only the calls that may do so fail over to the nearest region, and all come back", async () => {
  await begin({ regions: { eu: 3, ap: 3, us: 3 }, partitions: 4 });
  scenario.world.geography.setRoundTrips((a, b) => (a === "ap" || b === "ap" ? 200 : 60));
  const usual = await open({}, "eu");
  const always = await open({ failover: true }, "eu");
  const never = await open({ failover: false }, "eu");
  await until(story(usual).put("k", "v", "unseen", EACH));
  scenario.crash("eu1", "eu2");
  await scenario.run(3_000);
  expect(await regionsOf(usual, { r: 1 })).toEqual(["eu"]);

  scenario.crash("eu3");
  expect(await regionsOf(usual)).toEqual(["us"]);
  expect(await until(keysOf(usual))).toEqual(["k"]);
  expect(await regionsOf(always, STRICT)).toEqual(["us"]);
  expect(await regionsOf(usual, STRICT).then(String, String)).toMatch(
    /no node of region eu.*failover: true/,
  );
  await expect(regionsOf(usual, { monotonic: true })).rejects.toThrow("failover: true");
  await expect(regionsOf(never)).rejects.toMatchObject({ code: "UNAVAILABLE" });
  for (const discover of [true, false]) {
    const late = await open({ region: "eu", discover, failFast: true });
    expect(await regionsOf(late)).toEqual([expect.stringMatching(/ap|us/)]);
  }

  await scenario.start(...EU);
  await scenario.run(10_000);
  for (const store of [usual, always, never]) expect(await regionsOf(store)).toEqual(["eu"]);
});

it("a client of a region that leaves moves to one that stays", async () => {
  await begin({ regions: { eu: 3, us: 3 }, partitions: 4 });
  const store = await open({ region: "us" }, "us");
  await until(story(store).put("k", "v", "unseen", STRICT));
  await scenario.changeRing("eu1", { kind: "leave", nodes: ["us1", "us2", "us3"] });
  await scenario.run(40_000);
  scenario.crash("us1", "us2", "us3");
  expect(await until(story(store).get("k", STRICT))).toMatchObject({
    value: "v",
    receipt: { regions: ["eu"] },
  });
});

const ZONES = { nodes: 6, zones: ["a", "b", "c"] };

/** How often a value crosses a zone, on average for one call. Clients are in zone a. */
async function crossings(call: (key: string) => Promise<unknown>): Promise<number> {
  const { cluster } = scenario;
  const zones = new Map(cluster.nodes.map((node) => [node.id, cluster.zoneOf(node)]));
  const zoneOf = (name: string): string => zones.get(name) ?? "a";
  messages = [];
  for (const key of KEYS) await call(key);
  await scenario.run(200);
  const withValue = messages.filter(({ kind, isReply, operations }) => {
    if (kind === "put" || kind === "get") return isReply === (kind === "get");
    return operations.length > 0;
  });
  return withValue.filter(({ from, to }) => zoneOf(from) !== zoneOf(to)).length / KEYS.length;
}

it("for a client that names its zone, a put crosses zones twice and a get never", async () => {
  await begin(ZONES);
  const [near, any] = [story(await open({ zone: "a" })), story(await open())];
  await scenario.run(500);
  expect(await crossings((key) => until(near.put(key, "v", "unseen")))).toBe(2);
  expect(await crossings((key) => until(near.get(key)))).toBe(0);
  expect(await crossings((key) => until(any.get(key)))).toBeGreaterThan(0.3);

  for (const node of ["n1", "n4"]) scenario.world.network.hold(`${node}/clients`, "app1");
  await crossings((key) => until(near.get(key)));
  await crossings((key) => until(near.get(key)));
  const calls = messages.filter(({ from, kind }) => from === "app1" && kind !== "heartbeat");
  expect(calls.filter(({ to }) => /n[14]/.test(to))).toEqual([]);
});

it("a node forwards requests within its zone", async () => {
  await begin(ZONES);
  expect(await crossings((key) => scenario.via("n1").put(key, key))).toBe(2);
  expect(await crossings((key) => scenario.via("n1").get(key))).toBe(0);
});

it("a node counts the bytes that cross zones and regions, and the lag of a region", async () => {
  await begin({ regions: { eu: 3, us: 3 }, zones: ["a", "b", "c"] });
  const condition = () => scenario.machine("eu1").storageNode!.monitoring.node();
  const before = condition().crossedBytes!;
  await until(story(await open({ zone: "a" }, "eu")).put("large", "x".repeat(100_000), "unseen"));
  await scenario.run(500);
  const { zone, region } = condition().crossedBytes!;
  expect((zone - before.zone) / 100_000).toBeCloseTo(2, 0);
  expect((region - before.region) / 100_000).toBeCloseTo(1, 0);

  scenario.cutRegion("us");
  await scenario.via("eu1").put("k", "later");
  await scenario.run(30_000);
  expect(condition().regionLags).toMatchObject([{ region: "us", hints: 1 }]);
});

it.each(["get", "put"])(
  "during a cut, each %s of a far home leaves room for calls of local buckets",
  async (call) => {
    await begin();
    const store = await open({ callsMax: 10 }, "eu");
    const far = store.bucket<number>("far", { mode: "linearizable", definition: { home: "us" } });
    await until(far.put("k", 0));
    await until(store.buckets());
    scenario.cutRegion("us");
    const waiting = Promise.allSettled(
      KEYS.map((key) => (call === "get" ? far.get(key) : far.put(key, 1, { ifVersion: 1 }))),
    );
    await scenario.run(100);
    expect(await regionsOf(store)).toEqual(["eu"]);
    await until(waiting);
  },
);
