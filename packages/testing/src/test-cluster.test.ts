import { expect, test } from "vitest";
import { testCluster } from "./test-cluster.ts";

test("a value that was put is read back, and the read says which nodes answered", async () => {
  await using cluster = await testCluster({ nodes: 3 });
  const notes = cluster.store.bucket<{ text: string }>("notes");
  const written = await notes.put("n1", { text: "milk" }, "unseen");
  expect(written.receipt.acknowledged.length).toBeGreaterThanOrEqual(2);
  const read = await notes.get("n1");
  expect(read).toMatchObject({ kind: "value", value: { text: "milk" } });
});

test("a cluster of one node takes writes that say nothing of copies", async () => {
  await using cluster = await testCluster({ nodes: 1 });
  const notes = cluster.store.bucket<string>("notes", { merge: "lww" });
  await notes.put("n1", "milk");
  expect(await notes.get("n1")).toMatchObject({ kind: "value", value: "milk" });
  const raw = { bytes: new Uint8Array(1), encoding: "bytes" } as const;
  await cluster.store.rawBucket("raw").put("k", raw, "unseen");
  expect((await cluster.store.buckets()).map(({ name, n, r, w }) => [name, n, r, w])).toEqual([
    ["notes", 1, 1, 1],
    ["raw", 1, 1, 1],
  ]);
});

test("a new cluster bears the loss of its first node at once", async () => {
  await using cluster = await testCluster({ nodes: 3 });
  cluster.crash("a");
  const seats = cluster.store.bucket<number>("seats", { mode: "linearizable" });
  await seats.put("free", 1);
  expect(await seats.get("free")).toMatchObject({ value: 1 });
});
