// The rules of docs/failure-model.md: the main promises.
import { edit, type Mutation, mutation, scenario, unitTest } from "./mutation.ts";

export const FAILURE_MODEL: readonly Mutation[] = [
  mutation(
    "an acknowledged write is on W nodes",
    unitTest("quorum/src/write/write-flow", "two durable ones of three answer"),
    edit(
      "quorum/coordinator.ts",
      "write, required.count, answer)",
      "write, required.count - 1, answer)",
    ),
  ),
  mutation(
    "a replica confirms a write only when it is on disk",
    scenario("requests/quorums", "outlives a power cut at its coordinator"),
    edit(
      "node/cluster/replicas/row-service.js",
      "{ onCommitted }",
      '{ onStaged: (staged) => onCommitted({ type: "committed" }, staged), onCommitted() {} }',
    ),
  ),
  mutation(
    "a sloppy write counts distinct nodes",
    unitTest("quorum/src/write/fallback-assignments", "takes the place of one primary"),
    edit(
      "quorum/write/fallback-assignments.ts",
      "other.fallback !== node",
      "other.fallback !== undefined",
    ),
  ),
  mutation(
    "a read waits for R nodes",
    unitTest("quorum/src/read/read", "a node that is no primary asks the best two"),
    edit(
      "quorum/read/read.ts",
      "request, required.count, answer)",
      "request, required.count - 1, answer)",
    ),
  ),
  mutation(
    "a strict request counts no fallback",
    unitTest("quorum/src/write/write-flow", "a strict write asks no fallback"),
    edit(
      "quorum/write/write-fan-out.ts",
      "fallbacks: strict ? NO_NODES : placement.fallbacks",
      "fallbacks: placement.fallbacks",
    ),
  ),
  mutation(
    "a monotonic read never goes back",
    unitTest("quorum/src/read/write-back", "a value is returned only after"),
    edit("quorum/read/read.ts", "this.#request.monotonic && !merge.isEmpty", "false"),
  ),
  mutation(
    "a receipt says whether the quorums overlap",
    scenario("rare-orders", "too few of the old primaries"),
    edit(
      "quorum/receipt.js",
      "for (const group of groups)",
      "for (const group of groups.slice(-1))",
    ),
  ),
  mutation(
    "a write that may take effect is in doubt",
    unitTest("quorum/src/write/write-quorum", "is silent leaves a doubt"),
    edit("quorum/write/write-quorum.ts", 'this.mayBeStored ? "inDoubt" : "failed"', '"failed"'),
  ),
  mutation(
    "a write that has failed never appears",
    scenario("hints/failures", "a write that no primary could commit"),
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
  mutation(
    "a retry with the same operation id is the same write",
    scenario("requests/quorums", "a retry of a write in doubt"),
    edit(
      "shard-engine/rows/add-write-to-row.js",
      "= findOperation(set,",
      "= undefined && findOperation(set,",
    ),
  ),
  mutation(
    "only a client that has seen a write replaces it",
    scenario("requests/versions", "a writer that never read a sibling"),
    edit(
      "shard-engine/rows/add-write-to-row.js",
      "encodedContext: encodeContext(minted.context)",
      "encodedContext: encodeContext(minted.set.context)",
    ),
  ),
  mutation(
    "concurrent writes are all kept",
    scenario("requests/versions", "a cart that is changed on both sides"),
    edit("shard-engine/rows/merge-row.js", "mergeEncoded(mode, ours, theirs)", "theirs"),
  ),
  mutation(
    "a hint stays until the primaries have it",
    unitTest("hinted-handoff/src/hint-drainer", "a hint stays when a primary cannot take it now"),
    edit("hinted-handoff/hint-drainer.ts", 'deliveries[i] !== "durable"', "!deliveries[i]"),
  ),
  mutation(
    "hints have a limited space",
    unitTest("shard-engine/src/hints/hint-store", "hints beyond their room"),
    edit("shard-engine/hints/hint-store.ts", "<= this.#bytesMax", "<= Infinity"),
  ),
  mutation(
    "fallbacks alone call no key absent",
    scenario("hints/no-primary", "does not report a key as absent"),
    edit("quorum/read/read.js", "&& !this.#fanOut.isBlank", ""),
  ),
  mutation(
    "one frozen node holds up few requests",
    scenario("cluster/late-nodes", "passes a frozen coordinator"),
    edit("node/cluster/forwarding/ask-coordinators.js", "peers.canPass(node, nodes)", "false"),
  ),
  mutation(
    "replicas become equal without an operator",
    scenario("repair/large-groups", "is repaired in slices"),
    edit("anti-entropy/anti-entropy.js", "await this.#compare(comparisons, () => { });", ""),
  ),
  mutation(
    "a node does not answer for data that its disk has lost",
    scenario("repair/damaged-disks", "a row that one disk has lost"),
    edit(
      "shard-engine/damage/damage-handler.js",
      "dropper.recoverLost(transaction, partition);\n            else",
      ";\n            else",
    ),
  ),
  mutation(
    "a recovering replica counts for no read",
    scenario("requests/quorums", "a replica that lost its disk does not answer"),
    edit("quorum/read/read-fan-out.js", "if (recovering) {", "if (false) {"),
  ),
  mutation(
    "a recovery reads enough other nodes",
    scenario("repair/lost-disks", "its only source has missed a write"),
    edit(
      "node/upkeep/repair/replica-recovery.js",
      "countToOverlapEveryQuorum(group.length, wMin)",
      "group.length - group.length + 1",
    ),
  ),
  mutation(
    "a lost disk hides no write that is still running",
    scenario("repair/lost-disks", "recovers before the last copy arrives"),
    edit("anti-entropy/recovery.js", "ports.obstacle?.(partition)", "undefined"),
    edit(
      "node/upkeep/repair/recovery-epochs.js",
      "if (wanted > cluster.ring.record.epoch)",
      "if (false)",
    ),
  ),
  mutation(
    "a disk that was rolled back counts as lost",
    scenario("start/rolled-back-disks", "lacks a beat"),
    edit("node/local/storage/lives.js", "life.beat < known.beat ? verdict", "false ? verdict"),
  ),
  mutation(
    "a copied data directory is refused",
    unitTest("node/src/local/storage/lives", "a copy that lacks the last life is older"),
    edit(
      "node/local/storage/lives.ts",
      "known.address === address) return undefined",
      "true) return undefined",
    ),
  ),
  mutation(
    "a minority of wrong clocks lets no value expire early",
    scenario("collection/minority-of-clocks", "all primaries of a key"),
    edit(
      "shard-engine/collection/shard-collector.js",
      "Math.min(clock.nowMs(), clusterMs)",
      "clock.nowMs()",
    ),
  ),
  mutation(
    "one wrong clock does not change the order of writes",
    scenario("sdk/write-order", "one store keep their order"),
    edit("shard-engine/rows/add-to-row.js", "command.nowMs === undefined", "true"),
  ),
  mutation(
    "a node with a wrong clock coordinates no write with a timestamp",
    scenario("requests/clocks", "a node with a wrong clock refuses writes"),
    edit("node/cluster/replicas/cluster-replicas.js", "isDecidedByTimestamp(command) ?", "false ?"),
  ),
];
