import { isFailure } from "@coterie/node";
import { create, SetUserRequestSchema } from "@coterie/wire";
import { expect, it } from "vitest";
import { Scenario } from "../../../src/scenario/scenario.ts";
import { expectReplicasAgree } from "../agreement.ts";

it("after all nodes crash and start at once, none stays marked as dead", async () => {
  const scenario = await Scenario.begin({ seed: 1 });
  const nodes = scenario.nodesOf("cart");
  await scenario.via(nodes[0]!).put("cart", "milk", { strict: true });
  scenario.crash(...nodes.slice(2));
  await scenario.run(20_000);
  scenario.crash(...nodes.slice(0, 2));
  await scenario.run(1_000);
  await scenario.start(...nodes);
  await expectReplicasAgree(scenario, "cart", ["milk"]);
});

it("a node comes back under another address and is the same node", async () => {
  const scenario = await Scenario.begin({ seed: 2 });
  const [a, b] = scenario.nodesOf("cart");
  await scenario.via(a!).put("cart", "milk", { strict: true });
  scenario.crash(b!);
  scenario.machine(b!).move("elsewhere");
  await scenario.start(b!);
  await scenario.run(5_000);
  expect((await scenario.via(b!).put("cart", "eggs", { strict: true })).outcome).toBe("ok");
  await expectReplicasAgree(scenario, "cart", ["eggs"]);
});

it("a node that was not sent a user's new permissions hears of them without a new connection", async () => {
  const scenario = await Scenario.begin({ seed: 3, nodes: 3 });
  const { world } = scenario;
  const operators = (id: string) => scenario.machine(id).storageNode!.operators;
  scenario.machine("n3").pause();
  await scenario.run(2_500);
  // The first changes wait for an answer of n3. This one finds that n3 does not answer, and is not sent there.
  let bucket = "";
  for (let tookMs = Number.POSITIVE_INFINITY; tookMs > 100;) {
    const beginMs = world.time.monotonicMs();
    bucket = `bucket${beginMs}`;
    const request = create(SetUserRequestSchema, { user: { name: "ann", read: [bucket] } });
    await world.until(operators("n1").setUser(request), 5_000);
    tookMs = world.time.monotonicMs() - beginMs;
    await scenario.run(10);
  }
  scenario.machine("n3").resume();
  await scenario.run(5_000);
  expect(operators("n3").listUsers().users).toMatchObject([{ read: [bucket] }]);
});

it("clients hear of owners, also of those that are down, but not of other nodes that are gone", async () => {
  const scenario = await Scenario.begin({ seed: 4, nodes: 5, owners: 3 });
  const told = (): string[] => {
    const topology = scenario.machine("n1").storageNode!.clients.topology();
    if (isFailure(topology)) throw new Error(topology.message);
    return topology.addresses.map(({ id }) => id).sort();
  };
  expect(told()).toEqual(["n1", "n2", "n3", "n4", "n5"]);
  scenario.crash("n3", "n4", "n5");
  await scenario.run(60_000);
  expect(told()).toEqual(["n1", "n2", "n3"]);
  expect(await scenario.changeRing("n1", { kind: "remove", nodes: ["n5"] })).toBe("done");
  scenario.crash("n1");
  await scenario.start("n1");
  const known = scenario.machine("n1").storageNode!.operators;
  const status = await scenario.world.until(known.status(), 10_000);
  expect("nodes" in status && status.nodes.map(({ id }) => id)).not.toContain("n5");
  expect(told()).toEqual(["n1", "n2", "n3"]);
});
