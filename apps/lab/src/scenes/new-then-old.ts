import { checkRegisters, type KeyedOperation, type Message } from "@coterie/simulator/scenario";
import { ms } from "../words.ts";
import type { Act } from "../world/act.ts";
import type { Experiment } from "../world/experiment.ts";
import type { Beat } from "../world/player.ts";
import { get, getAcquainted, put, tookMs } from "./acts.ts";
import type { Finding, Scene } from "./scene.ts";

const KEY = "score";
/** A linearizable key. */
const OFFICIAL = "the result";

function copies({ observed }: Experiment, of = KEY): Message[] {
  return observed.messages.filter(
    ({ key, work, isReply }) => key === of && work === "write" && !isReply,
  );
}

/** A goal, whose copies are held up on their way. */
function goal(score: string, key = KEY): Beat[] {
  return [
    {
      acts: () => [put("referee", key, score)],
      until: (experiment) => copies(experiment, key).length > 0,
    },
    {
      acts: (experiment) =>
        copies(experiment, key).map(({ number }): Act => ({ type: "catch", message: number })),
      until: () => true,
      // Until they can be seen on their wires.
      restMs: 25,
    },
  ];
}

/** The copies that were held up go on. */
function release(key: string): Beat {
  return {
    acts: (experiment) =>
      copies(experiment, key).map(({ number }): Act => ({ type: "let", message: number })),
    restMs: 400,
  };
}

function ask(client: string, isMonotonic: boolean, key = KEY): Beat {
  return {
    acts: () => [get(client, key, { strict: true, isMonotonic })],
    until: ({ calls }) => calls.every((call) => call.client !== client || call.told !== undefined),
    // Calls at the same moment would have no order.
    restMs: 1,
  };
}

/** What Ann and Ben were told during a goal, in this order. */
function told(experiment: Experiment, score: string): [ann: string, ben: string] | undefined {
  const goalMs = experiment.calls.find(({ value }) => value === score)?.beganMs;
  if (goalMs === undefined) return undefined;
  const answers = ["ann", "ben"].map((name) => {
    const read = experiment.calls.find(
      ({ client, beganMs }) => client === name && beganMs > goalMs,
    );
    return read?.told !== undefined && "values" in read.told ? read.told.values[0] : undefined;
  });
  const [ann, ben] = answers;
  return ann === undefined || ben === undefined ? undefined : [ann, ben];
}

/**
 * Whether some order of the calls of a key explains every answer: each read returns the last write before it, and no
 * call comes before one that had ended when it began.
 */
function hasOrder({ calls }: Experiment, key: string, untilMs = Number.POSITIVE_INFINITY): boolean {
  const operations = calls
    .filter((call) => call.key === key && call.beganMs < untilMs)
    .flatMap(({ client, kind, value, beganMs, endMs, told }): KeyedOperation[] => {
      const at = { client, key, startMs: beganMs, endMs: endMs ?? Number.POSITIVE_INFINITY };
      if (value !== undefined) {
        const output = told?.outcome === "ok" ? true : undefined;
        return [{ ...at, input: { type: "write", value }, output }];
      }
      const isRead = kind === "get" && told?.outcome === "ok" && "values" in told;
      return isRead ? [{ ...at, input: { type: "read" }, output: told.values.join() }] : [];
    });
  return checkRegisters(operations).size === 0;
}

