// What each call costs, counted on virtual time. Timings are too noisy to show a loss of 5 %, and these counts are not.
// A count that has fallen is to be lowered here. The round trips are also in docs/performance.md.
import { counter, type Lock, type Store } from "@coterie/client/core";
import { ShardEngine } from "@coterie/shard-engine";
import { afterEach, expect, test, vi } from "vitest";
import { Crowd } from "../../../src/clients/crowds/crowd.ts";
import { SdkProcess } from "../../../src/clients/sdk-process.ts";
import { Scenario } from "../../../src/scenario/scenario.ts";
import { MIXES, type PreparedCall } from "../../crowds/calls.ts";

const ROUND_TRIP_MS = 100;
/** So many keys have their coordinators at all three nodes. */
const KEYS = ["a", "b", "c", "d", "e", "f", "g", "h"];

let scenario: Scenario;
afterEach(() => {
  scenario.close();
  vi.restoreAllMocks();
});
const done = <T>(work: Promise<T>): Promise<T> => scenario.world.until(work, 120_000);

/** Starts three nodes. Returns a function that counts what they do during some work. */
async function begin(countsUpkeep: boolean) {
  let [messages, commits, frames] = [0, 0, new Set<object>()];
  scenario = await Scenario.begin({
    nodes: 3,
    onMessage: ({ carrier, work, kind }) => {
      if (!countsUpkeep && (work === "upkeep" || ["probe", "topology"].includes(kind))) return;
      messages++;
      frames.add(carrier);
    },
  });
  const { stageAll } = ShardEngine.prototype;
  vi.spyOn(ShardEngine.prototype, "stageAll").mockImplementation(function (this: ShardEngine, all) {
    if (countsUpkeep || all.some((command) => "rowKey" in command)) commits++;
    return stageAll.call(this, all);
  });
  return async (work: () => Promise<unknown>) => {
    [messages, commits, frames] = [0, 0, new Set()];
    await work();
    return { messages, frames: frames.size, commits };
  };
}

function parts(name: string) {
  const { world, cluster } = scenario;
  return { name, world, cluster, random: world.random.fork(), storeOptions: { timeoutMs: 10_000 } };
}

/** Each call is made for each key, in this order. `other` is another program. */
function callsOf(store: Store, other: Store): Record<string, (key: string) => Promise<unknown>> {
  const plain = store.bucket("plain", { mode: "lww" });
  const exact = store.bucket("exact", { mode: "linearizable" });
  const [versions, locks] = [new Map<string, number>(), new Map<string, Lock>()];
  const commit = async (key: string): Promise<unknown> => {
    const atomic = exact.atomic();
    for (const n of [1, 2, 3]) atomic.put(`${key}${n}`, 1, { ifVersion: versions.get(key) ?? 0 });
    return versions.set(key, (await atomic.commit()).version);
  };
  const lock = async (key: string) => locks.set(key, await store.lock(key, { ttlMs: 600_000 }));
  const theirs = other.bucket("exact", { mode: "linearizable" });
  let theirVersion = 0;
  return {
    put: (key) => plain.put(key, 1),
    get: (key) => plain.get(key),
    update: (key) => plain.update(key, () => 2),
    increment: (key) => store.bucket("counts", { type: counter() }).increment(key),
    "(any write)": (key) => exact.put(`${key} before`, 1),
    "create a new key": (key) => exact.put(key, 1, { ifVersion: 0 }),
    "(another writes)": async (key) => {
      theirVersion = (await theirs.put(key, 2)).version;
    },
    "linearizable put": (key) => exact.put(key, 3),
    "linearizable get": (key) => exact.get(key),
    "linearizable update": (key) => exact.update(key, () => 4),
    "refused compare-and-set": (key) =>
      expect(exact.put(key, 5, { ifVersion: theirVersion })).rejects.toThrow("has version"),
    "linearizable delete": (key) => exact.delete(key),
    "create a deleted key": (key) => exact.put(key, 6, { ifVersion: 0 }),
    "commit of three new keys": commit,
    "commit of three known keys": commit,
    "lock with a new name": lock,
    unlock: (key) => locks.get(key)!.release(),
    "lock with a known name": lock,
    "first put in a new bucket": (key) => store.bucket(`new-${key}`, { mode: "lww" }).put(key, 1),
    "first put in a new linearizable bucket": (key) =>
      store.bucket(`newer-${key}`, { mode: "linearizable" }).put(key, 1),
  };
}

