import { create } from "@bufbuild/protobuf";
import { RepairRequestSchema } from "@coterie/wire";
import { expect, it } from "vitest";
import { Scenario } from "../../../src/scenario/scenario.ts";
import { expectReplicasAgree } from "../agreement.ts";

it("primaries that have just died are known to be gone long before SWIM says so: a strict write fails clearly and a sloppy one reaches fallbacks, both at once", async () => {
  const scenario = await Scenario.begin({ seed: 11, timeoutMs: 5_000 });
  const [a, b, c] = scenario.nodesOf("cart");
  scenario.crash(b!, c!);
  await scenario.run(300);
  const beganMs = scenario.world.time.monotonicMs();
  const strict = await scenario.via(a!).put("cart", "eggs", { strict: true });
  expect(strict.outcome).toBe("failed");
  const sloppy = await scenario.via(a!).put("cart", "milk");
  expect(sloppy).toMatchObject({ outcome: "ok", primaries: 1 });
  expect(scenario.world.time.monotonicMs() - beganMs).toBeLessThan(200);
  await scenario.start(b!, c!);
  await expectReplicasAgree(scenario, "cart", ["milk"]);
});

it("a primary that hangs with open connections is replaced by fallbacks after two seconds, and gets writes again when it goes on", async () => {
  const scenario = await Scenario.begin({ seed: 12, timeoutMs: 10_000 });
  const [a, b] = scenario.nodesOf("cart");
  scenario.machine(b!).pause();
  for (let i = 0; i < 6; i++) await scenario.via(a!).put("cart", `v${i}`);
  await scenario.run(2_500);
  const around = await scenario.via(a!).put("cart", "around", { w: 3 });
  expect(around).toMatchObject({ outcome: "ok", primaries: 2 });
  expect(around.acknowledged).not.toContain(b);
  scenario.machine(b!).resume();
  await scenario.run(3_000);
  const again = await scenario.via(a!).put("cart", "again", { w: 3, strict: true });
  expect(again).toMatchObject({ outcome: "ok", primaries: 3 });
  await expectReplicasAgree(scenario, "cart", ["again"]);
});

it("a node that stood still says that it is degraded, and accuses nobody", async () => {
  const scenario = await Scenario.begin({ seed: 13 });
  const [a] = scenario.nodesOf("cart");
  scenario.machine(a!).pause();
  await scenario.run(2_000);
  scenario.machine(a!).resume();
  await scenario.run(300);
  const status = await scenario.world.until(
    scenario.machine(a!).storageNode!.operators.status(),
    5_000,
  );
  expect(status).toMatchObject({
    nodes: expect.arrayContaining([
      expect.objectContaining({ id: a, degraded: expect.stringMatching(/event loop/) }),
    ]),
  });
  expect(status).toMatchObject({
    nodes: expect.not.arrayContaining([expect.objectContaining({ state: "suspect" })]),
  });
});

it("a node whose circuit is open still says what is wrong with it", async () => {
  const scenario = await Scenario.begin({ seed: 13, timeoutMs: 5_000 });
  const [a, b] = scenario.nodesOf("cart");
  const status = () =>
    scenario.world.until(scenario.machine(a!).storageNode!.operators.status(), 5_000);
  await status();
  scenario.machine(b!).disk.commitMs = 3_600_000;
  for (let i = 0; i < 8; i++) await scenario.via(a!).put("cart", `v${i}`);
  await scenario.run(2_500);
  const told = {
    id: b,
    circuit: expect.stringMatching(/open/),
    degraded: expect.stringMatching(/disk/),
  };
  for (let i = 0; i < 2; i++)
    expect(await status()).toMatchObject({
      nodes: expect.arrayContaining([expect.objectContaining(told)]),
    });
});

