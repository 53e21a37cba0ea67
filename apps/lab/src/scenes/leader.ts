import type { NodeId } from "@coterie/core";
import { list, ms } from "../words.ts";
import type { Act } from "../world/act.ts";
import type { Experiment, ShownCall } from "../world/experiment.ts";
import { type Beat, isAnswered } from "../world/player.ts";
import { during, get, lastCall, tookMs, untilCalm } from "./acts.ts";
import type { Finding, Scene } from "./scene.ts";

/** The first key of each transaction: the one in which it is decided. */
const ANN = "Ann has";
const BEN = "Ben has";

/** The clerk's machine. It keeps neither purse, so each step is a message. */
function leader(experiment: Experiment): NodeId {
  return experiment.homes.get("clerk")!;
}

function commit(client: string, ann: number, ben: number): Act {
  return { type: "commit", client, key: ANN, value: `${ann}`, other: BEN, otherValue: `${ben}` };
}

/** The clerk commits, and the leader dies while the answer to this step is on its way to it. */
function interrupted(ann: number, ben: number, after: "intend" | "commit"): Beat[] {
  return [
    {
      acts: () => [commit("clerk", ann, ben)],
      until: (experiment) =>
        isAnswered(experiment) ||
        experiment.observed.said.some(({ step, isReply }) => isReply && step === after),
    },
    { acts: (experiment) => [{ type: "kill", node: leader(experiment) }] },
  ];
}

const readBoth: Beat = { acts: () => [get("colleague", ANN), get("colleague", BEN)] };
const valueIn = ({ told }: ShownCall): string =>
  told && "values" in told ? told.values.join() : "";

/** The colleague's calls in the steps: two reads, a transaction, and two reads. */
function callsOfColleague(experiment: Experiment): ShownCall[] {
  return experiment.calls
    .filter(({ client, endMs }) => client === "colleague" && endMs)
    .slice(0, 5);
}

/** Two machines that keep Ann's purse. Ben's purse has a majority without them. */
function keepersOfDecision(experiment: Experiment): NodeId[] {
  const rank = (id: NodeId): number =>
    Number(experiment.primaries(BEN).includes(id)) +
    Number(id === experiment.homes.get("colleague"));
  return experiment
    .primaries(ANN)
    .sort((a, b) => rank(a) - rank(b))
    .slice(0, 2);
}

export const leaderDies: Scene = {
  id: "leader",
  title: "The leader dies",
  story:
    "A clerk moves coins from Ann to Ben in one transaction. One machine leads it, in two phases. First it locks Ben’s purse with a note, which has his new sum. Then it writes Ann’s purse, and that decides. Between the two phases, the leader dies.",
  bet: {
    question: "Ben’s purse is locked, and a colleague wants to write it. How long does that take?",
    choices: ["Until the leader is back", "A second or two", "About as long as usual"],
    outcome(experiment) {
      const usual = experiment.calls.find(({ kind }) => kind === "commit");
      const call = lastCall(experiment, { client: "colleague", kind: "commit" });
      if (usual === undefined || call?.told?.outcome !== "ok") return undefined;
      return tookMs(call) > 2 * tookMs(usual) ? 1 : 2;
    },
    decidedInStep: 3,
  },
  settings: {
    seed: 22,
    nodes: 5,
    clients: { clerk: [ANN, 4], colleague: [BEN, 0] },
    timeoutMs: 5_000,
    kinds: { [ANN]: "linearizable", [BEN]: "linearizable" },
  },
  keys: [ANN, BEN],
  show: (key, value) => `${key} ${value}`,
  tellsSteps: true,
  lines: 3,
  haste: 2,
  steps: [
    {
      text: "First, nothing goes wrong. One transaction will give Ann 100 coins, and Ben none. Watch the note at Ben’s purse come and go.",
      button: "Fill the purses",
      beats: [{ acts: () => [commit("clerk", 100, 0)], restMs: 400 }],
    },
    {
      text: "The clerk will move ten coins. When the note is at Ben’s purse, the leader will be switched off.",
      button: "Die before the decision",
      beats: interrupted(90, 10, "intend"),
    },
    {
      recap: "The clerk is in doubt, and the note is still there.",
      text: "A colleague will read both purses, and then move twenty coins. The note says where to look for the decision: in Ann’s purse.",
      button: "Read, and move twenty",
      beats: [readBoth, { acts: () => [commit("colleague", 80, 20)], restMs: 400 }],
    },
    {
      text: "The leader will start again, and the clerk will move ten more coins. This time the leader will die just after it has written Ann’s purse. Then the colleague will read both purses.",
      button: "Die after the decision",
      beats: [
        {
          ...untilCalm,
          acts: (experiment) => [{ type: "start", node: leader(experiment) }],
          restMs: 2_000,
        },
        ...interrupted(70, 30, "commit"),
        readBoth,
      ],
    },
  ],
  surprise(experiment): Finding[] | undefined {
    const [ann, ben, write, laterAnn, laterBen] = callsOfColleague(experiment);
    const [before, after] = experiment.timeline.filter(({ act }) => act.type === "kill");
    if (laterBen === undefined || after === undefined) return undefined;
    const read = [ann!, ben!, laterAnn!, laterBen].map(valueIn);
    if (read.join() !== "100,0,70,30" || write!.told?.outcome !== "ok") return undefined;
    const deciders = list(experiment.primaries(ANN).sort());
    return [
      {
        subject: "Readers",
        text: `The colleague read ${read[0]} and ${read[1]}, after ${ms(tookMs(ben!))}. Ann’s purse had no decision, so the note did not count.`,
        fromMs: before!.atMs,
        toMs: ben!.endMs!,
      },
      {
        subject: "Writers",
        text: `The colleague’s transaction took ${ms(tookMs(write!))}. The leader did not answer. So the transaction had “given up” written into Ann’s purse, and removed the note.`,
        ...during(write!),
      },
      {
        subject: "Decided",
        text: `The colleague read ${read[2]} and ${read[3]}, although Ben’s purse still holds 20. Ann’s purse, at ${deciders}, said “committed”, so the note counted.`,
        fromMs: after.atMs,
      },
    ];
  },
  idea: "In classic two-phase commit, only the leader knows the decision, so everybody waits until it is back. Here the decision is stored in one of the keys, on three machines. Anybody can look it up, or decide “no” if there is none yet. The leader knows nothing that others need.",
  question:
    "The note is still at Ben’s purse. Switch off two of the three machines that keep Ann’s purse. Can the colleague read Ben’s purse? And when they are back?",
  answer:
    "Not while they are off. Ben’s purse has its majority, but nobody can tell whether the note counts. So the transaction needs no certain machine, but it needs a majority for its decision. When they are back, the colleague reads 30.",
  trials: (["kill", "start"] as const).map((type) => ({
    button: type === "kill" ? "Switch two off, and read" : "Switch them on, and read",
    beats: [
      {
        acts: (experiment) => keepersOfDecision(experiment).map((node): Act => ({ type, node })),
        restMs: type === "kill" ? 100 : 4_000,
      },
      { acts: () => [get("colleague", BEN)] },
    ],
  })),
  isCause: ({ type }) => type === "kill",
};
