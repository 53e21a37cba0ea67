import { edit, type Mutation, mutationShownBy } from "./mutation.ts";

const LEASES = "shard-engine/journal/leased-journals.js";
const ROUND = "node/features/backup/journals/backup-journals.js";
const CHANGES = "node/features/backup/follow/ordinary-changes.js";
const ANSWERS = "node/features/backup/follow/backup-changes.js";

function bug(title: string, name: string, ...change: Parameters<typeof edit>): Mutation {
  const scenario = { file: "backup/backup-changes.test.ts", title };
  return mutationShownBy(scenario, `backup changes: ${name}`, edit(...change));
}

/** Bugs for the rules of docs/internals/going-back.md. */
export const BACKUP_CHANGE_MUTATIONS: readonly Mutation[] = [
  bug(
    "only as hints",
    "a hint gets no entry",
    LEASES,
    "this.#append(transaction, false, rowKey, bytes)",
    "{}",
  ),
  bug("never seen", "a moved row gets no entry", LEASES, '=== "dropped"', '=== "moved"'),
  bug(
    "begins late",
    "a late journal is not refilled",
    LEASES,
    "refillFrom: NO_BYTES",
    "refillFrom: undefined",
  ),
  bug("across restarts", "a restart renews a lease", LEASES, "!isSaved ||", ""),
  bug(
    "set back",
    "a restored store keeps its journals",
    "shard-engine/offline-store.js",
    "deleteMetaUnder(transaction, LEASE);",
    "",
  ),
  bug(
    "only as hints",
    "hints are not read",
    "node/features/backup/follow/changed-rows.js",
    "(hasHints || isHandedOver)",
    "false",
  ),
  bug("never catches up", "a mark comes before its goal", ROUND, "position >= goal", "true"),
  bug(
    "never catches up",
    "the goal moves with each page",
    CHANGES,
    "round.progress.goalMs === 0",
    "true",
  ),
  bug(
    "cut between regions",
    "a mark vouches despite unread nodes",
    CHANGES,
    "mayHide(round.ring, without, copiesOf(bucket))",
    "false",
  ),
  bug(
    "is read again",
    "a doubtful state is forgotten",
    CHANGES,
    "mayHide(round.ring, unread, copiesOf(bucket))",
    "false",
  ),
  bug(
    "across restarts",
    "lost journals end no cursor",
    CHANGES,
    "round.mayMissDeletes(n, [])",
    "false",
  ),
  bug(
    "only unread nodes have",
    "a mark names no bucket despite unread nodes",
    CHANGES,
    "without.has(name)",
    "false",
  ),
  bug(
    "has begun late",
    "the loss of a late journal ends no cursor",
    ROUND,
    "node.isLost ||= before.some(",
    "node.isLost ||= !node.isLate && before.some(",
  ),
  bug(
    "can be deleted before",
    "a base has keys that only late journals know",
    "node/features/backup/scan/merged-rows.js",
    "isLeftOut(aligned, bucket.n)",
    "false",
  ),
  bug(
    "a base is incomplete",
    "a base does without any node",
    "node/features/backup/scan/cluster-scan.js",
    "early?.areAtAnyOf([...gaps.keys()]) === false",
    "early",
  ),
  bug(
    "without a journal",
    "rows are read from a node without a journal",
    ROUND,
    "broken.length > 0 && this.answers.has(id)",
    "false",
  ),
  bug(
    "missed a drop",
    "the cursor's buckets do not count",
    CHANGES,
    "definitionsFromWire(progress.buckets)",
    "[]",
  ),
  bug(
    "missed a drop",
    "a digest stands for buckets that the node does not know",
    ANSWERS,
    "ordinary?.isCursorAhead === false",
    "true",
  ),
  bug(
    "only after a change",
    "the digest leaves out the feeds",
    ANSWERS,
    "cluster.ring.record.feeds ?? []",
    "[]",
  ),
  bug(
    "a delayed mark",
    "a delayed mark vouches for a bucket that is back",
    CHANGES,
    "old.dropped === true",
    "false",
  ),
  bug("started alone", "a mark has no first time", ANSWERS, "!isTimeless", "true"),
  bug(
    "takes a name",
    "a new bucket gets the rows of a dropped one",
    ANSWERS,
    "bucketOfRow(listed, rowKey)",
    "true",
  ),
  bug(
    "must be read again",
    "a cursor outlives the journal of its doubts",
    CHANGES,
    "&& hasLostDoubts(round, progress)",
    "&& false",
  ),
  bug(
    "wrong clock",
    "a wrong clock gives marks",
    ANSWERS,
    "clockCheck.trouble !== undefined",
    "false",
  ),
];
