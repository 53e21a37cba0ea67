import { encodeUtf8 } from "@coterie/core";
import { encodeRowKey, partitionOfRow } from "@coterie/shard-engine";
import { CreateBucketRequestSchema, create, ExplainKeyRequestSchema } from "@coterie/wire";
import { expect, it } from "vitest";
import { Scenario } from "../../../src/scenario/scenario.ts";
import { expectReplicasAgree } from "../agreement.ts";
import { skipToEpoch } from "../skip-to-epoch.ts";

const JOINING = { weight: 1, zone: "" };
/** Slow enough that a test can choose between which rounds it acts. */
const SLOW = { graceMs: 0, intervalMs: 30_000 };
const ROUND_MS = SLOW.intervalMs + 1_000;

/** The change does not wait for hints that a silent leaver may have. */
const GIVEN_UP = true;

/** Another key of the same partition. */
function besides(key: string): string {
  const partitionOf = (name: string) => partitionOfRow(encodeRowKey("story", encodeUtf8(name)), 16);
  for (let i = 0; ; i++) if (partitionOf(`${key}${i}`) === partitionOf(key)) return `${key}${i}`;
}

it("a write whose copy arrives after a collection round is sent again with the present row, and is not in doubt", async () => {
  const collection = { graceMs: 0, intervalMs: 300 };
  const scenario = await Scenario.begin({ seed: 21, nodes: 3, timeoutMs: 4_000, collection });
  const [leader, writer, late] = scenario.nodesOf("cart");
  const gone = besides("cart");
  await scenario.via(leader!).put(gone, "milk", { w: 3 });
  await scenario.via(leader!).delete(gone, { w: 3 });
  const { network } = scenario.world;
  network.delay(writer!, late!, () => 1_000);
  const told = await scenario.via(writer!).put("cart", "eggs", { w: 3, blind: true });
  expect(told).toMatchObject({ outcome: "ok", primaries: 3 });
  const { eras } = await scenario.world.until(scenario.machine(late!).stats(), 1_000);
  expect(eras.some(([, , lastClosed]) => lastClosed > 0)).toBe(true);
  await expectReplicasAgree(scenario, "cart", ["eggs"]);
});

/** Waits until the ring is stable, and leftovers and hints have had their time. */
async function atRest(scenario: Scenario): Promise<void> {
  for (let i = 0; i < 240 && scenario.cluster.ring.record.phase !== "stable"; i++) {
    await scenario.run(250);
  }
  expect(scenario.cluster.ring.record.phase).toBe("stable");
  await scenario.run(5_000);
}

it("a node that missed a collection round and a ring change brings nothing back, also to an owner that was no primary then", async () => {
  const scenario = await Scenario.begin({ seed: 1, nodes: 5, collection: SLOW });
  const [first, second, cut] = scenario.nodesOf("cart");
  await scenario.via(first!).put("cart", "milk", { w: 3 });
  scenario.isolate(cut!);
  await scenario.changeRing(first!, { kind: "leave", nodes: [cut!] }, GIVEN_UP);
  await atRest(scenario);
  await scenario.via(first!).delete("cart", { w: 3 });
  await scenario.run(2 * ROUND_MS);
  await scenario.changeRing(first!, { kind: "leave", nodes: [second!] });
  await atRest(scenario);
  scenario.heal();
  await scenario.run(12_000);
  await expectReplicasAgree(scenario, "cart", []);
});

it("a node that missed a collection round and gains the partition again has discarded its old rows", async () => {
  const scenario = await Scenario.begin({ seed: 2, nodes: 5, collection: SLOW });
  const [first, , cut] = scenario.nodesOf("cart");
  await scenario.via(first!).put("cart", "milk", { w: 3 });
  scenario.isolate(cut!);
  await scenario.changeRing(first!, { kind: "leave", nodes: [cut!] }, GIVEN_UP);
  await atRest(scenario);
  await scenario.via(first!).delete("cart", { w: 3 });
  await scenario.run(2 * ROUND_MS);
  scenario.machine(cut!).disk.isFull = true;
  scenario.heal();
  // After this time the node knows that the others are alive, and they have told one another that it is.
  await scenario.run(6_000);
  const joined = { kind: "join", nodes: [{ id: cut!, ...JOINING }] } as const;
  expect(await scenario.changeRing(first!, joined)).toBe("done");
  await scenario.run(1_000);
  scenario.machine(cut!).disk.heal();
  await atRest(scenario);
  expect(scenario.nodesOf("cart").slice(0, 3)).toContain(cut);
  await expectReplicasAgree(scenario, "cart", []);
});

