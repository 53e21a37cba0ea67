import { cellsOf } from "@coterie/hash-ring/internal";
import { AmendRingChangeRequest_Order as Order } from "@coterie/wire";
import { afterEach, expect, it } from "vitest";
import { CommandLine } from "../../../src/disasters/command-line.ts";
import { Scenario, type ScenarioOptions } from "../../../src/scenario/scenario.ts";
import { forgetCells } from "../without-cells.ts";
import { operatorAt, until } from "./ring-operator.ts";

const PLAIN = [..."abcdefghijkl"];
const LINEARIZABLE = [..."mnopqr"];
const otherKeys = new Map(LINEARIZABLE.map((key) => [key, "linearizable"] as const));
let s: Scenario;
afterEach(() => s.close());

async function begin(options: ScenarioOptions): Promise<void> {
  s = await Scenario.begin({ otherKeys, ...options });
  await write("before");
}

async function write(value: string): Promise<void> {
  for (const key of [...PLAIN, ...LINEARIZABLE]) {
    const client = s.client("alice", key).via("n1");
    await client.get(key, { strict: true });
    expect((await client.put(key, `${key} ${value}`, { strict: true })).outcome, key).toBe("ok");
  }
}

async function expectAll(value: string, keys = [...PLAIN, ...LINEARIZABLE]): Promise<void> {
  for (const key of keys) {
    const { values } = await s.client("bob", key).via("n1").get(key, { strict: true });
    expect(values).toEqual([`${key} ${value}`]);
  }
}

async function run(line: string): Promise<void> {
  const { world, cluster } = s;
  const commands = new CommandLine({ world, cluster, random: world.random }, [s.machine("n1")]);
  expect(await commands.run(line), line).toBeUndefined();
}

/** Waits until the change is over, and returns the owners of each cell. */
async function cells(): Promise<string[][]> {
  await until(s, operatorAt(s, "n1"), ({ id, blockers }) => id === "" && blockers.length === 0);
  return [...cellsOf(s.cluster.ring.record.owners).values()].map((all) => all.map(({ id }) => id));
}

const sizes = async () => (await cells()).map(({ length }) => length).sort();

async function lose(...nodes: string[]): Promise<void> {
  s.crash(...nodes);
  await s.run(45_000);
}

it("three nodes that join become a cell, which takes partitions from all their old primaries at once", async () => {
  await begin({ nodes: 6, owners: 3 });
  await operatorAt(s, "n1").begin({
    change: { case: "join", value: { nodes: ["n4", "n5", "n6"] } },
  });
  await write("during");
  expect(await cells()).toEqual([
    ["n1", "n2", "n3"],
    ["n4", "n5", "n6"],
  ]);
  expect(s.stored("n4").length).toBeGreaterThan(0);
  await expectAll("during");
  expect(await s.settle()).toEqual([]);
});

it("a cluster grows and shrinks one node at a time, and no other owner changes its cell", async () => {
  await begin({ nodes: 7, owners: 3 });
  for (const [line, after] of [
    ["ring join n4", "n1 n2 n3 / n4"],
    ["ring join n5", "n1 n2 n3 / n4 n5"],
    ["ring join n6", "n1 n2 n3 / n4 n5 n6"],
    ["ring leave n2", "n1 n3 / n4 n5 n6"],
    ["ring join n7", "n1 n3 n7 / n4 n5 n6"],
  ] as const) {
    await run(line);
    await write(line);
    expect((await cells()).map((ids) => ids.join(" ")).join(" / ")).toBe(after);
    await expectAll(line);
  }
  expect(await s.settle()).toEqual([]);
});

it("a lost node of each cell is removed without a loss, and the status names the regrouping that is due", async () => {
  await begin({ nodes: 9, zones: ["a", "b", "c"] });
  await lose("n2", "n6", "n7");
  await run("ring remove n2 n6 n7");
  await write("during");
  expect(await sizes()).toEqual([2, 2, 2]);
  const status = () => s.world.until(s.machine("n1").storageNode!.operators.status(), 60_000);
  expect(await status()).toMatchObject({
    advice: [expect.stringMatching(/^Cells c1, c2, c3 are incomplete.*ring regroup/)],
    margins: [{ survivesOnePerCell: false }],
  });
  await operatorAt(s, "n1").begin({ change: { case: "regroup", value: {} } });
  const zones = (await cells()).map((ids) => ids.map((id) => Number(id[1]) % 3).sort());
  expect(zones).toEqual([
    [0, 1, 2],
    [0, 1, 2],
  ]);
  expect(await status()).toMatchObject({ advice: [], margins: [{ survivesOnePerCell: true }] });
  await expectAll("during");
});

it("a change of weight is carried out in a cell that could not hold it", async () => {
  await begin({ nodes: 6 });
  await run("ring weight n5 3");
  await write("during");
  expect(await cells()).toEqual([["n1", "n2", "n3"], ["n4", "n6"], ["n5"]]);
  await expectAll("during");
  expect(await s.settle()).toEqual([]);
});

it.each([
  ["two nodes of a cell", ["n5", "n6"], [1, 3, 3]],
  ["a whole cell", ["n4", "n5", "n6"], [3, 3]],
  ["most of the owners", ["n3", "n5", "n6", "n8", "n9"], [1, 1, 2]],
])("after the loss of %s, the advice leads to a cluster without them", async (_, lost, left) => {
  await begin({ nodes: 9 });
  await s.run(2_000);
  const kept = PLAIN.filter((key) =>
    s
      .nodesOf(key)
      .slice(0, 3)
      .some((id) => !lost.includes(id)),
  );
  await lose(...lost);
  for (let turn = 0; turn < 30; turn++) {
    const { rings } = s.machine("n1").storageNode!.operators;
    const answer = await s.world.until(rings.progress({ advice: true }), 60_000);
    const advice = "code" in answer ? expect.fail(answer.message) : answer.advice;
    if (advice === undefined) break;
    if (advice.command.length > 0) await run([...advice.command, ...advice.flags].join(" "));
    await s.run(3_000);
  }
  expect(await sizes()).toEqual(left);
  await expectAll("before", kept);
});

it("a cluster without cells gets them only when it is regrouped, also after an abort and a pause", async () => {
  await begin({ nodes: 7, owners: 6, cell: "all" });
  await forgetCells(s);
  const operator = () => operatorAt(s, "n1");
  const regroup = (id: string) =>
    operator().begin({ id: id.repeat(16), change: { case: "regroup", value: {} } });
  await operator().begin({ change: { case: "join", value: { nodes: ["n7"] } } });
  expect(await sizes()).toEqual([7]);
  // The state says what a change is to reach, so that whoever only follows it can tell whether it was cancelled.
  const planned = { cells: [{ name: "c1" }, { name: "c2" }] };
  expect(await regroup("2")).toMatchObject({ plan: planned, state: planned });
  expect(await operator().amend(Order.ABORT)).toHaveProperty("state");
  expect(await sizes()).toEqual([7]);
  const weigh = { case: "weigh", value: { node: "n2", weight: 2 } } as const;
  const weighed = await operator().begin({ id: "4".repeat(16), change: weigh });
  expect(weighed).toMatchObject({ state: { weight: 2 } });
  await operator().amend(Order.ABORT);
  expect(await sizes()).toEqual([7]);
  await regroup("3");
  expect(await operator().amend(Order.PAUSE)).toMatchObject({ state: { kind: "regroup" } });
  await write("during");
  await operator().amend(Order.RESUME);
  expect(await sizes()).toEqual([3, 4]);
  await expectAll("during");
  expect(await s.settle()).toEqual([]);
});
