import { edit, type Mutation, mutationIn, mutationShownBy, type ScenarioName } from "./mutation.ts";

const STEPS = "quorum/transactions/steps.js";
const INTENTS = "quorum/transactions/intents.js";
const LEADER = "quorum/transactions/transactions.js";
const STATE = "quorum/linearizable/linearizable-state.js";
const RANGES = "node/linearizable/linearizable-ranges.js";
const FEED = "node/features/feed/linearizable-state-reader.js";
const LEDGER = { transactions: true, operations: 300 };

const search = (title: string): ScenarioName => ({
  file: "linearizable/transaction-orders.test.ts",
  title,
});
const story = (title: string): ScenarioName => ({
  file: "linearizable/dead-leaders.test.ts",
  title,
});
const sharing = (title: string): ScenarioName => ({
  file: "linearizable/shared-checks.test.ts",
  title,
});
const bursts = (title: string): ScenarioName => ({ file: "overload/large-bursts.test.ts", title });

/** The rules of transactions, taken away one by one (see `steps.ts`), and those of their pages and their feed. */
export const TRANSACTION_MUTATIONS: readonly Mutation[] = [
  mutationShownBy(
    search("finds a key taken"),
    "transactions, refuse once: the first call commits after its repeat was refused",
    edit(STEPS, "refusalOf(before, operationId);", "undefined;"),
  ),
  mutationShownBy(
    { file: "linearizable/refused-repeats.test.ts", title: "more refusals" },
    "transactions, refuse once: a first key whose list is full keeps its version",
    edit(STEPS, "withNextVersion(before, counter)", "{ ...before, refusals: undefined }"),
  ),
  mutationShownBy(
    search("a repeated put without a version"),
    "transactions, hot key: a retry without a version is carried out",
    edit(STATE, "ifVersion === 0 || mayHaveForgotten(", "mayHaveForgotten("),
  ),
  mutationShownBy(
    search("a put that moves twice"),
    "transactions, hot key: a retry is refused although the key may have forgotten its first attempt",
    edit(STATE, " || mayHaveForgotten(state, operationId, lowest)", ""),
  ),
  mutationShownBy(
    search("a repeated commit without a version"),
    "transactions, void: a retry calls its doubt final although the first call can still commit",
    edit(LEADER, "return areOver ?", "return true ?"),
  ),
  mutationShownBy(
    search("a commit that its keys cannot tell of"),
    "transactions, void: a first key that cannot tell lets the first call commit",
    edit(STEPS, "withVoid(state, knownVersion + 1)", "state"),
  ),
  mutationShownBy(
    search("gone on to another key"),
    "transactions, void: only the first key refuses a commit that is void",
    edit(LEADER, "key.write && { knownVersion, voidBelow }", "{ voidBelow }"),
  ),
  mutationShownBy(
    { file: "linearizable/given-up-writes.test.ts", title: "its second key" },
    "transactions, void: a commit makes earlier writes void only in its first key",
    edit(STEPS, "withVoid(before, step.voidBelow)", "before"),
  ),
  mutationShownBy(
    search("a moved commit of one key"),
    "transactions, hot key: the second copy of a commit step says that its call did nothing",
    edit(STEPS, "didNothing: !isRepeat", "didNothing: true"),
  ),
  mutationShownBy(
    search("a write skew"),
    "transactions, lock, then check: the first key gets no intent",
    edit(LEADER, "[first, ...others]", "others"),
  ),
  mutationShownBy(
    search("a put of a checked key"),
    "transactions, lock, then check: the checked keys are not read",
    edit(LEADER, "await this.#check(shared, rival)", "undefined"),
  ),
  mutationShownBy(
    search("that put after an undecided attempt"),
    "transactions, lock, then check: after an undecided attempt, a checked key gets no intent",
    edit(
      STEPS,
      "if (before.intent?.attempt.id === intent.attempt.id)",
      "if (before.intent?.attempt.id === intent.attempt.id || !(intent.write ?? obstacleTo(before, step)))",
    ),
  ),
  mutationShownBy(
    search("that put and a get of the first key"),
    "transactions, readers wait: a reader of the first key passes its intent",
    edit(INTENTS, " && !isFirst", ""),
  ),
  mutationShownBy(
    search("that put and a get of another written key"),
    "transactions, readers wait: a reader of another key does not wait",
    edit(INTENTS, "fate.isChecking && ", "isFirst && "),
  ),
  mutationShownBy(
    search("that put and its own repeat"),
    "transactions, readers wait: a repeat is refused while its first call is checking",
    edit(LEADER, "keys.some(({ write }) => write === undefined)", "false"),
  ),
  mutationShownBy(
    sharing("commit side by side"),
    "transactions: those that check the same key take turns",
    edit(LEADER, "sharesChecks === false ?", "sharesChecks !== false ?"),
  ),
  mutationShownBy(
    sharing("readers do not starve"),
    "transactions: readers have no more patience with a later attempt",
    edit(INTENTS, "readPatienceMs + earlierMsOf(attempt)", "readPatienceMs"),
  ),
  mutationShownBy(
    sharing("writers do not starve"),
    "transactions: a reader waits for one attempt after the other",
    edit(INTENTS, " && !hasWaited", ""),
  ),
  mutationShownBy(
    sharing("never absent together"),
    "transactions: one pass shows that several keys are absent",
    edit(LEADER, "if (isOnePassEnough(keys))", "if (true)"),
  ),
  mutationShownBy(
    sharing("a new epoch"),
    "transactions: a checked key that stays absent has changed in a new epoch",
    edit(LEADER, "!mayBeAbsentStill(each)", "true"),
  ),
  mutationShownBy(
    sharing("too little time"),
    "transactions: a commit step is sent although its answer will come too late",
    edit(LEADER, "deadlineMs - monotonicMs >= neededMs", "true"),
  ),
  mutationShownBy(
    bursts("is served or refused without doubt"),
    "transactions: all large requests of a burst run at once",
    edit("node/cluster/overload/permits.js", "this.#unseenTicks === 0", "true"),
  ),
  mutationShownBy(
    bursts("a few large values at a time"),
    "transactions: a small request moves all its large values at once",
    edit("quorum/transactions/paced.js", "BYTES_AT_ONCE / largest", "Infinity"),
  ),
  mutationShownBy(
    search("a put of another key"),
    "transactions, no passing: a write passes an intent",
    edit(STATE, "if (state.intent !== undefined)", "if (false)"),
  ),
  mutationShownBy(
    story("a value does not expire under an intent"),
    "transactions, no passing: a value expires under an intent",
    edit("quorum/linearizable/linearizable-state.js", " || state.intent !== undefined", ""),
  ),
  mutationShownBy(
    search("a put of another key"),
    "transactions, close first: a rival removes an intent without a word to the first key",
    edit(INTENTS, ">= untilMs)", ">= untilMs) return CLOSED; if (false)"),
  ),
  mutationShownBy(
    search("a get"),
    "transactions, commit once: a commit does not close its own attempt",
    edit(STEPS, "withChange(closed, ", "withChange(before, "),
  ),
  mutationShownBy(
    search("a put of the first key"),
    "transactions, keep the marks: a write of the first key drops its list",
    edit(STATE, "{ ...withoutRefusals(before),", "{ closed: before.closed,"),
  ),
  mutationShownBy(
    search("a put of the first key"),
    "transactions, keep the marks: a write of the first key drops its closed ticket",
    edit(STATE, "(before), ...state }", "(before), ...state, closed: undefined }"),
  ),
  mutationShownBy(
    search("upkeep"),
    "transactions, forget last: a commit leaves the list although one of its intents is left",
    edit(INTENTS, "if (failed === undefined)", "if (true)"),
  ),
  mutationShownBy(
    search("a put of another key"),
    "transactions, only upwards: a late intent takes effect again",
    edit(STEPS, "version <= state.version", "false"),
  ),
  mutationShownBy(
    search("the drop of its first key"),
    "transactions, one epoch: an attempt commits in a later epoch",
    edit(STEPS, " || epoch > attempt.ticket.epoch", ""),
  ),
  mutationShownBy(
    search("a reader who outlasts that drop"),
    "transactions, one epoch: an attempt counts as open in a later epoch",
    edit(INTENTS, "read.receipt.epoch <= attempt.ticket.epoch", "true"),
  ),
  mutationShownBy(
    search("a get"),
    "transactions, read again: a reader who finds an attempt closed returns what it has read before",
    edit(INTENTS, "?? this.read(key, reader, hasWaited)", "?? read"),
  ),
  mutationShownBy(
    search("its own repeat"),
    "transactions: a repeat is refused because of the writes of its own first call",
    edit(LEADER, "transaction.retry ?", "false ?"),
  ),
  mutationShownBy(
    search("a put of the first key"),
    "transactions: a leader in doubt removes its intents",
    edit(LEADER, " && step.isRepeat", " && false"),
  ),
  mutationShownBy(
    search("a transaction that only reads"),
    "transactions: one pass over the keys is taken for a snapshot",
    edit(LEADER, "isOnePassEnough(keys) || ", "true || "),
  ),
  mutationShownBy(
    story("in the same millisecond"),
    "transactions: two of the same age wait for each other",
    edit(INTENTS, "id < attempt.id", "false"),
  ),
  mutationShownBy(
    story("upkeep finishes the transaction"),
    "transactions: upkeep leaves what dead leaders have left",
    edit("node/linearizable/linearizable-upkeep.js", "await intents.cleanUp({ rowKey, n });", ""),
  ),
  mutationShownBy(
    story("large commits of dead leaders"),
    "transactions: only upkeep empties a full list of commits",
    edit(LEADER, "void this.intents.cleanUp(first);", ";"),
  ),
  mutationIn(
    LEDGER,
    "transactions: the SDK does not check the keys that a function has only read",
    edit(
      "client/transactions/transact.js",
      "const items = used.map(",
      "const items = used.filter(({ write }) => write).map(",
    ),
  ),
  mutationShownBy(
    story("a page shows a new key"),
    "transactions: a page does not look through intents",
    edit(RANGES, "state.intent !== undefined || ", ""),
  ),
  mutationShownBy(
    story("a page shows a new key"),
    "transactions: a page takes an absent key with an intent for deleted",
    edit("shard-engine/ranges/read-linearizable-range.js", " && !summary.isUnfinished", ""),
  ),
  mutationShownBy(
    {
      file: "linearizable/transactions.test.ts",
      title: "a value that only one replica had accepted",
    },
    "transactions: a page returns the newest state of a key, though it may not be chosen",
    edit(RANGES, "if (!isChosen)", "if (false)"),
  ),
  mutationIn(
    LEDGER,
    "transactions: a vote leaves a cached list of keys as it is",
    edit(
      "shard-engine/cache/committed-row-cache.js",
      "this.#ranges.drop(rowKey);\n        const reply = ",
      "const reply = ",
    ),
  ),
  mutationShownBy(
    story("the feed does not pass a key"),
    "transactions: the feed passes a key with the intent of an open transaction",
    edit(FEED, 'read.type === "ok" && read.isUnsettled', "false"),
  ),
  mutationShownBy(
    story("the feed does not pass a key"),
    "transactions: the feed delivers the old value of a key with an intent",
    edit(FEED, "state.intent === undefined && ", ""),
  ),
  mutationShownBy(
    story("a watch sees a commit"),
    "transactions: a watch waits for an event of a key with an intent",
    edit("node/requests/watches/watches.js", "result.unsettled ?", "false ?"),
  ),
];
