import { encodeUtf8, type NodeId } from "@coterie/core";
import { isFailure } from "@coterie/node";
import { create, DeleteRequestSchema, GetRequestSchema, PutRequestSchema } from "@coterie/wire";
import { afterEach, expect, it } from "vitest";
import { createBucket } from "../../../src/clients/create-bucket.ts";
import { SdkProcess } from "../../../src/clients/sdk-process.ts";
import { Scenario, type ScenarioOptions } from "../../../src/scenario/scenario.ts";

const HOUR_MS = 3_600_000;
const DAY_MS = 24 * HOUR_MS;
const KEY = { bucket: "story", key: encodeUtf8("k") };
const ONE = { r: 1, w: 1, rMin: 1, wMin: 1 };
const UNSURE = "whether a value has expired";
let scenario: Scenario;
afterEach(() => scenario.close());

/** Returns the primaries of the key, and then the other nodes. */
async function begin({ bucket, ...options }: ScenarioOptions = {}): Promise<NodeId[]> {
  const collection = { graceMs: 2_000, intervalMs: 1_000 };
  scenario = await Scenario.begin({ bucket: { mode: "lww", ...bucket }, collection, ...options });
  return scenario.nodesOf("k");
}

const nowMs = (): number => Math.floor(scenario.world.time.nowMs());
const at = (node: NodeId) => scenario.machine(node).storageNode!.clients;
const done = <T>(call: Promise<T>): Promise<T> => scenario.world.until(call, 60_000);

async function ok<T extends object>(call: Promise<T>) {
  const answer = await done(call);
  if (isFailure(answer)) throw new Error(answer.message);
  return answer as Exclude<T, { code: number }>;
}

const putting = (node: NodeId, more: object) =>
  at(node).serve("put", create(PutRequestSchema, { ...KEY, value: encodeUtf8("ada"), ...more }));

/** The expiries of the values that a read finds. */
async function expiries(node: NodeId, more = {}): Promise<number[]> {
  const { siblings } = await ok(
    at(node).serve("get", create(GetRequestSchema, { ...KEY, ...more })),
  );
  return siblings.map(({ expiresAtMs }) => expiresAtMs);
}

function setClocks(nodes: readonly NodeId[], errorMs: number): void {
  for (const id of nodes) scenario.machine(id).clock.offsetMs = errorMs;
}

/** Stops all nodes, and starts these. */
async function restart(nodes: readonly NodeId[], errorMs: number): Promise<void> {
  for (const node of scenario.cluster.nodes) if (node.isRunning) node.crash();
  setClocks(nodes, errorMs);
  await scenario.start(...nodes);
  await scenario.run(10_000);
}

async function app(errorMs: number) {
  const { world, cluster } = scenario;
  return (await SdkProcess.start({ name: "app", world, cluster, random: world.random, errorMs }))
    .store;
}

it.each<[string, ScenarioOptions, (nodes: NodeId[]) => NodeId[]]>([
  ["two of five", {}, (nodes) => nodes.slice(0, 2)],
  ["the only replica", { bucket: { n: 1, ...ONE } }, (nodes) => nodes.slice(0, 1)],
  [
    "one of three regions",
    { regions: { eu: 3, us: 3, asia: 3 } },
    () => scenario.nodesOf("k", "eu"),
  ],
  [
    "one owner and the nodes that own nothing",
    { owners: 3, bucket: { n: 1, ...ONE } },
    (nodes) => [nodes[0]!, "n4", "n5"],
  ],
])("a start with fast clocks neither hides nor ends a value: %s", async (_, options, choose) => {
  const nodes = await begin(options);
  const early = choose(nodes);
  await ok(putting(early[0]!, { ttlMs: DAY_MS }));
  await scenario.run(1_000);
  await restart(early, 2 * DAY_MS);
  expect(await expiries(early[0]!).catch(String)).toContain(UNSURE);
  await restart(nodes, 0);
  for (const node of nodes) expect(await expiries(node)).toHaveLength(1);
});

it("all primaries of a key have fast clocks, and do not collect it", async () => {
  const nodes = await begin({ nodes: 7, collection: { graceMs: 0, intervalMs: 1_000 } });
  await ok(putting(nodes[0]!, { ttlMs: 20_000, w: 3 }));
  // Too little for the nodes to distrust their timestamps.
  setClocks(nodes.slice(0, 3), 50_000);
  await scenario.run(15_000);
  expect(await expiries(nodes[0]!)).toHaveLength(1);
  await scenario.run(15_000);
  expect(scenario.stored(nodes[0]!)).toEqual([]);
});

it("a fast clock does not shorten the grace period of a tombstone", async () => {
  const collection = { graceMs: 30_000, intervalMs: 1_000 };
  const [only] = await begin({ bucket: { n: 1, ...ONE }, collection });
  await ok(at(only!).serve("delete", create(DeleteRequestSchema, KEY)));
  setClocks([only!], 50_000);
  await scenario.run(25_000);
  expect(scenario.stored(only!)).toHaveLength(1);
  await scenario.run(10_000);
  expect(scenario.stored(only!)).toEqual([]);
});

