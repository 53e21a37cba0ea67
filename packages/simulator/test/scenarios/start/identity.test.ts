import { create } from "@bufbuild/protobuf";
import type { NodeId } from "@coterie/core";
import { copyMessage } from "@coterie/peer-session/testing";
import { type Error as Failure, FoundClusterRequestSchema } from "@coterie/wire";
import { expect, it } from "vitest";
import { SimulatedMachine } from "../../../src/cluster/simulated-machine.ts";
import { IdentityFaults } from "../../../src/faults/identity-faults.ts";
import { Scenario } from "../../../src/scenario/scenario.ts";
import { World } from "../../../src/world/world.ts";
import { expectReplicasAgree } from "../agreement.ts";

/** Returns the reason why the copy was refused, or "serves". Undefined if neither has happened after `withinMs`. */
async function outcomeOf(scenario: Scenario, copy: SimulatedMachine, withinMs: number) {
  let outcome: string | undefined;
  copy.start().then(
    () => {
      outcome = "serves";
    },
    (error: Error) => {
      outcome = error.message;
    },
  );
  await scenario.run(withinMs);
  return outcome;
}

const restart = async (scenario: Scenario, node: NodeId): Promise<void> => {
  scenario.crash(node);
  await scenario.run(500);
  await scenario.start(node);
  await scenario.run(2_000);
};

it("an older copy of a node's disk is refused, though the node is down", async () => {
  const scenario = await Scenario.begin({ seed: 1 });
  const [a, b] = scenario.nodesOf("cart");
  const disk = scenario.machine(b!).disk.copy();
  await restart(scenario, b!);
  await scenario.via(a!).put("cart", "milk", { strict: true });
  scenario.crash(b!);
  await scenario.run(10_000);
  const copy = scenario.cluster.copyOf(scenario.machine(b!), disk);
  expect(await outcomeOf(scenario, copy, 1_000)).toMatch(/older copy of the data of node/);
  await scenario.start(b!);
  await expectReplicasAgree(scenario, "cart", ["milk"]);
});

it("a copy of the life that ended last is refused when it is a minute older than its end", async () => {
  const scenario = await Scenario.begin({ seed: 2 });
  const [, b] = scenario.nodesOf("cart");
  const disk = scenario.machine(b!).disk.copy();
  await scenario.run(75_000);
  scenario.crash(b!);
  await scenario.run(60_000);
  const copy = scenario.cluster.copyOf(scenario.machine(b!), disk);
  expect(await outcomeOf(scenario, copy, 1_000)).toMatch(/older copy of the data of node/);
});

it("a copy that is as new as its original is refused when the original is back from a restart", async () => {
  const scenario = await Scenario.begin({ seed: 3 });
  const [a, b] = scenario.nodesOf("cart");
  await scenario.via(a!).put("cart", "milk", { strict: true });
  scenario.crash(b!);
  const copy = scenario.cluster.copyOf(scenario.machine(b!), scenario.machine(b!).disk.copy());
  const refused = outcomeOf(scenario, copy, 3_000);
  expect(await refused).toBeUndefined();
  await scenario.start(b!);
  await scenario.run(4_000);
  expect(copy.isRunning).toBe(false);
  expect((await scenario.via(b!).put("cart", "eggs", { strict: true })).outcome).toBe("ok");
  await expectReplicasAgree(scenario, "cart", ["eggs"]);
});

it("a node that reads the hello of a dead process last goes on speaking with its successor", async () => {
  const scenario = await Scenario.begin({ nodes: 3, seed: 1 });
  const restartAtOnce = async (): Promise<void> => {
    scenario.crash("n3");
    await scenario.start("n3");
    await scenario.run(100);
  };
  // More lives than a node remembers.
  for (let i = 0; i < 35; i++) await restartAtOnce();
  // The hello of one life waits in the paused node, and that of the next life in the network.
  scenario.machine("n2").pause();
  await restartAtOnce();
  scenario.splitNetwork(["n3"], ["n2"]);
  await restartAtOnce();
  scenario.heal();
  scenario.machine("n2").resume();
  await scenario.run(5_000);
  const told = await scenario.via("n2").put("cart", "milk", { w: 3, strict: true });
  expect(told.outcome).toBe("ok");
});

