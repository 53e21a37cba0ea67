// Regions at the two ends of the earth, with the timeouts that are shipped.
import { counter, type Store } from "@coterie/client/core";
import { encodeUtf8 } from "@coterie/core";
import { isFailure, type NodeEvent } from "@coterie/node";
import { create, ExplainKeyRequestSchema, SetUserRequestSchema } from "@coterie/wire";
import { afterEach, expect, it } from "vitest";
import { createBucket } from "../../../src/clients/create-bucket.ts";
import { SdkProcess } from "../../../src/clients/sdk-process.ts";
import { orError } from "../../../src/clients/single-writes.ts";
import { Scenario, type ScenarioOptions } from "../../../src/scenario/scenario.ts";
import { operatorAt, until } from "../ring-changes/ring-operator.ts";

const EACH = { regions: "each", strict: true } as const;
let s: Scenario;
let events: NodeEvent[];
afterEach(() => s.close());

const done = <T>(call: Promise<T>): Promise<T> => s.world.until(call, 120_000);
const notes = (store: Store) => store.bucket<string>("notes", { merge: "lww" });
const keysAt = (node: string): string[] => s.stored(node).map(({ key }) => key);
const homedIn = (home: string, store: Store) =>
  store.bucket<number>(`in-${home}`, { mode: "linearizable", definition: { home } });

async function connect(region: string, more: { address?: string } = {}): Promise<Store> {
  const { world, cluster } = s;
  const storeOptions = { timeoutMs: 5_000 };
  const options = {
    name: `app-${region}`,
    region,
    world,
    cluster,
    random: world.random,
    storeOptions,
  };
  const { store } = new SdkProcess({ ...options, ...more });
  await done(store.ready(5_000));
  return store;
}

async function begin(options: ScenarioOptions = {}): Promise<{ eu: Store; us: Store }> {
  events = [];
  s = await Scenario.begin({
    regions: { eu: 3, us: 3 },
    roundTripMs: 500,
    timeoutMs: 2_000,
    partitions: 4,
    onEvent: (_, event) => events.push(event),
    ...options,
  });
  await s.run(15_000);
  return { eu: await connect("eu"), us: await connect("us") };
}

it("all nodes meet, none is suspected, and operators hear from each", async () => {
  await begin();
  events = [];
  await s.run(60_000);
  expect(events.filter(({ type }) => /member|circuit|fault/.test(type))).toEqual([]);
  const { operators } = s.machine("us2").storageNode!;
  const status = await done(operators.status());
  expect(
    isFailure(status) || status.nodes.filter((node) => node.state === "alive" && node.uptimeMs > 0),
  ).toHaveLength(6);
  const user = create(SetUserRequestSchema, { user: { name: "ada", read: ["story"] } });
  expect(await done(operators.setUser(user))).toMatchObject({ unheard: [] });
  await s.via("eu1").put("k", "x");
  await s.run(1_000);
  const key = create(ExplainKeyRequestSchema, { bucket: "story", key: encodeUtf8("k") });
  expect(await done(operators.explain(key))).toMatchObject({
    replicas: Array(6).fill({ versions: [{}] }),
  });
});

it("nodes that need nearly all the time that a link has for connecting hear of each other", async () => {
  // The four handshakes take 4 s. On a real link, busy machines add what this one has in distance.
  s = await Scenario.begin({ regions: { eu: 3 }, spares: { us: 3 }, roundTripMs: 1_000 });
  await s.run(60_000);
  for (const { id } of s.cluster.nodes) {
    const status = await done(s.machine(id).storageNode!.operators.status());
    // Probes are not made for such a distance, so a member may be suspected.
    expect(isFailure(status) || status.nodes.map(({ state }) => state), id).toEqual(
      Array(6).fill(expect.stringMatching(/alive|suspect/)),
    );
  }
});

it("ordinary buckets are created, used in each way, changed and dropped", async () => {
  const { eu, us } = await begin();
  expect((await done(us.rawBucket("none").get("k", EACH))).siblings).toEqual([]);
  await done(notes(eu).put("first", "x", EACH));
  expect(await done(notes(us).get("first", { regions: "each" }))).toMatchObject({ value: "x" });
  await done(notes(us).enableFeed());
  const pages = notes(us).feed({ cursor: await done(notes(us).feedCursor()) });
  const states = notes(us).watch("k");
  await done(states.next());

  const marked = { bookmark: eu.bookmark() };
  await done(notes(eu).put("k", "a", { ttlMs: 600_000, ...marked }));
  expect(await done(notes(us).get("k", marked))).toMatchObject({ value: "a" });
  expect((await done(states.next())).value).toMatchObject({ value: "a" });
  expect((await done(pages.next())).value).toMatchObject({
    entries: [{ key: "k" }],
    caughtUp: true,
  });
  await done(notes(us).update("k", (text) => `${text}b`, EACH));
  expect(await done(notes(eu).touch("k", { ttlMs: 900_000, ...EACH }))).toBe(true);
  expect((await done(notes(us).keys(EACH).next())).done).toBe(false);

  await done(notes(eu).group("g").put("k", "c"));
  const page = await done(notes(us).group("g").range(EACH));
  expect(page.entries).toMatchObject([{ key: "k" }]);
  const visits = (store: Store) => store.bucket("visits", { type: counter() });
  await done(visits(us).increment("k", 2, EACH));
  expect((await done(visits(eu).get("k"))).value).toBe(2);

  expect(await done(us.alterBucket("notes", { ttlMs: 60_000 }))).toMatchObject({ unheard: [] });
  expect(await done(eu.dropBucket("notes"))).toMatchObject({ unheard: [] });
});

