import type { NodeId } from "@coterie/core";
import type { Act } from "../world/act.ts";
import type { Experiment } from "../world/experiment.ts";
import { get, isEqualEverywhere, lastCall, put, valuesAt } from "./acts.ts";
import type { Finding, Scene } from "./scene.ts";

const ANN = "Ann has";
const BEN = "Ben has";
const NOTE = "note";

function coins(experiment: Experiment, key: string): number {
  const [value] = valuesAt(experiment, experiment.primaries(key)[0]!, key);
  return Number(value ?? 0);
}

function cutOff(experiment: Experiment): Act {
  return { type: "cut", from: "clerk", to: experiment.homes.get("clerk")! };
}

/** A machine that nobody asks. */
function freeNode(experiment: Experiment): NodeId {
  const homes = [...experiment.homes.values()];
  return experiment.nodes.find((id) => !homes.includes(id))!;
}

/** What all purses had together at the end of a step. */
function sumAfter(experiment: Experiment, step: number): number | undefined {
  const next = experiment.timeline.find(
    ({ act }) => act.type === "step" && act.number === step + 1,
  );
  const written = (key: string): number => {
    const call = experiment.calls.findLast(
      (each) =>
        each.key === key &&
        each.kind === "put" &&
        each.told?.outcome === "ok" &&
        (next === undefined || each.beganMs < next.atMs),
    );
    return Number(call?.value ?? 0);
  };
  const isOver = experiment.timeline.some(({ act }) => act.type === "step" && act.number === step);
  return isOver ? written(ANN) + written(BEN) : undefined;
}

export const transfer: Scene = {
  id: "coins",
  title: "Ten coins",
  story:
    "A clerk moves ten coins from Ann to Ben. That takes two writes, one for each purse. After the first write, the clerk’s connection breaks.",
  bet: {
    question: "Ann had 100 coins, and Ben none. How many do both have together now?",
    choices: ["100 coins", "90 coins", "110 coins"],
    outcome: (experiment) => {
      if (![ANN, BEN].every((key) => isEqualEverywhere(experiment, key))) return undefined;
      return [100, 90, 110].indexOf(coins(experiment, ANN) + coins(experiment, BEN));
    },
    decidedInStep: 2,
  },
  settings: { seed: 21, nodes: 5, clients: { clerk: [ANN, 0], colleague: [BEN, 1] } },
  keys: [ANN, BEN, NOTE],
  show: (key, value) =>
    key === NOTE ? `note: ${value === "deleted" ? "gone" : value}` : `${key} ${value}`,
  lines: 3,
  steps: [
    {
      text: "Ann’s purse is one key, and Ben’s purse is another one.",
      button: "Fill Ann’s purse",
      beats: [
        { acts: () => [put("clerk", ANN, "100", { w: 3 }), put("clerk", BEN, "0", { w: 3 })] },
      ],
    },
    {
      text: "The clerk is going to take ten coins out of Ann’s purse. Then the wire to the clerk will be cut.",
      button: "Move ten coins",
      beats: [
        { acts: () => [put("clerk", ANN, "90")], restMs: 100 },
        { acts: (experiment) => [cutOff(experiment), put("clerk", BEN, "10")] },
      ],
    },
    {
      recap: "Ten coins are missing.",
      text: "Once more from the start: this time the clerk will first write a note, with what Ann and Ben are to have in the end. The connection will break again. But then a colleague will find the note.",
      button: "Do it with a note",
      beats: [
        // The old wire stays cut. So the write that is stuck there never arrives.
        { acts: (experiment) => [{ type: "move", client: "clerk", node: freeNode(experiment) }] },
        { acts: () => [get("clerk", ANN), get("clerk", BEN)] },
        { acts: () => [put("clerk", ANN, "100", { w: 3 }), put("clerk", BEN, "0", { w: 3 })] },
        { acts: () => [put("clerk", NOTE, "90, 10")] },
        { acts: () => [put("clerk", ANN, "90")], restMs: 100 },
        { acts: (experiment) => [cutOff(experiment), put("clerk", BEN, "10")] },
        { acts: () => [get("colleague", NOTE), get("colleague", ANN), get("colleague", BEN)] },
        {
          acts: (experiment) => {
            const told = lastCall(experiment, { client: "colleague", key: NOTE })?.told;
            const note = told !== undefined && "values" in told ? told.values[0] : undefined;
            const [ann, ben] = note?.split(", ") ?? [];
            return ann && ben ? [put("colleague", ANN, ann), put("colleague", BEN, ben)] : [];
          },
        },
        { acts: () => [{ type: "delete", client: "colleague", key: NOTE }], restMs: 200 },
      ],
    },
  ],
  surprise(experiment): Finding[] | undefined {
    const [without, withNote] = [sumAfter(experiment, 2), sumAfter(experiment, 3)];
    if (without === 100 || withNote !== 100 || coins(experiment, BEN) !== 10) return undefined;
    const steps = experiment.timeline.filter(({ act }) => act.type === "step" && act.number > 0);
    return [
      {
        subject: "No note",
        text: `Both had ${without} coins together. Ten coins were lost, and nobody noticed.`,
        fromMs: steps[1]!.atMs,
        toMs: steps[2]!.atMs,
      },
      {
        subject: "Note",
        text: `Ann has ${coins(experiment, ANN)} and Ben ${coins(experiment, BEN)}. The colleague finished what the note said.`,
        fromMs: steps[2]!.atMs,
      },
    ];
  },
  idea: "Two separate writes can be torn apart. So write down first what both are to have in the end. Then anybody can finish the work. This is called a saga, and it works for any two keys. The next scene shows a transaction, which does this for you.",
  question:
    "Two people find the note, and both finish it. Let the colleague write 90 for “Ann has” once more. How many coins does she have? And what if the note said “take ten coins from Ann”?",
  answer:
    "She still has 90. “Ann has 90” can be done twice, and is still right. “Take ten coins from Ann” cannot: she would lose twenty.",
  isCause: ({ type }) => type === "cut",
};
