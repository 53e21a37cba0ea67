import {
  BucketMode,
  CreateBucketRequestSchema,
  create,
  AmendRingChangeRequest_Order as Order,
} from "@coterie/wire";
import { expect, it } from "vitest";
import { Scenario } from "../../../src/scenario/scenario.ts";
import { Accounts } from "../linearizable/accounts.ts";
import { ID, operatorAt, until } from "./ring-operator.ts";

const JOIN = { case: "join" as const, value: { nodes: ["n4"], zone: "", weight: 0 } };

it("a plan says what a change would move, and moves nothing", async () => {
  const scenario = await Scenario.begin({ nodes: 4, owners: 3, seed: 1 });
  const operator = operatorAt(scenario, "n2");
  const told = await operator.begin({ change: JOIN, plan: true });
  if (typeof told === "string") throw new Error(told);
  expect(told.state).toBeUndefined();
  const [placement] = told.plan!.placements;
  expect(placement).toMatchObject({ n: 3, moved: 9, minimum: 9, copies: 3, unproven: 0 });
  expect(told.plan!.nodes.map(({ id, gained }) => [id, gained[0]])).toContainEqual(["n4", 9]);
  expect(await operator.status()).toMatchObject({ epoch: 1, phase: "stable", blockers: [] });
});

it("a plan counts the copies of linearizable buckets", async () => {
  const scenario = await Scenario.begin({ nodes: 6, owners: 5, seed: 1 });
  const bucket = { name: "accounts", mode: BucketMode.LINEARIZABLE, n: 5 };
  const { operators } = scenario.machine("n1").storageNode!;
  const request = create(CreateBucketRequestSchema, { bucket });
  await scenario.world.until(operators.createBucket(request), 60_000);
  const join = { case: "join" as const, value: { nodes: ["n6"], zone: "", weight: 0 } };
  const told = await operatorAt(scenario, "n1").begin({ change: join, plan: true });
  if (typeof told === "string") throw new Error(told);
  expect(told.plan!.placements.map(({ n }) => n)).toEqual([3, 5]);
});

it("the bytes of a plan are near the bytes of the rows that are then copied", async () => {
  const scenario = await Scenario.begin({ nodes: 4, owners: 3, seed: 7 });
  for (let i = 0; i < 120; i++) {
    await scenario.via("n1").put(`key${i}`, `${i}`, { w: 3, blind: true });
  }
  const operator = operatorAt(scenario, "n1");
  const told = await operator.begin({ change: JOIN });
  if (typeof told === "string") throw new Error(told);
  const { bytes } = told.plan!.nodes.find(({ id }) => id === "n4")!;
  await until(scenario, operator, ({ id }) => id === "");
  const { rowBytes } = await scenario.world.until(scenario.machine("n4").stats(), 1_000);
  expect(bytes / rowBytes).toBeGreaterThan(0.8);
  expect(bytes / rowBytes).toBeLessThan(1.25);
});

it("a repeated request belongs to the same change, and another request is refused with its name", async () => {
  const scenario = await Scenario.begin({ nodes: 5, owners: 3, seed: 2 });
  const first = await operatorAt(scenario, "n1").begin({ change: JOIN });
  const again = await operatorAt(scenario, "n3").begin({ change: JOIN });
  for (const told of [first, again])
    expect(told).toMatchObject({ state: { id: ID, kind: "join" } });
  const other = { case: "leave" as const, value: { nodes: ["n2"] } };
  expect(await operatorAt(scenario, "n2").begin({ change: other, id: "00000000000000a2" })).toBe(
    `change ${ID} (join n4) is in progress: wait for it, or take it back with \`coterie ring abort\``,
  );
  const operator = operatorAt(scenario, "n5");
  const state = await until(scenario, operator, ({ phase }) => phase === "stable");
  expect(state).toMatchObject({ epoch: 4, id: "", kind: "" });
});