it("a full key drops no live sibling for a coordinator whose clock is fast", async () => {
  const [fast] = await begin({ bucket: { mode: "siblings" } });
  const large = { value: new Uint8Array(900_000), ttlMs: HOUR_MS };
  for (let i = 0; i < 2; i++) await ok(putting(fast!, large));
  setClocks([fast!], DAY_MS);
  expect(await done(putting(fast!, large))).toMatchObject({
    message: expect.stringContaining("concurrent values"),
  });
  expect(await expiries(fast!)).toHaveLength(2);
});

it("two primaries that start with fast clocks delete no linearizable value", async () => {
  const nodes = await begin();
  const bucket = {
    name: "accounts",
    mode: "linearizable",
    n: 3,
    r: 2,
    w: 2,
    rMin: 2,
    wMin: 2,
  } as const;
  await createBucket(scenario.world, scenario.cluster, bucket);
  const primaries = scenario.cluster.primaries({ ...bucket, mode: "lww" }, "k");
  await ok(putting(primaries[0]!, { bucket: "accounts", ttlMs: DAY_MS }));
  await restart(primaries.slice(0, 2), 2 * DAY_MS);
  expect(await expiries(primaries[0]!, { bucket: "accounts" }).catch(String)).toContain(UNSURE);
  await restart(nodes, 0);
  expect(await expiries(primaries[2]!, { bucket: "accounts" })).toHaveLength(1);
});

it("a value that has expired is hidden as soon as a restarted node serves", async () => {
  const [node] = await begin();
  await ok(putting(node!, { ttlMs: 100, w: 3 }));
  await scenario.run(200);
  scenario.crash(node!);
  await scenario.start(node!);
  expect(await expiries(node!)).toEqual([]);
});

it("three of seven owners that start alone refuse an expired value until they hear a fourth", async () => {
  const nodes = await begin({ nodes: 7 });
  await ok(putting(nodes[0]!, { ttlMs: 100, w: 3 }));
  await restart(nodes.slice(0, 3), 0);
  expect(await expiries(nodes[0]!).catch(String)).toContain(UNSURE);
  await scenario.start(nodes[3]!);
  await scenario.run(10_000);
  expect(await expiries(nodes[0]!)).toEqual([]);
});

it("a node whose clock is far behind those of most owners hides what has expired", async () => {
  const [slow] = await begin();
  await ok(putting(slow!, { ttlMs: 100, w: 3 }));
  setClocks([slow!], -DAY_MS);
  await scenario.run(1_500);
  expect(await expiries(slow!)).toEqual([]);
});

it("two of three owners whose clocks disagree refuse a value that has expired by one of them", async () => {
  const [slow, right] = await begin({
    nodes: 3,
    collection: { graceMs: DAY_MS, intervalMs: DAY_MS },
  });
  await ok(putting(slow!, { ttlMs: 5_000, w: 3 }));
  scenario.crash(...scenario.nodesOf("k"));
  setClocks([slow!], -DAY_MS);
  await scenario.start(slow!, right!);
  await scenario.run(10_000);
  for (const node of [slow!, right!]) expect(await expiries(node).catch(String)).toContain(UNSURE);
});

it.each([-HOUR_MS, HOUR_MS])(
  "a put and a touch of a client whose clock is %i ms ahead count from the time of the cluster",
  async (errorMs) => {
    const [node] = await begin();
    const store = await app(errorMs);
    const bucket = store.bucket("story", { merge: "lww" });
    await done(bucket.put("k", "ada", { ttlMs: 60_000 }));
    expect((await expiries(node!))[0]! - nowMs()).toBeCloseTo(60_000, -3);
    await done(bucket.touch("k", { ttlMs: 120_000 }));
    expect((await expiries(node!))[0]! - nowMs()).toBeCloseTo(120_000, -3);
    store.close();
  },
);

it("a coordinator whose clock is a few seconds behind does not shorten a time to live", async () => {
  const [slow, other] = await begin();
  setClocks([slow!], -8_000);
  await ok(putting(slow!, { ttlMs: 5_000 }));
  expect((await expiries(other!))[0]! - nowMs()).toBeCloseTo(5_000, -3);
});

it("all attempts of a put have the same expiry", async () => {
  const [a, b] = await begin({ bucket: { mode: "siblings", ...ONE } });
  const write = { ttlMs: HOUR_MS, begunAtMs: nowMs(), operationId: new Uint8Array(16).fill(7) };
  scenario.isolate(a!);
  await ok(putting(a!, write));
  await scenario.run(5_000);
  await ok(putting(b!, { ...write, retry: true }));
  for (const node of [a!, b!]) expect(await expiries(node)).toEqual([write.begunAtMs + HOUR_MS]);
});

it.each([{ ttlMs: 0 }, { ttlMs: 1.5 }, { ttlMs: 2 ** 53 }, { clientWallMs: Number.NaN }])(
  "a put with %o is refused",
  async (fields) => {
    const [node] = await begin();
    expect(await done(putting(node!, fields))).toMatchObject({
      message: expect.stringMatching(/ttl_ms|client_wall_ms/),
    });
  },
);
