import { type Clock, systemClock, systemTimers, type Timer, type Timers } from "@coterie/core";

/** A timer that `advance` brings forward. */
interface Pending {
  readonly dueMs: number;
  readonly callback: () => void;
  timer: Timer;
}

/**
 * The time of a test cluster: the time of the machine, and what the test has skipped.
 *
 * Only the wall clock and the locks see a skip. Everything else that is measured on the monotonic clock is a timeout
 * or a heartbeat, and would take the skip for a failure.
 */
export class TestTime {
  readonly #pending = new Set<Pending>();
  readonly #listeners = new Set<() => void>();
  #skippedMs = 0;

  /** For nodes, shards and stores. */
  readonly clock: Clock = {
    nowMs: () => systemClock.nowMs() + this.#skippedMs,
    monotonicMs: () => systemClock.monotonicMs(),
  };

  /** For the locks of a store. To them, a skip is a time in which their process stood still. */
  readonly ofLocks: Pick<Clock, "monotonicMs"> & Timers = {
    monotonicMs: () => systemClock.monotonicMs() + this.#skippedMs,
    endOfTurn: systemTimers.endOfTurn,
    after: (delayMs, callback) => {
      const pending: Pending = {
        dueMs: this.ofLocks.monotonicMs() + delayMs,
        callback,
        timer: systemTimers.after(delayMs, () => this.#fire(pending)),
      };
      this.#pending.add(pending);
      return { cancel: () => void this.#remove(pending) };
    },
  };

  /** Calls the listener after each skip. Returns the function that ends this. */
  onJump(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  }

  /** Skips this time, and fires the timers of locks that are due, in their order. */
  advance(ms: number): void {
    this.#skippedMs += ms;
    for (const pending of [...this.#pending].sort((a, b) => a.dueMs - b.dueMs)) {
      if (!this.#pending.has(pending)) continue;
      const leftMs = pending.dueMs - this.ofLocks.monotonicMs();
      pending.timer.cancel();
      if (leftMs <= 0) this.#fire(pending);
      else pending.timer = systemTimers.after(leftMs, () => this.#fire(pending));
    }
    for (const listener of this.#listeners) listener();
  }

  #fire(pending: Pending): void {
    this.#remove(pending);
    pending.callback();
  }

  #remove(pending: Pending): void {
    pending.timer.cancel();
    this.#pending.delete(pending);
  }
}
