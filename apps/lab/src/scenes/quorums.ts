import { list } from "../words.ts";
import type { Act } from "../world/act.ts";
import type { Experiment, ShownCall } from "../world/experiment.ts";
import type { Beat } from "../world/player.ts";
import { get, getAcquainted, put } from "./acts.ts";
import type { Finding, Scene } from "./scene.ts";

const KEY = "price";
const TRIES = 4;
const OLDEST = "9";

/** How many machines Alice and Bob wait for, in each round. */
const ROUNDS = [
  { w: 1, r: 1 },
  { w: 1, r: 2 },
  { w: 2, r: 2 },
] as const;

/** Alice sets a new price, and as soon as she is told "ok", Bob asks for it. */
function round(index: number): Beat[] {
  const { w, r } = ROUNDS[index]!;
  return Array.from({ length: TRIES }, (_, attempt): Beat[] => [
    {
      acts: () => [put("alice", KEY, String(10 * (index + 1) + attempt), { w, strict: true })],
    },
    // The copies arrive before the next price is set.
    { acts: () => [get("bob", KEY, { r, strict: true })], restMs: 90 },
  ]).flat();
}

/** What Bob was told in a round, beside the price that Alice had set before. */
function answers(
  experiment: Experiment,
  index: number,
): { read: string; set: string; call: ShownCall }[] {
  const prices = Array.from({ length: TRIES }, (_, attempt) => String(10 * (index + 1) + attempt));
  return prices.flatMap((set) => {
    const written = experiment.calls.find(({ value, key }) => key === KEY && value === set);
    const call = experiment.calls.find(
      ({ client, key, beganMs }) =>
        client === "bob" && key === KEY && beganMs >= (written?.endMs ?? Number.POSITIVE_INFINITY),
    );
    if (call?.told?.outcome !== "ok" || !("values" in call.told)) return [];
    return [{ read: call.told.values.join(), set, call }];
  });
}

function stale(experiment: Experiment, index: number): number | undefined {
  const all = answers(experiment, index);
  return all.length < TRIES ? undefined : all.filter(({ read, set }) => read !== set).length;
}

/** Whether Bob has read old prices in the first two rounds, and none in the last one. */
function isOnlyLastFresh(experiment: Experiment): boolean {
  const [one = 0, two = 0, three] = ROUNDS.map((_, index) => stale(experiment, index));
  return one > 0 && two > 0 && three === 0;
}

/** The new prices, and what Bob read instead. */
function told(experiment: Experiment, index: number): string {
  const all = answers(experiment, index);
  const read = list(all.map((answer) => answer.read || "nothing"));
  return `Alice set ${list(all.map(({ set }) => set))}. Bob read ${read}.`;
}

export const quorums: Scene = {
  id: "quorums",
  title: "Where two groups meet",
  story:
    "Three machines keep a price. Alice sets a new one, and waits until some of the three have it. Then Bob asks some of the three.",
  bet: {
    question:
      "Alice waits for some machines, and Bob asks some. How many must that be together, so that he never reads an old price?",
    choices: ["Two", "Three", "Four", "Six"],
    // A round without an old price proves nothing, so no run decides for two or three.
    outcome: (experiment) => (isOnlyLastFresh(experiment) ? 2 : undefined),
  },
  settings: { seed: 17, nodes: 5, clients: { alice: [KEY, 0], bob: [KEY, 1] } },
  keys: [KEY],
  lines: 1,
  steps: [
    {
      text: "First, she will wait for one machine, and he will ask one. They will try it four times.",
      button: "One and one",
      beats: [
        {
          acts: (experiment) => {
            const [a, b, c] = experiment.primaries(KEY) as [string, string, string];
            return [
              { type: "delay", from: a, to: b, ms: 60 },
              { type: "delay", from: a, to: c, ms: 60 },
              { type: "delay", from: b, to: c, ms: 15 },
              // Everybody knows an old price before the first new one comes.
              put("alice", KEY, OLDEST, { w: 3, strict: true }),
            ] satisfies Act[];
          },
        },
        ...getAcquainted(["alice", "bob"], KEY),
        ...round(0),
      ],
    },
    {
      recap: (experiment) => `${told(experiment, 0)} Each copy came too late.`,
      text: "Next, Bob will ask two machines, and take the newer price.",
      button: "One and two",
      beats: round(1),
    },
    {
      recap: (experiment) =>
        `${told(experiment, 1)} Neither of the two that he asked had the new price.`,
      text: "Next, Alice will wait for two machines as well.",
      button: "Two and two",
      beats: round(2),
    },
  ],
  surprise(experiment): Finding[] | undefined {
    if (!isOnlyLastFresh(experiment)) return undefined;
    return ROUNDS.map(({ w, r }, index) => {
      const { call } = answers(experiment, index)[0]!;
      const count = stale(experiment, index)!;
      return {
        subject: `${w} + ${r}`,
        text:
          count === 0
            ? "Not one of the four answers was old."
            : count === TRIES
              ? "All four answers were old."
              : `${count} of the four answers were old.`,
        fromMs: call.beganMs - 30,
        toMs: call.endMs!,
      };
    });
  },
  idea: "Alice writes to two of three machines, and Bob asks two. Then at least one machine is in both groups, and it has the new price. Such a group is called a quorum. With smaller groups, it is a matter of luck.",
  question:
    "Three and one is four as well. Switch off one of the three machines. Only the three may answer. Let Alice write, and wait for three machines. Let Bob read from one. Who gets an answer?",
  answer:
    "Only Bob. Reads are quick this way, and survive much. But a write needs all three machines, unless another one may stand in.",
  isCause: ({ type }) => type === "delay",
};
