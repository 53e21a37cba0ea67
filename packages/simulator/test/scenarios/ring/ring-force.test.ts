import { AmendRingChangeRequest_Order as Order } from "@coterie/wire";
import { expect, it } from "vitest";
import { Scenario } from "../../../src/scenario/scenario.ts";
import { operatorAt, until } from "../ring-changes/ring-operator.ts";

const JOIN = { case: "join" as const, value: { nodes: ["n4"], zone: "", weight: 0 } };

it("a cluster can continue without a lost majority only after an operator has forced the ring", async () => {
  const scenario = await Scenario.begin({ nodes: 4, owners: 3, seed: 1 });
  const operator = operatorAt(scenario, "n1");
  expect(await operator.force("n2")).toBe(
    "a majority of the owners answers, so nothing has to be forced",
  );
  scenario.crash("n2", "n3");
  await scenario.run(30_000);
  const remove = { case: "remove" as const, value: { nodes: ["n2", "n3"] } };
  const removal = { change: remove, acceptLoss: true };
  expect(await operator.begin(removal)).toMatch(
    /^the ring was not changed: too few owners answer: 1 of n1, n2, n3 .*`coterie ring force n2 n3`/,
  );
  expect(await operator.force("n2")).toMatch(
    /^nothing is forced while a node does not answer \(n3\)/,
  );
  expect(await operator.force("n2", "n3")).toMatchObject({
    state: { epoch: 1_001, phase: "stable" },
  });
  const another = operatorAt(scenario, "n4");
  expect(await another.begin(removal)).toMatchObject({ state: { phase: "joining" } });
  await until(scenario, another, ({ id }) => id === "");
  expect(scenario.machine("n4").storageNode!.ring!.record).toMatchObject({
    phase: "stable",
    owners: [{ id: "n1" }],
    removed: ["n2", "n3"],
  });
});

it.each(["goes on", "is taken back"])(
  "a change that had switched when a majority was lost %s after the ring was forced",
  async (how) => {
    const scenario = await Scenario.begin({ nodes: 4, owners: 3, seed: 5 });
    await scenario.via("n1").put("cart", "milk", { w: 3, strict: true });
    const operator = operatorAt(scenario, "n1");
    await operator.begin({ change: JOIN });
    await until(scenario, operator, ({ phase }) => phase === "switched");
    // Otherwise the change may be complete before the abort arrives.
    if (how === "is taken back") await operator.amend(Order.PAUSE);
    scenario.crash("n2", "n3");
    await scenario.run(30_000);
    expect(await operator.status()).toMatchObject({ phase: "switched" });
    expect(await operator.force("n2", "n3")).toMatchObject({ state: { phase: "switched" } });
    if (how === "is taken back") await operator.amend(Order.ABORT);
    const { phase } = await until(scenario, operator, ({ id }) => id === "");
    expect(phase).toBe("stable");
    const owners = scenario.machine("n1").storageNode!.ring!.record.owners.map(({ id }) => id);
    expect(owners).toEqual(how === "goes on" ? ["n1", "n2", "n3", "n4"] : ["n1", "n2", "n3"]);

    const remove = { case: "remove" as const, value: { nodes: ["n2", "n3"] } };
    const id = "00000000000000a2";
    expect(await operator.begin({ change: remove, acceptLoss: true, id })).toMatchObject({
      state: { phase: "joining" },
    });
    await until(scenario, operator, (state) => state.id === "");
    const { values: read } = await scenario.via("n1").get("cart", { r: 1 });
    expect(read).toEqual(["milk"]);
  },
);

it("a change that has switched can also end without a minority that is gone for good", async () => {
  const scenario = await Scenario.begin({ nodes: 6, owners: 5, seed: 7 });
  const operator = operatorAt(scenario, "n1");
  const join = { case: "join" as const, value: { nodes: ["n6"], zone: "", weight: 0 } };
  await operator.begin({ change: join });
  expect(await operator.force("n4", "n5")).toMatch(/^n4 answers/);
  await until(scenario, operator, ({ phase }) => phase === "switched");
  scenario.crash("n4", "n5");
  await scenario.run(30_000);
  const { phase, blockers } = await operator.status();
  expect([phase, blockers.map(({ node }) => node)]).toEqual(["switched", ["n4", "n5"]]);
  expect(await operator.force()).toMatch(/^a majority of the owners answers/);
  expect(await operator.force("n4", "n5")).toMatchObject({ state: { phase: "switched" } });
  await until(scenario, operator, ({ id }) => id === "");
  expect(scenario.machine("n1").storageNode!.ring!.record).toMatchObject({
    phase: "stable",
    owners: ["n1", "n2", "n3", "n4", "n5", "n6"].map((id) => ({ id })),
  });
});

it("several owners that were lost together are replaced together", async () => {
  const scenario = await Scenario.begin({ nodes: 7, owners: 5, seed: 6 });
  const keys = Array.from({ length: 20 }, (_, i) => `cart ${i}`);
  for (const key of keys) await scenario.via("n1").put(key, "milk", { w: 3, strict: true });
  const operator = operatorAt(scenario, "n1");
  scenario.crash("n4", "n5");
  await scenario.run(30_000);
  const pairs = [
    { old: "n4", by: "n6" },
    { old: "n5", by: "n7" },
  ];
  const replaceAll = { case: "replaceAll" as const, value: { pairs } };
  expect(await operator.begin({ change: replaceAll })).toMatchObject({
    state: { kind: "replace", nodes: ["n4", "n6", "n5", "n7"] },
  });
  await scenario.run(20_000);
  // Some partitions have both lost nodes among their primaries, and only one is left.
  const { blockers } = await operator.status();
  expect(blockers.map(({ reason }) => reason).join()).toContain("ring resume --accept-loss");
  await operator.amend(Order.RESUME, true);
  await until(scenario, operator, ({ id }) => id === "");
  const { owners, removed } = scenario.machine("n1").storageNode!.ring!.record;
  expect(owners.map(({ id, seat }) => [id, seat])).toEqual([
    ["n1", undefined],
    ["n2", undefined],
    ["n3", undefined],
    ["n6", "n4"],
    ["n7", "n5"],
  ]);
  expect(removed).toEqual(["n4", "n5"]);
  for (const key of keys) {
    expect(await scenario.via("n7").get(key, { strict: true })).toMatchObject({ values: ["milk"] });
  }
});

