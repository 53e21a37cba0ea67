import { edit, type Mutation, mutationIn, mutationShownBy, type Setting } from "./mutation.ts";

const FEED: Setting = { feed: true, operations: 200, faults: ["partition", "crash"] };
const JOURNALS = "shard-engine/journal/shard-journals.js";
const JOURNAL = "shard-engine/journal/journal.js";
const ROUND = "node/features/feed/journal-round.js";
const STATES = "node/features/feed/state-reader.js";
const WAITS = "node/features/feed/journal-waits.js";
const file = "feed/feed.test.ts";

/** A bug for each rule of docs/internals/feed.md. */
export const FEED_MUTATIONS: readonly Mutation[] = [
  mutationIn(
    FEED,
    "feed: copies of a row get no entry",
    edit(JOURNALS, '"write", "merge",', '"write",'),
  ),
  mutationShownBy(
    { file: "feed/feed-in-sdk.test.ts", title: "an expiry comes as a delete" },
    "feed: a collected key gets no entry",
    edit(JOURNALS, ', "collected"]', "]"),
  ),
  mutationIn(
    FEED,
    "feed: only some owners are asked",
    edit(
      "node/features/feed/ask-journals.js",
      "oldAndNewOwners(record)",
      "oldAndNewOwners(record).slice(3)",
    ),
  ),
  mutationShownBy(
    { file, title: "keeps the position of an owner" },
    "feed: the position of a silent owner is dropped",
    edit(ROUND, "this.silent.length === 0 ?", "true ?"),
  ),
  mutationShownBy(
    { file, title: "takes no state from a replica" },
    "feed: a state needs no quorum",
    edit(STATES, "&& this.#areEnough(nodes, placement)", ""),
  ),
  mutationShownBy(
    { file, title: "stores a state on a quorum" },
    "feed: a state is not written back",
    edit(STATES, "monotonic: true", "monotonic: false"),
  ),
  mutationShownBy(
    { file, title: "a write that only one replica has" },
    "feed: a read may miss the replica that named the key",
    edit(STATES, "!isIncluded(replies[i], i)", "false"),
  ),
  mutationShownBy(
    { file, title: "stays before a key" },
    "feed: a key that cannot be read uses up its entry",
    edit(
      "node/features/feed/fill-page.js",
      "if (deliver(entry))",
      "if (deliver(entry) || (states.has(name) && !states.get(name)))",
    ),
  ),
  mutationShownBy(
    { file, title: "all keys of a restored disk" },
    "feed: an unknown journal is read from its end",
    edit(JOURNAL, "(this.id)] ?? 0", "(this.id)] ?? end"),
  ),
  mutationIn(
    FEED,
    "feed: trimmed entries are skipped",
    edit(
      JOURNAL,
      "(positions[journals.indexOf(this.id)] ?? 0)",
      "Math.max(floor, positions[journals.indexOf(this.id)] ?? 0)",
    ),
  ),
  mutationShownBy(
    { file, title: "all witnesses were restored" },
    "feed: a restored store keeps its journal",
    edit("shard-engine/offline-store.js", "deleteMetaUnder(transaction, JOURNAL);", ""),
  ),
  mutationShownBy(
    { file, title: "all keys of a restored disk" },
    "feed: a new journal lacks the rows that are there",
    edit(JOURNALS, "mustRefill ? NO_BYTES", "false ? NO_BYTES"),
  ),
  mutationShownBy(
    { file, title: "witnesses of a collected delete have left" },
    "feed: a later primary counts as a witness",
    edit("shard-engine/journal/witness-spans.js", "cursorEpoch < from ||", ""),
  ),
  mutationShownBy(
    { file, title: "while a write quorum is silent" },
    "feed: caught up although a write quorum is silent",
    edit(ROUND, "!this.mayHideWrite([...this.silent, ...new Set(recovering)], wMin)", "true"),
  ),
  mutationShownBy(
    { file: "feed/feed.test.ts", title: "after every owner has restarted" },
    "feed: a restart ends cursors",
    edit(JOURNAL, "block.previous > position", "block.first > position + 1"),
  ),
  mutationShownBy(
    { file: "feed/feed-waits.test.ts", title: "a write wakes" },
    "feed waits: a commit wakes no consumer",
    edit("node/local/storage/commit-listeners.js", "this.#tell(bucketIdOf(rowKey));", ""),
  ),
  mutationShownBy(
    { file: "feed/feed-waits.test.ts", title: "idle consumers share" },
    "feed waits: each consumer has its own calls",
    edit(WAITS, "!this.#calls.has(name)", "true"),
  ),
  mutationShownBy(
    { file: "feed/feed-waits.test.ts", title: "a collection wakes" },
    "feed waits: only commits of rows end a wait",
    edit(WAITS, "poll.sleep(lookMs(feed))", "poll.sleep(WAIT_MS)"),
  ),
  mutationShownBy(
    { file: "feed/feed-waits.test.ts", title: "its node is cut off" },
    "feed waits: a node that is cut off keeps its consumers",
    edit(WAITS, "cannotWait || journal.journals.length > 0", "cannotWait"),
  ),
  mutationShownBy(
    { file: "feed/feed-waits.test.ts", title: "until an owner returns" },
    "feed waits: the return of an owner wakes nobody",
    edit(WAITS, "!journals.includes(page.journal)", "false"),
  ),
  mutationShownBy(
    { file: "hints/zone-down.test.ts", title: "gives a first cursor" },
    "feed waits: silent owners count although they share no partition",
    edit(ROUND, "group.filter((node) => among.has(node)).length", "among.size"),
  ),
  mutationShownBy(
    { file: "hints/zone-down.test.ts", title: "no first cursor" },
    "feed waits: a first cursor although a write quorum is silent",
    edit("node/features/feed/feed-reader.js", "round.mayHideWrite(silent, bucket.wMin)", "false"),
  ),
];
