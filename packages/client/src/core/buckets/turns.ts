import type { Timer, Timers } from "@coterie/core";
import { TransientMap } from "@coterie/core/internal";
import { CoterieError } from "../coterie-error.ts";
import { type CallLimits, waitInTime } from "../requests/call-time.ts";

/**
 * Remembers a value for the code that a function runs, also after an `await`. `AsyncLocalStorage` of Node does this.
 */
export interface AsyncStorage {
  getStore(): unknown;
  run<R>(value: unknown, work: () => R): R;
  /** Forgets everything, until the next `run`. */
  disable(): void;
}

/** A function of an update that is running. */
interface RunningUpdate {
  isOver: boolean;
  /** The turns of the updates that it has called and that have not ended. */
  readonly waitsFor: Set<Wait>;
}

interface Wait {
  readonly turns: Turns;
  readonly name: string;
}

/** Knows in which function of an update the present code runs. The buckets of a store share one. */
export class RunningFunctions {
  readonly #storage: AsyncStorage;
  #count = 0;

  /** Without a storage, this is known only up to the first `await` of a function. */
  constructor(storage: AsyncStorage = new SynchronousStorage()) {
    this.#storage = storage;
  }

  async run<T>(running: RunningUpdate, work: () => T | Promise<T>): Promise<T> {
    this.#count++;
    try {
      return await this.#storage.run(running, work);
    } finally {
      running.isOver = true;
      // While such a storage is in use, Node 20 and 22 do more for each promise of the process.
      if (--this.#count === 0) this.#storage.disable();
    }
  }

  /** The function in which the present code runs. */
  get innermost(): RunningUpdate | undefined {
    return this.#storage.getStore() as RunningUpdate | undefined;
  }
}

class SynchronousStorage implements AsyncStorage {
  #value: unknown;

  getStore(): unknown {
    return this.#value;
  }

  run<R>(value: unknown, work: () => R): R {
    const before = this.#value;
    this.#value = value;
    try {
      return work();
    } finally {
      this.#value = before;
    }
  }

  disable(): void {}
}

/** Runs the calls for one key one after the other, in the order in which they were made. */
export class Turns {
  readonly #timers: Timers;
  readonly #running: RunningFunctions;
  readonly #last = new TransientMap<string, Promise<unknown>>();
  readonly #holders = new Map<string, RunningUpdate>();

  constructor(timers: Timers, running: RunningFunctions) {
    this.#timers = timers;
    this.#running = running;
  }

  /**
   * Runs `work` when all earlier work for the key `name` has ended. It rejects without running `work` if the timeout or
   * the signal in `limits` ends the wait, or if two updates that call each other seem to be deadlocked.
   */
  take<T>(name: string, work: () => Promise<T>, limits: CallLimits): Promise<T> {
    const around = this.#running.innermost;
    const before = this.#last.get(name);
    let givenUp: Promise<never> | undefined;
    const inTurn = (): Promise<T> => givenUp ?? work();
    const turn = before === undefined ? work() : before.then(inTurn, inTurn);
    this.#last.set(name, turn);
    const wait = { turns: this, name };
    around?.waitsFor.add(wait);
    const end = (): void => {
      around?.waitsFor.delete(wait);
      if (this.#last.get(name) === turn) this.#last.delete(name);
    };
    turn.then(end, end);
    if (before === undefined) return turn;
    const ended = before.then(ignore, ignore);
    const waits = [waitInTime(ended, limits, this.#timers, LATE)];
    if (around !== undefined) {
      waits.push(this.#endOf(ended, around, wait, () => givenUp !== undefined));
    }
    return Promise.all(waits).then(
      () => turn,
      (error) => {
        around?.waitsFor.delete(wait);
        givenUp = Promise.reject(error);
        return givenUp;
      },
    );
  }

  isTaken(name: string): boolean {
    return this.#last.get(name) !== undefined;
  }

  /** The calls of a function that has the turn of a key cannot wait for it. They use a name that no key has. */
  nameFor(name: string): string {
    const holder = this.#holders.get(name);
    return holder !== undefined && holder === this.#running.innermost ? `${name}\u0101` : name;
  }

  /** Runs a function of the caller within its turn. */
  async run<T>(name: string, change: () => T | Promise<T>): Promise<T> {
    const running: RunningUpdate = { isOver: false, waitsFor: new Set() };
    this.#holders.set(name, running);
    try {
      return await this.#running.run(running, change);
    } finally {
      this.#holders.delete(name);
    }
  }

  /**
   * Resolves when the turn has ended. Rejects if the function `around` and this wait are part of a circle. Functions
   * can also wait for each other in ways that are not known here, so the wait ends in any case.
   */
  #endOf(
    ended: Promise<unknown>,
    around: RunningUpdate,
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
        else timer = this.#timers.after(STUCK_MS, look);
      };
      timer = this.#timers.after(STUCK_MS, look);
      void ended.then(() => {
        timer?.cancel();
        resolve();
      });
    });
  }

  /** The function that runs in the present turn of a key. */
  holderOf(name: string): RunningUpdate | undefined {
    return this.#holders.get(name);
  }
}

/** Whether the function `around` waits for a turn whose holder waits for `around`, perhaps through others. */
function isCircle(around: RunningUpdate, wait: Wait): boolean {
  if (around.isOver) return false;
  const waits = new Set([wait]);
  for (const { turns, name } of waits) {
    const holder = turns.holderOf(name);
    if (holder === around) return true;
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
