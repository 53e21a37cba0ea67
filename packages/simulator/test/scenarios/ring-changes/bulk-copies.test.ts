import { encodeUtf8 } from "@coterie/core";
import { StorageNode } from "@coterie/node";
import { encodeRowKey, partitionOfRow, ShardEngine } from "@coterie/shard-engine";
import { LocalMailbox } from "@coterie/shard-engine/local";
import {
  type BackupRow,
  create,
  RepairRequestSchema,
  RestoreRowsRequestSchema,
} from "@coterie/wire";
import { afterEach, expect, it, vi } from "vitest";
import { Scenario } from "../../../src/scenario/scenario.ts";
import { expectReplicasAgree } from "../agreement.ts";
import { backUp } from "../backup/back-up.ts";
import { operatorAt, until } from "./ring-operator.ts";

const ROWS = 2_700;

afterEach(() => vi.restoreAllMocks());

function statsOf(scenario: Scenario, node: string) {
  return scenario.world.until(scenario.machine(node).stats(), 1_000);
}

/** Writes keys of one partition, and returns the first of them. */
async function fillPartition(scenario: Scenario, rows: number): Promise<string> {
  const keys = Array.from({ length: 20 * rows }, (_, i) => `k${i}`)
    .filter((key) => partitionOfRow(encodeRowKey("story", encodeUtf8(key)), 16) === 0)
    .slice(0, rows);
  for (const key of keys) await scenario.via("n1").put(key, key, { w: 3 });
  return keys[0]!;
}

function repairAt(scenario: Scenario, nodeId: string): Promise<unknown> {
  const { repairs } = scenario.machine(nodeId).storageNode!.operators;
  return scenario.world.until(repairs.begin(create(RepairRequestSchema, { nodeId })), 10_000);
}

/** From now on, records how many rows each command merges at any node. */
function recordMerges(): () => number[] {
  const stage = vi.spyOn(ShardEngine.prototype, "stage");
  return () =>
    stage.mock.calls.flatMap(([command]) => {
      const writes = command.type === "page" ? command.writes : [command];
      return writes[0]?.type === "merge" ? writes.length : [];
    });
}

/** Gives a throttle to the nodes that start from now on. */
function throttleNodes(throttleBytes: number): void {
  const { open } = StorageNode;
  vi.spyOn(StorageNode, "open").mockImplementation((config, ports) =>
    open({ ...config, throttleBytes }, ports),
  );
}

async function backupOf(count: number): Promise<{ key: string; rows: BackupRow[] }> {
  const scenario = await Scenario.begin({ nodes: 3, seed: 2 });
  const key = await fillPartition(scenario, count);
  const { rows } = await backUp(scenario, "n1");
  scenario.close();
  return { key, rows: [...rows] };
}

function restore(scenario: Scenario, rows: BackupRow[]): Promise<unknown> {
  const { clusterBackup } = scenario.machine("n1").storageNode!.operators;
  return scenario.world.until(
    clusterBackup.restore(create(RestoreRowsRequestSchema, { rows }), 10_000),
    10_000,
  );
}

it.each([
  ["a fetched page", "n1", 0],
  // Meanwhile, the calls of nodes that fetch the row run out of time.
  ["a sent page", "n2", 10_000],
])(
  "%s that was read before a collection round brings no deleted key back",
  async (_, repairer, holdMs) => {
    const scenario = await Scenario.begin({
      nodes: 3,
      collection: { graceMs: 0, intervalMs: 300 },
    });
    // Only n2 gets the row, and it dies before it keeps hints. So a repair has to copy the row.
    scenario.isolate("n2");
    void scenario.via("n2").inBackground.put("cart", "milk", { strict: true });
    await scenario.run(50);
    scenario.crash("n2");
    for (const node of ["n1", "n3"]) scenario.world.network.break("n2", node);
    scenario.heal();
    const held: (() => void)[] = [];
    const { scan } = LocalMailbox.prototype;
    vi.spyOn(LocalMailbox.prototype, "scan").mockImplementation(async function (
      this: LocalMailbox,
      command,
    ) {
      const page = await scan.call(this, command);
      if (command.leaves !== undefined) await new Promise<void>((release) => held.push(release));
      return page;
    });
    await scenario.start("n2");
    await scenario.run(1_000);
    await repairAt(scenario, repairer);
    for (let i = 0; i < 2_000 && held.length === 0; i++) await scenario.run(50);
    await scenario.run(holdMs);
    vi.restoreAllMocks();
    expect(held).not.toEqual([]);

    await scenario.via("n2").get("cart", { r: 3 });
    await scenario.via("n2").delete("cart", { w: 3 });
    await scenario.run(2_000);
    expect(scenario.stored("n1")).toEqual([]);
    for (const release of held) release();
    await scenario.run(1_000);
    await expectReplicasAgree(scenario, "cart", []);
  },
);

