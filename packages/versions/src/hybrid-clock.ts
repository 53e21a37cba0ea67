import { assert, type Clock } from "@coterie/core";
import {
  compareStamps,
  type HlcStamp,
  laterStamp,
  MAX_WALL_MS,
  nextStamp,
  ZERO_STAMP,
} from "./hlc-stamp.ts";

export interface HybridClockOptions {
  readonly clock: Pick<Clock, "nowMs">;
  /**
   * How far a stamp may be ahead of this node's wall clock, in milliseconds. A higher value tolerates worse clocks.
   * With a lower one, a wrong clock wins over the writes of others, or blocks them, for less time.
   */
  readonly maxDriftMs: number;
}

/** The result of `mintAbove`. `aheadMs`: how far the stamp would have been ahead of wall time. */
export type Mint =
  | { readonly type: "stamp"; readonly stamp: HlcStamp }
  | { readonly type: "drift"; readonly aheadMs: number };

/**
 * A hybrid logical clock (Kulkarni et al. 2014). Its stamps are as close to wall time as causality allows.
 *
 * Invariants:
 * 1. Each stamp of `now` and `mintAbove` is later than all earlier ones and all adopted ones, whatever
 *    the wall clock does.
 * 2. A stamp that `mintAbove` gives or that is adopted is at most `maxDriftMs` ahead of wall time at
 *    that moment.
 */
export class HybridClock {
  readonly #clock: Pick<Clock, "nowMs">;
  readonly #maxDriftMs: number;
  #last: HlcStamp = ZERO_STAMP;

  constructor({ clock, maxDriftMs }: HybridClockOptions) {
    assert(maxDriftMs >= 0, `a drift of ${maxDriftMs} ms cannot be kept`);
    this.#clock = clock;
    this.#maxDriftMs = maxDriftMs;
  }

  /** The latest stamp that `now` or `mintAbove` gave, or that was adopted. */
  get last(): HlcStamp {
    return this.#last;
  }

  /** Gives a new stamp, and never refuses. Only for stamps that nothing except a display depends on. */
  now(): HlcStamp {
    this.#last = above(this.#last, this.#clock.nowMs());
    return this.#last;
  }

  /**
   * Gives a new stamp that is close to wall time, also after a wall clock that was ahead has been set back. Then the
   * stamp is not later than those before.
   */
  nearWallTime(): HlcStamp {
    return this.isAhead(this.#last) ? above(ZERO_STAMP, this.#clock.nowMs()) : this.now();
  }

  /**
   * Gives a new stamp that is also later than each of `stamps`. Refuses if it would be too far ahead of wall time. A
   * refusal changes nothing.
   */
  mintAbove(...stamps: readonly HlcStamp[]): Mint {
    const nowMs = this.#clock.nowMs();
    const stamp = above(stamps.reduce(laterStamp, this.#last), nowMs);
    const aheadMs = stamp.wallMs - nowMs;
    if (aheadMs > this.#maxDriftMs) return { type: "drift", aheadMs };
    this.#last = stamp;
    return { type: "stamp", stamp };
  }

  /**
   * Gives a stamp that is later than `stamp` alone, however far ahead that is. Needed to write over a value with the
   * stamp of a wrong clock, or after this clock itself was corrected. This clock does not follow. Refuses only if there
   * is no later stamp.
   */
  mintBeyondDrift(stamp: HlcStamp): Mint {
    const nowMs = this.#clock.nowMs();
    const minted = above(stamp, nowMs);
    if (minted.wallMs > MAX_WALL_MS) return { type: "drift", aheadMs: minted.wallMs - nowMs };
    return { type: "stamp", stamp: minted };
  }

  /**
   * Adopts a stamp that came with a merged version, so that the next stamps are later. A stamp that is too far ahead is
   * ignored, because merges are never refused and a wrong clock must not spread.
   */
  observe(stamp: HlcStamp): void {
    if (compareStamps(stamp, this.#last) <= 0) return;
    if (!this.isAhead(stamp)) this.#last = stamp;
  }

  /** Whether wall time has reached `wallMs`. */
  hasReached(wallMs: number): boolean {
    return this.#clock.nowMs() >= wallMs;
  }

  /** Whether `stamp` is more than `maxDriftMs` ahead of wall time. */
  isAhead(stamp: HlcStamp): boolean {
    return stamp.wallMs > this.#clock.nowMs() + this.#maxDriftMs;
  }
}

/** The earliest stamp that is later than `floor` and not before `nowMs`. */
function above(floor: HlcStamp, nowMs: number): HlcStamp {
  const wallMs = Math.floor(nowMs);
  return wallMs > floor.wallMs ? { wallMs, logical: 0 } : nextStamp(floor);
}
