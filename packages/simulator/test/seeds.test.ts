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

/** The sets of features take this many turns. The long tests run the sets whose turn it is not. */
const TURNS = 4;

// The quick tier has the seeds from `FIRST` on.
for (let i = 0; i < FEATURES.length; i++) {
  const seed = FIRST + FEATURES.length + i;
  const tags = i % TURNS !== 0 || takesLong(seed) ? ["long"] : [];
  it(`each set of features keeps what is promised, fresh seed ${seed}`, { tags }, () =>
    expectNoViolation(seed),
  );
}

it("further fresh seeds keep what is promised", { tags: "long", timeout: 300_000 }, async () => {
  await expectNoViolationFor(45, FIRST + 2 * FEATURES.length);
});

it(`the recoveries of the manual end, fresh seed ${FIRST}`, async () => {
  await loseMajority(drawMajorityLoss(FIRST));
  await loseDiskDuringJoin(drawDiskLoss(FIRST));
});

it("a cluster without faults refuses only the context of another key, and leaves nothing in doubt", async () => {
  const { calls, violations } = await simulate({ seed: 1, nodes: 5, operations: 300, faults: [] });
  expect(violations).toEqual([]);
  expect(Object.keys(calls).sort()).toEqual(["delete ok", "get ok", "put invalid", "put ok"]);
});

it("without faults no call fails while two operators change the ring all the time", async () => {
  const options = { seed: 2, nodes: 5, operations: 400, faults: [], ringChanges: true };
  const { calls, violations, reached } = await simulate(options);
  expect(violations).toEqual([]);
  const outcomes = Object.keys(calls).filter((call) => !call.endsWith(" invalid"));
  expect(outcomes.sort()).toEqual(["delete ok", "get ok", "put ok"]);
  // Each of the five nodes installs the first ring, and three more for a change.
  expect(reached["ring installed"]).toBeGreaterThanOrEqual(5 + 3 * 5);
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
it("clients of a linearizable bucket meet each other under all faults and ring changes", async () => {
  const run = { seed: 100, nodes: 5, operations: 200, faults: FAULT_KINDS, ringChanges: true };
  const { violations, linearizable } = await simulate({ ...run, linearizable: true });
  expect(violations).toEqual([]);
  expect(linearizable!.overlapping).toBeGreaterThan(5);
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

it("a continuous backup keeps its history through weeks of mishaps", async () => {
  expect(await playWeeks(1)).toEqual([]);
});

it("restores, undos and bookmarks stay right after rounds have forgotten", async () => {
  expect(await playForgetting(4)).toEqual([]);
});
