import { list } from "../words.ts";
import type { Act } from "../world/act.ts";
import type { Experiment } from "../world/experiment.ts";
import { areOrdersAnswered, get, lastCall, put, valuesAt } from "./acts.ts";
import type { Finding, Scene } from "./scene.ts";

const KEY = "record";
/** A linearizable key. */
const GUARDED = "guarded record";
const NEWCOMER = "n6";

function sleeper(experiment: Experiment): string {
  return experiment.primaries(KEY)[0]!;
}

/** The machines that have sent a copy of the sleeper back, because its ring was old. */
function refusers(experiment: Experiment): string[] {
  const home = experiment.homes.get("alice");
  const refusals = experiment.observed.refusals.filter(
    ({ key, work, to }) => key === KEY && work === "write" && to === home,
  );
  return [...new Set(refusals.map(({ from }) => from))].sort();
}

function fenced(client: string, value: string, fence: number): Act {
  return { type: "fenced", client, key: GUARDED, value, fence };
}

/** The machine that has refused Alice's write because of its number. */
function fencer(experiment: Experiment): string | undefined {
  return experiment.observed.refusals.find(({ key, kind }) => key === GUARDED && kind === "put")
    ?.from;
}

function left(experiment: Experiment): string[] {
  const reader = experiment.primaries(KEY).find((id) => id !== experiment.homes.get("alice"))!;
  return valuesAt(experiment, reader, KEY).sort();
}

export const sleeping: Scene = {
  id: "sleeper",
  title: "The sleeper wakes",
  story:
    "Alice writes a record of 98. Her machine falls asleep before it can store it. Meanwhile, the others add a sixth machine, and Ben writes a record of 99. Then the sleeper wakes. It does not know that any time has passed.",
  bet: {
    question: "Which record does the store have after that?",
    choices: ["98, because it arrives last", "99, because the sleeper is too late", "98 and 99"],
    outcome: (experiment) => ["98", "99", "98,99"].indexOf(left(experiment).join()),
    decidedInStep: 3,
  },
  settings: {
    seed: 18,
    nodes: 6,
    owners: 5,
    clients: { alice: [KEY, 0], ben: [KEY, 1] },
    kinds: { [GUARDED]: "linearizable" },
  },
  keys: [KEY],
  showsRing: true,
  lines: 2,
  steps: [
    {
      text: "Alice is going to ask her machine to write 98. It will fall asleep before it can do anything.",
      button: "Let it fall asleep",
      beats: [
        { acts: () => [get("alice", KEY)] },
        { acts: () => [put("alice", KEY, "98")], until: () => true, restMs: 5 },
        { acts: (experiment) => [{ type: "pause", node: sleeper(experiment) }] },
      ],
    },
    {
      text: "The others will go on without it. They will add n6, and so get a new ring with a new number. Then Ben will write 99.",
      button: "Go on without it",
      beats: [
        { acts: () => [], until: () => true, restMs: 6_000 },
        {
          acts: () => [{ type: "order", client: "ben", node: NEWCOMER }],
          until: areOrdersAnswered,
          restMs: 300,
        },
        { acts: () => [put("ben", KEY, "99")], restMs: 100 },
      ],
    },
    {
      text: "When the machine wakes, it will send copies of 98. Each message carries the number of its ring, which is old.",
      button: "Wake it",
      beats: [
        {
          acts: (experiment) => [{ type: "resume", node: experiment.homes.get("alice")! }],
          until: (experiment) =>
            experiment.primaries(KEY).every((id) => valuesAt(experiment, id, KEY).length === 2),
          restMs: 300,
        },
      ],
    },
    {
      text: "The next record is kept in a linearizable key, which has only one value. Alice has taken a lock, with the number 1. She will write 100, and again her machine will fall asleep.",
      button: "Let it fall asleep again",
      shows: { keys: [GUARDED] },
      beats: [
        { acts: () => [get("alice", GUARDED)] },
        { acts: () => [fenced("alice", "100", 1)], until: () => true, restMs: 5 },
        {
          acts: (experiment) => [{ type: "pause", node: experiment.homes.get("alice")! }],
          until: () => true,
          restMs: 6_000,
        },
      ],
    },
    {
      text: "Nobody hears from Alice, so her lock ends. Ben gets the next lock, with the number 2. He will write 101. Then the machine will wake, and go on with Alice’s 100.",
      button: "Write 101, and wake it",
      beats: [
        { acts: () => [fenced("ben", "101", 2)], restMs: 100 },
        {
          acts: (experiment) => [{ type: "resume", node: experiment.homes.get("alice")! }],
          until: (experiment) => fencer(experiment) !== undefined,
          restMs: 300,
        },
        { acts: () => [get("ben", GUARDED)] },
      ],
    },
  ],
  surprise(experiment): Finding[] | undefined {
    const home = experiment.homes.get("alice")!;
    const refused = refusers(experiment);
    const values = left(experiment);
    const [woke, wokeAgain] = experiment.timeline.filter(({ act }) => act.type === "resume");
    if (refused.length === 0 || values.length < 2 || woke === undefined) return undefined;
    const read = lastCall(experiment, { client: "ben", kind: "get", key: GUARDED })?.told;
    const fencedBy = fencer(experiment);
    if (fencedBy === undefined || wokeAgain === undefined) return undefined;
    if (read === undefined || !("values" in read)) return undefined;
    const now = read.values.join();
    return [
      {
        subject: "Refused",
        text: `${list(refused)} refused the copies of 98, because ${home} still had the old ring.`,
        fromMs: woke.atMs,
      },
      {
        subject: "Then",
        text: `${home} got the new ring, and sent the copies again. Now ${list(values)} are both there, because neither writer had seen the other value.`,
      },
      {
        subject: "Lock",
        text: `${fencedBy} refused Alice’s 100, because it had the number 1, and Ben had written with the number 2. Ben reads ${now}.`,
        fromMs: wokeAgain.atMs,
      },
    ];
  },
  idea: "A machine that slept does not know what it has missed. So each message carries a number that grows with each change, and an old number is refused. The number of a lock protects data in the same way. It is called a fencing token.",
  question:
    "Now the same without numbers. Alice writes 102, and her machine falls asleep. Ben writes 103. Then the machine wakes. What does Ben read?",
  answer:
    "102. Nothing tells the store that Alice’s write is old. So it replaces Ben’s 103. The numbers prevent that.",
  trials: [
    {
      button: "Write without numbers",
      beats: [
        { acts: () => [get("alice", GUARDED)] },
        { acts: (experiment) => [{ type: "pause", node: experiment.homes.get("alice")! }] },
        { acts: () => [put("alice", GUARDED, "102")] },
        { acts: () => [put("ben", GUARDED, "103")] },
        {
          acts: (experiment) => [{ type: "resume", node: experiment.homes.get("alice")! }],
          restMs: 1_000,
        },
        { acts: () => [get("ben", GUARDED)], restMs: 100 },
      ],
    },
  ],
  isCause: ({ type }) => type === "pause",
};
