// Nodes with processors have a capacity, and serve a crowd that stays below it.
import { afterEach, expect, it } from "vitest";
import { CrowdCase } from "../../crowds/crowd-case.ts";

let run: CrowdCase;
afterEach(() => run.close());

const done = <T>(work: Promise<T>): Promise<T> => run.scenario.world.until(work, 60_000);

it("calls of all kinds succeed at half of the capacity", async () => {
  run = await CrowdCase.begin({ calls: "mix", clients: 4, timeoutMs: 5_000, slowdown: 40 });
  const outcomes = await done(run.crowd.openLoop(run.mix, run.capacity / 2, 5));
  await done(run.crowd.drain());
  expect(outcomes.failures).toEqual({});
  expect(outcomes.successRate()).toBeGreaterThan(0.35 * run.capacity);
});
