import { list, shortName } from "../words.ts";
import type { Experiment } from "../world/experiment.ts";
import { during, get, lastCall, put, valuesAt } from "./acts.ts";
import type { Finding, Scene } from "./scene.ts";

const NAMED = "table 4";
const ANEW = "table 9";

/** The names of the orders for a table. Two orders of one name are one order. */
function names(experiment: Experiment, key: string): string[] {
  const rows = experiment.nodes.flatMap((id) => experiment.held(id, key));
  const versions = rows.flatMap((row) => row.versions);
  return [...new Set(versions.map(({ operation }) => shortName(operation)))];
}

/** How often an order stands at the machine that keeps it first. */
function count(experiment: Experiment, key: string): number {
  return valuesAt(experiment, experiment.primaries(key)[0]!, key).length;
}

export const again: Scene = {
  id: "again",
  title: "Send it again",
  story:
    "Alice, a waitress, sends orders to the kitchen. She orders a tea for table 4. The answer gets lost on its way back. So she does what everybody does: she sends the order again.",
  bet: {
    question: "How many teas come?",
    choices: ["One", "Two", "That depends on how she sends it"],
    outcome: (experiment) =>
      count(experiment, NAMED) === 1 && count(experiment, ANEW) === 2 ? 2 : undefined,
  },
  settings: { seed: 10, nodes: 5, clients: { alice: "n1" } },
  keys: [NAMED, ANEW],
  show: (key, value) => `${key.replace("table ", "")}: ${value}`,
  lines: 3,
  steps: [
    {
      text: "The order will go through. Only the answer will be lost.",
      button: "Order a tea for table 4",
      beats: [
        { acts: () => [get("alice", "kitchen")] },
        {
          acts: () => [{ type: "hold", from: "n1", to: "alice" }, put("alice", NAMED, "tea")],
          restMs: 200,
        },
        { acts: () => [{ type: "mend", from: "n1", to: "alice" }], restMs: 200 },
      ],
    },
    {
      recap: (experiment) =>
        `“In doubt.” Her order has a name that no other order has: ${list(names(experiment, NAMED))}.`,
      text: "Let her send the order again, with the same name.",
      button: "Send the same order again",
      beats: [{ acts: () => [{ type: "retry", client: "alice" }], restMs: 200 }],
    },
    {
      text: "Table 9 wants tea as well, and the answer will get lost again. But this time she will write a new order instead.",
      button: "Order for table 9, twice",
      beats: [
        { acts: () => [get("alice", "kitchen")] },
        {
          acts: () => [{ type: "hold", from: "n1", to: "alice" }, put("alice", ANEW, "tea")],
          restMs: 200,
        },
        { acts: () => [{ type: "mend", from: "n1", to: "alice" }], restMs: 200 },
        { acts: () => [put("alice", ANEW, "tea", { isBlind: true })], restMs: 200 },
      ],
    },
  ],
  surprise(experiment): Finding[] | undefined {
    if (count(experiment, NAMED) !== 1 || count(experiment, ANEW) !== 2) return undefined;
    const named = lastCall(experiment, { key: NAMED })!;
    const anew = lastCall(experiment, { key: ANEW })!;
    const first = experiment.calls.find(({ key }) => key === NAMED)!;
    if (first.told?.outcome !== "inDoubt" || named.told?.outcome !== "ok") return undefined;
    return [
      {
        subject: NAMED,
        text: `One tea. ${list(named.told.acknowledged)} knew the name ${list(names(experiment, NAMED))}, and said “ok” without writing anything.`,
        ...during(named, 100),
      },
      {
        subject: ANEW,
        text: `Two teas, side by side, with two names: ${list(names(experiment, ANEW))}. Nobody can tell whether they were meant to be one.`,
        ...during(anew, 100),
      },
    ];
  },
  idea: "Nobody can make a message arrive exactly once. But you can send it until somebody answers. If it has a name, the second copy changes nothing. Such a request is called idempotent. The store’s clients do this by themselves.",
  question:
    "n2 was the first to write down the order for table 4. Switch n2 off, and send the order again. How many teas come now?",
  answer: "Still one. The two other machines have the order as well, with its name.",
  triedBeforeStep: 2,
  isCause: ({ type }) => type === "hold",
};
