import { list, ms } from "../words.ts";
import type { Experiment } from "../world/experiment.ts";
import { type Beat, NOTICED_MS } from "../world/player.ts";
import {
  during,
  get,
  holdersOf,
  lastCall,
  mendUntil,
  othersOf,
  part,
  put,
  untilCalm,
} from "./acts.ts";
import type { Finding, Scene } from "./scene.ts";

const KEY = "party";
const OLD = "at 7";
const NEW = "at 8";

const cutTwoOff: Beat = {
  acts: (experiment) => {
    const [a, b, c] = experiment.primaries(KEY) as [string, string, string];
    return part([a, ...othersOf(experiment, KEY)], [b, c]);
  },
  restMs: NOTICED_MS,
};

/** When the last neighbour had brought what it kept. */
function broughtMs(experiment: Experiment): number {
  const brought = experiment.observed.said.filter(
    ({ work, isReply }) => work === "handoff" && !isReply,
  );
  return experiment.elapsedAt(Math.max(...brought.map(({ carrier }) => carrier.dueMs)));
}

function read(experiment: Experiment): string | undefined {
  const told = lastCall(experiment, { client: "bob", kind: "get", key: KEY })?.told;
  return told !== undefined && "values" in told ? told.values.join(" or ") : undefined;
}

export const neighbour: Scene = {
  id: "neighbour",
  title: "A neighbour stands in",
  story:
    "Three machines know that the party is at 7. Then two of them are cut off. Alice moves the party to 8, and waits for two machines. Bob is on the other side of the cut. He asks two machines when the party is.",
  bet: {
    question: "2 + 2 is more than 3. So does Bob read the new time?",
    choices: ["Yes, one of his two must know it", "No, he reads the old time"],
    outcome: (experiment) => [NEW, OLD].indexOf(read(experiment) ?? ""),
  },
  settings: { seed: 3, nodes: 5, clients: { alice: [KEY, 0], bob: [KEY, 1] } },
  keys: [KEY],
  lines: 1,
  steps: [
    {
      text: "First, all three machines have to learn that the party is at 7.",
      button: "Alice invites at 7",
      beats: [{ acts: () => [put("alice", KEY, OLD, { w: 3 })] }],
    },
    {
      text: "Next, the wires to two of the three machines will be cut. Then Alice will change the time.",
      button: "Cut, and move it to 8",
      beats: [cutTwoOff, { acts: () => [put("alice", KEY, NEW)], restMs: 300 }],
    },
    {
      recap:
        "Alice was told “ok”. A neighbour keeps the new time for the two machines that are cut off.",
      text: "Bob is going to ask on the other side of the cut.",
      button: "Bob asks for the time",
      beats: [{ acts: () => [get("bob", KEY)] }],
    },
    {
      recap: "Bob has read the old time.",
      text: "What happens when the wires are mended, and nobody reads or writes?",
      button: "Mend the wires",
      beats: mendUntil(
        (experiment) =>
          holdersOf(experiment, KEY, NEW).length === 3 && lettersAt(experiment).length === 0,
        0,
      ),
    },
  ],
  surprise(experiment): Finding[] | undefined {
    const written = lastCall(experiment, { client: "alice", kind: "put", value: NEW });
    const asked = lastCall(experiment, { client: "bob", kind: "get" });
    const healed = experiment.timeline.findLast(({ act }) => act.type === "heal");
    if (written?.told?.outcome !== "ok" || read(experiment) !== OLD || healed === undefined) {
      return undefined;
    }
    if (holdersOf(experiment, KEY, NEW).length < 3) return undefined;
    const { acknowledged, primaries } = written.told;
    return [
      {
        subject: "Alice",
        text: `She was told “ok” by ${list(acknowledged)}. Only ${primaries} of them is one of the three.`,
        ...during(written, 100),
      },
      {
        subject: "Bob",
        text: `He read “${OLD}”, ${ms(asked!.beganMs - written.endMs!)} after her “ok”.`,
        ...during(asked!),
      },
      {
        subject: "Hints",
        text: `The neighbours brought the new time to the two machines ${ms(broughtMs(experiment) - healed.atMs)} after the wires were mended.`,
        fromMs: healed.atMs,
      },
    ];
  },
  idea: "When a machine cannot be reached, a neighbour keeps the write for it. That is called a hint. So you can always write. But the neighbour is not one of the three, so “2 + 2 is more than 3” no longer helps. The store tells you this with each answer.",
  question:
    "Cut the same wires again. Then choose Alice, and tick “only the three machines that keep it may answer”. What is she told when she writes?",
  answer:
    "“Refused”, because only one of the three machines is on her side. So she is never told “ok” for something that Bob cannot read. But she cannot write until the wires are mended.",
  trials: [
    { button: "Cut the same wires", beats: [cutTwoOff] },
    { button: "Mend them", beats: [{ acts: () => [{ type: "heal" }] }, untilCalm] },
  ],
  isCause: ({ type }) => type === "cut",
};

function lettersAt(experiment: Experiment): string[] {
  return experiment.nodes.filter((id) =>
    experiment.held(id, KEY).some(({ hintFor }) => hintFor.length > 0),
  );
}
