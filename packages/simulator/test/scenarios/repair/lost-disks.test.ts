import { create } from "@bufbuild/protobuf";
import { encodeUtf8 } from "@coterie/core";
import type { NodeEvent } from "@coterie/node";
import type { Bucket } from "@coterie/quorum";
import { encodeRowKey, partitionOfRow } from "@coterie/shard-engine";
import {
  Error_Code,
  GetRequestSchema,
  PutRequestSchema,
  type RepairRequest,
  RepairRequestSchema,
} from "@coterie/wire";
import { describe, expect, it } from "vitest";
import { createBucket } from "../../../src/clients/create-bucket.ts";
import { Scenario } from "../../../src/scenario/scenario.ts";

/** How many partitions of a node are recovering, and what they wait for. */
async function recoveryOf(
  scenario: Scenario,
  id: string,
): Promise<{ recoveringPartitions: number; recoveryWaitsFor: string }> {
  const asked = scenario.machine(id).storageNode!.operators.status();
  const status = await scenario.world.until(asked, 10_000);
  if (!("nodes" in status)) throw new Error(status.message);
  return status.nodes.find((node) => node.id === id)!;
}

function epochOf(scenario: Scenario): number {
  return scenario.cluster.ring.record.epoch;
}

async function loseDisk(scenario: Scenario, id: string): Promise<void> {
  scenario.crash(id);
  scenario.machine(id).wipe();
  await scenario.start(id);
}

it("a node that owns nothing never shows as recovering, also while no majority can confirm that", async () => {
  const scenario = await Scenario.begin({ nodes: 4, owners: 3 });
  const shown = async (id: string): Promise<number[]> => {
    const stored = scenario.machine(id).storageNode!.monitoring.storage();
    const counts = [await scenario.world.until(stored, 1_000), await recoveryOf(scenario, id)];
    return counts.map(({ recoveringPartitions }) => recoveringPartitions);
  };
  scenario.crash("n2", "n3");
  await loseDisk(scenario, "n4");
  await scenario.run(10_000);
  expect((await scenario.machine("n4").stats()).recoveringPartitions).not.toEqual([]);
  expect(await shown("n4")).toEqual([0, 0]);

  await loseDisk(scenario, "n3");
  expect(await shown("n3")).not.toContain(0);
});

it.each([
  { n: 5, timeoutMs: 5_000, lateMs: 2_600, ends: ["ok", "ok", ["milk"]] },
  // Here the lost confirmation was needed, so the write is not acknowledged.
  { n: 3, timeoutMs: 5_000, lateMs: 2_600, ends: ["inDoubt", "failed", []] },
  { n: 5, timeoutMs: 2_900, lateMs: 2_450, ends: ["ok", "ok", ["milk"]] },
])(
  "a replica confirms a write, loses its disk and recovers before the last copy arrives: no strict read misses the write (N=$n, $timeoutMs ms)",
  async ({ n, timeoutMs, lateMs, ends }) => {
    const most = (n + 1) / 2;
    const bucket = { n, r: most, w: most, rMin: most, wMin: most };
    // With some seeds, the write runs out of time, and no read has to find it.
    const scenario = await Scenario.begin({ seed: 1, timeoutMs, bucket });
    const nodes = scenario.nodesOf("cart");
    const primaries = nodes.slice(0, n);
    const coordinator = primaries.at(-1)!;
    // n1 founded the cluster. With an empty disk it would found another one.
    const lost = primaries.slice(0, -1).findLast((id) => id !== "n1")!;
    const late = primaries.filter((id) => id !== coordinator && id !== lost);
    for (const id of late) scenario.world.network.hold(coordinator, id);
    // With N = 3 the coordinator's own copy would be enough.
    scenario.machine(coordinator).disk.isFull = n === 3;
    const put = scenario.via(coordinator).put("cart", "milk", { strict: true });
    await scenario.run(50);
    await loseDisk(scenario, lost);
    await scenario.run(lateMs);
    scenario.world.network.release(coordinator, late[0]!);
    const { outcome: written } = await scenario.world.until(put, 2 * timeoutMs);
    const readers = primaries.filter((id) => id !== late[0] && (id !== coordinator || n === 3));
    scenario.splitNetwork(
      readers,
      nodes.filter((id) => !readers.includes(id)),
    );
    scenario.machine(coordinator).disk.heal();
    const read = await scenario.client("bob").via(lost).get("cart", { strict: true });
    expect([written, read.outcome, read.values]).toEqual(ends);
    scenario.heal();
    expect(await scenario.settle()).toEqual([]);
  },
);

