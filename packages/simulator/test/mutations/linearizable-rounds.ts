// The rules of docs/internals/linearizable-rounds.md: the numbered rules, and the tables of floors and of reads after a
// new epoch.
import { edit, type Mutation, mutation, scenario, unitTest } from "./mutation.ts";

export const LINEARIZABLE_ROUNDS: readonly Mutation[] = [
  mutation(
    "rule 1: ballots are compared by the epoch first",
    scenario("linearizable/linearizable-rules", "rule 1:"),
    edit(
      "quorum/linearizable/round.js",
      "Math.max(LINEARIZABLE_RULES.firstCounter(epoch), told)",
      "told",
    ),
  ),
  mutation(
    "rule 2: all votes of a round belong to one epoch",
    scenario("linearizable/linearizable-rules", "rule 2:"),
    edit("caspaxos/linearizable/rules.js", "return epochOfRound === epoch;", "return true;"),
  ),
  mutation(
    "rule 3: acceptances need a majority",
    scenario("linearizable/linearizable-rounds", "is in doubt if its proposal was sent"),
    edit(
      "caspaxos/linearizable/rules.js",
      "return coversMajorities(writeGroups, accepted, n);",
      "return accepted.size > 0;",
    ),
  ),
  mutation(
    "rule 4: a vote is durable before it is answered",
    scenario("linearizable/linearizable-rounds", "the commit of its proposal has failed"),
    edit(
      "node/linearizable/linearizable-key-service.js",
      "onStaged: (staged) => {",
      'onStaged: (staged) => { if (staged.type === "voted") { answer(staged.reply); answer = () => {}; }',
    ),
  ),
  mutation(
    "rule 5: a replica that may have forgotten votes waits for a new epoch",
    scenario("linearizable/linearizable-rules", "rule 5:"),
    edit(
      "caspaxos/linearizable/rules.js",
      "recovery === undefined || (recovery > 0 && recovery <= epoch)",
      "true",
    ),
  ),
  mutation(
    "rule 6: a recovering replica answers no read",
    scenario("linearizable/linearizable-rules", "rule 6:"),
    edit("caspaxos/linearizable/rules.js", "return recovery === undefined;", "return true;"),
  ),
  mutation(
    "rule 7: a read returns only what a majority has accepted",
    scenario("linearizable/linearizable-rules", "rule 7:"),
    edit(
      "caspaxos/linearizable/rules.js",
      "return coversMajorities(writeGroups, alike, n);",
      "return true;",
    ),
    edit("caspaxos/linearizable/rules.js", "this.epochOf(ballot) !== epoch)", "false)"),
  ),
  mutation(
    "rule 8: a copy is treated like a late proposal",
    scenario("linearizable/linearizable-rules", "rule 8:"),
    edit(
      "caspaxos/linearizable/rules.js",
      "this.epochOf(copy) < epoch || compareBallots(copy, promised) >= 0",
      "true",
    ),
  ),
  mutation(
    "rule 9: a deleted key is dropped in a later epoch",
    scenario("linearizable/linearizable-rules", "rule 9:"),
    edit(
      "caspaxos/linearizable/rules.js",
      "epoch > agreedIn && this.epochOf(promised) < epoch",
      "true",
    ),
    edit("node/linearizable/linearizable-upkeep.js", " && before.agreedIn < epoch", ""),
  ),
  mutation(
    "a read returns an older ballot only if every primary has it",
    scenario("linearizable/dormant-keys", "only two of three primaries"),
    edit(
      "caspaxos/linearizable/rules.js",
      "return primaries.every(",
      "return primaries.slice(0, 2).every(",
    ),
  ),
  mutation(
    "a read returns an older ballot only if the key is dormant",
    scenario("linearizable/dormant-keys", "primaries that have promised a round"),
    edit("caspaxos/linearizable/rules.js", " && dormant.has(node)", ""),
  ),
  mutation(
    "a recovery replaces an old proposal that no source has",
    scenario("linearizable/dormant-keys", "an old disk does not bring back"),
    edit(
      "node/linearizable/linearizable-copier.js",
      "own.ballot) >= 0)",
      "own.ballot) >= -Infinity)",
    ),
  ),
  mutation(
    "a write gets a version above its floor",
    unitTest("quorum/src/linearizable/floors", "strikes once at most"),
    edit("quorum/linearizable/linearizable-state.ts", ", (sinceVersion ?? 0) + 1)", ")"),
  ),
  mutation(
    "a write with a floor is applied only while the key knows that it is new",
    scenario("linearizable/floors", "after its retry was forgotten"),
    edit(
      "quorum/linearizable/linearizable-state.js",
      "!isUnlisted && mayHaveForgotten(state, operationId, floor)",
      "false",
    ),
  ),
  mutation(
    "the delete of an absent key is listed",
    unitTest("quorum/src/linearizable/floors", "strikes once at most"),
    edit(
      "quorum/linearizable/linearizable-state.ts",
      "(sinceVersion !== undefined && ifVersion === undefined)",
      "false",
    ),
  ),
  mutation(
    "a key is created only if it has been absent since the floor",
    scenario("linearizable/floors", "whose retry was refused"),
    edit("quorum/linearizable/linearizable-state.js", "hasForgotten || wasPresent", "hasForgotten"),
  ),
  mutation(
    "a retry finds the key present only in a round above its floor",
    scenario("linearizable/floors", "whose retry was refused"),
    edit("quorum/linearizable/linearizable-state.js", "counter <= floor", "false"),
    edit("quorum/linearizable/linearizable-rounds.js", "<= floors.ofRetries", "< 0"),
  ),
  mutation(
    "a key that cannot tell what became of a write makes it void",
    scenario("linearizable/given-up-writes", "cannot tell of"),
    edit("quorum/linearizable/linearizable-state.js", "withVoid(state, floor + 1)", "state"),
  ),
  mutation(
    "the later writes of a store make void what it has given up",
    scenario("linearizable/given-up-writes", "a put that has timed out loses"),
    edit("client/links/write-floor.js", "voidBelow: this.#voidBelow, ", ""),
  ),
];
