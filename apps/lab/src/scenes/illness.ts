import { list, ms } from "../words.ts";
import type { Experiment } from "../world/experiment.ts";
import { during, get, lastCall, put, tookMs } from "./acts.ts";
import type { Finding, Scene } from "./scene.ts";

const KEY = "photo";
const LINEARIZABLE = "password";
const SLOW_MS = 1_200;

/** It keeps the photo too, and would coordinate each write of the password. */
function ill(experiment: Experiment): string {
  return experiment.primaries(LINEARIZABLE)[0]!;
}

export const illness: Scene = {
  id: "illness",
  title: "It answers every ping",
  story:
    "One of the three machines that keep Alice’s photo has a failing disk. It needs more than a second for each write. But when the other machines ask whether this one is alive, it answers at once.",
  bet: {
    question: "What does Alice notice when she saves a photo?",
    choices: ["Nothing", "Every save is slow", "That depends on how many copies she waits for"],
    outcome: (experiment) => (findings(experiment) === undefined ? undefined : 2),
  },
  settings: {
    seed: 11,
    nodes: 5,
    clients: { alice: [KEY, 0] },
    timeoutMs: 5_000,
    kinds: { [LINEARIZABLE]: "linearizable" },
  },
  keys: [KEY],
  lines: 1,
  steps: [
    {
      text: "One disk is going to fail. Watch what the other machines say about it.",
      button: "Make one disk slow",
      beats: [
        {
          acts: (experiment) => [
            { type: "disk", node: ill(experiment), ms: SLOW_MS },
            get("alice", "album"),
          ],
          restMs: 3_000,
        },
      ],
    },
    {
      recap: "No machine has noticed anything.",
      text: "Let Alice save a photo, and wait for two copies.",
      button: "Save with two copies",
      beats: [{ acts: () => [put("alice", KEY, "beach", { w: 2 })], restMs: 50 }],
    },
    {
      text: "Next, let her wait for all three.",
      button: "Save with three copies",
      beats: [{ acts: () => [put("alice", KEY, "hills", { w: 3, strict: true })], restMs: 50 }],
    },
    {
      text: "Alice’s password is a linearizable key: the machines agree on each change. Usually the machine with the slow disk leads that. Let her change the password.",
      button: "Change the password",
      shows: { keys: [KEY, LINEARIZABLE], lines: 2 },
      beats: [{ acts: () => [put("alice", LINEARIZABLE, "tulip")], restMs: 50 }],
    },
  ],
  surprise: findings,
  idea: "A machine can answer every ping, and still be too slow to use. If you wait for two of three copies, you do not notice one slow machine. That holds for linearizable keys too, because any two machines can agree. If you wait for all three, you are as slow as the slowest.",
  question:
    "Choose the machine that Alice asks, and slow its disk as well. Then let her write a photo, and wait for two machines. Does she notice it now?",
  answer:
    "Yes. Only one of the three disks is fast now, so the second copy is always on a slow one.",
  isCause: ({ type }) => type === "disk",
};

function findings(experiment: Experiment): Finding[] | undefined {
  const two = lastCall(experiment, { value: "beach" });
  const three = lastCall(experiment, { value: "hills" });
  if (two?.told?.outcome !== "ok" || three?.told?.outcome !== "ok") return undefined;
  const agreed = lastCall(experiment, { value: "tulip" });
  if (agreed?.told?.outcome !== "ok") return undefined;
  if (tookMs(three) < 5 * tookMs(two) || tookMs(agreed) > SLOW_MS / 2) return undefined;
  const accusers = experiment.observed.news.filter(({ about }) => about === ill(experiment));
  return [
    {
      subject: "The others",
      text:
        accusers.length === 0
          ? `Nobody suspected ${ill(experiment)}.`
          : `${list([...new Set(accusers.map(({ by }) => by))])} suspected ${ill(experiment)}.`,
    },
    { subject: "2 copies", text: `“Ok” after ${ms(tookMs(two))}.`, ...during(two) },
    { subject: "3 copies", text: `“Ok” after ${ms(tookMs(three))}.`, ...during(three) },
    {
      subject: "Password",
      text: `“Ok” after ${ms(tookMs(agreed))}. Two machines agreed, and nobody waited for the slow disk.`,
      ...during(agreed),
    },
  ];
}
