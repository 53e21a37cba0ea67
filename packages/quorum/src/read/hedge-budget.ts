/** How many hedged reads a coordinator may send. */
export interface HedgeOptions {
  /** Hedges for each read in the long run. More hedges make slow reads rarer, and cost the replicas more reads. */
  readonly ratio: number;
  /** Hedges that may be sent at once when none was sent for a while. */
  readonly burst: number;
}

/** This time without any read earns as much as so many reads. Otherwise a hedge could wait for ever. */
const PAUSE = { ms: 100, reads: 10 };

/**
 * Each read adds a part of a credit, and each hedge takes one (Dean and Barroso, "The Tail at Scale"). When all
 * replicas become slow, hedges stay at `ratio` of the reads and do not double the load. A hedge adds nothing, so hedges
 * cannot cause further hedges.
 */
export class HedgeBudget {
  readonly #ratio: number;
  readonly #burst: number;
  #credit: number;
  #sent = 0;
  #withheld = 0;
  /** Since when hedges have waited while nothing was earned. */
  #pausedMs: number | undefined;

  constructor({ ratio, burst }: HedgeOptions) {
    this.#ratio = ratio;
    this.#burst = burst;
    this.#credit = burst;
  }

  /** Number of hedges that were allowed. */
  get sent(): number {
    return this.#sent;
  }

  /** Number of hedges that were not allowed. */
  get withheld(): number {
    return this.#withheld;
  }

  /** To be called for each read. */
  deposit(): void {
    this.#pausedMs = undefined;
    this.#credit = Math.min(this.#burst, this.#credit + this.#ratio);
  }

  /** Like `withdraw`, for a hedge that was withheld before. */
  withdrawLater(monotonicMs: number): boolean {
    this.#pausedMs ??= monotonicMs;
    if (monotonicMs - this.#pausedMs >= PAUSE.ms)
      for (let i = 0; i < PAUSE.reads; i++) this.deposit();
    return this.#credit >= 1 && this.withdraw();
  }

  /** Takes a credit for a hedge. False if there is none: then no hedge may be sent. */
  withdraw(): boolean {
    if (this.#credit < 1) {
      this.#withheld++;
      return false;
    }
    this.#credit--;
    this.#sent++;
    return true;
  }
}
