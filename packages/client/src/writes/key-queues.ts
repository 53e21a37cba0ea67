import type { Timer } from "@coterie/core";
import { TransientMap } from "@coterie/core";
import { CoterieError } from "../coterie-error.ts";
import { type CallLimits, type Waits, waitInTime } from "../time/call-time.ts";
import { RunningFunction, type RunningFunctions, type Wait } from "./running-functions.ts";

/** What ends the wait in a queue. */
export interface QueueLimits extends CallLimits {
  /** Whether `timeoutMs` begins again as long as the queue moves. So a long queue alone makes no call fail. */
  readonly isPatient?: boolean;
}

interface Queue {
  last: Promise<unknown>;
  /** How many of its calls have ended. */
  ended: number;
}

/** Runs the calls for one key one after the other, in the order in which they were made. */
export class KeyQueues {
  readonly #waits: Waits;
  readonly #running: RunningFunctions;
  readonly #queues = new TransientMap<string, Queue>();
  readonly #holders = new Map<string, RunningFunction>();

  constructor(waits: Waits, running: RunningFunctions) {
    this.#waits = waits;
    this.#running = running;
  }

  /**
   * Runs `work` when all earlier work for the key `name` has ended. It rejects without running `work` if the timeout or
   * the signal in `limits` ends the wait, or if two updates that call each other seem to be deadlocked.
   */
  take<T>(name: string, work: () => Promise<T>, limits: QueueLimits): Promise<T> {
    const { around } = this.#running;
    const earlier = this.#queues.get(name);
    const before = earlier?.last;
    let givenUp: Promise<never> | undefined;
    const whenFirst = (): Promise<T> => givenUp ?? work();
    const outcome = before === undefined ? work() : before.then(whenFirst, whenFirst);
    const queue = earlier ?? { last: outcome, ended: 0 };
    queue.last = outcome;
    this.#queues.set(name, queue);
    const wait: Wait = { holder: () => this.#holders.get(name) };
    for (const { waitsFor } of around) waitsFor.add(wait);
    const stopWaiting = (): void => {
      for (const { waitsFor } of around) waitsFor.delete(wait);
    };
    const end = (): void => {
      stopWaiting();
      queue.ended++;
      if (this.#queues.get(name)?.last === outcome) this.#queues.delete(name);
    };
    outcome.then(end, end);
    if (before === undefined) return outcome;
    const ended = before.then(ignore, ignore);
    const waits = [this.#waitIn(queue, ended, limits)];
    if (around.length > 0) {
      waits.push(this.#endOf(ended, around, wait, () => givenUp !== undefined));
    }
    return Promise.all(waits).then(
      () => outcome,
      (error) => {
        stopWaiting();
        givenUp = Promise.reject(error);
        return givenUp;
      },
    );
  }

  async #waitIn(queue: Queue, earlier: Promise<void>, limits: QueueLimits): Promise<void> {
    for (;;) {
      const { ended } = queue;
      try {
        return await waitInTime(earlier, limits, this.#waits, LATE);
      } catch (error) {
        const isLate = (error as CoterieError).code === "UNAVAILABLE";
        if (!isLate || !limits.isPatient || queue.ended === ended) throw error;
      }
    }
  }

  isTaken(name: string): boolean {
    return this.#queues.get(name) !== undefined;
  }

  /** The calls of a function that holds a key cannot wait for it. They use a name that no key has. */
  nameFor(name: string): string {
    const holder = this.#holders.get(name);
    return holder !== undefined && this.#running.around.includes(holder) ? `${name}\u0101` : name;
  }

  /** Runs a function of the caller while it holds the key. The limits free the key, even if the function hangs. */
  async run<T>(
    name: string,
    change: () => Promise<T>,
    limits: CallLimits,
    running: RunningFunction = new RunningFunction(),
  ): Promise<T> {
    this.#holders.set(name, running);
    try {
      return await this.#running.run(running, change, limits);
    } finally {
      this.#holders.delete(name);
    }
  }

  /**
   * Resolves when the earlier calls have ended. Rejects if a function `around` and this wait are part of a circle.
   * Functions can also wait for each other in ways that are not known here, so the wait ends in any case.
   */
  #endOf(
    ended: Promise<unknown>,
    around: readonly RunningFunction[],
    wait: Wait,
    isGivenUp: () => boolean,
  ): Promise<void> {
    return new Promise((resolve, reject) => {
      let timer: Timer | undefined;
      let looks = 0;
      const look = (): void => {
        if (isGivenUp()) return;
        if (isCircle(around, wait)) reject(new CoterieError("INVALID", CIRCLE));
        else if (++looks === LOOKS_MAX) reject(new CoterieError("UNAVAILABLE", LATE));
        else timer = this.#waits.timers.after(STUCK_MS, look);
      };
      timer = this.#waits.timers.after(STUCK_MS, look);
      void ended.then(() => {
        timer?.cancel();
        resolve();
      });
    });
  }
}

/** Whether one of the functions `around` waits for a key whose holder waits for it, perhaps through others. */
function isCircle(around: readonly RunningFunction[], wait: Wait): boolean {
  const waits = new Set([wait]);
  for (const { holder: holderNow } of waits) {
    const holder = holderNow();
    if (holder !== undefined && around.includes(holder)) return true;
    for (const each of holder?.waitsFor ?? []) waits.add(each);
  }
  return false;
}

/**
 * How long two updates wait for each other before this counts as a deadlock. It need not be one: a function may call an
 * update without awaiting it. The time is below the default timeout of a call, so that the error names the true cause.
 */
const STUCK_MS = 4_000;
/** After this many looks, a wait without a circle ends as well. */
const LOOKS_MAX = 15;
const LATE = "earlier writes of this key take too long: nothing was done";
const CIRCLE = `an update was called in the function of another one, and for ${STUCK_MS / 1_000} s each has waited for the other: nothing was done. Return the whole change of a key from one function, and update other keys after that`;

const ignore = (): void => {};
