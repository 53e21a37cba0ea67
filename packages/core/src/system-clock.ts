import type { Clock, Timer, Timers } from "./clock.ts";

// Declared here instead of through the types of the DOM or of Node. With those, every package of the lower layers could
// use such globals unnoticed.
declare const performance: { now(): number };
declare function setTimeout(callback: () => void, delayMs: number): unknown;
declare function clearTimeout(timer: unknown): void;
declare function setImmediate(callback: () => void): void;

/** The clock of the machine. */
export const systemClock: Clock = {
  nowMs: () => Date.now(),
  monotonicMs: () => performance.now(),
};

/** With a longer delay, `setTimeout` calls back at once. */
const DELAY_MAX_MS = 2 ** 31 - 1;

/** The timers of the event loop. A pending timer keeps the process alive, so its owner must cancel it. */
export const systemTimers: Timers = {
  after(delayMs, callback): Timer {
    let timer: unknown;
    const wait = (leftMs: number): void => {
      timer =
        leftMs > DELAY_MAX_MS
          ? setTimeout(() => wait(leftMs - DELAY_MAX_MS), DELAY_MAX_MS)
          : setTimeout(callback, Math.max(0, leftMs));
    };
    wait(delayMs);
    return { cancel: () => clearTimeout(timer) };
  },
  endOfTurn: (callback) => setImmediate(callback),
};
