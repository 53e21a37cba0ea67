import { expect, test } from "vitest";
import { type TestCluster, testCluster } from "./test-cluster.ts";

/** The largest limit that can be set. */
const VALUE_BYTES_MAX = 4 << 20;
const PATIENCE = { timeoutMs: 20_000 };

/** Puts each value without having read the key. A node takes at most two siblings of this size from such writers. */
async function putAt(cluster: TestCluster, node: string, ...names: string[]): Promise<void> {
  const files = (await cluster.via(node)).bucket<string>("files");
  for (const name of names) {
    // With its quotes, the value is as long as it may be.
    const value = name.padEnd(VALUE_BYTES_MAX - 2, ".");
    await files.put("large", value, "unseen", { w: 1, ...PATIENCE });
  }
}

async function namesAt(cluster: TestCluster, node: string, r: number): Promise<string[]> {
  const files = (await cluster.via(node)).bucket<string>("files");
  const read = await files.get("large", { r, ...PATIENCE });
  if (read.kind === "absent") return [];
  const values = read.kind === "siblings" ? read.siblings : [read.value];
  return values.map((value) => value.slice(0, 2)).sort();
}

test("the largest siblings that the sides of a network partition leave are read, repaired by reads, and resolved", async () => {
  await using cluster = await testCluster({ valueBytesMax: VALUE_BYTES_MAX });
  await cluster.store.bucket<string>("files").put("small", "creates the bucket", "unseen");
  cluster.partition(["a"], ["b"], ["c"]);
  await putAt(cluster, "a", "a0", "a1");
  await putAt(cluster, "b", "b0", "b1");
  cluster.heal();
  const all = ["a0", "a1", "b0", "b1"];
  await expect.poll(() => namesAt(cluster, "c", 3), { timeout: 60_000 }).toEqual(all);
  // Each replica gets all siblings, which are more than one message can carry.
  for (const node of cluster.nodes) {
    await expect.poll(() => namesAt(cluster, node, 1), { timeout: 60_000 }).toEqual(all);
  }
  const files = cluster.store.bucket<string>("files");
  await files.put("large", "settled", await files.get("large", PATIENCE), PATIENCE);
  expect(await files.get("large")).toMatchObject({ kind: "value", value: "settled" });
}, 200_000);

test("a hint that is larger than one message is handed over", async () => {
  await using cluster = await testCluster({ nodes: 4, valueBytesMax: VALUE_BYTES_MAX });
  const files = cluster.store.bucket<string>("files");
  const first = await files.put("large", "small", "unseen", { w: 3, strict: true, ...PATIENCE });
  const [away, ...others] = first.receipt.acknowledged as [string, ...string[]];
  cluster.crash(away);
  for (const name of ["a0", "a1"]) {
    const value = name.padEnd(VALUE_BYTES_MAX - 2, ".");
    await files.put("large", value, first, { w: 3, ...PATIENCE });
  }
  // Now only the fallback can bring the values.
  for (const node of others) cluster.crash(node);
  await cluster.restart(away);
  const own = (await cluster.via(away)).bucket<string>("files");
  const readAlone = async () => {
    const { kind, receipt } = await own.get("large", { r: 1, ...PATIENCE });
    return { kind, from: receipt.acknowledged };
  };
  await expect.poll(readAlone, { timeout: 60_000 }).toEqual({ kind: "siblings", from: [away] });
}, 200_000);
