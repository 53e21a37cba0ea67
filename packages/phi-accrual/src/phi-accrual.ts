import { assert, checkOptions, OPTION, type OptionRules } from "@coterie/core";
import { ArrivalWindow } from "./arrival-window.ts";
import { lnNormalTail } from "./normal-tail.ts";

/** The options of a `PhiAccrual`. Only the interval has no default. */
export interface PhiAccrualOptions {
  /**
   * The interval, in milliseconds, at which the peer has promised to send at least a heartbeat. It is the estimate
   * until there are samples, and the lowest mean that is ever used (see `PhiAccrual`).
   */
  readonly heartbeatIntervalMs: number;
  /**
   * Number of intervals that are remembered. Default: 200. A higher value is steadier, a lower one adapts sooner. 8
   * bytes each.
   */
  readonly windowSize?: number;
  /**
   * The lowest standard deviation that is ever used. Default: a quarter of the interval. A higher value tolerates more
   * jitter, a lower one suspects sooner. At least 0.001.
   */
  readonly minDeviationMs?: number;
  /**
   * Silence beyond the mean that does not count, so that a garbage collection or a slow disk causes no suspicion.
   * Default: 0. It delays every suspicion by this time.
   */
  readonly acceptablePauseMs?: number;
  /** At most one arrival in this time becomes a sample. Default: half of the interval. */
  readonly sampleSpacingMs?: number;
  /**
   * A longer silence is an outage, and enters the window with this length. Otherwise an absence of one night would
   * blind the detector until it has left the window. Default: the acceptable pause plus ten intervals.
   */
  readonly outageMs?: number;
}

/** The constructor checks the ranges. */
export const PHI_RULES: OptionRules<PhiAccrualOptions> = {
  heartbeatIntervalMs: { ...OPTION.number, otherNames: ["interval", "heartbeat", "period"] },
  windowSize: { ...OPTION.number, otherNames: ["window", "maxSampleSize"] },
  minDeviationMs: { ...OPTION.number, otherNames: ["minStdDeviation"] },
  acceptablePauseMs: { ...OPTION.number, otherNames: ["acceptableHeartbeatPause"] },
  sampleSpacingMs: OPTION.number,
  outageMs: OPTION.number,
};

export function outageMsOf(options: PhiAccrualOptions): number {
  return options.outageMs ?? (options.acceptablePauseMs ?? 0) + 10 * options.heartbeatIntervalMs;
}

/**
 * The phi accrual failure detector (Hayashibara, Défago, Yared and Katayama 2004). It says how surprising a peer's
 * silence is. A suspicion at phi = 1 is wrong in one of ten cases, at phi = 2 in one of a hundred, and so on. Pure: the
 * caller passes the time, in milliseconds of a clock that never goes back.
 *
 * The arrivals are heartbeats *and* replies on the data path, which come in bursts. Three rules protect
 * the estimate from bursts:
 * 1. Any arrival ends the silence, but at most one per `sampleSpacingMs` becomes a sample. So a thousand
 *    replies in a millisecond cannot push the rhythm of the heartbeats out of the window.
 * 2. The mean is never below `heartbeatIntervalMs`. Traffic may stop at any moment although nothing is
 *    wrong. Only heartbeats are promised.
 * 3. The deviation is never below `minDeviationMs`, however regular the arrivals were.
 */
export class PhiAccrual {
  readonly #window: ArrivalWindow;
  readonly #intervalMs: number;
  readonly #minDeviationMs: number;
  readonly #acceptablePauseMs: number;
  readonly #sampleSpacingMs: number;
  readonly #outageMs: number;
  #lastArrivalMs: number | undefined;
  #lastSampleMs = 0;

  constructor(options: PhiAccrualOptions) {
    checkOptions("PhiAccrual", options, PHI_RULES);
    const intervalMs = options.heartbeatIntervalMs;
    assert(
      intervalMs > 0 && Number.isFinite(intervalMs),
      "the interval heartbeatIntervalMs must be a positive number",
    );
    this.#intervalMs = intervalMs;
    this.#minDeviationMs = options.minDeviationMs ?? intervalMs / 4;
    assert(this.#minDeviationMs >= 0.001, "minDeviationMs must be at least 0.001");
    this.#acceptablePauseMs = options.acceptablePauseMs ?? 0;
    assert(this.#acceptablePauseMs >= 0, "acceptablePauseMs must be at least 0");
    this.#sampleSpacingMs = options.sampleSpacingMs ?? intervalMs / 2;
    this.#outageMs = outageMsOf(options);
    assert(this.#outageMs >= this.#sampleSpacingMs, "outageMs must be at least sampleSpacingMs");
    this.#window = new ArrivalWindow(options.windowSize ?? 200);
  }

  /**
   * To be called when anything arrives from the peer: a heartbeat or a reply. The first call starts the watch. It adds
   * two guessed samples, a quarter below and above the promised interval, which real samples soon outweigh. Time that
   * runs backwards counts as standing still.
   */
  heartbeat(monotonicMs: number): void {
    if (typeof monotonicMs !== "number") refuseTime();
    if (this.#lastArrivalMs === undefined) {
      this.#window.add(this.#intervalMs * 0.75);
      this.#window.add(this.#intervalMs * 1.25);
      this.#lastArrivalMs = monotonicMs;
      this.#lastSampleMs = monotonicMs;
      return;
    }
    this.#lastArrivalMs = Math.max(this.#lastArrivalMs, monotonicMs);
    const sinceSampleMs = monotonicMs - this.#lastSampleMs;
    if (sinceSampleMs < this.#sampleSpacingMs) return;
    this.#window.add(Math.min(sinceSampleMs, this.#outageMs));
    this.#lastSampleMs = monotonicMs;
  }

  /**
   * The suspicion at a time: -log10 of the probability that a live peer would still be silent. Between arrivals it
   * never falls. Before the first arrival it is 0, so call `heartbeat` when you begin to wait for a peer.
   *
   * It is a finite number for any finite time. It grows with the square of the silence, and its limit is
   * `Number.MAX_VALUE`, which only a silence of 10^150 deviations would reach.
   */
  phi(monotonicMs: number): number {
    if (typeof monotonicMs !== "number") refuseTime();
    if (this.#lastArrivalMs === undefined) return 0;
    const silenceMs = Math.max(0, monotonicMs - this.#lastArrivalMs);
    const surplusMs = silenceMs - this.meanMs - this.#acceptablePauseMs;
    return Math.min(-lnNormalTail(surplusMs / this.deviationMs) / Math.LN10, Number.MAX_VALUE);
  }

  /** When something last arrived from the peer. Undefined before that. */
  get lastArrivalMs(): number | undefined {
    return this.#lastArrivalMs;
  }

  /** The mean interval that is used. Never below the promised one. */
  get meanMs(): number {
    return Math.max(this.#window.mean, this.#intervalMs);
  }

  /** The standard deviation that is used. Never below the minimum. */
  get deviationMs(): number {
    return Math.max(Math.sqrt(this.#window.variance), this.#minDeviationMs);
  }
}

/** Without a time, no peer would ever be suspected. */
function refuseTime(): never {
  throw new TypeError("PhiAccrual reads no clock: pass the time, such as performance.now()");
}
