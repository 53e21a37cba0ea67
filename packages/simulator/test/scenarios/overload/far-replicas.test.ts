// All calls go to n1, whose work takes no time. Its replicas are slow and far, so it hears late of their load.
import { expect, it } from "vitest";
import { MIXES } from "../../crowds/calls.ts";
import { Programs } from "../../crowds/programs.ts";

it("an idle node does not flood its far replicas whenever they have caught up", async () => {
  const run = await Programs.begin(() => 100, { seed: 2 });
  const storeOptions = { timeoutMs: 2_000, limits: {}, discover: false };
  const crowd = await run.start(16, MIXES.put, { address: "n1", storeOptions });
  for (const { disk } of run.scenario.cluster.nodes) disk.commitMs = 80;
  run.slowNodes(20, ["n2", "n3"]);
  await run.done(crowd.closedLoop(MIXES.put, 150, 1.5));
  // The replicas turn cold, so they fall behind once, and then catch up while many calls wait.
  for (const id of ["n2", "n3"])
    run.scenario.machine(id).useProcessor({ slowdown: 20, warmUpMs: 2_000 });
  await run.done(crowd.openLoop(MIXES.put, 900, 1));
  const outcomes = await run.done(run.offer(crowd, MIXES.put, 900, 4));
  expect(outcomes.shareInDoubt).toBeLessThan(0.002);
  expect(outcomes.successRate(2)).toBeGreaterThan(250);
});
