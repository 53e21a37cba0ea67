import { SeededRandom } from "@coterie/core";
import { describe, expect, it } from "vitest";
import { drawAmbush } from "../src/ambushes/draw-ambush.ts";
import { noPrimary } from "../src/ambushes/no-primary-ambush.ts";
import { Campaign } from "../src/campaign.ts";
import { playWeeks } from "../src/clients/backup/backup-weeks.ts";
import { playForgetting } from "../src/clients/backup/forgetting.ts";
import { FAULT_KINDS } from "../src/faults/fault.ts";
import { Scenario } from "../src/scenario/scenario.ts";
import { simulate } from "../src/simulation.ts";
import {
  expectNoViolation,
  expectNoViolationFor,
  FEATURES,
  FIRST,
  takesLong,
} from "./fresh-seeds.ts";
import {
  drawDiskLoss,
  drawMajorityLoss,
  loseDiskDuringJoin,
  loseMajority,
} from "./scenarios/ring/recovery-drill.ts";

for (let seed = FIRST; seed < FIRST + FEATURES.length; seed++) {
  const name = `each set of features keeps what is promised, fresh seed ${seed}`;
  it(name, { tags: takesLong(seed) ? ["long"] : [] }, () => expectNoViolation(seed));
}

it("further fresh seeds keep what is promised", { tags: "long", timeout: 300_000 }, async () => {
  await expectNoViolationFor(45, FIRST + FEATURES.length);
});

it("a damaged row is dropped although its partition was given up during a recovery", async () => {
  const features = { lifecycle: true, deletes: true, sdk: true, faults: FAULT_KINDS };
  const { violations } = await simulate({
    seed: 262_127_928,
    nodes: 5,
    operations: 300,
    ...features,
  });
  expect(violations).toEqual([]);
});

it("the leaves of a partition with more than one slice of rows are compared with all of them", async () => {
  const features = { deletes: true, types: true, faults: FAULT_KINDS };
  const { violations } = await simulate({
    seed: 172_316_000,
    nodes: 5,
    operations: 300,
    ...features,
  });
  expect(violations).toEqual([]);
});

it("cells work without one node each, after the clocks of two nodes of a cell were minutes behind", async () => {
  const features = { transactions: true, cells: true, faults: FAULT_KINDS };
  const { violations } = await simulate({
    seed: 910_301_625,
    nodes: 5,
    operations: 1_000,
    ...features,
  });
  expect(violations).toEqual([]);
});

it.each([
  ["owns nothing", { seed: 1_280_037, operations: 300 }],
  ["has stopped", { seed: 16, operations: 150, transactions: true }],
])(
  "marks come when the clocks are set right, after the median was at a node that %s",
  async (_, run) => {
    const { violations } = await simulate({ nodes: 5, backup: true, faults: FAULT_KINDS, ...run });
    expect(violations).toEqual([]);
  },
);

it("a backup without a majority is saved although the nodes that are left call their clocks wrong", async () => {
  const features = { expiry: true, backup: true, faults: FAULT_KINDS };
  const { violations } = await simulate({
    seed: 190_347_727,
    nodes: 5,
    operations: 150,
    ...features,
  });
  expect(violations).toEqual([]);
});

describe("with all features", { tags: "long", timeout: 300_000 }, () => {
  const features = {
    ...{ deletes: true, ringChanges: true, ambushes: true, linearizable: true, types: true },
    ...{ sdk: true, ranges: true, feed: true, consumers: true, watches: true, bookmarks: true },
    ...{ expiry: true, lifecycle: true, transactions: true, backup: true, indexes: true },
    ...{ nodes: 7, operations: 300, faults: FAULT_KINDS },
  };
  it.each([
    [
      "a primary may leave the dots that it has folded out of a hint",
      { seed: 1_300_002, nodes: 4, disasters: true },
    ],
    ["the slow commit of a batch of refusals is no load", { seed: 1_300_029 }],
    ["a node joins the entries of two elements in one write", { seed: 1_300_040 }],
  ])("%s", async (_, run) => {
    expect((await simulate({ ...features, ...run })).violations).toEqual([]);
  });
});

it.each([
  ["an idle node does not flood its far replicas whenever they have caught up", 201_630_056],
  ["a crowd gets its capacity although one node has a wrong clock", 31_000_019],
])("%s", async (_, seed) => {
  const features = { crowds: true, faults: FAULT_KINDS };
  const { violations } = await simulate({ seed, nodes: 3, operations: 100, ...features });
  expect(violations).toEqual([]);
});

it("nodes that lack CPU time do not take a moderate load for idleness", async () => {
  const features = { crowds: true, regions: true, faults: FAULT_KINDS };
  const { violations } = await simulate({
    seed: 82_200_079,
    nodes: 3,
    operations: 100,
    ...features,
  });
  expect(violations).toEqual([]);
});

it.each([FIRST, FIRST + 1, FIRST + 2])(
  "the recoveries of the manual end, seed %i",
  async (seed) => {
    await loseMajority(drawMajorityLoss(seed));
    await loseDiskDuringJoin(drawDiskLoss(seed));
  },
);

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
});

