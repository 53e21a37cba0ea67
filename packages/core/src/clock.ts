/**
 * Time as a port. Code that the simulator runs reads time in no other way.
 *
 * `nowMs` is wall time, in milliseconds since the Unix epoch. It may jump, so the safety of data must
 * not depend on it. `monotonicMs` never goes back, and has no meaning outside this process. Its
 * resolution is finer than a millisecond. Use it for deadlines and latencies.
 */
export interface Clock {
  nowMs(): number;
  monotonicMs(): number;
}

/** A timer that has been set. `cancel` may be called several times, and does nothing after the timer has fired. */
export interface Timer {
  cancel(): void;
}

/** Timers as a port. */
export interface Timers {
  /** Calls back once, after `delayMs` milliseconds of monotonic time. Timers can fire up to 1 ms early. */
  after(delayMs: number, callback: () => void): Timer;
  /** Calls back after the work that is already queued for this turn. This is the moment to send a batch. */
  endOfTurn(callback: () => void): void;
}

/** Resolves after this time. For the layers that may wait. */
export const sleep = (timers: Pick<Timers, "after">, ms: number) =>
  // biome-ignore lint/plugin: this package itself does not call it.
  new Promise<void>((resolve) => timers.after(ms, resolve));

/**
 * Correct clocks of two machines differ by less than this. A timestamp that is further ahead is *from the future*, and
 * a node whose clock differs from most others by more does not trust it.
 */
export const CLOCK_DIFFERENCE_MS_MAX = 60_000;