it("a copy goes on where it was after a restart, with one command for each page", async () => {
  const scenario = await Scenario.begin({ nodes: 4 });
  const [first, , leaver, gainer] = scenario.nodesOf(await fillPartition(scenario, ROWS));
  const operator = operatorAt(scenario, first!);
  await operator.begin({
    change: { case: "leave", value: { nodes: [leaver!] } },
    throttle: 50_000,
  });
  for (let i = 0; i < 2_000 && (await statsOf(scenario, gainer!)).rows < 2_100; i++)
    await scenario.run(50);
  scenario.crash(gainer!);
  const merges = recordMerges();
  await scenario.start(gainer!);
  await until(scenario, operator, ({ phase }) => phase !== "joining");
  // The first page of a process is small, because it knows neither the rows nor the link.
  expect(merges()).toEqual([4, 256, 256, 256, 132]);
  expect((await statsOf(scenario, gainer!)).rows).toBe(ROWS);
  scenario.close();
});

it("a node that missed a collection round discards a large partition in steps", async () => {
  const scenario = await Scenario.begin({
    nodes: 4,
    collection: { graceMs: 0, intervalMs: 2_000 },
  });
  const key = await fillPartition(scenario, 1_200);
  const [first, , cut] = scenario.nodesOf(key);
  scenario.isolate(cut!);
  await scenario.changeRing(first!, { kind: "leave", nodes: [cut!] }, true);
  await scenario.run(30_000);
  await scenario.via(first!).get(key);
  await scenario.via(first!).delete(key, { w: 3 });
  await scenario.run(10_000);
  scenario.heal();
  const steps = new Set<string>();
  for (let i = 0, left = 1; i < 30_000 && left > 0; i++) {
    await scenario.run(1);
    const { rows, eras } = await statsOf(scenario, cut!);
    const share = rows === 1_200 ? "all" : "some";
    steps.add(`${rows === 0 ? "no" : share} rows, ${eras.length === 0 ? "old" : "new"} era`);
    left = rows;
  }
  expect([...steps]).toEqual(["all rows, old era", "some rows, old era", "no rows, new era"]);
  expect(Object.values(await scenario.replicas(key)).flat()).toEqual([]);
  scenario.close();
});

it("a restore gives each primary one command for each page", async () => {
  const { rows } = await backupOf(300);
  const scenario = await Scenario.begin({ nodes: 3 });
  const merges = recordMerges();
  await restore(scenario, rows);
  expect(merges().sort((a, b) => a - b)).toEqual([44, 44, 44, 256, 256, 256]);
  expect((await statsOf(scenario, "n3")).rows).toBe(300);
  scenario.close();
});

it("a restore that is ahead of the throttle is refused in time, and stores nothing until there is room", async () => {
  const { rows } = await backupOf(40);
  throttleNodes(100);
  const scenario = await Scenario.begin({ nodes: 3 });
  await restore(scenario, rows.slice(0, 30));
  expect(await restore(scenario, rows.slice(30))).toMatchObject({
    message: expect.stringContaining("throttle"),
  });
  expect((await statsOf(scenario, "n1")).rows).toBe(30);
  await scenario.run(30_000);
  await restore(scenario, rows.slice(30));
  expect((await statsOf(scenario, "n1")).rows).toBe(40);
  scenario.close();
});