it("a primary that needs 500 ms to answer is soon left out of reads, delays no write, and is used again when it is fast", async () => {
  const scenario = await Scenario.begin({ seed: 14, timeoutMs: 5_000 });
  const [a, b] = scenario.nodesOf("cart");
  const alice = scenario.via(a!);
  const slow = (delayMs: number): void => {
    for (const { address } of scenario.cluster.nodes) {
      scenario.world.network.delay(scenario.machine(b!).address, address, () => delayMs);
    }
  };
  const took = async (call: Promise<{ outcome: string }>): Promise<number> => {
    const beganMs = scenario.world.time.monotonicMs();
    expect((await call).outcome).toBe("ok");
    return scenario.world.time.monotonicMs() - beganMs;
  };
  for (let i = 0; i < 20; i++) await alice.put("cart", `v${i}`);
  slow(500);
  const writes: number[] = [];
  const reads: number[] = [];
  for (let i = 0; i < 40; i++) {
    writes.push(await took(alice.put("cart", `w${i}`, { strict: true })));
    reads.push(await took(alice.get("cart", { strict: true })));
    await scenario.run(50);
  }
  expect(Math.max(...writes)).toBeLessThan(100);
  // The first read may be hedged. After that the slow replica is not asked.
  expect(Math.max(...reads)).toBeLessThan(200);
  expect(Math.max(...reads.slice(10))).toBeLessThan(30);
  slow(1);
  for (let i = 0; i < 100; i++) {
    await alice.put("cart", `x${i}`);
    await scenario.run(50);
  }
  const status = await scenario.world.until(
    scenario.machine(a!).storageNode!.operators.status(),
    5_000,
  );
  const seen = "nodes" in status ? status.nodes.find(({ id }) => id === b) : undefined;
  expect(seen).toMatchObject({ state: "alive", circuit: "closed" });
  expect(seen!.latencyMs).toBeLessThan(30);
  expect(await scenario.settle()).toEqual([]);
});

it("a hint is delivered at once if its keeper can reach the primary, even if the coordinator cannot", async () => {
  const scenario = await Scenario.begin({ seed: 15, timeoutMs: 5_000 });
  const [a, b] = scenario.nodesOf("cart");
  scenario.splitNetwork([a!], [b!]);
  await scenario.run(11_000);
  const told = await scenario.via(a!).put("cart", "milk", { w: 3 });
  expect(told).toMatchObject({ outcome: "ok", primaries: 2 });
  await scenario.run(1_500);
  expect((await scenario.replicas("cart"))[b!]).toEqual(["milk"]);
  for (const node of scenario.cluster.nodes) {
    const { hints } = await scenario.world.until(node.stats(), 1_000);
    expect(hints).toBe(0);
  }
  scenario.heal();
  expect(await scenario.settle()).toEqual([]);
});

it("two of three replicas lose their disks at once and wait for one another; an operator accepts the loss, and what is left serves strict reads again", async () => {
  const scenario = await Scenario.begin({ seed: 16 });
  const [a, b, c] = scenario.nodesOf("cart");
  await scenario.via(a!).put("cart", "eggs", { w: 3, strict: true });
  scenario.crash(b!, c!);
  for (const id of [b!, c!]) scenario.machine(id).wipe();
  await scenario.start(b!, c!);
  await scenario.run(20_000);
  const strict = { strict: true };
  expect(await scenario.via(a!).get("cart", strict)).toMatchObject({ outcome: "failed" });
  const order = create(RepairRequestSchema, { acceptLoss: true });
  await scenario.world.until(
    scenario.machine(a!).storageNode!.operators.repairs.begin(order),
    5_000,
  );
  await scenario.run(20_000);
  expect(await scenario.via(b!).get("cart", strict)).toMatchObject({ outcome: "ok" });
  await expectReplicasAgree(scenario, "cart", ["eggs"]);
});

it("a write that no primary could commit is in doubt, because the next write has carried it to a fallback", async () => {
  const scenario = await Scenario.begin({
    partitions: 1,
    bucket: { r: 3, w: 1, rMin: 3, wMin: 1 },
  });
  const primaries = scenario.nodesOf("cart").slice(0, 3);
  const a = primaries[0]!;
  for (const id of primaries) scenario.machine(id).disk.isFull = true;
  // The disk is busy with another key, so both writes go into one commit.
  scenario.machine(a).disk.commitMs = 200;
  void scenario.client("carol").via(a).inBackground.put("basket", "tea");
  await scenario.run(20);
  const strict = scenario.via(a).inBackground.put("cart", "milk", { strict: true });
  await scenario.run(20);
  await scenario.client("bob").via(a).put("cart", "eggs");
  const { outcome } = await scenario.world.until(strict, 10_000);
  for (const id of primaries) scenario.machine(id).disk.heal();
  await scenario.run(10_000);
  expect((await scenario.via(a).get("cart")).values).toEqual(["eggs", "milk"]);
  expect(outcome).toBe("inDoubt");
  scenario.close();
});
