import { isFailure } from "@coterie/node";
import { afterEach, expect, it } from "vitest";
import { Scenario } from "../../../src/scenario/scenario.ts";

const MINUTE = 60_000;
const OWNERS = ["n1", "n2", "n3"];
let scenario: Scenario;
afterEach(() => scenario.close());

const node = (id: string) => scenario.machine(id).storageNode!;

async function membersAt(id: string): Promise<string[]> {
  const status = await scenario.world.until(node(id).operators.status(), MINUTE);
  return isFailure(status) ? expect.fail(status.message) : status.nodes.map((each) => each.id);
}

/** More than an hour passes. The nodes are frozen for most of it, which costs no time. */
async function passHour(): Promise<void> {
  await scenario.run(1.2 * MINUTE);
  const running = scenario.cluster.nodes.filter(({ isRunning }) => isRunning);
  for (const machine of running) machine.pause();
  await scenario.run(60 * MINUTE);
  for (const machine of running) machine.resume();
  await scenario.run(1.2 * MINUTE);
}

/** How often the address of a stopped node is dialled in half a minute. */
async function dialsOf(id: string): Promise<number> {
  let dials = 0;
  const listener = scenario.world.network.listen(scenario.machine(id).address, {
    accept: (channel) => {
      dials++;
      return { frame: () => channel.close("nobody is here"), closed: () => {} };
    },
  });
  await scenario.run(MINUTE / 2);
  listener.close();
  // The machine takes its address back.
  scenario.machine(id).move(scenario.machine(id).address);
  return dials;
}

it("a node that has left and stopped is forgotten after an hour, and its old disk brings no deleted key back", async () => {
  scenario = await Scenario.begin({ nodes: 4, collection: { graceMs: 0, intervalMs: 5_000 } });
  const keys = ["a", "b", "c", "d"];
  for (const key of keys) await scenario.via("n1").put(key, "old", { w: 3 });
  await scenario.run(1_000);
  expect(scenario.stored("n4")).not.toEqual([]);
  const oldDisk = scenario.machine("n4").disk.copy();
  expect(await scenario.changeRing("n1", { kind: "leave", nodes: ["n4"] })).toBe("done");
  await scenario.run(20_000);
  scenario.crash("n4");
  for (const key of keys) {
    await scenario.via("n1").get(key);
    await scenario.via("n1").delete(key);
  }
  await scenario.run(MINUTE);
  expect(await membersAt("n1")).toContain("n4");
  scenario.crash("n2");
  await scenario.start("n2");
  await passHour();
  expect(scenario.stored("n1")).toEqual([]);
  for (const id of OWNERS) {
    expect(await membersAt(id)).toEqual(OWNERS);
    expect(node(id).lives.keptNumberOf("n4")).toBe(0);
  }
  // Each of the three owners calls a former owner every 15 seconds.
  expect(await dialsOf("n4")).toBeLessThanOrEqual(6);

  scenario.machine("n4").disk.copyFrom(oldDisk);
  await scenario.start("n4");
  await scenario.run(20_000);
  expect(await membersAt("n1")).toContain("n4");
  const back = { kind: "join", nodes: [{ id: "n4", weight: 1, zone: "" }] } as const;
  expect(await scenario.changeRing("n1", back)).toBe("done");
  await scenario.run(MINUTE);
  for (const key of keys) expect((await scenario.via("n4").get(key, { r: 3 })).values).toEqual([]);
});

it("neither a dead owner nor a running node that owns nothing is forgotten", async () => {
  scenario = await Scenario.begin({ nodes: 4, owners: 3 });
  scenario.crash("n3");
  await passHour();
  expect(await membersAt("n1")).toEqual([...OWNERS, "n4"]);
  for (const id of ["n3", "n4"]) expect(node("n1").lives.keptNumberOf(id)).toBe(1);
  expect(await dialsOf("n3")).toBeGreaterThan(10);
});

it("a node that is cut off forgets nobody, and is a member again when the cut has healed", async () => {
  scenario = await Scenario.begin({ nodes: 5, owners: 3 });
  scenario.isolate("n5");
  await passHour();
  expect(await membersAt("n1")).toEqual([...OWNERS, "n4"]);
  expect(await membersAt("n5")).toContain("n4");
  scenario.heal();
  await scenario.run(MINUTE);
  for (const id of ["n1", "n4"]) expect(await membersAt(id)).toEqual([...OWNERS, "n4", "n5"]);
});

it.each(["leave", "remove"] as const)(
  "old machines that return hours after a %s hear the ring, and are no second cluster",
  async (kind) => {
    const heirs = ["n4", "n5", "n6"];
    scenario = await Scenario.begin({ nodes: 6, owners: 3, absent: heirs, partitions: 2 });
    await scenario.via("n1").put("plan", "old", { w: 3 });
    const snapshots = OWNERS.map((id) => scenario.machine(id).disk.copy());
    await scenario.start(...heirs);
    await scenario.run(3_000);
    const nodes = heirs.map((id) => ({ id, weight: 1, zone: "" }));
    expect(await scenario.changeRing("n4", { kind: "join", nodes })).toBe("done");
    for (const id of OWNERS) {
      await scenario.run(8_000);
      if (kind === "remove") {
        scenario.crash(id);
        await scenario.run(15_000);
      }
      expect(await scenario.changeRing("n4", { kind, nodes: [id] })).toBe("done");
    }
    await scenario.run(8_000);
    scenario.crash(...OWNERS);
    for (const id of heirs) {
      scenario.crash(id);
      await scenario.start(id);
    }
    await passHour();

    for (const [i, id] of OWNERS.entries()) scenario.machine(id).rollBack(snapshots[i]!);
    await scenario.start(...OWNERS).catch(() => {});
    await scenario.run(20_000);
    for (const id of OWNERS) {
      const read = await scenario.client(`at ${id}`).via(id).get("plan");
      expect(read.outcome, id).not.toBe("ok");
    }
  },
);

it("with TLS, a node that has left the ring loses its permissions when it is forgotten, and other members keep theirs", async () => {
  scenario = await Scenario.begin({ nodes: 5, owners: 4, partitions: 2 });
  for (const id of OWNERS) {
    scenario.machine(id).tls = "optional";
    scenario.crash(id);
    await scenario.start(id);
  }
  await scenario.run(3_000);
  expect(await scenario.changeRing("n1", { kind: "leave", nodes: ["n4"] })).toBe("done");
  await scenario.run(10_000);
  const refusals = (name: string): (string | undefined)[] =>
    OWNERS.map((id) =>
      node(id).access.whyRevoked({ cluster: "shop", kind: "node", name, isAdmin: false }, "1"),
    );
  expect(refusals("n4")).toEqual([undefined, undefined, undefined]);
  scenario.crash("n4", "n5");
  await passHour();
  expect(await membersAt("n1")).toEqual(OWNERS);
  expect(refusals("n4")).toEqual(OWNERS.map(() => expect.stringContaining("node/n4 --undo")));
  expect(refusals("n5")).toEqual([undefined, undefined, undefined]);
});
