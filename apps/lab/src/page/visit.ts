import { type Finding, type Scene, sceneAfter, twinOf } from "../scenes/scene.ts";
import type { Click, VisitorAct } from "../world/act.ts";
import { Experiment } from "../world/experiment.ts";
import { type PlayedStep, Player } from "../world/player.ts";
import { REPAIR, type Verdict, verdictOf } from "../world/verdict.ts";
import { stateInWords, toldInWords } from "./report.ts";

/** Everything that a visit follows from. An address holds it. */
export interface Recording {
  readonly scene: Scene;
  /** "new": the visitor has seen the result of the scene, and has then changed the past. */
  readonly story: "first" | "new" | "twin";
  readonly clicks: readonly Click[];
  /** How far time was played. A step that has not ended by then goes on. */
  readonly endMs: number;
}

/** How a run went that the visitor has changed. */
export interface Ending {
  /** What people were told, and what the machines held in the end. Of a new story, only what differs from the first. */
  readonly news: readonly Finding[];
  /** What the machines held at the end of both stories. */
  readonly same: readonly Finding[];
}

/** What can be said when a step ends. It is worked out at that moment, and later acts do not change it. */
interface Note extends PlayedStep {
  readonly endMs: number;
  /** What people were told during the step. */
  readonly told: readonly string[];
  /** For the text of the next step. Only in an unchanged run. */
  readonly recap: string | undefined;
  /** The choice of the bet that came true. Only in the step that decides the bet. */
  readonly choice: string | undefined;
  /** What the machines hold. Only in the last step. */
  readonly state: readonly Finding[] | undefined;
  /** What the scene says came out. Only in the last step of an unchanged run. */
  readonly findings: readonly Finding[] | undefined;
}

/** A cluster that was played from its beginning to some moment of a visit. */
interface Present {
  readonly player: Player;
  /** How many of the clicks are done. */
  clicks: number;
  /** Whether anything has happened besides the steps of the scene. */
  isChanged: boolean;
  isJudged: boolean;
  verdict?: Verdict;
}

const CHANGED = "You have changed the run, so this step may end in another way.";

/**
 * One visitor in one scene, without a page: the clicks, the cluster at one moment, and all that is said about the run.
 *
 * All of it follows from the recording. A new click is recorded first and then played like an old one, and the way to
 * an earlier moment is to play the clicks again. So a reload or a move of the slider cannot change a run.
 *
 * The sentences of a scene's author are true of one run only: the steps, one after the other, and nothing else. Of any
 * other run, the visit says what it has seen: what people were told, and what the machines hold.
 *
 * Calls that return a promise must not overlap.
 */
export class Visit {
  /** In a twin world, this is the twin. */
  readonly scene: Scene;
  #recording: Recording;
  #present: Present;
  /** One for each step that ends within the recording, also if it lies ahead of the present. */
  #notes: readonly Note[] = [];
  /** In a new story, the notes of the unchanged run. */
  #firstNotes: readonly Note[] | undefined;

  private constructor(scene: Scene, recording: Recording, present: Present) {
    this.scene = scene;
    this.#recording = recording;
    this.#present = present;
  }

  /** Plays a recording to its end, as fast as it goes. */
  static async open(recording: Recording): Promise<Visit> {
    const scene = recording.story === "twin" ? twinOf(recording.scene) : recording.scene;
    const visit = new Visit(scene, recording, await beginningOf(scene));
    if (recording.story === "new") {
      const first = await Visit.unchanged(scene, "first");
      visit.#firstNotes = first.#notes;
      first.close();
    }
    await visit.goTo(recording.endMs);
    return visit;
  }

  /** Plays all steps of a scene or of its twin, as fast as it goes. */
  static async unchanged(scene: Scene, story: "first" | "twin"): Promise<Visit> {
    const visit = await Visit.open({ scene, story, clicks: [], endMs: 0 });
    while (visit.awaitsStep) {
      await visit.do({ type: "next" });
      await visit.finish();
    }
    return visit;
  }

  get recording(): Recording {
    return this.#recording;
  }

  get player(): Player {
    return this.#present.player;
  }

  get experiment(): Experiment {
    return this.player.experiment;
  }

  /** The scene with what the stage shows of it now. */
  get view(): Scene {
    return sceneAfter(this.scene, this.player.steps);
  }

  /** Whether what comes next is known already. */
  get isReplaying(): boolean {
    return this.experiment.elapsedMs < this.#recording.endMs;
  }

