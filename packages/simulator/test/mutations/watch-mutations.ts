import { edit, type Mutation, mutationIn, mutationShownBy, type Setting } from "./mutation.ts";

const WATCHED: Setting = { watches: true, operations: 100, faults: ["partition", "crash"] };
const WATCHES = "node/requests/watches/watches.js";
const RESULT = "node/requests/watches/watched-result.js";
const COMMITS = "node/local/storage/commit-listeners.js";
const NEVER_CONFIRMED = edit(WATCHES, "confirmed !== undefined", "false");
const file = "requests/watches.test.ts";

export const WATCH_MUTATIONS: readonly Mutation[] = [
  mutationIn(
    WATCHED,
    "watch: a commit does not wake the watchers of its key",
    edit(COMMITS, "this.#tell(ofKey);", ""),
  ),
  mutationIn(
    WATCHED,
    "watch: a commit does not wake the watchers of its group",
    edit(COMMITS, "ofGroup !== ofKey", "false"),
  ),
  mutationIn(
    WATCHED,
    "watch: an expiry wakes nobody",
    edit(WATCHES, "nextExpiryOf(result)", "Infinity"),
  ),
  mutationIn(
    WATCHED,
    "watch: a change without a new dot is held back",
    edit(RESULT, " && !context.descends(seen)", ""),
    edit(WATCHES, "hasExpired || ", ""),
    NEVER_CONFIRMED,
  ),
  mutationShownBy(
    { file, title: "collected before the watcher" },
    "watch: a collected key passes for a lagging replica",
    NEVER_CONFIRMED,
  ),
  mutationIn(
    WATCHED,
    "watch: the digest of a page has only its keys",
    edit(RESULT, "add(key, siblings)", "add(key, [])"),
  ),
  mutationShownBy(
    { file, title: "while the wait begins" },
    "watch: a write that is being committed is missed",
    edit(
      COMMITS,
      "if (this.#bySlot.size === 0)",
      "const had = this.had; this.had = this.#bySlot.size; if (!had)",
    ),
  ),
  mutationShownBy(
    { file, title: "during the read" },
    "watch: a commit during the read is missed",
    edit(WATCHES, "const found = compare(", "waiter.isStale = false; const found = compare("),
  ),
  mutationShownBy(
    { file, title: "has when the wait begins" },
    "watch: a commit from before the wait is missed",
    edit(WATCHES, "reads === 1 && skipsSelf", "false"),
  ),
  mutationShownBy(
    { file, title: "leaves the ring" },
    "watch: a new ring wakes nobody",
    edit(WATCHES, "place !== waiter.place", "false"),
  ),
  mutationShownBy(
    { file, title: "lagging replica" },
    "watch: an older state counts as a change",
    edit(RESULT, "seen.descends(context)", "false"),
  ),
  mutationShownBy(
    { file, title: "has missed" },
    "watch: a wait never ends",
    edit(WATCHES, "Math.min(wait.waitMs || WAIT_MS, leftMs)", "1e9"),
  ),
];
