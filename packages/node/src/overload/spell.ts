/** By default, a spell is over after a pause of this length. */
export const SPELL_PAUSE_MS = 1_000;

/** For how long something has kept happening. Pure. Times are monotonic. */
export class Spell {
  readonly #pauseMs: number;
  #firstMs = 0;
  #lastMs = Number.NEGATIVE_INFINITY;

  constructor(pauseMs = SPELL_PAUSE_MS) {
    this.#pauseMs = pauseMs;
  }

  /** To be called when it happens. Returns the length of the spell. */
  note(monotonicMs: number): number {
    if (monotonicMs - this.#lastMs > this.#pauseMs) this.#firstMs = monotonicMs;
    this.#lastMs = monotonicMs;
    return monotonicMs - this.#firstMs;
  }

  /** Undefined if it is over. */
  lengthMs(monotonicMs: number): number | undefined {
    return monotonicMs - this.#lastMs > this.#pauseMs ? undefined : this.#lastMs - this.#firstMs;
  }
}
