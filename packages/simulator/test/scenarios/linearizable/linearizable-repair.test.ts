import { encodeUtf8 } from "@coterie/core";
import { isFailure } from "@coterie/node";
import {
  create,
  ExplainKeyRequestSchema,
  RepairRequestSchema,
  type RepairState,
} from "@coterie/wire";
import { afterEach, expect, it } from "vitest";
import type { Scenario, ScenarioOptions } from "../../../src/scenario/scenario.ts";
import { Accounts, BUCKET } from "./accounts.ts";

const KEYS = [..."abcdefghijkl"];
let accounts: Accounts;
let s: Scenario;
afterEach(() => s.close());

const operators = (id: string) => s.machine(id).storageNode!.operators;

async function answer<T extends object>(call: Promise<T>): Promise<Exclude<T, { code: unknown }>> {
  const told = await s.world.until(call, 60_000);
  if (isFailure(told)) throw new Error(told.message);
  return told as Exclude<T, { code: unknown }>;
}

/** No comparison is due by itself during these tests. */
async function begin(options: ScenarioOptions, home?: string): Promise<void> {
  accounts = await Accounts.begin(options, home);
  s = accounts.scenario;
  const ids = s.cluster.nodes.map(({ id }) => id);
  s.crash(...ids);
  for (const id of ids) s.machine(id).comparisonIntervalMs = 36_000_000;
  await s.start(...ids);
  await s.run(5_000);
  await putAll(ids[0]!, "old");
}

async function putAll(via: string, value: string): Promise<void> {
  await answer(Promise.all(KEYS.map((key) => accounts.send(via, key, value))));
  await s.run(500);
}

async function missWrites(away: readonly string[], via: string): Promise<void> {
  s.crash(...away);
  await s.run(10_000);
  await putAll(via, "newer");
  await s.start(...away);
  await s.run(10_000);
}

async function repair(
  request: { nodeId?: string; bucket?: string; acceptLoss?: boolean } = {},
): Promise<RepairState[]> {
  await answer(operators("n1").repairs.begin(create(RepairRequestSchema, request)));
  await s.run(30_000);
  const { nodes } = await answer(operators("n1").repairs.progress());
  expect(nodes.filter(({ running }) => running)).toEqual([]);
  return nodes;
}

/** The keys whose replicas have different values. A get would repair them. */
async function differing(via: string): Promise<string[]> {
  const keys: string[] = [];
  for (const key of KEYS) {
    const request = create(ExplainKeyRequestSchema, { bucket: BUCKET.name, key: encodeUtf8(key) });
    const { replicas } = await answer(operators(via).explain(request));
    if (new Set(replicas.map(({ versions }) => versions[0]?.version)).size > 1) keys.push(key);
  }
  return keys;
}

const ALL_WELL = [{ failed: 0 }, { failed: 0 }, { failed: 0 }];

it.each([{}, { nodeId: "n1" }, { nodeId: "n3" }, { bucket: BUCKET.name }])(
  "a repair brings a replica the linearizable writes that it has missed: %j",
  async (request) => {
    await begin({ nodes: 3 });
    await missWrites(["n3"], "n1");
    expect(await differing("n1")).toEqual(KEYS);
    expect(await repair(request)).toMatchObject(ALL_WELL);
    expect(await differing("n1")).toEqual([]);
  },
);

it("a repair reaches a replica that has promised later rounds while it was cut off", async () => {
  await begin({ nodes: 3 });
  s.isolate("n3");
  await putAll("n3", "in vain");
  await s.run(10_000);
  await putAll("n1", "newer");
  s.heal();
  await s.run(20_000);
  expect(await differing("n1")).not.toEqual([]);
  expect(await repair()).toMatchObject(ALL_WELL);
  expect(await differing("n1")).toEqual([]);
});

it("a repair fails while a replica of linearizable keys is down", async () => {
  await begin({ nodes: 3 });
  await accounts.createBucket("pairs", 2);
  s.crash("n3");
  const [first] = await repair({ bucket: "pairs" });
  expect(first!.lastFailure).toBe("n3: it does not answer");
  expect(first!.compared + first!.failed).toBe(first!.comparisons);
});

it("a repair that accepts a loss waits for the replicas that recover by it", async () => {
  await begin({ nodes: 5 });
  s.crash("n2", "n3");
  for (const id of ["n2", "n3"]) s.machine(id).wipe();
  await s.start("n2", "n3");
  await s.run(20_000);
  expect((await s.machine("n2").stats()).recoveringPartitions).not.toEqual([]);
  expect(await repair({ acceptLoss: true })).toMatchObject(Array(5).fill({ failed: 0 }));
  expect(await differing("n1")).toEqual([]);
});

it("the status counts linearizable keys as not compared until a repair", async () => {
  await begin({ nodes: 3 });
  await accounts.createBucket("pairs", 2);
  const ageMs = async (): Promise<number> =>
    (await answer(operators("n1").status())).nodes[0]!.unrepairedMs;
  await s.run(30_000);
  await repair({ bucket: BUCKET.name });
  expect(await ageMs()).toBeGreaterThan(59_000);
  await repair();
  expect(await ageMs()).toBeLessThan(31_000);
});

it("the status reports no failure for comparisons that a new epoch has interrupted", async () => {
  await begin({ nodes: 3 });
  // The comparisons of n1 wait in n3 until the ring has changed.
  s.machine("n3").pause();
  const repair = create(RepairRequestSchema, { nodeId: "n1" });
  await answer(operators("n1").repairs.begin(repair));
  await s.run(100);
  await accounts.createBucket("new");
  s.machine("n3").resume();
  await s.run(1_000);
  const { nodes } = await answer(operators("n1").status());
  expect(nodes.map(({ repairFailure }) => repairFailure)).toEqual(["", "", ""]);
});

it("the status no longer says that a node does not answer when it is back", async () => {
  await begin({ nodes: 3 });
  const failure = async (): Promise<string> =>
    (await answer(operators("n1").status())).nodes[0]!.repairFailure;
  s.crash("n1", "n2", "n3");
  s.machine("n1").comparisonIntervalMs = 600_000;
  await s.start("n1");
  await s.run(610_000);
  expect(await failure()).toContain("it does not answer");
  await s.start("n2", "n3");
  await s.run(45_000);
  expect(await failure()).toBe("");
});

it("a region that returns fetches the writes of the home all at once", async () => {
  await begin({ regions: { eu: 3, us: 3 }, roundTripMs: 80 }, "all");
  await missWrites(["eu1", "eu2", "eu3"], "us1");
  await s.run(25_000);
  expect(await differing("eu1")).toEqual([]);
  expect(await answer(Promise.all(KEYS.map((key) => accounts.sendGet("eu1", key))))).toContain(
    "newer",
  );
});
