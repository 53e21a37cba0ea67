import type { Experiment } from "../world/experiment.ts";
import { opinionsOf } from "../world/opinions.ts";
import type { Beat } from "../world/player.ts";
import { put } from "./acts.ts";
import type { Finding, Scene } from "./scene.ts";

const KEYS = [..."ABCDEFGHI"];
const LOST = "n2";
const SPARE = "n5";

function heard(experiment: Experiment): readonly string[] {
  return experiment.followers.get("bob")?.heard ?? [];
}

function write(letters: string): Beat {
  return {
    acts: () => [...letters].map((key) => put("alice", key, key)),
    until: (experiment) => [...letters].every((key) => heard(experiment).includes(key)),
    restMs: 300,
  };
}

function isReplaced({ scenario }: Experiment): boolean {
  const { phase, owners } = scenario.cluster.ring.record;
  return phase === "stable" && owners.some(({ id }) => id === SPARE);
}

export const following: Scene = {
  id: "following",
  title: "What is new?",
  story:
    "Alice writes the letters A to I. Bob wants to hear of each one, so he keeps asking what is new. No machine has a list of all writes: each notes only its own. Then one of them burns, with its notes, and is replaced.",
  bet: {
    question: "Which letters does Bob hear of?",
    choices: ["All, each once", "All, some more than once", "Not all"],
    outcome(experiment) {
      if (!isReplaced(experiment)) return undefined;
      if (!KEYS.every((key) => heard(experiment).includes(key))) return 2;
      return heard(experiment).length > KEYS.length ? 1 : 0;
    },
  },
  settings: {
    seed: 25,
    nodes: 5,
    owners: 4,
    clients: { alice: "n1", bob: "n3" },
    rMin: 2,
    wMin: 2,
  },
  keys: KEYS,
  showsKeys: true,
  lines: 1,
  haste: 4,
  steps: [
    {
      text: "Bob gets a bookmark. It says how far he has read the notes of each machine.",
      button: "Write A, B and C",
      beats: [
        {
          acts: () => [{ type: "follow", client: "bob" }],
          until: ({ followers }) => followers.get("bob")?.hasBegun === true,
        },
        write("ABC"),
      ],
    },
    {
      text: `${LOST} is going to burn. Alice will write D, E and F all the same.`,
      button: `Burn ${LOST}`,
      beats: [
        { acts: () => [{ type: "burn", node: LOST }] },
        write("DEF"),
        {
          acts: () => [],
          until: (experiment) =>
            opinionsOf(experiment, LOST).every(({ state }) => state === "dead"),
        },
      ],
    },
    {
      text: `${SPARE} is going to take its place. Bob’s bookmark knows nothing of ${SPARE}. Meanwhile Alice will write G, H and I.`,
      button: `Replace ${LOST}`,
      beats: [
        { acts: () => [{ type: "replace", old: LOST, node: SPARE }], restMs: 200 },
        write("GHI"),
        { acts: () => [], until: isReplaced, restMs: 1_000 },
      ],
    },
  ],
  surprise(experiment): Finding[] | undefined {
    if (!isReplaced(experiment)) return undefined;
    const times = KEYS.map((key) => heard(experiment).filter((each) => each === key).length);
    const above = (count: number): number => times.filter((each) => each > count).length;
    return [
      { subject: "Heard", text: `Bob has heard of ${above(0)} of the ${KEYS.length} letters.` },
      {
        subject: "Again",
        text: `${above(1)} of them came more than once. ${SPARE} has noted each of its ${experiment.keysOn(SPARE).length} letters as new.`,
      },
    ];
  },
  idea: "This is a change feed. Three machines note each write, and Bob reads the notes of all. Those of a new machine he reads from their start. So he misses nothing, but he must not mind hearing something twice.",
  question: "Cut Bob’s wire, let Alice write a letter, and mend the wire. Does Bob hear of it?",
  answer:
    "Yes. His bookmark has not moved, and the machines keep their notes for a day. If he comes later than that, they tell him that he has missed something.",
  triedBeforeStep: 2,
  isCause: ({ type }) => type === "replace",
};
