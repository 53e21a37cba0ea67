// The rules of docs/internals/cuts.md, and the table of rules in packages/quorum/src/transactions/cut.ts.
import { edit, type Mutation, mutation, scenario } from "./mutation.ts";

export const CUTS: readonly Mutation[] = [
  mutation(
    "stand still",
    scenario("backup/cuts", "a leader that stalls"),
    edit("node/features/backup/cut/hold-together.js", " && released.value.wasHeld", ""),
  ),
  mutation(
    "one ring",
    scenario("backup/cuts", "a cut does not outlive its ring"),
    edit("node/features/backup/cut/layout-cuts.js", "open.epoch !== epoch", "false"),
    edit(
      "shard-engine/linearizable/bucket-snapshots.js",
      "isOneRound(snapshot.epoch, this.#meta.epoch)",
      "isOneRound(0, 0)",
    ),
  ),
  mutation(
    "majorities",
    scenario("backup/cuts", "a mark does not vouch"),
    edit(
      "node/features/backup/cut/hold-together.js",
      "!coversMajorities(groups, whole, this.#n)",
      "false",
    ),
  ),
  mutation(
    "highest ballot",
    scenario("backup/cut-orders", "a commit, and leases"),
    edit("quorum/transactions/cut.js", "order(vote.ballot, ballot) > 0", "ballot === undefined"),
  ),
  mutation(
    "snapshot",
    scenario("backup/cuts", "each mark has all the money"),
    edit("shard-engine/linearizable/bucket-snapshots.js", "if (before.has(name))", "if (false)"),
  ),
  mutation(
    "settle",
    scenario("backup/cut-orders", "a commit, and leases"),
    edit("quorum/transactions/cut.js", 'fate.type === "committed"', "false"),
  ),
  mutation(
    "renew the undecided",
    scenario("backup/cuts", "seen at a minority"),
    edit("node/features/backup/cut/cut-keys.js", "!isDecided || ", ""),
  ),
  mutation(
    "renew intents",
    scenario("backup/cuts", "an intent that an earlier cut has seen"),
    edit("node/features/backup/cut/cut-keys.js", " || firstRow !== undefined", ""),
  ),
  mutation(
    "old proposals",
    scenario("backup/cuts", "a base asks for a new epoch"),
    edit(
      "node/features/backup/scan/linearizable-rows.js",
      "lacksPrimary && obstacle === undefined",
      "false",
    ),
  ),
];
