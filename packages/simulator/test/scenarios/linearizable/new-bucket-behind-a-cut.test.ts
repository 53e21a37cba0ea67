// A bucket is created and written on one side of a cut. No read of it takes its answer from the other side.
import type { LinearizableBucket, Store } from "@coterie/client/core";
import { create, Error_Code, ErrorSchema } from "@coterie/wire";
import { afterEach, describe, expect, test } from "vitest";
import { SdkProcess } from "../../../src/clients/sdk-process.ts";
import { Scenario } from "../../../src/scenario/scenario.ts";

const FEW = ["n1", "n2"];
const MOST = ["n3", "n4", "n5"];
const KEYS = [..."abcdefghijkl"];
let scenario: Scenario;
/** Those that were written. */
let keys: string[];
let groups: string[];
afterEach(() => scenario.close());

const until = <T>(work: Promise<T>) => scenario.world.until(work, 120_000);
type Balances = LinearizableBucket<number>;
const open = (store: Store): Balances => store.bucket<number>("balances", { mode: "linearizable" });

/** Without `only`, it reaches all nodes, and those behind the cut are nearer. */
async function program(name: string, only?: string): Promise<Store> {
  const { world, cluster } = scenario;
  for (const id of MOST) world.network.delay(name, scenario.machine(id).clientAddress, 5);
  const storeOptions = { timeoutMs: 15_000, limits: {}, discover: only === undefined };
  const options = { name, world, cluster, random: world.random, storeOptions };
  return (await SdkProcess.start({ ...options, address: only ?? "n1" })).store;
}

async function cut(): Promise<void> {
  scenario.splitNetwork(FEW, MOST);
  await scenario.run(8_000);
}

async function fill(): Promise<void> {
  const bucket = open(await program("writer", "n3"));
  // Some keys have no majority on this side.
  const puts = KEYS.flatMap((key) => [bucket.put(key, 1), bucket.group(key).put("k", 1)]);
  const ends = await until(Promise.allSettled(puts));
  const isWritten = (i: number) => ends[i]!.status === "fulfilled";
  keys = KEYS.filter((_, i) => isWritten(2 * i));
  groups = KEYS.filter((_, i) => isWritten(2 * i + 1));
  expect(Math.min(keys.length, groups.length)).toBeGreaterThan(3);
}

/** The nodes of a scenario know no users. From now on they refuse definitions as they do for a reader. */
function forbidCreation(): void {
  for (const { storageNode } of scenario.cluster.nodes)
    storageNode!.clients.define = async () => create(ErrorSchema, { code: Error_Code.FORBIDDEN });
}

/** Each says whether it has found all that was written. */
const READS: Record<string, (bucket: Balances) => Promise<boolean>> = {
  get: async (bucket) =>
    (await Promise.all(keys.map((key) => bucket.get(key)))).every(({ kind }) => kind === "value"),
  getMany: async (bucket) =>
    [...(await bucket.getMany(keys)).values()].every(({ kind }) => kind === "value"),
  range: async (bucket) =>
    (await Promise.all(groups.map((name) => bucket.group(name).range()))).every(
      ({ entries }) => entries.length === 1,
    ),
  async watch(bucket) {
    const firsts = await Promise.all(keys.map((key) => bucket.watch(key).next()));
    return firsts.every(({ value }) => value?.kind === "value");
  },
  transact: async (bucket) =>
    (await Promise.all(keys.map((key) => bucket.transact((tx) => tx.get(key))))).every(
      (value) => value === 1,
    ),
};

const READERS: Record<string, (store: Store) => Balances> = {
  "may create it": open,
  "may not create it": (store) => {
    forbidCreation();
    return open(store);
  },
};

describe.each(Object.entries(READERS))("a program that %s", (_, openAs) => {
  test.each(Object.entries(READS))("finds the keys with %s", async (_, findsAll) => {
    scenario = await Scenario.begin({ nodes: 5 });
    const reader = await program("reader");
    await cut();
    await fill();
    expect(await until(findsAll(openAs(reader)))).toBe(true);
  });

  test("fails if it reaches only the other side", async () => {
    scenario = await Scenario.begin({ nodes: 5 });
    const reader = await program("reader", "n1");
    await cut();
    await fill();
    const bucket = openAs(reader);
    const calls = [bucket.get(keys[0]!), bucket.group(groups[0]!).range(), bucket.keys().next()];
    const ends = await until(Promise.allSettled(calls));
    expect(ends.map(({ status }) => status)).toEqual(["rejected", "rejected", "rejected"]);
  });
});

test("a reader that may not create the bucket finds nothing before it exists, and its keys afterwards", async () => {
  scenario = await Scenario.begin({ nodes: 5 });
  const bucket = open(await program("reader"));
  forbidCreation();
  expect(await until(bucket.get("a"))).toMatchObject({ kind: "absent" });
  expect(await until(bucket.group("a").range())).toMatchObject({ entries: [] });
  expect(await until(bucket.keys().next())).toMatchObject({ done: true });
  Reflect.deleteProperty(scenario.machine("n3").storageNode!.clients, "define");
  await cut();
  await fill();
  expect(await until(READS["range"]!(bucket))).toBe(true);
});

test.each(["lww", "linearizable"] as const)(
  "a program finds the keys if the name had a bucket with mode %s before",
  async (mode) => {
    scenario = await Scenario.begin({ nodes: 5 });
    const admin = await program("admin");
    await until(admin.bucket("balances", { mode: mode as "lww" }).put("old", 1));
    await until(admin.dropBucket("balances"));
    await scenario.run(1_000);
    const reader = await program("reader");
    await cut();
    await fill();
    expect(await until(READS["get"]!(open(reader)))).toBe(true);
  },
);
