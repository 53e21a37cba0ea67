import type { Store } from "@coterie/client/core";
import { afterEach, expect, it } from "vitest";
import { SdkProcess } from "../../../src/clients/sdk-process.ts";
import { orError } from "../../../src/clients/single-writes.ts";
import { Scenario, type ScenarioOptions } from "../../../src/scenario/scenario.ts";

const MINUTE_MS = 60_000;
const HOUR_MS = 60 * MINUTE_MS;
/** Every partition is looked at within this time. */
const UPKEEP_MS = 12_000;
const LINEARIZABLE = { mode: "linearizable" } as const;
const NODES = ["n1", "n2", "n3"];

let scenario: Scenario;
let store: Store;
let processes = 0;
afterEach(() => scenario.close());

const done = <T>(call: Promise<T>): Promise<T> => scenario.world.until(call, 5 * MINUTE_MS);
const namesOf = (length: number): string[] => Array.from({ length }, (_, i) => `job/${i}`);
const rowsAt = async (node: string): Promise<number> =>
  (await scenario.machine(node).stats()).linearizableKeys;
const backlog = (): number =>
  NODES.map((id) => scenario.machine(id).storageNode!.monitoring.node().removalBacklog!).reduce(
    (a, b) => a + b,
  );

function start(): Promise<SdkProcess> {
  const { world, cluster } = scenario;
  const storeOptions = { timeoutMs: 20_000 };
  return SdkProcess.start({
    name: `app${processes++}`,
    world,
    cluster,
    random: world.random,
    storeOptions,
  });
}

async function begin(options: ScenarioOptions = {}): Promise<void> {
  scenario = await Scenario.begin({ nodes: 3, partitions: 4, timeoutMs: 5_000, ...options });
  store = (await start()).store;
}

function moveApart(roundTripMs: number): void {
  for (const from of NODES)
    for (const to of NODES)
      if (from !== to) scenario.world.network.delay(from, to, roundTripMs / 2);
}

/** Lets the nodes see all keys, and then lets time pass cheaply. */
async function skip(ms: number): Promise<void> {
  await scenario.run(UPKEEP_MS);
  store.close();
  for (const node of scenario.cluster.nodes) node.pause();
  await scenario.run(ms);
  for (const node of scenario.cluster.nodes) node.resume();
  store = (await start()).store;
}

async function keysOf(bucket: string): Promise<string[]> {
  const list = async (keys: string[] = []): Promise<string[]> => {
    for await (const { key } of store.bucket(bucket, LINEARIZABLE).keys()) keys.push(String(key));
    return keys.sort();
  };
  return done(list());
}

async function keysAfter(ms: number): Promise<string[]> {
  await skip(ms);
  await scenario.run(2 * UPKEEP_MS);
  return keysOf("locks");
}

/** A new linearizable bucket makes a new epoch. */
const stepEpoch = (): Promise<unknown> =>
  done(store.bucket(`other${processes++}`, LINEARIZABLE).put("k", 1));

it("a crashed holder, leader and waiter leave no keys", async () => {
  await begin();
  const crashing = await start();
  await done(crashing.store.lock("job"));
  await done(crashing.store.election("boss").campaign("x".repeat(1_000)));
  void orError(crashing.store.lock("job"));
  await scenario.run(1_000);
  crashing.process.die();
  expect(await keysOf("locks")).toEqual([".waiters/job", "job"]);
  expect(await keysAfter(HOUR_MS)).toEqual([]);
  expect(await keysOf("elections")).toEqual([]);
});

it("a lease keeps its key for its whole TTL, although the nodes' clocks are ahead and run fast", async () => {
  await begin();
  await done(store.lease("job").take({ ttlMs: 10 * HOUR_MS }));
  for (const { clock } of scenario.cluster.nodes) {
    clock.rate = 1.1;
    clock.offsetMs += 24 * HOUR_MS;
  }
  expect(await keysAfter(9.9 * HOUR_MS)).toEqual(["job"]);
  expect(await keysAfter(HOUR_MS)).toEqual([]);
});

