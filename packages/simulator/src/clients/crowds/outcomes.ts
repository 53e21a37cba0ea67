import type { CoterieError } from "@coterie/client/core";

/** A call that has ended. Its times are on the monotonic clock of the world. */
export interface Outcome {
  readonly beganMs: number;
  readonly endedMs: number;
  readonly isWrite: boolean;
  readonly error: Pick<CoterieError, "code" | "inDoubt"> | undefined;
}

/** What became of the calls that a crowd began in one period. The figures are final after `Crowd.drain`. */
export class Outcomes {
  readonly #beganMs: number;
  readonly #seconds: number;
  readonly #all: Outcome[] = [];

  constructor(beganMs: number, seconds: number) {
    this.#beganMs = beganMs;
    this.#seconds = seconds;
  }

  add(outcome: Outcome): void {
    this.#all.push(outcome);
  }

  get calls(): number {
    return this.#all.length;
  }

  /** The successes that ended in each second of the period. */
  get successesBySecond(): number[] {
    const counts = new Array<number>(Math.ceil(this.#seconds)).fill(0);
    for (const { endedMs, error } of this.#all) {
      const second = Math.floor((endedMs - this.#beganMs) / 1_000);
      if (error === undefined && second < counts.length) counts[second]!++;
    }
    return counts;
  }

  /** Successes a second, in a part of the period. */
  successRate(fromSecond = 0, toSecond = this.#seconds): number {
    const counts = this.successesBySecond.slice(fromSecond, toSecond);
    return counts.reduce((sum, count) => sum + count, 0) / counts.length;
  }

  /** The number of failures by code. Each call that is in doubt counts as `IN_DOUBT`. */
  get failures(): Record<string, number> {
    const counts: Record<string, number> = {};
    for (const { error } of this.#all) {
      const code = error?.inDoubt ? "IN_DOUBT" : error?.code;
      if (code !== undefined) counts[code] = (counts[code] ?? 0) + 1;
    }
    return counts;
  }

  /** The share of the writes that ended in doubt. */
  get shareInDoubt(): number {
    const writes = this.#all.filter(({ isWrite }) => isWrite);
    return writes.filter(({ error }) => error?.inDoubt).length / Math.max(1, writes.length);
  }

  /** The time within which this share of the successes ended. Infinite if there was none. */
  latencyMs(share: number): number {
    const times = this.#all.flatMap(({ beganMs, endedMs, error }) =>
      error ? [] : endedMs - beganMs,
    );
    times.sort((a, b) => a - b);
    return times[Math.floor(share * (times.length - 1))] ?? Number.POSITIVE_INFINITY;
  }

  /**
   * The time from the beginning of the period until calls are as fast as in an earlier one: no call that begins later
   * fails, or takes twice as long as the slowest did then.
   */
  recoveryMs(earlier: Outcomes): number {
    const limitMs = 2 * earlier.latencyMs(1);
    return this.#all
      .filter(({ beganMs, endedMs, error }) => error !== undefined || endedMs - beganMs > limitMs)
      .reduce((lastMs, { beganMs }) => Math.max(lastMs, beganMs - this.#beganMs), 0);
  }
}
