import type { Scene } from "./scene.ts";

/** No story: the visitor plays against the store, and its checkers judge. */
export const freePlay: Scene = {
  id: "break-it",
  title: "Break it",
  story:
    "Cut wires, put machines to sleep, burn their disks. The store promises: a write that was answered with “ok” is on two machines, and survives the loss of any one of them.",
  bet: {
    question: "Can you lose a write that was answered with “ok”?",
    choices: ["I can", "I cannot"],
    outcome: () => undefined,
  },
  settings: {
    seed: 6,
    nodes: 5,
    clients: { alice: "n1", bob: "n3" },
    wMin: 2,
    // Only the tombstone keeps a repeat from bringing a value back, so it must outlast the game.
    collection: { graceMs: 365 * 86_400_000 },
  },
  keys: ["note"],
  lines: 3,
  steps: [],
  surprise: () => undefined,
  idea: "",
  question: "",
  answer: "",
  isCause: () => false,
};
