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
