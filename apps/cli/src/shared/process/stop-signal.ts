import process from "node:process";

const SIGNALS = ["SIGINT", "SIGTERM"] as const;

/**
 * The first SIGINT or SIGTERM ends the reading, so that what has begun can end in order. A second one ends the process.
 */
export class StopSignal {
  #signal: string | undefined;
  readonly #aborter = new AbortController();
  #stopWaiting = (): void => {};

  constructor() {
    for (const signal of SIGNALS) process.once(signal, this.#onSignal);
  }

  /** The signal that has come. */
  get signal(): string | undefined {
    return this.#signal;
  }

  /** Aborts when a signal comes. */
  get abortSignal(): AbortSignal {
    return this.#aborter.signal;
  }

  /** From now on, signals have their usual effect. */
  release(): void {
    for (const signal of SIGNALS) process.off(signal, this.#onSignal);
  }

  /** Yields the items until a signal comes, also if the next one is hours away, as in a log that somebody follows. */
  async *until<T>(items: AsyncIterable<T>): AsyncGenerator<T, void, undefined> {
    const iterator = items[Symbol.asyncIterator]();
    let isWaiting = false;
    try {
      while (this.#signal === undefined) {
        isWaiting = true;
        // `Promise.race` with one promise for the signal would keep all items in memory.
        const next = await new Promise<IteratorResult<T> | undefined>((resolve, reject) => {
          this.#stopWaiting = () => resolve(undefined);
          iterator.next().then(resolve, reject);
        });
        if (next === undefined) return;
        isWaiting = false;
        if (next.done === true) return;
        yield next.value;
      }
    } finally {
      const closed = iterator.return?.();
      if (isWaiting) closed?.catch(() => {});
      else await closed;
    }
  }

  readonly #onSignal = (signal: string): void => {
    this.#signal = signal;
    this.#aborter.abort();
    this.#stopWaiting();
  };
}
