const SAMPLES_MAX = 256;
/** The percentiles are computed again after this many samples. */
const FRESH = 32;

/** The median and the 95th percentile of recent latencies, in milliseconds. */
export class LatencyWindow {
  readonly #samples: number[] = [];
  #next = 0;
  #unseen = 0;
  #medianMs: number;
  #p95Ms: number;

  /** `initialMs` is used until there are samples. */
  constructor(initialMs: number) {
    this.#medianMs = initialMs;
    this.#p95Ms = initialMs;
  }

  add(latencyMs: number): void {
    this.#samples[this.#next] = latencyMs;
    this.#next = (this.#next + 1) % SAMPLES_MAX;
    if (++this.#unseen < FRESH) return;
    this.#unseen = 0;
    // A typed array sorts numbers without calling a function for each pair.
    const sorted = new Float64Array(this.#samples).sort();
    this.#medianMs = sorted[sorted.length >> 1]!;
    this.#p95Ms = sorted[Math.floor(sorted.length * 0.95)]!;
  }

  get medianMs(): number {
    return this.#medianMs;
  }

  get p95Ms(): number {
    return this.#p95Ms;
  }
}
