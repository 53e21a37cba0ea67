import { list, ms } from "../words.ts";
import type { Experiment } from "../world/experiment.ts";
import { isCalm } from "../world/opinions.ts";
import type { Finding, Scene } from "./scene.ts";

const [LEFT, RIGHT] = ["n2", "n3"];
const SLEEPER = "n4";
const DEAD = "n6";

function actAt(experiment: Experiment, type: string): number | undefined {
  return experiment.timeline.find(({ act }) => act.type === type)?.atMs;
}

/** When the first and the last of the others said so. */
function said(experiment: Experiment, about: string, state: string): [number, number] | undefined {
  const times = experiment.observed.news.filter(
    (news) => news.about === about && news.state === state,
  );
  return times.length === 0 ? undefined : [times[0]!.atMs, times.at(-1)!.atMs];
}

/** The machines that were asked about one that somebody could not hear. */
function helpersFor({ observed }: Experiment, about: string): string[] {
  return [...(observed.detours.all.find((detour) => detour.about === about)?.helpers ?? [])].sort();
}

function isHeardByOthers({ observed }: Experiment, id: string): boolean {
  return observed.detours.all.some(({ about, helpers, heard }) => {
    return about === id && heard.length === helpers.length;
  });
}

export const suspicion: Scene = {
  id: "suspicion",
  title: "Is it dead, or does it sleep?",
  story:
    "Seven machines watch one another. Each asks the others again and again: are you there? Now three things go wrong. One wire is cut. One machine sleeps for three seconds. One machine loses its power.",
  bet: {
    question: "Which machines are given up by the others?",
    choices: [
      "All that somebody cannot hear",
      "The sleeper and the one without power",
      "Only the one without power",
    ],
    outcome: (experiment) => {
      const givenUp = experiment.nodes.filter((id) => said(experiment, id, "dead") !== undefined);
      const choices = [[LEFT, RIGHT, SLEEPER, DEAD], [SLEEPER, DEAD], [DEAD]];
      return choices.findIndex((ids) => ids.join() === givenUp.join());
    },
  },
  settings: { seed: 16, nodes: 7, clients: {} },
  keys: [],
  showsOpinions: true,
  lines: 2,
  steps: [
    {
      text: `The wire between ${LEFT} and ${RIGHT} is going to be cut. Then neither will hear the other. Watch whom they ask.`,
      button: "Cut one wire",
      beats: [
        {
          acts: () => [{ type: "cut", from: LEFT!, to: RIGHT! }],
          until: (experiment) => [LEFT, RIGHT].every((id) => isHeardByOthers(experiment, id!)),
          restMs: 100,
        },
      ],
    },
    {
      recap: (experiment) =>
        `${LEFT} got no answer from ${RIGHT}. So it asked ${list(helpersFor(experiment, RIGHT!))}, and they heard ${RIGHT}. That is why nobody is suspected.`,
      text: `Next, the wire will be mended, and ${SLEEPER} will fall asleep.`,
      button: `Mend it, and put ${SLEEPER} to sleep for 3 s`,
      beats: [
        { acts: () => [{ type: "mend", from: LEFT!, to: RIGHT! }], restMs: 1_000 },
        { acts: () => [{ type: "pause", node: SLEEPER }], restMs: 3_000 },
      ],
    },
    {
      recap: `The others suspect ${SLEEPER}: their names are yellow on it. They have not given it up yet.`,
      text: `What happens when ${SLEEPER} wakes up?`,
      button: "Wake it",
      beats: [{ acts: () => [{ type: "resume", node: SLEEPER }], until: isCalm, restMs: 500 }],
    },
    {
      recap: `${SLEEPER} heard that it was suspected, and answered. So the marks are gone.`,
      text: `Last, ${DEAD} is going to lose its power.`,
      button: `Pull the plug of ${DEAD}`,
      beats: [
        {
          acts: () => [{ type: "unplug", node: DEAD }],
          until: (experiment) =>
            experiment.observed.news.filter(
              ({ about, state }) => about === DEAD && state === "dead",
            ).length >= 6,
        },
      ],
    },
  ],
  surprise(experiment): Finding[] | undefined {
    const cutMs = actAt(experiment, "cut");
    const mendedMs = actAt(experiment, "mend");
    const asleepMs = actAt(experiment, "pause");
    const awakeMs = actAt(experiment, "resume");
    const unpluggedMs = actAt(experiment, "unplug");
    const suspected = said(experiment, SLEEPER, "suspected");
    const cleared = said(experiment, SLEEPER, "alive");
    const dead = said(experiment, DEAD, "dead");
    if (cutMs === undefined || mendedMs === undefined) return undefined;
    if (asleepMs === undefined || awakeMs === undefined || unpluggedMs === undefined) return;
    if (suspected === undefined || cleared === undefined || dead === undefined) return undefined;
    if (said(experiment, RIGHT!, "suspected") !== undefined) return undefined;
    return [
      {
        subject: `${LEFT} – ${RIGHT}`,
        text: `The wire was cut for ${ms(mendedMs - cutMs)}, and nobody was suspected, because others heard both.`,
        fromMs: cutMs,
        toMs: mendedMs,
      },
      {
        subject: SLEEPER,
        text: `It was suspected after ${ms(suspected[0] - asleepMs)} of sleep. ${ms(cleared[1] - awakeMs)} after it woke up, nobody suspected it any more.`,
        fromMs: asleepMs,
        toMs: awakeMs + 500,
      },
      {
        subject: DEAD,
        text: `It was suspected as well, and did not answer. ${ms(dead[0] - unpluggedMs)} after it lost its power, the first machine gave it up.`,
        fromMs: unpluggedMs,
      },
    ];
  },
  idea: "Nobody can know that a machine is dead. One can only stop waiting for it. So the machines first suspect it, ask one another, and give it time to answer.",
  question: `How long may ${SLEEPER} sleep before the others give it up? Let it sleep second by second, and watch the names on it.`,
  answer:
    "Mostly between five and twelve seconds. First somebody has to notice the silence. From then on, the suspect has at least four seconds to answer.",
  trials: [
    {
      button: `Let ${SLEEPER} sleep for one more second`,
      beats: [
        {
          acts: ({ scenario }) =>
            scenario.machine(SLEEPER).isPaused ? [] : [{ type: "pause", node: SLEEPER }],
          restMs: 1_000,
        },
      ],
    },
    {
      button: "Wake it",
      beats: [{ acts: () => [{ type: "resume", node: SLEEPER }], until: isCalm, restMs: 500 }],
    },
  ],
  isCause: ({ type }) => type === "pause" || type === "unplug",
};
