import { edit, type Mutation, mutationIn, mutationShownBy } from "./mutation.ts";

const CHOICE = "client/links/node-choice.js";
const SAVER = "backup/save/cluster-saver.js";
const SEEDS = { backup: true, operations: 150 } as const;

function bug(title: string, name: string, ...change: Parameters<typeof edit>): Mutation {
  const scenario = { file: "backup/bad-days.test.ts", title };
  return mutationShownBy(scenario, `bad day: ${name}`, edit(...change));
}

/** Bugs for the rules of `NodeChoice`, and for backups without a majority. */
export const BAD_DAY_MUTATIONS: readonly Mutation[] = [
  bug(
    "goes around a node",
    "a command stays with a first node that is cut off",
    CHOICE,
    "if (this.#isAsWanted(first))",
    "if (true)",
  ),
  bug(
    "goes around a node",
    "a command looks for a majority only at the given addresses",
    CHOICE,
    "if (findsMembers)",
    "if (false)",
  ),
  bug(
    "was cut off during the backup",
    "an incomplete answer is taken as it is",
    CHOICE,
    "unread.nodes.length === 0",
    "true",
  ),
  bug(
    "one broken link",
    "an incomplete answer counts if its node hears a majority",
    CHOICE,
    "unread.isComplete && ",
    "",
  ),
  bug(
    "stays on one side",
    "a follower asks both sides of a cut",
    CHOICE,
    "this.#isOnSide(address) ? 2 : 1",
    "1",
  ),
  bug(
    "finds the majority",
    "a follower without a majority looks for none",
    CHOICE,
    " || !this.#hearsMajority(address)",
    "",
  ),
  bug(
    "each side of a split",
    "the side that the operator names is not saved",
    CHOICE,
    "? 3 + side : side",
    "? side : side",
  ),
  bug(
    "each side of a split",
    "the files of one side replace those of the other",
    SAVER,
    " && unread.every((id) => unreadThen.includes(id))",
    "",
  ),
  bug(
    "as fast as usual",
    "a backup says only at its end what it lacks",
    SAVER,
    "if (page.incomplete.length > 0)",
    "if (false)",
  ),
  bug(
    "as fast as usual",
    "a base waits for an epoch that needs a majority",
    "node/features/backup/common/epoch-steps.js",
    "!(await ringRegister.hasMajority([self, ...peers.up()]))",
    "false",
  ),
  mutationIn(
    SEEDS,
    "bad day: under load, a backup takes any answer of any node",
    edit(CHOICE, "unread.nodes.length === 0", "true"),
    edit(CHOICE, "!view.silent.includes(id)", "true"),
  ),
  mutationIn(
    SEEDS,
    "bad day: under load, a backup without a majority drops the pages that are incomplete",
    edit(
      SAVER,
      "writer.write(page.rows)",
      "writer.write(page.incomplete.length > 0 ? [] : page.rows)",
    ),
  ),
];
