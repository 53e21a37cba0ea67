import { encodeUtf8 } from "@coterie/core";
import { create, PutRequestSchema } from "@coterie/wire";
import { expect, it } from "vitest";
import { Scenario } from "../../../src/scenario/scenario.ts";

async function sizeOf(scenario: Scenario) {
  const { operators } = scenario.machine("n1").storageNode!;
  const sizes = operators.bucketSizes(operators.listBuckets().buckets);
  return (await scenario.world.until(sizes, 2_000))[0]!;
}

it("a bucket's size counts each key once, and is an estimate while an owner is down", async () => {
  const scenario = await Scenario.begin({ nodes: 5 });
  for (let i = 0; i < 101; i++) await scenario.via("n1").put(`k${i}`, "milk", { w: 3 });
  await scenario.via("n1").delete("k0", { w: 3 });
  expect(await sizeOf(scenario)).toMatchObject({ keys: 100, tombstones: 1, whyEstimated: "" });
  scenario.crash("n2");
  const { keys, whyEstimated } = await sizeOf(scenario);
  expect(whyEstimated).toBe("n2 gave no counts");
  expect(Math.abs(keys - 100)).toBeLessThan(8);
  scenario.close();
});

it("one pass collects all expired keys of a partition, also more than one round takes", async () => {
  const scenario = await Scenario.begin({
    nodes: 1,
    partitions: 1,
    bucket: { n: 1, r: 1, w: 1, rMin: 1, wMin: 1 },
    collection: { graceMs: 0, intervalMs: 60_000 },
  });
  const { clients } = scenario.machine("n1").storageNode!;
  const expiresAtMs = Math.floor(scenario.machine("n1").clock.nowMs()) + 30_000;
  for (let batch = 0; batch < 170; batch++) {
    const puts = Array.from({ length: 100 }, (_, i) => {
      const key = encodeUtf8(`${batch}/${i}`);
      return clients.serve("put", create(PutRequestSchema, { bucket: "story", key, expiresAtMs }));
    });
    await scenario.world.until(Promise.all(puts), 1_000);
  }
  expect(await sizeOf(scenario)).toMatchObject({ keys: 17_000 });
  await scenario.run(70_000);
  expect(await sizeOf(scenario)).toMatchObject({ keys: 0, bytes: 0 });
  scenario.close();
});
