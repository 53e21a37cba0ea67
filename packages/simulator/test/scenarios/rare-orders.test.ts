// Orders of events that one seed in thousands draws.
import { encodeUtf8 } from "@coterie/core";
import { isFailure } from "@coterie/node";
import { encodeRowKey, partitionOfRow } from "@coterie/shard-engine";
import { LocalMailbox } from "@coterie/shard-engine/local";
import { BucketMode, CreateBucketRequestSchema, create, RepairRequestSchema } from "@coterie/wire";
import { expect, it, vi } from "vitest";
import { Scenario } from "../../src/scenario/scenario.ts";
import { expectReplicasAgree } from "./agreement.ts";

const rowOf = (key: string) => encodeRowKey("story", encodeUtf8(key));

it("a leftover that is damaged during its handover is not sent with the values of the next key", async () => {
  const scenario = await Scenario.begin({ nodes: 4 });
  const keys = Array.from({ length: 200 }, (_, i) => `k${i}`)
    .filter((key) => partitionOfRow(rowOf(key), 16) === 0)
    .slice(0, 3)
    .sort((a, b) => Buffer.compare(rowOf(a), rowOf(b)));
  const [first, second, leaver, gainer] = scenario.nodesOf(keys[0]!) as [
    string,
    string,
    string,
    string,
  ];
  const others = [first, second, gainer];
  scenario.isolate(leaver);
  for (const key of keys) void scenario.via(leaver).inBackground.put(key, key, { strict: true });
  await scenario.run(50);
  // The leaver dies before it keeps hints, and the copies that are on their way are lost.
  scenario.crash(leaver);
  for (const node of others) scenario.world.network.break(leaver, node);
  scenario.machine(leaver).comparisonIntervalMs = 3_600_000;
  await scenario.changeRing(first, { kind: "leave", nodes: [leaver] }, true);
  await scenario.run(30_000);
  scenario.heal();
  for (const node of others) scenario.world.network.delay(node, leaver, () => 100);
  await scenario.start(leaver);
  // The leaver has listed its leftovers, and waits for the first primary to say which of them it lacks.
  const scans = vi.spyOn(LocalMailbox.prototype, "scan");
  const isAsked = () => scans.mock.calls.some(([{ from }]) => from !== undefined);
  for (let i = 0; i < 3_000 && !isAsked(); i++) await scenario.run(10);
  expect(isAsked()).toBe(true);
  scans.mockRestore();

  scenario.machine(leaver).rot([1]);
  await scenario.run(10_000);
  expect(Object.values(await scenario.replicas(keys[1]!)).flat()).toEqual([]);
  expect(Object.values(await scenario.replicas(keys[2]!)).flat()).toContain(keys[2]);
  scenario.close();
});

it("a damaged row that no other replica has is dropped", async () => {
  const scenario = await Scenario.begin({ nodes: 3 });
  scenario.isolate("n2");
  await scenario.via("n2").put("cart", "milk", { strict: true });
  scenario.crash("n2");
  await scenario.run(20_000);
  scenario.machine("n2").rot([0]);
  expect(scenario.machine("n2").disk.isRotten).toBe(true);
  scenario.heal();
  await scenario.start("n2");
  await scenario.via("n2").get("cart");
  await scenario.run(60_000);
  expect(scenario.machine("n2").disk.rowKeys()).toEqual([]);
  scenario.close();
});

it("a damaged row is dropped although an earlier recovery of its partition has waited for an epoch", async () => {
  const bucket = { n: 1, r: 1, w: 1, rMin: 1, wMin: 1 };
  const scenario = await Scenario.begin({ nodes: 4, owners: 3, bucket });
  const n4 = scenario.machine("n4");
  // Without a majority, n4 waits for an epoch. Then it learns that it owns nothing, and has nothing to recover.
  scenario.crash("n2", "n3", "n4");
  n4.wipe();
  await scenario.start("n4");
  await scenario.run(10_000);
  expect((await n4.stats()).recoveringPartitions).not.toEqual([]);
  await scenario.start("n2", "n3");
  await scenario.run(10_000);
  expect((await n4.stats()).recoveringPartitions).toEqual([]);

  await scenario.changeRing("n1", { kind: "join", nodes: [{ id: "n4", weight: 1, zone: "" }] });
  await scenario.run(10_000);
  const keys = Array.from({ length: 50 }, (_, i) => `k${i}`);
  await scenario.via("n4").put(keys.find((key) => scenario.nodesOf(key)[0] === "n4")!, "milk");
  n4.rot([0]);
  expect(n4.disk.isRotten).toBe(true);
  const verify = create(RepairRequestSchema, { verify: true });
  await scenario.world.until(n4.storageNode!.operators.repairs.begin(verify), 5_000);
  await scenario.run(60_000);
  expect(n4.disk.rowKeys()).toEqual([]);
  scenario.close();
});

