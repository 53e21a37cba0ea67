import { ms } from "../words.ts";
import type { Experiment } from "../world/experiment.ts";
import { during, hasTombstone, holdersOf, lastCall, put } from "./acts.ts";
import type { Finding, Scene } from "./scene.ts";

const KEY = "secret";
const VALUE = "I ate the cake";
const AWAY_MS = 40_000;

function sleeper(experiment: Experiment): string {
  return experiment.primaries(KEY)[2]!;
}

function tombstones(experiment: Experiment): number {
  return experiment.nodes.filter((id) => hasTombstone(experiment, id, KEY)).length;
}

function backMs(experiment: Experiment): number | undefined {
  return experiment.timeline.find(({ act }) => act.type === "start")?.atMs;
}

export const forgetting: Scene = {
  id: "forgetting",
  title: "Deleted for good",
  story:
    "Three machines keep a message. Alice deletes it while one of them is switched off. That machine still has the message on its disk. Forty seconds later, it comes back.",
  bet: {
    question: "Does the deleted message come back with it?",
    choices: ["Yes, that machine never heard of the delete", "No, the others remember the delete"],
    outcome: (experiment) => {
      if (lastCall(experiment, { kind: "delete" })?.told?.outcome !== "ok") return undefined;
      const holders = holdersOf(experiment, KEY, VALUE);
      if (holders.length === 0) return 1;
      return holders.some((id) => id !== sleeper(experiment)) ? 0 : undefined;
    },
  },
  settings: {
    seed: 14,
    nodes: 5,
    clients: { alice: [KEY, 0] },
    collection: { graceMs: 2_000, intervalMs: 500 },
  },
  keys: [KEY],
  lines: 1,
  steps: [
    {
      text: "First, Alice will write her message, and three machines will store it. Then one of them will be switched off.",
      button: "Write it, and switch one off",
      beats: [
        { acts: () => [put("alice", KEY, VALUE, { w: 3 })], restMs: 100 },
        { acts: (experiment) => [{ type: "kill", node: sleeper(experiment) }], restMs: 200 },
      ],
    },
    {
      text: "A delete is a write, too. It leaves a note that says “deleted”, called a tombstone. After two seconds, the machines may remove these notes. Watch whether they do.",
      button: "Delete it, and wait for 40 s",
      beats: [
        { acts: () => [{ type: "delete", client: "alice", key: KEY }], restMs: 300 },
        { acts: () => [], restMs: AWAY_MS },
      ],
    },
    {
      recap:
        "The notes are still there after 40 seconds. The machine that is off still has the message.",
      text: "Next, the machine will be switched on again.",
      button: "Switch it on again",
      beats: [
        {
          acts: (experiment) => [{ type: "start", node: sleeper(experiment) }],
          until: (experiment) =>
            tombstones(experiment) === 0 && experiment.held(sleeper(experiment), KEY).length === 0,
          restMs: 100,
        },
      ],
    },
  ],
  surprise(experiment): Finding[] | undefined {
    const deleted = lastCall(experiment, { kind: "delete" });
    const startedMs = backMs(experiment);
    if (deleted?.told?.outcome !== "ok" || startedMs === undefined) return undefined;
    if (experiment.nodes.some((id) => experiment.held(id, KEY).length > 0)) return undefined;
    const collected = experiment.observed.events.find(
      ({ event }) => event.type === "collectionRound" && event.outcome === "collected",
    );
    if (collected === undefined || collected.atMs < startedMs) return undefined;
    return [
      {
        subject: "The notes",
        text: `They were kept for ${ms(startedMs - deleted.endMs!)}, because one machine had not heard of the delete.`,
        ...during(deleted, 500),
      },
      {
        subject: sleeper(experiment),
        text: `Its message never showed. ${ms(experiment.elapsedMs - startedMs)} after its return, nothing is left anywhere: no message, and no note.`,
        fromMs: startedMs,
      },
    ];
  },
  idea: "If a store removes such a note too early, the deleted value comes back. So here the note stays until every machine that may have the value has heard of the delete. Many stores remove it after some days, and hope for the best.",
  question:
    "This time, burn the disk of the machine that is off. Then switch it on. Do the notes ever go away?",
  answer:
    "Yes. The machine comes back with an empty disk, so it first asks the others for everything that it had. From them, it also learns of the delete. Then the notes can go.",
  triedBeforeStep: 3,
  isCause: ({ type }) => type === "kill",
};
