/** What waits for each signal. */
const waiting = new WeakMap<AbortSignal, { calls: Set<() => void>; listener: () => void }>();

/**
 * Calls `call` when the signal aborts, unless it has aborted already. Returns a function that ends the wait.
 *
 * All calls with one signal share one listener. Node.js warns of a leak if a signal has more than ten, and it searches
 * all of them to add or remove one.
 */
export function onAbort(signal: AbortSignal, call: () => void): () => void {
  let shared = waiting.get(signal);
  if (shared === undefined) {
    const calls = new Set<() => void>();
    const listener = (): void => {
      for (const each of calls) each();
    };
    shared = { calls, listener };
    waiting.set(signal, shared);
  }
  const { calls, listener } = shared;
  if (calls.size === 0) signal.addEventListener("abort", listener, { once: true });
  calls.add(call);
  return () => {
    if (calls.delete(call) && calls.size === 0) signal.removeEventListener("abort", listener);
  };
}
