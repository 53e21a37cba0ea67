import { encodeUtf8 } from "@coterie/core";
import {
  create,
  GetRangeRequestSchema,
  GetRequestSchema,
  Level,
  PutRequestSchema,
} from "@coterie/wire";
import { expect, it } from "vitest";
import { Scenario } from "../../../src/scenario/scenario.ts";
import { expectReplicasAgree } from "../agreement.ts";

it("a retry of a write in doubt brings the same write to W nodes, and makes no second one", async () => {
  const scenario = await Scenario.begin({ seed: 1 });
  const [a, b] = scenario.nodesOf("cart");
  scenario.isolate(a!);
  const alice = scenario.via(a!);
  expect((await alice.put("cart", "milk", { strict: true })).outcome).toBe("inDoubt");
  scenario.heal();
  await scenario.run(5_000);
  const retried = await alice.retry(b!);
  expect(retried).toMatchObject({ outcome: "ok", intersects: true });
  expect(retried.acknowledged.length).toBeGreaterThanOrEqual(2);
  expect((await scenario.client("bob").get("cart", { strict: true })).values).toEqual(["milk"]);
  await expectReplicasAgree(scenario, "cart", ["milk"]);
});

it("a sloppy write counts a fallback and its receipt says so; a strict one refuses to", async () => {
  const scenario = await Scenario.begin({ seed: 2 });
  const [a, b, c] = scenario.nodesOf("cart");
  scenario.crash(b!, c!);
  await scenario.run(15_000);
  const sloppy = await scenario.via(a!).put("cart", "milk");
  expect(sloppy).toMatchObject({ outcome: "ok", primaries: 1, intersects: false });
  expect(sloppy.acknowledged).toHaveLength(2);
  const strict = await scenario.via(a!).put("cart", "eggs", { strict: true });
  expect(strict.outcome).toBe("failed");
  await scenario.start(b!, c!);
  await expectReplicasAgree(scenario, "cart", ["milk"]);
});

it("a hint is delivered when its primary is back, without any read [Dynamo §4.6]", async () => {
  const scenario = await Scenario.begin({ seed: 3 });
  const [a, b, c] = scenario.nodesOf("cart");
  scenario.crash(b!, c!);
  await scenario.run(15_000);
  await scenario.via(a!).put("cart", "milk");
  await scenario.start(b!, c!);
  await scenario.run(30_000);
  expect(await scenario.replicas("cart")).toEqual({
    [a!]: ["milk"],
    [b!]: ["milk"],
    [c!]: ["milk"],
  });
  expect(await scenario.settle()).toEqual([]);
});

it("two monotonic reads do not go from new to old, though only one replica had the write", async () => {
  const scenario = await Scenario.begin({ seed: 4 });
  const [a, b] = scenario.nodesOf("cart");
  await scenario.client("writer").via(a!).put("cart", "milk", { strict: true });
  scenario.isolate(a!);
  const doubtful = scenario.client("writer").via(a!);
  expect((await doubtful.put("cart", "eggs", { strict: true })).outcome).toBe("inDoubt");
  // The copies that wait behind the cut end with their sender.
  scenario.crash(a!);
  scenario.heal();
  await scenario.start(a!);
  const holders = async () =>
    Object.values(await scenario.replicas("cart")).filter((values) => values.includes("eggs"));
  expect(await holders()).toHaveLength(1);
  const first = await scenario.client("bob").via(a!).get("cart", { monotonic: true });
  expect(first).toMatchObject({ outcome: "ok", values: ["eggs"] });
  scenario.crash(a!);
  expect(await holders()).not.toHaveLength(0);
  await scenario.run(500);
  const second = await scenario.client("bob").via(b!).get("cart", { monotonic: true });
  expect(second).toMatchObject({ outcome: "ok", values: ["eggs"] });
  await scenario.start(a!);
  await expectReplicasAgree(scenario, "cart", ["eggs"]);
});

it("a write whose coordinator died before it answered is in doubt, never failed", async () => {
  const scenario = await Scenario.begin({ seed: 5 });
  const [a] = scenario.nodesOf("cart");
  // The node dies a few events into the write. It has minted and sent the write, and does not answer any more.
  scenario.machine(a!).dieAt({ atCall: 8, awaits: 0, power: false }, () => {});
  const told = await scenario.via(a!).put("cart", "milk");
  expect(told.outcome).toBe("inDoubt");
  await scenario.start(a!);
  expect(await scenario.settle()).toEqual([]);
});

it("a write that failed is on no disk, also where its coordinator had staged it", async () => {
  const scenario = await Scenario.begin({ nodes: 3, seed: 8 });
  const [a, b, c] = scenario.nodesOf("cart");
  scenario.crash(b!, c!);
  await scenario.run(15_000);
  scenario.machine(a!).disk.failNextCommit();
  expect((await scenario.via(a!).put("cart", "milk", { w: 1 })).outcome).toBe("failed");
  await scenario.start(b!, c!);
  await expectReplicasAgree(scenario, "cart", []);
});