describe("thin and long links", () => {
  const run = { nodes: 3, operations: 200 };
  const faults = ["thinLink", "longLink"] as const;

  it("are drawn by some seeds, which also put and get large values", async () => {
    const report = await simulate({ ...run, seed: 12, faults: FAULT_KINDS });
    expect(report.violations).toEqual([]);
    expect(Object.keys(report.faults)).toEqual(expect.arrayContaining([...faults]));
    expect(report.calls["large get ok"]).toBeGreaterThan(0);
  });

  it("leave the other seeds as they are", async () => {
    const others = FAULT_KINDS.filter((kind) => !kind.endsWith("Link"));
    const { digest } = await simulate({ ...run, seed: 1, faults: others });
    expect((await simulate({ ...run, seed: 1, faults: FAULT_KINDS })).digest).toBe(digest);
  });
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

/** Each seed draws one ambush. With even seeds, the only other faults are ring changes. */
it.each([
  [6, { nodes: 5 }],
  [4, { nodes: 5, deletes: true }],
  [6, { nodes: 7, ringChanges: true }],
])("clusters with an ambush keep what they promise, seed %i with %j", async (seed, during) => {
  const run = { seed, operations: 200, faults: FAULT_KINDS, ambushes: true, ...during };
  expect((await simulate(run)).violations).toEqual([]);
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

it("an ambush that needs other nodes is left out where every node is a primary", async () => {
  let seed = 1;
  while (drawAmbush(new SeededRandom(seed), {}) !== noPrimary) seed++;
  const { log, violations } = await simulate({
    seed,
    nodes: 3,
    operations: 300,
    faults: [],
    ambushes: true,
  });
  expect(JSON.stringify(log)).toContain(noPrimary.name);
  expect(violations).toEqual([]);
});

it("simulated operators know the last ring while no node runs", async () => {
  const scenario = await Scenario.begin({ nodes: 3 });
  const { record } = scenario.cluster.ring;
  scenario.crash("n1", "n2", "n3");
  expect(scenario.cluster.ring.record).toEqual(record);
  scenario.close();
});

it("queries keep their promise while values change and indexes are added and dropped", async () => {
  const run = { nodes: 5, operations: 100, faults: FAULT_KINDS, indexes: true };
  const { violations, calls } = await simulate({ ...run, seed: 1 });
  expect(violations).toEqual([]);
  for (const call of ["query ok", "query failed", "alterBucketIndexed ok", "commitIndexed ok"])
    expect(calls[call], call).toBeGreaterThan(0);
});

it("transactions commit, are refused and are repeated while leaders die, and all are serializable", async () => {
  const run = { nodes: 5, operations: 300, faults: FAULT_KINDS, transactions: true };
  const campaign = new Campaign();
  for (const seed of [1, 2, 3]) {
    const report = await simulate({ ...run, seed });
    expect(report.violations).toEqual([]);
    campaign.add(report);
  }
  for (const call of [
    "transfer ok",
    "atomic ok",
    "atomic mismatch",
    "audit ok",
    "page ok",
    "feed ok",
  ])
    expect(campaign.calls[`ledger ${call}`], call).toBeGreaterThan(3);
  expect(Object.keys(campaign.calls).join()).toMatch(/ledger leader at \w+ killed/);
  expect(Object.keys(campaign.calls).join()).toContain("ledger repeat");
});

it("pages and feeds are read through the SDK, and checked", async () => {
  const run = { seed: 1, nodes: 5, operations: 300, faults: [], ranges: true, feed: true };
  const { calls, violations } = await simulate(run);
  expect(violations).toEqual([]);
  expect(calls["getRange ok"]).toBeGreaterThan(20);
  expect(calls["readFeed ok"]).toBeGreaterThan(20);
});

it("a continuous backup gets marks under all faults, and each has what it promises", async () => {
  const campaign = new Campaign();
  for (const seed of [1, 2, 3]) {
    const report = await simulate({
      seed,
      nodes: 5,
      operations: 150,
      faults: FAULT_KINDS,
      backup: true,
    });
    expect(report.violations).toEqual([]);
    campaign.add(report);
  }
  expect(campaign.calls["backup mark whole"]).toBeGreaterThan(10);
  expect(campaign.calls["backup payment ok"]).toBeGreaterThan(3);
  expect(campaign.calls["backup weeks played"]).toBe(1);
  expect(campaign.calls["backup without a majority saved"]).toBe(1);
  expect(campaign.calls["backup around a cut saved"]).toBe(1);
  expect(campaign.calls["backup answer short"]).toBeGreaterThan(3);
});

it("a continuous backup goes on through an upgrade", async () => {
  const run = { seed: 1, nodes: 5, operations: 150, faults: FAULT_KINDS };
  const { calls, violations } = await simulate({ ...run, backup: true, upgrades: true });
  expect(violations).toEqual([]);
  expect(calls["backup mark whole"]).toBeGreaterThan(0);
});

it.each([1, 2, 4, 5])(
  "a continuous backup keeps its history through weeks of mishaps: seed %i",
  async (seed) => {
    expect(await playWeeks(seed)).toEqual([]);
  },
);

it("a group is listed although the key that stood for it is deleted meanwhile, seed 24458739", async () => {
  const features = { listings: true, deletes: true, ringChanges: true, faults: FAULT_KINDS };
  const { violations } = await simulate({
    seed: 24_458_739,
    nodes: 5,
    operations: 150,
    ...features,
  });
  expect(violations).toEqual([]);
});

it.each([4, 7_200_064])(
  "restores, undos and bookmarks stay right after rounds have forgotten, seed %i",
  async (seed) => {
    expect(await playForgetting(seed)).toEqual([]);
  },
);
