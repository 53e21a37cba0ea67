/**
 * The highest of the values that were noted recently, in constant memory. A value counts for at least
 * `windowMs`, and at most for twice as long.
 */
export class RecentPeak {
  readonly #windowMs: number;
  #sinceMs = Number.NEGATIVE_INFINITY;
  #current = 0;
  #previous = 0;

  constructor(windowMs: number) {
    this.#windowMs = windowMs;
  }

  note(value: number, monotonicMs: number): void {
    this.#advance(monotonicMs);
    this.#current = Math.max(this.#current, value);
  }

  at(monotonicMs: number): number {
    this.#advance(monotonicMs);
    return Math.max(this.#current, this.#previous);
  }

  #advance(monotonicMs: number): void {
    const windows = Math.floor((monotonicMs - this.#sinceMs) / this.#windowMs);
    if (windows < 1) return;
    this.#previous = windows === 1 ? this.#current : 0;
    this.#current = 0;
    this.#sinceMs = monotonicMs;
  }
}
