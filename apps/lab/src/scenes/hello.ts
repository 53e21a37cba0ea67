import { list, ms } from "../words.ts";
import type { Experiment } from "../world/experiment.ts";
import { during, get, getAcquainted, holdersOf, lastCall, put, tookMs } from "./acts.ts";
import type { Finding, Scene } from "./scene.ts";

const KEY = "greeting";
const WORD = "hello";

function heard(experiment: Experiment): boolean {
  const told = lastCall(experiment, { client: "bob", kind: "get" })?.told;
  return told !== undefined && "values" in told && told.values.join() === WORD;
}

export const hello: Scene = {
  id: "hello",
  title: "Five machines, one store",
  story:
    "Coterie is a database that keeps its data on many machines. In this page, it runs on five. The machines are simulated, but their program is the real one. Alice is going to write a word. A yellow mark will show where it is.",
  bet: {
    question: "On how many of the five machines will her word be?",
    choices: ["One", "Three", "All five"],
    outcome(experiment) {
      // A neighbour that keeps the word for a machine that is off has it as well.
      const holders = experiment.nodes.filter((id) => experiment.hasValue(id, KEY, WORD));
      return [1, 3, 5].indexOf(holders.length);
    },
    decidedInStep: 1,
  },
  settings: { seed: 16, nodes: 5, clients: { alice: [KEY, 0], bob: [KEY, 3] } },
  keys: [KEY],
  lines: 1,
  steps: [
    {
      text: "Time will pass slowly, so that you can see the messages.",
      button: "Alice writes “hello”",
      beats: [
        ...getAcquainted(["bob"], KEY, 10, 20),
        { acts: () => [put("alice", KEY, WORD)], restMs: 80 },
      ],
    },
    {
      recap: "Bob’s machine does not have the word.",
      text: "Bob is going to ask his machine for the word.",
      button: "Bob asks",
      beats: [{ acts: () => [get("bob", KEY)], restMs: 10 }],
    },
    {
      recap: "His machine knew which others have the word, and asked them.",
      text: "What if the machine that Alice wrote to is switched off?",
      button: "Switch it off, and ask again",
      beats: [
        {
          acts: (experiment) => [{ type: "kill", node: experiment.primaries(KEY)[0]! }],
          restMs: 300,
        },
        { acts: () => [get("bob", KEY)], restMs: 10 },
      ],
    },
  ],
  surprise(experiment): Finding[] | undefined {
    const written = lastCall(experiment, { client: "alice" });
    const asked = experiment.calls.filter(({ client, key }) => client === "bob" && key === KEY);
    const [first, second] = asked;
    const killed = experiment.timeline.find(({ act }) => act.type === "kill");
    if (written?.told?.outcome !== "ok" || killed === undefined || !heard(experiment))
      return undefined;
    if (first === undefined || second === undefined || killed.atMs > second.beganMs)
      return undefined;
    const [firstMs, secondMs] = [tookMs(first), tookMs(second)];
    return [
      {
        subject: "Alice",
        text: `“Ok” after ${ms(tookMs(written))}. The word is on ${list(holdersOf(experiment, KEY, WORD))}.`,
        ...during(written, 60),
      },
      {
        subject: "Bob",
        text: `He read it after ${ms(firstMs)}. With ${experiment.primaries(KEY)[0]} gone, others answered, after ${ms(secondMs)}. Their wires are ${secondMs < firstMs ? "shorter" : "longer"}.`,
        ...during(second),
      },
    ];
  },
  idea: "There is no main machine. Each value has a name, its key. Three machines keep it, and every machine takes every request. So any of them may fail. The next scenes show what that costs, and what can go wrong.",
  question:
    "Choose a second machine that has the word, and switch it off as well. Then choose Bob, and let him read. Does he still get the word?",
  answer:
    "Yes. One machine has the word left, and Bob’s machine finds it. Alice can still write as well, if she asks a machine that is on. A neighbour then keeps her write for the two that are off.",
  isCause: ({ type }) => type === "kill",
};
