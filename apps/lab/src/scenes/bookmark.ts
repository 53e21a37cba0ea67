import { ms } from "../words.ts";
import type { Act } from "../world/act.ts";
import type { Experiment, ShownCall } from "../world/experiment.ts";
import { type Beat, NOTICED_MS } from "../world/player.ts";
import { during, get, lastCall, part, put, tookMs } from "./acts.ts";
import type { Finding, Scene } from "./scene.ts";

const FIRST = "photo";
const SECOND = "video";
const EUROPE = ["eu1", "eu2", "eu3"];
const AMERICA = ["us1", "us2", "us3"];
/** Near wires are slow enough to watch, so the long ones must be slower still. */
const OCEAN = EUROPE.flatMap((from) =>
  AMERICA.map((to): Act => ({ type: "delay", from, to, ms: 150 })),
);

const move = (node: string): Act => ({ type: "move", client: "alice", node });
const getWithBookmark: Act = { type: "getAtLeast", client: "alice", key: SECOND };
const valuesOf = ({ told }: ShownCall): string | undefined =>
  told?.outcome === "ok" && "values" in told ? told.values.join() : undefined;

function commentAndReload(key: string, comment: string, read: Act): Beat[] {
  return [
    { acts: () => [move("eu1"), put("alice", key, comment)] },
    { acts: () => [move("us1"), read], restMs: 300 },
  ];
}

export const bookmark: Scene = {
  id: "bookmark",
  title: "Where is my comment?",
  story:
    "Alice comments on a photo. A machine in Europe saves it. Her page reloads at once, and this time a machine in America answers. Nothing is broken.",
  bet: {
    question: "Does she see her own comment?",
    choices: ["Yes, it was saved", "No"],
    outcome(experiment) {
      const read = lastCall(experiment, { kind: "get" });
      if (lastCall(experiment, { kind: "put" })?.told?.outcome !== "ok") return undefined;
      return ["Nice!", ""].findIndex((comment) => read !== undefined && comment === valuesOf(read));
    },
    decidedInStep: 1,
  },
  settings: {
    seed: 1,
    nodes: 6,
    regions: { eu: 3, us: 3 },
    clients: { alice: "eu1" },
    timeoutMs: 2_000,
  },
  keys: [FIRST, SECOND],
  lines: 2,
  steps: [
    {
      text: "Alice gets her “ok” when two machines in Europe have the comment. Watch the copy for America.",
      button: "Comment and reload",
      beats: [{ acts: () => OCEAN }, ...commentAndReload(FIRST, "Nice!", get("alice", FIRST))],
    },
    {
      recap: "She was faster than the copy.",
      text: "Now she comments on a video, and keeps a bookmark: a short note of what she has seen. Her read shows it to the machine.",
      button: "Again, with a bookmark",
      beats: commentAndReload(SECOND, "Wow!", getWithBookmark),
    },
    {
      recap: "The machine knew that it lacked something, and asked Europe.",
      text: "Is every read with a bookmark slow?",
      button: "Reload once more",
      beats: [{ acts: () => [getWithBookmark], restMs: 100 }],
    },
  ],
  surprise: findings,
  idea: "A machine cannot know what it has missed, but a client knows what it has seen. With a bookmark, a read waits for far machines only when the near ones are behind.",
  question:
    "The cable between the regions is cut. Alice changes her comment in Europe, and reloads in America with her bookmark. What does she get?",
  answer: "An error. The machine knows that its comment is too old, and cannot get the new one.",
  trials: [
    {
      button: "Try it",
      beats: [
        { acts: () => part(EUROPE, AMERICA), restMs: NOTICED_MS },
        ...commentAndReload(SECOND, "Great!", getWithBookmark),
      ],
    },
  ],
  isCause: ({ type }) => type === "move",
};

function findings({ calls }: Experiment): Finding[] | undefined {
  const reads = calls.filter(({ kind }) => kind === "get").slice(0, 3);
  if (reads.map(valuesOf).join() !== ",Wow!,Wow!") return undefined;
  const [plain, far, near] = reads as [ShownCall, ShownCall, ShownCall];
  if (!far.told!.acknowledged.some((node) => EUROPE.includes(node))) return undefined;
  return [
    {
      subject: "Without a bookmark",
      text: `After ${ms(tookMs(plain))}, Alice saw no comment.`,
      ...during(plain, 100),
    },
    {
      subject: "With a bookmark",
      text: `She saw her comment after ${ms(tookMs(far))}. The next read took ${ms(tookMs(near))}.`,
      ...during(far, 100),
    },
  ];
}
