import type { Experiment } from "../world/experiment.ts";
import { get, put } from "./acts.ts";
import type { Finding, Scene } from "./scene.ts";

const KEY = "news";
const READERS = 200;
const pages = Array.from({ length: READERS }, (_, index) => `page ${index + 1}`);

export const crowd: Scene = {
  id: "crowd",
  title: "Everybody at once",
  story: `${READERS} people open the same page at the same moment. All of them ask one machine. For each read, it needs the answers of two of the three machines that keep the page.`,
  bet: {
    question: `How many messages does the machine send to the others for these ${READERS} readers?`,
    choices: ["Fewer than ten", `About ${READERS}`, `About ${2 * READERS}`],
    outcome(experiment) {
      const asked = experiment.observed.askedInStep(2);
      if (asked === 0) return undefined;
      return asked < 10 ? 0 : asked < 1.5 * READERS ? 1 : 2;
    },
    decidedInStep: 2,
  },
  settings: { seed: 22, nodes: 5, clients: { crowd: [KEY, 0] } },
  keys: [KEY],
  lines: 1,
  steps: [
    {
      text: "First, somebody has to write the news.",
      button: "Write the news",
      beats: [{ acts: () => [put("crowd", KEY, "it snows", { w: 3 })], restMs: 200 }],
    },
    {
      text: `${READERS} readers are going to come at once.`,
      button: "Open the page",
      beats: [{ acts: () => pages.map(() => get("crowd", KEY)) }],
    },
    {
      text: `${READERS} readers are going to come again. But each of them will want a different page.`,
      button: `Open ${READERS} different pages`,
      beats: [{ acts: () => pages.map((page) => get("crowd", page)) }],
    },
  ],
  surprise(experiment): Finding[] | undefined {
    const [same, different] = [
      experiment.observed.askedInStep(2),
      experiment.observed.askedInStep(3),
    ];
    if (same === 0 || different < 10 * same) return undefined;
    return [
      {
        subject: "Same",
        text: `${answered(experiment, 2)} readers had their answer after ${same} messages between machines.`,
      },
      {
        subject: "Different",
        text: `For ${answered(experiment, 3)} readers of different pages, it took ${different} messages.`,
      },
    ];
  },
  idea: "While a machine asks the others for a key, everybody else who wants this key waits for the same answer. So many readers of one page cost as much as one.",
  question: `“It thaws” is written while ${READERS} people read. Then one more reader comes. Can this reader still get the old news?`,
  answer:
    "No. The write was answered with “ok” before this reader came, so the machine asks the others again.",
  trials: [
    {
      button: "Write while they read",
      beats: [
        { acts: () => pages.map(() => get("crowd", KEY)), until: () => true, restMs: 3 },
        { acts: () => [put("crowd", KEY, "it thaws"), ...pages.map(() => get("crowd", KEY))] },
        { acts: () => [get("crowd", KEY)], restMs: 100 },
      ],
    },
  ],
  isCause: ({ type }) => type === "get",
};

function answered(experiment: Experiment, step: number): number {
  const beganMs = experiment.timeline.find(
    ({ act }) => act.type === "step" && act.number === step,
  )!.atMs;
  const endMs = experiment.timeline.find(
    ({ act }) => act.type === "step" && act.number === step + 1,
  )?.atMs;
  return experiment.calls.filter(
    ({ kind, told, beganMs: at }) =>
      kind === "get" &&
      told?.outcome === "ok" &&
      at >= beganMs &&
      at < (endMs ?? Number.POSITIVE_INFINITY),
  ).length;
}
