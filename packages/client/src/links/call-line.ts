/** The oldest call goes first while it has this share of its timeout left. Then the newest does, for as long. */
const SHARE_LEFT = 1 / 3;

/** `begin`: it has a credit. `look`: it should choose its node again. `shed`: it must give its place up. */
export type News = "begin" | "look" | "shed";

/** A call that waits for a credit. */
export interface Waiter {
  readonly sinceMs: number;
  readonly timeoutMs: number;
  /** Undefined once the call has left the line. */
  wake: ((news: News) => void) | undefined;
}

/**
 * The calls of one bucket that wait for credits of one node, and their order.
 *
 * The oldest goes first, so a burst that fits its timeout succeeds. But once it has used up most of its time, the load
 * does not fit, and every call would wait that long. Then the newest goes first, and the old ones run out of time
 * (*adaptive LIFO*: Maurer, "Fail at Scale", 2015). Pure. Times are monotonic.
 */
export class CallLine {
  /** The line begins at `#head`. Calls that have left it are removed when they are met. */
  #waiters: Waiter[] = [];
  #head = 0;
  #length = 0;
  #newestUntilMs = Number.NEGATIVE_INFINITY;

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
  }

  /** Lets one call begin. The line must not be empty. */
  beginNext(monotonicMs: number): void {
    this.noteTime(monotonicMs);
    this.#wake(monotonicMs < this.#newestUntilMs ? this.#newest() : this.#oldest(), "begin");
  }

  /** To be called before a call leaves because its time is over. */
  noteTime(monotonicMs: number): void {
    if (this.#length === 0) return;
    const { sinceMs, timeoutMs } = this.#oldest();
    if (monotonicMs > sinceMs + (1 - SHARE_LEFT) * timeoutMs)
      this.#newestUntilMs = monotonicMs + SHARE_LEFT * timeoutMs;
  }

  /** Refuses the newest call. The line must not be empty. */
  shed(): void {
    this.#wake(this.#newest(), "shed");
  }

  /** Makes all calls choose their node again. */
  dissolve(): void {
    for (const waiter of this.#waiters.slice(this.#head)) this.#wake(waiter, "look");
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

  #wake(waiter: Waiter, news: News): void {
    const { wake } = waiter;
    this.leave(waiter);
    wake?.(news);
  }
}