it("two nodes that lose their disks together recover, with one step of the ring for each", async () => {
  const bucket = { n: 5, r: 3, w: 3, rMin: 3, wMin: 3 };
  const scenario = await Scenario.begin({ timeoutMs: 5_000, bucket });
  await scenario.via("n1").put("cart", "milk", { strict: true, w: 5 });
  const before = epochOf(scenario);
  scenario.crash("n2", "n3");
  for (const id of ["n2", "n3"]) scenario.machine(id).wipe();
  await scenario.start("n2", "n3");
  await scenario.run(8_000);
  expect(epochOf(scenario)).toBeLessThanOrEqual(before + 2);
  for (const id of ["n2", "n3"]) {
    expect(await recoveryOf(scenario, id)).toMatchObject({ recoveringPartitions: 0 });
  }
  expect(await scenario.settle()).toEqual([]);
});

it("a disk that is lost while a ring change is paused is filled, and the change goes on afterwards", async () => {
  const scenario = await Scenario.begin({ timeoutMs: 5_000, owners: 4 });
  await scenario.via("n1").put("cart", "milk", { strict: true });
  const join = { kind: "join", nodes: [{ id: "n5", weight: 1, zone: "" }] } as const;
  await scenario.changeRing("n1", join);
  const { ringRegister } = scenario.machine("n1").storageNode!;
  const order = (paused: boolean) =>
    ringRegister.replaceRecord((record) => ({
      type: "accepted",
      record: { ...record, epoch: record.epoch + 1, change: { ...record.change!, paused } },
    }));
  expect(await scenario.world.until(order(true), 10_000)).toMatchObject({ type: "done" });
  const before = epochOf(scenario);
  await loseDisk(scenario, "n3");
  await scenario.run(8_000);
  expect(await recoveryOf(scenario, "n3")).toMatchObject({ recoveringPartitions: 0 });
  expect(scenario.cluster.ring.record).toMatchObject({ epoch: before + 1, phase: "joining" });
  await scenario.world.until(order(false), 10_000);
  await scenario.run(20_000);
  expect(scenario.cluster.ring.record).toMatchObject({ phase: "stable", change: undefined });
  expect(await scenario.settle()).toEqual([]);
});

it("without a majority of the owners a lost disk stays recovering, counts for sloppy writes and names who is missing, until they are back or the loss is accepted", async () => {
  const scenario = await Scenario.begin({ timeoutMs: 5_000 });
  const [a, b, c, ...others] = scenario.nodesOf("cart");
  const primaries = [a!, b!, c!];
  const lost = primaries.findLast((id) => id !== "n1")!;
  await scenario.via(a!).put("cart", "milk", { strict: true, w: 3 });
  scenario.crash(...others);
  await loseDisk(scenario, lost);
  await scenario.run(15_000);
  const blocked = await recoveryOf(scenario, lost);
  expect(blocked.recoveringPartitions).toBeGreaterThan(0);
  for (const id of others) expect(blocked.recoveryWaitsFor).toContain(id);
  const putToAll = (strict: boolean) => scenario.via(a!).put("cart", "eggs", { strict, w: 3 });
  expect(await putToAll(false)).toMatchObject({ outcome: "ok" });
  expect(await putToAll(true)).toMatchObject({ outcome: "inDoubt" });
  const partition = partitionOfRow(encodeRowKey("story", encodeUtf8("cart")), 16);
  const acceptLoss: RepairRequest = create(RepairRequestSchema, { acceptLoss: true, partition });
  await scenario.world.until(
    scenario.machine(a!).storageNode!.operators.repairs.begin(acceptLoss),
    10_000,
  );
  await scenario.run(15_000);
  const accepted = await recoveryOf(scenario, lost);
  expect(accepted.recoveringPartitions).toBe(blocked.recoveringPartitions - 1);
  expect(await putToAll(true)).toMatchObject({ outcome: "ok" });
  await scenario.start(...others);
  await scenario.run(20_000);
  expect(await recoveryOf(scenario, lost)).toMatchObject({
    recoveringPartitions: 0,
    recoveryWaitsFor: "",
  });
  expect(await scenario.settle()).toEqual([]);
});

