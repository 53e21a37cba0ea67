import { ms } from "../words.ts";
import type { Experiment } from "../world/experiment.ts";
import { lastCall, othersOf, put, valuesAt } from "./acts.ts";
import type { Finding, Scene } from "./scene.ts";

const KEY = "recipe";
const VALUE = "more salt";
/** Other recipes, which nobody changes. */
const OTHERS = Array.from({ length: 40 }, (_, index) => `dish ${index + 1}`);

function absent(experiment: Experiment): string {
  return experiment.primaries(KEY)[2]!;
}

function keepers(experiment: Experiment): string[] {
  return experiment.nodes.filter((id) =>
    experiment.held(id, KEY).some(({ hintFor }) => hintFor.includes(absent(experiment))),
  );
}

/** Whether the new recipe is on no disk, not even as a hint. */
function isLost(experiment: Experiment): boolean {
  return !experiment.nodes.some((id) => experiment.hasValue(id, KEY, VALUE));
}

export const comparing: Scene = {
  id: "comparing",
  title: "A loss that nobody noticed",
  story:
    "One machine is off, and misses a write. A neighbour keeps the write for it. Then the neighbour’s disk burns. Now the machine comes back with an old recipe, and nobody knows that anything is missing.",
  bet: {
    question: "Nobody reads the recipe. When does the machine get the new one?",
    choices: ["Never", "Only when somebody reads it", "By itself, after a while"],
    outcome: (experiment) => (findings(experiment) === undefined ? undefined : 2),
  },
  settings: {
    seed: 15,
    nodes: 5,
    // All recipes are in one tree.
    partitions: 1,
    clients: { alice: [KEY, 0] },
  },
  keys: [KEY],
  lines: 1,
  steps: [
    {
      text: "Three machines keep 41 recipes. One of them will be switched off. Then Alice will change a recipe.",
      button: "Write without one machine",
      beats: [
        {
          acts: () => [KEY, ...OTHERS].map((key) => put("alice", key, "salt", { w: 3 })),
          restMs: 100,
        },
        { acts: (experiment) => [{ type: "kill", node: absent(experiment) }], restMs: 300 },
        { acts: () => [put("alice", KEY, VALUE)], restMs: 300 },
      ],
    },
    {
      recap: "A neighbour keeps the new recipe for the machine that is off. It has a yellow frame.",
      text: "The neighbour’s disk is going to burn.",
      button: "Burn the neighbour’s disk",
      shows: { keys: [KEY], showsTrees: true },
      beats: [
        {
          acts: (experiment) =>
            othersOf(experiment, KEY)
              .filter((id) => keepers(experiment).includes(id))
              .map((node) => ({ type: "burn", node }) as const),
          restMs: 300,
        },
      ],
    },
    {
      recap: "Nobody keeps the new recipe for the machine any more.",
      text: "When the machine is back, the machines will compare their trees of checksums, from the top down. You see the trees below the picture.",
      button: "Switch it on, and wait",
      beats: [
        {
          acts: (experiment) => [{ type: "start", node: absent(experiment) }],
          // A visitor may have burned all disks that had it.
          until: (experiment) =>
            valuesAt(experiment, absent(experiment), KEY).join() === VALUE || isLost(experiment),
          restMs: 100,
        },
      ],
    },
  ],
  surprise: findings,
  idea: "Machines that keep the same data compare it again and again. They do not send the data. They send checksums, and look further down only where two checksums differ. So they find one lost row among millions. Such a tree is called a Merkle tree.",
  question:
    "How many disks must you burn, so that the machine never gets the new recipe? Burn them, and then switch it on.",
  answer:
    "Two: those of both machines that have it. Alice was told “ok” for two copies. They survive the loss of one disk, not of two.",
  triedBeforeStep: 3,
  isCause: ({ type }) => type === "burn",
};

function findings(experiment: Experiment): Finding[] | undefined {
  const node = absent(experiment);
  const startedMs = experiment.timeline.find(({ act }) => act.type === "start")?.atMs;
  const written = lastCall(experiment, { value: VALUE });
  const repair = repairOf(experiment, node);
  if (startedMs === undefined || repair === undefined || written === undefined) return undefined;
  if (valuesAt(experiment, node, KEY).join() !== VALUE) return undefined;
  return [
    {
      subject: "Found",
      text: `${repair.by} and ${repair.with} found the difference ${ms(repair.atMs - startedMs)} after ${node} was back.`,
      fromMs: startedMs,
    },
    {
      subject: "Sent",
      text: `${repair.rows === 1 ? "One row" : `${repair.rows} rows`}, and nothing else of what the two keep.`,
    },
  ];
}

/** The comparison in which the node's difference was found. */
function repairOf(experiment: Experiment, node: string) {
  for (const { atMs, node: by, event } of experiment.observed.events) {
    if (event.type !== "replicasDiffered" || (by !== node && event.peer !== node)) continue;
    return { atMs, by, with: event.peer, rows: Math.max(event.pulled, event.pushed) };
  }
  return undefined;
}
