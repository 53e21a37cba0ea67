import { assert } from "@coterie/core";

/** If the sum of squares is below this part of a square that was just removed, it has lost too many digits. */
const CANCELLATION = 1e-6;

/**
 * The last `capacity` intervals between arrivals, with their mean and variance.
 *
 * Sums of x and x² would lose all digits if the intervals are large and similar. So the update is Welford's, in the
 * form for a sample that replaces another one. To remove the remaining rounding errors, everything is summed up again
 * once per turn of the ring. The same is done at once when an outlier leaves. Its square was most of the sum, and
 * subtracting it leaves only noise.
 *
 * Adding a sample takes amortised O(1). Memory is 8 bytes for each sample.
 */
export class ArrivalWindow {
  readonly #samples: Float64Array;
  #count = 0;
  #next = 0;
  #mean = 0;
  #squares = 0; // the sum of (sample - mean)²

  constructor(capacity: number) {
    assert(Number.isInteger(capacity) && capacity >= 2, "a window holds at least two intervals");
    this.#samples = new Float64Array(capacity);
  }

  get count(): number {
    return this.#count;
  }

  /** 0 while the window is empty. */
  get mean(): number {
    return this.#mean;
  }

  /** The sum of squares divided by the number of samples. 0 while the window is empty. */
  get variance(): number {
    return this.#count === 0 ? 0 : this.#squares / this.#count;
  }

  add(sample: number): void {
    const capacity = this.#samples.length;
    const full = this.#count === capacity;
    const leaving = this.#samples[this.#next]!;
    this.#samples[this.#next] = sample;
    this.#next = (this.#next + 1) % capacity;
    if (full) this.#replace(leaving, sample);
    else this.#include(sample);
  }

  #include(sample: number): void {
    const before = sample - this.#mean;
    this.#count++;
    this.#mean += before / this.#count;
    this.#squares += before * (sample - this.#mean);
  }

  #replace(leaving: number, sample: number): void {
    const oldMean = this.#mean;
    this.#mean += (sample - leaving) / this.#count;
    this.#squares += (sample - leaving) * (sample - this.#mean + leaving - oldMean);
    const removed = (leaving - oldMean) ** 2;
    if (this.#next === 0 || this.#squares < removed * CANCELLATION) this.#sumUp();
  }

  #sumUp(): void {
    let sum = 0;
    for (const sample of this.#samples) sum += sample;
    this.#mean = sum / this.#count;
    this.#squares = 0;
    for (const sample of this.#samples) this.#squares += (sample - this.#mean) ** 2;
  }
}
