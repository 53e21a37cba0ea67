// Nodes tell operators when clients want more than they can do, also if the surplus never reaches them.
import { sleep } from "@coterie/core";
import type { NodeStatus } from "@coterie/wire";
import { afterEach, expect, it } from "vitest";
import { CrowdCase } from "../../crowds/crowd-case.ts";

let run: CrowdCase;
const begin = () => CrowdCase.begin({ calls: "put", clients: 8, timeoutMs: 2_000, slowdown: 40 });
afterEach(() => run.close());

const done = <T>(work: Promise<T>): Promise<T> => run.scenario.world.until(work, 60_000);
const offer = (multiple: number, seconds: number) =>
  run.crowd.openLoop(run.mix, multiple * run.capacity, seconds);
const monitorings = () => run.scenario.cluster.nodes.map((node) => node.storageNode!.monitoring);

async function statusAfter(ms: number): Promise<NodeStatus[]> {
  const { world, cluster } = run.scenario;
  await done(sleep(world.time, ms));
  const status = await done(cluster.nodes[0]!.storageNode!.operators.status());
  return "nodes" in status ? status.nodes : [];
}

it("all nodes are at their capacity and healthy for as long as a crowd asks for too much", async () => {
  run = await begin();
  const overload = offer(3, 19);
  // At the onset, a backlog can reach a node that limits nobody yet. That node is degraded for some seconds.
  await statusAfter(10_000);
  for (let second = 0; second < 6; second++) {
    const atCapacity = {
      busiestBucket: "plain",
      busy: expect.stringMatching(/loop of n|answers of n/),
    };
    const well = { state: "alive", degraded: "", atCapacity };
    expect(await statusAfter(1_000)).toMatchObject([well, well, well]);
  }
  for (const monitoring of monitorings()) {
    expect(monitoring.node().isAtCapacity).toBe(true);
    expect(monitoring.whyNotReady).toBeUndefined();
  }
  expect((await done(overload)).failures).toHaveProperty("OVERLOADED");
  expect((await statusAfter(8_000)).map(({ atCapacity }) => atCapacity)).toEqual(
    Array(3).fill(undefined),
  );
});

it("no node is at its capacity while a crowd asks for half of it", async () => {
  run = await begin();
  // The measurement of the capacity has reached it.
  await statusAfter(6_000);
  const load = offer(0.5, 6);
  for (let second = 0; second < 5; second++)
    expect((await statusAfter(1_000)).filter(({ atCapacity }) => atCapacity)).toEqual([]);
  await done(load);
});