it("a request that is repeated after its change was taken back begins nothing", async () => {
  const scenario = await Scenario.begin({ nodes: 4, owners: 3, seed: 2 });
  const operator = operatorAt(scenario, "n1");
  const join = { change: JOIN, seenEpoch: 1 };
  expect(await operator.begin(join)).toMatchObject({ state: { epoch: 2, phase: "joining" } });
  expect(await operator.amend(Order.ABORT)).toMatchObject({ state: { epoch: 3, phase: "stable" } });
  expect(await operatorAt(scenario, "n2").begin(join)).toMatch(
    /^the ring has gone on from epoch 1/,
  );
  expect(await operator.begin({ ...join, seenEpoch: 3 })).toMatchObject({ state: { epoch: 4 } });
});

it("an order that is repeated does not meet another change", async () => {
  const scenario = await Scenario.begin({ nodes: 5, owners: 3, seed: 2 });
  const operator = operatorAt(scenario, "n1");
  await operator.begin({ change: JOIN });
  expect(await operator.amend(Order.ABORT, false, ID)).toMatchObject({ state: { id: "" } });
  const another = "00000000000000a2";
  expect(await operator.begin({ change: JOIN, id: another })).toMatchObject({
    state: { id: another },
  });
  const late = operatorAt(scenario, "n2");
  expect(await late.amend(Order.RESUME, true, ID)).toMatch(/^change 00000000000000a1 is over/);
  expect(await late.status()).toMatchObject({ id: another, acceptLoss: false });
  expect(await late.amend(Order.ABORT, false, another)).toMatchObject({ state: { id: "" } });
});

it("a blocked change names the node that it waits for. It can be paused, and an abort restores the old ring", async () => {
  const scenario = await Scenario.begin({ nodes: 4, owners: 3, seed: 3 });
  const operator = operatorAt(scenario, "n1");
  scenario.crash("n2", "n3");
  expect(await operator.begin({ change: JOIN })).toMatch(
    /^the ring was not changed: too few owners answer/,
  );
  await scenario.start("n2", "n3");
  await scenario.run(5_000);
  expect(await operator.begin({ change: JOIN })).toMatchObject({ state: { phase: "joining" } });
  scenario.crash("n4");
  const reason = "it does not answer, and is to copy 9 partitions";
  const blocked = await until(scenario, operator, ({ blockers }) =>
    blockers.some((blocker) => blocker.node === "n4" && blocker.reason === reason),
  );
  expect(blocked).toMatchObject({ copied: 0, toCopy: 9 });
  expect(await operator.amend(Order.PAUSE)).toMatchObject({
    state: { paused: true, blockers: [] },
  });
  expect(await operator.amend(Order.PAUSE)).toBe(`change ${ID} (join n4) is paused already`);
  expect(await operator.amend(Order.RESUME, true)).toMatchObject({
    state: { paused: false, acceptLoss: true },
  });
  expect(await operator.amend(Order.ABORT)).toMatchObject({ state: { phase: "stable", id: "" } });
  expect(scenario.cluster.ring.record.owners.map(({ id }) => id)).toEqual(["n1", "n2", "n3"]);
});

it("an order that fails because disks are full names them, although all nodes run", async () => {
  const scenario = await Scenario.begin({ nodes: 4, owners: 3, seed: 8 });
  for (const id of ["n2", "n3"]) scenario.machine(id).disk.isFull = true;
  // A node notices at its next look that a write has failed.
  await scenario.via("n1").put("cart", "milk", { w: 3 });
  await scenario.run(10_000);
  expect(await operatorAt(scenario, "n1").begin({ change: JOIN })).toMatch(
    /^the ring was not changed: too few owners answer.*n2 says: its disk fails writes.*n3 says: its disk fails writes/,
  );
});

it("a throttle slows all copying nodes until an operator removes it, through any node", async () => {
  const scenario = await Scenario.begin({ nodes: 4, owners: 3, seed: 5 });
  for (let i = 0; i < 40; i++) await scenario.via("n1").put(`cart ${i}`, "milk");
  const operator = operatorAt(scenario, "n1");
  expect(await operator.begin({ change: JOIN, throttle: 50 })).toMatchObject({
    state: { phase: "joining", throttle: 50 },
  });
  await scenario.run(10_000);
  const { copied, toCopy, phase } = await operator.status();
  expect({ phase, isUnderWay: copied < toCopy }).toEqual({ phase: "joining", isUnderWay: true });
  expect(await operatorAt(scenario, "n3").throttle(0)).toMatchObject({ state: { throttle: 0 } });
  await until(scenario, operator, ({ id }) => id === "");
  expect(await operator.throttle(1.5)).toMatch(/^a throttle is a whole number of bytes per second/);
  expect(await operator.throttle(5)).toBe("no ring change is in progress");
});