it("a late renewal succeeds for ten minutes, and begins the time anew", async () => {
  await begin();
  const { token } = await done(store.lease("job").take({ ttlMs: 1_000 }));
  for (let renewals = 0; renewals < 3; renewals++) {
    expect(await keysAfter(9 * MINUTE_MS)).toEqual(["job"]);
    await done(store.lease("job").renew(token));
  }
});

it("a renewal that races with the removal either fails or keeps the lease", async () => {
  await begin({ partitions: 1 });
  const names = namesOf(400);
  const terms = await done(Promise.all(names.map((name) => store.lease(name).take())));
  moveApart(60);
  await skip(HOUR_MS);
  while (backlog() === 0) await scenario.run(5);
  const renewals = names.map(async (name, i) => {
    await new Promise<void>((resolve) => scenario.world.time.after(i % 200, resolve));
    const term = await orError(store.lease(name).renew(terms[i]!.token));
    return "validMs" in term ? [name] : [];
  });
  const renewed = (await done(Promise.all(renewals))).flat();
  expect(renewed.length).toBeGreaterThan(0);
  expect(renewed.length).toBeLessThan(names.length);
  await scenario.run(2_000);
  expect(await keysOf("locks")).toEqual(expect.arrayContaining(renewed));
});

it("the queue of a held lock stays, and so do keys that only look like locks", async () => {
  await begin();
  const holder = "0123456789abcdef";
  const values = {
    ".waiters/held": [holder],
    ".waiters/names": ["alice"],
    more: { holder, ttlMs: 1, owner: "alice" },
    named: { holder: "alice", ttlMs: 1 },
    nothing: null,
  };
  await done(store.lease("held").take({ ttlMs: 10 * HOUR_MS }));
  for (const [key, value] of Object.entries(values))
    await done(store.bucket("locks", LINEARIZABLE).put(key, value));
  await done(store.bucket("mine", LINEARIZABLE).put("job", { holder, ttlMs: 1 }));
  expect(await keysAfter(HOUR_MS)).toEqual([...Object.keys(values), "held"].sort());
  expect(await keysOf("mine")).toEqual(["job"]);
});

it("tokens rise after the row has gone, and an old disk does not bring the holder back", async () => {
  await begin();
  const { token: old } = await done(store.lease("job").take());
  await scenario.run(100);
  const copy = scenario.machine("n2").disk.copy();
  expect(await keysAfter(HOUR_MS)).toEqual([]);
  await stepEpoch();
  await scenario.run(3 * UPKEEP_MS);
  // Only the key of `stepEpoch` is left.
  expect(await Promise.all(NODES.map(rowsAt))).toEqual([1, 1, 1]);
  scenario.crash("n2");
  scenario.machine("n2").restoreCopy(copy);
  await scenario.start("n2");
  await scenario.run(3 * UPKEEP_MS);
  expect(await done(orError(store.lease("job").renew(old)))).toMatchObject({ code: "LOCK_LOST" });
  const { token } = await done(store.lease("job").take({ waitMs: 0 }));
  expect(token).toBeGreaterThan(old);
  const reports = store.bucket("reports", LINEARIZABLE);
  await done(reports.put("today", 2, { fence: token }));
  expect(await done(orError(reports.put("today", 1, { fence: old })))).toMatchObject({
    code: "FENCED",
  });
});

it("distant nodes remove 2,000 expired keys in a minute, and report them until then", {
  tags: "long",
}, async () => {
  await begin();
  const sessions = store.bucket("sessions", LINEARIZABLE);
  const names = namesOf(2_000);
  for (let at = 0; at < names.length; at += 200) {
    const puts = names.slice(at, at + 200).map((name) => sessions.put(name, 1, { ttlMs: 10_000 }));
    await done(Promise.all(puts));
  }
  moveApart(150);
  await scenario.run(10_000 + 30_000);
  expect(backlog()).toBe(names.length);
  await stepEpoch();
  await scenario.run(30_000);
  expect(await Promise.all(NODES.map(rowsAt))).toEqual([1, 1, 1]);
  expect(backlog()).toBe(0);
});
