import type { Operation } from "../attempts/operation.ts";
import { type CallLimits, type Waits, waitInTime } from "../time/call-time.ts";
import type { FullKey } from "../values/key.ts";

/**
 * Remembers a value for the code that a function runs, also after an `await`. `AsyncLocalStorage` of Node does this.
 */
export interface AsyncStorage {
  getStore(): unknown;
  run<R>(value: unknown, work: () => R): R;
  /** Forgets everything, until the next `run`. */
}

/** One run of the function that a caller has passed to `update` or `transact`. */
export class RunningFunction {
  /** Whether it has returned, or its call has ended without it. */
  isOver = false;
  /** The keys for which the calls that it has made are waiting, or which they hold. */
  readonly waitsFor = new Set<Wait>();
  /** Hears of each key that these calls write, or without `write` read in a transaction. */
  readonly onUse: ((bucket: string, key: FullKey, write?: Operation) => void) | undefined;

  constructor(onUse?: RunningFunction["onUse"]) {
    this.onUse = onUse;
  }
}

/** The place of a call in the queue of a key. */
export interface Wait {
  /** The function that holds that key at present. */
  readonly holder: () => RunningFunction | undefined;
}

const NONE: readonly RunningFunction[] = [];
export const FUNCTION_TOO_SLOW =
  "the function of this call has not returned in time (nothing was done): do slow work before the call, or raise timeoutMs";

/** Runs the functions of callers, and knows in which of them the present code runs. A store has one. */
export class RunningFunctions {
  readonly #waits: Waits;
  readonly #storage: AsyncStorage;

  /** Without a storage, this is known only up to the first `await` of a function. */
  constructor(waits: Waits, storage: AsyncStorage = new SynchronousStorage()) {
    this.#waits = waits;
    this.#storage = storage;
  }

  /** Rejects when the limits or the store end before `work` does. What `work` does after that is ignored. */
  async run<T>(running: RunningFunction, work: () => Promise<T>, limits: CallLimits): Promise<T> {
    const around = [...this.around, running];
    try {
      const result = this.#storage.run(around, work);
      return await waitInTime(result, limits, this.#waits, FUNCTION_TOO_SLOW);
    } finally {
      running.isOver = true;
    }
  }

  /** The functions within which the present code runs, the outermost first. */
  get around(): readonly RunningFunction[] {
    const all = this.#storage.getStore() as readonly RunningFunction[] | undefined;
    return all?.filter(({ isOver }) => !isOver) ?? NONE;
  }

  /** Tells the functions around the present code that one of their calls uses this key. */
  noteUse(bucket: string, key: FullKey, write?: Operation, around = this.around): void {
    for (const { onUse } of around) onUse?.(bucket, key, write);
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
}
