/**
 * Limits the extra requests that failures cause. Each call earns a part of a credit, and each retry or hedge spends
 * one. If everything fails, the client sends only a small multiple of its calls. So retries cannot cause an overload
 * that causes more retries.
 */
export class RetryBudget {
  readonly #earned: number;
  readonly #max: number;
  #credit: number;

  /** Each call earns `earned` credits. `max` is the limit, and the number at the start. */
  constructor(earned: number, max: number) {
    this.#earned = earned;
    this.#max = max;
    this.#credit = max;
  }

  earn(): void {
    this.#credit = Math.min(this.#max, this.#credit + this.#earned);
  }

  /** Spends a credit. Returns false if there is none. */
  spend(): boolean {
    if (this.#credit < 1) return false;
    this.#credit--;
    return true;
  }
}
