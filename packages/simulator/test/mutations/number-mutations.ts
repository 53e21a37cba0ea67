import { edit, type Mutation, mutationIn, mutationShownBy } from "./mutation.ts";

const STATE = "quorum/linearizable/linearizable-state.js";
const SEEDS = { numbers: true, operations: 150 };

/** Bugs in the increments of linearizable keys. */
export const NUMBER_MUTATIONS: readonly Mutation[] = [
  mutationIn(
    SEEDS,
    "numbers: the refusal of a retry is not listed, so its first attempt counts later",
    edit(STATE, "!change.retry && basedOn === undefined", "true"),
  ),
  mutationIn(
    SEEDS,
    "numbers: a repeat is told the newest number of its key",
    edit(STATE, "changes.find((each) => each.version === version)", "changes.at(-1)"),
  ),
  mutationIn(
    SEEDS,
    "numbers: a number above its maximum cannot move towards it",
    edit("quorum/linearizable/increment.js", "(sum <= max || by < 0)", "sum <= max"),
  ),
  mutationShownBy(
    { file: "linearizable/numbers.test.ts", title: "a repeat in another process" },
    "numbers: a process that does not know an operation repeats it with a floor of its own",
    edit(
      "client/buckets/increments.js",
      "if (isFloorGiven)",
      "if (isLookUp) conditions = undefined; if (isFloorGiven)",
    ),
  ),
  mutationShownBy(
    { file: "linearizable/numbers.test.ts", title: "begins anew when its time is over" },
    "numbers: an increment without a ttl removes the expiry of its key",
    edit(STATE, "before.content?.expiresAtMs ?? (ttlMs", "(ttlMs"),
  ),
];
