import { AmendRingChangeRequest_Order as Order } from "@coterie/wire";
import { expect, it } from "vitest";
import { Scenario } from "../../../src/scenario/scenario.ts";
import { operatorAt, until } from "../ring-changes/ring-operator.ts";

const KEYS = ["a", "b", "c", "d", "e", "f"];
const TWO = { regions: { eu: 3, us: 3 }, partitions: 8 };
const US = ["us1", "us2", "us3"];
const AP = ["ap1", "ap2", "ap3"];
const JOIN_AP = { case: "join", value: { nodes: AP, region: "ap" } } as const;
const LEAVE_US = { case: "leave", value: { nodes: US } } as const;

async function write(s: Scenario, via: string): Promise<void> {
  for (const key of KEYS)
    expect(await s.via(via).put(key, key, { strict: true })).toMatchObject({ outcome: "ok" });
}

const keysAt = (s: Scenario, node: string): string[] =>
  s
    .stored(node)
    .map(({ key }) => key)
    .sort();

const untilDone = (s: Scenario) =>
  until(s, operatorAt(s, "eu1"), ({ id, blockers }) => id === "" && blockers.length === 0);

async function untilSwitched(s: Scenario): Promise<void> {
  for (let ms = 0; ms < 30_000 && s.cluster.ring.record.phase !== "switched"; ms += 10)
    await s.run(10);
  expect(s.cluster.ring.record.phase).toBe("switched");
}

async function expectWaiting(s: Scenario, phase: string, nodes: readonly string[]): Promise<void> {
  await s.run(10_000);
  const state = await operatorAt(s, "eu1").status();
  expect(state.phase).toBe(phase);
  expect(state.blockers.map(({ node }) => node)).toEqual(expect.arrayContaining([...nodes]));
}

it("a new region copies from two primaries of one old region before it is read", async () => {
  const s = await Scenario.begin({ ...TWO, spares: { ap: 3 } });
  await write(s, "eu1");
  s.crash("eu2", "eu3");
  await operatorAt(s, "eu1").begin({ change: JOIN_AP });
  await expectWaiting(s, "joining", ["eu2", "eu3"]);
  await s.start("eu2", "eu3");
  await untilSwitched(s);
  for (const node of AP) expect(keysAt(s, node)).toEqual(KEYS);
  await untilDone(s);
  expect(await s.settle()).toEqual([]);
});

it("a new region serves only when no old one can answer an each read without it", async () => {
  const s = await Scenario.begin({ ...TWO, spares: { ap: 3 } });
  await write(s, "eu1");
  s.crash("us2", "us3");
  const operator = operatorAt(s, "eu1");
  await operator.begin({ change: JOIN_AP });
  await untilSwitched(s);
  await expectWaiting(s, "switched", ["us2", "us3"]);
  await operator.amend(Order.ABORT);
  await s.start("us2", "us3");
  await untilDone(s);
  expect(s.cluster.ring.regions).toEqual(["eu", "us"]);
  expect(AP.flatMap((node) => keysAt(s, node))).toEqual([]);
  expect(await s.settle()).toEqual([]);
});

it("a region leaves only when the others have the writes that it alone acknowledged", async () => {
  const s = await Scenario.begin(TWO);
  s.splitNetwork(["us2", "us3"], ["eu1", "eu2", "eu3", "us1"]);
  await write(s, "us2");
  await operatorAt(s, "eu1").begin({ change: LEAVE_US });
  await expectWaiting(s, "joining", ["us2", "us3"]);
  s.heal();
  await untilSwitched(s);
  expect(keysAt(s, "eu3")).toEqual(KEYS);
  await untilDone(s);
  expect(US.flatMap((node) => keysAt(s, node))).toEqual([]);
  expect(await s.settle()).toEqual([]);
});

it("a leaving region gets writes until too few of its primaries could answer a read", async () => {
  const s = await Scenario.begin(TWO);
  const operator = operatorAt(s, "eu1");
  // With `acceptLoss`, the change does not wait for hints.
  await operator.begin({ change: LEAVE_US, acceptLoss: true });
  await untilSwitched(s);
  s.crash("us2", "us3");
  await expectWaiting(s, "switched", ["us2", "us3"]);
  await write(s, "eu1");
  await operator.amend(Order.ABORT);
  await s.start("us2", "us3");
  await untilDone(s);
  expect(await s.settle()).toEqual([]);
  expect(keysAt(s, "us3")).toEqual(KEYS);
});

it("nodes join, leave, change weight and are replaced while another region is cut off", async () => {
  const s = await Scenario.begin({ ...TWO, regions: { eu: 5, us: 3 }, spares: { eu: 2 } });
  await write(s, "eu1");
  await s.run(1_000);
  s.cutRegion("us");
  for (const change of [
    { kind: "join", nodes: [{ id: "eu6", weight: 1, zone: "", region: "eu" }] },
    { kind: "weight", node: "eu2", weight: 3 },
    { kind: "replace", old: "eu3", by: "eu7" },
    { kind: "leave", nodes: ["eu2"] },
  ] as const) {
    if (change.kind === "replace") {
      s.crash("eu3");
      await s.run(15_000);
    }
    expect(await s.changeRing("eu1", change)).toBe("done");
    await untilDone(s);
  }
  expect(s.cluster.ring.regionOf("eu7")).toBe("eu");
  for (const key of KEYS) {
    for (const node of s.nodesOf(key, "eu").slice(0, 3)) expect(keysAt(s, node)).toContain(key);
  }
  s.close();
});

it("a lost disk recovers from its own region, which alone may have a write", async () => {
  const s = await Scenario.begin({ ...TWO, regions: { eu: 4, us: 3 } });
  s.splitNetwork(["us1", "us2"], ["eu1", "eu2", "eu3", "eu4", "us3"]);
  await write(s, "us1");
  s.crash("us1", "us2");
  s.machine("us1").wipe();
  s.heal();
  await s.start("us1");
  await s.run(20_000);
  expect((await s.via("us3").get("a", { strict: true })).outcome).not.toBe("ok");
  await s.start("us2");
  await s.run(20_000);
  s.crash("us2");
  expect((await s.via("us3").get("a", { strict: true })).values).toEqual(["a"]);
  s.close();
});

it("a node that loses its disk while its region joins recovers from an old region", async () => {
  const s = await Scenario.begin({ ...TWO, spares: { ap: 3 } });
  await write(s, "eu1");
  const operator = operatorAt(s, "eu1");
  await operator.begin({ change: JOIN_AP, throttle: 1 });
  s.crash("ap1", "ap2");
  for (const node of ["ap1", "ap2"]) s.machine(node).wipe();
  await s.start("ap1", "ap2");
  await operator.throttle(0);
  await untilDone(s);
  expect(await s.settle()).toEqual([]);
  expect(keysAt(s, "ap1")).toEqual(KEYS);
});

it("a region that is lost while it joins is given up by force and abort", async () => {
  const s = await Scenario.begin({ regions: { eu: 3 }, spares: { ap: 3 }, partitions: 8 });
  const operator = operatorAt(s, "eu1");
  await operator.begin({ change: JOIN_AP });
  s.crash(...AP);
  await s.run(15_000);
  await operator.force(...AP);
  await operator.amend(Order.ABORT);
  await untilDone(s);
  expect(s.cluster.ring.regions).toEqual(["eu"]);
  await write(s, "eu1");
  s.close();
});
