import { expect } from "vitest";
import type { Scenario } from "../../src/scenario/scenario.ts";

/** Makes a cluster of one named cell like one that was founded before there were cells: its owners name none. */
export async function forgetCells(scenario: Scenario): Promise<void> {
  const { ringRegister } = scenario.machine("n1").storageNode!;
  const step = ringRegister.replaceRecord((record) => {
    const owners = record.owners.map(({ cell: _, ...owner }) => owner);
    return { type: "accepted", record: { ...record, epoch: record.epoch + 1, owners } };
  });
  expect(await scenario.world.until(step, 60_000)).toMatchObject({ type: "done" });
  await scenario.run(1_000);
}
