import { ms } from "../words.ts";
import type { Act } from "../world/act.ts";
import type { Experiment } from "../world/experiment.ts";
import { type Beat, isAnswered } from "../world/player.ts";
import { get, holdersOf, lastCall, put } from "./acts.ts";
import type { Finding, Scene } from "./scene.ts";

const HOME = "n1";

/** Each order has an accident of its own, and a way in which it ends. */
const ORDERS = [
  {
    item: "milk",
    accident: { type: "hold", from: HOME, to: "alice" },
    end: { type: "mend", from: HOME, to: "alice" },
    what: "The answer was lost, not the order",
  },
  {
    item: "eggs",
    accident: { type: "hold", from: "alice", to: HOME },
    end: { type: "mend", from: HOME, to: "alice" },
    what: "The order was stuck on the wire",
  },
  {
    item: "tea",
    accident: { type: "unplug", node: HOME },
    end: { type: "start", node: HOME },
    what: `${HOME} had lost its power`,
  },
  {
    item: "bread",
    accident: { type: "pause", node: HOME },
    end: { type: "resume", node: HOME },
    what: `${HOME} was asleep, and woke up`,
  },
] as const satisfies readonly { item: string; accident: Act; end: Act; what: string }[];

/** How long the sleeper sleeps after alice has given up. */
const SLEEP_MS = 12_000;

const beats: Beat[] = ORDERS.flatMap(({ item, accident, end }) => [
  // She opens the shop first, so that her connection is open when the accident happens.
  { acts: () => [get("alice", "shop")] },
  {
    acts: () => [accident, put("alice", item, item)],
    restMs: accident.type === "pause" ? SLEEP_MS : 600,
  },
  { acts: () => [end], until: isAnswered, restMs: accident.type === "unplug" ? 4_000 : 600 },
]);

function arrived(experiment: Experiment): string[] {
  return ORDERS.map(({ item }) => item).filter(
    (item) => holdersOf(experiment, item, item).length > 0,
  );
}

export const didItHappen: Scene = {
  id: "did-it-happen",
  title: "Did it happen?",
  story:
    "Alice orders milk, eggs, tea and bread. Each time something goes wrong on the way. Each time she waits for a second, and no answer comes.",
  bet: {
    question: "How many of the four orders arrive?",
    choices: ["None", "One", "Two", "Three", "All four"],
    outcome: (experiment) => arrived(experiment).length,
  },
  settings: { seed: 1, nodes: 5, clients: { alice: HOME } },
  keys: ORDERS.map(({ item }) => item),
  lines: 2,
  steps: [
    {
      text: "You see what Alice sees: her own screen, and nothing of the cluster.",
      button: "Send the four orders",
      beats,
    },
    {
      recap: "Alice has seen the same four times: a second of silence.",
      text: "Now look at the machines.",
      button: "Show what happened",
      beats: [{ acts: () => [] }],
    },
  ],
  curtainUntilStep: 2,
  surprise(experiment): Finding[] | undefined {
    const calls = ORDERS.map(({ item }) => lastCall(experiment, { key: item, kind: "put" }));
    const there = arrived(experiment);
    const isDoubtful = calls.every((call) => call?.told?.outcome === "inDoubt");
    if (!isDoubtful || there.length === 0 || there.length === ORDERS.length) return undefined;
    return ORDERS.map(({ item, what }, index) => {
      const { beganMs, endMs = beganMs } = calls[index]!;
      const mint = experiment.observed.mints.find(({ key }) => key === item);
      const when =
        mint === undefined
          ? "It never arrived."
          : mint.atMs < endMs
            ? `It was written after ${ms(mint.atMs - beganMs)}, while she waited.`
            : `It was written ${ms(mint.atMs - endMs)} after she had given up.`;
      return {
        subject: item,
        text: `${what}. ${when}`,
        fromMs: beganMs,
        toMs: Math.max(endMs, mint?.atMs ?? 0) + 400,
      };
    });
  },
  idea: "No answer does not mean “no”. A lost order, a lost answer, a dead machine and a slow one look the same from outside. So the store does not say “failed” here. It says “in doubt”.",
  question:
    "Break something, and then let Alice order once more. Can you find an accident after which she knows for certain what happened?",
  answer:
    "Yes. Switch off her machine before she orders. Then the order never leaves her, and she is told “refused”: it did not happen, and it never will.",
  isCause: ({ type }) => type === "hold" || type === "unplug" || type === "pause",
};
