import { onAbort } from "./on-abort.ts";

/**
 * Makes a loop that `return` and `throw` end at once. A plain generator would first wait for the `next` that is
 * pending, and so perhaps for a change that never comes. `begin` gets a signal that aborts then, or when `signal` does.
 */
export function endable<Item>(
  signal: AbortSignal | undefined,
  begin: (signal: AbortSignal) => AsyncGenerator<Item, void, undefined>,
): AsyncGenerator<Item, void, undefined> {
  const ended = new AbortController();
  const items = begin(ended.signal);
  let isLeft = false;
  async function* run(): AsyncGenerator<Item, void, undefined> {
    const abort = (): void => ended.abort(signal?.reason);
    if (signal?.aborted) abort();
    const stopListening = signal && onAbort(signal, abort);
    try {
      yield* items;
    } catch (error) {
      // The failure of a request that was given up is of no interest.
      if (!isLeft) throw error;
    } finally {
      stopListening?.();
    }
  }
  const loop = run();
  const finish = loop.return.bind(loop);
  loop.return = (value) => {
    isLeft = true;
    ended.abort();
    return finish(value);
  };
  loop.throw = (error) => loop.return().then(() => Promise.reject(error));
  return loop;
}