it("a copy beside its living original is refused", async () => {
  const scenario = await Scenario.begin({ seed: 4 });
  const [, b] = scenario.nodesOf("cart");
  const copy = scenario.cluster.copyOf(scenario.machine(b!), scenario.machine(b!).disk.copy());
  expect(await outcomeOf(scenario, copy, 7_000)).toMatch(/was its data directory copied/);
  expect((await scenario.via(b!).put("cart", "eggs", { strict: true })).outcome).toBe("ok");
});

it("a copy that took the place of its original for good keeps it, and the original is told to end", async () => {
  const told: string[] = [];
  const scenario = await Scenario.begin({
    seed: 5,
    onEvent: (node, event) => {
      if (event.type === "barred") told.push(`${node}: ${event.reason}`);
    },
  });
  const [, b] = scenario.nodesOf("cart");
  scenario.crash(b!);
  await scenario.run(5_000);
  const copy = scenario.cluster.copyOf(scenario.machine(b!), scenario.machine(b!).disk.copy());
  expect(await outcomeOf(scenario, copy, 9_000)).toBe("serves");
  await scenario.run(3_000);
  await scenario.start(b!);
  await scenario.run(3_000);
  expect(told[0]).toMatch(new RegExp(`^${b}: .*${copy.address}.*copied`));
});

it("a process that was cut off while a new one took its node's place never comes back, though it has run since its first start", async () => {
  const refused: string[] = [];
  const told: string[] = [];
  const scenario = await Scenario.begin({
    seed: 10,
    onEvent: (node, event) => {
      if (event.type === "barred") told.push(`${node}: ${event.reason}`);
      if (event.type === "peerRefused" && event.id === "n3" && node !== "n3") refused.push(node);
    },
  });
  const others = ["n1", "n2", "n4", "n5"];
  scenario.isolate("n3");
  await scenario.run(5_000);
  const successor = scenario.cluster.copyOf(
    scenario.machine("n3"),
    scenario.machine("n3").disk.copy(),
  );
  successor.wipe();
  expect(await outcomeOf(scenario, successor, 20_000)).toBe("serves");
  // n5 loses its disk, and with it all that it knew of the first process.
  scenario.crash("n5");
  scenario.machine("n5").wipe();
  await scenario.start("n5");
  await scenario.run(20_000);
  successor.crash();
  for (const id of others) await restart(scenario, id);
  scenario.heal();
  await scenario.run(5_000);
  expect([...new Set(refused)].sort()).toEqual(others);
  expect(told[0]).toMatch(new RegExp(`^n3: .* last met at ${successor.address}`));
  expect(await outcomeOf(scenario, successor, 5_000)).toBe("serves");
  expect(told.filter((each) => !each.startsWith("n3"))).toEqual([]);
});

it("a newcomer that is given a member's id by mistake does not shut that member out", async () => {
  const refused: string[] = [];
  const told: string[] = [];
  const scenario = await Scenario.begin({
    seed: 11,
    onEvent: (node, event) => {
      if (event.type === "barred") told.push(`${node}: ${event.reason}`);
      if (event.type === "peerRefused" && event.id === "n3") refused.push(node);
    },
  });
  const { disk } = scenario.machine("n3");
  const newcomer = scenario.cluster.copyOf(scenario.machine("n3"), disk.copy());
  newcomer.wipe();
  // Each member hears the newcomer once before it has a link to n3 again.
  for (const id of ["n1", "n2", "n4", "n5"]) {
    scenario.crash(id);
    const knocking = outcomeOf(scenario, newcomer, 200);
    await scenario.start(id);
    await knocking;
    await scenario.run(2_000);
    newcomer.crash();
    await scenario.run(2_000);
  }
  refused.length = 0;
  await scenario.run(10_000);
  expect(refused).toEqual([]);
  expect(told.filter((each) => each.startsWith("n3"))).toEqual([]);
});

