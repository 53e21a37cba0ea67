import { type TestCluster, testCluster } from "@coterie/testing";
import { expect, test, vi } from "vitest";

type Order = { state: "held" | "sold"; at: number };

const indexes = { due: ["state", "at"] } as const;
const store = { defaults: { timeoutMs: 60_000 } };
const PATIENT = { timeout: 60_000 };

const ordersOf = (cluster: TestCluster) =>
  cluster.store.bucket<Order, typeof indexes>("orders", { mode: "linearizable", indexes });

test.each([1, 3])(
  "an index is added to a bucket with keys, and follows its writes after a restart of %d nodes",
  async (nodes) => {
    await using cluster = await testCluster({ nodes, store });
    const before = cluster.store.bucket<Order>("orders", { mode: "linearizable" });
    for (const at of [3, 1, 2]) await before.put(`o${at}`, { state: "held", at });
    const orders = ordersOf(cluster);
    const held = async () =>
      (await orders.index("due").range({ equals: ["held"], to: 3 })).entries.map(({ key }) => key);
    expect(await held()).toEqual(["o1", "o2"]);
    await orders.put("o1", { state: "sold", at: 1 });
    for (const node of cluster.nodes) await cluster.restart(node);
    expect(await held()).toEqual(["o2"]);
  },
);

test("a query fails on the small side of a network partition, and finds all on the large one", async () => {
  await using cluster = await testCluster({ store });
  const [small, large] = [await cluster.via("a"), await cluster.via("b", "c")];
  const options = { mode: "lww", indexes, defaults: { strict: true } } as const;
  await cluster.store.bucket<Order>("orders", options).index("due").range({ r: 3 });
  const [here, there] = [small, large].map((each) => each.bucket<Order>("orders", options));
  cluster.partition(["a"], ["b", "c"]);
  await there!.put("o1", { state: "held", at: 1 });
  expect((await there!.index("due").range()).entries).toMatchObject([{ key: "o1" }]);
  await expect(here!.index("due").range({ timeoutMs: 200 })).rejects.toMatchObject({
    code: "UNAVAILABLE",
  });
});

test.each([1, 3])(
  "a consumer gets old and new keys from %d nodes, and ends with the cluster",
  async (nodes) => {
    await using cluster = await testCluster({ nodes, store });
    const orders = ordersOf(cluster);
    await orders.put("old", { state: "sold", at: 1 });
    const seen = new Set<string>();
    const ended = orders.consume("mailer", ({ key }) => seen.add(key));
    await vi.waitFor(() => expect([...seen]).toEqual(["old"]), PATIENT);
    await orders.put("new", { state: "sold", at: 2 });
    await vi.waitFor(() => expect([...seen]).toEqual(["old", "new"]), PATIENT);
    await cluster.close();
    await expect(ended).resolves.toBeUndefined();
  },
);
