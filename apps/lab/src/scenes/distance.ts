import { ms } from "../words.ts";
import type { Experiment } from "../world/experiment.ts";
import { get, lastCall, put, tookMs } from "./acts.ts";
import type { Finding, Scene } from "./scene.ts";

const KEY = "letter";
const NEAR_MS = 20;
const FAR_MS = 90;

function took(experiment: Experiment, w: number): number | undefined {
  const call = lastCall(experiment, { kind: "put", value: valueFor(w) });
  return call?.told?.outcome === "ok" ? tookMs(call) : undefined;
}

const valueFor = (w: number): string => ["", "one", "two", "three"][w]!;

function save(w: number) {
  return [{ acts: () => [put("alice", KEY, valueFor(w), { w, strict: true })], restMs: 220 }];
}

export const distance: Scene = {
  id: "distance",
  title: "Copies in three cities",
  story:
    "Nothing is broken today. The three copies of Alice’s letters are kept in three cities. The second city is 20 ms away from her machine, the third one 90 ms.",
  bet: {
    question: "She waits for two of the three copies. What decides how long that takes?",
    choices: ["The mean distance", "The second nearest copy", "The farthest copy"],
    outcome(experiment) {
      const [one, two, three] = [took(experiment, 1), took(experiment, 2), took(experiment, 3)];
      if (one === undefined || two === undefined || three === undefined) return undefined;
      const extra = two - one;
      return extra < (NEAR_MS + FAR_MS) / 1.5 ? 1 : extra < 1.5 * FAR_MS ? 0 : 2;
    },
  },
  settings: { seed: 8, nodes: 5, clients: { alice: [KEY, 0] }, timeoutMs: 2_000 },
  keys: [KEY],
  lines: 1,
  showsDistances: true,
  steps: [
    {
      text: "First, let her wait for one copy: the one in her own city.",
      button: "Wait for one copy",
      beats: [
        {
          acts: (experiment) => {
            const [here, near, far] = experiment.primaries(KEY) as [string, string, string];
            return [
              { type: "delay", from: here, to: near, ms: NEAR_MS },
              { type: "delay", from: here, to: far, ms: FAR_MS },
              get("alice", "desk", { r: 1 }),
            ];
          },
          restMs: 200,
        },
        ...save(1),
      ],
    },
    {
      text: "Next, let her wait for two copies. Watch which answer she needs.",
      button: "Wait for two copies",
      beats: save(2),
    },
    {
      text: "Last, let her wait for all three.",
      button: "Wait for three copies",
      beats: save(3),
    },
  ],
  surprise(experiment): Finding[] | undefined {
    const [one, two, three] = [took(experiment, 1), took(experiment, 2), took(experiment, 3)];
    if (one === undefined || two === undefined || three === undefined) return undefined;
    if (three - two < FAR_MS || two - one > FAR_MS) return undefined;
    return [one, two, three].map((time, index) => {
      const { beganMs, endMs } = lastCall(experiment, { value: valueFor(index + 1) })!;
      return {
        subject: `${index + 1} of 3`,
        text: `“Ok” after ${ms(time)}.`,
        fromMs: beganMs,
        toMs: endMs! + 10,
      };
    });
  },
  idea: "Safety costs time, even when nothing is broken. With two of three copies, you wait for the second nearest one. The farthest copy costs you nothing, until you wait for it as well.",
  question:
    "Burn the disk of the machine that is 90 ms away. Then let Alice write, and wait for one, two or three machines. Only the three that keep her letters may answer. What still works?",
  answer:
    "One machine and two machines work as before. Three do not. They work again if you let another machine stand in.",
  isCause: ({ type }) => type === "delay",
};