it("a put that a node without partitions has forwarded does not come back after a collection", async () => {
  const collection = { graceMs: 0, intervalMs: 50 };
  const scenario = await Scenario.begin({ nodes: 4, owners: 3, timeoutMs: 20_000, collection });
  const { network } = scenario.world;
  const alice = scenario.via("n4").inBackground;
  await scenario.via("n4").get("cart");
  for (const node of ["n1", "n2", "n3"]) network.delay("n4", node, () => 800);
  void alice.put("cart", "milk");
  // By now n4 has asked for the era, and the put is on its way.
  await scenario.run(850);
  await scenario.world.until(alice.retry("n1"), 1_000);
  await scenario.via("n1").delete("cart", { w: 3 });
  await scenario.run(600);
  expect(scenario.stored("n1")).toEqual([]);
  await scenario.run(10_000);
  expect((await scenario.via("n1").get("cart", { r: 3 })).values).toEqual([]);
  scenario.close();
});

it("an owner that joined after the founding recovers when it has lost its disk", async () => {
  const recovered = new Set<string>();
  const scenario = await Scenario.begin({
    nodes: 4,
    owners: 3,
    onEvent: (node, { type }) => type === "recoveryRound" && recovered.add(node),
  });
  await scenario.via("n1").put("cart", "milk");
  await scenario.changeRing("n1", { kind: "join", nodes: [{ id: "n4", weight: 1, zone: "" }] });
  await scenario.run(10_000);
  scenario.crash("n4");
  scenario.machine("n4").wipe();
  recovered.clear();
  await scenario.start("n4");
  await scenario.run(10_000);
  expect(recovered).toContain("n4");
  await expectReplicasAgree(scenario, "cart", ["milk"]);
});

it("a late attempt of a put is not stamped again above the put that replaced it", async () => {
  const scenario = await Scenario.begin({ nodes: 3, bucket: { mode: "lww" }, timeoutMs: 5_000 });
  const alice = scenario.via("n1").inBackground;
  scenario.isolate("n1");
  void alice.put("cart", "first");
  await scenario.run(20);
  await scenario.world.until(alice.retry("n2"), 1_000);
  // Until n3 hears of these clocks, the next timestamp is from the future for it.
  for (const node of ["n1", "n2"]) scenario.machine(node).clock.offsetMs += 500;
  expect((await scenario.via("n2").put("cart", "second")).outcome).toBe("ok");
  await scenario.run(20);
  scenario.world.network.release("n1", "n3");
  scenario.world.network.release("n3", "n1");
  await scenario.run(20);
  scenario.heal();
  await scenario.run(5_000);
  expect((await scenario.via("n2").get("cart", { r: 3 })).values).toEqual(["second"]);
  scenario.close();
});

it("a recovery that cannot record its end on a full disk ends when the disk has room", async () => {
  const blockers: string[] = [];
  const scenario = await Scenario.begin({
    nodes: 3,
    onEvent: (_, event) => event.type === "recoveryRound" && blockers.push(...event.blockers),
  });
  const machine = scenario.machine("n2");
  await scenario.via("n1").put("cart", "milk", { w: 3 });
  scenario.crash("n2");
  machine.wipe();
  // Answers are slow, so the row arrives from one source well before the other one is read.
  for (const node of ["n1", "n3"]) scenario.world.network.delay(node, "n2", () => 50);
  machine.comparisonIntervalMs = 3_600_000;
  await scenario.start("n2");
  for (let i = 0; i < 30_000 && machine.disk.rowKeys().length === 0; i++) await scenario.run(1);
  machine.disk.isFull = true;
  await scenario.run(3_000);
  expect(blockers.join()).toMatch(/full|space/);
  machine.disk.isFull = false;
  await expectReplicasAgree(scenario, "cart", ["milk"]);
});

it("proposers of the ring register let one another finish over long links", async () => {
  const scenario = await Scenario.begin({ regions: { eu: 3, us: 3 }, roundTripMs: 150 });
  for (let round = 0; round < 8; round++) {
    const orders = ["eu2", "eu3", "us2"].map((id) => {
      const bucket = { name: `${id}-${round}`, n: 3, mode: BucketMode.LINEARIZABLE, home: "eu" };
      return scenario
        .machine(id)
        .storageNode!.operators.createBucket(create(CreateBucketRequestSchema, { bucket }));
    });
    const answers = await scenario.world.until(Promise.all(orders), 120_000);
    expect(answers.filter(isFailure)).toEqual([]);
  }
  scenario.close();
});

it("a put that has too few of the old primaries during a ring change does not say that it intersects", async () => {
  const scenario = await Scenario.begin({ nodes: 5 });
  const [staying, away, leaver] = scenario.nodesOf("cart") as [string, string, string];
  // The gainer answers before the last fallback.
  scenario.machine(scenario.nodesOf("cart")[4]!).disk.commitMs = 50;
  await scenario.via(staying).put("other", "bread");
  await scenario.changeRing(staying, { kind: "leave", nodes: [leaver] });
  scenario.crash(away, leaver);
  await scenario.run(5_000);
  const told = await scenario.via(staying).put("cart", "milk");
  expect(told).toMatchObject({ outcome: "ok", primaries: 2, intersects: false });
  expect(told.acknowledged).toHaveLength(3);
  await scenario.start(away, leaver);
  expect(await scenario.settle()).toEqual([]);
});
