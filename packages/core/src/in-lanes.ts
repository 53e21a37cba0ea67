/**
 * Does the work for all items, several at a time. `lanes` says how many may run at the moment. A function is asked
 * again whenever one has ended. At least one always runs. If one fails, no other is begun, and those that run end
 * first. So nothing goes on when the returned promise has settled. For the layers that may wait.
 */
export function inLanes<T>(
  items: readonly T[],
  lanes: number | (() => number),
  work: (item: T) => Promise<unknown>,
): Promise<void> {
  const limit = typeof lanes === "number" ? () => lanes : lanes;
  return new Promise((resolve, reject) => {
    let begun = 0;
    let running = 0;
    let failure: { readonly error: unknown } | undefined;
    const goOn = (): void => {
      while (failure === undefined && begun < items.length && running < Math.max(1, limit())) {
        running++;
        work(items[begun++]!).then(end, (error) => {
          failure ??= { error };
          end();
        });
      }
      if (running > 0) return;
      if (failure === undefined) resolve();
      else reject(failure.error);
    };
    const end = (): void => {
      running--;
      goOn();
    };
    goOn();
  });
}