it("a ring change gets only one page ahead of a low throttle", async () => {
  const scenario = await Scenario.begin({ nodes: 4 });
  for (let i = 0; i < 100; i++) await scenario.via("n1").put(`k${i}`, "tea", { w: 3 });
  const merges = recordMerges();
  await operatorAt(scenario, "n1").begin({
    change: { case: "leave", value: { nodes: ["n4"] } },
    throttle: 1,
  });
  await scenario.run(5_000);
  // Three nodes gain partitions.
  expect(merges()).toHaveLength(3);
  scenario.close();
});

it("a recovery keeps to the throttle of its node", async () => {
  throttleNodes(1_000);
  const scenario = await Scenario.begin({ nodes: 3 });
  await fillPartition(scenario, 300);
  scenario.crash("n3");
  scenario.machine("n3").wipe();
  await scenario.start("n3");
  await scenario.run(10_000);
  expect((await statsOf(scenario, "n3")).recoveringPartitions).toContain(0);
  await scenario.run(30_000);
  expect(await statsOf(scenario, "n3")).toMatchObject({ rows: 300, recoveringPartitions: [] });
  scenario.close();
});

it("a planned change gives way to a recovery that reads the same node", async () => {
  const { key, rows } = await backupOf(ROWS);
  const scenario = await Scenario.begin({ nodes: 4 });
  await restore(scenario, rows);
  const [first, wiped, leaver, gainer] = scenario.nodesOf(key) as string[];
  scenario.crash(wiped!);
  scenario.machine(wiped!).wipe();
  // So the recovery takes some seconds.
  throttleNodes(80_000);
  await scenario.start(wiped!);
  const whileRowsAt = async (node: string, isSo: (rows: number) => boolean): Promise<void> => {
    for (let i = 0; i < 1_000 && isSo((await statsOf(scenario, node)).rows); i++)
      await scenario.run(20);
  };
  await whileRowsAt(wiped!, (count) => count === 0);
  const operator = operatorAt(scenario, first!);
  await operator.begin({ change: { case: "leave", value: { nodes: [leaver!] } } });
  await whileRowsAt(wiped!, (count) => count < ROWS);
  const copied = (await statsOf(scenario, gainer!)).rows;
  expect(copied).toBeGreaterThan(0);
  expect(copied).toBeLessThan(0.75 * ROWS);
  await scenario.run(5_000);
  expect((await statsOf(scenario, gainer!)).rows).toBe(ROWS);
  scenario.close();
});

it("the throttle of a planned change does not hold back a recovery", async () => {
  const scenario = await Scenario.begin({ nodes: 4 });
  const [first, wiped, leaver] = scenario.nodesOf(await fillPartition(scenario, 20));
  await operatorAt(scenario, first!).begin({
    change: { case: "leave", value: { nodes: [leaver!] } },
    throttle: 1,
  });
  scenario.crash(wiped!);
  scenario.machine(wiped!).wipe();
  await scenario.start(wiped!);
  await scenario.run(10_000);
  expect(await statsOf(scenario, wiped!)).toMatchObject({ rows: 20, recoveringPartitions: [] });
  scenario.close();
});

it("a recovery copies whole pages although new writes have reached the empty replica", async () => {
  const { rows } = await backupOf(600);
  const scenario = await Scenario.begin({ nodes: 3 });
  await restore(scenario, rows);
  scenario.crash("n3");
  scenario.machine("n3").wipe();
  await scenario.start("n3");
  await scenario.run(500);
  await restore(
    scenario,
    rows.filter((_, at) => at % 10 === 0),
  );
  expect((await statsOf(scenario, "n3")).rows).toBe(60);
  const merges = recordMerges();
  await scenario.run(10_000);
  expect(merges()).toEqual([4, 256, 256, 84]);
  expect(await statsOf(scenario, "n3")).toMatchObject({ rows: 600, recoveringPartitions: [] });
  scenario.close();
});
