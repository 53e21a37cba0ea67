import type { Timers } from "@coterie/core";

/** The results that arrive in time, and undefined for the others. A node's own disk may hang, and has no deadline. */
export function withinTime<T>(
  timers: Timers,
  timeoutMs: number,
  work: readonly (T | Promise<T>)[],
): Promise<(T | undefined)[]> {
  const results: (T | undefined)[] = work.map(() => undefined);
  return new Promise((resolve, reject) => {
    const timer = timers.after(Math.max(0, timeoutMs), () => resolve([...results]));
    let open = work.length + 1;
    const countDown = (): void => {
      if (--open > 0) return;
      timer.cancel();
      resolve(results);
    };
    work.forEach((each, i) => {
      Promise.resolve(each).then((result) => {
        results[i] = result;
        countDown();
      }, reject);
    });
    countDown();
  });
}
