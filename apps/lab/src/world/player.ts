import { type Act, takesTime } from "./act.ts";
import { type Experiment, isCallOfClient } from "./experiment.ts";

/** A part of a step: some acts at one moment, and then time until something has happened. */
export interface Beat {
  readonly acts: (experiment: Experiment) => readonly Act[];
  /** Default: every call has its answer. */
  readonly until?: (experiment: Experiment) => boolean;
  /** Time that passes after that. Default 0. */
  readonly restMs?: number;
}

/** A step that plays, or has just ended. */
export interface PlayedStep {
  /** Its number in the scene. 0: something that the visitor tries. */
  readonly number: number;
  readonly sinceMs: number;
}

interface Running extends PlayedStep {
  beats: readonly Beat[];
  at: number;
  /** When the beat began. */
  beganMs: number;
  /** When the condition of the beat was met. */
  metMs: number | undefined;
}

/** A beat whose condition is never met ends after this time, because a visitor may have changed the world meanwhile. */
const BEAT_MS_MAX = 15_000;
/** After this time, the machines know who is off or out of reach, and ask others instead. */
export const NOTICED_MS = 8_000;
/** After this time, a write that was answered has reached its other machines. */
const COPIED_MS = 150;

/** Plays the steps of a scene and what the visitor tries, forwards only. The size of a frame changes nothing. */
export class Player {
  readonly experiment: Experiment;
  #steps = 0;
  #running: Running | undefined;

  constructor(experiment: Experiment) {
    this.experiment = experiment;
  }

  get running(): PlayedStep | undefined {
    return this.#running;
  }

  /** Number of steps of the scene that have begun. */
  get steps(): number {
    return this.#steps;
  }

  /**
   * The part of the present step that is over, from 0 to 1. Where it waits for something, this grows towards the time
   * at which it waits no longer.
   */
  get part(): number {
    if (this.#running === undefined) return 0;
    const { beats, at, beganMs, metMs } = this.#running;
    const limitMs =
      (metMs === undefined ? BEAT_MS_MAX : metMs - beganMs) + (beats[at]!.restMs ?? 0);
    return (
      (at + Math.min(1, (this.experiment.elapsedMs - beganMs) / (limitMs || 1))) / beats.length
    );
  }

  /** Begins a step of a scene. */
  begin(beats: readonly Beat[]): void {
    this.#begin(++this.#steps, beats);
  }

  /** Plays what the visitor tries, after what was tried just before. It is no step of the scene. */
  try(beats: readonly Beat[]): void {
    if (this.#running?.number === 0) this.#running.beats = [...this.#running.beats, ...beats];
    else this.#begin(0, beats);
  }

  /** Does at once what the visitor wants. If it takes time, plays on until it is answered or noticed. */
  do(act: Act): void {
    const restMs = isCallOfClient(act) ? COPIED_MS : takesTime(act) ? NOTICED_MS : 0;
    const running = this.#running;
    if (running === undefined && restMs > 0) {
      this.try([{ acts: () => [act], restMs }]);
      return;
    }
    this.experiment.do(act);
    // A step of the scene has its own time, and so has a beat that is still to come.
    if (restMs > 0 && running?.number === 0 && running.at === running.beats.length - 1) {
      this.try([{ acts: () => [], restMs }]);
    }
  }

  /** Lets up to `ms` milliseconds pass. Stops early when a step ends, and returns that step. */
  async advance(ms: number): Promise<PlayedStep | undefined> {
    const { experiment } = this;
    const running = this.#running;
    const untilMs = experiment.elapsedMs + ms;
    while (experiment.elapsedMs < untilMs) {
      const nextMs = running === undefined ? untilMs : Math.min(untilMs, this.#nextMs(running));
      await experiment.advance(nextMs - experiment.elapsedMs);
      if (running !== undefined) this.#playOn(running);
      if (this.#running !== running) return running;
    }
    return undefined;
  }

  /** Plays the present step to its end, as fast as it goes. */
  async finish(): Promise<void> {
    while (this.#running !== undefined) await this.advance(BEAT_MS_MAX);
  }

  #begin(number: number, beats: readonly Beat[]): void {
    const sinceMs = this.experiment.elapsedMs;
    this.experiment.do({ type: "step", number });
    this.#running = { number, sinceMs, beats, at: 0, beganMs: sinceMs, metMs: undefined };
    this.#beginBeat(this.#running);
  }

  /** When to look at the cluster next: at the end of the beat, or while it waits, after each event. Later than now. */
  #nextMs({ beats, at, beganMs, metMs }: Running): number {
    const { elapsedMs, quietMs } = this.experiment;
    if (metMs !== undefined) return metMs + beats[at]!.restMs!;
    // A condition that is met already is noticed a millisecond later.
    return Math.min(beganMs + BEAT_MS_MAX, elapsedMs + (this.#isMet(beats[at]!) ? 1 : quietMs));
  }

  #isMet({ until = isAnswered }: Beat): boolean {
    return until(this.experiment);
  }

  #playOn(running: Running): void {
    const { elapsedMs } = this.experiment;
    const { beats, at, beganMs } = running;
    const { restMs = 0 } = beats[at]!;
    const isOver = elapsedMs - beganMs >= BEAT_MS_MAX;
    if (running.metMs === undefined && (this.#isMet(beats[at]!) || isOver))
      running.metMs = elapsedMs;
    if (running.metMs === undefined || elapsedMs - running.metMs < restMs) return;
    running.at++;
    running.beganMs = elapsedMs;
    running.metMs = undefined;
    if (running.at < beats.length) this.#beginBeat(running);
    else this.#running = undefined;
  }

  #beginBeat({ beats, at }: Running): void {
    for (const act of beats[at]!.acts(this.experiment)) this.experiment.do(act);
  }
}

/** Whether no client waits. */
export function isAnswered({ calls }: Experiment): boolean {
  return calls.every(({ endMs }) => endMs !== undefined);
}
