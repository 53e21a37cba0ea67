// A busy SDK keeps to one coordinator in each cell at a time, so that its calls share frames and commits.
import type { NodeId } from "@coterie/core";
import { expect, it } from "vitest";
import { SdkProcess } from "../../../src/clients/sdk-process.ts";
import { Scenario } from "../../../src/scenario/scenario.ts";
import { requestCosts, SLOWDOWN } from "../../many-nodes/request-costs.ts";

interface Load {
  readonly lanes: number;
  readonly rounds: number;
  readonly zone?: string;
  readonly prepare?: (scenario: Scenario) => void;
}

/** The nodes that got the puts of an SDK, in their order. Six nodes form two cells, and have slow disks. */
async function coordinators({ lanes, rounds, zone, prepare }: Load): Promise<NodeId[]> {
  const sent: { to: NodeId; key: string }[] = [];
  const scenario = await Scenario.begin({
    nodes: 6,
    zones: ["a", "b", "c"],
    partitions: 64,
    timeoutMs: 5_000,
    bucket: { mode: "lww" },
    onMessage: ({ from, to, key }) => from === "app" && key && sent.push({ to, key }),
  });
  const { world, cluster } = scenario;
  for (const { disk } of cluster.nodes) disk.commitMs = 15;
  const storeOptions = { timeoutMs: 5_000, ...(zone && { zone }) };
  const app = { name: "app", world, cluster, random: world.random, storeOptions };
  const story = (await SdkProcess.start(app)).store.bucket<number>("story", { merge: "lww" });
  await scenario.run(100);
  prepare?.(scenario);
  const lane = async (_: unknown, index: number): Promise<void> => {
    // Lanes that began together would stay together.
    await world.sleep((index * 50) / lanes);
    for (let i = 0; i < rounds; i++) await story.put(`${index} ${i}`, i);
  };
  await world.until(Promise.all(Array.from({ length: lanes }, lane)), 60_000);
  scenario.close();
  expect(sent.filter(({ to, key }) => scenario.nodesOf(key).indexOf(to) >= 3)).toEqual([]);
  return sent.map(({ to }) => to);
}

function shareOf(node: NodeId, all: readonly NodeId[]): number {
  return all.filter((each) => each === node).length / all.length;
}

it("a busy SDK uses few nodes at a time, and all of them over time", async () => {
  const all = await coordinators({ lanes: 128, rounds: 30 });
  const stretches = Array.from({ length: 40 }, (_, i) => all.slice(200 + 64 * i, 264 + 64 * i));
  const used = stretches.reduce((sum, stretch) => sum + new Set(stretch).size, 0);
  expect(used / stretches.length).toBeLessThan(3.8);
  for (const node of ["n1", "n2", "n3", "n4", "n5", "n6"])
    expect(shareOf(node, all)).toBeGreaterThan(0.04);
});

it("a slow node does not keep the calls of its cell", async () => {
  const prepare = ({ world }: Scenario): void => world.network.delay("n1/clients", "app", 200);
  expect(shareOf("n1", await coordinators({ lanes: 96, rounds: 20, prepare }))).toBeLessThan(0.1);
});

it("a busy SDK stays in its zone", async () => {
  const all = await coordinators({ lanes: 96, rounds: 6, zone: "b" });
  expect(shareOf("n2", all) + shareOf("n5", all)).toBeGreaterThan(0.9);
});

it("all puts succeed if a node of each cell crashes during its turn", async () => {
  const prepare = (scenario: Scenario): void => {
    scenario.world.time.after(80, () => scenario.crash("n1", "n4"));
  };
  const all = await coordinators({ lanes: 96, rounds: 6, zone: "a", prepare });
  expect(all.length).toBeGreaterThan(96 * 6);
});

it("turns keep the frames and commits of a request few among nine congested nodes", {
  tags: "long",
}, async () => {
  // The load is short, so the ratios vary with the seed. Without turns, both ratios of frames are above 4.
  const load = { seed: 5, rounds: 10, slowdown: SLOWDOWN.congested };
  const three = await requestCosts({ nodes: 3, ...load });
  const nine = await requestCosts({ nodes: 9, ...load });
  expect(nine.put.frames / three.put.frames).toBeLessThan(2.6);
  expect(nine.put.commits / three.put.commits).toBeLessThan(1.8);
  expect(nine.get.frames / three.get.frames).toBeLessThan(3.5);
});
