// The rules of docs/internals/going-back.md: the numbered rules.
import { edit, type Mutation, mutation, scenario } from "./mutation.ts";

export const GOING_BACK: readonly Mutation[] = [
  mutation(
    "rule 1: each change of a row or a hint gets an entry",
    scenario("backup/backup-changes", "only as hints"),
    edit(
      "shard-engine/journal/leased-journals.js",
      "this.#append(transaction, false, rowKey, bytes)",
      "{}",
    ),
  ),
  mutation(
    "rule 2: the state of a key is merged from hints, leftovers and primaries",
    scenario("backup/backup-changes", "only as hints"),
    edit("node/features/backup/follow/changed-rows.js", "(hasHints || isHandedOver)", "false"),
  ),
  mutation(
    "rule 3: a mark comes when the journals are read to where they ended at its first time",
    scenario("backup/backup-changes", "never catches up"),
    edit("node/features/backup/follow/ordinary-changes.js", "round.progress.goalMs === 0", "true"),
  ),
  mutation(
    "rule 4: a mark does not vouch for a bucket whose write may be only on unread owners",
    scenario("backup/backup-changes", "cut between regions"),
    edit(
      "node/features/backup/follow/ordinary-changes.js",
      "mayHide(round.ring, without, copiesOf(bucket))",
      "false",
    ),
  ),
  mutation(
    "rule 5: keys that were read while these owners were missing are read again",
    scenario("backup/backup-changes", "is read again"),
    edit(
      "node/features/backup/follow/ordinary-changes.js",
      "mayHide(round.ring, unread, copiesOf(bucket))",
      "false",
    ),
  ),
  mutation(
    "rule 6: the cursor expires if N owners have lost entries",
    scenario("backup/backup-changes", "across restarts"),
    edit("node/features/backup/follow/ordinary-changes.js", "round.mayMissDeletes(n, [])", "false"),
  ),
  mutation(
    "rule 7: the cursor carries the definitions of the buckets",
    scenario("backup/backup-changes", "missed a drop"),
    edit(
      "node/features/backup/follow/ordinary-changes.js",
      "definitionsFromWire(progress.buckets)",
      "[]",
    ),
  ),
  mutation(
    "rule 8: a node with a wrong clock refuses a follower",
    scenario("backup/backup-changes", "wrong clock"),
    edit(
      "node/features/backup/follow/backup-changes.js",
      "clockCheck.trouble !== undefined",
      "false",
    ),
  ),
  mutation(
    "a journal that begins late names every row",
    scenario("backup/backup-changes", "begins late"),
    edit(
      "shard-engine/journal/leased-journals.js",
      "refillFrom: NO_BYTES",
      "refillFrom: undefined",
    ),
  ),
];
