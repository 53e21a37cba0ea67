// What the SDK makes for a usual call. The figures keep its way from growing unseen.
import { promiseHooks } from "node:v8";
import { BucketMode, create, DeleteResponseSchema } from "@coterie/wire";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import type { Store } from "../src/core.ts";
import { ModelRegisters } from "./model-registers.ts";
import { obey, ScriptedCluster } from "./scripted-cluster.ts";

let cluster: ScriptedCluster;
afterEach(() => {
  cluster.store.close();
  vi.restoreAllMocks();
});

beforeEach(async () => {
  cluster = new ScriptedCluster();
  cluster.moreBuckets.push({ name: "names", n: 3, r: 2, w: 2, mode: BucketMode.LWW });
  cluster.newestVersion = 1;
  const registers = new ModelRegisters();
  for (const id of ["a", "b", "c"])
    cluster.scripts.set(id, (call) => {
      const { case: kind, value } = call.body;
      if (value && "bucket" in value && value.bucket === "scores") return registers.answer(call);
      if (kind !== "delete") return obey(call);
      return { case: "delete", value: create(DeleteResponseSchema, { receipt: {} }) };
    });
  await cluster.open();
});

function callsOf(store: Store) {
  const notes = store.bucket("notes");
  const names = store.bucket("names", { mode: "lww" });
  const scores = store.bucket("scores", { mode: "linearizable" });
  return {
    put: (value: unknown = 1) => notes.put("k", value, "unseen"),
    "lww put": (value: unknown = 1) => names.put("k", value),
    "linearizable put": (value: unknown = 1) => scores.put("k", value),
    delete: () => notes.delete("k", { context: new Uint8Array(0) }),
    "lww delete": () => names.delete("k"),
    get: () => names.get("k"),
    "linearizable get": () => scores.get("k"),
  };
}

/** Counts the promises that code of the SDK makes. Each `await` there counts as one. */
async function promisesOf(call: () => Promise<unknown>): Promise<number> {
  let count = 0;
  const stop = promiseHooks.onInit(() => {
    const frames = new Error().stack!.split("\n").slice(2);
    const maker = frames.find((frame) => frame.includes("/packages/"));
    if (maker?.includes("/client/src/")) count++;
  });
  const { result } = await cluster.outcome(call()).finally(() => stop());
  expect(result).toHaveProperty("receipt");
  return count;
}

test.each([
  ["put", 2],
  ["delete", 2],
  ["lww put", 3],
  ["lww delete", 3],
  ["get", 3],
  ["linearizable get", 3],
  ["linearizable put", 4],
] as const)("a %s makes %i promises", async (name, count) => {
  const call = callsOf(cluster.store)[name];
  // The first call checks the bucket.
  await cluster.outcome<unknown>(call());
  expect(await promisesOf(call)).toBe(count);
});

test("calls that begin together share one timer", async () => {
  const { put } = callsOf(cluster.store);
  await cluster.outcome(put());
  const after = vi.spyOn(cluster.time, "after");
  const puts = Array.from({ length: 20 }, () => put());
  expect(after.mock.calls.length).toBeLessThan(5);
  expect((await cluster.outcome(Promise.all(puts))).result).toHaveLength(20);
});

test.each(["put", "lww put", "linearizable put"] as const)(
  "a %s of a bad value rejects, and the stack names its caller",
  async (name) => {
    const put = callsOf(cluster.store)[name];
    const { result } = await cluster.outcome<unknown>(put(new Date(0)));
    expect(result).toMatchObject({ code: "INVALID" });
    expect((result as Error).stack).toContain("short-way.test.ts");
  },
);