  /** Whether a step or the recording has more to play. When that ends, time should stop. */
  get isPlaying(): boolean {
    return this.isReplaying || this.player.running !== undefined;
  }

  /** Whether the run is unchanged, and stands between two steps. Time that passes here would change it. */
  get awaitsStep(): boolean {
    return !this.#present.isChanged && !this.isReplaying && this.allows({ type: "next" });
  }

  /** When each step of the scene began, also if that lies ahead. */
  get stepsMs(): number[] {
    return this.#recording.clicks.filter(({ act }) => act.type === "next").map(({ atMs }) => atMs);
  }

  /** Whether the visitor can only look: in a twin world, and once the judge was asked. */
  get isClosed(): boolean {
    return this.#present.isJudged || this.#recording.story === "twin";
  }

  /** What the checkers have found. After that, no time passes, unless the visitor goes back. */
  get verdict(): Verdict | undefined {
    return this.#present.verdict;
  }

  /** The step of the scene that plays or comes next, and what is said about it. Undefined after the last one. */
  get step():
    | { readonly number: number; readonly text: string; readonly button: string }
    | undefined {
    const number = this.player.running?.number || this.player.steps + 1;
    const step = this.scene.steps[number - 1];
    if (step === undefined) return undefined;
    const before = this.#present.isChanged ? CHANGED : noteOf(this.#notes, number - 1)?.recap;
    return { number, text: before ? `${before} ${step.text}` : step.text, button: step.button };
  }