it.each<[string, (scenario: Scenario) => Promise<void>]>([
  ["in an early epoch", async () => {}],
  ["in a late epoch", (scenario) => skipToEpoch(scenario, 2_000_000)],
])(
  "a node that left after it alone had answered the sweep of an abandoned round does not count as swept under the next ring, %s",
  async (_, prepare) => {
    const scenario = await Scenario.begin({ seed: 3, nodes: 5, collection: SLOW });
    await prepare(scenario);
    const [first, , leaver] = scenario.nodesOf("cart");
    const others = scenario.nodesOf("cart").filter((id) => id !== leaver);
    const gone = besides("cart");
    await scenario.via(first!).put("cart", "milk", { w: 3 });
    await scenario.via(first!).put(gone, "eggs", { w: 3 });
    await scenario.via(first!).delete(gone, { w: 3 });
    const eras = async (id: string) =>
      (await scenario.world.until(scenario.machine(id).stats(), 1_000)).eras;
    const before = await eras(leaver!);
    for (const id of others) scenario.machine(id).disk.isFull = true;
    while (`${await eras(leaver!)}` === `${before}`) await scenario.run(100);
    scenario.isolate(leaver!);
    for (const id of others) scenario.machine(id).disk.heal();
    for (const id of others) expect(await eras(id)).toEqual(before);
    await scenario.changeRing(first!, { kind: "leave", nodes: [leaver!] }, GIVEN_UP);
    await atRest(scenario);
    await scenario.via(first!).delete("cart", { w: 3 });
    await scenario.run(ROUND_MS);
    expect(Object.values(await scenario.replicas("cart")).flat()).toEqual([]);
    scenario.heal();
    await scenario.run(12_000);
    await expectReplicasAgree(scenario, "cart", []);
  },
);

it("fallbacks can keep a write together even if one of them missed the last sweep", async () => {
  const scenario = await Scenario.begin({ seed: 4, nodes: 5, collection: SLOW });
  const [first, second, third, leads, other] = scenario.nodesOf("cart") as [string, ...string[]];
  const gone = besides("cart");
  await scenario.via(first).put(gone, "eggs", { w: 3 });
  await scenario.via(first).delete(gone, { w: 3 });
  scenario.crash(leads!);
  await scenario.run(ROUND_MS);
  await scenario.start(leads!);
  await scenario.run(2_000);
  scenario.splitNetwork([first, second!, third!], [leads!, other!]);
  await scenario.run(2_000);
  const told = await scenario.via(leads!).put("cart", "milk", { w: 2 });
  expect(told.outcome).toBe("ok");
  expect(new Set(told.acknowledged)).toEqual(new Set([leads, other]));
  scenario.heal();
  // The next round finds no hints any more and collects the tombstone.
  await scenario.run(ROUND_MS);
  await expectReplicasAgree(scenario, "cart", ["milk"]);
  const { eras } = await scenario.world.until(scenario.machine(other!).stats(), 1_000);
  expect(eras.some(([, , lastClosed]) => lastClosed > 0)).toBe(true);
});

it("a write that only fallbacks keep is not lost to a round that the primaries begin without them", async () => {
  const scenario = await Scenario.begin({ seed: 4, nodes: 5, collection: SLOW });
  const nodes = scenario.nodesOf("cart");
  const [first, , , fallback] = nodes;
  const gone = besides("cart");
  await scenario.via(first!).put(gone, "eggs", { w: 3 });
  await scenario.via(first!).delete(gone, { w: 3 });
  scenario.splitNetwork(nodes.slice(0, 3), nodes.slice(3));
  await scenario.run(6_000);
  expect(await scenario.via(fallback!).put("cart", "milk")).toMatchObject({ outcome: "ok" });
  await scenario.run(ROUND_MS);
  scenario.heal();
  await scenario.run(ROUND_MS);
  await expectReplicasAgree(scenario, "cart", ["milk"]);
});

