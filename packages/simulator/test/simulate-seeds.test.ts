import { simulateSeeds } from "@coterie/simulator";
import { expect, it } from "vitest";
import { simulate } from "../src/simulation.ts";

const RUN = { nodes: 3, operations: 5, faults: [] };

it("the results of many seeds in threads come in order, and equal those of single runs", async () => {
  const digests: string[] = [];
  for await (const { seed, report } of simulateSeeds({ ...RUN, first: 7, count: 3, jobs: 2 })) {
    expect(seed).toBe(7 + digests.length);
    digests.push(report!.digest);
  }
  expect(digests.length).toBe(3);
  expect(digests[2]).toBe((await simulate({ ...RUN, seed: 9 })).digest);
});

it("when cancelled, the results end after those that are there", async () => {
  let cancel = (): void => {};
  const cancelled = new Promise<void>((resolve) => {
    cancel = resolve;
  });
  const seeds: number[] = [];
  const options = { ...RUN, first: 1, count: 1_000, jobs: 1, cancelled };
  for await (const { seed } of simulateSeeds(options)) {
    seeds.push(seed);
    cancel();
  }
  expect(seeds[0]).toBe(1);
  expect(seeds.length).toBeLessThan(1_000);
});

it("leaving the loop early ends the threads", async () => {
  for await (const { seed } of simulateSeeds({ ...RUN, first: 1, count: 1_000, jobs: 1 })) {
    if (seed === 1) break;
  }
});
