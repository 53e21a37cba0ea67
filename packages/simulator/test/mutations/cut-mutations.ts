import { edit, type Mutation, mutationShownBy } from "./mutation.ts";

const CUT = "quorum/transactions/cut.js";
const inOrder = (title: string) => ({
  file: "backup/cut-orders.test.ts",
  title,
});

const LAYOUTS = "node/features/backup/cut/layout-cuts.js";
const KEYS = "node/features/backup/cut/cut-keys.js";
const ROWS = "node/features/backup/scan/linearizable-rows.js";
const onNodes = (title: string) => ({ file: "backup/cuts.test.ts", title });

/** Bugs for the rules of `cut.ts` in packages/quorum. */
export const CUT_MUTATIONS: readonly Mutation[] = [
  mutationShownBy(
    inOrder("a commit, and leases"),
    "cut: the first ballot wins",
    edit(CUT, "order(vote.ballot, ballot) > 0", "ballot === undefined"),
  ),
  mutationShownBy(
    inOrder("a commit, and leases"),
    "cut: an intent never takes effect",
    edit(CUT, 'fate.type === "committed"', "false"),
  ),
  mutationShownBy(
    inOrder("a put that one cut sees"),
    "cut: a later proposal of a replica that does not count is ignored",
    edit(CUT, "isLatest && ", ""),
  ),
  mutationShownBy(
    onNodes("a leader that stalls"),
    "cut: nobody holds back its accepts",
    edit("node/local/storage/accept-holds.js", "this.#waiting.size > 0", "false"),
  ),
  mutationShownBy(
    onNodes("a leader that stalls"),
    "cut: a replica counts although its lease was over",
    edit("node/features/backup/cut/hold-together.js", " && released.value.wasHeld", ""),
  ),
  mutationShownBy(
    onNodes("each mark has all the money"),
    "cut: a snapshot shows later changes",
    edit("shard-engine/linearizable/bucket-snapshots.js", "if (before.has(name))", "if (false)"),
  ),
  mutationShownBy(
    onNodes("a mark does not vouch"),
    "cut: a minority is enough",
    edit(
      "node/features/backup/cut/hold-together.js",
      "!coversMajorities(groups, whole, this.#n)",
      "false",
    ),
  ),
  mutationShownBy(
    onNodes("whose leader died after its decision"),
    "cut: first keys are not read",
    edit(KEYS, "if (rows.length === 0)", "if (true)"),
  ),
  mutationShownBy(
    onNodes("an intent that an earlier cut has seen"),
    "cut: a key with an intent is not renewed",
    edit(KEYS, " || firstRow !== undefined", ""),
  ),
  mutationShownBy(
    onNodes("a replica that recovers"),
    "cut: a replica that recovers counts for a hold",
    edit("node/features/backup/cut/hold-together.js", "new Set(recovering)", "new Set()"),
  ),
  mutationShownBy(
    onNodes("a replica that recovers"),
    "cut: a replica that recovers vouches that nothing has changed",
    edit(LAYOUTS, "(node) => !round.unread.has(node)", "() => true"),
  ),
  mutationShownBy(
    onNodes("seen at a minority"),
    "cut: an undecided key is not renewed",
    edit(KEYS, "!isDecided || ", ""),
  ),
  mutationShownBy(
    onNodes("is not saved in half"),
    "cut: a base does not renew first keys",
    edit(ROWS, "decidingRowOf(stored.state)", "undefined"),
    // A reader closes an attempt of an earlier epoch, which also writes its first key.
    edit(ROWS, "transactions.intents.lookThrough(key, stored, { deadlineMs: untilMs })", "stored"),
  ),
  mutationShownBy(
    onNodes("can be dropped before"),
    "cut: a base has keys that only late journals know",
    edit(ROWS, "layout.n).length)", "layout.n).length < 0)"),
  ),
  mutationShownBy(
    onNodes("the region gets a name"),
    "cut: a renamed home goes on from the positions of another layout",
    edit("node/features/backup/cut/linearizable-changes.js", " ?? known.find(mayBeRenamed)", ""),
  ),
  mutationShownBy(
    onNodes("a base asks for a new epoch"),
    "cut: a base without all primaries stays in the epoch of its cursor",
    edit(ROWS, "lacksPrimary && obstacle === undefined", "false"),
  ),
  mutationShownBy(
    onNodes("a cut does not outlive its ring"),
    "cut: a snapshot is read under another ring",
    edit(LAYOUTS, "open.epoch !== epoch", "false"),
    edit(
      "shard-engine/linearizable/bucket-snapshots.js",
      "isOneRound(snapshot.epoch, this.#meta.epoch)",
      "isOneRound(0, 0)",
    ),
  ),
  mutationShownBy(
    onNodes("a backup goes on when a region that it has never seen is the home of a bucket"),
    "cut: a new home ends the cursor",
    edit(LAYOUTS, "return witnesses.every(", "return false && witnesses.every("),
  ),
  mutationShownBy(
    onNodes("a cursor expires if a new home loses its journals within its first cut"),
    "cut: a new home has no witnesses for its first rows",
    edit(LAYOUTS, "round.addWitnesses(members)", "void 0"),
  ),
];
