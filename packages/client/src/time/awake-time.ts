import type { Clock, Timer, Timers } from "@coterie/core";

const TICK_MS = 100;
/** If a tick comes later than this after the one before, the process was frozen or its event loop was blocked. */
const GAP_MS_MAX = 500;

/**
 * A stopwatch that counts only the time in which this process runs. A serverless platform freezes a process between
 * two requests, and the silence of a node during that time says nothing.
 */
export class AwakeTime {
  readonly #clock: Clock;
  #timer: Timer;
  #lookedMs: number;
  #elapsedMs = 0;
  #freezes = 0;

  constructor({ clock, timers }: { readonly clock: Clock; readonly timers: Timers }) {
    this.#clock = clock;
    this.#lookedMs = clock.monotonicMs();
    const tick = (): void => {
      this.#look();
      this.#timer = timers.after(TICK_MS, tick);
    };
    this.#timer = timers.after(TICK_MS, tick);
  }

  get elapsedMs(): number {
    this.#look();
    return this.#elapsedMs;
  }

  get freezes(): number {
    this.#look();
    return this.#freezes;
  }

  stop(): void {
    this.#timer.cancel();
  }

  /** A freeze counts as one tick, so that a process which is always too busy still reaches its limit. */
  #look(): void {
    const monotonicMs = this.#clock.monotonicMs();
    const gapMs = monotonicMs - this.#lookedMs;
    this.#lookedMs = monotonicMs;
    if (gapMs > GAP_MS_MAX) this.#freezes++;
    this.#elapsedMs += gapMs > GAP_MS_MAX ? TICK_MS : gapMs;
  }
}
