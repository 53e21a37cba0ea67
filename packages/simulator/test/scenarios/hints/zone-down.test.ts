import type { Store } from "@coterie/client/core";
import { create, SetFeedRequestSchema } from "@coterie/wire";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { SdkProcess } from "../../../src/clients/sdk-process.ts";
import { orError } from "../../../src/clients/single-writes.ts";
import { Scenario } from "../../../src/scenario/scenario.ts";
import { backUp } from "../backup/back-up.ts";
import { operatorAt, until } from "../ring-changes/ring-operator.ts";

const ZONE = ["n3", "n6", "n9"];
const OTHERS = ["n1", "n2", "n4", "n5", "n7", "n8", "n10"];
const KEYS = Array.from({ length: 40 }, (_, i) => `k${i}`).sort();
const STRICT = { strict: true } as const;
let scenario: Scenario;
let store: Store;

const done = <T>(call: Promise<T>): Promise<T> => scenario.world.until(call, 60_000);
const prices = () => store.bucket<number>("prices", { merge: "lww" });
const putAll = () => done(Promise.all(KEYS.map((key) => prices().put(key, 1, STRICT))));

beforeEach(async () => {
  scenario = await Scenario.begin({ nodes: 10, owners: 9, zones: ["a", "b", "c"], partitions: 32 });
  const { world, cluster } = scenario;
  store = (await SdkProcess.start({ name: "app", world, cluster, random: world.random })).store;
});
afterEach(() => scenario.close());

async function lose(...nodes: string[]): Promise<void> {
  scenario.crash(...nodes);
  await scenario.run(15_000);
}

async function changedSince(cursor: string): Promise<unknown[]> {
  const keys = new Set<unknown>();
  for await (const { entries, caughtUp } of prices().feed({ cursor })) {
    for (const { key } of entries) keys.add(key);
    if (caughtUp) break;
  }
  return [...keys].sort();
}

describe("while one of three zones is down", () => {
  beforeEach(() => lose(...ZONE));

  it("a new bucket takes strict requests, and lists all its keys", async () => {
    await putAll();
    for (const key of KEYS)
      expect(await done(prices().get(key, STRICT))).toMatchObject({ value: 1 });
    const list = async (): Promise<unknown[]> => {
      const keys: unknown[] = [];
      for await (const { key } of prices().entries({ ...STRICT, monotonic: true })) keys.push(key);
      return keys.sort();
    };
    expect(await done(list())).toEqual(KEYS);
  });

  it("a new client with slow connections lists without waiting for a dead node", async () => {
    await putAll();
    const { world, cluster } = scenario;
    const others = OTHERS.slice(1).map((id) => scenario.machine(id).clientAddress);
    for (const node of others) world.network.hold(node, "new");
    world.time.after(200, () => {
      for (const node of others) world.network.release(node, "new");
    });
    const { address } = scenario.machine("n1");
    const app = await SdkProcess.start({
      name: "new",
      address,
      world,
      cluster,
      random: world.random,
    });
    const keys: string[] = [];
    void (async () => {
      for await (const { key } of app.store.rawBucket("prices").keys()) keys.push(key);
    })();
    await scenario.run(800);
    expect(keys.sort()).toEqual(KEYS);
  });

  it("locks are taken and handed on", async () => {
    for (const name of KEYS.slice(0, 10)) {
      const first = await done(store.lock(name, { ttlMs: 10_000 }));
      await done(first.release());
      const second = await done(store.lock(name, { ttlMs: 10_000 }));
      expect(second.token).toBeGreaterThan(first.token);
      await done(second.release());
    }
  });

  it("a feed is enabled, gives a first cursor, catches up, and outlasts the zone's return", async () => {
    await done(prices().enableFeed());
    const first = done(prices().feedCursor());
    expect(await orError(first)).toBeTypeOf("string");
    const cursor = await first;
    await putAll();
    expect(await done(changedSince(cursor))).toEqual(KEYS);
    await scenario.start(...ZONE);
    await scenario.run(5_000);
    await lose("n1", "n4", "n7");
    expect(await done(changedSince(cursor))).toEqual(KEYS);
  });

  it("no first cursor is made if a node of another zone fails too", async () => {
    await done(prices().enableFeed());
    await lose("n1");
    expect(await done(orError(prices().feedCursor()))).toMatchObject({ code: "UNAVAILABLE" });
  });

  it("a backup has every strict write, and names the zone's nodes", async () => {
    await putAll();
    const { rows, gaps } = await backUp(scenario, "n1");
    expect([rows.length, Object.keys(gaps).sort()]).toEqual([KEYS.length, ZONE]);
  });
});

describe("a zone that is only cut off acknowledges a sloppy write alone", () => {
  beforeEach(async () => {
    scenario.splitNetwork(ZONE, OTHERS);
    await scenario.run(30_000);
  });

  it("so a backup without the zone is not called complete", async () => {
    expect(await scenario.via("n3").put("k", "1", { strict: false })).toMatchObject({
      outcome: "ok",
    });
    const { rows, incomplete } = await backUp(scenario, "n1");
    expect([rows.length, incomplete.length]).toEqual([0, 32]);
  });

  it("and a feed that the zone had not heard of delivers it afterwards", async () => {
    const story = store.rawBucket("story");
    const { buckets } = scenario.machine("n1").storageNode!.operators;
    await done(buckets.setFeed(create(SetFeedRequestSchema, { bucket: "story", enabled: true })));
    const cursor = await done(story.feedCursor({ timeoutMs: 30_000 }));
    expect(await scenario.via("n3").put("k", "1", { strict: false })).toMatchObject({
      outcome: "ok",
    });
    scenario.heal();
    await scenario.run(20_000);
    expect((await done(story.feed({ cursor }).next())).value!.entries).toMatchObject([
      { key: "k" },
    ]);
  });
});

describe("the plan of a ring change", () => {
  const LEAVE = { case: "leave" as const, value: { nodes: ["n4"] } };
  const JOIN = { case: "join" as const, value: { nodes: ["n10"], zone: "a" } };

  it.each([
    ["a dead bystander that is to copy", LEAVE, ["n7"], ["n7"]],
    ["a dead node that must hand over its hints", LEAVE, ["n4"], ["n4"]],
    ["nobody if the change can do without the dead zone", JOIN, ZONE, []],
  ])("names %s", async (_, change, dead, awaited) => {
    await lose(...dead);
    const operator = operatorAt(scenario, "n1");
    const waitsFor = awaited.map((node) => ({ node }));
    expect(await operator.begin({ change, plan: true })).toMatchObject({ plan: { waitsFor } });
    await operator.begin({ change });
    await scenario.run(10_000);
    const { phase, blockers } = await operator.status();
    expect(phase === "stable" ? [] : blockers).toMatchObject(waitsFor);
    await scenario.start(...dead);
    await until(scenario, operator, (state) => state.phase === "stable");
  });
});
