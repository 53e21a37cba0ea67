import { encodeUtf8 } from "@coterie/core";
import { keyToken } from "@coterie/hash-ring/internal";
import { create, ReceiptSchema, UpdateResponseSchema } from "@coterie/wire";
import { afterEach, beforeEach, expect, test } from "vitest";
import { set } from "../src/core.ts";
import { Topology } from "../src/links/topology.ts";
import { obey, type Script, ScriptedCluster, topology } from "./scripted-cluster.ts";

const FIRST = new Topology(topology(1)).preferenceList(
  "carts",
  keyToken("carts", encodeUtf8("k")),
)[0]!;

let cluster: ScriptedCluster;

const hang: Script = () => undefined;
const answer: Script = (call) =>
  call.body.case === "update"
    ? { case: "update", value: create(UpdateResponseSchema, { receipt: create(ReceiptSchema) }) }
    : obey(call);
const add = (item: number) => cluster.store.bucket("carts", { type: set<number>() }).add("k", item);
const hundred = (call: (i: number) => Promise<unknown>) =>
  cluster.outcome(Promise.allSettled(Array.from({ length: 100 }, (_, i) => call(i))));

beforeEach(async () => {
  cluster = new ScriptedCluster();
  await cluster.open();
  for (const id of ["a", "b", "c"]) cluster.scripts.set(id, answer);
  await cluster.outcome(add(0));
  cluster.asked.length = 0;
});
afterEach(() => cluster.store.close());

test("a burst of updates of one key goes to its first primary", async () => {
  await hundred(add);
  expect(cluster.asked.filter(({ node }) => node === FIRST).length).toBeGreaterThan(90);
});

test("if that primary hangs, the burst succeeds elsewhere, and later calls avoid it", async () => {
  cluster.scripts.set(FIRST, hang);
  const { result } = await hundred(add);
  expect(result).toMatchObject(Array(100).fill({ status: "fulfilled" }));
  expect((await cluster.outcome(add(0))).tookMs).toBeLessThan(250);
});

test("calls that wait behind others of their node are not hedged while it answers those", async () => {
  let freeAtMs = 0;
  const oneByOne: Script = (call) => {
    freeAtMs = Math.max(freeAtMs, cluster.time.monotonicMs()) + 8;
    const waitMs = freeAtMs - cluster.time.monotonicMs();
    return new Promise((resolve) => cluster.time.after(waitMs, () => resolve(obey(call))));
  };
  for (const id of ["a", "b", "c"]) cluster.scripts.set(id, oneByOne);
  const notes = cluster.store.bucket("notes");
  const { tookMs } = await cluster.outcome(
    Promise.all(Array.from({ length: 30 }, () => notes.get("k"))),
  );
  expect(tookMs).toBeGreaterThan(200);
  expect(cluster.asked).toHaveLength(30);
});

test("a put of a large value waits longer for its hedge, and still passes a node that hangs", async () => {
  const hangsOnce: Script = (call) => (cluster.asked.length === 1 ? undefined : obey(call));
  for (const id of ["a", "b", "c"]) cluster.scripts.set(id, hangsOnce);
  const files = cluster.store.bucket("notes", { encoding: "bytes" });
  const { tookMs } = await cluster.outcome(files.put("k", new Uint8Array(1 << 20), "unseen"));
  expect(cluster.asked).toHaveLength(2);
  expect(tookMs).toBeGreaterThan(1_000);
  expect(tookMs).toBeLessThan(2_000);
});
