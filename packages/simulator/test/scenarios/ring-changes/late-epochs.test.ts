import { LAST_EPOCH, SeededRandom } from "@coterie/core";
import { expect, it } from "vitest";
import { Scenario } from "../../../src/scenario/scenario.ts";
import { expectReplicasAgree } from "../agreement.ts";
import { Accounts } from "../linearizable/accounts.ts";
import { skipToEpoch } from "../skip-to-epoch.ts";

const collection = { graceMs: 0, intervalMs: 2_000 };
const USED_UP = /the ring has used up its epochs: move the data to a new cluster/;

it("in a late epoch, a node that returns from an old disk brings no deleted key back", async () => {
  const scenario = await Scenario.begin({ nodes: 3, collection });
  await skipToEpoch(scenario, LAST_EPOCH - 100);
  // The old disk has answered more rounds in its epoch than the later epoch will have.
  for (let rounds = 0; rounds < 3; rounds++) {
    await scenario.via("n1").put("cart", "eggs", { w: 3 });
    await scenario.via("n1").delete("cart", { w: 3 });
    await scenario.run(5_000);
  }
  await scenario.via("n1").put("cart", "milk", { w: 3 });
  const { disk } = scenario.machine("n3");
  const old = disk.copy();
  await skipToEpoch(scenario, LAST_EPOCH - 99);
  await scenario.via("n1").delete("cart", { w: 3 });
  await scenario.run(5_000);
  expect(scenario.stored("n1")).toEqual([]);
  scenario.crash("n3");
  disk.restore(old);
  await scenario.start("n3");
  await scenario.run(15_000);
  await expectReplicasAgree(scenario, "cart", []);
  const told = await scenario.via("n3").put("cart", "tea", { w: 3, blind: true });
  expect(told).toMatchObject({ outcome: "ok", primaries: 3 });
  scenario.close();
});

it("a copy that becomes a cluster of its own goes on collecting", async () => {
  const bucket = { n: 1, r: 1, w: 1, rMin: 1, wMin: 1 };
  const scenario = await Scenario.begin({ nodes: 1, bucket, collection });
  await skipToEpoch(scenario, 70_000);
  const putAndDelete = async (): Promise<void> => {
    expect(await scenario.via("n1").put("cart", "milk")).toMatchObject({ outcome: "ok" });
    await scenario.via("n1").delete("cart");
    await scenario.run(5_000);
    expect(scenario.stored("n1")).toEqual([]);
  };
  await putAndDelete();
  const { disk } = scenario.machine("n1");
  scenario.crash("n1");
  disk.restoreAsNew(disk.copy(), "n1", new SeededRandom(1));
  await scenario.start("n1");
  await putAndDelete();
  scenario.close();
});

it("nodes warn long before the last epoch, in which keys still work and the ring refuses to change", async () => {
  const warnings = new Set<string>();
  const accounts = await Accounts.begin({
    nodes: 3,
    onEvent: (_, event) => {
      if (event.type === "ringInstalled" && event.warning) warnings.add(event.warning);
    },
  });
  const { scenario } = accounts;
  const { version } = await accounts.put("n1", "alice", "10");
  await skipToEpoch(scenario, 2 * 24 * 36_525);
  expect([...warnings]).toEqual([]);
  await skipToEpoch(scenario, 1_800_000);
  expect([...warnings]).toEqual([expect.stringMatching(/^the ring has 290000 epochs left/)]);
  await skipToEpoch(scenario, LAST_EPOCH);
  expect(await scenario.changeRing("n1", { kind: "leave", nodes: ["n3"] }, true)).toMatch(USED_UP);
  const next = await accounts.put("n2", "alice", "20", { ifVersion: version! });
  expect(next.version).toBeGreaterThan(LAST_EPOCH * 2 ** 32);

  const { disk } = scenario.machine("n3");
  scenario.crash("n3");
  disk.restore(disk.copy());
  await scenario.start("n3");
  await scenario.run(15_000);
  const { operators } = scenario.machine("n1").storageNode!;
  const status = await scenario.world.until(operators.status(), 60_000);
  expect(JSON.stringify(status)).toMatch(USED_UP);
  expect(await accounts.get("n1", "alice")).toBe("20");
  expect(scenario.cluster.ring.record.epoch).toBe(LAST_EPOCH);
  scenario.close();
});
