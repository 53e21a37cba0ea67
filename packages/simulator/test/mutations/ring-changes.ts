// The rules of docs/internals/ring-changes.md: the ends of the phases, and the numbered rules.
import { edit, type Mutation, mutation, scenario, unitTest } from "./mutation.ts";

export const RING_CHANGES: readonly Mutation[] = [
  mutation(
    "joining ends when each gainer has read enough old primaries",
    unitTest("rebalance/src/next-step", "with one of two sources read"),
    edit("rebalance/scan-progress.ts", "left.length : duty.required", "left.length : 1"),
  ),
  mutation(
    "switched ends when enough old primaries know of it",
    scenario("ring-changes/ring-changes", "old primaries that have missed the switch"),
    edit(
      "rebalance/next-step.js",
      "if (primaries.length - behind.length >= countToOverlapEveryQuorum(primaries.length, rMin))",
      "if (true)",
    ),
  ),
  mutation(
    "rule 1: a replica refuses a request of another epoch",
    unitTest(
      "shard-engine/src/ring/ring-check",
      "the epoch is compared when the write is carried out",
    ),
    edit(
      "shard-engine/ring/ring-check.ts",
      "shardRing !== undefined && meta.epoch === epoch",
      "shardRing !== undefined",
    ),
  ),
  mutation(
    "rule 2: a node stores a record before it uses it",
    unitTest("shard-engine/src/ring/ring-check", "a ring is in force once it is durable"),
    edit(
      "shard-engine/meta/shard-meta.ts",
      "this.#stagedRing = installed;",
      "this.#shardRing = this.#stagedRing = installed;",
    ),
  ),
  mutation(
    "rule 3: a node refuses rows of which it is no primary",
    unitTest("shard-engine/src/ring/ring-check", "no owner of the partition refuses its rows"),
    edit("shard-engine/ring/ring-check.ts", "primaryOf.has(partition, command.bucket.n)", "true"),
  ),
  mutation(
    "rule 4: every node that gains a partition copies it",
    unitTest("rebalance/src/next-step", "some of them are old owners"),
    edit(
      "rebalance/scan-duties.ts",
      "ring.inRegion(region).nextRing(n)!.primaries(partition)",
      "ring.inRegion(region).nextRing(n)!.primaries(partition).filter((id) => !record.owners.some((old) => old.id === id))",
    ),
  ),
  mutation(
    "rule 5: a recovering source does not count",
    unitTest("rebalance/src/next-step", "a source that is recovering itself counts only"),
    edit("rebalance/scan-progress.ts", "(readsAll && isPartial(source))", "isPartial(source)"),
  ),
  mutation(
    "rule 6: losers delete their rows when the ring is stable",
    scenario("ring-changes/ring-changes", "a node joins and leaves again"),
    edit(
      "node/upkeep/ring-changes/leftover-remover.js",
      "await this.#deleteRows(rows, epoch);",
      "await undefined;",
    ),
  ),
  mutation(
    "rule 7: a node that leaves delivers its hints first",
    scenario("ring-changes/ring-changes", "a change waits for a leaving node"),
    edit(
      "rebalance/blockers.js",
      "return ids.filter((id) => !ring.mayKeepHints(id)).sort();",
      "return [];",
    ),
  ),
  mutation(
    "rule 8: a node that joins accepts no hints until the ring is stable",
    unitTest(
      "shard-engine/src/hints/hint-store",
      "a new owner accepts none before the ring is stable",
    ),
    edit("shard-engine/hints/hint-store.ts", "!ring.mayKeepHints(self)", "false"),
  ),
  mutation(
    "rule 9: if fewer than N owners remain, they scan each other",
    unitTest("rebalance/src/next-step", "owners that stay read one another"),
    edit("rebalance/scan-duties.ts", "after.length < before.length", "false"),
  ),
  mutation(
    "rule 10: a gainer brings back no deleted key",
    scenario(
      "collection/collection",
      "a node that missed a collection round and gains the partition again",
    ),
    edit(
      "node/cluster/replicas/read-partition.js",
      "if (era.lastClosed > ours.lastClosed ||",
      "if (false &&",
    ),
    edit(
      "node/upkeep/collection/era-sync.js",
      "await this.#adoptIfNewer(era);",
      "await undefined;",
    ),
  ),
  mutation(
    "rule 11: strict writes count a lost disk only when it knows the newest ring",
    scenario("repair/lost-disks", "counts for no strict write under the old ring"),
    edit("quorum/strict-reply.js", "&& reply.ringMayBeOld", "&& false"),
  ),
  mutation(
    "rule 12: a majority of the old owners reports its buckets",
    unitTest("rebalance/src/next-step", "must report its buckets in this phase"),
    edit("rebalance/next-step.ts", "bucketBlockers(record, reports, skipped)", "[]"),
  ),
  mutation(
    "rule 13: the first ring changes only when all its owners have been started",
    scenario(
      "linearizable/create-linearizable",
      "does not change before all its owners have started",
    ),
    edit("node/cluster/ring/register/cluster-ring-register.js", "before.epoch !== 1", "true"),
  ),
  mutation(
    "rule 14: a gainer with too few complete sources reads every survivor",
    scenario("regions/lost-regions", "the successors of a whole region"),
    edit("rebalance/scan-progress.js", "[...sources, ...elsewhere]", "sources"),
  ),
  mutation(
    "rule 15: a change that accepts loss waits for hints and leftovers",
    unitTest("rebalance/src/next-step", "a change that accepts loss waits until leftovers"),
    edit("rebalance/next-step.ts", "lastCopyBlockers(ring, reports)", "[]"),
  ),
  mutation(
    "rule 16: switched does not end while most new primaries are silent",
    scenario("regions/lost-regions", "a region that is lost after its switch"),
    edit("rebalance/next-step.js", "...switchBlockers(ring, reports),", ""),
  ),
  mutation(
    "a gainer without room counts for no read",
    scenario("ring-changes/full-disk-joins", "does not count for gets"),
    edit(
      "node/upkeep/ring-changes/partition-copier.js",
      "await store.markSkipped(partition);",
      ";",
    ),
  ),
];
