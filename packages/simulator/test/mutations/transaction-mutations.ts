import { edit, type Mutation, mutationIn, mutationShownBy, type ScenarioName } from "./mutation.ts";

const STEPS = "quorum/transactions/steps.js";
const INTENTS = "quorum/transactions/intents.js";
const LEADER = "quorum/transactions/transactions.js";
const STATE = "quorum/linearizable/linearizable-state.js";
const RANGES = "node/linearizable/linearizable-ranges.js";
const FEED = "node/feed/linearizable-state-reader.js";
const LEDGER = { transactions: true, operations: 300 };

const search = (title: string): ScenarioName => ({ file: "transaction-orders.test.ts", title });
const story = (title: string): ScenarioName => ({ file: "dead-leaders.test.ts", title });

/** The rules of transactions, taken away one by one (see `steps.ts`), and those of their pages and their feed. */
export const TRANSACTION_MUTATIONS: readonly Mutation[] = [
  mutationShownBy(
    search("a put of a checked key"),
    "transactions 1: a key that is only checked gets no intent",
    edit(
      STEPS,
      "{ ...done, state: { ...before, intent } }",
      "intent.write ? { ...done, state: { ...before, intent } } : done",
    ),
  ),
  mutationShownBy(
    search("a put of another key"),
    "transactions 2: a write passes an intent",
    edit(STATE, "if (state.intent !== undefined)", "if (false)"),
  ),
  mutationShownBy(
    story("a value does not expire under an intent"),
    "transactions 2: a value expires under an intent",
    edit("quorum/linearizable/linearizable-rounds.js", " || state.intent !== undefined", ""),
  ),
  mutationShownBy(
    search("a put of another key"),
    "transactions 3: a rival removes an intent without a word to the first key",
    edit(INTENTS, "return this.close(key, attempt, deadlineMs);", "return 0;"),
  ),
  mutationShownBy(
    search("a get"),
    "transactions 4: a commit does not close its own attempt",
    edit(STEPS, "withChange(closed, ", "withChange(before, "),
  ),
  mutationShownBy(
    search("a put of the first key"),
    "transactions 5: a write of the first key drops its list",
    edit(STATE, "{ ...before, ...state }", "{ closed: before.closed, ...state }"),
  ),
  mutationShownBy(
    search("a put of the first key"),
    "transactions 5: a write of the first key drops its closed ticket",
    edit(STATE, "{ ...before, ...state }", "{ ...before, ...state, closed: undefined }"),
  ),
  mutationShownBy(
    search("upkeep"),
    "transactions 6: a commit leaves the list although one of its intents is left",
    edit(INTENTS, "failures.every((failure) => failure === undefined)", "true"),
  ),
  mutationShownBy(
    search("a put of another key"),
    "transactions 7: a late intent takes effect again",
    edit(STEPS, "version <= state.version", "version === 0"),
  ),
  mutationShownBy(
    search("the drop of its first key"),
    "transactions 8: an attempt commits in a later epoch",
    edit(STEPS, " || epoch > attempt.ticket.epoch", ""),
  ),
  mutationShownBy(
    search("a reader who outlasts that drop"),
    "transactions 8: an attempt counts as open in a later epoch",
    edit(INTENTS, "read.receipt.epoch <= attempt.ticket.epoch", "true"),
  ),
  mutationShownBy(
    search("a get"),
    "transactions 9: a reader who finds an attempt closed returns what it has read before",
    edit(INTENTS, "?? this.read(key, deadlineMs)", "?? read"),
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
    edit(LEADER, "isOneEnough || ", "true || "),
  ),
  mutationShownBy(
    story("in the same millisecond"),
    "transactions: two of the same age wait for each other",
    edit(INTENTS, "id < attempt.id", "false"),
  ),
  mutationShownBy(
    story("upkeep finishes the transaction"),
    "transactions: upkeep leaves what dead leaders have left",
    edit(
      "node/linearizable/linearizable-upkeep.js",
      "isUnfinished && !this.#loop.isStopped",
      "false",
    ),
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
      "client/core/transactions/transact.js",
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
    { file: "transactions.test.ts", title: "a value that only one replica had accepted" },
    "transactions: a page returns the newest state of a key, though it may not be chosen",
    edit(RANGES, "if (!isChosen)", "if (false)"),
  ),
  mutationIn(
    LEDGER,
    "transactions: a vote leaves a cached list of keys as it is",
    edit(
      "shard-engine/cache/committed-row-cache.js",
      'this.#ranges.drop(row);\n        if (step === "prepare")',
      'if (step === "prepare")',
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
