import { VirtualTime } from "@coterie/core/testing";
import type { ShardStats } from "@coterie/shard-engine";
import { expect, test } from "vitest";
import { NodeReporter, type NodeReporterParts } from "./node-reporter.ts";

test("while a long commit keeps the shards busy, a node reports what is wrong with it, and their last numbers", async () => {
  const time = new VirtualTime();
  const shard = {
    rows: 5,
    linearizableKeys: 2,
    recoveringPartitions: [3],
  } as Partial<ShardStats> as ShardStats;
  let answer = Promise.resolve([shard]);
  const parts: NodeReporterParts = {
    self: "n1",
    installedRing: { ring: undefined },
    clock: time,
    timers: time,
    store: { stats: () => answer, lastStats: [shard] },
    membership: { localHealth: 0 },
    troubles: () => [undefined, "its disk needs 1200 ms per commit"],
    gate: { atCapacity: undefined },
    featureLevel: 2,
    recovery: { waitsFor: "", isStuck: false },
    avoided: () => [],
    regionLags: () => [],
    replicaComparison: { facts: { unrepairedMs: 0, repairedRows: 0, repairFailure: "" } },
    linearizableUpkeep: { backlog: 0 },
    collectionLeader: {
      facts: { tombstones: 0, collectedRows: 0, foldedClocks: 0, lastRound: "", lastRoundMs: 0 },
    },
    ports: { freeBytes: async () => 5, diskBytes: async () => 9 },
  };
  const reporter = new NodeReporter(parts);
  expect(await reporter.report()).toMatchObject({ diskSilent: false, diskSizeBytes: 9 });
  answer = new Promise(() => {});
  const late = reporter.report();
  await time.run(500);
  expect(await late).toMatchObject({
    diskSilent: true,
    rows: 7,
    recoveringPartitions: 1,
    degraded: "its disk needs 1200 ms per commit",
  });
});
