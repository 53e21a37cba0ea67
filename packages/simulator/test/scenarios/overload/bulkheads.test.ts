import type { Store } from "@coterie/client/core";
import { encodeUtf8 } from "@coterie/core";
import { serveOperation } from "@coterie/node";
import {
  create,
  Error_Code,
  ErrorSchema,
  GetRangeRequestSchema,
  PutRequestSchema,
} from "@coterie/wire";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { SdkProcess } from "../../../src/clients/sdk-process.ts";
import { orError } from "../../../src/clients/single-writes.ts";
import { Scenario } from "../../../src/scenario/scenario.ts";

let scenario: Scenario;
let store: Store;

const done = <T>(call: Promise<T>): Promise<T> => scenario.world.until(call, 120_000);
const bucket = (name: string) => store.bucket<number>(name, { merge: "lww" });
const nodeOf = (id: string) => scenario.machine(id).storageNode!;
const heldBack = (id: string) => Object.fromEntries(nodeOf(id).monitoring.node().heldBack!);
const times = <T>(length: number, call: (i: number) => Promise<T>): Promise<T[]> =>
  Promise.all(Array.from({ length }, (_, i) => call(i)));
const putAt = (id: string, name: string, key: number) =>
  nodeOf(id).clients.serve(
    "put",
    create(PutRequestSchema, { bucket: name, key: encodeUtf8(`k${key}`) }),
  );

/** The store asks only n1. */
async function begin(nodes: number): Promise<void> {
  scenario = await Scenario.begin({ nodes, bucket: { mode: "lww" } });
  const { world, cluster } = scenario;
  const { address } = scenario.machine("n1");
  const storeOptions = { discover: false, callsMax: 1_500, timeoutMs: 10_000 };
  const options = { name: "app", world, cluster, random: world.random, address, storeOptions };
  ({ store } = await SdkProcess.start(options));
  for (const name of ["quiet", "story"]) await done(bucket(name).put("k", 0));
}
beforeEach(() => begin(3));
afterEach(() => scenario.close());

function pageAt(id: string, fields: object): Promise<object> {
  const request = create(GetRangeRequestSchema, {
    bucket: "story",
    group: encodeUtf8("g"),
    ...fields,
  });
  const caller = { from: "test", identity: undefined };
  const call = { caller, leftMs: undefined, traceparent: undefined, show: String };
  return Promise.resolve(serveOperation(nodeOf(id), "getRange", request, call));
}

async function msOf(call: Promise<unknown>): Promise<number> {
  const beganMs = scenario.world.time.monotonicMs();
  await done(call);
  return scenario.world.time.monotonicMs() - beganMs;
}

function slowNodes(): void {
  for (const node of scenario.cluster.nodes) node.useProcessor({ slowdown: 4 });
}

it("a quiet bucket passes the requests of a busy one that wait at a node", async () => {
  slowNodes();
  const flood = times(2_000, (i) => putAt("n1", "story", i));
  await scenario.run(300);
  expect(await done(putAt("n1", "quiet", 0))).toHaveProperty("receipt");
  expect(await msOf(flood), "the rest of the flood").toBeGreaterThan(100);
  expect(heldBack("n1")["story"]!.refused).toBeGreaterThan(500);
});

it("a client that one bucket has filled serves another one at once", async () => {
  slowNodes();
  const [busy, quiet] = [bucket("story"), bucket("quiet")];
  for (const each of [busy, quiet]) await done(each.put("k", 1));
  const flood = times(1_500, (i) => orError(busy.put(`k${i}`, i)));
  await scenario.run(1);
  const surplus = orError(busy.put("k", 2));
  const spared = orError(quiet.put("k", 2));
  const tookMs = await msOf(spared);
  expect(await spared).not.toBeInstanceOf(Error);
  expect(String(await done(surplus))).toContain("1500 calls are under way");
  expect(tookMs).toBeLessThan((await msOf(flood)) / 3);
});

it("a client pauses only the bucket that a node has refused", async () => {
  slowNodes();
  const flood = times(2_000, (i) => putAt("n1", "story", i));
  await scenario.run(200);
  const refused = orError(bucket("story").get("k", { timeoutMs: 60 }));
  expect(await done(refused)).toMatchObject({ code: "OVERLOADED" });
  expect(await msOf(bucket("quiet").get("k"))).toBeLessThan(200);
  await done(flood);
});

it("nodes that forward to each other do not wait for each other", async () => {
  scenario.close();
  await begin(6);
  const ids = scenario.cluster.nodes.map(({ id }) => id);
  for (const id of ids) await done(putAt(id, "quiet", 0));
  const outsiderOf = (key: number): string => scenario.nodesOf(`k${key}`)[3 + (key % 3)]!;
  expect(await msOf(times(2_400, (i) => putAt(outsiderOf(i), "story", i)))).toBeLessThan(150);
});

it("a page costs as much as the expired values that it passes over", async () => {
  const emptyMs = await msOf(times(20, () => pageAt("n2", {})));
  await done(
    bucket("story")
      .group("g")
      .putMany(Array.from({ length: 500 }, (_, i) => ({ key: `k${i}`, value: i, ttlMs: 1 }))),
  );
  await scenario.run(1_000);
  expect(await done(pageAt("n2", {}))).toMatchObject({ entries: [], lookedAt: 500 });
  // A node begins all of the empty pages at once, but only four of these.
  expect(await msOf(times(20, () => pageAt("n2", {})))).toBeGreaterThan(2 * emptyMs);
});

it("watchers of a page share a read, unless their options differ", async () => {
  await done(bucket("story").group("g").put("a", 1));
  const pages = await done(times(40, (i) => pageAt("n1", { wait: {}, r: 2 + (i % 2) })));
  // Each read makes one receipt.
  const receipts = new Set(pages.map((page) => "receipt" in page && page.receipt));
  expect([...receipts]).toMatchObject([{ required: 2 }, { required: 3 }]);
});

it("a watcher does not get a read that began before it came", async () => {
  const slow = [scenario.machine("n3").address, scenario.machine("n1").address] as const;
  scenario.world.network.hold(...slow);
  const early = pageAt("n1", { wait: {}, r: 3 });
  await scenario.run(20);
  await done(bucket("story").group("g").put("a", 1));
  const late = pageAt("n1", { wait: {}, r: 3 });
  await scenario.run(20);
  scenario.world.network.release(...slow);
  expect(await done(Promise.all([early, late]))).toMatchObject([
    { entries: [] },
    { entries: [{}] },
  ]);
});

it("a watcher that has lost its permission gets nothing of a shared read", async () => {
  const both = times(2, () => pageAt("n1", { wait: {} }));
  const refusal = create(ErrorSchema, { code: Error_Code.FORBIDDEN });
  vi.spyOn(nodeOf("n1").access, "refusal").mockReturnValueOnce(refusal);
  expect(await done(both)).toMatchObject([refusal, { entries: [] }]);
});
