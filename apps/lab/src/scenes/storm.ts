import type { Act } from "../world/act.ts";
import type { Experiment } from "../world/experiment.ts";
import type { Load, LoadSettings } from "../world/load.ts";
import type { Beat } from "../world/player.ts";
import type { Finding, Scene } from "./scene.ts";

const LOAD: LoadSettings = { slowdown: 20, programs: 12, rate: 110, seconds: 12, attemptMs: 500 };
const ATTEMPTS = 4;
/** The machines stand still for one second, after this many seconds of load. */
const PAUSE_AT_SECOND = 3;
const AWAKE_AT_SECOND = PAUSE_AT_SECOND + 1;
/** A second is as good as before the pause if this share of its writes succeeds. */
const GOOD_SHARE = 0.8;
/** A recovery within this many seconds is a quick one. */
const QUICK_SECONDS = 2;

function everywhere(type: "pause" | "resume"): Beat["acts"] {
  return ({ nodes }) => nodes.map((node): Act => ({ type, node }));
}

/** The load with the pause in it. At the end, the machines get time for the work that is left. */
function loadWithPause(naiveAttempts: number): Beat[] {
  return [
    {
      acts: () => [{ type: "load", naiveAttempts }],
      until: ({ loads }) => loads.at(-1)!.beganMs !== undefined,
      restMs: 1_000 * PAUSE_AT_SECOND,
    },
    { acts: everywhere("pause"), restMs: 1_000 * (AWAKE_AT_SECOND - PAUSE_AT_SECOND) },
    { acts: everywhere("resume"), until: ({ loads }) => loads.at(-1)!.isOver, restMs: 1_000 },
  ];
}

/** The seconds after the pause from which on all are as good as before. Undefined if the last one is still bad. */
export function recoverySeconds({ seconds }: Load): number | undefined {
  const after = seconds.slice(AWAKE_AT_SECOND, LOAD.seconds);
  const bad = after.findLastIndex(({ ok, offered }) => ok < GOOD_SHARE * offered) + 1;
  return bad === after.length ? undefined : bad;
}

export const storm: Scene = {
  id: "storm",
  title: "The storm that feeds itself",
  story: `Together, ${LOAD.programs} programs write ${LOAD.rate} times a second, and three slow machines keep up easily. The programs are naive. Each waits half a second for an answer and then tries again at once, up to ${ATTEMPTS} times in all. Then all machines stand still for one second.`,
  bet: {
    question: "The machines wake up, and nothing is broken. When do writes succeed as before?",
    choices: ["Within two seconds", "After several seconds", "Not while the programs go on"],
    outcome({ loads: [naive] }) {
      if (!naive?.isOver) return undefined;
      const seconds = recoverySeconds(naive);
      return seconds === undefined ? 2 : seconds > QUICK_SECONDS ? 1 : 0;
    },
    decidedInStep: 1,
  },
  settings: {
    seed: 1,
    nodes: 3,
    clients: {},
    timeoutMs: ATTEMPTS * LOAD.attemptMs,
    mode: "lww",
    load: LOAD,
  },
  keys: [],
  lines: 1,
  curtainUntilStep: Number.POSITIVE_INFINITY,
  steps: [
    {
      text: `The programs are going to write for ${LOAD.seconds} seconds. The pause comes after ${PAUSE_AT_SECOND} seconds.`,
      button: "Start the naive programs",
      beats: loadWithPause(ATTEMPTS),
    },
    {
      text: "Next come the same writes and the same pause. But the programs will use Coterie’s SDK. It has the same two seconds for each write.",
      button: "Start the programs with the SDK",
      beats: loadWithPause(0),
    },
  ],
  surprise(experiment): Finding[] | undefined {
    const [naive, sdk] = experiment.loads;
    if (!naive?.isOver || !sdk?.isOver) return undefined;
    const isStorm = naive.total("attempts") > 1.5 * naive.total("offered");
    if (!isStorm || naive.total("ok") >= sdk.total("ok")) return undefined;
    return [
      findingOf(experiment, "Naive", naive),
      {
        subject: "Waste",
        text: `The machines have stored ${storedInDoubt(experiment, naive)} of the writes in doubt. But when they answered, nobody waited any more.`,
      },
      findingOf(experiment, "SDK", sdk),
    ];
  },
  idea: "Late answers cause retries, and retries make answers later still. That is a retry storm. If it goes on after its trigger is gone, it is a metastable failure. The SDK waits for what it has sent, and has a small budget for extra attempts. Busy machines also tell it how many calls it may have running, and the other calls wait in the program. That is called backpressure.",
  question: `Let the naive programs try each write only twice, and not ${ATTEMPTS} times. Do more writes succeed, or fewer?`,
  answer:
    "More. The machines can do twice the usual work, so they catch up, and the retries stop. Only the writes around the pause end in doubt.",
  trials: [{ button: "Try only twice", beats: loadWithPause(2) }],
  isCause: ({ type }) => type === "pause",
};

function findingOf(experiment: Experiment, subject: string, load: Load): Finding {
  const seconds = recoverySeconds(load);
  const recovery =
    seconds === undefined
      ? `In the ${LOAD.seconds - AWAKE_AT_SECOND} seconds after the pause, ${load.total("ok", AWAKE_AT_SECOND, LOAD.seconds) || "none"} succeeded.`
      : `Writes succeeded as before ${seconds === 0 ? "right" : `${seconds} s`} after the pause.`;
  const fromMs = Math.floor(experiment.elapsedAt(load.beganMs!));
  return {
    subject,
    text: `${load.total("offered")} writes took ${load.total("attempts")} attempts. ${load.total("ok")} succeeded, ${load.total("inDoubt")} ended in doubt, and ${load.total("refused")} were refused. ${recovery}`,
    fromMs,
    toMs: fromMs + 1_000 * load.seconds.length + 1,
  };
}

function storedInDoubt(experiment: Experiment, { keysInDoubt }: Load): number {
  const stored = new Set(experiment.nodes.flatMap((id) => experiment.keysOn(id)));
  return keysInDoubt.filter((key) => stored.has(key)).length;
}
