import { AGE_OF_CLUSTER_MUTATIONS } from "./age-of-cluster-mutations.ts";
import { ALL_CLEAR_MUTATIONS } from "./all-clear-mutations.ts";
import { ATTEMPT_MUTATIONS } from "./attempt-mutations.ts";
import { BACKUP_CHANGE_MUTATIONS } from "./backup-change-mutations.ts";
import { BACKUP_HISTORY_MUTATIONS } from "./backup-history-mutations.ts";
import { BACKUP_SEED_MUTATIONS } from "./backup-seed-mutations.ts";
import { BAD_DAY_MUTATIONS } from "./bad-day-mutations.ts";
import { BOOKMARK_MUTATIONS } from "./bookmark-mutations.ts";
import { BUCKET_CREATION_MUTATIONS } from "./bucket-creation-mutations.ts";
import { BULK_MUTATIONS } from "./bulk-mutations.ts";
import { BULKHEAD_MUTATIONS } from "./bulkhead-mutations.ts";
import { CELL_CHANGE_MUTATIONS } from "./cell-change-mutations.ts";
import { CELL_PLACEMENT_MUTATIONS } from "./cell-placement-mutations.ts";
import { CHANGE_MUTATIONS } from "./change-mutations.ts";
import { CLOCK_MUTATIONS } from "./clock-mutations.ts";
import { CONSUMER_MUTATIONS } from "./consumer-mutations.ts";
import { CUT_MUTATIONS } from "./cut-mutations.ts";
import { DAMAGE_MUTATIONS } from "./damage-mutations.ts";
import { EXPIRY_MUTATIONS } from "./expiry-mutations.ts";
import { FEED_MUTATIONS } from "./feed-mutations.ts";
import { FORGETTING_MUTATIONS } from "./forgetting-mutations.ts";
import { GROUP_MUTATIONS } from "./group-mutations.ts";
import { IDLE_LINK_MUTATIONS } from "./idle-link-mutations.ts";
import { INDEX_ENTRY_MUTATIONS } from "./index-entry-mutations.ts";
import { LATENESS_MUTATIONS } from "./lateness-mutations.ts";
import { LIFECYCLE_MUTATIONS } from "./lifecycle-mutations.ts";
import { LINEARIZABLE_MUTATIONS } from "./linearizable-mutations.ts";
import { LISTING_MUTATIONS } from "./listing-mutations.ts";
import { LOST_REGION_MUTATIONS } from "./lost-region-mutations.ts";
import {
  edit,
  editOfFile,
  type Mutation,
  mutation,
  mutationIn,
  mutationShownBy,
} from "./mutation.ts";
import { NUMBER_MUTATIONS } from "./number-mutations.ts";
import { OLD_DISK_MUTATIONS } from "./old-disk-mutations.ts";
import { QUERY_MUTATIONS } from "./query-mutations.ts";
import { RANGE_MUTATIONS } from "./range-mutations.ts";
import { RARE_ORDER_MUTATIONS } from "./rare-order-mutations.ts";
import { REGION_CHANGE_MUTATIONS } from "./region-change-mutations.ts";
import { REGION_CLIENT_MUTATIONS } from "./region-client-mutations.ts";
import { REGION_HOME_MUTATIONS } from "./region-home-mutations.ts";
import { REGION_QUORUM_MUTATIONS } from "./region-quorum-mutations.ts";
import { REGION_REPAIR_MUTATIONS } from "./region-repair-mutations.ts";
import { REGION_SEED_MUTATIONS } from "./region-seed-mutations.ts";
import { REMOVED_NODE_MUTATIONS } from "./removed-node-mutations.ts";
import { SDK_MUTATIONS } from "./sdk-mutations.ts";
import { TRANSACTION_MUTATIONS } from "./transaction-mutations.ts";
import { TYPE_MUTATIONS } from "./type-mutations.ts";
import { WATCH_MUTATIONS } from "./watch-mutations.ts";
import { WINDOW_MUTATIONS } from "./window-mutations.ts";

