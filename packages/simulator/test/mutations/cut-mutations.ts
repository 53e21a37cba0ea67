import { edit, type Mutation, mutationShownBy } from "./mutation.ts";

const CUT = "quorum/transactions/cut.js";
const inOrder = (title: string) => ({
  file: "cut-orders.test.ts",
  title,
});

/** Bugs in what a cut makes of the replicas' answers. The explorer takes the other rules away by itself. */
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
];
