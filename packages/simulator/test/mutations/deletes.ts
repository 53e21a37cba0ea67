// The rules of docs/internals/deletes.md: the steps of a round, and the rules of eras, folds and expired values.
import { edit, type Mutation, mutation, scenario, unitTest } from "./mutation.ts";

export const DELETES: readonly Mutation[] = [
  mutation(
    "the vote leaves out rows on which the primaries differ",
    unitTest(
      "node/src/upkeep/collection/collection-round",
      "goes on with the rows on which all agree",
    ),
    edit(
      "node/upkeep/collection/collection-round.ts",
      "all && holds[i] === true",
      "all || holds[i] === true",
    ),
  ),
  mutation(
    "every owner answers the sweep",
    scenario("collection/collection", "a write that only fallbacks keep"),
    edit(
      "node/upkeep/collection/collection-round.js",
      'this.#ask(owners, (to) => ({\n            type: "sweep"',
      'this.#ask(this.#options.primaries, (to) => ({\n            type: "sweep"',
    ),
    edit(
      "node/upkeep/collection/collection-round.js",
      'this.#ask(owners, (to) => ({ type: "close", to }))',
      'this.#ask(primaries, (to) => ({ type: "close", to }))',
    ),
  ),
  mutation(
    "every owner closes the round",
    scenario("collection/collection", "a node that missed a collection round and a ring change"),
    edit(
      "node/upkeep/collection/collection-round.js",
      'this.#ask(owners, (to) => ({ type: "close", to }))',
      'this.#ask(primaries, (to) => ({ type: "close", to }))',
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
    "a row that has changed since the vote stays",
    unitTest("shard-engine/src/collection/shard-collector", "written between the vote and the end"),
    edit(
      "shard-engine/collection/shard-collector.ts",
      '!isDeletedAs(stored.versions, causality, clock.nowMs())) return "kept"',
      'false) return "kept"',
    ),
  ),
  mutation(
    "a round is given up after a failed commit",
    unitTest("shard-engine/src/collection/row-fold", "followed by a failed commit"),
    edit("shard-engine/collection/shard-collector.ts", "this.#sweptWithoutLoss.clear()", "void 0"),
  ),
  mutation(
    "versions from before a closed round are refused",
    unitTest(
      "shard-engine/src/collection/shard-collector",
      "refuses versions from before the sweep",
    ),
    edit(
      "shard-engine/collection/era-guard.ts",
      "if (predatesClosedRound(theirs, ours))",
      "if (false)",
    ),
  ),
  mutation(
    "a node that has missed a round discards its copy",
    scenario("collection/collection", "a disk from before a collection round"),
    edit("shard-engine/collection/era-guard.js", "!this.#discard(transaction, partition)", "false"),
  ),
  mutation(
    "each epoch has round numbers of its own",
    scenario("collection/collection", "a node that left after it alone had answered the sweep"),
    edit("node/upkeep/collection/collection-round.js", "sweptBefore, before)", "sweptBefore)"),
  ),
  mutation(
    "a write that a node received before a round fails after it",
    scenario("rare-orders", "a node without partitions"),
    edit("node/requests/target-resolver.js", "forwarded?.receivedInEra ??", ""),
  ),
  mutation(
    "after a start, a node keeps no hints until it knows the closed rounds",
    scenario("requests/quorums", "a fallback that lost its disk learns"),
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
  mutation(
    "a fold takes only dots that each primary has seen",
    unitTest("shard-engine/src/collection/row-fold", "has not seen the dots"),
    edit(
      "shard-engine/collection/shard-collector.ts",
      "wasFolded ? context.join(lacking) : context",
      "context.join(lacking)",
    ),
  ),
  mutation(
    "a fold leaves a trace for a restore",
    scenario("backup/forgetting", "overwritten and folded"),
    edit("shard-engine/collection/row-fold.js", ".join(count)", ""),
  ),
  mutation(
    "an expired value goes only after a majority has voted",
    scenario("collection/expired-values", "a primary alone"),
    edit(
      "node/upkeep/collection/expired-value-remover.js",
      "2 * votes.length <= primaries.length",
      "false",
    ),
  ),
  mutation(
    "an expired value leaves a tombstone",
    scenario("collection/expired-values", "an older value does not come back"),
    edit(
      "shard-engine/collection/shard-collector.js",
      "{ n: stored.n, ownDot: stored.ownDot, versions: encodeVersions(tombstones) }",
      "undefined",
    ),
  ),
];
