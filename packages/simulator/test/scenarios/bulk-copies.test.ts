import { encodeUtf8 } from "@coterie/core";
import { partitionOfRow, rowKey, ShardEngine } from "@coterie/shard-engine";
import { LocalMailbox } from "@coterie/shard-engine/local";
import { afterEach, expect, it, vi } from "vitest";
import { Scenario } from "../../src/scenario/scenario.ts";
import { expectReplicasAgree } from "./agreement.ts";
import { operatorAt, until } from "./ring-operator.ts";

const ROWS = 2_700;

afterEach(() => vi.restoreAllMocks());

function statsOf(scenario: Scenario, node: string) {
  return scenario.world.until(scenario.machine(node).stats(), 1_000);
}

/** Writes keys of one partition, and returns the first of them. */
async function fillPartition(scenario: Scenario, rows: number): Promise<string> {
  const keys = Array.from({ length: 20 * rows }, (_, i) => `k${i}`)
    .filter((key) => partitionOfRow(rowKey("story", encodeUtf8(key)), 16) === 0)
    .slice(0, rows);
  for (const key of keys) await scenario.via("n1").put(key, key, { w: 3 });
  return keys[0]!;
}

it("a page that was read before a collection round brings no deleted key back", async () => {
  const scenario = await Scenario.begin({ nodes: 3, collection: { graceMs: 0, intervalMs: 300 } });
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
  for (let i = 0; i < 2_000 && held.length === 0; i++) await scenario.run(50);
  vi.restoreAllMocks();
  expect(held).not.toEqual([]);

  await scenario.via("n2").get("cart", { r: 3 });
  await scenario.via("n2").delete("cart", { w: 3 });
  await scenario.run(2_000);
  expect(scenario.stored("n1")).toEqual([]);
  for (const release of held) release();
  await scenario.run(1_000);
  await expectReplicasAgree(scenario, "cart", []);
});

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
  const stage = vi.spyOn(ShardEngine.prototype, "stage");
  await scenario.start(gainer!);
  await until(scenario, operator, ({ phase }) => phase !== "joining");
  const pages = stage.mock.calls.flatMap(([command]) =>
    command.type === "page" && command.writes[0]?.type === "merge" ? command.writes.length : [],
  );
  expect(pages).toEqual([256, 256, 140]);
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
