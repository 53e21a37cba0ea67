import { expect, test } from "vitest";
import { Scenario } from "../../../src/scenario/scenario.ts";

/** Three nodes, whose clients ask n1 and n2. */
async function watched() {
  const log: string[] = [];
  const scenario = await Scenario.begin({
    nodes: 3,
    onEvent: (node, event) => {
      if (event.type === "avoidanceBegan" || event.type === "avoidanceEnded")
        log.push(`${node} ${event.type} ${event.id}`);
    },
  });
  let puts = 0;
  const load = async (forMs: number): Promise<void> => {
    for (let ms = 0; ms < forMs; ms += 50) {
      void scenario.via(puts % 2 === 0 ? "n1" : "n2").inBackground.put(`key ${puts++}`, "value");
      await scenario.run(50);
    }
  };
  const n1 = scenario.machine("n1").storageNode!;
  const avoidedBy = async (by: string) => {
    const status = await scenario.world.until(n1.operators.status(), 5_000);
    if (!("nodes" in status)) return expect.fail(status.message);
    return status.nodes.find(({ id }) => id === by)!.avoids!.nodes;
  };
  await load(500);
  return { scenario, n1, log, load, avoidedBy };
}

test("a frozen node is in the log, the metrics and the status, until it has its share back", async () => {
  const { scenario, n1, log, load, avoidedBy } = await watched();
  scenario.machine("n3").pause();
  await load(3_000);
  expect(log.splice(0).sort()).toEqual(["n1 avoidanceBegan n3", "n2 avoidanceBegan n3"]);
  const frozen = [{ id: "n3", share: 0, forMs: expect.closeTo(3_000, -3) }];
  expect(n1.monitoring.node().avoided).toMatchObject(frozen);
  expect(await avoidedBy("n2")).toMatchObject(frozen);
  scenario.machine("n3").resume();
  await load(10_000);
  expect(log.sort()).toEqual(["n1 avoidanceEnded n3", "n2 avoidanceEnded n3"]);
  expect(await avoidedBy("n2")).toEqual([]);
});

test("a node that is well again is no longer named, also if its clients have gone", async () => {
  const { scenario, load, avoidedBy } = await watched();
  scenario.machine("n3").pause();
  await load(20_000);
  expect(await avoidedBy("n1")).toMatchObject([{ id: "n3" }]);
  await scenario.run(5_000);
  scenario.machine("n3").resume();
  await scenario.run(30_000);
  expect(await avoidedBy("n1")).toEqual([]);
});

test("a node with a slow disk names itself", async () => {
  const { scenario, load, avoidedBy } = await watched();
  scenario.machine("n2").disk.commitMs = 1_000;
  await load(3_000);
  expect(await avoidedBy("n2")).toMatchObject([{ id: "n2" }]);
});

test("a short stall and a restart are not reported", async () => {
  const { scenario, log, load } = await watched();
  scenario.machine("n3").pause();
  await load(400);
  scenario.machine("n3").resume();
  await load(3_000);
  scenario.crash("n3");
  await load(2_000);
  await scenario.start("n3");
  await load(4_000);
  expect(log).toEqual([]);
});
