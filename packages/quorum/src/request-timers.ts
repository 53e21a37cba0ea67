import type { Clock, Timer, Timers } from "@coterie/core";
import type { Ports } from "./replicas.ts";

/** A hedge earlier than this would race the event loop, not a slow replica. */
const HEDGE_DELAY_MS_MIN = 1;

/** A request that waits for answers. */
export interface TimedRequest {
  /** Monotonic milliseconds. */
  readonly deadlineMs: number;
  /** When to look at the request next. Only `RequestTimers` sets this field and the next two. */
  dueMs: number;
  /** Whether a hedge may be sent at `dueMs`. Otherwise `dueMs` is the deadline. */
  mayHedge: boolean;
  /** The place of the request in the list of open requests. */
  index: number;
  /** How long to wait before the next hedge, in milliseconds. A request without it is never hedged. */
  hedgeDelayMs?(): number;
  /** A hedge is due. False if nobody is left to ask: then it is not called again. */
  hedge?(): boolean;
  /** Some node was found late. If the request waits for it, it asks another one. */
  goAround?(): void;
  /** The deadline has passed. */
  onDeadline(): void;
}

/**
 * Tells the requests of a coordinator when a hedge is due and when their deadline has passed, with one timer for all.
 * The timer is set for the earliest request, and it is not cancelled when that request ends, because nearly all end
 * before they are due. It then finds nothing to do.
 */
export class RequestTimers {
  readonly #clock: Clock;
  readonly #timers: Timers;
  /** The open requests, not sorted. When one ends, the last one takes its place. */
  readonly #waiting: TimedRequest[] = [];
  #timer: Timer | undefined;
  #timerMs = Number.POSITIVE_INFINITY;

  constructor({ clock, timers }: Pick<Ports, "clock" | "timers">) {
    this.#clock = clock;
    this.#timers = timers;
  }

  /** Cancels the timer. */
  stop(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
    this.#timerMs = Number.POSITIVE_INFINITY;
  }

  begin(request: TimedRequest, monotonicMs: number): void {
    request.index = this.#waiting.push(request) - 1;
    this.#await(request, true, monotonicMs);
  }

  /** Removes a request, also one that has not begun. */
  end(request: TimedRequest): void {
    if (!this.#isWaiting(request)) return;
    const last = this.#waiting.pop()!;
    if (last !== request) {
      this.#waiting[request.index] = last;
      last.index = request.index;
    }
  }

  /** To be called when a node was found late. */
  goAround(): void {
    for (const request of [...this.#waiting]) if (this.#isWaiting(request)) request.goAround?.();
  }

  #isWaiting(request: TimedRequest): boolean {
    return this.#waiting[request.index] === request;
  }

  #await(request: TimedRequest, mayHedge: boolean, monotonicMs: number): void {
    const delayMs = mayHedge ? request.hedgeDelayMs?.() : undefined;
    const hedgeMs = monotonicMs + Math.max(HEDGE_DELAY_MS_MIN, delayMs ?? Number.POSITIVE_INFINITY);
    request.mayHedge = hedgeMs < request.deadlineMs;
    request.dueMs = Math.min(hedgeMs, request.deadlineMs);
    this.#wakeAt(request.dueMs, monotonicMs);
  }

  #wakeAt(atMs: number, monotonicMs: number): void {
    if (atMs >= this.#timerMs) return;
    this.#timer?.cancel();
    this.#timerMs = atMs;
    this.#timer = this.#timers.after(Math.max(0, atMs - monotonicMs), this.#onAlarm);
  }

  readonly #onAlarm = (): void => {
    // Timers can fire up to 1 ms early.
    const monotonicMs = Math.max(this.#clock.monotonicMs(), this.#timerMs);
    this.#timer = undefined;
    this.#timerMs = Number.POSITIVE_INFINITY;
    let nextMs = Number.POSITIVE_INFINITY;
    // Goes backwards, because a request that ends leaves its place to the last one, which was looked at already.
    for (let index = this.#waiting.length - 1; index >= 0; index--) {
      const request = this.#waiting[index];
      if (request === undefined) continue;
      if (request.dueMs <= monotonicMs) this.#look(request, monotonicMs);
      if (this.#isWaiting(request)) nextMs = Math.min(nextMs, request.dueMs);
    }
    if (nextMs < Number.POSITIVE_INFINITY) this.#wakeAt(nextMs, monotonicMs);
  };

  #look(request: TimedRequest, monotonicMs: number): void {
    if (!request.mayHedge) {
      request.onDeadline();
      return;
    }
    const mayHedge = request.hedge?.() === true;
    if (this.#isWaiting(request)) this.#await(request, mayHedge, monotonicMs);
  }
}
