// A disk goes back to a snapshot at the same address, and no operator marks it.
import type { MemorySnapshot } from "@coterie/shard-engine";
import { afterEach, expect, it } from "vitest";
import type { Scenario, ScenarioOptions } from "../../../src/scenario/scenario.ts";
import { Accounts } from "../linearizable/accounts.ts";

const KEYS = ["a", "b", "c", "d", "e", "f"];
/** A beat is written every ten seconds, and spreads with the next probe. */
const BEAT_MS = 12_000;

let accounts: Accounts;
let s: Scenario;
let wentBack: string[];
afterEach(() => s.close());

async function begin(options: ScenarioOptions = { nodes: 3 }, home?: string): Promise<void> {
  wentBack = [];
  const onEvent: ScenarioOptions["onEvent"] = (node, { type }) => {
    if (type === "wentBack") wentBack.push(node);
  };
  accounts = await Accounts.begin({ ...options, partitions: 4, onEvent }, home);
  s = accounts.scenario;
  // Comparisons would soon fill in what a replica has missed.
  for (const machine of s.cluster.nodes) machine.comparisonIntervalMs = 600_000;
  for (const { id } of s.cluster.nodes) await restart(id);
}

async function restart(id: string, power = false): Promise<void> {
  s.machine(id).crash(power);
  await s.start(id);
  await s.run(1_500);
}

async function rollBack(id: string, snapshot: MemorySnapshot): Promise<void> {
  s.crash(id);
  s.machine(id).rollBack(snapshot);
  await s.start(id);
}

/** Only `witness` and `victim` get the new values, and only `witness` hears a later beat. Returns the snapshot. */
async function updateWithout(
  behind: string,
  victim: string,
  witness: string,
): Promise<MemorySnapshot> {
  for (const key of KEYS) await accounts.put(witness, key, "old");
  await s.run(500);
  s.crash(behind);
  const snapshot = s.machine(victim).disk.copy();
  await s.run(BEAT_MS);
  for (const key of KEYS) expect(await accounts.put(witness, key, "new")).toHaveProperty("version");
  s.crash(victim);
  await s.start(behind);
  return snapshot;
}

async function expectRecovered(id: string): Promise<void> {
  await s.run(15_000);
  expect(wentBack).toEqual([id]);
  expect((await s.machine(id).stats()).recoveringPartitions).toEqual([]);
}

async function expectNewValues(at: string): Promise<void> {
  for (const key of KEYS) expect(await accounts.get(at, key)).toBe("new");
}

it("a node whose disk lacks a beat recovers by itself, and votes on the ring as a new acceptor", async () => {
  await begin();
  const acceptor = s.machine("n2").storageNode!.acceptor.id;
  await rollBack("n2", await updateWithout("n3", "n2", "n1"));
  await expectRecovered("n2");
  expect(s.machine("n1").storageNode!.register!.value.acceptors.get("n2")).not.toBe(acceptor);
  s.crash("n1");
  await expectNewValues("n3");
});

it.each([
  ["in one region", { nodes: 3 }, undefined, ["n1", "n2", "n3"], 300],
  ["in two regions", { regions: { eu: 3, us: 3 } }, "eu", ["eu1", "eu2", "eu3"], 1_500],
] as const)(
  "no vote counts before the node that knows has answered, although it answers last, %s",
  async (_, layout, home, [witness, victim, behind], delayMs) => {
    await begin(layout, home);
    const snapshot = await updateWithout(behind, victim, witness);
    const quick: string[] = [victim, behind];
    for (const { id } of s.cluster.nodes.filter(({ id }) => !quick.includes(id))) {
      for (const to of quick) s.world.network.delay(id, to, () => delayMs);
    }
    s.machine(victim).rollBack(snapshot);
    const started = s.machine(victim).start();
    const reads: Promise<string | undefined>[] = [];
    for (let i = 0; i < 20; i++) {
      for (const at of quick.filter((id) => s.machine(id).storageNode !== undefined))
        reads.push(accounts.sendGet(at, KEYS[i % KEYS.length]!).catch(() => "failed"));
      await s.run(delayMs / 10);
    }
    await s.world.until(started, 60_000);
    await s.run(5_000);
    const answered = await Promise.all(reads.map((read) => Promise.race([read, "cut short"])));
    expect(answered).not.toContain("old");
    expect(wentBack).toEqual([victim]);
  },
);

it("a node that serves already recovers when the only node that knows comes back", async () => {
  await begin();
  const snapshot = await updateWithout("n3", "n2", "n1");
  // What n1 has heard is stored with its next beat.
  await s.run(BEAT_MS);
  s.crash("n1");
  s.machine("n2").rollBack(snapshot);
  await s.start("n2");
  expect(wentBack).toEqual([]);
  await s.start("n1");
  await expectRecovered("n2");
  s.crash("n1");
  await expectNewValues("n2");
});

it("a node is told by members whose addresses its snapshot lacks", async () => {
  await begin({ nodes: 3 });
  const snapshot = s.machine("n1").disk.copy();
  await restart("n1");
  for (const id of ["n2", "n3"]) {
    s.crash(id);
    await s.run(3_000);
    s.machine(id).move(`${id}-moved`);
    // The machine would still answer at its earlier address.
    s.world.network.listen(id, { accept: () => ({ frame: () => {}, closed: () => {} }) });
    await s.start(id);
    await s.run(3_000);
  }
  s.crash("n1");
  s.machine("n1").rollBack(snapshot);
  await s.start("n1");
  await s.run(10_000);
  expect(wentBack).toEqual(["n1"]);
});

it("two disks that have gone back answer with errors, not with old values", async () => {
  await begin();
  for (const key of KEYS) await accounts.put("n1", key, "old");
  const snapshots = ["n2", "n3"].map((id) => s.machine(id).disk.copy());
  await s.run(BEAT_MS);
  for (const key of KEYS) await accounts.put("n1", key, "new");
  s.crash("n2", "n3");
  for (const [i, id] of ["n2", "n3"].entries()) s.machine(id).rollBack(snapshots[i]!);
  await s.start("n2", "n3");
  await s.run(3_000);
  expect(wentBack.sort()).toEqual(["n2", "n3"]);
  await expect(accounts.get("n2", "a")).rejects.toThrow();
});

it("crashes and power cuts at any moment of a beat start no recovery", async () => {
  await begin();
  for (let afterMs = 8_496; afterMs <= 8_506; afterMs += 2) {
    await restart("n2", afterMs % 4 === 0);
    await s.run(afterMs);
  }
  await s.run(BEAT_MS);
  await restart("n2", true);
  expect(wentBack).toEqual([]);
});

it("a copy at the node's earlier address does not make itself a replacement", async () => {
  await begin();
  const snapshot = s.machine("n2").disk.copy();
  await restart("n2");
  // Only n1 hears that n2 has moved.
  s.crash("n2");
  const moved = s.cluster.copyOf(s.machine("n2"), s.machine("n2").disk.copy());
  s.crash("n3");
  await s.world.until(moved.start(), 120_000);
  await s.run(2_000);
  moved.crash();
  await s.start("n3");
  s.machine("n2").rollBack(snapshot);
  expect(await s.start("n2").then(() => "serves", String)).toMatch(/last met at n2-copy/);
  expect(wentBack).toEqual([]);
});