it("an owner that was given up and comes back follows the ring that was forced", async () => {
  const scenario = await Scenario.begin({ nodes: 4, owners: 3, seed: 2 });
  const operator = operatorAt(scenario, "n1");
  scenario.crash("n2", "n3");
  await scenario.run(30_000);
  expect(await operator.force("n2", "n3")).toMatchObject({ state: { epoch: 1_001 } });
  await scenario.start("n2", "n3");
  await scenario.run(15_000);
  for (const id of ["n1", "n2", "n3"]) {
    const { generation, value } = scenario.machine(id).storageNode!.register!;
    expect({ generation, acceptors: [...value.acceptors.keys()] }).toEqual({
      generation: 2,
      acceptors: ["n1", "n2", "n3"],
    });
  }
  expect(await operatorAt(scenario, "n3").begin({ change: JOIN })).toMatchObject({
    state: { epoch: 1_002, phase: "joining" },
  });
});

it("an owner that was given up and comes back during a change is waited for again", async () => {
  const scenario = await Scenario.begin({ nodes: 5, owners: 4, seed: 8 });
  for (let i = 0; i < 40; i++) await scenario.via("n1").put(`cart ${i}`, "milk", { w: 3 });
  const operator = operatorAt(scenario, "n1");
  scenario.crash("n3", "n4");
  await scenario.run(30_000);
  await operator.force("n3", "n4");
  const join = { case: "join" as const, value: { nodes: ["n5"], zone: "", weight: 0 } };
  await operator.begin({ change: join, throttle: 20 });
  await scenario.start("n3", "n4");
  await scenario.run(15_000);
  const { ring, register } = scenario.machine("n1").storageNode!;
  expect(ring!.record.phase).toBe("joining");
  expect([...register!.value.acceptors.keys()]).toEqual(["n1", "n2", "n3", "n4", "n5"]);
});

it("if both sides of a network partition were forced, they report it and change nothing until an operator forces one side again", async () => {
  const scenario = await Scenario.begin({ nodes: 5, owners: 4, seed: 4 });
  scenario.splitNetwork(["n1", "n2", "n5"], ["n3", "n4"]);
  await scenario.run(30_000);
  const [one, other] = [operatorAt(scenario, "n1"), operatorAt(scenario, "n3")];
  expect(await one.force("n3", "n4")).toMatchObject({ state: { epoch: 1_001, rivals: [] } });
  expect(await other.force("n1", "n2")).toMatchObject({ state: { epoch: 1_001, rivals: [] } });
  const join = { case: "join" as const, value: { nodes: ["n5"], zone: "", weight: 0 } };
  expect(await one.begin({ change: join })).toMatchObject({ state: { epoch: 1_002 } });
  scenario.heal();
  await scenario.run(20_000);
  expect(await one.status()).toMatchObject({ epoch: 1_002, rivals: ["n3", "n4"] });
  expect(await other.status()).toMatchObject({ epoch: 1_001, rivals: ["n1", "n2", "n5"] });
  expect(await other.begin({ change: JOIN })).toMatch(
    /forced on both sides .* another ring than n1, n2, n5/,
  );
  expect(await other.force()).toMatchObject({ state: { epoch: 2_002, phase: "stable" } });
  await scenario.run(20_000);
  for (const id of ["n1", "n2", "n3", "n4", "n5"]) {
    expect(await operatorAt(scenario, id).status(), id).toMatchObject({ epoch: 2_002, rivals: [] });
  }
  const all = ["n1", "n2", "n3", "n4"];
  expect([...scenario.machine("n2").storageNode!.register!.value.acceptors.keys()]).toEqual(all);
  expect(await one.begin({ change: join })).toMatchObject({ state: { phase: "joining" } });
});

it("a cluster of restored copies can change its ring after the ring was forced without removing any node", async () => {
  const scenario = await Scenario.begin({ nodes: 4, owners: 3, seed: 3 });
  await scenario.via("n1").put("cart", "milk", { strict: true });
  const ids = ["n1", "n2", "n3"];
  const copies = ids.map((id) => scenario.machine(id).disk.copy());
  scenario.crash(...ids);
  for (const [i, id] of ids.entries()) scenario.machine(id).restoreCopy(copies[i]!);
  await scenario.start(...ids);
  await scenario.run(10_000);
  const operator = operatorAt(scenario, "n2");
  expect(await operator.begin({ change: JOIN })).toMatch(
    /too few owners answer.*restored, see `coterie ring force`/,
  );
  const forced = await operator.force();
  expect(forced).toMatchObject({ state: { phase: "stable" } });
  // The recovering nodes have waited for a majority, and ask it for epoch steps at once.
  const { epoch } = (forced as { state: { epoch: number } }).state;
  expect([1_001, 1_002, 1_003]).toContain(epoch);
  expect(await operator.begin({ change: JOIN })).toMatchObject({ state: { phase: "joining" } });
});
