import { ms } from "../words.ts";
import type { Act } from "../world/act.ts";
import type { Experiment, ShownCall } from "../world/experiment.ts";
import { NOTICED_MS } from "../world/player.ts";
import { during, get, holdersOf, lastCall, mendUntil, part, put, tookMs } from "./acts.ts";
import type { Finding, Scene } from "./scene.ts";

const KEY = "trip";
const EUROPE = ["eu1", "eu2", "eu3"];
const AMERICA = ["us1", "us2", "us3"];

const putEach = (value: string): Act => ({ type: "putEach", client: "alice", key: KEY, value });

function hasCaughtUp(experiment: Experiment): boolean {
  return ["Oslo", "Lima"].every((value) => holdersOf(experiment, KEY, value).length === 6);
}

export const ocean: Scene = {
  id: "ocean",
  title: "The cable under the ocean",
  story:
    "Alice in Europe and Bob in America plan a trip. Each region has three machines, and three copies of the plan. Soon an anchor will cut the cable between them.",
  bet: {
    question: "Then neither side has more than half of the machines. Who can still save?",
    choices: ["Nobody", "Both, but slowly", "Both, as fast as before"],
    outcome: (experiment) => (findings(experiment) === undefined ? undefined : 2),
  },
  settings: { seed: 1, nodes: 6, regions: { eu: 3, us: 3 }, clients: { alice: "eu1", bob: "us1" } },
  keys: [KEY],
  lines: 2,
  steps: [
    {
      text: "Alice waits for two copies in her own region. One more copy crosses the ocean, and is passed on there.",
      button: "Save in Europe",
      beats: [{ acts: () => [put("alice", KEY, "Rome")], restMs: 300 }],
    },
    {
      recap: "She had her “ok” before America had two copies.",
      text: "She can also wait for two copies in each region.",
      button: "Save in each region",
      beats: [
        { acts: () => [putEach("Bern")], restMs: 100 },
        { acts: () => [get("bob", KEY)], restMs: 100 },
      ],
    },
    {
      recap: "That took longer, but Bob was sure to see it.",
      text: "Here comes the anchor.",
      button: "Cut the cable",
      beats: [{ acts: () => part(EUROPE, AMERICA), restMs: NOTICED_MS }],
    },
    {
      text: "Alice tries to save in each region again. Then both save in their own region only.",
      button: "Try both ways",
      beats: [
        { acts: () => [putEach("Riga")], restMs: 200 },
        { acts: () => [put("alice", KEY, "Oslo"), put("bob", KEY, "Lima")], restMs: 300 },
      ],
    },
    {
      recap: "Each region has a plan that the other one does not know.",
      text: "Will a plan be lost when the cable is mended?",
      button: "Mend the cable",
      beats: mendUntil(hasCaughtUp, 300),
    },
  ],
  surprise: findings,
  idea: "A write that waits only for its own region is fast, and goes on during a cut. The other region learns of it later. A write that waits for each region is safe in both, but needs the cable.",
  question:
    "The cable is cut again. Alice saves, and then Europe loses its power. Bob’s machines all work. Does he see her plan?",
  answer: "No. Her “ok” spoke of Europe only. If its disks never come back, that plan is lost.",
  trials: [
    {
      button: "Try it",
      beats: [
        { acts: () => [...part(EUROPE, AMERICA), put("alice", KEY, "Kyiv")], restMs: 200 },
        {
          acts: () => [...EUROPE.map((node): Act => ({ type: "unplug", node })), get("bob", KEY)],
          restMs: 200,
        },
      ],
    },
  ],
  isCause: ({ type }) => type === "cut",
};

function findings(experiment: Experiment): Finding[] | undefined {
  const calls = ["Rome", "Bern", "Riga", "Oslo", "Lima"].map((value) =>
    lastCall(experiment, { value }),
  );
  const outcomes = calls.map((call) => call?.told?.outcome).join();
  if (outcomes !== "ok,ok,failed,ok,ok" || !hasCaughtUp(experiment)) return undefined;
  const [near, far, refused, alice, bob] = calls as [
    ShownCall,
    ShownCall,
    ShownCall,
    ShownCall,
    ShownCall,
  ];
  return [
    {
      subject: "Own region",
      text: `Alice waited ${ms(tookMs(near))} before the cut, and ${ms(tookMs(alice))} during it. Bob waited ${ms(tookMs(bob))}.`,
      ...during(alice, 100),
    },
    {
      subject: "Each region",
      text: `Alice waited ${ms(tookMs(far))} before the cut. During it, she was refused after ${ms(tookMs(refused))}.`,
      ...during(far, 100),
    },
    {
      subject: "Afterwards",
      text: "All six machines hold both Oslo and Lima. The next reader can choose.",
    },
  ];
}
