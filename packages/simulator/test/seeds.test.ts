import { describe, expect, it } from "vitest";
import { FAULT_KINDS } from "../src/faults/fault.ts";
import { simulate } from "../src/simulation.ts";

describe("clusters under all faults at once keep what they promise", () => {
  it.each(Array.from({ length: 6 }, (_, i) => i + 1))("seed %i", async (seed) => {
    const { violations } = await simulate({ seed, nodes: 5, operations: 200, faults: FAULT_KINDS });
    expect(violations).toEqual([]);
  });
});

it("a cluster without faults refuses only the context of another key, and leaves nothing in doubt", async () => {
  const { calls, violations } = await simulate({ seed: 1, nodes: 5, operations: 300, faults: [] });
  expect(violations).toEqual([]);
  expect(Object.keys(calls).sort()).toEqual(["delete ok", "get ok", "put invalid", "put ok"]);
});

describe("clusters whose ring two operators change all the time keep what they promise", () => {
  it("without faults no call fails during any step of a ring change", async () => {
    const options = { seed: 2, nodes: 5, operations: 400, faults: [], ringChanges: true };
    const { calls, violations, reached } = await simulate(options);
    expect(violations).toEqual([]);
    const outcomes = Object.keys(calls).filter((call) => !call.endsWith(" invalid"));
    expect(outcomes.sort()).toEqual(["delete ok", "get ok", "put ok"]);
    // Each of the five nodes installs the first ring, and three more for a change.
    expect(reached["ring installed"]).toBeGreaterThanOrEqual(5 + 3 * 5);
  });

  it.each([11, 12, 13])("under all faults at once, seed %i", async (seed) => {
    const run = { seed, nodes: 5, operations: 300, faults: FAULT_KINDS, ringChanges: true };
    expect((await simulate(run)).violations).toEqual([]);
  });

  /** This seed found a bug once. A change of the simulator can give it another run. */
  it("seed 2011: two gainers that had missed a collection waited for one another", async () => {
    const run = { nodes: 5, operations: 400, faults: FAULT_KINDS, ringChanges: true };
    expect((await simulate({ ...run, seed: 2011 })).violations).toEqual([]);
  });
});

it("a write that one node refuses and another may have carried out is in doubt, seed 3", async () => {
  const run = { seed: 3, nodes: 5, operations: 500, faults: FAULT_KINDS };
  const { violations, faults } = await simulate(run);
  expect(faults["refusal"]).toBeGreaterThan(5);
  expect(violations).toEqual([]);
});

it("three nodes, which have no fallbacks, keep what they promise", async () => {
  const { violations } = await simulate({
    seed: 7,
    nodes: 3,
    operations: 300,
    faults: FAULT_KINDS,
  });
  expect(violations).toEqual([]);
});

it("seed 72171: a gainer that was restarted reported complete copies of a partition that it was recovering", async () => {
  const run = { seed: 72_171, nodes: 5, operations: 300, faults: FAULT_KINDS, ringChanges: true };
  expect((await simulate(run)).violations).toEqual([]);
});

it("seed 73075: a leftover was deleted while it was sent to its owner, which got the versions of the next key", async () => {
  const run = { seed: 73_075, nodes: 5, operations: 300, faults: FAULT_KINDS, ringChanges: true };
  expect((await simulate(run)).violations).toEqual([]);
});

/** In these runs the simulator itself was wrong once. */
it.each([
  [1_008, "an operation that is sent again after its deletion was forgotten is a new write"],
  [345, "an operator acts while no node runs"],
  [2_000_843, "a founder that has founded a second cluster is no whole replica yet"],
])("seed %i: %s", async (seed) => {
  const during = { deletes: true, ringChanges: true, ambushes: true };
  const run = { seed, nodes: 7, operations: 300, faults: FAULT_KINDS, ...during };
  expect((await simulate(run)).violations).toEqual([]);
});

