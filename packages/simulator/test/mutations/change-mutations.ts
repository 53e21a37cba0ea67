import { edit, type Mutation, mutationIn, mutationShownBy, type Setting } from "./mutation.ts";

const DELETES_IN_AMBUSH: Setting = { deletes: true, ambushes: true };
const RING: Setting = { ringChanges: true };
/** Seven nodes, of which five are owners at first. So two owners can be away, and the others are a majority. */
const RING_IN_AMBUSH: Setting = { ringChanges: true, ambushes: true, nodes: 7 };

const COLLECTION = "collection/collection.test.ts";
const LATE_EPOCHS = "ring-changes/late-epochs.test.ts";

/** The step of a collection round that all owners take before anybody deletes. */
const CLOSE = 'this.#ask(owners, (to) => ({ type: "close", to }))';

const PAGE_WITHOUT_ERA = ["if (era.lastClosed > ours.lastClosed ||", "if (false &&"] as const;

/** Bugs in collection rounds and ring changes. Only runs with these can find them. */
export const CHANGE_MUTATIONS: readonly Mutation[] = [
  mutationIn(
    DELETES_IN_AMBUSH,
    "a collection round collects tombstones that some primaries lack",
    edit(
      "node/upkeep/collection/collection-round.js",
      "all && holds[i] === true",
      "all || holds[i] === true",
    ),
  ),
  mutationShownBy(
    { file: COLLECTION, title: "a write that only fallbacks keep" },
    "a collection round sweeps and closes at the primaries only",
    edit(
      "node/upkeep/collection/collection-round.js",
      'this.#ask(owners, (to) => ({\n            type: "sweep"',
      'this.#ask(this.#options.primaries, (to) => ({\n            type: "sweep"',
    ),
    edit("node/upkeep/collection/collection-round.js", CLOSE, CLOSE.replace("owners", "primaries")),
  ),
  mutationShownBy(
    { file: COLLECTION, title: "a node that missed a collection round and a ring change" },
    "a collection round closes at the primaries only, and nobody tells the other owners",
    edit("node/upkeep/collection/collection-round.js", CLOSE, CLOSE.replace("owners", "primaries")),
    edit("node/cluster/replicas/read-partition.js", ...PAGE_WITHOUT_ERA),
    edit(
      "node/upkeep/collection/era-sync.js",
      "await this.#adoptIfNewer(era);",
      "await undefined;",
    ),
  ),
  mutationShownBy(
    { file: COLLECTION, title: "a node that left after it alone had answered the sweep" },
    "a new epoch of the ring does not raise the numbers of collection rounds",
    edit("node/upkeep/collection/collection-round.js", "sweptBefore, before)", "sweptBefore)"),
  ),
  mutationShownBy(
    { file: COLLECTION, title: "a node that left after it alone had answered the sweep" },
    "late epochs share their numbers of collection rounds",
    edit(
      "node/upkeep/collection/collection-round.js",
      "before = lastRoundBeforeEpoch(epoch)",
      "before = lastRoundBeforeEpoch(Math.min(epoch, 1))",
    ),
  ),
  mutationShownBy(
    { file: LATE_EPOCHS, title: "in a late epoch, a node that returns from an old disk" },
    "messages lose the epoch of a round's number",
    edit("node/local/wire/era.js", "lastClosedHigh * HIGH + lastClosed", "lastClosed"),
  ),
  mutationShownBy(
    { file: LATE_EPOCHS, title: "a copy that becomes a cluster of its own" },
    "a copy that becomes a cluster of its own begins at the first epoch again",
    edit("node/cluster/start/node-start.js", "left.epoch + STEPS_UNHEARD", "1"),
  ),
  mutationShownBy(
    { file: LATE_EPOCHS, title: "nodes warn long before the last epoch" },
    "the ring steps beyond its last epoch",
    edit(
      "node/cluster/ring/register/cluster-ring-register.js",
      "record.epoch > LAST_EPOCH",
      "false",
    ),
  ),
  mutationShownBy(
    { file: "collection/absent-linearizable-keys.test.ts", title: "linearizable keys that are" },
    "a node ends a young epoch to drop deleted keys",
    edit("node/cluster/ring/installed/installed-ring.js", " - this.#epochSinceMs", ""),
  ),
  mutationShownBy(
    {
      file: COLLECTION,
      title: "a node that missed a collection round and gains the partition again",
    },
    "a new primary does not learn which collection rounds were closed before",
    edit("node/cluster/replicas/read-partition.js", ...PAGE_WITHOUT_ERA),
    edit(
      "node/upkeep/collection/era-sync.js",
      "await this.#adoptIfNewer(era);",
      "await undefined;",
    ),
  ),
  mutationIn(
    DELETES_IN_AMBUSH,
    "a collection round leaves out the sweep",
    edit(
      "node/upkeep/collection/collection-round.js",
      'this.#step = "sweep";',
      'this.#step = "delete";',
    ),
    edit(
      "node/upkeep/collection/collection-round.js",
      'this.#ask(owners, (to) => ({\n            type: "sweep"',
      'this.#ask(this.#options.primaries, (to) => ({ type: "delete", to, rows: this.#rows }) || ({\n            type: "sweep"',
    ),
    edit(
      "shard-engine/collection/shard-collector.js",
      "eraStore.currentRoundId(partition) !== roundId",
      "false",
    ),
  ),
  mutationIn(
    DELETES_IN_AMBUSH,
    "versions that were read before a collection are merged after it",
    edit(
      "shard-engine/collection/era-guard.js",
      "if (predatesClosedRound(theirs, ours))",
      "if (false)",
    ),
  ),
  mutationShownBy(
    { file: COLLECTION, title: "a disk from before a collection round" },
    "a node that missed a collection keeps its old rows",
    edit("shard-engine/collection/era-guard.js", "!this.#discard(transaction, partition)", "false"),
  ),
  mutationIn(
    { ...RING_IN_AMBUSH, deletes: true },
    "a node keeps hints before it has heard what was collected",
    edit(
      "node/upkeep/collection/era-sync.js",
      "if (this.#knowsEras)\n            return undefined;",
      "if (true)\n            return undefined;",
    ),
    edit(
      "node/upkeep/collection/era-sync.js",
      "await this.#adoptIfNewer(era);",
      "await undefined;",
    ),
  ),
  mutationIn(
    RING_IN_AMBUSH,
    "a shard does not compare the epoch when it commits",
    edit(
      "shard-engine/ring/ring-check.js",
      "shardRing !== undefined && meta.epoch === epoch",
      "shardRing !== undefined",
    ),
  ),
  mutationShownBy(
    {
      file: "ring-changes/ring-changes.test.ts",
      title: "old primaries that have missed the switch",
    },
    "a ring change goes on although owners have not heard of its phase",
    edit(
      "rebalance/next-step.js",
      "if (primaries.length - behind.length >= countToOverlapEveryQuorum(primaries.length, rMin))",
      "if (true)",
    ),
  ),
  mutationIn(
    RING_IN_AMBUSH,
    "a new primary copies a partition from one old primary only",
    edit("rebalance/scan-progress.js", "left.length : duty.required", "left.length : 1"),
  ),
  mutationShownBy(
    { file: "ring-changes/full-disk-joins.test.ts", title: "switches only when" },
    "nobody scans in the place of a gainer that has no room",
    edit("rebalance/scan-duties.js", "!shrinks && !isSkipped", "!shrinks"),
  ),
  mutationShownBy(
    { file: "ring-changes/full-disk-joins.test.ts", title: "waits for room" },
    "a gainer skips a partition whose other primaries are no write quorum",
    edit("rebalance/scan-duties.js", "withRoom.length >= skips.copies", "true"),
  ),
  mutationShownBy(
    { file: "ring-changes/full-disk-joins.test.ts", title: "does not count for gets" },
    "a skipped partition counts for reads",
    edit(
      "node/upkeep/ring-changes/partition-copier.js",
      "await store.markSkipped(partition);",
      ";",
    ),
  ),
  mutationShownBy(
    { file: "ring-changes/full-disk-joins.test.ts", title: "recovers from one other replica" },
    "a skipped partition needs as many sources as a lost one",
    edit("node/upkeep/repair/replica-recovery.js", "isSkipped && group.includes(self)", "false"),
  ),
  mutationShownBy(
    { file: "ring-changes/ring-changes.test.ts", title: "a change waits for a leaving node" },
    "a ring change does not wait until leaving nodes have delivered their hints",
    edit(
      "rebalance/blockers.js",
      "return ids.filter((id) => !ring.mayKeepHints(id)).sort();",
      "return [];",
    ),
  ),
  mutationIn(
    RING_IN_AMBUSH,
    "a leaving node accepts hints after it has reported that it has none",
    edit("shard-engine/hints/hint-store.js", "!ring.mayKeepHints(self)", "false"),
  ),
  mutationIn(
    RING,
    "a node keeps the rows of a partition that it gave up",
    edit(
      "node/upkeep/ring-changes/leftover-remover.js",
      "await this.#deleteRows(rows, epoch);",
      "await undefined;",
    ),
  ),
  mutationIn(
    RING_IN_AMBUSH,
    "a phase of a ring change is in force before it is durable",
    edit(
      "node/local/storage/node-facts.js",
      "await this.keepRingRegister(state);",
      'if (state.value.record.phase === "stable") await this.keepRingRegister(state);',
    ),
  ),
  mutationShownBy(
    { file: "hints/zone-down.test.ts", title: "must hand over its hints" },
    "a plan foresees only the waits of the first phase",
    edit("rebalance/next-step.js", '{ ...first, phase: "switched" }', "first"),
  ),
];
