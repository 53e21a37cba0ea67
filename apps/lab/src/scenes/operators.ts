import { ms } from "../words.ts";
import type { Act } from "../world/act.ts";
import { type Experiment, endOf } from "../world/experiment.ts";
import { NOTICED_MS } from "../world/player.ts";
import { areOrdersAnswered, part } from "./acts.ts";
import type { Finding, Scene } from "./scene.ts";

const FEW = ["n1", "n2"];
const MOST = ["n3", "n4", "n5", "n6", "n7"];

/** Whether every machine knows the same ring, and no change is under way. */
function isAtRest({ scenario, nodes }: Experiment): boolean {
  const rings = nodes.map((id) => scenario.machine(id).storageNode?.ring?.record);
  return rings.every((ring) => ring?.phase === "stable" && ring.epoch === rings[0]?.epoch);
}

export const bothOrders = (): Act[] => [
  { type: "order", client: "ann", node: "n6" },
  { type: "order", client: "ben", node: "n7" },
];

export const operators: Scene = {
  id: "operators",
  title: "Two operators",
  story:
    "Five machines keep the data. Two more, n6 and n7, are empty. Ann orders one machine to add n6. At the same moment, Ben orders another machine to add n7. No machine is in charge.",
  bet: {
    question: "What happens to the two orders?",
    choices: [
      "Both are carried out",
      "One is carried out, the other is refused",
      "Each machine follows the order that it hears first",
    ],
    outcome({ orders }) {
      const ends = orders.map(endOf).sort().join();
      return ["done,done", "done,refused"].indexOf(ends);
    },
    decidedInStep: 1,
  },
  settings: { seed: 18, nodes: 7, owners: 5, clients: { ann: "n1", ben: "n4" } },
  keys: [],
  showsRing: true,
  lines: 1,
  steps: [
    {
      text: "The ring is the list of who keeps what. Each machine has a copy of it, with a number. A new ring counts only if a majority of the machines that keep data agrees.",
      button: "Give both orders",
      beats: [
        { acts: bothOrders, until: areOrdersAnswered },
        { acts: () => [], until: isAtRest, restMs: 100 },
      ],
    },
    {
      recap: "Six machines keep data now.",
      text: "Next, the wires will be cut: n1 and n2 will be on Ann’s side, and the others on Ben’s. Then both will order to add n7.",
      button: "Cut, and order again",
      beats: [
        { acts: () => part(FEW, MOST), restMs: NOTICED_MS },
        { acts: () => [{ type: "order", client: "ann", node: "n7" }], until: areOrdersAnswered },
        {
          acts: () => [{ type: "order", client: "ben", node: "n7" }],
          until: areOrdersAnswered,
          restMs: 100,
        },
      ],
    },
  ],
  surprise({ orders }): Finding[] | undefined {
    const [, , few, most] = orders;
    const won = orders.slice(0, 2).find(({ outcome }) => outcome === "done");
    const lost = orders.slice(0, 2).find(({ outcome }) => outcome?.startsWith("refused"));
    if (won === undefined || lost === undefined) return undefined;
    if (few?.outcome === "done" || most?.outcome !== "done") return undefined;
    return [
      {
        subject: "At once",
        text: `${won.node} was added. ${lost.node} was refused after ${ms(lost.endMs! - lost.beganMs)}, because another change was in progress.`,
        fromMs: won.beganMs,
      },
      {
        subject: "Cut",
        text: `Ann’s two machines tried for ${ms(few!.endMs! - few!.beganMs)}, and changed nothing. Ben’s four needed ${ms(most.endMs! - most.beganMs)}.`,
        fromMs: few!.beganMs,
      },
    ];
  },
  idea: "Data can be written on both sides of a cut, because two values can be merged later. Two rings cannot be merged. So a new ring needs a majority, and only one side of a cut can have it.",
  question: "What happens if there are three of the six machines on each side?",
  answer:
    "Nobody can add a machine, because neither side has more than half of them. That is why an odd number of machines is better.",
  triedBeforeStep: 2,
  trials: [
    {
      button: "Cut three from three, and order",
      beats: [
        { acts: () => part(["n1", "n2", "n3"], ["n4", "n5", "n6", "n7"]), restMs: NOTICED_MS },
        {
          acts: () => [
            { type: "order", client: "ann", node: "n7" },
            { type: "order", client: "ben", node: "n7" },
          ],
          until: areOrdersAnswered,
          restMs: 100,
        },
      ],
    },
  ],
  isCause: ({ type }) => type === "order",
};