/** Each seed draws one ambush. With even seeds, the only other faults are ring changes. */
it.each([
  ["writes", 6, { nodes: 5 }],
  ["deletes", 4, { nodes: 5, deletes: true }],
  ["ring changes", 6, { nodes: 7, ringChanges: true }],
])("clusters whose %s are ambushed keep what they promise, seed %i", async (_, seed, during) => {
  const run = { seed, operations: 200, faults: FAULT_KINDS, ambushes: true, ...during };
  expect((await simulate(run)).violations).toEqual([]);
});

/** Their keys are deleted all the time, and the tombstones are collected. */
describe("clusters that collect all the time keep what they promise", () => {
  it.each([
    [1421, "rot under an open transaction counted as healed, and a second disk was lost"],
    [1571, "a damaged tombstone that the others had collected stood for ever"],
    [1212, "a write that a node without a share had handed on came after a collection, as new"],
    [972, "an operator who was told that nobody knows a node had asked one that had just started"],
  ])("seed %i: %s", async (seed) => {
    const run = { seed, nodes: 5, operations: 300, faults: FAULT_KINDS, deletes: true };
    expect((await simulate(run)).violations).toEqual([]);
  });
});

describe("clusters whose ring changes all the time keep what they promise", () => {
  it.each([
    [100_114, "a disk was given up to which a proposal that was not chosen yet gave a say"],
    [
      100_326,
      "a value came back: its node had handed the put on twice, and nobody told the client",
    ],
  ])("seed %i: %s", async (seed) => {
    const run = { seed, nodes: 5, operations: 300, faults: FAULT_KINDS, ringChanges: true };
    expect((await simulate(run)).violations).toEqual([]);
  });
});

it("seed 70064: a deleted value came back under the dot of its second attempt, although its writer had read it in between", async () => {
  const run = { seed: 70_064, nodes: 5, operations: 600, faults: FAULT_KINDS };
  expect((await simulate(run)).violations).toEqual([]);
});

/** Each of these seeds found a bug once. A change of the simulator can give them other runs. */
describe("seeds that found something", () => {
  it.each([
    [241, "an old copy of a disk came back while the next commit was to fail"],
    [1, "a recovery ended on a full disk, and the rejection ended the process"],
    [1039, "a node that could not start when everything healed never tried again"],
    [14, "one key had more doubts at a time than a write can name"],
    [1420, "a disk was lost between an acknowledgement and its arrival"],
    [31269, "hints that were discarded for a missed collection were looked for at the primaries"],
  ])("seed %i: %s", async (seed) => {
    const run = { seed, nodes: 5, operations: 300, faults: FAULT_KINDS, ringChanges: false };
    expect((await simulate(run)).violations).toEqual([]);
  });

  it("seed 7100109: a watcher was blamed for an expiry that another node's clock had not reached", async () => {
    const run = { seed: 7_100_109, nodes: 5, operations: 300, faults: FAULT_KINDS };
    const watched = { ...run, deletes: true, ranges: true, watches: true };
    expect((await simulate(watched)).violations).toEqual([]);
  });

  it("seed 710002185: when two writes in one batch replaced a damaged row, the second one reported no recovery", async () => {
    const run = { seed: 710_002_185, nodes: 5, operations: 400, faults: FAULT_KINDS };
    expect((await simulate(run)).violations).toEqual([]);
  });
});

/** Ambushes, while keys are deleted and collected all the time and the ring changes. */
describe("deleted keys stay deleted while the ring changes", () => {
  it.each([
    [220, "a gainer that had only heard of a sweep took what its collection had deleted"],
    [416, "an owner that was no primary of a collection became one, and took an old copy"],
    [716, "a gainer first heard an owner that had swept and collected nothing"],
  ])("seed %i: %s", async (seed) => {
    const run = { seed, nodes: 7, operations: 300, faults: FAULT_KINDS };
    const aimed = { ...run, deletes: true, ringChanges: true, ambushes: true };
    expect((await simulate(aimed)).violations).toEqual([]);
  });
});

