import { expect, it } from "vitest";
import { SdkProcess } from "../../src/clients/sdk-process.ts";
import { Scenario } from "../../src/scenario/scenario.ts";
import { everyCall, LOCAL_CALLS } from "../every-call.ts";
import { runSeed } from "./run-seed.ts";
import { shortfalls } from "./shortfalls.ts";

it("every call of the SDK is timed, and keeps its limits while one node is frozen", async () => {
  const scenario = await Scenario.begin({ nodes: 3 });
  const { world, cluster } = scenario;
  const { store } = await SdkProcess.start({ name: "app", world, cluster, random: world.random });
  const calls = await world.until(everyCall(store), 60_000).finally(() => scenario.close());
  const run = await runSeed(1, { layout: "three", fault: "frozen" });
  const timed = run.samples.map(({ call }) => call.split(" ")[0]);
  expect(new Set([...timed, ...LOCAL_CALLS, "Store.close"])).toEqual(new Set(calls));
  expect(shortfalls(run)).toEqual([]);
});

it.each([
  [1, "none", "three"],
  [1, "limping", "three"],
  [2, "slow-disk", "cells"],
  [3, "flapping-isolated", "forwarding"],
  [12, "frozen", "regions"],
  [12, "limping", "regions"],
  [5, "unplugged", "joining"],
])(
  "no call notices one bad node (seed %i, %s, %s)",
  { tags: "long" },
  async (seed, fault, layout) => {
    expect(shortfalls(await runSeed(seed, { layout, fault }))).toEqual([]);
  },
);
