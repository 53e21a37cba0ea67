// A crowd asks slow nodes for twice their capacity, and a quiet client wants half of what each of the crowd can get.
import { expect, it, onTestFinished } from "vitest";
import { Crowd } from "../../../src/clients/crowds/crowd.ts";
import { CrowdCase } from "../../crowds/crowd-case.ts";

it("a node that waits for busier replicas does not starve the linearizable keys that it coordinates", {
  tags: "long",
}, async () => {
  const options = { calls: "linearizable", clients: 32, timeoutMs: 5_000, slowdown: 4 } as const;
  const run = await CrowdCase.begin(options);
  onTestFinished(() => run.close());
  const { crowd, mix, capacity, scenario } = run;
  const { world, cluster } = scenario;
  const done = <T>(work: Promise<T>): Promise<T> => world.until(work, 60_000);
  const storeOptions = { timeoutMs: 5_000, limits: {} };
  const parts = { name: "quiet", world, cluster, random: world.random.fork(), storeOptions };
  const quiet = await Crowd.start({ ...parts, clients: 1 });
  void crowd.openLoop(mix, 2 * capacity, 10);
  const outcomes = await done(quiet.openLoop(mix, capacity / 64, 10));
  await done(quiet.drain());
  const failed = Object.values(outcomes.failures).reduce((sum, count) => sum + count, 0);
  expect(outcomes.successRate()).toBeGreaterThan(capacity / 128);
  expect(failed).toBeLessThanOrEqual(2);
});