test("single calls of a program beside one of three sites", async () => {
  const count = await begin(false);
  const { world, cluster } = scenario;
  const sites = cluster.nodes.map(({ address, clientAddress }) => [address, clientAddress]);
  sites[0]!.push("app", "other");
  for (const site of sites)
    for (const from of site)
      for (const to of sites.filter((each) => each !== site).flat())
        world.network.delay(from, to, () => ROUND_TRIP_MS / 2);
  await scenario.run(130_000);
  const { store } = await SdkProcess.start(parts("app"));
  const calls = callsOf(store, (await SdkProcess.start(parts("other"))).store);
  for (const [name, call] of Object.entries(calls))
    if (!name.startsWith("first")) await done(call("warm"));
  const costs: Record<string, string> = {};
  for (const [name, call] of Object.entries(calls)) {
    const each: Record<"trips" | "messages" | "frames" | "commits", number>[] = [];
    for (const key of KEYS) {
      const beganMs = world.time.monotonicMs();
      let trips = 0;
      const counts = await count(async () => {
        await done(call(key));
        trips = Math.round((world.time.monotonicMs() - beganMs) / ROUND_TRIP_MS - 0.2);
        await scenario.run(5 * ROUND_TRIP_MS);
      });
      each.push({ trips, ...counts });
    }
    // A hedge or a repair adds to some calls by chance.
    const { messages, frames, commits } = each.toSorted((a, b) => a.frames - b.frames)[0]!;
    const trips = [...new Set(each.map(({ trips }) => trips))].sort().join(" or ");
    if (!name.startsWith("("))
      costs[name] = `${trips} trips, ${messages} messages, ${frames} frames, ${commits} commits`;
  }
  expect(costs).toMatchInlineSnapshot(`
    {
      "commit of three known keys": "3 or 4 trips, 30 messages, 28 frames, 16 commits",
      "commit of three new keys": "5 or 6 trips, 42 messages, 40 frames, 25 commits",
      "create a deleted key": "1 or 2 trips, 6 messages, 6 frames, 3 commits",
      "create a new key": "2 or 3 trips, 10 messages, 10 frames, 6 commits",
      "first put in a new bucket": "5 trips, 8 messages, 8 frames, 3 commits",
      "first put in a new linearizable bucket": "10 or 9 trips, 12 messages, 12 frames, 6 commits",
      "get": "1 trips, 4 messages, 4 frames, 0 commits",
      "increment": "1 or 2 trips, 6 messages, 6 frames, 3 commits",
      "linearizable delete": "1 or 2 trips, 6 messages, 6 frames, 3 commits",
      "linearizable get": "1 trips, 4 messages, 4 frames, 0 commits",
      "linearizable put": "1 or 2 or 3 trips, 6 messages, 6 frames, 3 commits",
      "linearizable update": "2 or 3 trips, 10 messages, 10 frames, 3 commits",
      "lock with a known name": "2 or 3 trips, 14 messages, 10 frames, 3 commits",
      "lock with a new name": "3 or 4 trips, 18 messages, 14 frames, 6 commits",
      "put": "1 trips, 6 messages, 6 frames, 3 commits",
      "refused compare-and-set": "1 or 2 trips, 6 messages, 6 frames, 0 commits",
      "unlock": "1 or 2 trips, 6 messages, 6 frames, 3 commits",
      "update": "2 trips, 10 messages, 10 frames, 3 commits",
    }
  `);
});

/** The most messages, frames and commits for each call, heartbeats and probes included. */
test.each([
  ["put", 1, [6.1, 0.25, 0.11]],
  ["put", 64, [6.1, 2.5, 0.17]],
  ["get", 1, [4.25, 0.56, 0.001]],
  ["get", 64, [4.3, 2.4, 0.001]],
  ["linearizable", 1, [6.15, 1.2, 0.14]],
  ["linearizable", 64, [6.2, 2.6, 0.15]],
] as const)(
  "64 calls in flight: %s from %i clients",
  { tags: "long" },
  async (name, clients, limits) => {
    const count = await begin(true);
    const crowd = await Crowd.start({ ...parts("app"), clients });
    const mix: readonly PreparedCall[] = MIXES[name];
    await done(mix[0]!.fill?.(crowd.stores[0]!) ?? Promise.resolve());
    for (const node of scenario.cluster.nodes) node.useProcessor({ slowdown: 1 });
    await done(crowd.closedLoop(mix, 64, name === "linearizable" ? 3 : 0.5));
    let calls = 0;
    const all = await count(async () => {
      ({ calls } = await done(crowd.closedLoop(mix, 64, 0.5)));
    });
    crowd.close();
    for (const [index, [what, sum]] of Object.entries(all).entries())
      expect.soft(sum / calls, what).toBeLessThanOrEqual(limits[index]!);
  },
);
