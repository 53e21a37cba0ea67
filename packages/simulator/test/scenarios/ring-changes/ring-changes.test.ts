import { expect, it } from "vitest";
import { Scenario } from "../../../src/scenario/scenario.ts";
import { operatorAt } from "./ring-operator.ts";

const KEYS = Array.from({ length: 24 }, (_, i) => `key-${i}`);

const owner = (id: string) => ({ id, weight: 1, zone: "" });

/** Puts every key with a value that contains `when`. */
async function putAll(scenario: Scenario, via: string, when: string): Promise<void> {
  for (const key of KEYS) {
    const { outcome } = await scenario.via(via).put(key, `${key} ${when}`, { strict: true });
    expect(outcome).toBe("ok");
  }
}

async function expectAll(scenario: Scenario, via: string, when: string): Promise<void> {
  for (const key of KEYS) {
    const { values } = await scenario.via(via).get(key, { strict: true });
    expect(values).toEqual([`${key} ${when}`]);
  }
}

/** Waits until the ring has this phase, and returns its owners. */
async function owners(scenario: Scenario, phase: string): Promise<string[]> {
  for (let round = 0; round < 240; round++) {
    await scenario.run(250);
    const { record } = scenario.cluster.ring;
    if (record.phase === phase) return record.owners.map(({ id }) => id);
  }
  throw new Error(`the ring does not come to be ${phase}`);
}

/** The nodes in the status of this one. */
async function listed(scenario: Scenario, id: string): Promise<string[]> {
  const asked = scenario.machine(id).storageNode!.operators.status();
  await scenario.run(2_000);
  const status = await asked;
  return "nodes" in status ? status.nodes.map((node) => node.id) : [status.message];
}

it("a node joins and leaves again while every write stays readable", async () => {
  const scenario = await Scenario.begin({ nodes: 4, owners: 3, seed: 1 });
  await putAll(scenario, "n1", "before");
  expect(await scenario.changeRing("n2", { kind: "join", nodes: [owner("n4")] })).toBe("done");
  await putAll(scenario, "n3", "during");
  expect(await owners(scenario, "stable")).toEqual(["n1", "n2", "n3", "n4"]);
  await expectAll(scenario, "n4", "during");
  await putAll(scenario, "n4", "after");
  expect(await scenario.changeRing("n4", { kind: "leave", nodes: ["n1"] })).toBe("done");
  expect(await owners(scenario, "stable")).toEqual(["n2", "n3", "n4"]);
  await expectAll(scenario, "n1", "after");
  await scenario.run(5_000);
  expect(await scenario.machine("n1").stats()).toMatchObject({ rows: 0 });
  expect(await scenario.settle()).toEqual([]);
});

it("a ring change continues after its driver or a copying node crashes", async () => {
  const scenario = await Scenario.begin({ nodes: 5, owners: 3, seed: 2 });
  await putAll(scenario, "n1", "before");
  const nodes = [owner("n4"), owner("n5")];
  expect(await scenario.changeRing("n1", { kind: "join", nodes })).toBe("done");
  // Only the acceptors know of the change yet.
  scenario.crash("n1", "n4");
  expect(await owners(scenario, "joining")).toEqual(["n1", "n2", "n3"]);
  await expectAll(scenario, "n2", "before");
  await scenario.run(10_000);
  expect(scenario.cluster.ring.record.phase).toBe("joining");
  await scenario.start("n4");
  expect(await owners(scenario, "stable")).toEqual(["n1", "n2", "n3", "n4", "n5"]);
  await scenario.start("n1");
  // The others tell it their addresses.
  await scenario.run(1_000);
  await expectAll(scenario, "n1", "before");
  expect(await scenario.settle()).toEqual([]);
});

it("a dead owner is removed, its share is copied from the others, and it is refused for ever", async () => {
  const scenario = await Scenario.begin({ nodes: 4, seed: 3 });
  await putAll(scenario, "n1", "before");
  scenario.crash("n3");
  await scenario.run(20_000);
  expect(await scenario.changeRing("n1", { kind: "remove", nodes: ["n3"] })).toBe("done");
  expect(await owners(scenario, "stable")).toEqual(["n1", "n2", "n4"]);
  await expectAll(scenario, "n2", "before");
  for (const id of ["n1", "n2", "n4"])
    expect(await listed(scenario, id)).toEqual(["n1", "n2", "n4"]);
  await scenario.start("n3").catch(() => {});
  await scenario.run(5_000);
  expect(await listed(scenario, "n1")).toEqual(["n1", "n2", "n4"]);
  expect(scenario.cluster.ring.record.removed).toEqual(["n3"]);
  const barred = scenario.world.log.events.filter(
    ({ who, what }) => who === "n1" && what.includes("removed from the cluster for good"),
  );
  expect(barred.length).toBeGreaterThan(0);
  await expectAll(scenario, "n1", "before");
});