describe("a lost disk beside a bucket of which one replica may have the only copy", () => {
  const metrics = { name: "metrics", r: 1, w: 1, rMin: 1, wMin: 1, mode: "lww" } as const;

  async function withMetrics(n: number, bucket: Partial<Bucket> = {}) {
    const told: NodeEvent[] = [];
    const onEvent = (_: string, event: NodeEvent) => {
      if (event.type === "recoveredInPart") told.push(event);
    };
    const scenario = await Scenario.begin({ timeoutMs: 5_000, bucket, onEvent });
    await createBucket(scenario.world, scenario.cluster, { ...metrics, n });
    return { scenario, told };
  }

  it.each([1, 2, 5])(
    "recovers in a new epoch, and the node says which bucket may have lost writes (N=%i)",
    async (n) => {
      const { scenario, told } = await withMetrics(n);
      await scenario.via("n1").put("cart", "milk", { strict: true });
      const before = epochOf(scenario);
      await loseDisk(scenario, "n3");
      await scenario.run(8_000);
      expect(await recoveryOf(scenario, "n3")).toMatchObject({ recoveringPartitions: 0 });
      expect(epochOf(scenario)).toBe(before + 1);
      expect(told).toEqual([{ type: "recoveredInPart", buckets: ["metrics"], count: 1 }]);
      expect(await scenario.settle()).toEqual([]);
    },
  );

  it("waits for each other replica that is away, and names it", async () => {
    const { scenario, told } = await withMetrics(5);
    scenario.crash("n5");
    await loseDisk(scenario, "n3");
    await scenario.run(15_000);
    const { recoveringPartitions, recoveryWaitsFor } = await recoveryOf(scenario, "n3");
    expect(recoveringPartitions).toBeGreaterThan(0);
    expect(recoveryWaitsFor).toMatch(/^n5: [^;]*$/);
    expect(told).toEqual([]);
    await scenario.start("n5");
    await scenario.run(8_000);
    expect(await recoveryOf(scenario, "n3")).toMatchObject({ recoveringPartitions: 0 });
    expect(await scenario.settle()).toEqual([]);
  });

  it("does not make two lost disks wait for each other, if the other buckets can bear the loss", async () => {
    const { scenario } = await withMetrics(5, { n: 5, r: 3, w: 3, rMin: 3, wMin: 3 });
    await scenario.via("n1").put("cart", "milk", { strict: true });
    scenario.crash("n2", "n3");
    for (const id of ["n2", "n3"]) scenario.machine(id).wipe();
    await scenario.start("n2", "n3");
    await scenario.run(12_000);
    for (const id of ["n2", "n3"]) {
      expect(await recoveryOf(scenario, id)).toMatchObject({ recoveringPartitions: 0 });
    }
    expect(await scenario.settle()).toEqual([]);
  });

  it("waits for an operator if the only copy was of linearizable keys", async () => {
    const { scenario } = await withMetrics(3);
    const locks = { ...metrics, name: "locks", n: 1, mode: "linearizable" } as const;
    await createBucket(scenario.world, scenario.cluster, locks);
    await loseDisk(scenario, "n3");
    await scenario.run(8_000);
    const { recoveryWaitsFor } = await recoveryOf(scenario, "n3");
    expect(recoveryWaitsFor).toContain("no other node has a copy of the keys with N=1");
    const { repairs } = scenario.machine("n1").storageNode!.operators;
    const order: RepairRequest = create(RepairRequestSchema, { acceptLoss: true });
    await scenario.world.until(repairs.begin(order), 10_000);
    await scenario.run(8_000);
    expect(await recoveryOf(scenario, "n3")).toMatchObject({ recoveringPartitions: 0 });
    expect(await scenario.settle()).toEqual([]);
  });
});

