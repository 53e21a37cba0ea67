import { TRAFFIC } from "@coterie/core/internal";

/** The length of the line is compared with that of this long ago. */
const TREND_MS = 1_000;
/** A line begins to count as growing at this factor. Less can be chance, while it drains after a pause. */
const GROWTH = 1.5;
/** After so many timeouts, it tries again whether all calls would fit. */
const SHED_TIMEOUTS = 4;
/** What has piled up before the first call begins, in a burst or while the node stands still, is no growth. */
const NO_TREND = {
  length: Number.POSITIVE_INFINITY,
  atMs: Number.NEGATIVE_INFINITY,
  isGrowing: false,
};

/** A call that waits for room. */
export interface Waiter {
  readonly sinceMs: number;
  readonly timeoutMs: number;
  /** Undefined once the call has left the line. `look`: it should choose its node again. */
  wake: ((news: "begin" | "look" | "refused") => void) | undefined;
}

/**
 * The calls that wait for room at one node, and their order.
 *
 * - The oldest goes first, so a burst that fits its timeout succeeds.
 * - While the line grows, that would make every call wait long. Then the newest goes first (*adaptive LIFO*: Maurer,
 *   "Fail at Scale", 2015).
 * - When the oldest has run out of time, or the store stays full, the load does not fit. Then the line *sheds*: the
 *   newest goes first, and calls are refused early. So they learn of it soon, and no backlog outlasts the overload.
 *
 * Pure. Times are monotonic.
 */
export class CallLine {
  /** The line begins at `#head`. Calls that have left it are removed when they are met. */
  #waiters: Waiter[] = [];
  #head = 0;
  #length = 0;
  #trend = NO_TREND;
  /** When the first and the last call began since the store overflowed. Undefined if it has not. */
  #sinceOverflow: { firstMs: number; lastMs: number } | undefined;
  /** Calls with a longer timeout may still fit, so they are not shed. */
  #shedding = { timeoutMs: 0, untilMs: Number.NEGATIVE_INFINITY };
  #refusedMs = Number.NEGATIVE_INFINITY;

  get length(): number {
    return this.#length;
  }

  /** A call that comes back, from a node or from another line, takes the place that its age gives it. */
  enter(waiter: Waiter): void {
    let at = this.#waiters.length;
    while (at > this.#head && this.#waiters[at - 1]!.sinceMs > waiter.sinceMs) at--;
    this.#waiters.splice(at, 0, waiter);
    this.#length++;
  }

  leave(waiter: Waiter): void {
    if (waiter.wake === undefined) return;
    waiter.wake = undefined;
    if (--this.#length > 0) return;
    this.#waiters = [];
    this.#head = 0;
    this.forgetTrend();
  }

  /** To be called before a call leaves because its time is over. */
  noteTimeout(waiter: Waiter, monotonicMs: number): void {
    if (waiter.wake !== undefined && waiter === this.#oldest()) this.#shed(monotonicMs);
  }

  /**
   * To be called when the store has no room for another call. The line sheds if that happens again after it has
   * moved for a while. The age of its calls says nothing: a slow loop in the program or a stalled node makes them old.
   */
  noteOverflow(monotonicMs: number): void {
    if (this.#length === 0) return;
    this.#sinceOverflow ??= { firstMs: Number.POSITIVE_INFINITY, lastMs: 0 };
    const { firstMs, lastMs } = this.#sinceOverflow;
    if (lastMs - firstMs > TRAFFIC.sdk.freshMs) this.#shed(monotonicMs);
  }

  /** To be called while the node stands still. */
  forgetTrend(): void {
    this.#trend = NO_TREND;
    this.#sinceOverflow = undefined;
  }

  /** Lets one call begin. The line must not be empty. */
  beginNext(monotonicMs: number): void {
    const { length, atMs, isGrowing } = this.#trend;
    if (monotonicMs >= atMs + TREND_MS) {
      const hasGrown = this.#length > (isGrowing ? 1 : GROWTH) * length;
      this.#trend = { length: this.#length, atMs: monotonicMs, isGrowing: hasGrown };
    }
    if (this.#sinceOverflow !== undefined) {
      this.#sinceOverflow.firstMs = Math.min(this.#sinceOverflow.firstMs, monotonicMs);
      this.#sinceOverflow.lastMs = monotonicMs;
    }
    const newest = this.#newest();
    const isShedding = this.#isShedding(monotonicMs);
    const isStale = ({ sinceMs, timeoutMs }: Waiter): boolean =>
      monotonicMs - sinceMs > Math.min(TRAFFIC.sdk.freshMs, timeoutMs / 4);
    // Without fresh calls, the old ones take room from nobody.
    while (isShedding && !isStale(newest) && isStale(this.#oldest())) {
      if (this.#oldest().timeoutMs > this.#shedding.timeoutMs) break;
      this.#refusedMs = monotonicMs;
      this.#wake(this.#oldest(), "refused");
    }
    this.#wake(isShedding || this.#trend.isGrowing ? newest : this.#oldest(), "begin");
  }

  /** Makes all calls choose their node again. */
  dissolve(): void {
    for (const waiter of this.#waiters.slice(this.#head)) this.#wake(waiter, "look");
  }

  #isShedding(monotonicMs: number): boolean {
    return monotonicMs < Math.min(this.#shedding.untilMs, this.#refusedMs + TRAFFIC.sdk.calmMs);
  }

  #shed(monotonicMs: number): void {
    const { timeoutMs } = this.#oldest();
    if (!this.#isShedding(monotonicMs))
      this.#shedding = { timeoutMs, untilMs: monotonicMs + SHED_TIMEOUTS * timeoutMs };
    this.#refusedMs = monotonicMs;
  }

  #newest(): Waiter {
    while (this.#waiters.at(-1)!.wake === undefined) this.#waiters.pop();
    return this.#waiters.at(-1)!;
  }

  #oldest(): Waiter {
    while (this.#waiters[this.#head]!.wake === undefined) this.#head++;
    if (this.#head > this.#waiters.length / 2) {
      this.#waiters = this.#waiters.slice(this.#head);
      this.#head = 0;
    }
    return this.#waiters[this.#head]!;
  }

  #wake(waiter: Waiter, news: "begin" | "look" | "refused"): void {
    const { wake } = waiter;
    this.leave(waiter);
    wake?.(news);
  }
}
