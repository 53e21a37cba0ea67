import {
  edit,
  type Mutation,
  mutationIn,
  mutationShownBy,
  type ScenarioName,
  type Setting,
} from "./mutation.ts";

const LINEARIZABLE: Setting = { linearizable: true };

const RULES = "caspaxos/linearizable/rules.js";

function scenarioOf(rule: number): ScenarioName {
  return { file: "linearizable/linearizable-rules.test.ts", title: `rule ${rule}:` };
}

const STATE = "quorum/linearizable/linearizable-state.js";
const floors = (title: string): ScenarioName => ({ file: "linearizable/floors.test.ts", title });
const dormant = (title: string): ScenarioName => ({
  file: "linearizable/dormant-keys.test.ts",
  title,
});
const givenUp = (title: string): ScenarioName => ({
  file: "linearizable/given-up-writes.test.ts",
  title,
});

/** The rules of linearizable keys, taken away one by one (see `LINEARIZABLE_RULES`). */
export const LINEARIZABLE_MUTATIONS: readonly Mutation[] = [
  mutationShownBy(
    floors("after its retry was forgotten"),
    "floors: a key takes a write although it has forgotten operations above the floor",
    edit(STATE, "!isUnlisted && mayHaveForgotten(state, operationId, floor)", "false"),
  ),
  mutationShownBy(
    givenUp("cannot tell of"),
    "floors: a key that cannot tell leaves the write to a coordinator with a longer memory",
    edit(STATE, "withVoid(state, floor + 1)", "state"),
  ),
  mutationIn(
    LINEARIZABLE,
    "floors: a write does not make void what its store has given up",
    edit("client/links/write-floor.js", "voidBelow: this.#voidBelow, ", ""),
  ),
  mutationShownBy(
    floors("a busy program"),
    "floors: a key does not look at the dates of what it has forgotten",
    edit(STATE, "epochOf(lowest) < fromEpoch", "true"),
  ),
  mutationShownBy(
    floors("a made-up floor"),
    "floors: a coordinator follows any floor with all its keys",
    edit("quorum/linearizable/counters.js", "counter % COUNTERS <= HALF", "true"),
  ),
  mutationShownBy(
    floors("whose retry was refused"),
    "floors: a key is created although it was present since the floor",
    edit(STATE, "hasForgotten || wasPresent", "hasForgotten"),
  ),
  mutationShownBy(
    floors("whose retry was refused"),
    "floors: a retry is refused in a round below its floor",
    edit(STATE, "counter <= floor", "false"),
    edit("quorum/linearizable/linearizable-rounds.js", "<= floors.ofRetries", "< 0"),
  ),
  mutationShownBy(
    floors("writes nothing"),
    "floors: a refusal for a version trusts the coordinator's memory",
    edit("quorum/linearizable/linearizable-rounds.js", "areAlike(verdict.ballot, ballot)", "true"),
  ),
  mutationShownBy(
    scenarioOf(1),
    "rule 1: the ballots of a linearizable key do not begin with the epoch",
    edit(
      "quorum/linearizable/round.js",
      "Math.max(LINEARIZABLE_RULES.firstCounter(epoch), told)",
      "told",
    ),
  ),
  mutationShownBy(
    scenarioOf(2),
    "rule 2: rounds of linearizable keys go on in a new epoch",
    edit(RULES, "return epochOfRound === epoch;", "return true;"),
  ),
  mutationIn(
    LINEARIZABLE,
    "rule 3: one acceptance is enough for a linearizable key",
    edit(RULES, "return coversMajorities(writeGroups, accepted, n);", "return accepted.size > 0;"),
  ),
  mutationIn(
    LINEARIZABLE,
    "rule 3: one promise is enough for a linearizable key",
    edit(RULES, "return coversMajorities(readGroups, promised, n);", "return promised.size > 0;"),
  ),
  mutationIn(
    LINEARIZABLE,
    "rule 4: a vote for a linearizable key is answered before it is durable",
    edit(
      "node/linearizable/linearizable-key-service.js",
      "onStaged: (staged) => {",
      'onStaged: (staged) => { if (staged.type === "voted") { answer(staged.reply); answer = () => {}; }',
    ),
  ),
  mutationShownBy(
    scenarioOf(5),
    "rule 5: a node that lost its disk votes for linearizable keys at once",
    edit(RULES, "recovery === undefined || (recovery > 0 && recovery <= epoch)", "true"),
  ),
  mutationShownBy(
    scenarioOf(6),
    "rule 6: a node that recovers answers reads of linearizable keys",
    edit(RULES, "return recovery === undefined;", "return true;"),
  ),
  mutationShownBy(
    scenarioOf(7),
    "rule 7: a read of a linearizable key returns the newest of two answers",
    edit(RULES, "return coversMajorities(writeGroups, alike, n);", "return true;"),
    edit(RULES, "this.epochOf(ballot) !== epoch)", "false)"),
  ),
  mutationShownBy(
    dormant("only two of three primaries"),
    "rule 7: a read returns an older ballot that a majority has",
    edit(RULES, "return primaries.every(", "return primaries.slice(0, 2).every("),
  ),
  mutationShownBy(
    dormant("primaries that have promised a round"),
    "rule 7: a read returns an older ballot in spite of a promise",
    edit(RULES, " && dormant.has(node)", ""),
  ),
  mutationShownBy(
    dormant("an old disk does not bring back"),
    "rule 7: a recovery keeps a proposal of an old disk that no source has",
    edit(
      "node/linearizable/linearizable-copier.js",
      "own.ballot) >= 0)",
      "own.ballot) >= -Infinity)",
    ),
  ),
  mutationShownBy(
    scenarioOf(8),
    "rule 8: a copy of a linearizable key is taken in spite of a promise",
    edit(RULES, "this.epochOf(copy) < epoch || compareBallots(copy, promised) >= 0", "true"),
  ),
  mutationShownBy(
    scenarioOf(9),
    "rule 9: a deleted linearizable key is dropped in the same epoch",
    edit(RULES, "epoch > agreedIn && this.epochOf(promised) < epoch", "true"),
    edit("node/linearizable/linearizable-upkeep.js", " && before.agreedIn < epoch", ""),
  ),
  mutationShownBy(
    { file: "collection/absent-linearizable-keys.test.ts", title: "after the grace period" },
    "erasure: a few deleted linearizable keys get no epoch",
    edit("node/linearizable/linearizable-upkeep.js", "this.#waiting.sinceMs >= graceMs", "0 < 0"),
  ),
];
