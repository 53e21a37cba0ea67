import { counter, record } from "@coterie/client/core";
import { decodeUtf8, encodeUtf8 } from "@coterie/core";
import { rowsOnDisk } from "@coterie/shard-engine";
import { encodeVersions } from "@coterie/versions";
import { create, GetRequestSchema, UpdateRequestSchema } from "@coterie/wire";
import { afterEach, expect, it } from "vitest";
import { SdkProcess } from "../../../../src/clients/sdk-process.ts";
import { Scenario, type ScenarioOptions } from "../../../../src/scenario/scenario.ts";

let scenario: Scenario;
afterEach(() => scenario.close());

const ROUNDS = { collection: { graceMs: 2_000, intervalMs: 500 }, partitions: 1 };
const NODES = ["n1", "n2", "n3"];

async function begin(options: ScenarioOptions = {}) {
  scenario = await Scenario.begin({ nodes: 3, ...options });
  const { world, cluster } = scenario;
  const { store } = await SdkProcess.start({ name: "app", world, cluster, random: world.random });
  await scenario.run(3_000);
  return store;
}

const until = <T>(call: Promise<T>) => scenario.world.until(call, 60_000);
const rowsAt = (node: string, bucket = "b") =>
  rowsOnDisk(scenario.machine(node).disk.copy())
    .filter((row) => row.bucket === bucket)
    .map(({ versions }) => versions!);
const bytesAt = (node: string) => encodeVersions(rowsAt(node)[0]!).length;

/** Counts at this node, as a program in another language does. */
function increment(node: string, key: string, value = 1, fields: object = {}) {
  const changes = [{ act: { case: "increment", value } as const }];
  const place = { bucket: "b", key: encodeUtf8(key) };
  const request = create(UpdateRequestSchema, { ...place, changes, ...fields });
  return until(scenario.machine(node).storageNode!.clients.serve("update", request));
}

async function countOf(key: string): Promise<string> {
  const request = create(GetRequestSchema, { bucket: "b", key: encodeUtf8(key), r: 3 });
  const read = await until(scenario.machine("n1").storageNode!.clients.serve("get", request));
  return "siblings" in read
    ? read.siblings.map(({ value }) => decodeUtf8(value)).join()
    : read.message;
}

it.each([
  ["last", {}],
  ["expire", { ttlMs: 1e12 }],
])("counters that %s keep one tally for each node, however many there are", async (_, fields) => {
  await begin({ countersMax: 2 });
  const keys = Array.from({ length: 8 }, (_, i) => `k${i}`);
  for (let turn = 0; turn < 4; turn++)
    for (const node of NODES) for (const key of keys) await increment(node, key, 1, fields);
  for (const key of keys) expect(await countOf(key)).toBe("12");
  expect(rowsAt("n1").map(({ siblings }) => siblings.length)).toEqual(keys.map(() => 3));
});

it("increments that come at the same time share the tally of their node", async () => {
  await begin();
  const changes = [{ act: { case: "increment", value: 1 } as const }];
  const request = () => create(UpdateRequestSchema, { bucket: "b", key: encodeUtf8("k"), changes });
  const { clients } = scenario.machine("n1").storageNode!;
  await until(Promise.all(Array.from({ length: 20 }, () => clients.serve("update", request()))));
  expect(await countOf("k")).toBe("20");
  expect(rowsAt("n1")[0]!.siblings).toHaveLength(1);
});

it("a node that keeps no copy of a counter goes on with its tally too", async () => {
  await begin({ nodes: 4, partitions: 1, countersMax: 1 });
  const [primary, , , other] = scenario.nodesOf("k");
  for (let turn = 0; turn < 12; turn++) for (const key of "abc") await increment(other!, key);
  for (const key of "abc") expect(await countOf(key)).toBe("12");
  for (const { siblings } of rowsAt(primary!)) expect(siblings.length).toBeLessThanOrEqual(3);
});

