import { register } from "@coterie/client/core";
import { encodeUtf8, type NodeId } from "@coterie/core";
import { isFailure } from "@coterie/node";
import {
  create,
  DropBucketRequestSchema,
  GetRequestSchema,
  Level,
  PutRequestSchema,
  RestoreRowsRequestSchema,
  TouchRequestSchema,
} from "@coterie/wire";
import { afterEach, expect, it } from "vitest";
import { textOf } from "../../../src/clients/client-answer.ts";
import { SdkProcess } from "../../../src/clients/sdk-process.ts";
import { Scenario, type ScenarioOptions } from "../../../src/scenario/scenario.ts";
import { backUp } from "../backup/back-up.ts";

const HOUR_MS = 3_600_000;
const KEY = { bucket: "story", key: encodeUtf8("k") };
const NO_GRACE = { graceMs: 0, intervalMs: 1_000 };
let scenario: Scenario;
afterEach(() => scenario.close());

/** Returns the primaries of the key, and then the other nodes. */
async function begin(options: ScenarioOptions = {}) {
  const collection = { graceMs: 5_000, intervalMs: 1_000 };
  scenario = await Scenario.begin({ bucket: { mode: "lww" }, collection, ...options });
  return scenario.nodesOf("k") as [NodeId, NodeId, NodeId, NodeId, NodeId];
}

const inMs = (ms: number): number => Math.floor(scenario.world.time.nowMs()) + ms;
const at = (node: NodeId) => scenario.machine(node).storageNode!.clients;

async function ok<T extends object>(call: Promise<T>) {
  const answer = await scenario.world.until(call, 60_000);
  if (isFailure(answer)) throw new Error(answer.message);
  return answer as Exclude<T, { code: number }>;
}

function put(node: NodeId, ttlMs: number, more = {}) {
  const request = { ...KEY, value: encodeUtf8("ada"), expiresAtMs: inMs(ttlMs), w: 3, ...more };
  return ok(at(node).serve("put", create(PutRequestSchema, request)));
}

function touch(node: NodeId, level: Level) {
  const request = { ...KEY, expiresAtMs: inMs(HOUR_MS), level, timeoutMs: 8_000 };
  return at(node).serve("touch", create(TouchRequestSchema, request), undefined);
}

async function get(node: NodeId): Promise<string[]> {
  const { siblings } = await ok(at(node).serve("get", create(GetRequestSchema, KEY)));
  return siblings.map(({ value }) => textOf(value));
}

/** What the rows of these nodes have, without hints. */
function onDisks(...nodes: NodeId[]): string[] {
  return nodes
    .flatMap((node) => scenario.stored(node).filter(({ hintFor }) => hintFor.length === 0))
    .flatMap(({ versions }) =>
      versions.map(({ isDeleted }) => (isDeleted ? "tombstone" : "value")),
    );
}

it.each([
  ["a fallback", 4, {}],
  ["the first primary", 0, {}],
  ["a primary of a bucket with siblings", 2, { bucket: {} }],
  ["a node of two regions", 5, { regions: { eu: 3, us: 3 } }],
])("only a tombstone waits for %s that is down", async (_, index, options) => {
  const nodes = await begin(options);
  await put(nodes[1], 1_000);
  await scenario.run(500);
  const down = nodes[index]!;
  const others = nodes.filter((id) => id !== down);
  scenario.crash(down);
  await scenario.run(4_000);
  expect(new Set(onDisks(...others))).toEqual(new Set(["value"]));
  await scenario.run(6_000);
  expect(new Set(onDisks(...others))).toEqual(new Set(["tombstone"]));
  await scenario.start(down);
  expect(await get(nodes[1])).toEqual([]);
  await scenario.run(15_000);
  expect(onDisks(...nodes)).toEqual([]);
});

it("all expired values of a partition go in one pass, also in groups, and live ones stay", async () => {
  await begin({ nodes: 3, partitions: 1, collection: { graceMs: 0, intervalMs: 20_000 } });
  for (let i = 0; i < 300; i++) {
    const key = encodeUtf8(`k${i}`);
    const grouped = { key: new Uint8Array(0), groupedKey: { group: encodeUtf8("room"), key } };
    await put("n1", i < 10 ? HOUR_MS : 1_000, i % 2 === 0 ? { key } : grouped);
  }
  scenario.crash("n3");
  await scenario.run(21_000);
  expect(onDisks("n1")).toHaveLength(300);
  expect(onDisks("n1").filter((each) => each === "value")).toHaveLength(10);
});

it("an owner with a full disk does not hold up the expired values of a leader", async () => {
  const [a, , , , full] = await begin();
  await put(a, 1_000);
  scenario.machine(full).disk.isFull = true;
  await scenario.run(10_000);
  expect(onDisks(a)).toEqual(["tombstone"]);
});