  /** Undefined until the bet is decided. Without a choice, none came true. A new story does not change it. */
  get decision(): { readonly choice: string | undefined } | undefined {
    const note = noteOf(this.#firstNotes ?? this.#notes, decidingStep(this.scene));
    return note && { choice: note.choice };
  }

  /** What came out of the unchanged run. Undefined if the visitor has not seen that. */
  get findings(): readonly Finding[] | undefined {
    return noteOf(this.#firstNotes ?? this.#notes, this.scene.steps.length)?.findings;
  }

  /** How a changed run went. Undefined until all steps are done. */
  get ending(): Ending | undefined {
    const last = noteOf(this.#notes, this.scene.steps.length);
    if (last === undefined || last.findings !== undefined) return undefined;
    const first = reportOf(this.#firstNotes ?? []);
    const isOld = ({ subject, text }: Finding): boolean =>
      first.some((line) => line.subject === subject && line.text === text);
    const report = reportOf(this.#notes.filter(({ endMs }) => endMs <= last.endMs));
    return { news: report.filter((line) => !isOld(line)), same: last.state!.filter(isOld) };
  }

  /** What people were told in what the visitor has tried last, until something else begins. */
  get tried(): readonly string[] {
    if (this.player.running !== undefined) return [];
    const note = this.#notes.findLast(({ endMs }) => endMs <= this.experiment.elapsedMs);
    return note?.number === 0 ? note.told : [];
  }

  allows(act: VisitorAct): boolean {
    const { running, steps } = this.player;
    if (act.type === "next") return running === undefined && steps < this.scene.steps.length;
    if (this.isClosed) return false;
    if (act.type === "judge") return this.scene.steps.length === 0;
    return act.type !== "try" || (!running?.number && act.trial < (this.scene.trials?.length ?? 0));
  }

  /** Does something now, if it is allowed. In the past, that discards what came later. */
  async do(act: VisitorAct): Promise<void> {
    if (!this.allows(act)) return;
    const atMs = this.experiment.elapsedMs;
    const { findings } = this;
    const notes = this.#notes;
    this.#notes = notes.filter(({ endMs }) => endMs <= atMs);
    if (findings !== this.findings) this.#firstNotes = notes.filter(({ number }) => number > 0);
    const { scene, story, clicks } = this.#recording;
    this.#recording = {
      scene,
      story: this.#firstNotes === undefined ? story : "new",
      clicks: [...clicks.slice(0, this.#present.clicks), { atMs, act }],
      endMs: atMs,
    };
    await this.#playClicks();
  }

  /** Lets up to `ms` milliseconds pass. Stops early when nothing plays any more, and returns whether it did. */
  async advance(ms: number): Promise<boolean> {
    const wasPlaying = this.isPlaying;
    const untilMs = this.experiment.elapsedMs + ms;
    while (this.experiment.elapsedMs < untilMs && this.verdict === undefined) {
      await this.#playClicks();
      const { clicks, endMs } = this.#recording;
      const nextMs = this.isReplaying ? (clicks[this.#present.clicks]?.atMs ?? endMs) : untilMs;
      await this.#play(Math.min(untilMs, nextMs));
      // The visitor arrives at a moment before its clicks. Only the end includes them.
      if (!this.isReplaying) await this.#playClicks();
      if (wasPlaying && !this.isPlaying) return true;
    }
    return this.verdict !== undefined;
  }

  /** Plays on as fast as it goes, until nothing plays any more. */
  async finish(): Promise<void> {
    while (this.isPlaying) await this.advance(10_000);
  }

  /** Goes to another moment of the recording, in either direction of time. */
  async goTo(ms: number): Promise<void> {
    const toMs = Math.max(0, Math.min(Math.floor(ms), this.#recording.endMs));
    if (toMs < this.experiment.elapsedMs) {
      this.close();
      this.#present = await beginningOf(this.scene);
    }
    await this.advance(toMs - this.experiment.elapsedMs);
    if (!this.isReplaying) await this.#playClicks();
  }

  close(): void {
    this.experiment.close();
  }

  /** Lets time pass until `untilMs`, or until a step ends. */
  async #play(untilMs: number): Promise<void> {
    const present = this.#present;
    const { player, experiment } = this;
    present.isChanged ||= player.running === undefined;
    const ended = await player.advance(untilMs - experiment.elapsedMs);
    const { elapsedMs } = experiment;
    if (ended !== undefined && this.#notes.every(({ endMs }) => endMs < elapsedMs)) {
      this.#notes = [...this.#notes, this.#noteOn(ended)];
    }
    if (ended !== undefined && present.isJudged) {
      present.verdict = verdictOf(experiment, await experiment.scenario.settle());
    }
    if (elapsedMs > this.#recording.endMs || present.verdict !== undefined) {
      this.#recording = { ...this.#recording, endMs: elapsedMs };
    }
  }

  /** Does the clicks of the present moment. */
  async #playClicks(): Promise<void> {
    const present = this.#present;
    const { player, experiment } = this;
    for (const { atMs, act } of this.#recording.clicks.slice(present.clicks)) {
      if (atMs > experiment.elapsedMs) return;
      present.clicks++;
      if (!this.allows(act)) continue;
      // A person does not click twice in one turn of the event loop, so the cluster gets its turn in between.
      await experiment.advance(0);
      present.isChanged ||= act.type !== "next";
      present.isJudged ||= act.type === "judge";
      if (act.type === "next") player.begin(this.scene.steps[player.steps]!.beats);
      else if (act.type === "try") player.try(this.scene.trials![act.trial]!.beats);
      else if (act.type === "judge") player.try([REPAIR]);
      else player.do(act);
    }
  }

  #noteOn({ number, sinceMs }: PlayedStep): Note {
    const { scene, experiment } = this;
    const { isChanged } = this.#present;
    const isLast = number > 0 && number === scene.steps.length;
    const isDeciding = number > 0 && number === decidingStep(scene);
    const recap = isChanged ? undefined : scene.steps[number]?.recap;
    return {
      ...{ number, sinceMs, endMs: experiment.elapsedMs },
      told: toldInWords(experiment, scene, { number, sinceMs }),
      recap: typeof recap === "function" ? recap(experiment) : recap,
      choice: isDeciding ? scene.bet.choices[scene.bet.outcome(experiment) ?? -1] : undefined,
      state: isLast ? stateInWords(experiment, scene) : undefined,
      findings: isLast && !isChanged ? scene.surprise(experiment) : undefined,
    };
  }
}

async function beginningOf({ settings }: Scene): Promise<Present> {
  const player = new Player(await Experiment.begin(settings));
  return { player, clicks: 0, isChanged: false, isJudged: false };
}

function decidingStep({ bet, steps }: Scene): number {
  return bet.decidedInStep ?? steps.length;
}

/** The note on a step of the scene. */
function noteOf(notes: readonly Note[], number: number): Note | undefined {
  return number === 0 ? undefined : notes.find((note) => note.number === number);
}

/** What people were told in each step, and what the machines held in the end. */
function reportOf(notes: readonly Note[]): Finding[] {
  return notes.flatMap(({ number, told, state = [] }) => [
    ...told.map((text) => ({ subject: number === 0 ? "Your try" : `Step ${number}`, text })),
    ...state,
  ]);
}
