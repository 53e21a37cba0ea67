import { assert, type Clock } from "@coterie/core";
import {
  compareTimestamps,
  type HlcTimestamp,
  laterTimestamp,
  MAX_WALL_MS,
  nextTimestamp,
  ZERO_TIMESTAMP,
} from "./hlc-timestamp.ts";

export interface HybridClockOptions {
  readonly clock: Pick<Clock, "nowMs">;
  /**
   * How far a timestamp may be ahead of this node's wall clock, in milliseconds. A higher value tolerates worse clocks.
   * With a lower one, a wrong clock wins over the writes of others, or blocks them, for less time.
   */
  readonly maxDriftMs: number;
}

/** The result of `mintAbove`. `aheadMs`: how far the timestamp would have been ahead of wall time. */
export type Mint =
  | { readonly type: "timestamp"; readonly timestamp: HlcTimestamp }
  | { readonly type: "drift"; readonly aheadMs: number };

/**
 * A hybrid logical clock (Kulkarni et al. 2014). Its timestamps are as close to wall time as causality allows.
 *
 * Invariants:
 * 1. Each timestamp of `now` and `mintAbove` is later than all earlier ones and all adopted ones, whatever
 *    the wall clock does.
 * 2. A timestamp that `mintAbove` gives or that is adopted is at most `maxDriftMs` ahead of wall time at
 *    that moment.
 */
export class HybridClock {
  readonly #clock: Pick<Clock, "nowMs">;
  readonly #maxDriftMs: number;
  #last: HlcTimestamp = ZERO_TIMESTAMP;

  constructor({ clock, maxDriftMs }: HybridClockOptions) {
    assert(maxDriftMs >= 0, `a drift of ${maxDriftMs} ms cannot be kept`);
    this.#clock = clock;
    this.#maxDriftMs = maxDriftMs;
  }

  /** The latest timestamp that `now` or `mintAbove` gave, or that was adopted. */
  get last(): HlcTimestamp {
    return this.#last;
  }

  /** Gives a new timestamp, and never refuses. Only for timestamps that nothing except a display depends on. */
  now(): HlcTimestamp {
    this.#last = above(this.#last, this.#clock.nowMs());
    return this.#last;
  }

  /**
   * Gives a new timestamp that is close to wall time, also after a wall clock that was ahead has been set back. Then
   * the timestamp is not later than those before.
   */
  nearWallTime(): HlcTimestamp {
    return this.isAhead(this.#last) ? above(ZERO_TIMESTAMP, this.#clock.nowMs()) : this.now();
  }

  /**
   * Gives a new timestamp that is also later than each of `timestamps`. Refuses if it would be too far ahead of wall
   * time. A refusal changes nothing.
   */
  mintAbove(...timestamps: readonly HlcTimestamp[]): Mint {
    const nowMs = this.#clock.nowMs();
    const timestamp = above(timestamps.reduce(laterTimestamp, this.#last), nowMs);
    const aheadMs = timestamp.wallMs - nowMs;
    if (aheadMs > this.#maxDriftMs) return { type: "drift", aheadMs };
    this.#last = timestamp;
    return { type: "timestamp", timestamp };
  }

  /**
   * Gives a timestamp that is later than `timestamp` alone, however far ahead that is. Needed to write over a value
   * with the timestamp of a wrong clock, or after this clock itself was corrected. This clock does not follow. Refuses
   * only if there is no later timestamp.
   */
  mintBeyondDrift(timestamp: HlcTimestamp): Mint {
    const nowMs = this.#clock.nowMs();
    const minted = above(timestamp, nowMs);
    if (minted.wallMs > MAX_WALL_MS) return { type: "drift", aheadMs: minted.wallMs - nowMs };
    return { type: "timestamp", timestamp: minted };
  }

  /**
   * Adopts a timestamp that came with a merged version, so that the next timestamps are later. A timestamp that is too
   * far ahead is ignored, because merges are never refused and a wrong clock must not spread.
   */
  observe(timestamp: HlcTimestamp): void {
    if (compareTimestamps(timestamp, this.#last) <= 0) return;
    if (!this.isAhead(timestamp)) this.#last = timestamp;
  }

  /** Whether wall time has reached `wallMs`. */
  hasReached(wallMs: number): boolean {
    return this.#clock.nowMs() >= wallMs;
  }

  /** Whether `timestamp` is more than `maxDriftMs` ahead of wall time. */
  isAhead(timestamp: HlcTimestamp): boolean {
    return timestamp.wallMs > this.#clock.nowMs() + this.#maxDriftMs;
  }
}

/** The earliest timestamp that is later than `floor` and not before `nowMs`. */
function above(floor: HlcTimestamp, nowMs: number): HlcTimestamp {
  const wallMs = Math.floor(nowMs);
  return wallMs > floor.wallMs ? { wallMs, logical: 0 } : nextTimestamp(floor);
}
