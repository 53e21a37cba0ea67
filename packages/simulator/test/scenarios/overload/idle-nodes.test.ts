// Distance and slow syncs make calls slow, but they are no load. Nodes whose processors idle hold nothing back.
import type { Store } from "@coterie/client/core";
import { expect, it } from "vitest";
import type { CallMix } from "../../../src/clients/crowds/crowd.ts";
import { MIXES } from "../../crowds/calls.ts";
import { Programs } from "../../crowds/programs.ts";

const plain = (store: Store) => store.bucket("plain", { mode: "lww" });
const quickGets = (timeoutMs: number): CallMix => [
  { isWrite: false, make: (store) => plain(store).get("k", { level: "one", timeoutMs }) },
];

function heldBack({ scenario }: Programs): unknown[] {
  return scenario.cluster.nodes.flatMap(({ storageNode }) => [
    ...(storageNode?.monitoring.node().heldBack ?? []),
  ]);
}

it("after the loss of the near site, puts only take the round trip to the far one", {
  tags: "long",
}, async () => {
  const run = await Programs.begin((a, b) => (a === "n3" || b === "n3" ? 150 : 10));
  const crowd = await run.start(4, MIXES.put);
  await run.done(run.offer(crowd, MIXES.put, 1_000, 0.5));
  run.scenario.crash("n2");
  const outcomes = await run.done(run.offer(crowd, MIXES.put, 1_000, 2));
  expect([outcomes.failures, heldBack(run)]).toEqual([{}, []]);
  expect(outcomes.latencyMs(0.5)).toBeLessThan(170);
});

it("when the disks turn slow, puts only wait for their syncs", async () => {
  const run = await Programs.begin();
  const crowd = await run.start(4, MIXES.put);
  await run.done(run.offer(crowd, MIXES.put, 1_000, 0.5));
  for (const { disk } of run.scenario.cluster.nodes) disk.commitMs = 200;
  const outcomes = await run.done(run.offer(crowd, MIXES.put, 1_000, 2));
  expect([outcomes.failures, heldBack(run)]).toEqual([{}, []]);
  expect(outcomes.latencyMs(0.5)).toBeLessThan(500);
});

it("one sync that stalls makes no node busy", { tags: "long" }, async () => {
  const run = await Programs.begin();
  const [crowd, cache] = [await run.start(4, MIXES.put), await run.start(1, MIXES.put)];
  const offered = Promise.all([
    run.offer(crowd, MIXES.put, 1_000, 2),
    run.offer(cache, quickGets(50), 200, 2),
  ]);
  await run.scenario.run(500);
  const disks = run.scenario.cluster.nodes.map(({ disk }) => disk);
  const usualMs = disks[0]!.commitMs;
  for (const disk of disks) disk.commitMs = 400;
  await run.scenario.run(20);
  for (const disk of disks) disk.commitMs = usualMs;
  const [puts, gets] = await run.done(offered);
  expect([puts.failures, gets.failures["OVERLOADED"], heldBack(run)]).toEqual([{}, undefined, []]);
});

it("gets that need another site and gets that need none do not hold each other up", async () => {
  const run = await Programs.begin(() => 150);
  const [shop, cache] = [await run.start(1, MIXES.put), await run.start(1, MIXES.put)];
  const [usual, quick] = await run.done(
    Promise.all([run.offer(shop, MIXES.get, 700, 2), run.offer(cache, quickGets(100), 500, 2)]),
  );
  expect([usual.failures, quick.failures, heldBack(run)]).toEqual([{}, {}, []]);
  expect(quick.latencyMs(0.5)).toBeLessThan(10);
});

it("a burst of transfers between distant sites takes only their round trips", {
  tags: "long",
}, async () => {
  const run = await Programs.begin(() => 150);
  let accounts = 0;
  const transfer = (store: Store) => {
    const pair = [`${accounts++}`, `${accounts++}`];
    return store.bucket<number>("accounts", { mode: "linearizable" }).transact(async (tx) => {
      await Promise.all(pair.map((key) => tx.get(key)));
      for (const key of pair) tx.put(key, 1);
    });
  };
  const mix = [{ isWrite: true, make: transfer }];
  const job = await run.start(1, mix);
  await run.done(run.offer(job, mix, 10, 2));
  const outcomes = await run.done(job.burst(mix, 500));
  expect([outcomes.failures, heldBack(run)]).toEqual([{}, []]);
  expect(outcomes.latencyMs(0.5)).toBeLessThan(2_000);
});

it("an idle coordinator does not flood its busy replicas, and names one of them", async () => {
  const run = await Programs.begin();
  const storeOptions = { timeoutMs: 2_000, limits: {}, discover: false };
  const crowd = await run.start(4, MIXES.put, { address: "n1", storeOptions });
  run.slowNodes(40, ["n2", "n3"]);
  const capacity = await run.done(crowd.measureCapacity(MIXES.put, 1));
  const outcomes = await run.done(crowd.openLoop(MIXES.put, 3 * capacity, 5));
  const status = await run.done(run.scenario.machine("n1").storageNode!.operators.status());
  await run.done(crowd.drain());
  expect(String("nodes" in status && status.nodes[0]!.atCapacity?.busy)).toMatch(
    /^the answers of n[23]$/,
  );
  expect(outcomes.shareInDoubt).toBe(0);
  // Seeds give 76 to 114 % in such a short run.
  expect(outcomes.successRate(2)).toBeGreaterThan(0.7 * capacity);
});
