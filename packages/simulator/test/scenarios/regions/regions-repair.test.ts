import { expect, test } from "vitest";
import { Scenario, type ScenarioOptions } from "../../../src/scenario/scenario.ts";

const [EU, US] = [
  ["eu1", "eu2", "eu3"],
  ["us1", "us2", "us3"],
];
const rowsAt = (scenario: Scenario, node: string) =>
  scenario.stored(node).filter(({ hintFor }) => hintFor.length === 0).length;

/** Two regions that have just been compared, and are not due for ten minutes. */
async function compared(options: ScenarioOptions = {}) {
  const scenario = await Scenario.begin({ regions: { eu: 3, us: 3 }, ...options });
  for (const node of [...EU, ...US]) scenario.machine(node).comparisonIntervalMs = 600_000;
  scenario.crash(...EU, ...US);
  await scenario.start(...EU, ...US);
  await scenario.run(30_000);
  return scenario;
}

test("a region that returns fetches at once, and only once, what no hint brings", async () => {
  let far = 0;
  const scenario = await compared({
    onEvent: (node, event) => {
      if (event.type === "replicasDiffered" && node[0] !== event.peer[0])
        far += event.pulled + event.pushed;
    },
  });
  scenario.cutRegion("us");
  await scenario.run(20_000);
  for (let i = 0; i < 12; i++) await scenario.via("eu1").put(`key ${i}`, "value");
  await scenario.run(1_000);
  // The hints are at this node, which is also the first primary of some keys.
  scenario.crash("eu1");
  scenario.heal();
  await scenario.run(60_000);
  expect(US.map((node) => rowsAt(scenario, node))).toEqual([12, 12, 12]);
  expect(far).toBe(12);
  await scenario.start("eu1");
  expect(await scenario.settle()).toEqual([]);
});

test("status tells the hints for a region that is cut off, and the age of its last comparison", async () => {
  const scenario = await compared();
  const lag = async () => {
    const status = await scenario.world.until(
      scenario.machine("eu1").storageNode!.operators.status(),
      5_000,
    );
    return "nodes" in status
      ? status.nodes.find(({ id }) => id === "eu1")!.regionLags[0]!
      : expect.fail(status.message);
  };
  scenario.cutRegion("us");
  for (const key of ["a", "b"]) await scenario.via("eu1").put(key, "value");
  await scenario.run(60_000);
  const during = await lag();
  expect(during).toMatchObject({ region: "us", hints: 2 });
  expect(during.oldestHintMs).toBeGreaterThan(50_000);
  expect(during.comparedAgoMs).toBeGreaterThan(60_000);
  scenario.heal();
  await scenario.run(50_000);
  const after = await lag();
  expect(after.hints).toBe(0);
  expect(after.comparedAgoMs).toBeLessThan(50_000);
  scenario.close();
});

test("a tombstone stays while a region is cut off, and its value does not come back", async () => {
  const scenario = await Scenario.begin({
    regions: { eu: 3, us: 3 },
    collection: { graceMs: 0, intervalMs: 2_000 },
  });
  const keys = ["a", "b", "c", "d", "e", "f"];
  for (const key of keys) await scenario.via("eu1").put(key, "value", { regions: "each" });
  scenario.cutRegion("us");
  for (const key of keys) await scenario.via("eu1").delete(key);
  await scenario.run(40_000);
  expect(EU.map((node) => rowsAt(scenario, node))).toEqual([6, 6, 6]);
  scenario.heal();
  await scenario.run(60_000);
  expect([...EU, ...US].flatMap((node) => scenario.stored(node))).toEqual([]);
  expect(await scenario.settle()).toEqual([]);
});