it("a bootstrap node that lost its disk and starts as it once did comes back to its cluster, and recovers", async () => {
  const scenario = await Scenario.begin({ seed: 6 });
  const bootstrapNode = scenario.machine("n1");
  await scenario.via("n2").put("cart", "milk", { strict: true });
  const { clusterId } = bootstrapNode.storageNode!;
  scenario.crash("n1");
  bootstrapNode.wipe();
  await scenario.start("n1");
  expect(bootstrapNode.storageNode!.clusterId).toEqual(clusterId);
  expect((await bootstrapNode.stats()).recoveringPartitions.length).toBeGreaterThan(0);
  await scenario.run(20_000);
  await expectReplicasAgree(scenario, "cart", ["milk"]);
});

it.each([5_000, 5_500, 6_000, 6_500, 7_000])(
  "a bootstrap node that lost its disk finds its cluster although its network came up only now, after %i ms",
  async (downMs) => {
    const scenario = await Scenario.begin({ seed: 6, nodes: 2 });
    const bootstrapNode = scenario.machine("n1");
    const { clusterId } = bootstrapNode.storageNode!;
    scenario.crash("n1");
    bootstrapNode.wipe();
    scenario.isolate("n1");
    await scenario.run(downMs);
    // The packets of the attempt that is under way were dropped.
    scenario.world.network.hang("n2", "n1");
    scenario.heal();
    bootstrapNode.beginWith({ type: "init", owners: [], partitions: 16 });
    await scenario.start("n1");
    expect(bootstrapNode.storageNode!.clusterId).toEqual(clusterId);
    scenario.close();
  },
);

it("a bootstrap node that lost its disk waits for a member that has called it, and is away for a while", async () => {
  let onJoining = () => {};
  const scenario = await Scenario.begin({
    seed: 6,
    nodes: 2,
    onEvent: (_, { type }) => type === "joining" && onJoining(),
  });
  const bootstrapNode = scenario.machine("n1");
  const { clusterId } = bootstrapNode.storageNode!;
  scenario.crash("n1");
  bootstrapNode.wipe();
  bootstrapNode.beginWith({ type: "init", owners: [], partitions: 16 });
  onJoining = () => {
    onJoining = () => {};
    scenario.crash("n2");
    scenario.world.time.after(10_000, () => void scenario.machine("n2").start());
  };
  await scenario.start("n1");
  expect(bootstrapNode.storageNode!.clusterId).toEqual(clusterId);
  scenario.close();
});

it("a bootstrap node that lost its disk lets no node start without data", async () => {
  const scenario = await Scenario.begin({ seed: 7 });
  for (const id of ["n1", "n2"]) {
    scenario.crash(id);
    scenario.machine(id).wipe();
    await scenario.start(id);
    expect((await scenario.machine(id).stats()).recoveringPartitions.length).toBeGreaterThan(0);
    await scenario.run(20_000);
  }
});

it("members that meet a second cluster where their bootstrap node was go on with their own", async () => {
  const told: string[] = [];
  const scenario = await Scenario.begin({
    seed: 8,
    onEvent: (node, event) => {
      if (event.type === "secondCluster" || event.type === "barred") {
        told.push(`${node} ${event.type}: ${event.reason}`);
      }
    },
  });
  const others = ["n2", "n3", "n4", "n5"];
  await scenario.via("n2").put("cart", "milk", { strict: true });
  scenario.crash("n1", ...others);
  scenario.machine("n1").wipe();
  await scenario.start("n1");
  await scenario.start(...others);
  await scenario.run(15_000);
  expect(told.map((each) => each.slice(0, 16)).sort()).toEqual(
    others.map((id) => `${id} secondCluster`),
  );
  expect(told[0]).toMatch(/lost its disk.*--id n1 --join n/);
  const read = await scenario.via("n3").get("cart", { strict: true });
  expect(read).toMatchObject({ outcome: "ok" });
});

function waitingNode(world: World, id: NodeId, type: "init" | "join"): SimulatedMachine {
  return new SimulatedMachine({
    id,
    clientAddress: `${id}/clients`,
    world,
    watch: { watch: (_, mailbox) => mailbox },
    onEvent: () => {},
    requestTimeoutMs: 1_000,
    collection: {},
    hintBytesMax: 1_000,
    beginning: { type, owners: [], partitions: 16, seeds: ["n1", "n2", "n3"] },
  });
}

