// Nodes with processors have a capacity, and serve a crowd that stays below it.
import { afterEach, expect, it } from "vitest";
import { MIXES } from "../../crowds/calls.ts";
import { CrowdCase } from "../../crowds/crowd-case.ts";

let run: CrowdCase;
afterEach(() => run.close());

const done = <T>(work: Promise<T>): Promise<T> => run.scenario.world.until(work, 60_000);

it("nodes that are half as fast serve about half as many calls", async () => {
  run = await CrowdCase.begin({ calls: "put", clients: 4, timeoutMs: 5_000, slowdown: 30 });
  const rateAt = async (slowdown: number): Promise<number> => {
    for (const node of run.scenario.cluster.nodes) node.useProcessor({ slowdown });
    return (await done(run.crowd.closedLoop(MIXES.put, 16, 2))).successRate();
  };
  expect(await rateAt(60)).toBeLessThan(0.6 * (await rateAt(30)));
});

it("calls of all kinds succeed at half of the capacity", async () => {
  run = await CrowdCase.begin({ calls: "mix", clients: 4, timeoutMs: 5_000, slowdown: 20 });
  const outcomes = await done(run.crowd.openLoop(run.mix, run.capacity / 2, 5));
  await done(run.crowd.drain());
  expect(outcomes.failures).toEqual({});
  expect(outcomes.successRate()).toBeGreaterThan(0.35 * run.capacity);
});
