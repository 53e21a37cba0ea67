// The sentences in this file are matched by released programs, so they must never change.

import { afterEach, beforeEach, expect, it } from "vitest";
import { SdkProcess } from "../../../src/clients/sdk-process.ts";
import { orError } from "../../../src/clients/single-writes.ts";
import { Scenario } from "../../../src/scenario/scenario.ts";
import { operatorAt } from "../ring-changes/ring-operator.ts";

let scenario: Scenario;
beforeEach(async () => {
  scenario = await Scenario.begin({ nodes: 4, owners: 3, seed: 1 });
});
afterEach(() => scenario.close());

const done = <T>(call: Promise<T>): Promise<T> => scenario.world.until(call, 60_000);

it("a ring change refuses a feed and a linearizable bucket with a reason and the released words", async () => {
  const { world, cluster } = scenario;
  const { store } = await SdkProcess.start({ name: "app", world, cluster, random: world.random });
  const bucket = store.bucket<string>("b", { mode: "lww" });
  for (let i = 0; i < 20; i++) await done(bucket.put(`k${i}`, "x".repeat(1_000)));
  const change = { case: "join" as const, value: { nodes: ["n4"] } };
  await operatorAt(scenario, "n1").begin({ change, throttle: 50 });
  const refusal = {
    reason: "RING_CHANGING",
    message: expect.stringContaining("a ring change is in progress"),
  };
  expect(await done(orError(bucket.enableFeed()))).toMatchObject({ refusal });
  const accounts = store.bucket<number>("accounts", { mode: "linearizable" });
  expect(await done(orError(accounts.put("k", 1)))).toMatchObject({ refusal });
});

it("advice is undecided, in its field and in the released words, until a silent owner is dead", async () => {
  const { rings } = scenario.machine("n1").storageNode!.operators;
  scenario.crash("n2");
  expect(await done(rings.progress({ advice: true }))).toMatchObject({
    advice: { undecided: true, command: [], text: expect.stringMatching(/ask again/i) },
  });
  await scenario.run(60_000);
  expect(await done(rings.progress({ advice: true }))).toMatchObject({
    advice: { undecided: false },
  });
});

it("replicas that wait for each other tell other nodes so, in a field and in the released words", async () => {
  await scenario.via("n1").put("cart", "milk");
  scenario.crash("n2", "n3");
  for (const id of ["n2", "n3"]) scenario.machine(id).wipe();
  await scenario.start("n2", "n3");
  await scenario.run(12_000);
  const stuck = { recoveryStuck: true, recoveryWaitsFor: expect.stringContaining("--accept-loss") };
  const well = { recoveryStuck: false };
  expect(await done(scenario.machine("n1").storageNode!.operators.status())).toMatchObject({
    nodes: [well, stuck, stuck, well],
  });
});