export const newThenOld: Scene = {
  id: "new-then-old",
  title: "New, then old",
  story:
    "Goal! The referee writes 1:0. While the copies are still on their way, Ann asks for the score, and reads 1:0. She calls Ben and tells him. Ben asks as well.",
  bet: {
    question: "Ann has read 1:0. What does Ben read, after her?",
    choices: ["1:0, because he asks later", "0:0"],
    outcome: (experiment) => ["1:0,1:0", "1:0,0:0"].indexOf(told(experiment, "1:0")?.join() ?? ""),
    decidedInStep: 3,
  },
  settings: {
    seed: 1,
    nodes: 5,
    clients: { referee: [KEY, 0], ann: [KEY, 1], ben: [KEY, 2] },
    timeoutMs: 5_000,
    kinds: { [OFFICIAL]: "linearizable" },
  },
  keys: [KEY],
  lines: 1,
  steps: [
    {
      text: "First, all three machines that keep the score have to know that it is 0:0.",
      button: "Kick off",
      beats: [
        {
          acts: (experiment) => {
            const [a, b, c] = experiment.primaries(KEY) as [string, string, string];
            return [
              { type: "delay", from: b, to: a, ms: 12 },
              { type: "delay", from: b, to: c, ms: 25 },
              { type: "delay", from: c, to: a, ms: 60 },
              put("referee", KEY, "0:0", { w: 3 }),
            ];
          },
        },
        ...getAcquainted(["ann", "ben"], KEY),
      ],
    },
    {
      text: "The referee is going to write 1:0. Time will stop while the copies are on their way.",
      button: "Goal!",
      beats: goal("1:0"),
    },
    {
      recap: "The copies have not arrived yet.",
      text: "Ann will ask for the score. As soon as she has her answer, Ben will ask.",
      button: "What is the score?",
      beats: [ask("ann", false), ask("ben", false)],
    },
    {
      text: "Next comes the second goal. This time Ann will ask for a monotonic read: before her machine answers, it gives the new score to the machine that lacks it.",
      button: "Goal, with a monotonic read",
      beats: [release(KEY), ...goal("2:0"), ask("ann", true), ask("ben", true), release(KEY)],
    },
    {
      text: "For the third goal, the referee will keep the score in a linearizable key. Such a key behaves as if there were only one machine.",
      button: "Goal, with a linearizable key",
      shows: { keys: [OFFICIAL] },
      beats: [
        { acts: () => [put("referee", OFFICIAL, "2:0")], restMs: 400 },
        ...goal("3:0", OFFICIAL),
        ask("ann", false, OFFICIAL),
        ask("ben", false, OFFICIAL),
        release(OFFICIAL),
      ],
    },
  ],
  surprise(experiment): Finding[] | undefined {
    const first = told(experiment, "1:0");
    const second = told(experiment, "2:0");
    if (first?.join() !== "1:0,0:0" || second?.join() !== "2:0,2:0") return undefined;
    const third = told(experiment, "3:0");
    const secondGoalMs = experiment.calls.find(({ value }) => value === "2:0")!.beganMs;
    if (third === undefined || hasOrder(experiment, KEY, secondGoalMs)) return undefined;
    if (!hasOrder(experiment, OFFICIAL)) return undefined;
    const [annOfficial, benOfficial] = experiment.calls.filter(
      ({ kind, key }) => kind === "get" && key === OFFICIAL,
    );
    const reads = experiment.calls.filter(({ kind, key }) => kind === "get" && key === KEY);
    const [ann, ben, annAgain, benAgain] = reads.slice(-4);
    return [
      {
        subject: "1:0",
        text: `Ann read ${first[0]}. Ben asked after she had her answer, and read ${first[1]}.`,
        fromMs: ann!.beganMs,
        toMs: ben!.endMs!,
      },
      {
        subject: "2:0",
        text: `Both read ${second[1]}. Ann’s answer took ${ms(tookMs(annAgain!))} instead of ${ms(tookMs(ann!))}.`,
        fromMs: annAgain!.beganMs,
        toMs: benAgain!.endMs!,
      },
      {
        subject: "3:0",
        text: `In the linearizable key, Ann read ${third[0]} after ${ms(tookMs(annOfficial!))}, and Ben read ${third[1]}. Here a goal counts as soon as two of the three machines have it, and then for everybody.`,
        fromMs: annOfficial!.beganMs,
        toMs: benOfficial!.endMs!,
      },
      {
        subject: "Order",
        text: "Is there one order of all reads and writes that explains every answer? The page has checked it: not for the first goal, but for the linearizable key.",
      },
    ];
  },
  idea: "While a write is on its way, one reader may see it, and the next one may not. A monotonic read prevents this, and takes a little longer. A linearizable key gives all reads and writes one order. But it refuses them where no majority can be reached.",
  triedBeforeStep: 5,
  question:
    "The referee writes 3:0. One copy is held back, and the other one arrives. Then let Ann and Ben read. Can anybody still read 2:0?",
  answer:
    "No. Two of the three machines have 3:0 then, and whoever asks two machines meets one of them.",
  trials: [
    {
      button: "Write 3:0, and hold one copy back",
      beats: [
        { acts: () => [get("referee", KEY)] },
        {
          acts: () => [put("referee", KEY, "3:0")],
          until: (experiment) => copies(experiment).length > 0,
        },
        {
          acts: (experiment) => [{ type: "catch", message: copies(experiment)[0]!.number }],
          restMs: 100,
        },
      ],
    },
  ],
  isCause: ({ type }) => type === "catch",
};