it("a member takes the place of a dead owner", async () => {
  const scenario = await Scenario.begin({ nodes: 4, owners: 3, seed: 4 });
  await putAll(scenario, "n1", "before");
  scenario.crash("n2");
  await scenario.run(20_000);
  const replace = { kind: "replace", old: "n2", by: "n4" } as const;
  expect(await scenario.changeRing("n3", replace)).toBe("done");
  expect(await owners(scenario, "stable")).toEqual(["n1", "n3", "n4"]);
  await expectAll(scenario, "n4", "before");
});

it("a second operator hears of the change in progress, also where the network was parted", async () => {
  const scenario = await Scenario.begin({ nodes: 5, owners: 3, seed: 5 });
  scenario.splitNetwork(["n1", "n4"], ["n2", "n3", "n5"]);
  const minority = scenario.changeRing("n1", { kind: "join", nodes: [owner("n4")] });
  expect(await minority).toMatch(/^failed: too few owners answer/);
  expect(await scenario.changeRing("n2", { kind: "join", nodes: [owner("n5")] })).toBe("done");
  scenario.heal();
  await scenario.run(3_000);
  const second = await scenario.changeRing("n1", { kind: "join", nodes: [owner("n4")] });
  expect(second).toMatch(/^(refused: change .* is in progress|done)/);
  expect(await owners(scenario, "stable")).toContain("n5");
  expect(await scenario.settle()).toEqual([]);
});

it("an owner that lost its disk decides on the ring again after the next change", async () => {
  const scenario = await Scenario.begin({ nodes: 4, owners: 3, seed: 6 });
  await putAll(scenario, "n1", "before");
  for (const id of ["n2", "n3"]) {
    scenario.crash(id);
    scenario.machine(id).wipe();
    await scenario.start(id);
    await scenario.run(10_000);
  }
  expect(await scenario.changeRing("n1", { kind: "join", nodes: [owner("n4")] })).toBe("done");
  expect(await owners(scenario, "stable")).toEqual(["n1", "n2", "n3", "n4"]);
  await expectAll(scenario, "n3", "before");
  expect(await scenario.settle()).toEqual([]);
});

it("an owner that missed two ring changes discards a partition that it lost and gains again, and copies it", async () => {
  const scenario = await Scenario.begin({ nodes: 5, owners: 4, seed: 7 });
  await putAll(scenario, "n1", "before");
  scenario.crash("n4");
  await scenario.run(20_000);
  expect(await scenario.changeRing("n1", { kind: "join", nodes: [owner("n5")] })).toBe("done");
  expect(await owners(scenario, "stable")).toEqual(["n1", "n2", "n3", "n4", "n5"]);
  await putAll(scenario, "n1", "meanwhile");
  expect(await scenario.changeRing("n1", { kind: "leave", nodes: ["n5"] })).toBe("done");
  await scenario.run(5_000);
  expect(scenario.cluster.ring.record.phase).toBe("joining");
  await scenario.start("n4");
  expect(await owners(scenario, "stable")).toEqual(["n1", "n2", "n3", "n4"]);
  await expectAll(scenario, "n4", "meanwhile");
  expect(await scenario.settle()).toEqual([]);
});

/** Puts a value that only two fallbacks have, because its coordinator loses power before its own commit. */
async function putAtFallbacks(
  scenario: Scenario,
  key: string,
): Promise<{ primaries: string[]; keepers: string[] }> {
  const [a, b, c] = scenario.nodesOf(key) as [string, string, string];
  const keepers = ["n3", "n9"];
  scenario.splitNetwork([a, ...keepers], [b, c]);
  await scenario.run(20_000);
  scenario.machine(a).disk.commitMs = 2_000;
  const put = await scenario.via(a).put(key, "milk", { w: 2 });
  expect([...put.acknowledged].sort()).toEqual(keepers);
  scenario.machine(a).crash(true);
  scenario.machine(a).disk.heal();
  await scenario.start(a);
  await scenario.run(5_000);
  return { primaries: [a, b, c], keepers };
}

const hintsAt = async (scenario: Scenario, ids: string[]): Promise<number[]> =>
  Promise.all(ids.map(async (id) => (await scenario.machine(id).stats()).hints));

it("a write that only hints hold outlives the nodes that keep them, when those leave and are stopped", async () => {
  const scenario = await Scenario.begin({ nodes: 10, cell: "all", seed: 1 });
  const { primaries, keepers } = await putAtFallbacks(scenario, "k2");
  expect(await hintsAt(scenario, keepers)).toEqual([1, 1]);
  const other = scenario.nodesOf("k2").find((id) => ![...primaries, ...keepers].includes(id))!;
  expect(await scenario.changeRing(other, { kind: "leave", nodes: keepers })).toBe("done");
  expect(await owners(scenario, "stable")).toHaveLength(8);
  // The primaries were out of reach, so other nodes keep the hints now.
  expect(await hintsAt(scenario, keepers)).toEqual([0, 0]);
  scenario.crash(...keepers);
  scenario.heal();
  await scenario.run(10_000);
  const read = await scenario.via(primaries[1]!).get("k2", { strict: true, r: 3 });
  expect(read).toMatchObject({ outcome: "ok", values: ["milk"] });
});