it("a write that two others confirmed outlives a power cut at its coordinator, whose own commit was on its way", async () => {
  const scenario = await Scenario.begin({ nodes: 3, seed: 9 });
  const [a, b, c] = scenario.nodesOf("cart");
  await scenario.via(a!).put("cart", "milk", { strict: true });
  scenario.machine(a!).disk.commitMs = 500;
  const acknowledged = [b!, c!].sort();
  const told = await scenario.via(a!).put("cart", "eggs", { strict: true });
  expect({ ...told, acknowledged: [...told.acknowledged].sort() }).toMatchObject({ acknowledged });
  scenario.machine(a!).crash(true);
  scenario.machine(a!).disk.heal();
  await scenario.start(a!);
  const held = { [a!]: ["milk"], [b!]: ["eggs"], [c!]: ["eggs"] };
  expect(await scenario.replicas("cart")).toEqual(held);
  const read = await scenario.client("bob").via(a!).get("cart", { strict: true });
  expect(read).toMatchObject({ outcome: "ok", values: ["eggs"] });
  await expectReplicasAgree(scenario, "cart", ["eggs"]);
});

it("a replica that lost its disk does not answer that a key is absent", async () => {
  const scenario = await Scenario.begin({ seed: 6 });
  const [a, b, c] = orderedWithout("n1", scenario.nodesOf("cart").slice(0, 3));
  scenario.crash(c);
  await scenario.via(a).put("cart", "milk", { strict: true });
  scenario.crash(b);
  scenario.machine(b).wipe();
  await scenario.start(b, c);
  // The only replica that still has it cannot be reached. So the read must fail, and not say "not found".
  scenario.crash(a);
  await scenario.run(4_000);
  const read = await scenario.client("bob").via(c).get("cart", { strict: true });
  expect(read.outcome).not.toBe("ok");
  await scenario.start(a);
  await scenario.run(10_000);
  await expectReplicasAgree(scenario, "cart", ["milk"]);
});

it("a read does not wait for a replica that stands still: it asks another one", async () => {
  const scenario = await Scenario.begin({ seed: 7 });
  const [a, b] = scenario.nodesOf("cart");
  await scenario.via(a!).put("cart", "milk", { strict: true });
  scenario.machine(b!).pause();
  const beganMs = scenario.world.time.monotonicMs();
  const read = await scenario.via(a!).get("cart", { strict: true });
  expect(read).toMatchObject({ outcome: "ok", values: ["milk"] });
  expect(read.acknowledged).not.toContain(b);
  expect(scenario.world.time.monotonicMs() - beganMs).toBeLessThan(500);
  scenario.machine(b!).resume();
  await expectReplicasAgree(scenario, "cart", ["milk"]);
});

/** These three nodes. If the bootstrap node is among them it comes first, because it never loses its disk. */
function orderedWithout(bootstrapNode: string, nodes: readonly string[]): [string, string, string] {
  const [x, y, z] = [...nodes].sort(
    (p, q) => Number(q === bootstrapNode) - Number(p === bootstrapNode),
  );
  return [x!, y!, z!];
}

it("a fallback that lost its disk learns which collection rounds were closed before it keeps hints", async () => {
  const collection = { graceMs: 0, intervalMs: 500 };
  const scenario = await Scenario.begin({ seed: 16, collection });
  const [a, , , d] = scenario.nodesOf("cart");
  const alice = scenario.via(a!);
  await alice.put("cart", "milk");
  await alice.delete("cart");
  await scenario.run(3_000);
  const fallback = scenario.machine(d!);
  const collected = async () =>
    (await scenario.world.until(fallback.stats(), 1_000)).eras.some(([, swept]) => swept > 0);
  expect(await collected()).toBe(true);
  scenario.crash(d!);
  fallback.wipe();
  await scenario.start(d!);
  // This is sooner than the next collection pass, which would tell it as well.
  await scenario.run(450);
  expect(await collected()).toBe(true);
});

it("a request for all three replicas says that two can answer while two run", async () => {
  const scenario = await Scenario.begin({ nodes: 3 });
  const { clients } = scenario.machine("n1").storageNode!;
  const key = { bucket: "story", key: encodeUtf8("k"), level: Level.ALL };
  const answerOf = (call: Promise<unknown>) => scenario.world.until(call, 10_000);
  scenario.machine("n3").disk.isFull = true;
  scenario.machine("n2").disk.commitMs = 200;
  expect(await answerOf(clients.serve("put", create(PutRequestSchema, key)))).toMatchObject({
    message: expect.stringContaining(
      "needs 3 durable copies, and at most 2 nodes can confirm (too few can take it; n3:",
    ),
  });
  scenario.crash("n3");
  await scenario.run(5_000);
  const range = create(GetRangeRequestSchema, { ...key, group: key.key });
  for (const read of [
    () => clients.serve("get", create(GetRequestSchema, key)),
    () => clients.serve("getRange", range, undefined),
  ]) {
    expect(await answerOf(read())).toMatchObject({
      message: expect.stringContaining("needs 3 answers, and at most 2 nodes can answer (n3:"),
    });
  }
  scenario.close();
});
