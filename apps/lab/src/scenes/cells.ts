import { list } from "../words.ts";
import type { Experiment } from "../world/experiment.ts";
import { type Beat, NOTICED_MS } from "../world/player.ts";
import { get, lastCall, put } from "./acts.ts";
import type { Finding, Scene } from "./scene.ts";

const KEYS = [..."ABCDEFGHIJKL"];
const FAILED = ["n1", "n4"];

const switchOff = (...nodes: string[]): Beat => ({
  acts: () => nodes.map((node) => ({ type: "kill", node })),
  restMs: NOTICED_MS,
});
const readAll: Beat = {
  acts: () => KEYS.map((key) => get("bob", key, { strict: true })),
  restMs: 200,
};

/** The letters that Bob could not read. Undefined until he has all answers. */
function unread(experiment: Experiment): string[] | undefined {
  const told = KEYS.map((key) => lastCall(experiment, { kind: "get", key })?.told);
  if (told.includes(undefined)) return undefined;
  return KEYS.filter((_, i) => told[i]!.outcome !== "ok");
}

function readInWords(experiment: Experiment): string {
  const missing = unread(experiment) ?? KEYS;
  return missing.length === 0
    ? `Bob has read all ${KEYS.length} letters.`
    : `Bob could not read ${list(missing)}.`;
}

/** Says how many pairs of machines keep some partition together, and so take its majority when both fail. */
function pairsInWords({ scenario, nodes }: Experiment): string {
  const ring = scenario.cluster.ring.ownersRing(3);
  const pairs = nodes.flatMap((a, i) => nodes.slice(i + 1).map((b) => [a, b] as const));
  const sharing = pairs.filter(([a, b]) => ring.partitionsOf(a).some((p) => ring.isPrimary(b, p)));
  return `Of the ${pairs.length} pairs of machines that could fail, ${sharing.length} keep some keys together.`;
}

export const cells: Scene = {
  id: "cells",
  title: "Two of nine fail",
  story:
    "Nine machines keep the letters A to L, each letter on three machines. The machines form three groups, the cells c1, c2 and c3. A letter stays in one cell. To read a letter, Bob needs two of its three machines.",
  bet: {
    question: "Two machines of different cells fail. How many letters can Bob no longer read?",
    choices: ["None", "A few", "Two thirds of them"],
    outcome(experiment) {
      const count = unread(experiment)?.length;
      return count && (count < KEYS.length / 2 ? 1 : 2);
    },
  },
  settings: {
    seed: 1,
    nodes: 9,
    hasCells: true,
    partitions: 128,
    clients: { alice: "n9", bob: "n6" },
  },
  keys: KEYS,
  showsKeys: true,
  lines: 1,
  haste: 4,
  steps: [
    {
      text: "Watch which machines get the same letters.",
      button: "Write the twelve letters",
      beats: [{ acts: () => KEYS.map((key) => put("alice", key, key, { w: 3 })), restMs: 200 }],
    },
    {
      recap: "The three machines of a cell have the same letters.",
      text: `Now ${list(FAILED)} will fail.`,
      button: `Switch ${list(FAILED)} off`,
      beats: [switchOff(...FAILED)],
    },
    {
      text: "Bob will ask for every letter. Only the machines that keep it may answer.",
      button: "Bob reads all letters",
      beats: [readAll],
    },
  ],
  surprise(experiment): Finding[] | undefined {
    const areOff = FAILED.every((id) => !experiment.scenario.machine(id).isRunning);
    if (!areOff || unread(experiment)?.length !== 0) return undefined;
    return [
      {
        subject: "Bob",
        text: `${readInWords(experiment)} Each cell still has two machines or more.`,
        fromMs: lastCall(experiment, { kind: "get" })!.beganMs,
      },
      { subject: "Pairs", text: pairsInWords(experiment) },
    ];
  },
  twin: {
    what: "in a store without cells, in which any three machines may share a letter",
    settings: { hasCells: false },
    steps: 3,
    tell: (experiment) => `${readInWords(experiment)} ${pairsInWords(experiment)}`,
  },
  idea: "If every machine shares keys with every other, any two failures meet in some key. In cells, they meet only if both are in the same cell. So outages are rarer. But each one is larger.",
  question: "Let a second machine of one cell fail. How many letters can Bob no longer read?",
  answer:
    "All letters of that cell, which has about a third of all keys. That is the price of cells. The other cells go on.",
  trials: [{ button: "Switch n2 off, and read all letters", beats: [switchOff("n2"), readAll] }],
  isCause: ({ type }) => type === "kill",
};