it("a change waits for a leaving node that cannot deliver its hints, names the nodes that they are for, and continues after the delivery", async () => {
  const scenario = await Scenario.begin({ nodes: 4, seed: 2 });
  const keys = KEYS.filter((key) => scenario.nodesOf(key)[3] === "n4");
  const away = scenario.nodesOf(keys[0]!)[0]!;
  scenario.isolate(away);
  await scenario.run(20_000);
  const told = await scenario.via(scenario.nodesOf(keys[0]!)[1]!).put(keys[0]!, "milk", { w: 3 });
  expect(told.acknowledged).toContain("n4");
  scenario.heal();
  scenario.splitNetwork(["n4"], [away]);
  await scenario.run(5_000);
  const operator = operatorAt(scenario, "n2");
  await operator.begin({ change: { case: "leave", value: { nodes: ["n4"] } } });
  await scenario.run(60_000);
  const { phase, blockers } = await operator.status();
  expect([phase, ...blockers.map(({ node, reason }) => `${node}: ${reason}`)]).toEqual([
    "switched",
    `n4: it still keeps 1 hint, for ${away} (1): do not stop it`,
  ]);
  scenario.heal();
  expect(await owners(scenario, "stable")).toEqual(["n1", "n2", "n3"]);
  expect(await hintsAt(scenario, ["n4"])).toEqual([0]);
  expect(await scenario.settle()).toEqual([]);
});

it("partitions without data cost a ring change no calls of their own", async () => {
  let calls = 0;
  const scenario = await Scenario.begin({
    nodes: 4,
    owners: 3,
    seed: 9,
    partitions: 1_024,
    otherKeys: new Map([["lock", "linearizable"]]),
    onMessage: ({ from, isReply }) => {
      if (from === "n4" && !isReply) calls++;
    },
  });
  await putAll(scenario, "n1", "before");
  expect((await scenario.via("n1").put("lock", "held")).outcome).toBe("ok");
  await scenario.changeRing("n1", { kind: "join", nodes: [owner("n4")] });
  const before = calls;
  expect(await owners(scenario, "switched")).toEqual(["n1", "n2", "n3"]);
  // n4 reads two sources of each of about 770 partitions.
  expect(calls - before).toBeLessThan(200);
  expect(await owners(scenario, "stable")).toEqual(["n1", "n2", "n3", "n4"]);
  await expectAll(scenario, "n4", "before");
  expect((await scenario.via("n4").get("lock")).values).toEqual(["held"]);
  expect(await scenario.settle()).toEqual([]);
});

it("while a change waits, one owner asks for the reports, and the others only now and then", {
  tags: "long",
}, async () => {
  const asked = new Map<string, number>();
  const scenario = await Scenario.begin({
    nodes: 6,
    owners: 5,
    onMessage: ({ kind, isReply, from, to }) => {
      const isAskingN5 = kind === "ringReport" && !isReply && to === "n5";
      if (isAskingN5) asked.set(from, (asked.get(from) ?? 0) + 1);
    },
  });
  scenario.machine("n6").disk.isFull = true;
  expect(await scenario.changeRing("n1", { kind: "join", nodes: [owner("n6")] })).toBe("done");
  await scenario.run(10_000);
  asked.clear();
  await scenario.run(20_000);
  expect(scenario.cluster.ring.record.phase).toBe("joining");
  const [first, ...others] = ["n1", "n2", "n3", "n4"].map((id) => asked.get(id) ?? 0);
  expect(Math.min(...others)).toBeGreaterThan(0);
  expect(others.reduce((sum, count) => sum + count)).toBeLessThan(first!);
});

it("a change waits for old primaries that have missed the switch, because they still answer strict reads", async () => {
  let onProposal = (): void => {};
  const scenario = await Scenario.begin({
    partitions: 1,
    seed: 3,
    onMessage: ({ phase }) => phase !== undefined && onProposal(),
  });
  const [a, b, ...staying] = scenario.nodesOf("cart") as [string, string, string, ...string[]];
  const [c] = staying;
  await scenario.via(c).put("cart", "milk", { w: 3 });
  // The operator gives up the hints of the leavers, so the change does not wait for those.
  expect(await scenario.changeRing(c, { kind: "leave", nodes: [a, b] }, true)).toBe("done");
  // The next proposal is the switch.
  onProposal = () => scenario.splitNetwork([a, b], staying);
  await scenario.run(20_000);
  onProposal = () => {};
  const write = await scenario.via(c).put("cart", "eggs", { strict: true });
  const read = await scenario.client("bob").via(a).get("cart", { strict: true });
  expect([write.outcome, read.values]).toEqual(["failed", ["milk"]]);
  expect(scenario.cluster.ring.record.phase).toBe("switched");
  scenario.heal();
  expect(await owners(scenario, "stable")).toEqual([...staying].sort());
  scenario.close();
});
