import { ms } from "../words.ts";
import type { Experiment } from "../world/experiment.ts";
import { cutInTwo, holdersOf, lastCall, mendUntil, put, tookMs, valuesAt } from "./acts.ts";
import type { Finding, Scene } from "./scene.ts";

const STRICT = "seat 7";
const SLOPPY = "seat 8";

export const cut: Scene = {
  id: "cut",
  title: "Cut the cluster",
  story:
    "A theatre sells its last seats. Then the wires between its machines are cut: two machines are on one side, three on the other. Alice is on the smaller side, Bob on the larger one.",
  bet: {
    question: "Both want the same seat. Who gets it?",
    choices: [
      "Bob. The smaller side must refuse",
      "Both. Each side sells it",
      "That depends on the rule of the theatre",
    ],
    outcome: (experiment) => (findings(experiment) === undefined ? undefined : 2),
  },
  settings: { seed: 2, nodes: 5, clients: { alice: [STRICT, 0], bob: [STRICT, 1] } },
  keys: [STRICT, SLOPPY],
  show: (key, value) => `${key.replace("seat ", "")}: ${value}`,
  lines: 3,
  steps: [
    {
      text: "After the cut, each side will still work, but not hear the other.",
      button: "Cut the wires",
      beats: [cutInTwo(STRICT)],
    },
    {
      recap: "The sides do not hear each other any more.",
      text: "For seat 7 there is a strict rule: three machines keep each seat, and two of these three must say “ok”.",
      button: "Both book seat 7",
      beats: [
        {
          acts: () => [
            put("alice", STRICT, "Alice", { strict: true }),
            put("bob", STRICT, "Bob", { strict: true }),
          ],
          restMs: 200,
        },
      ],
    },
    {
      text: "For seat 8 there is a loose rule. Any two machines may say “ok”. They tell the others later.",
      button: "Both book seat 8",
      beats: [
        { acts: () => [put("alice", SLOPPY, "Alice"), put("bob", SLOPPY, "Bob")], restMs: 300 },
      ],
    },
    {
      recap: "Both have a ticket for seat 8.",
      text: "What will the two sides say when the wires are mended?",
      button: "Mend the wires",
      beats: mendUntil((experiment) =>
        experiment.primaries(SLOPPY).every((id) => valuesAt(experiment, id, SLOPPY).length === 2),
      ),
    },
  ],
  surprise: findings,
  idea: "During a cut, a store can refuse a write. Or it can accept it, and have two values later. No store escapes this choice. This one lets you choose for each request.",
  question:
    "How many wires between the machines must you cut, until Alice is refused even by the loose rule?",
  answer: "Four: all wires between her machine and the others. Alone, it cannot make two copies.",
  isCause: ({ type }) => type === "cut",
};

function findings(experiment: Experiment): Finding[] | undefined {
  const refused = lastCall(experiment, { client: "alice", key: STRICT });
  const sold = lastCall(experiment, { client: "bob", key: STRICT });
  const both = ["alice", "bob"].map((client) => lastCall(experiment, { client, key: SLOPPY }));
  if (refused?.told === undefined || refused.told.outcome === "ok") return undefined;
  if (sold?.told?.outcome !== "ok" || !both.every((call) => call?.told?.outcome === "ok")) {
    return undefined;
  }
  const holders = holdersOf(experiment, SLOPPY, "Alice");
  const twice = holders.filter((id) => valuesAt(experiment, id, SLOPPY).includes("Bob"));
  if (twice.length === 0) return undefined;
  return [
    {
      subject: STRICT,
      text: `Alice was refused after ${ms(tookMs(refused))}. Only Bob has the seat.`,
      fromMs: refused.beganMs,
      toMs: sold.endMs! + 100,
    },
    {
      subject: SLOPPY,
      text: `Both were told “ok”. Now ${twice.length} machines hold two names for one seat.`,
      fromMs: both[0]!.beganMs,
    },
  ];
}
