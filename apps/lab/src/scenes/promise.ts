import { list, ms } from "../words.ts";
import type { Experiment } from "../world/experiment.ts";
import { during, get, holdersOf, lastCall, put, tookMs } from "./acts.ts";
import type { Finding, Scene } from "./scene.ts";

const ONE = "chapter 1";
const TWO = "chapter 2";

/** Alice works at the node that stores the key first. */
function homeFor(experiment: Experiment, key: string): string {
  return experiment.primaries(key)[0]!;
}

/** Long wires, so that "ok" can come while the copies are still on their way. */
const WIRE_MS = 60;

export const promise: Scene = {
  id: "promise",
  title: "How many copies make a promise?",
  story:
    "Alice writes a book. The store keeps three copies of each chapter. But she is in a hurry, so she waits for one copy only.",
  bet: {
    question: "She gets her “ok”. Then lightning strikes one machine. Is the chapter safe?",
    choices: ["Yes, “ok” means stored", "Yes, there are two more copies", "No, it can be gone"],
    outcome: (experiment) => {
      if (lastCall(experiment, { value: ONE })?.told?.outcome !== "ok") return undefined;
      return holdersOf(experiment, ONE, ONE).length > 0 ? 1 : 2;
    },
    decidedInStep: 2,
  },
  settings: { seed: 4, nodes: 5, clients: { alice: [ONE, 0] } },
  keys: [ONE, TWO],
  lines: 2,
  steps: [
    {
      text: "Let her save chapter 1, and wait for one copy. Time will stop at the “ok”.",
      button: "Save with one copy",
      beats: [
        {
          acts: (experiment) => {
            const home = homeFor(experiment, ONE);
            const others = experiment.nodes.filter((id) => id !== home);
            return [
              ...others.map((to) => ({ type: "delay", from: home, to, ms: WIRE_MS }) as const),
              get("alice", "desk", { r: 1 }),
            ];
          },
        },
        { acts: () => [put("alice", ONE, ONE, { w: 1 })] },
      ],
    },
    {
      recap: "She has her “ok”. The two other copies are still on their way.",
      text: "Lightning is going to strike the machine that Alice wrote to.",
      button: "Let lightning strike",
      beats: [
        { acts: (experiment) => [{ type: "burn", node: homeFor(experiment, ONE) }], restMs: 1_500 },
      ],
    },
    {
      recap: "Chapter 1 is gone.",
      text: "Let her save chapter 2 at another machine, and this time wait for two copies.",
      button: "Save with two copies",
      beats: [
        {
          acts: (experiment) => {
            const [home, near, far] = experiment.primaries(TWO) as [string, string, string];
            return [
              { type: "delay", from: home, to: near, ms: WIRE_MS },
              // The third copy needs longer than the second one and its answer.
              { type: "delay", from: home, to: far, ms: 5 * WIRE_MS },
              { type: "move", client: "alice", node: home },
              get("alice", "desk", { r: 1 }),
            ];
          },
        },
        { acts: () => [put("alice", TWO, TWO, { w: 2 })] },
      ],
    },
    {
      recap: "She has her “ok” again. This time only one copy is still on its way.",
      text: "Lightning is going to strike her new machine.",
      button: "Let lightning strike again",
      beats: [
        { acts: (experiment) => [{ type: "burn", node: homeFor(experiment, TWO) }], restMs: 1_500 },
        // The third copy was lost on its way. The machine that has the second one sends it again.
        { acts: () => [], until: (experiment) => holdersOf(experiment, TWO, TWO).length > 1 },
      ],
    },
  ],
  surprise(experiment): Finding[] | undefined {
    const [first, second] = [ONE, TWO].map((key) => lastCall(experiment, { key, kind: "put" }));
    if (first?.told?.outcome !== "ok" || second?.told?.outcome !== "ok") return undefined;
    const burnt = experiment.timeline.filter(({ act }) => act.type === "burn");
    const [lost, saved] = [ONE, TWO].map((key) => holdersOf(experiment, key, key));
    if (burnt.length < 2 || lost!.length > 0 || saved!.length === 0) return undefined;
    return [
      {
        subject: ONE,
        text: `“Ok” after ${ms(tookMs(first))}. No disk has it. It is gone.`,
        ...during(first, 600),
      },
      {
        subject: TWO,
        text: `“Ok” after ${ms(tookMs(second))}. It is on ${list(saved!)}.`,
        ...during(second, 600),
      },
    ];
  },
  idea: "“Ok” means that the value is on as many disks as you waited for, and not one more. With two copies, you survive the loss of one machine. The second copy costs you some time.",
  question:
    "Chapter 2 has survived the loss of one machine. How many more disks must you burn until it is lost?",
  answer:
    "The two others that have it. But if you switch the first machine on again before that, it gets its copy back, and you have to burn three.",
  isCause: ({ type }) => type === "burn",
};
