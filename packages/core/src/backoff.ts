import { fraction, type Random } from "./random.ts";

/** The first and the longest pause of an exponential backoff, in milliseconds. */
export interface BackoffLimits {
  readonly first: number;
  readonly max: number;
}

/**
 * The pause that follows this many earlier ones. It doubles each time, up to the maximum. With `random`, it is uniform
 * over the upper half of that, so that those who have failed together do not all try again together.
 */
export function backoffMs({ first, max }: BackoffLimits, earlier: number, random?: Random): number {
  const ceilingMs = Math.min(max, first * 2 ** Math.min(earlier, 30));
  return random === undefined ? ceilingMs : ceilingMs * (0.5 + fraction(random) / 2);
}

/** Counts the pauses, for a caller of `backoffMs` that has no count of its own. */
export class Backoff {
  readonly #limits: BackoffLimits;
  readonly #random: Random | undefined;
  #pauses = 0;

  constructor(limits: BackoffLimits, random?: Random) {
    this.#limits = limits;
    this.#random = random;
  }

  nextMs(): number {
    return backoffMs(this.#limits, this.#pauses++, this.#random);
  }

  reset(): void {
    this.#pauses = 0;
  }
}
