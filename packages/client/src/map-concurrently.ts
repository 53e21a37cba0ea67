/** Default number of calls at the same time for bulk reads, and the smallest page of bulk writes. */
export const CONCURRENCY = 64;

/**
 * Maps items in order, at most `concurrency` at the same time. If `concurrency` is a function, it is called before each
 * item. An item is taken only when there is room for it. A result does not wait for the next item. The first failure
 * ends the work: nothing new begins, running calls end, and then the failure is thrown. `onLeave` is called before
 * that wait, also if the caller leaves its loop.
 */
export async function* mapConcurrently<In, Out>(
  items: Iterable<In> | AsyncIterable<In>,
  concurrency: number | (() => number),
  map: (item: In) => Promise<Out>,
  onLeave?: () => void,
): AsyncGenerator<Out, void, undefined> {
  const iterator = iterate(items);
  /** The next item, if it was asked for and has not come yet. */
  let next: Promise<IteratorResult<In, void>> | undefined;
  const underWay: Promise<Out>[] = [];
  const isFull = (): boolean =>
    underWay.length >= (typeof concurrency === "number" ? concurrency : concurrency());
  try {
    for (;;) {
      while (underWay.length > 0 && isFull()) yield await underWay.shift()!;
      next ??= iterator.next();
      const [oldest] = underWay;
      if (oldest !== undefined && !(await comesBefore(next, oldest))) {
        yield await underWay.shift()!;
        continue;
      }
      const { done, value } = await next;
      next = undefined;
      if (done) break;
      const mapped = map(value);
      // A failure may wait here for earlier results. This keeps Node from reporting it as unhandled.
      mapped.catch(() => {});
      underWay.push(mapped);
    }
    while (underWay.length > 0) yield await underWay.shift()!;
  } finally {
    if (underWay.length > 0) onLeave?.();
    await Promise.allSettled(underWay);
    const closed = iterator.return();
    // An item that was asked for may be hours away.
    if (next === undefined) await closed;
    else closed.catch(() => {});
  }
}

async function* iterate<T>(items: Iterable<T> | AsyncIterable<T>): AsyncGenerator<T, void> {
  yield* items;
}

/** An item that need not wait for anything outside comes within this many microtasks. */
const MICROTASKS_MAX = 32;

/** An item that is there has priority over a result. So as many calls as possible are under way. */
async function comesBefore(item: Promise<unknown>, result: Promise<unknown>): Promise<boolean> {
  let isThere = false;
  const come = item.then(() => {
    isThere = true;
    return true;
  });
  for (let i = 0; i < MICROTASKS_MAX && !isThere; i++) await undefined;
  const ended = (): boolean => false;
  return isThere || Promise.race([come, result.then(ended, ended)]);
}

/** Options of calls for many keys. */
export interface ManyOptions {
  /**
   * The highest number of calls at the same time. Fewer run if their values would fill the link. Default: 64 reads, or
   * 64 to 500 writes, as many as the nodes answer promptly.
   */
  readonly concurrency?: number | undefined;
}