it("a node that lost its disk confirms no write before it has asked a majority for the newest ring", async () => {
  const scenario = await Scenario.begin({ timeoutMs: 3_000 });
  const [a, b, c, ...others] = scenario.nodesOf("cart");
  const lost = [b!, c!].find((id) => id !== "n1")!;
  scenario.crash(lost);
  scenario.machine(lost).wipe();
  const begun = scenario.start(lost);
  await begun;
  scenario.splitNetwork(
    [a!, lost],
    [b!, c!, ...others].filter((id) => id !== lost),
  );
  const early = scenario.via(a!).put("cart", "milk", { strict: true });
  expect(await early).toMatchObject({ outcome: "inDoubt" });
  scenario.heal();
  await scenario.run(3_000);
  expect(await scenario.via(a!).put("cart", "eggs", { strict: true, w: 3 })).toMatchObject({
    outcome: "ok",
  });
  expect(await scenario.settle()).toEqual([]);
});

describe("a first owner that starts while the bootstrap node is away, and then loses its disk", () => {
  const keyWith = (scenario: Scenario, ...primaries: string[]): string =>
    Array.from({ length: 999 }, (_, i) => `k${i}`).find((key) =>
      primaries.every((id) => scenario.nodesOf(key).slice(0, 3).includes(id)),
    )!;

  /** A node that cannot ask a majority for the newest ring holds writes back for this long. */
  const HOLD_MS = 6_000;

  const comeThrough = async (scenario: Scenario, seed: string, id: string): Promise<void> => {
    scenario.machine(id).beginWith({ type: "join", seeds: [seed] });
    await scenario.start(id);
    await scenario.run(3_000);
  };

  it("hides no write that it has confirmed, though nobody else could record its start", async () => {
    const scenario = await Scenario.begin({ nodes: 4, absent: ["n3", "n4"], timeoutMs: 3_000 });
    const key = keyWith(scenario, "n2", "n3", "n4");
    scenario.crash("n1");
    await comeThrough(scenario, "n2", "n3");
    await scenario.run(HOLD_MS);
    const put = await scenario.via("n2").put(key, "milk", { strict: true });
    scenario.crash("n3");
    scenario.machine("n3").wipe();
    await scenario.start("n1");
    await comeThrough(scenario, "n1", "n3");
    scenario.crash("n2");
    await comeThrough(scenario, "n1", "n4");
    const read = await scenario.client("bob").via("n4").get(key, { strict: true });
    if (put.outcome === "ok" && read.outcome === "ok") expect(read.values).toEqual(["milk"]);
    await scenario.start("n2");
    expect(await scenario.settle()).toEqual([]);
  });

  it("confirms writes as soon as a majority has recorded its start, and is not taken for a new node later", async () => {
    const scenario = await Scenario.begin({ absent: ["n4", "n5"], timeoutMs: 3_000 });
    const key = keyWith(scenario, "n2", "n3", "n4");
    scenario.crash("n1");
    await comeThrough(scenario, "n2", "n4");
    const put = await scenario.via("n2").put(key, "milk", { strict: true, w: 3 });
    expect(put).toMatchObject({ outcome: "ok" });
    scenario.crash("n4");
    scenario.machine("n4").wipe();
    await scenario.start("n1");
    await comeThrough(scenario, "n1", "n4");
    const { recoveringPartitions } = await scenario.machine("n4").stats();
    expect(recoveringPartitions.length).toBeGreaterThan(0);
    await comeThrough(scenario, "n1", "n5");
    expect(await scenario.settle()).toEqual([]);
  });

  it("refuses writes at once until then, and the other owners take them", async () => {
    const scenario = await Scenario.begin({
      nodes: 6,
      cell: "all",
      partitions: 64,
      absent: ["n5", "n6"],
    });
    const key = keyWith(scenario, "n3", "n4", "n5");
    scenario.crash("n1", "n2");
    await comeThrough(scenario, "n3", "n5");
    await scenario.run(HOLD_MS);
    const put = (node: string, strict: boolean) =>
      scenario.via(node).put(key, `${node} ${strict}`, { strict });
    for (const strict of [true, false]) {
      for (const node of ["n3", "n4"]) {
        expect(await put(node, strict)).toMatchObject({ outcome: "ok" });
      }
      expect(await put("n5", strict)).toMatchObject({ outcome: "failed" });
    }
    await scenario.start("n1", "n2", "n6");
    expect(await scenario.settle()).toEqual([]);
  });
});

