import { encodeUtf8 } from "@coterie/core";
import { keyToken } from "@coterie/hash-ring/internal";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { Topology } from "../src/links/topology.ts";
import { ModelRegisters } from "./model-registers.ts";
import { ScriptedCluster, topology } from "./scripted-cluster.ts";

const NODES = ["a", "b", "c"];
let cluster: ScriptedCluster;

const keys = (count: number): string[] => Array.from({ length: count }, (_, i) => `key ${i}`);

/** Makes the calls in one turn, and returns the nodes that were asked. */
async function askedBy(count: number, call: (key: string) => Promise<unknown>): Promise<string[]> {
  cluster.asked.length = 0;
  const { result } = await cluster.outcome(Promise.all(keys(count).map(call)));
  expect(result).toHaveLength(count);
  return cluster.asked.map(({ node }) => node);
}

beforeEach(async () => {
  cluster = new ScriptedCluster();
  await cluster.open();
});
afterEach(() => cluster.store.close());

describe("calls of one turn", () => {
  const get = (key: string) => cluster.store.bucket("notes").get(key);

  test("go to one node", async () => {
    expect(new Set(await askedBy(20, get)).size).toBe(1);
  });

  test("go to all nodes if they are many", async () => {
    expect(new Set(await askedBy(300, get)).size).toBe(3);
  });

  test("go only to primaries of their keys", async () => {
    const ring = new Topology(topology(1));
    const primaries = keys(20).flatMap((key) =>
      ring.primaries("singles", keyToken("singles", encodeUtf8(key))),
    );
    const asked = await askedBy(20, (key) => cluster.store.bucket("singles").get(key));
    expect(asked.toSorted()).toEqual(primaries.toSorted());
  });
});

describe("linearizable writes of a client that has made many", () => {
  const ring = new Topology(topology(1));
  const coordinators = keys(20).map(
    (key) => ring.preferenceList("scores", keyToken("scores", encodeUtf8(key)))[0]!,
  );
  const put = (key: string, timeoutMs: number) =>
    cluster.store.bucket("scores", { mode: "linearizable" }).put(key, 1, { timeoutMs });
  const putInTime = (key: string) => put(key, 5_000);

  beforeEach(async () => {
    const registers = new ModelRegisters();
    for (const id of NODES) cluster.scripts.set(id, (call) => registers.answer(call));
    await askedBy(100, putInTime);
  });

  test("go straight to the coordinators of their keys", async () => {
    expect((await askedBy(20, putInTime)).toSorted()).toEqual(coordinators.toSorted());
  });

  test("pass a silent coordinator even if they have little time", async () => {
    cluster.network.hold("client", coordinators[0]!);
    expect(await askedBy(20, (key) => put(key, 300))).toHaveLength(20);
  });

  test("avoid a coordinator that is late", async () => {
    cluster.network.hold(coordinators[0]!, "client");
    putInTime("key 0").catch(() => {});
    await cluster.time.run(300);
    expect(await askedBy(20, (key) => putInTime(`other ${key}`))).not.toContain(coordinators[0]);
  });

  test("succeed in time if the coordinator falls silent", async () => {
    cluster.network.hold("client", coordinators[0]!);
    cluster.network.hold(coordinators[0]!, "client");
    expect(await askedBy(20, putInTime)).toHaveLength(20);
  });
});
