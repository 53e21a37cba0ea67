import type { Clock, Timers } from "@coterie/core";

export interface LoopOptions {
  readonly clock: Clock;
  readonly timers: Timers;
  /** After this time of the monotonic clock, no operation starts. */
  readonly untilMs: number;
  /** The number of clients that share the operations evenly. Default 1. */
  readonly clients?: number | undefined;
  /** Carries out one operation with this client. `intendedMs` is the time at which it was to start. Never rejects. */
  readonly operate: (intendedMs: number, client: number) => Promise<void>;
}

/**
 * Runs this many callers. Each stays with one client, and waits for its answer before it sends the next request.
 * Resolves when all have their answers.
 */
export async function closedLoop(
  { clock, untilMs, clients = 1, operate }: LoopOptions,
  concurrency: number,
): Promise<void> {
  const caller = async (index: number): Promise<void> => {
    for (
      let monotonicMs = clock.monotonicMs();
      monotonicMs < untilMs;
      monotonicMs = clock.monotonicMs()
    ) {
      await operate(monotonicMs, index % clients);
    }
  };
  await Promise.all(Array.from({ length: concurrency }, (_, index) => caller(index)));
}

/**
 * Limit for operations that are started together when the loop is late. After them, answers are read. Without the
 * limit, a stall of a fifth of a second leads to 10,000 starts in a row, and answers that have arrived are read late.
 */
const STARTED_A_TURN = 2_048;

/**
 * Starts this many operations per second, evenly spaced, whether the earlier ones are answered or not. An operation
 * that is delayed keeps its intended start, so a stall shows in the latency of everything that it delayed ("coordinated
 * omission"). Timers fire once per millisecond at most, so up to 1 ms of a latency may be the loop's own.
 */
export async function openLoop(
  { clock, timers, untilMs, clients = 1, operate }: LoopOptions,
  perSecond: number,
): Promise<void> {
  const startMs = clock.monotonicMs();
  const underWay = new Set<Promise<void>>();
  for (let started = 0; ;) {
    const monotonicMs = clock.monotonicMs();
    let dueMs = startMs + (started * 1000) / perSecond;
    const upTo = started + STARTED_A_TURN;
    while (dueMs <= monotonicMs && dueMs < untilMs && started < upTo) {
      const operation = operate(dueMs, started % clients);
      underWay.add(operation);
      void operation.then(() => underWay.delete(operation));
      started++;
      dueMs = startMs + (started * 1000) / perSecond;
    }
    if (dueMs >= untilMs) break;
    await new Promise<void>((resolve) => {
      if (dueMs <= monotonicMs) timers.endOfTurn(resolve);
      else timers.after(dueMs - monotonicMs, resolve);
    });
  }
  await Promise.all(underWay);
}