describe("a disk that is lost beside a member that has not heard of the newest ring", () => {
  /** n5 joins the ring of the four others while n2 is cut off. */
  async function joinWithoutN2(): Promise<Scenario> {
    // In one cell, n5 takes the place of each owner in some partition.
    const scenario = await Scenario.begin({ nodes: 5, owners: 4, cell: "all" });
    scenario.splitNetwork(["n2"], ["n1", "n3", "n4", "n5"]);
    await scenario.run(3_000);
    const join = { kind: "join", nodes: [{ id: "n5", weight: 1, zone: "" }] } as const;
    expect(await scenario.changeRing("n1", join)).toBe("done");
    for (let i = 0; i < 100 && scenario.cluster.ring.record.change !== undefined; i++) {
      await scenario.run(250);
    }
    expect(scenario.cluster.ring.record).toMatchObject({ phase: "stable", change: undefined });
    return scenario;
  }

  /** A strict put that `lost` and one more primary confirm. `late` misses it. */
  async function putWith(scenario: Scenario, lost: string, isKey: (key: string) => boolean) {
    const key = Array.from({ length: 999 }, (_, i) => `k${i}`).find(isKey)!;
    const others = scenario.nodesOf(key).slice(0, 3);
    const [keeper, late] = others.filter((id) => id !== lost) as [string, string];
    scenario.machine(late).disk.isFull = true;
    const put = await scenario.via(keeper).put(key, "milk", { strict: true });
    expect(put).toMatchObject({
      outcome: "ok",
      acknowledged: expect.arrayContaining([keeper, lost]),
    });
    scenario.crash(lost, keeper);
    scenario.machine(lost).wipe();
    scenario.machine(late).disk.heal();
    scenario.machine(lost).beginWith({ type: "join", seeds: ["n2"] });
    return { key, keeper, late };
  }

  /** Reads from the lost replica and the one that missed the write, then lets the cluster come to rest. */
  async function expectNoMiss(
    scenario: Scenario,
    { key, keeper, late }: { key: string; keeper: string; late: string },
  ): Promise<void> {
    const read = await scenario.client("bob").via(late).get(key, { strict: true });
    if (read.outcome === "ok") expect(read.values).toEqual(["milk"]);
    scenario.heal();
    await scenario.start(keeper);
    expect(await scenario.settle()).toEqual([]);
  }

  it("answers no strict read, though that member does not know that the node is an owner", async () => {
    const scenario = await joinWithoutN2();
    const written = await putWith(scenario, "n5", (key) => {
      const primaries = scenario.nodesOf(key).slice(0, 3);
      return primaries.includes("n5") && !primaries.includes("n2");
    });
    scenario.world.network.release("n2", "n5");
    scenario.world.network.release("n5", "n2");
    await scenario.start("n5");
    await scenario.run(3_000);
    await expectNoMiss(scenario, written);
  });

  it("counts for no strict write under the old ring of that member, but for sloppy ones", async () => {
    const scenario = await joinWithoutN2();
    const old = scenario.machine("n2").storageNode!.ring!;
    // n2 was a primary of this key, and n5 has taken its place.
    const key = Array.from({ length: 999 }, (_, i) => `k${i}`).find((each) => {
      const partition = partitionOfRow(encodeRowKey("story", encodeUtf8(each)), 16);
      const primaries = scenario.nodesOf(each).slice(0, 3);
      const hadBoth = ["n2", "n3"].every((id) => old.isPrimary(id, partition, 3));
      return hadBoth && primaries.includes("n3") && !primaries.includes("n2");
    })!;
    scenario.crash("n3");
    scenario.machine("n3").wipe();
    scenario.machine("n3").beginWith({ type: "join", seeds: ["n2"] });
    scenario.heal();
    scenario.splitNetwork(["n2", "n3"], ["n1", "n4", "n5"]);
    await scenario.start("n3");
    await scenario.run(10_000);
    // A strict read on the other side would ask neither of the two.
    for (const coordinator of ["n2", "n3"]) {
      const put = await scenario.via(coordinator).put(key, "milk", { strict: true });
      expect(put).toMatchObject({ outcome: "inDoubt" });
    }
    expect(await scenario.via("n2").put(key, "eggs")).toMatchObject({ outcome: "ok" });
    scenario.heal();
    await scenario.run(10_000);
    const toAll = await scenario.via("n3").put(key, "tea", { strict: true, w: 3 });
    expect(toAll).toMatchObject({ outcome: "ok" });
    expect(await scenario.settle()).toEqual([]);
  });

  it("answers no strict read of what the node had gained, though it was alone with that member for long", async () => {
    const scenario = await joinWithoutN2();
    const old = scenario.machine("n2").storageNode!.ring!;
    // The join also moved a partition to n3, because the load of each node is bounded.
    const written = await putWith(scenario, "n3", (key) => {
      const partition = partitionOfRow(encodeRowKey("story", encodeUtf8(key)), 16);
      return scenario.nodesOf(key).slice(0, 3).includes("n3") && !old.isPrimary("n3", partition, 3);
    });
    scenario.heal();
    scenario.splitNetwork(["n2", "n3"], ["n1", "n4", "n5"]);
    await scenario.start("n3");
    await scenario.run(30_000);
    scenario.heal();
    await scenario.run(1_500);
    await expectNoMiss(scenario, written);
  });
});

