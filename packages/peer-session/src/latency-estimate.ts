/** A reply has at least this weight. After a pause it has more, because the earlier ones say less. */
const WEIGHT_MIN = 1 / 16;
const HALF_LIFE_MS = 2_000;
/** The quickest reply counts for this time, up to twice as long. So a delay that lasts for minutes is distance. */
const DISTANCE_WINDOW_MS = 60_000;

/**
 * How long a peer takes to answer, in milliseconds. As in QUIC (RFC 9002, section 5), the quickest reply is the
 * *distance*, and a moving average with its deviation follows the present. What the average has above the distance is
 * work and load. Pure. Times are monotonic.
 */
export class LatencyEstimate {
  #meanMs = 0;
  #deviationMs = 0;
  #samples = 0;
  #sampledMs = Number.NEGATIVE_INFINITY;
  #roundTripMs = Number.POSITIVE_INFINITY;
  /** The quickest replies of this window and of the one before. */
  #quickestMs = Number.POSITIVE_INFINITY;
  #quickestBeforeMs = Number.POSITIVE_INFINITY;
  #windowEndsMs = Number.NEGATIVE_INFINITY;

  /** Undefined before the first call has ended. */
  get meanMs(): number | undefined {
    return this.#samples === 0 ? undefined : this.#meanMs;
  }

  /** About 95 of 100 calls take less. Undefined before the first call has ended. */
  get p95Ms(): number | undefined {
    return this.#samples === 0 ? undefined : this.#meanMs + 2 * this.#deviationMs;
  }

  /** No fault and no load changes it. Infinite before the first reply. */
  get distanceMs(): number {
    return Math.min(this.#quickestMs, this.#quickestBeforeMs);
  }

  /** Like `distanceMs`, but it follows a longer route at once. Timeouts need that. */
  get roundTripMs(): number {
    return this.#roundTripMs;
  }

  /** The average, which fades while the peer gets no calls. So a peer that was slow is tried again. */
  expectedMs(monotonicMs: number): number {
    return this.#meanMs && this.#meanMs * this.#fadedAt(monotonicMs);
  }

  /** Notes any reply, because none is quicker than the round trip. A *ping* has waited for nothing else. */
  noteReply(tookMs: number, isPing: boolean, monotonicMs: number): void {
    if (isPing || tookMs < this.#roundTripMs) this.#roundTripMs = tookMs;
    if (monotonicMs >= this.#windowEndsMs) {
      this.#quickestBeforeMs = this.#quickestMs;
      this.#quickestMs = tookMs;
      this.#windowEndsMs = monotonicMs + DISTANCE_WINDOW_MS;
    } else if (tookMs < this.#quickestMs) this.#quickestMs = tookMs;
  }

  /**
   * Notes how long a call has taken. A quick refusal does not count. Otherwise a peer that
   * refuses everything would look like the fastest of all.
   */
  noteCall(tookMs: number, isRefusal: boolean, monotonicMs: number): void {
    if (isRefusal && tookMs <= (this.meanMs ?? Number.POSITIVE_INFINITY)) return;
    const weight = Math.max(WEIGHT_MIN, 1 / ++this.#samples, 1 - this.#fadedAt(monotonicMs));
    const deviationMs = this.#samples === 1 ? tookMs / 2 : Math.abs(tookMs - this.#meanMs);
    this.#deviationMs += weight * (deviationMs - this.#deviationMs);
    this.#meanMs += weight * (tookMs - this.#meanMs);
    this.#sampledMs = monotonicMs;
  }

  /** To be called when the peer has another address. */
  forgetDistance(): void {
    this.#roundTripMs = Number.POSITIVE_INFINITY;
    this.#quickestMs = Number.POSITIVE_INFINITY;
    this.#quickestBeforeMs = Number.POSITIVE_INFINITY;
  }

  #fadedAt(monotonicMs: number): number {
    return 2 ** ((this.#sampledMs - monotonicMs) / HALF_LIFE_MS);
  }
}