it("a record whose counters come and go stays small while one of them counts on", async () => {
  const list = (await begin(ROUNDS)).bucket("b", { type: record(counter()) });
  const sizes: number[] = [];
  for (let turn = 0; turn < 40; turn++) {
    const names = Array.from({ length: 5 }, (_, i) => `order-${turn}-${i}`);
    await until(
      list.update("k", (fields) => [...names, "all"].map((n) => fields.at(n).increment())),
    );
    await until(list.update("k", (fields) => names.map((name) => fields.remove(name))));
    await scenario.run(500);
    sizes.push(bytesAt("n1"));
  }
  expect(await countOf("k")).toBe('{"all":40}');
  expect(Math.max(...sizes.slice(20))).toBeLessThan(1.3 * Math.max(...sizes.slice(0, 10)));
});

it("a deleted counter leaves no row, and begins at zero at a node that remembers its total", async () => {
  const views = (await begin(ROUNDS)).bucket("b", { type: counter() });
  for (const node of NODES) await increment(node, "k", 5, { w: 3 });
  await until(views.delete("k"));
  await scenario.run(8_000);
  expect(NODES.flatMap((node) => rowsAt(node))).toEqual([]);
  for (const node of NODES) await increment(node, "k");
  expect(await countOf("k")).toBe("3");
});

it("a note stays while its series counts on", async () => {
  const views = (await begin(ROUNDS)).bucket("b", { type: counter() });
  await increment("n1", "k", 5, { w: 3 });
  await until(views.delete("k"));
  await increment("n1", "k");
  await scenario.run(8_000);
  expect(await countOf("k")).toBe("1");
});

it("a counter that is cleared all the time does not gather the series that have ended", async () => {
  const views = (await begin({ ...ROUNDS, countersMax: 1 })).bucket("b", { type: counter() });
  const sizes: number[] = [];
  for (let turn = 0; turn < 60; turn++) {
    for (const key of "abc") await increment("n1", key, 1, { w: 3 });
    for (const key of "abc") await until(views.delete(key));
    await scenario.run(500);
    sizes.push(bytesAt("n1"));
  }
  expect(Math.max(...sizes.slice(30))).toBeLessThan(1.3 * Math.max(...sizes.slice(0, 15)));
});

it.each([
  ["reads before each write", "siblings", true],
  ["goes on from its last write", "lww", false],
] as const)("the clock of a busy key is folded, if its client %s (%s)", async (_, mode, reads) => {
  const store = await begin({ collection: { graceMs: 2_000, intervalMs: 1_000 }, partitions: 1 });
  const bucket = store.bucket<number>("b", { mode: mode as "siblings" });
  const put = (value: number, basis: Parameters<typeof bucket.put>[2]) =>
    bucket.put("k", value, mode === "lww" ? ({ basis } as never) : basis);
  await until(put(0, await until(bucket.get("k"))));
  const actors = () => NODES.map((node) => rowsAt(node)[0]!.context.entries.length);
  for (let start = 0; start < 12; start++) {
    scenario.crash(...NODES);
    await scenario.start(...NODES);
    await scenario.run(1_000);
    await until(put(0, await until(bucket.get("k"))));
    if (Math.min(...actors()) > 10) break;
  }
  let last = await until(put(0, await until(bucket.get("k"))));
  const before = last.context.length;
  expect(Math.min(...actors())).toBeGreaterThan(10);
  let isOver = false;
  const writing = (async () => {
    while (!isOver) {
      const basis = reads ? await bucket.get("k") : last;
      last = await put(1, basis).catch(() => last);
    }
  })();
  await scenario.run(4_000);
  isOver = true;
  await until(writing);
  // Three actors live, one counts the folds, and the value may have had two dots when the round began.
  expect(Math.max(...actors())).toBeLessThanOrEqual(6);
  expect(last.context.length).toBeLessThan(0.7 * before);
});