it("nodes that start at once with the same list of addresses form one cluster", async () => {
  const world = new World(9, { copy: copyMessage });
  const ids = ["n1", "n2", "n3"];
  const nodes = ids.map((id) => waitingNode(world, id, "init"));
  await world.until(Promise.all(nodes.map((node) => node.start())), 20_000);
  const [first] = nodes;
  for (const { storageNode } of nodes) {
    expect(storageNode!.clusterId).toEqual(first!.storageNode!.clusterId);
    expect(storageNode!.ring!.record.owners.map(({ id }) => id)).toEqual(ids);
  }
  for (const node of nodes) expect((await node.stats()).recoveringPartitions).toEqual([]);
  for (const node of nodes) node.crash();
});

it.each(["join", "init"] as const)(
  "nodes that wait with --%s for a missing one name the command that does without it, and it works",
  async (type) => {
    const world = new World(8, { copy: copyMessage });
    const nodes = ["n1", "n2"].map((id) => waitingNode(world, id, type));
    const started = Promise.all(nodes.map((node) => node.start()));
    await world.run(100);
    const order = (node: SimulatedMachine, members: string[]) => {
      const request = create(FoundClusterRequestSchema, { members });
      return world.until(node.storageNode!.operators.foundCluster(request, 15_000), 20_000);
    };
    const [first, second] = nodes;
    const refused = await order(second!, ["n2", "n1", "n3"]);
    expect(refused).toMatchObject({ message: expect.stringContaining("n3 does not answer") });
    const [, members] = /coterie init --cluster (\S+)$/.exec((refused as Failure).message)!;
    expect(members).toBe("n1,n2");
    const founded = await order(first!, members!.split(","));
    expect(founded).toMatchObject({ existed: false, owners: ["n1", "n2"] });
    await world.until(started, 20_000);
    expect(second!.storageNode!.clusterId).toEqual(first!.storageNode!.clusterId);
    for (const node of nodes) node.crash();
  },
);

it("a bootstrap node that missed the end of the first epoch does not let an owner that lost its disk start as a new one", async () => {
  const scenario = await Scenario.begin({ seed: 7, absent: ["n5"], timeoutMs: 3_000 });
  const late = scenario.machine("n5");
  scenario.isolate("n1");
  late.beginWith({ type: "join", seeds: [scenario.machine("n2").address] });
  await scenario.start("n5");
  await scenario.run(8_000);
  const key = Array.from({ length: 99 }, (_, i) => `cart-${i}`).find((each) => {
    const primaries = scenario.nodesOf(each).slice(0, 3);
    return primaries.includes("n1") && primaries.includes("n5");
  })!;
  const other = scenario.nodesOf(key).find((id) => id !== "n1" && id !== "n5")!;
  expect((await scenario.via(other).put(key, "milk", { strict: true })).outcome).toBe("ok");
  scenario.crash("n5");
  late.wipe();
  scenario.heal();
  scenario.splitNetwork(["n1", "n5"], ["n2", "n3", "n4"]);
  late.beginWith({ type: "join", seeds: [scenario.machine("n1").address] });
  await scenario.start("n5");
  await scenario.run(2_000);
  const read = await scenario.client("bob").via("n5").get(key, { strict: true });
  if (read.outcome === "ok") expect(read.values).toContain("milk");
  scenario.heal();
  expect(await scenario.settle()).toEqual([]);
});

it.each([
  ["kept", 1],
  ["lost", 0],
])(
  "random runs start only outdated copies: if the original has %s its disk, %i",
  async (disk, expected) => {
    const scenario = await Scenario.begin({ nodes: 3, seed: 1 });
    const { world, cluster } = scenario;
    await restart(scenario, "n2");
    let copies = 0;
    const watchers = { isPromised: () => false, reach: () => {}, count: () => copies++ };
    const faults = new IdentityFaults({ world, cluster, ...watchers });
    faults.playCopy({ kind: "copy", node: "n2", downMs: 500, awayMs: 0, forMs: 1_000 });
    if (disk === "lost") {
      const original = scenario.machine("n2");
      original.wipe();
      original.beginWith({ type: "join", seeds: cluster.addressesBeside(original) });
      // The others hear of no later life, so the copy would rightly take its place.
      scenario.isolate("n2");
    }
    await faults.ended();
    expect(copies).toBe(expected);
    expect(faults.violations).toEqual([]);
  },
);
