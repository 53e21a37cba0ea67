import type { NodeStatus } from "@coterie/wire";
import { describe, expect, it } from "vitest";
import { Scenario } from "../../../src/scenario/scenario.ts";
import { operatorAt, until } from "../ring-changes/ring-operator.ts";
import { loseDiskDuringJoin, loseMajority } from "./recovery-drill.ts";

async function statusOf(scenario: Scenario, node: string): Promise<NodeStatus | undefined> {
  const { operators } = scenario.machine(node).storageNode!;
  const status = await scenario.world.until(operators.status(), 10_000);
  return "nodes" in status ? status.nodes.find(({ id }) => id === node) : undefined;
}

describe("the steps for a lost majority bring the cluster back", () => {
  const twoOfThree = { owners: 3, lost: ["n1", "n3"], at: "n2" };
  const fourOfFive = { owners: 5, lost: ["n1", "n2", "n4", "n5"], at: "n3" };

  it("when new nodes that are still recovering replace two of three owners", async () => {
    expect(await loseMajority(twoOfThree)).toMatchObject({ lostKeys: 0 });
  });

  it("with the linearizable keys of which one copy is left", async () => {
    const damage = await loseMajority({ ...twoOfThree, hasLinearizableKeys: true });
    expect(damage).toMatchObject({ lostKeys: 0 });
  });

  it("when some partitions have lost all their primaries during a ring change", async () => {
    const damage = await loseMajority({
      ...fourOfFive,
      hasLinearizableKeys: true,
      changeRunsMs: 0,
    });
    expect(damage.phase).toBe("joining");
    expect(damage.lostKeys).toBeGreaterThan(0);
  });

  it("when the only survivor was restarted, so that the new owners must become its fallbacks", async () => {
    const damage = await loseMajority({ ...fourOfFive, changeRunsMs: 0, restartsSurvivors: true });
    expect(damage.phase).toBe("joining");
  });

  it("when a change that has switched is to give linearizable keys to the lost owners", async () => {
    const damage = await loseMajority({
      seed: 84_157_302,
      owners: 5,
      hasLinearizableKeys: true,
      lost: ["n5", "n1", "n3"],
      at: "n2",
      changeRunsMs: 1_244,
      forceAfterMs: 6_460,
    });
    expect(damage.phase).toBe("switched");
  });

  it("when the lost owners return under their ids, with empty disks", async () => {
    const damage = await loseMajority({ ...fourOfFive, hasLinearizableKeys: true, keepsIds: true });
    expect(damage.lostKeys).toBeGreaterThan(0);
  });
});

describe("a join ends without an operator", () => {
  const join = { owners: 4, joiners: 2, hasLinearizableKeys: true, changeRunsMs: 0 };

  it.each([
    ["an old owner loses its disk, and is down for seconds", { lost: "n4", downMs: 5_000 }],
    ["an old owner loses its disk, and is back before it is missed", { lost: "n4", downMs: 40 }],
    ["a joining node loses its disk", { lost: "n5", downMs: 40 }],
  ])("although %s", async (_, loss) => {
    expect(await loseDiskDuringJoin({ ...join, ...loss })).toEqual({ phase: "joining" });
  });
});

it("a node has no linearizable keys any more when its leave is done", async () => {
  const keys = Array.from({ length: 30 }, (_, i) => `score ${i}`);
  const otherKeys = new Map(keys.map((key) => [key, "linearizable" as const]));
  const scenario = await Scenario.begin({ nodes: 4, otherKeys });
  for (const key of keys) await scenario.client("ann", key).via("n1").put(key, "1:0");
  const operator = operatorAt(scenario, "n1");
  await operator.begin({ change: { case: "leave", value: { nodes: ["n4"] } } });
  await until(scenario, operator, ({ id, blockers }) => id === "" && blockers.length === 0);
  expect(await statusOf(scenario, "n4")).toMatchObject({ linearizableKeys: 0 });
  scenario.close();
});

it("a late hello from a lost disk does not lock out the process on the new disk, which has never heard of its sender", async () => {
  const scenario = await Scenario.begin({ nodes: 3, seed: 1 });
  // Only n2 gets the hello of the last life on the old disk, and it does not read it yet.
  scenario.splitNetwork(["n3"], ["n1"]);
  scenario.machine("n2").pause();
  scenario.crash("n3");
  await scenario.start("n3");
  await scenario.run(100);
  scenario.crash("n3");
  scenario.machine("n3").wipe();
  scenario.heal();
  scenario.splitNetwork(["n3"], ["n2"]);
  await scenario.start("n3");
  await scenario.run(100);
  scenario.heal();
  scenario.machine("n2").resume();
  await scenario.run(15_000);
  const told = await scenario.via("n2").put("cart", "milk", { w: 3, strict: true });
  expect(told.outcome).toBe("ok");
  const { acceptors } = scenario.machine("n2").storageNode!.register!.value;
  expect(acceptors.get("n3")).toBe(scenario.machine("n3").storageNode!.acceptor.id);
  scenario.close();
});

it("a node that stops while a copy is on its way keeps a hint, and reports no error", async () => {
  const faults: string[] = [];
  const scenario = await Scenario.begin({
    nodes: 3,
    onEvent: (_, event) => {
      if (event.type === "fault") faults.push(`${event.doing}: ${event.detail}`);
    },
  });
  scenario.machine("n3").pause();
  expect(await scenario.via("n1").put("cart", "milk")).toMatchObject({ outcome: "ok" });
  await scenario.world.until(scenario.machine("n1").storageNode!.stop(), 10_000);
  await scenario.run(10_000);
  expect(faults).toEqual([]);
  expect(scenario.stored("n1").flatMap(({ hintFor }) => hintFor)).toEqual(["n3"]);
  scenario.close();
});