it.each(["lww", "siblings"] as const)(
  "an older value does not come back with the node that was down (%s)",
  async (mode) => {
    const [a, b, down] = await begin({ nodes: 3, bucket: { mode } });
    const { context } = await put(a, HOUR_MS);
    scenario.crash(down);
    await put(a, 1_000, { context, w: 2 });
    await scenario.run(10_000);
    expect(onDisks(a, b, down)).toEqual(["tombstone", "tombstone", "value"]);
    await scenario.start(down);
    await scenario.run(15_000);
    expect(onDisks(a, b, down)).toEqual([]);
  },
);

it.each(["lww", "siblings"] as const)(
  "no backup brings back a key whose value was removed (%s)",
  async (mode) => {
    const [a, b, down] = await begin({ nodes: 3, bucket: { mode } });
    const { context } = await put(a, HOUR_MS);
    const older = await backUp(scenario, a);
    scenario.crash(down);
    await put(a, 1_000, { context, w: 2 });
    await scenario.run(10_000);
    expect(onDisks(a, b)).toEqual(["tombstone", "tombstone"]);
    // The hint for the absent node still has the expired value.
    expect([a, b].flatMap((id) => scenario.stored(id)).flatMap(({ hintFor }) => hintFor)).toEqual([
      down,
    ]);
    const { clusterBackup } = scenario.machine(a).storageNode!.operators;
    for (const { rows } of [older, await backUp(scenario, a)]) {
      await ok(clusterBackup.restore(create(RestoreRowsRequestSchema, { rows: [...rows] }), 5_000));
      expect([rows.length, await get(a)]).toEqual([1, []]);
    }
  },
);

it("a drop removes the tombstones that wait, and the value on the absent node", async () => {
  const [a, b, down] = await begin({ nodes: 3 });
  await put(a, 1_000);
  scenario.crash(down);
  await scenario.run(10_000);
  expect(onDisks(a, b, down)).toEqual(["tombstone", "tombstone", "value"]);
  const { buckets } = scenario.machine(a).storageNode!.operators;
  await ok(buckets.drop(create(DropBucketRequestSchema, { name: "story" })));
  await scenario.run(30_000);
  expect(onDisks(a, b)).toEqual([]);
  await scenario.start(down);
  await scenario.run(30_000);
  expect(onDisks(a, b, down)).toEqual([]);
});

it("a touch that only the absent node has still extends the value", async () => {
  const [a, b, away] = await begin({ nodes: 3 });
  await put(a, 3_000);
  scenario.isolate(away);
  await ok(touch(away, Level.ONE));
  await scenario.run(12_000);
  expect(onDisks(a, b)).toEqual(["tombstone", "tombstone"]);
  scenario.heal();
  await scenario.run(15_000);
  expect(onDisks(a, b)).toEqual(["value", "value"]);
  expect(await get(a)).toEqual(["ada"]);
});

it("a touch that only a hint has still extends the value", async () => {
  const [a, b, lost, fallback, other] = await begin();
  await put(a, 20_000);
  scenario.splitNetwork([a, b, other], [lost, fallback]);
  await scenario.run(15_000);
  expect(await ok(touch(lost, Level.QUORUM))).toMatchObject({ found: true });
  scenario.crash(lost);
  await scenario.run(15_000);
  expect(onDisks(a, b)).toEqual(["tombstone", "tombstone"]);
  scenario.heal();
  await scenario.run(30_000);
  expect(await get(a)).toEqual(["ada"]);
});

it("a primary alone keeps an expired value", async () => {
  const [a, b, c] = await begin();
  await put(a, 1_000);
  scenario.crash(b, c);
  await scenario.run(10_000);
  expect(onDisks(a)).toEqual(["value"]);
});

it("one primary by whose clock the value lives keeps it at all", async () => {
  const [a, b, c, down] = await begin();
  await put(a, 1_000);
  scenario.crash(down);
  // The clock is set just before the grace period ends, so the others learn of it only by the vote.
  await scenario.run(5_950);
  scenario.machine(c).clock.offsetMs = -30_000;
  await scenario.run(10_000);
  expect(onDisks(a, b, c)).toEqual(["value", "value", "value"]);
});

it("two primaries that are cut off with fast clocks keep a live value", async () => {
  const [a, b, ...others] = await begin({ nodes: 3, collection: NO_GRACE });
  await put(a, HOUR_MS);
  await scenario.run(10_000);
  scenario.splitNetwork([a, b], others);
  for (const id of [a, b]) scenario.machine(id).clock.offsetMs = 2 * HOUR_MS;
  await scenario.run(10_000);
  expect(onDisks(a, b)).toEqual(["value", "value"]);
});

it("an expired register keeps its value, which may have to hide an older one", async () => {
  await begin({ nodes: 3, otherKeys: new Map([["k", "types"]]) });
  const { world, cluster } = scenario;
  const { store } = await SdkProcess.start({ name: "app", world, cluster, random: world.random });
  const names = store.bucket("types", { type: register<string>() });
  await world.until(names.set("k", "ada", { ttlMs: 1_000, w: 3 }), 5_000);
  scenario.crash("n3");
  await scenario.run(10_000);
  expect(onDisks("n1")).toEqual(["value"]);
});
