import type { NodeCondition, StorageCondition } from "@coterie/node";
import { expect, test } from "vitest";
import { type Condition, conditionMetrics } from "./condition-metrics.ts";

const node: NodeCondition = {
  troubles: { disk: undefined, clock: undefined, slow: "its disk takes 1200 ms to commit" },
  others: [
    { state: "alive", isOldOrNewOwner: true, isCircuitOpen: false },
    { state: "dead", isOldOrNewOwner: true, isCircuitOpen: true },
    { state: "dead", isOldOrNewOwner: false, isCircuitOpen: true },
  ],
  ring: { epoch: 7, phase: "joining" },
  avoided: [{ id: "n3", forMs: 2_500, share: 0 }],
  requests: 3,
  isAtCapacity: true,
  heldBack: new Map([["jobs", { delayed: 9, refused: 2 }]]),
  oldestHintMs: 90_000,
  comparisonAgeMs: 1_500,
  tombstones: { grace: 5, queued: 0, ring_change: 2, unequal: 0, blocked: 0 },
  collectedRows: 4,
  transactions: { closed: 6, cleanedUp: 2 },
};

const storage: StorageCondition = {
  rows: 10,
  rowBytes: 1_000,
  fileBytes: 8_192,
  reusableBytes: 1_024,
  walBytes: 4_096,
  commits: 20,
  commitMs: 250,
  failedCommits: 1,
  hints: 6,
  hintBytes: 600,
  recoveringPartitions: 2,
  suspectRows: 0,
  ringWork: { toCopy: 8, copied: 3, leftover: 0 },
};

async function samples(condition: Partial<Condition> = {}): Promise<readonly string[]> {
  const text = await conditionMetrics({
    id: "n1",
    version: "1.2.3",
    isReady: true,
    comparisonIntervalS: 600,
    tls: {
      expiresMs: 1_800_000_000_000,
      authorityExpiresMs: 1_900_000_000_000,
      clientExpiresMs: 0,
      refusedConnections: 0,
    },
    node,
    storage,
    disk: { freeBytes: 10, sizeBytes: 100 },
    ...condition,
  }).metrics();
  return text.split("\n").filter((line) => line !== "" && !line.startsWith("#"));
}

test("times are in seconds, and each label has all its values", async () => {
  const lines = await samples();
  expect(lines).toEqual(
    expect.arrayContaining([
      'coterie_bucket_overload_total{bucket="jobs",action="refused"} 2',
      "coterie_at_capacity 1",
      'coterie_node_info{node="n1",version="1.2.3"} 1',
      'coterie_degraded{reason="slow"} 1',
      'coterie_degraded{reason="disk"} 0',
      'coterie_members{state="dead",owner="true"} 1',
      'coterie_members{state="suspect",owner="true"} 0',
      'coterie_avoided_seconds{member="n1"} 0',
      'coterie_avoided_seconds{member="n3"} 2.5',
      "coterie_open_circuits 2",
      "coterie_transactions_aborted_total 6",
      "coterie_transaction_cleanups_total 2",
      'coterie_ring_phase{phase="joining"} 1',
      'coterie_ring_phase{phase="stable"} 0',
      "coterie_oldest_hint_age_seconds 90",
      "coterie_certificate_expiry_timestamp_seconds 1800000000",
      'coterie_tombstones{reason="ring_change"} 2',
      "coterie_database_reusable_bytes 1024",
      "coterie_commit_seconds_total 0.25",
      "coterie_commit_failures_total 1",
      "coterie_ring_partitions_copied 3",
    ]),
  );
});

test("while the disk hangs, its numbers are left out and the others are there", async () => {
  const lines = await samples({ storage: undefined, disk: undefined });
  expect(lines).toContain("coterie_storage_responding 0");
  expect(lines).toContain("coterie_ring_epoch 7");
  const ofTheDisk = /^coterie_(commit|wal|rows|hints|disk|recovering)/;
  expect(lines.filter((line) => ofTheDisk.test(line))).toEqual([]);
});

test("a node without a ring has no epoch and no phase", async () => {
  const lines = await samples({ isReady: false, node: { ...node, ring: undefined } });
  expect(lines).toContain("coterie_ready 0");
  expect(lines.filter((line) => /ring_(epoch|phase)/.test(line))).toEqual([]);
});
