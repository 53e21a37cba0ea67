import { ms } from "../words.ts";
import type { Experiment } from "../world/experiment.ts";
import { get, lastCall, put } from "./acts.ts";
import type { Finding, Scene } from "./scene.ts";

const QUESTION = "question";
const ANSWER = "answer";
const SLOW_MS = 300;

/** What Carol read of a key. Undefined: she has not looked, or was not told. */
function readByCarol(experiment: Experiment, key: string): string | undefined {
  const told = lastCall(experiment, { client: "carol", kind: "get", key })?.told;
  return told?.outcome === "ok" && "values" in told ? told.values.join() : undefined;
}

export const forum: Scene = {
  id: "forum",
  title: "The answer without the question",
  story:
    "Ann asks a question in a forum. Ben reads it, and answers. Just after that, Carol looks at the forum. Her machine is far away from Ann’s.",
  bet: {
    question: "What does Carol see?",
    choices: ["The question and the answer", "The question alone", "The answer alone"],
    outcome(experiment) {
      const [question, answer] = [QUESTION, ANSWER].map((key) => readByCarol(experiment, key));
      if (question === undefined || answer === undefined) return undefined;
      if (question === "") return answer === "" ? undefined : 2;
      return answer === "" ? 1 : 0;
    },
  },
  settings: {
    seed: 6,
    nodes: 3,
    clients: { ann: [QUESTION, 0], ben: [QUESTION, 1], carol: [QUESTION, 2] },
    r: 1,
  },
  keys: [QUESTION, ANSWER],
  showsDistances: true,
  lines: 2,
  steps: [
    {
      text: `One wire is slow: a message takes ${SLOW_MS} ms. Each reader asks only one machine, the nearest.`,
      button: "Ask and answer",
      beats: [
        {
          acts: (experiment) => {
            const [a, b, c] = experiment.primaries(QUESTION) as [string, string, string];
            return [
              { type: "delay", from: a, to: b, ms: 20 },
              { type: "delay", from: b, to: c, ms: 20 },
              { type: "delay", from: a, to: c, ms: SLOW_MS },
            ];
          },
        },
        { acts: () => [put("ann", QUESTION, "Tea?")] },
        { acts: () => [get("ben", QUESTION)] },
        { acts: () => [put("ben", ANSWER, "Yes!")] },
      ],
    },
    {
      recap: "Ann and Ben were both told “ok”.",
      text: "What will Carol see, if she looks now?",
      button: "Let Carol look",
      beats: [{ acts: () => [get("carol", QUESTION), get("carol", ANSWER)], restMs: 100 }],
    },
  ],
  surprise(experiment): Finding[] | undefined {
    const asked = lastCall(experiment, { client: "ann", kind: "put" });
    const looked = lastCall(experiment, { client: "carol", kind: "get", key: ANSWER });
    if (readByCarol(experiment, QUESTION) !== "" || !readByCarol(experiment, ANSWER))
      return undefined;
    return [
      {
        subject: "Carol",
        text: `She reads “${readByCarol(experiment, ANSWER)}”, and no question.`,
        fromMs: looked!.beganMs,
      },
      {
        subject: "Ann",
        text: `Her question had been on two machines for ${ms(looked!.beganMs - asked!.endMs!)}. The third copy, for Carol’s machine, was still on the slow wire.`,
        fromMs: asked!.beganMs,
      },
    ];
  },
  twin: {
    what: "in a store in which each reader asks two machines",
    settings: { r: 2 },
    steps: 2,
    tell: (experiment) =>
      `Carol reads “${readByCarol(experiment, QUESTION)}” and “${readByCarol(experiment, ANSWER)}”. One of the two machines that she asks always has the question.`,
  },
  idea: "Each key travels on its own. So an answer can arrive before its question. If you read from two of three machines, this does not happen.",
  question:
    "Choose Ann, and let her write a new question. Then let her ask Carol’s machine. She reads, and waits for one machine only. Does she see what she has just written?",
  answer:
    "Not at first: it is still on its way there. If she waits for two machines, she sees it at once.",
  isCause: ({ type }) => type === "delay",
};
