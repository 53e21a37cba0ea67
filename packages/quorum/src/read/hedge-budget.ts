/** How many hedged reads a coordinator may send. */
export interface HedgeOptions {
  /** Hedges for each read in the long run. More hedges make slow reads rarer, and cost the replicas more reads. */
  readonly ratio: number;
  /** Hedges that may be sent at once when none was sent for a while. */
  readonly burst: number;
}

/** While hedges wait, each such time earns as much as a read. So they get their turn also if no further read comes. */
const READ_MS = 10;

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
  #earnedMs = 0;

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
    this.#credit = Math.min(this.#burst, this.#credit + this.#ratio);
  }

  /** Like `withdraw`, for a hedge that was withheld before. */
  withdrawLater(monotonicMs: number): boolean {
    if (monotonicMs - this.#earnedMs >= READ_MS) {
      this.#earnedMs = monotonicMs;
      this.deposit();
    }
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
