import type { Message } from "@coterie/simulator/scenario";
import type { Act } from "../world/act.ts";
import type { Experiment, Settings } from "../world/experiment.ts";
import { RING } from "../world/observations.ts";
import type { Beat } from "../world/player.ts";

interface Step {
  /** What the step before has left. It is said only if the visitor has changed nothing. */
  readonly recap?: string | ((experiment: Experiment) => string);
  /** What is about to happen. */
  readonly text: string;
  /** What the button says. */
  readonly button: string;
  /** What the stage shows from this step on. Default: the same as before. */
  readonly shows?: Pick<Scene, "keys"> &
    Partial<Pick<Scene, "lines" | "showsRing" | "showsTrees" | "haste">>;
  readonly beats: readonly Beat[];
}

/** One line of what came out, with figures of the cluster that has just run. */
export interface Finding {
  readonly subject: string;
  readonly text: string;
  /** The moment to look at again, and its end. */
  readonly fromMs?: number;
  readonly toMs?: number;
}

/** A second world that gets the same steps, and in which one thing is different. */
interface Twin {
  /** What is different. */
  readonly what: string;
  readonly settings: Partial<Settings>;
  /** How many steps are played there. Later ones would hide the difference. */
  readonly steps: number;
  readonly tell: (experiment: Experiment) => string;
}

/** A button beside the question at the end, for what would take many clicks or a steady hand. */
export interface Trial {
  readonly button: string;
  readonly beats: readonly Beat[];
}

export interface Scene {
  /** The name of the scene in addresses. */
  readonly id: string;
  readonly title: string;
  /** The situation, in a few short sentences. */
  readonly story: string;
  readonly bet: {
    readonly question: string;
    readonly choices: readonly string[];
    /** The choice that came true, also in a run that the visitor has changed. Undefined or -1 if none did. */
    readonly outcome: (experiment: Experiment) => number | undefined;
    /** The step at whose end `outcome` looks at the cluster. Default: the last one. */
    readonly decidedInStep?: number;
  };
  readonly settings: Settings;
  /** The keys that the stage shows at first. */
  readonly keys: readonly string[];
  /** How a value is written on a machine. Default: the value alone. */
  readonly show?: (key: string, value: string) => string;
  /** Machines show the siblings of a key side by side, where there are too many for a line each. */
  readonly joinsSiblings?: true;
  /** The trees of checksums by which the machines compare what they hold. */
  readonly showsTrees?: true;
  /** Wires show how long a message takes. */
  readonly showsDistances?: true;
  /** Machines show the keys that they hold in one line, and mark what came when they joined. */
  readonly showsKeys?: true;
  /** The scene is about who keeps data: it shows the number of each machine's ring, and how the ring is agreed on. */
  readonly showsRing?: true;
  /** Machines show which others hear them, suspect them or have given them up. */
  readonly showsOpinions?: true;
  /** The captions tell the steps of transactions, and not the rounds in which the replicas agree on each step. */
  readonly tellsSteps?: true;
  /** How much faster time passes than in other scenes, where much is repeated. Default 1. */
  readonly haste?: number;
  /** The number of values for which machines have room at first. */
  readonly lines: number;
  /** None: the visitor plays freely, and the checkers judge. */
  readonly steps: readonly Step[];
  /** Until this step has begun, only the clients can be seen. */
  readonly curtainUntilStep?: number;
  /**
   * What came out. It looks at the cluster when the last step ends, and only if the visitor has changed nothing.
   * Undefined if the cluster has not done what the scene is about.
   */
  readonly surprise: (experiment: Experiment) => readonly Finding[] | undefined;
  readonly twin?: Twin;
  /** What to take home. */
  readonly idea: string;
  /** Something to try. */
  readonly question: string;
  /** What comes out of it. */
  readonly answer: string;
  readonly trials?: readonly Trial[];
  /** The step before which the visitor has to try this out. */
  readonly triedBeforeStep?: number;
  /** Without these acts the surprise does not come. */
  readonly isCause: (act: Act) => boolean;
}

/** The scene with what the stage shows when this many steps have begun. */
export function sceneAfter(scene: Scene, steps: number): Scene {
  const last = scene.steps.slice(0, steps).findLast(({ shows }) => shows !== undefined);
  if (last === undefined) return scene;
  const { showsRing: _, ...others } = scene;
  return { ...others, ...last.shows! };
}

/** The scene in its twin world. Its one finding is what the twin tells. */
export function twinOf(scene: Scene): Scene {
  const { settings, steps, tell } = scene.twin!;
  return {
    ...scene,
    settings: { ...scene.settings, ...settings },
    steps: scene.steps.slice(0, steps),
    surprise: (experiment) => [{ subject: "Twin", text: tell(experiment) }],
  };
}

/** Whether a scene shows a message. */
export function isAbout(
  { keys, showsRing }: Pick<Scene, "keys" | "showsRing">,
  { key, kind }: Pick<Message, "key" | "kind">,
): boolean {
  return key === undefined ? showsRing === true && kind === RING : keys.includes(key);
}

/**
 * Whether the stage shows a message: it is about what the scene shows. Where the scene is about who hears whom, these
 * are questions that a cut wire stops, and those that go through others.
 */
export function isShown(experiment: Experiment, scene: Scene, message: Message): boolean {
  if (isAbout(scene, message)) return true;
  const { kind, isReply, from, to } = message;
  const isStopped = kind === "swim" && !isReply && experiment.wires.isCut(from, to);
  return scene.showsOpinions === true && (isStopped || experiment.observed.detours.has(message));
}