describe("operators change the ring in every third seed, in every one, or in none", () => {
  const run = { nodes: 5, operations: 150, faults: FAULT_KINDS };
  const changes = async (options: { seed: number; ringChanges?: boolean }): Promise<string[]> => {
    const { faults } = await simulate({ ...run, ...options });
    return Object.keys(faults).filter((kind) => kind.startsWith("ring"));
  };

  it("which the seed decides, unless it is said", async () => {
    expect(await changes({ seed: 6 })).not.toEqual([]);
    expect(await changes({ seed: 8 })).toEqual([]);
    expect(await changes({ seed: 8, ringChanges: true })).not.toEqual([]);
    expect(await changes({ seed: 6, ringChanges: false })).toEqual([]);
  });
});

describe("clusters whose writes are ambushed keep what they promise", () => {
  it.each([
    [1_000_091, "the founder lost its disk where one copy of a write was enough"],
    [1_000_101, "an owner that had joined later lost its disk, and was let in as a first owner"],
  ])("seed %i: %s", async (seed) => {
    const run = { seed, nodes: 5, operations: 300, faults: FAULT_KINDS, ambushes: true };
    expect((await simulate(run)).violations).toEqual([]);
  });
});

/** If every call failed, nothing would be shown. So many calls must have met a write of another client. */
describe("clients of a linearizable bucket have one order that explains every answer", () => {
  const run = { nodes: 5, operations: 200, faults: FAULT_KINDS, linearizable: true };

  it.each([1, 3, 6])("under all faults at once, seed %i", async (seed) => {
    const { violations, linearizable } = await simulate({ ...run, seed, ringChanges: false });
    expect(violations).toEqual([]);
    expect(linearizable!.overlapping).toBeGreaterThan(5);
  });

  it.each([100, 101, 102])("while the ring changes all the time, seed %i", async (seed) => {
    const { violations, linearizable } = await simulate({ ...run, seed, ringChanges: true });
    expect(violations).toEqual([]);
    expect(linearizable!.overlapping).toBeGreaterThan(5);
  });
});

describe("the account of a set allows for what plain gRPC clients leave in doubt", () => {
  it.each([
    [641, "an addition was repeated, and the removal after it did not name it"],
    [2_901, "a clear in doubt arrived late, and took an element that was new since"],
    [7_781, "the copy of a clear that had failed three times was carried out seconds later"],
  ])("seed %i: %s", async (seed) => {
    const run = { seed, nodes: 5, operations: 300, faults: FAULT_KINDS, types: true };
    expect((await simulate(run)).violations).toEqual([]);
  });
});

it("a retried update may mark its first change and apply its second one anew", async () => {
  const run = { seed: 5_000_001, nodes: 5, operations: 300, faults: FAULT_KINDS };
  expect((await simulate({ ...run, types: true, sdk: true })).violations).toEqual([]);
});

it.each([
  [6_008_611, "a late attempt of a put is not restamped over the put that replaced it"],
  [6_010_403, "leaps of clocks put a stamp and its expiry further apart than the ttl"],
])("seed %i: %s", async (seed) => {
  const run = { seed, nodes: 5, operations: 300, faults: FAULT_KINDS, ringChanges: true };
  expect((await simulate({ ...run, deletes: true, lifecycle: true })).violations).toEqual([]);
});

it("a read may miss a put whose day to live has ended by leaps of clocks", async () => {
  const run = { seed: 6_009_414, nodes: 5, operations: 300, faults: FAULT_KINDS, lifecycle: true };
  expect((await simulate({ ...run, upgrades: true, sdk: true })).violations).toEqual([]);
});

it("proposers of the ring register let one another finish over long links", async () => {
  const run = { seed: 7_400_612, nodes: 4, operations: 300, faults: FAULT_KINDS, regions: true };
  const loads = { feed: true, ranges: true, watches: true };
  expect((await simulate({ ...run, ...loads })).violations).toEqual([]);
});

it("an ambush that needs other nodes is left out where every node is a primary", async () => {
  const run = { seed: 7_400_901, nodes: 4, operations: 300, faults: FAULT_KINDS, regions: true };
  expect((await simulate({ ...run, deletes: true, ambushes: true })).violations).toEqual([]);
});