/** Each bug breaks a rule of the design, and the simulator has to notice it. */
export const MUTATIONS: readonly Mutation[] = [
  mutation(
    "a restarted process goes on with the actor of its last start",
    edit(
      "shard-engine/rows/row-writer.js",
      "this.#pendingMinter = new DotMinter(this.#random);",
      "this.#pendingMinter = new DotMinter(this.#random); if (this.#meta.actors.length > 0) this.#pendingMinter.actor = this.#meta.actors.at(-1);",
    ),
    edit("shard-engine/rows/dot-minter.js", "#extendableFrom = 1;", "#extendableFrom = Infinity;"),
  ),
  mutation(
    "after a failed commit, an actor extends intervals whose dots were lost",
    edit("shard-engine/rows/dot-minter.js", "ownDot.counter >= this.#extendableFrom", "true"),
  ),
  mutation(
    "a clock keeps only the highest counter of each actor",
    edit(
      "vector-clock/sibling-set.js",
      ": clock.add(dot);",
      ": Array.from({ length: counter }, (_, i) => i + 1).reduce((all, each) => all.add({ actor, counter: each }), clock);",
    ),
  ),
  mutation(
    "a put's context covers siblings that its writer has not seen",
    edit(
      "shard-engine/rows/add-write-to-row.js",
      "encodedContext: encodeContext(minted.context)",
      "encodedContext: encodeContext(minted.set.context)",
    ),
  ),
  mutation(
    "a retry's context covers siblings that its writer has not seen",
    edit(
      "shard-engine/rows/add-write-to-row.js",
      "unchanged(stored, alreadyStored, seenAfterRetry,",
      "unchanged(stored, alreadyStored, { ...seenAfterRetry, context: set.context },",
    ),
  ),
  mutation(
    "the operation id of a retry is ignored",
    edit(
      "shard-engine/rows/add-write-to-row.js",
      "= findOperation(set,",
      "= undefined && findOperation(set,",
    ),
  ),
  mutation(
    "a retry is acknowledged when one replica has the write",
    edit(
      "quorum/write/write-flow.js",
      'if (outcome.type === "reached")',
      'if (outcome.type === "reached" || (this.#write.minted?.wasStoredBefore && fanOut.quorum.acknowledged.length > 0))',
    ),
  ),
  mutation(
    "merging keeps only the newest sibling",
    edit("versions/merge.js", 'mode === "lww" ? mergeLastWrite', "true ? mergeLastWrite"),
    edit("versions/encoded-set.js", 'mode === "lww" ? mergeLastWrite', "true ? mergeLastWrite"),
  ),
  mutationShownBy(
    { file: "repair/damaged-disks.test.ts", title: "two writes over a damaged row in one commit" },
    "of two writes to a damaged row in one commit, the second does not know that the replica is recovering",
    edit(
      "shard-engine/rows/row-writer.js",
      "this.#meta.isCurrentlyRecovering(partition)",
      "this.#meta.isCommittedAsRecovering(partition)",
    ),
  ),
  mutation(
    "a write is called failed because one node refused it, although an earlier attempt may have succeeded",
    edit("node/requests/routing/routed-request.js", "isRefused && routed.isInDoubt", "false"),
  ),
  mutationIn(
    { upgrades: true },
    "an upgrade is finalized while nodes run the old release",
    edit(
      "node/api/operators/upgrade-operations.js",
      "if (featureLevelKnownBy(node) >= level)",
      "if (true)",
    ),
  ),
  mutation(
    "a node goes on counting requests that are over",
    edit(
      "node/cluster/overload/overload-gate.js",
      "this.#requests += step;",
      "this.#requests += Math.max(0, step);",
    ),
  ),
  mutation(
    "a silent session is never closed",
    edit("peer-session/session-server.js", "monotonicMs >= this.#pulse.silentAtMs", "false"),
    edit("peer-session/session-server.js", "this.#alarm.by(this.#pulse.silentAtMs)", ""),
  ),
  mutation(
    "hints may take any space",
    edit("shard-engine/hints/hint-store.js", "<= this.#bytesMax", "<= Infinity"),
  ),
  mutation(
    "a merge overwrites the row",
    edit("shard-engine/rows/merge-row.js", "mergeEncoded(mode, ours, theirs)", "theirs"),
  ),
  mutation(
    "a context of another key is accepted",
    edit(
      "versions/context-token.js",
      "if (reader.uint32() !== token.high || reader.uint32() !== token.low)",
      "if (reader.uint32() + reader.uint32() < 0)",
    ),
  ),
  mutation(
    "a tombstone is deleted at once",
    edit(
      "shard-engine/rows/row-writer.js",
      "return mintedOf(",
      'if (command.tombstone) transaction.delete("rows", command.rowKey);\n        return mintedOf(',
    ),
  ),
  mutation(
    "a replica acknowledges before its commit",
    edit(
      "node/cluster/replicas/row-service.js",
      "{ onCommitted }",
      '{ onStaged: (staged) => onCommitted({ type: "committed" }, staged), onCommitted() {} }',
    ),
  ),
  mutation(
    "a coordinator counts its own copy before its commit",
    edit(
      "node/cluster/replicas/cluster-replicas.js",
      "? staged : NOT_A_MINT);",
      "? staged : NOT_A_MINT); onDurable(DURABLE); onDurable = () => {};",
    ),
  ),
  mutation(
    "a failed commit is acknowledged",
    edit(
      "node/cluster/replicas/cluster-replicas.js",
      'committed.type === "committed"',
      "committed.type !== undefined",
    ),
  ),
  mutationShownBy(
    { file: "hints/failures.test.ts", title: "a write that no primary could commit" },
    "a write is called failed because one commit failed, although copies of it were sent",
    edit(
      "quorum/write/uncommitted-writes.js",
      "(isStoredBefore || this.#counts[slot] !== count)",
      "false",
    ),
    edit(
      "quorum/write/write-fan-out.js",
      "return !isFailedCommit || node === this.target.replicas.self;",
      "return true;",
    ),
  ),
  mutationIn(
    { ambushes: true },
    "a commit that may have succeeded is called failed",
    edit("node/cluster/replicas/cluster-replicas.js", "|| committed.inDoubt", ""),
  ),
  mutation(
    "a later write loses to a version with a timestamp from the future",
    edit("shard-engine/rows/mint-timestamp.js", "minted = hybridClock.mintBeyondDrift(floor);", ""),
  ),
  mutation(
    "a write that loses to a version with a timestamp from the future is acknowledged",
    edit(
      "node/cluster/replicas/outdone.js",
      "return winner.timestamp.wallMs >",
      "return false && winner.timestamp.wallMs >",
    ),
  ),
  mutationShownBy(
    { file: "requests/clocks.test.ts", title: "takes a put that only fallbacks have acknowledged" },
    "a write that only fallbacks took loses to a timestamp from the future",
    edit("shard-engine/rows/outdone-version.js", "isLater && !isKnown", "false"),
  ),
  mutationShownBy(
    {
      file: "requests/clocks.test.ts",
      title: "ends with the later of two writes in a network partition",
    },
    "a hint wins over a later write, because their timestamps from the future do not tell the time",
    edit(
      "shard-engine/rows/add-write-to-row.js",
      "writtenAtMs: writeTimeToKeep(",
      "writtenAtMs: void writeTimeToKeep(",
    ),
  ),
  mutationShownBy(
    {
      file: "requests/clocks.test.ts",
      title: "takes a write whose hint arrives after a read has met",
    },
    "a read repair hides a write behind a timestamp from the future",
    edit("quorum/read/read-repair.js", "if (this.#isFromTheFuture(repair))", "if (false)"),
  ),
  mutationShownBy(
    { file: "requests/clocks.test.ts", title: "a node with a wrong clock refuses writes" },
    "a node that knows its clock to be wrong timestamps writes all the same",
    edit("node/cluster/replicas/cluster-replicas.js", "isDecidedByTimestamp(command) ?", "false ?"),
  ),
  mutationShownBy(
    { file: "repair/lost-disks.test.ts", title: "counts for no strict write under the old ring" },
    "a strict write counts a replica that lost its disk and has not learned the newest ring",
    edit("quorum/strict-reply.js", "&& reply.ringMayBeOld", "&& false"),
  ),
  mutationShownBy(
    {
      folder: "packages/shard-engine/test",
      file: "commit-in-doubt.test.ts",
      title: "ends the use of the actor",
    },
    "after a commit that may have succeeded, the actor goes on as if nothing had been written",
    editOfFile(
      "packages/shard-engine/src/rows/row-writer.ts",
      "if (inDoubt) this.#minter = undefined;",
      "if (inDoubt) return;",
    ),
  ),
  mutation(
    "a write in doubt is called failed",
    edit("quorum/write/write-quorum.js", 'this.mayBeStored ? "inDoubt" : "failed"', '"failed"'),
  ),
  mutation(
    "a call without a reply counts as never sent",
    edit(
      "peer-session/call-table.js",
      '{ type: "lost", reason: `no reply',
      '{ type: "notSent", reason: `no reply',
    ),
  ),
  mutation(
    "W-1 copies are enough",
    edit(
      "quorum/coordinator.js",
      "write, required.count, answer)",
      "write, required.count - 1, answer)",
    ),
  ),
  mutation(
    "R-1 answers are enough",
    edit(
      "quorum/read/read.js",
      "request, required.count, answer)",
      "request, required.count - 1, answer)",
    ),
  ),
  mutation(
    "a fallback counts in a strict request",
    edit(
      "quorum/write/write-fan-out.js",
      "fallbacks: strict ? NO_NODES : placement.fallbacks",
      "fallbacks: placement.fallbacks",
    ),
    edit("quorum/quorum-tally.js", 'role === "fallback" && !strict &&', 'role === "fallback" &&'),
  ),
  mutation(
    "one fallback stands in for two primaries and counts twice",
    edit(
      "quorum/write/fallback-assignments.js",
      "other.fallback !== node",
      "other.fallback !== undefined",
    ),
    edit("quorum/quorum-tally.js", "if (this.#closed.includes(node))", "if (false)"),
  ),
  mutation(
    "a read answers before it has fetched the versions that its answer lacks",
    edit(
      "quorum/read/read-merge.js",
      "if (this.#isKnown(causality))\n            return",
      "if (true)\n            return",
    ),
  ),
  mutationIn(
    { ambushes: true },
    "a recovering replica counts for reads",
    edit("quorum/read/read-fan-out.js", "if (recovering) {", "if (false) {"),
  ),
  mutation(
    "a restarted replica forgets that it is recovering",
    edit(
      "shard-engine/meta/recovery-marks.js",
      "if (key === RECOVERING_ALL)",
      "if (key !== undefined) break; else if (key === RECOVERING_ALL)",
    ),
  ),
  mutation(
    "the bootstrap node lets a node start without data twice",
    edit(
      "node/cluster/start/founding-grants.js",
      "return bytesEqual(given, directoryId);",
      "return true;",
    ),
  ),
  mutationIn(
    { faults: ["copy"], operations: 3_000 },
    "a node that runs on an older copy of its disk is accepted",
    edit(
      "node/local/storage/lives.js",
      "if (known.address === address)\n            return undefined;",
      "return undefined;",
    ),
  ),
  mutationIn(
    { faults: ["copy"], operations: 3_000 },
    "a node at a new address does not ask whether another process has its id",
    edit("node/local/storage/lives.js", "if (this.#hasBegun || this.#parts.isNew)", "if (true)"),
  ),
  mutationShownBy(
    {
      file: "start/identity.test.ts",
      title: "a bootstrap node that lost its disk and starts as it once did",
    },
    "a bootstrap node that lost its disk comes back as if nothing had been written",
    edit(
      "node/cluster/start/node-start.js",
      "if (!admitted.founding)",
      "if (!admitted.founding && admitted.bootstrapNode !== firstStart.nodeId)",
    ),
  ),
  mutation(
    "a monotonic read does not write back",
    edit("quorum/read/read.js", "this.#request.monotonic && !merge.isEmpty", "false"),
  ),
  mutation(
    "a hint is deleted before the primaries have it",
    edit("hinted-handoff/hint-drainer.js", 'deliveries[i] !== "durable"', "!deliveries[i]"),
  ),
  mutation(
    "a later hint replaces the earlier one, and is not merged with it",
    edit("shard-engine/hints/hint-store.js", "new EncodedSet(held.versions)", "EncodedSet.EMPTY"),
  ),
  mutation(
    "a hint is deleted although it has grown since it was delivered",
    edit("shard-engine/hints/hint-store.js", "bytesEqual(held.versions, versions)", "true"),
  ),
  mutation(
    "a fallback acknowledges before its hint is durable",
    edit(
      "node/cluster/replicas/row-service.js",
      "{ onCommitted }",
      '!isHint ? { onCommitted } : { onStaged: (staged) => onCommitted({ type: "committed" }, staged), onCommitted() {} }',
    ),
  ),
  mutation(
    "a restarted member begins with incarnation 0 and does not raise it above the earlier one",
    edit(
      "node/local/storage/node-facts.js",
      "stored === undefined ? 0 : new ByteReader(stored.value).varint()",
      "0",
    ),
    edit(
      "swim/self.js",
      "this.incarnation.raise(told.incarnation + 1);",
      'if (!isSameClaim(told, own)) return "nothing"; this.incarnation.raise(told.incarnation + 1);',
    ),
  ),
  mutation(
    "a member does not refute that it is dead",
    edit(
      "swim/self.js",
      "this.incarnation.raise(told.incarnation + 1);",
      'if (isSameClaim(told, own)) return "nothing"; this.incarnation.raise(told.incarnation + 1);',
    ),
  ),
  mutationShownBy(
    { file: "repair/lost-disks.test.ts", title: "its only source has missed a write" },
    "a recovery ends after its first source",
    edit(
      "node/upkeep/repair/replica-recovery.js",
      "countToOverlapEveryQuorum(group.length, wMin)",
      "group.length - group.length + 1",
    ),
  ),
  mutationIn(
    { ambushes: true },
    "a recovery does not wait for an epoch step",
    edit("anti-entropy/recovery.js", "ports.obstacle?.(partition)", "undefined"),
    edit(
      "node/upkeep/repair/recovery-epochs.js",
      "if (wanted > cluster.ring.record.epoch)",
      "if (false)",
    ),
  ),
  mutation(
    "a write does not name the operations that it follows",
    edit("versions/follows.js", "return [...followed].slice(0, FOLLOWS_MAX);", "return [];"),
  ),
  mutation(
    "read repair overwrites",
    edit(
      "node/cluster/replicas/row-service.js",
      "mayRestamp: restamps }",
      "mayRestamp: restamps, repair }",
    ),
    edit(
      "shard-engine/rows/merge-row.js",
      "mergeEncoded(mode, ours, theirs)",
      "arguments[0].repair ? theirs : mergeEncoded(mode, ours, theirs)",
    ),
  ),
  mutation(
    "a failed commit changes the Merkle leaves",
    edit("shard-engine/leaves/merkle-leaves.js", "if (committed) {", "if (this !== undefined) {"),
  ),
  mutation(
    "a row that was replaced still counts in its Merkle leaf",
    edit(
      "shard-engine/leaves/merkle-leaves.js",
      "known?.replace(leaf, before, after);",
      "known?.replace(leaf, undefined, after);",
    ),
  ),
  mutation(
    "replicas are not compared",
    edit("anti-entropy/anti-entropy.js", "await this.#compare(comparisons, () => { });", ""),
  ),
  mutationShownBy(
    { file: "repair/large-groups.test.ts", title: "a replica with few of its keys recovers" },
    "the next slice of a leaf begins after the asker's rows, although the peer has stopped earlier",
    edit("anti-entropy/compare-slices.js", "from = end;", "from = ours.next;"),
  ),
  mutation(
    "differences between replicas are found and not repaired",
    edit("anti-entropy/repair-tree.js", "const queue = differences", "const queue = [].concat([])"),
  ),
  mutationShownBy(
    { file: "requests/last-write-wins.test.ts", title: "a later write of another client" },
    "an `lww` write that arrives late is stamped with the time of its arrival",
    edit(
      "shard-engine/rows/mint-timestamp.js",
      "if (begunAtMs !== undefined && hybridClock.hasReached(begunAtMs)) {",
      "if (false) {",
    ),
  ),
  mutationIn(
    { ambushes: true },
    "a fallback that coordinates a write ignores the hint that it has",
    edit("shard-engine/hints/hint-minter.js", "hints.held(transaction, rowKey)", "undefined"),
  ),
  mutationIn(
    { ambushes: true },
    "a hint for several primaries is deleted when one of them has it",
    edit(
      "hinted-handoff/hint-drainer.js",
      "if (lacking.length === 0 ||",
      "if (lacking.length < targets.length ||",
    ),
  ),
  mutationIn(
    { ambushes: true },
    "fallbacks without a hint for a key answer that it does not exist",
    edit("quorum/read/read.js", "&& !this.#fanOut.isBlank", ""),
  ),
  ...CHANGE_MUTATIONS,
  ...LINEARIZABLE_MUTATIONS,
  ...TYPE_MUTATIONS,
  ...EXPIRY_MUTATIONS,
  ...CLOCK_MUTATIONS,
  ...DAMAGE_MUTATIONS,
  ...INDEX_ENTRY_MUTATIONS,
  ...REGION_SEED_MUTATIONS,
  ...BACKUP_SEED_MUTATIONS,
  ...BAD_DAY_MUTATIONS,
  ...REGION_QUORUM_MUTATIONS,
  ...RANGE_MUTATIONS,
  ...QUERY_MUTATIONS,
  ...RARE_ORDER_MUTATIONS,
  ...REGION_REPAIR_MUTATIONS,
  ...REGION_CLIENT_MUTATIONS,
  ...REMOVED_NODE_MUTATIONS,
  ...OLD_DISK_MUTATIONS,
  ...CELL_CHANGE_MUTATIONS,
  ...CELL_PLACEMENT_MUTATIONS,
  ...IDLE_LINK_MUTATIONS,
  ...AGE_OF_CLUSTER_MUTATIONS,
  ...SDK_MUTATIONS,
  ...GROUP_MUTATIONS,
  ...FEED_MUTATIONS,
  ...CONSUMER_MUTATIONS,
  ...BACKUP_CHANGE_MUTATIONS,
  ...BACKUP_HISTORY_MUTATIONS,
  ...CUT_MUTATIONS,
  ...WATCH_MUTATIONS,
  ...LISTING_MUTATIONS,
  ...NUMBER_MUTATIONS,
  ...BULKHEAD_MUTATIONS,
  ...WINDOW_MUTATIONS,
  ...BULK_MUTATIONS,
  ...LATENESS_MUTATIONS,
  ...ATTEMPT_MUTATIONS,
  ...BOOKMARK_MUTATIONS,
  ...FORGETTING_MUTATIONS,
  ...LIFECYCLE_MUTATIONS,
  ...BUCKET_CREATION_MUTATIONS,
  ...REGION_CHANGE_MUTATIONS,
  ...LOST_REGION_MUTATIONS,
  ...ALL_CLEAR_MUTATIONS,
  ...REGION_HOME_MUTATIONS,
  ...TRANSACTION_MUTATIONS,
];
