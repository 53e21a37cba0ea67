import { sleep } from "@coterie/core";
import { Error_Code } from "@coterie/wire";
import { expect, test } from "vitest";
import { obey, refuse, ScriptedCluster } from "./scripted-cluster.ts";

test("calls for many keys wait for one another if the store takes fewer at the same time", async () => {
  const cluster = new ScriptedCluster({ callsMax: 4 });
  await cluster.open();
  const notes = cluster.store.bucket<string>("notes");
  const keys = Array.from({ length: 20 }, (_, i) => `k${i}`);
  const options = { concurrency: 10 };
  const read = await cluster.outcome(notes.getMany(keys, options));
  expect(read.result).toHaveProperty("size", 20);
  const entries = keys.map((key) => ({ key, value: "v", basis: "unseen" as const }));
  const written = await cluster.outcome(notes.putMany(entries, options));
  expect(written.result).toHaveLength(20);
  cluster.store.close();
  for (const id of ["a", "b", "c"]) cluster.stop(id);
});

/** A store whose only place is taken by another call, which the nodes answer after this time. */
async function fullFor(ms: number): Promise<ScriptedCluster> {
  const cluster = new ScriptedCluster({ callsMax: 1 });
  await cluster.open();
  const notes = cluster.store.bucket<string>("notes");
  await cluster.outcome(notes.get("first"));
  const untilMs = cluster.time.monotonicMs() + ms;
  for (const id of ["a", "b", "c"]) {
    cluster.scripts.set(id, async (call) => {
      await sleep(cluster.time, Math.max(0, untilMs - cluster.time.monotonicMs()));
      return obey(call);
    });
  }
  // Another bucket has a reserve, so the call is for this one.
  notes.get("other", { timeoutMs: 60_000 }).catch(() => {});
  return cluster;
}

const ENTRIES = ["a", "b", "c"].map((key) => ({ key, value: "v", basis: "unseen" as const }));

test("calls for many keys wait for room, also while none of their own is running", async () => {
  const cluster = await fullFor(2_000);
  const { result } = await cluster.outcome(cluster.store.bucket("notes").putMany(ENTRIES));
  expect(result).toHaveLength(3);
  cluster.store.close();
});

test("they are refused when there was no room for the time of a call", async () => {
  const cluster = await fullFor(50_000);
  const beganMs = cluster.time.monotonicMs();
  const reads = cluster.store.bucket("notes").getMany(["a", "b", "c"], { timeoutMs: 1_000 });
  expect((await cluster.outcome(reads)).result).toMatchObject({ code: "OVERLOADED" });
  expect(cluster.time.monotonicMs() - beganMs).toBeGreaterThan(800);
  expect(cluster.time.monotonicMs() - beganMs).toBeLessThan(1_200);
  cluster.store.close();
});

test("a signal ends the wait for room", async () => {
  const cluster = await fullFor(50_000);
  const abort = new AbortController();
  cluster.time.after(250, () => abort.abort());
  const reads = cluster.store.bucket("notes").getMany(["a", "b"], { signal: abort.signal });
  expect((await cluster.outcome(reads)).result).toMatchObject({ code: "ABORTED" });
  cluster.store.close();
});

test("a refused call waits as long as the nodes ask", async () => {
  const cluster = new ScriptedCluster({ failFast: true });
  await cluster.open();
  const notes = cluster.store.bucket<string>("notes");
  await cluster.outcome(notes.get("first"));
  const untilMs = cluster.time.monotonicMs() + 1_500;
  let refusals = 0;
  for (const id of ["a", "b", "c"]) {
    cluster.scripts.set(id, (call) => {
      if (cluster.time.monotonicMs() >= untilMs) return obey(call);
      refusals++;
      return refuse(Error_Code.OVERLOADED, { retryAfterMs: 1_500 });
    });
  }
  expect((await cluster.outcome(notes.getMany(["a"]))).result).toHaveProperty("size", 1);
  expect(refusals).toBeLessThanOrEqual(3);
  cluster.store.close();
});
