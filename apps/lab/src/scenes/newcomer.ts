import { ms } from "../words.ts";
import type { Experiment } from "../world/experiment.ts";
import { get, put } from "./acts.ts";
import type { Finding, Scene } from "./scene.ts";

const KEYS = [..."ABCDEFGHIJKLMNOP"];
const NEWCOMER = "n6";
const COPIES = 3 * KEYS.length;

function copies(experiment: Experiment): number {
  return experiment.nodes.reduce((sum, id) => sum + experiment.keysOn(id).length, 0);
}

/** Copies that a machine has now and had not before the newcomer came. */
function gained(experiment: Experiment, node: string): number {
  const before = new Set(experiment.heldBefore.get(node));
  return experiment.keysOn(node).filter((key) => !before.has(key)).length;
}

export const newcomer: Scene = {
  id: "newcomer",
  title: "A sixth machine",
  story:
    "Five machines keep the letters A to P, each letter on three machines. That makes 48 copies. Now a sixth machine is added. It is to keep its share of them.",
  bet: {
    question: "How many of the 48 copies have to move?",
    choices: ["Six to ten", "About half", "Nearly all"],
    outcome(experiment) {
      const moved = experiment.nodes.reduce((sum, id) => sum + gained(experiment, id), 0);
      if (moved < 6) return undefined;
      return moved <= 10 ? 0 : moved <= (3 * COPIES) / 4 ? 1 : 2;
    },
  },
  settings: { seed: 18, nodes: 6, owners: 5, partitions: 128, clients: { alice: "n1", bob: "n3" } },
  keys: KEYS,
  showsKeys: true,
  lines: 1,
  haste: 4,
  steps: [
    {
      text: "The store computes from the name of a key which machines keep it. So nobody needs a list.",
      button: "Write the sixteen letters",
      beats: [{ acts: () => KEYS.map((key) => put("alice", key, key, { w: 3 })), restMs: 200 }],
    },
    {
      recap: `${NEWCOMER} is empty.`,
      text: `While ${NEWCOMER} gets its share, Bob will read all letters.`,
      button: "Give it its share",
      beats: [
        { acts: () => [{ type: "join", node: NEWCOMER }], until: () => true, restMs: 200 },
        { acts: () => KEYS.map((key) => get("bob", key)) },
        {
          acts: () => [],
          until: (experiment) =>
            experiment.keysOn(NEWCOMER).length > 0 &&
            experiment.scenario.cluster.ring.record.phase === "stable" &&
            copies(experiment) === COPIES,
          restMs: 100,
        },
      ],
    },
  ],
  surprise(experiment): Finding[] | undefined {
    const share = gained(experiment, NEWCOMER);
    const elsewhere = experiment.nodes
      .filter((id) => id !== NEWCOMER)
      .reduce((sum, id) => sum + gained(experiment, id), 0);
    const joined = experiment.timeline.find(({ act }) => act.type === "join");
    if (joined === undefined || share === 0 || copies(experiment) !== COPIES) return undefined;
    const reads = experiment.calls.filter(({ kind }) => kind === "get");
    const answered = reads.filter(({ told }) => told?.outcome === "ok").length;
    return [
      {
        subject: "Moved",
        text: `${share} copies went to ${NEWCOMER}, and ${elsewhere === 0 ? "none" : elsewhere} to any other machine.`,
        fromMs: joined.atMs,
      },
      {
        subject: "Time",
        text: `It took ${ms(experiment.elapsedMs - joined.atMs)}. Meanwhile ${answered} of ${reads.length} reads were answered.`,
      },
    ];
  },
  idea: "A simple rule is “hash of the key modulo number of machines”. Then a sixth machine moves nearly everything. With consistent hashing, each machine gives up a little, and only the new one gets something.",
  question: `Switch n2 off. Does ${NEWCOMER} still get its share?`,
  answer:
    "Yes. Each letter is on two other machines as well, and they send it. But the change is finished only when n2 is back.",
  triedBeforeStep: 2,
  isCause: ({ type }) => type === "join",
};
