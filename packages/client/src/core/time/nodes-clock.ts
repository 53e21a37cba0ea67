import type { Clock } from "@coterie/core";
import type { GetTopologyResponse } from "@coterie/wire";

/** If this machine's two clocks disagree by more than this since the last answer, it has slept or its clock was set. */
const DRIFT_MS_MAX = 500;
/** An answer that took longer says little, unless all of them take that long. */
const TRIP_MS = 100;
/** How much longer than the quickest answer one may take then. */
const TRIP_SHARE = 1.5;

/** Two times between which that of the cluster lies, in milliseconds since the Unix epoch. */
export interface ClusterTime {
  /** A time that has passed. Only what is old by this time may be forgotten. */
  readonly earliestMs: number;
  /** A time that is not before the present one, to date what happens now. */
  readonly latestMs: number;
}

/** The clock of a node, and this client's clocks at the same moment. */
interface Reading {
  readonly wallMs: number;
  readonly ownWallMs: number;
  readonly monotonicMs: number;
}

/**
 * Knows the present time of the nodes' clocks, whatever this machine's clock shows. It takes half of the time of an
 * answer for its way back. That is wrong by up to the other half if the answer had to wait somewhere.
 *
 * The bounds are known from the first answer on, however slow it was. They also hold after this machine has slept,
 * which stops its monotonic clock, and after its wall clock was set. Only if the nodes tell no time, as those of
 * release 0.1.0, both bounds are the own clock.
 */
export class NodesClock implements ClusterTime {
  readonly #clock: Clock;
  /** Of the last answer that was quick enough. */
  #told: Reading | undefined;
  /** Of the last answer, with the whole time of its trip added. */
  #last: (Reading & { readonly passedMs: number }) | undefined;
  /** The time of the quickest answer over a connection that was open. It grows when answers take longer than before. */
  #tripMs: number | undefined;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** In milliseconds since the Unix epoch. 0 if it is not known. */
  get nowMs(): number {
    if (this.#told === undefined) return 0;
    const { wallMs, ownWallMs, monotonicMs } = this.#told;
    const passedMs = this.#clock.monotonicMs() - monotonicMs;
    if (Math.abs(this.#clock.nowMs() - ownWallMs - passedMs) > DRIFT_MS_MAX) return 0;
    return wallMs + passedMs;
  }

  get earliestMs(): number {
    if (this.#last === undefined) return this.#clock.nowMs();
    return this.#last.passedMs + this.#clock.monotonicMs() - this.#last.monotonicMs;
  }

  get latestMs(): number {
    if (this.#last === undefined) return Math.floor(this.#clock.nowMs());
    const { wallMs, ownWallMs, monotonicMs } = this.#last;
    const sinceMs = Math.max(
      this.#clock.monotonicMs() - monotonicMs,
      this.#clock.nowMs() - ownWallMs,
    );
    return Math.floor(wallMs + sinceMs);
  }

  /** The best guess of the time, in whole milliseconds. */
  get likeliestMs(): number {
    return Math.floor(this.nowMs) || this.latestMs;
  }

  /**
   * Learns from a node that was asked at `askedMs` (monotonic) and has just answered with its time. `wasOpen`: whether
   * the question could be sent at once.
   */
  learn(
    { wallMs, passedMs = wallMs }: Pick<GetTopologyResponse, "wallMs" | "passedMs">,
    askedMs: number,
    wasOpen: boolean,
  ): void {
    if (wallMs <= 0) return; // the node runs an earlier version
    const own = { ownWallMs: this.#clock.nowMs(), monotonicMs: this.#clock.monotonicMs() };
    const tripMs = own.monotonicMs - askedMs;
    this.#last = { wallMs: wallMs + tripMs, passedMs, ...own };
    const isUsual = wasOpen && tripMs <= TRIP_SHARE * (this.#tripMs ?? 0);
    if (wasOpen) this.#tripMs = Math.min(tripMs, this.#tripMs ?? tripMs);
    if (tripMs > TRIP_MS && !isUsual) {
      if (wasOpen) this.#tripMs = 2 * this.#tripMs!;
      return;
    }
    this.#told = { wallMs: wallMs + tripMs / 2, ...own };
  }
}