it("a throttle also limits the copying of linearizable keys", async () => {
  const accounts = await Accounts.begin({ nodes: 4, owners: 3, seed: 5 });
  const { scenario } = accounts;
  for (let i = 0; i < 40; i++) await accounts.put("n1", `account ${i}`, "x".repeat(1_000));
  const operator = operatorAt(scenario, "n1");
  const { time } = scenario.world;
  const beganMs = time.monotonicMs();
  await operator.begin({ change: JOIN, throttle: 2_000 });
  await until(scenario, operator, ({ phase }) => phase !== "joining");
  const keysPerSecond = (1_000 * accounts.held["n4"]!) / (time.monotonicMs() - beganMs);
  expect(keysPerSecond).toBeGreaterThan(0.5);
  expect(keysPerSecond).toBeLessThan(2);
});

it("a node that joins copies each row once, although it reads two sources", async () => {
  const scenario = await Scenario.begin({ nodes: 4, owners: 3, seed: 7 });
  for (let i = 0; i < 120; i++) await scenario.via("n1").put(`key${i}`, `${i}`, { w: 3 });
  const operator = operatorAt(scenario, "n1");
  // Under a throttle, the virtual time of the copying shows how many bytes were copied.
  const throttle = 500;
  const { time } = scenario.world;
  const beganMs = time.monotonicMs();
  await operator.begin({ change: JOIN, throttle });
  await until(scenario, operator, ({ phase }) => phase !== "joining");
  const copiedBytes = (throttle * (time.monotonicMs() - beganMs)) / 1_000;
  const { rowBytes } = await scenario.world.until(scenario.machine("n4").stats(), 1_000);
  expect(copiedBytes / rowBytes).toBeGreaterThan(0.75);
  expect(copiedBytes / rowBytes).toBeLessThan(1.25);
});

it("an invalid order is refused with a sentence", async () => {
  const scenario = await Scenario.begin({ nodes: 4, owners: 3, seed: 4 });
  const operator = operatorAt(scenario, "n1");
  expect(await operator.begin({})).toBe("the request names no change of the ring");
  expect(await operator.begin({ change: JOIN, id: "x" })).toMatch(/^"x" is no id of a change/);
  const strange = { case: "leave" as const, value: { nodes: ["no spaces"] } };
  expect(await operator.begin({ change: strange })).toBe('"no spaces" is not a node id');
  const alive = { case: "remove" as const, value: { nodes: ["n2"] } };
  expect(await operator.begin({ change: alive })).toMatch(/^n2 is alive/);
  const weigh = { case: "weigh" as const, value: { node: "n2", weight: 1 } };
  expect(await operator.begin({ change: weigh })).toBe("nothing would change");
  expect(await operator.amend(Order.UNSPECIFIED)).toMatch(/^say whether/);
  expect(await operator.amend(Order.ABORT)).toBe("no ring change is in progress");
});

it("a node that only stands still is not removed, and one that has stopped is", async () => {
  const scenario = await Scenario.begin({ nodes: 4, seed: 2 });
  const operator = operatorAt(scenario, "n1");
  const remove = { case: "remove" as const, value: { nodes: ["n4"] } };
  const stateOfN4 = async () => {
    const status = await scenario.world.until(
      scenario.machine("n1").storageNode!.operators.status(),
      5_000,
    );
    return "nodes" in status && status.nodes.find(({ id }) => id === "n4")!.state;
  };
  scenario.machine("n4").pause();
  while ((await stateOfN4()) === "alive") await scenario.run(100);
  expect(await stateOfN4()).toBe("suspect");
  expect(await operator.begin({ change: remove })).toMatch(/n4 may still be alive/);
  scenario.crash("n4");
  await scenario.run(15_000);
  expect(await operator.begin({ change: remove })).toMatchObject({ state: { kind: "remove" } });
});
