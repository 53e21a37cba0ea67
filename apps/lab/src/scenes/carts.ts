import type { Experiment } from "../world/experiment.ts";
import { cutInTwo, get, lastCall, mendUntil, put, untilCalm, valuesAt } from "./acts.ts";
import type { Finding, Scene } from "./scene.ts";

const KEY = "cart";

/** What a client has read last, and one thing more. */
function cartOf(experiment: Experiment, client: string, thing: string): string {
  const told = lastCall(experiment, { client, kind: "get", key: KEY })?.told;
  const read = told !== undefined && "values" in told ? told.values : [];
  const things = new Set(read.flatMap((value) => value.split(", ")));
  return [...things, ...(thing === "" ? [] : [thing])].join(", ");
}

export const carts: Scene = {
  id: "carts",
  title: "Two carts",
  story:
    "Ann and Ben share a shopping cart. There is milk in it. Then the wires between them are cut, and they go on shopping.",
  bet: {
    question: "Ann adds eggs. Ben adds bread. What is there when the wires are mended?",
    choices: ["Milk and eggs", "Milk and bread", "Two carts, side by side"],
    outcome: (experiment) => (siblings(experiment) === undefined ? undefined : 2),
  },
  settings: { seed: 5, nodes: 5, clients: { ann: [KEY, 0], ben: [KEY, 1] } },
  keys: [KEY],
  lines: 2,
  steps: [
    {
      text: "First, Ann will put milk into the empty cart. Then both will look into it.",
      button: "Put milk into the cart",
      beats: [
        { acts: () => [put("ann", KEY, "milk", { w: 3 })] },
        { acts: () => [get("ann", KEY), get("ben", KEY)] },
      ],
    },
    {
      text: "After the cut, Ann will add eggs. Ben will not see them, and add bread.",
      button: "Cut, and go on shopping",
      beats: [
        cutInTwo(KEY),
        { acts: (experiment) => [put("ann", KEY, cartOf(experiment, "ann", "eggs"))] },
        { acts: () => [get("ben", KEY)] },
        {
          acts: (experiment) => [put("ben", KEY, cartOf(experiment, "ben", "bread"))],
          restMs: 200,
        },
      ],
    },
    {
      recap: "Each side has a cart of its own.",
      text: "When the wires are mended, the machines will exchange what they have.",
      button: "Mend the wires",
      beats: mendUntil((experiment) =>
        experiment.primaries(KEY).every((id) => valuesAt(experiment, id, KEY).length === 2),
      ),
    },
    {
      recap: "Each machine that keeps the carts has both now.",
      text: "Let Ann read the cart, and put everything that she finds into one.",
      button: "Ann tidies up",
      beats: [
        { acts: () => [get("ann", KEY)] },
        {
          acts(experiment) {
            const cart = cartOf(experiment, "ann", "");
            return cart === "" ? [] : [put("ann", KEY, cart, { w: 3 })];
          },
        },
      ],
    },
  ],
  surprise(experiment): Finding[] | undefined {
    const two = siblings(experiment);
    const [a] = experiment.primaries(KEY);
    const left = valuesAt(experiment, a!, KEY);
    if (two === undefined || left.length !== 1) return undefined;
    const tidied = lastCall(experiment, { client: "ann", kind: "put" })!;
    return [
      { subject: "Mended", text: `Ann read two carts: “${two.join("” and “")}”.` },
      {
        subject: "Tidied",
        text: `She wrote “${left[0]}”. It replaced both, because she had seen both.`,
        fromMs: tidied.beganMs,
      },
    ];
  },
  twin: {
    what: "in a store that keeps only the last write",
    settings: { mode: "lww" },
    steps: 3,
    tell: (experiment) =>
      `One cart is left: “${valuesAt(experiment, experiment.primaries(KEY)[0]!, KEY).join("” and “")}”. The other one is gone, though its owner was told “ok”.`,
  },
  idea: "Each write says what its writer had seen. So the store knows which write comes after which. If neither writer has seen the other, it keeps both values. They are called siblings. They stay until somebody has read both, and writes.",
  question:
    "Cut the wires again. Let Ann and Ben write as often as you like. Then mend the wires. How many carts are there?",
  answer:
    "Two. A write replaces only what its writer has read or written before. So Ann cannot replace Ben’s cart without having read it. There is one exception: a write that ended “in doubt” may stay as a cart of its own. That happens only in the first seconds after a cut.",
  trials: [
    { button: "Cut the same wires", beats: [cutInTwo(KEY)] },
    {
      button: "Mend them, and let time run",
      beats: [{ acts: () => [{ type: "heal" }], restMs: 5_000 }, untilCalm],
    },
  ],
  isCause: ({ type }) => type === "cut",
};

/** The two carts that Ann has read at once. */
function siblings(experiment: Experiment): readonly string[] | undefined {
  for (const { client, told } of experiment.calls) {
    if (client === "ann" && told !== undefined && "values" in told && told.values.length > 1) {
      return told.values;
    }
  }
  return undefined;
}
