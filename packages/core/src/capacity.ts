import type { Clock } from "./clock.ts";
import { RecentPeak } from "./recent-peak.ts";

/** With fewer running requests there is no wait, and no rate is measured. */
const BUSY_FROM = 64;
/** The rate is measured in windows of this length. It is longer than a group commit. */
const WINDOW_MS = 250;
/** A rate is used for this time at least, and at most for twice as long. So it outlasts a short stall. */
const PEAK_MS = 1_000;
/** The weight of the latest request in the average time of a request. */
const NEWEST = 1 / 16;
/** The expected wait is at most this many times the average time, because the rate is low just after a start. */
const FORESIGHT = 3;

/**
 * Estimates how long a number of requests takes, from the rate at which requests are served (Little's law). The rate is
 * measured only while at least 64 requests run: with fewer, it says how often clients ask, not what can be served. The
 * best rate of the recent windows is used, like the bandwidth in BBR, so that a stall does not count.
 *
 * @deprecated Coterie does not use it any more.
 */
export class Capacity {
  readonly #clock: Clock;
  readonly #peak = new RecentPeak(PEAK_MS);
  /** The start of the window. Undefined while too few requests run. */
  #sinceMs: number | undefined;
  #served = 0;
  #tookMs = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** To be called when a request begins. `underWay`: how many run now. */
  began(underWay: number): void {
    if (this.#sinceMs !== undefined || underWay < BUSY_FROM) return;
    this.#sinceMs = this.#clock.monotonicMs();
    this.#served = 0;
  }

  /**
   * To be called when a request ends. `underWay`: how many run now. `tookMs`: its time, or undefined if it has failed.
   */
  ended(underWay: number, tookMs: number | undefined): void {
    if (tookMs !== undefined) {
      this.#served++;
      this.#tookMs += NEWEST * (tookMs - this.#tookMs);
    }
    if (this.#sinceMs === undefined) return;
    if (underWay < BUSY_FROM) {
      this.#sinceMs = undefined;
      return;
    }
    const monotonicMs = this.#clock.monotonicMs();
    if (monotonicMs - this.#sinceMs < WINDOW_MS || this.#served < BUSY_FROM) return;
    this.#peak.note((1_000 * this.#served) / (monotonicMs - this.#sinceMs), monotonicMs);
    this.#sinceMs = monotonicMs;
    this.#served = 0;
  }

  /** How long this number of requests takes, in milliseconds. 0 if they are few or no rate is known. */
  waitMs(underWay: number): number {
    if (underWay < BUSY_FROM) return 0;
    const rate = this.#perSecond();
    if (rate === undefined) return 0;
    return Math.min((1_000 * underWay) / rate, FORESIGHT * this.#tookMs);
  }

  #perSecond(): number | undefined {
    const monotonicMs = this.#clock.monotonicMs();
    const peak = this.#peak.at(monotonicMs);
    if (peak > 0) return peak;
    // In the first window of a burst the rate is known as soon as enough requests were served.
    if (this.#sinceMs === undefined || this.#served < BUSY_FROM) return undefined;
    return (1_000 * this.#served) / Math.max(1, monotonicMs - this.#sinceMs);
  }
}