it("a newcomer that has not heard yet what was collected takes writes as soon as the ring changes", async () => {
  const scenario = await Scenario.begin({ seed: 4, nodes: 6, owners: 5, collection: SLOW });
  const keys = Array.from({ length: 12 }, (_, i) => `key-${i}`);
  for (const key of keys) {
    await scenario.via("n1").put(key, "eggs", { w: 3 });
    await scenario.via("n1").delete(key, { w: 3 });
  }
  scenario.crash("n6");
  await scenario.run(ROUND_MS);
  await scenario.start("n6");
  await scenario.run(2_000);
  const joined = { kind: "join", nodes: [{ id: "n6", ...JOINING }] } as const;
  expect(await scenario.changeRing("n1", joined)).toBe("done");
  await scenario.run(100);
  for (const key of keys) {
    expect(await scenario.via("n6").put(key, "milk", { w: 2 })).toMatchObject({ outcome: "ok" });
  }
  expect(scenario.cluster.ring.record.phase).toBe("joining");
  await atRest(scenario);
  for (const key of keys) await expectReplicasAgree(scenario, key, ["milk"]);
});

it("a tombstone that one primary lacks counts as waiting, although the round has collected another", async () => {
  let onRound = (): void => {};
  const scenario = await Scenario.begin({
    seed: 5,
    nodes: 3,
    collection: SLOW,
    onMessage: ({ kind }) => kind === "collection" && onRound(),
  });
  const [leader, , behind] = scenario.nodesOf("cart") as [string, string, string];
  const gone = besides("cart");
  for (const key of [gone, "cart"]) await scenario.via(leader).put(key, "milk", { w: 3 });
  await scenario.via(leader).delete(gone, { w: 3 });
  // The disk is back just in time for the round, too late for the hint to arrive before the vote.
  const { disk } = scenario.machine(behind);
  disk.isFull = true;
  await scenario.via(leader).delete("cart", { w: 2 });
  onRound = () => disk.heal();
  await scenario.run(ROUND_MS);
  const { collectedRows, tombstones } = scenario.machine(leader).storageNode!.monitoring.node();
  expect(collectedRows).toBe(1);
  expect(tombstones).toEqual({ grace: 0, queued: 0, ring_change: 0, unequal: 1, blocked: 0 });
});

it("`explain` names the owner that blocks a tombstone, also beside a bucket with another N", async () => {
  const scenario = await Scenario.begin({ seed: 6, nodes: 3, collection: SLOW });
  const [leader, , down] = scenario.nodesOf("cart") as [string, string, string];
  const { operators } = scenario.machine(leader).storageNode!;
  const another = create(CreateBucketRequestSchema, { bucket: { name: "wide", n: 5 } });
  await scenario.world.until(operators.createBucket(another), 1_000);
  await scenario.via(leader).put("cart", "milk", { w: 3 });
  await scenario.via(leader).delete("cart", { w: 3 });
  scenario.crash(down);
  await scenario.run(ROUND_MS + 5_000);
  const asked = create(ExplainKeyRequestSchema, { bucket: "story", key: encodeUtf8("cart") });
  const explained = await scenario.world.until(operators.explain(asked), 10_000);
  expect(explained).toMatchObject({
    replicas: [{ keptBecause: expect.stringContaining(`blocked at the vote: ${down}`) }, {}, {}],
  });
});

it("a primary that gets a disk from before a collection round does not bring the deleted value back", async () => {
  const scenario = await Scenario.begin({ nodes: 3, partitions: 1, collection: SLOW });
  await scenario.via("n1").put("cart", "milk", { w: 3 });
  const copy = scenario.machine("n3").disk.copy();
  await scenario.via("n1").delete("cart", { w: 3 });
  await scenario.run(ROUND_MS);
  // No tombstone is left that could win over the old value.
  expect(["n1", "n2"].flatMap((id) => scenario.stored(id))).toEqual([]);
  scenario.crash("n3");
  scenario.machine("n3").restoreCopy(copy);
  await scenario.start("n3");
  await scenario.run(12_000);
  await expectReplicasAgree(scenario, "cart", []);
});
