import { edit, type Mutation, mutationShownBy } from "./mutation.ts";

const ATTEMPTS = "client/attempts/attempts.js";
const FORWARDING = "node/cluster/forwarding/ask-coordinators.js";
const file = "cluster/late-nodes.test.ts";

export const LATENESS_MUTATIONS: readonly Mutation[] = [
  mutationShownBy(
    { file, title: "passes a frozen coordinator" },
    "lateness: a node that forwards waits for a late coordinator",
    edit(FORWARDING, "peers.canPass(node, nodes)", "false"),
  ),
  mutationShownBy(
    { file, title: "does not hide the success" },
    "lateness: the refusal of a first attempt counts for the second one too",
    edit(ATTEMPTS, "verdict.endsDoubt && isOvertaken", "false"),
  ),
  mutationShownBy(
    { file, title: "if only that one can tell" },
    "lateness: a second attempt that did nothing leaves a doubt in the SDK",
    edit(ATTEMPTS, "!verdict.didNothing", "true"),
  ),
  mutationShownBy(
    { file, title: "if only that one can tell" },
    "lateness: a node that forwards forgets its first attempt",
    edit(FORWARDING, "await passed;", "undefined;"),
  ),
  mutationShownBy(
    { file, title: "has taken over a hot key" },
    "lateness: a new coordinator remembers no more than its key",
    edit("quorum/linearizable/key-histories.js", "history?.epoch === epoch", "false"),
  ),
  mutationShownBy(
    { file, title: "passes its leader" },
    "lateness: rivals wait for a late leader",
    edit("quorum/transactions/intents.js", "registers.isLeaderLate(attempt)", "false"),
  ),
  mutationShownBy(
    { file, title: "however soon its frozen node" },
    "lateness: an ordinary write leaves a late node at once",
    edit(ATTEMPTS, "this.#open[0].sentMs + SECOND_WRITE_MS", "0"),
    edit(ATTEMPTS, "dueMs = nodes.repeatableAtMs();", ";"),
  ),
  mutationShownBy(
    { file, title: "if all links are slow" },
    "lateness: a node is judged without a look at the others",
    edit("peer-session/peer-health.js", "FACTOR * Math.max(0, othersMs - distanceMs)", "0"),
  ),
];