it("a new node asks once whether it has lost data, recovers nothing, and needs no epoch step", async () => {
  const scenario = await Scenario.begin({ nodes: 5, owners: 4 });
  const before = epochOf(scenario);
  scenario.crash("n5");
  scenario.machine("n5").wipe();
  await scenario.start("n5");
  await scenario.run(500);
  expect(await recoveryOf(scenario, "n5")).toMatchObject({ recoveringPartitions: 0 });
  expect(epochOf(scenario)).toBe(before);
});

it("a replica that lost its disk counts for no strict read while its only source has missed a write", async () => {
  const scenario = await Scenario.begin({ partitions: 1 });
  const [holder, lost, behind] = scenario.nodesOf("cart") as [string, string, string];
  scenario.isolate(behind);
  expect((await scenario.via(holder).put("cart", "milk", { strict: true })).outcome).toBe("ok");
  scenario.crash(holder, lost);
  scenario.heal();
  await loseDisk(scenario, lost);
  await scenario.run(20_000);
  const bob = scenario.client("bob").via(behind);
  expect(await bob.get("cart", { strict: true })).toMatchObject({ outcome: "failed" });
  await scenario.start(holder);
  await scenario.run(10_000);
  scenario.crash(holder);
  expect((await bob.get("cart", { strict: true })).values).toEqual(["milk"]);
  scenario.close();
});

it("a node that has lost its disk cannot vouch that a bucket does not exist", async () => {
  const scenario = await Scenario.begin({ nodes: 3, timeoutMs: 5_000 });
  const clients = (id: string) => scenario.machine(id).storageNode!.clients;
  const request = { bucket: "new", key: Uint8Array.of(1), strict: true };
  const read = () =>
    scenario.world.until(clients("n1").serve("get", create(GetRequestSchema, request)), 10_000);
  await scenario.run(3_000);
  scenario.crash("n1");
  const put = clients("n2").serve("put", create(PutRequestSchema, request));
  expect(await scenario.world.until(put, 10_000)).toHaveProperty("receipt");
  scenario.crash("n2", "n3");
  await scenario.start("n1");
  await loseDisk(scenario, "n3");
  await scenario.run(3_000);
  expect(await read()).toMatchObject({ code: Error_Code.UNAVAILABLE });
  await scenario.start("n2");
  await scenario.run(3_000);
  expect(await read()).toMatchObject({ siblings: [{}] });
  scenario.close();
});