it.each(["eu", "all"])("both regions update a linearizable key of the home %s", async (home) => {
  const { eu, us } = await begin();
  await done(homedIn(home, us).get("k"));
  const add = (store: Store, options = {}) =>
    homedIn(home, store).update("k", (n = 0) => n + 1, options);
  for (const store of [eu, us, eu, us]) await done(add(store));
  for (let round = 0; round < 5; round++)
    await done(Promise.all([eu, us].map((store) => add(store, { timeoutMs: 15_000 }))));
  expect(await done(homedIn(home, us).get("k"))).toMatchObject({ value: 14 });
  expect((await done(homedIn(home, us).keys().next())).value).toMatchObject({ key: "k" });
  await done(eu.dropBucket(`in-${home}`));
});

it("a lock passes to a far waiter, which keeps it and leaves the queue", async () => {
  const { eu, us } = await begin();
  await expect(done(eu.lock("job"))).rejects.toThrow("create locks --mode linearizable --home eu");
  await s.createAtHome("locks");
  const first = await done(eu.lock("job"));
  const waiting = us.lock("job");
  await s.run(5_000);
  await done(first.release());
  const second = await done(waiting);
  await s.run(30_000);
  expect(second.signal.aborted).toBe(false);
  expect((await done(eu.rawBucket("locks").get(".waiters/job"))).siblings).toEqual([]);
});

it("a client connects to a far node, and one fails over to the far region", async () => {
  const { us } = await begin();
  await done(notes(await connect("us", { address: "eu1" })).put("k", "a", { timeoutMs: 10_000 }));
  await done(notes(us).get("k"));
  s.crash("us1", "us2", "us3");
  expect(await done(notes(us).get("k"))).toMatchObject({ value: "a" });
});

it("after a cut, hints and repair arrive, and a deleted key is collected", {
  tags: "long",
}, async () => {
  const { eu } = await begin({ collection: { graceMs: 0, intervalMs: 5_000 } });
  await done(notes(eu).put("gone", "x", EACH));
  s.cutRegion("us");
  await s.run(30_000);
  await done(notes(eu).delete("gone"));
  await s.via("eu1").put("hinted", "x");
  await s.via("eu2").put("repaired", "x");
  s.crash("eu2");
  s.machine("eu2").wipe();
  await s.start("eu2");
  s.heal();
  await s.run(120_000);
  for (const node of ["eu2", "us1"]) expect(keysAt(node).sort()).toEqual(["hinted", "repaired"]);
  for (const node of s.cluster.nodes)
    expect(await done(node.stats())).toMatchObject({ recoveringPartitions: [] });
});

it("a far region joins a cluster of one region, which then leaves", { tags: "long" }, async () => {
  await begin({ regions: { eu: 3 }, spares: { us: 3 } });
  expect(await s.via("us1").put("k", "x")).toMatchObject({ outcome: "ok" });
  const operator = operatorAt(s, "us1");
  await operator.begin({
    change: { case: "join", value: { nodes: ["us1", "us2", "us3"], region: "us" } },
  });
  await until(s, operator, ({ id }) => id === "");
  await s.changeRing("us2", { kind: "leave", nodes: ["eu1", "eu2", "eu3"] });
  await until(s, operator, ({ id }) => id === "");
  expect([s.cluster.ring.regions, keysAt("us3")]).toEqual([["us"], ["k"]]);
});

it.each(["us", "all"])(
  "calls for the home %s that wait in a cut hold up no local call",
  async (home) => {
    await begin();
    const bucket = { name: `in-${home}`, n: 3, r: 2, w: 2, rMin: 2, wMin: 2 };
    await createBucket(s.world, s.cluster, { ...bucket, mode: "linearizable" }, home);
    const { world, cluster } = s;
    const storeOptions = { timeoutMs: 5_000, discover: false, callsMax: 8_192 };
    const { store } = await SdkProcess.start({
      name: "app",
      address: "eu1",
      world,
      cluster,
      random: world.random,
      storeOptions,
    });
    const [near, far] = [notes(store), homedIn(home, store)];
    await done(near.put("k", "a"));
    s.cutRegion("us");
    events = [];
    for (let i = 0; i < 2_500; i++) void orError(far.get(`k${i}`));
    await s.run(100);
    // More than a session takes of other calls.
    expect(s.machine("eu1").storageNode!.clients.requests).toBeGreaterThan(
      home === "us" ? 2_048 : 0,
    );
    for (const pauseMs of [0, 2_500]) {
      await s.run(pauseMs);
      await done(near.put("k", "b", { strict: true, level: "all", timeoutMs: 200 }));
    }
    expect(events.filter((event) => event.type === "circuit" && event.id.startsWith("eu"))).toEqual(
      [],
    );
  },
);
