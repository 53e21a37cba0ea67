/**
 * What `replicated` needs of one store, such as a Redis server or a table. Each key holds one *record*: ASCII text that
 * only this package reads. `checkStore` tests an implementation.
 *
 * A store must keep what it has confirmed, also over a restart. Any call may fail, take long or never end.
 */
export interface QuorumStore {
  /** The key's record as the last `compareAndSet` has left it. `undefined` or `null` if there is none. */
  get(key: string): Awaitable<string | null | undefined>;
  /**
   * In one atomic step: if the key's record is `expected`, replaces it by `next` and returns true. Otherwise changes
   * nothing and returns false. `undefined` stands for no record, so as `next` it removes the key.
   */
  compareAndSet(
    key: string,
    expected: string | undefined,
    next: string | undefined,
  ): Awaitable<boolean>;
  /** All keys that have a record, in any order. Records may change meanwhile. Only `repair` needs this. */
  keys?(): Awaitable<Iterable<string> | AsyncIterable<string>>;
}

type Awaitable<T> = T | PromiseLike<T>;

/** Throws a `TypeError` unless `store` has the methods of a `QuorumStore`. */
export function checkMethods(name: string, store: QuorumStore): void {
  for (const method of ["get", "compareAndSet"] as const) {
    if (typeof store?.[method] === "function") continue;
    throw new TypeError(
      `${name} has no ${method}(). A store needs get(key) and compareAndSet(key, expected, next): the README of @coterie/quorum has one for Redis`,
    );
  }
}

/** Calls `get`, and refuses a result that is no text. */
export async function recordIn(store: QuorumStore, key: string): Promise<string | undefined> {
  const record: unknown = (await store.get(key)) ?? undefined;
  if (record === undefined || typeof record === "string") return record;
  throw new TypeError(
    `get() must return a string, undefined or null, not of type ${typeof record}`,
  );
}

/** Calls `compareAndSet`, and refuses a result that is no boolean. A store might mean either by `0` or `"OK"`. */
export async function swapIn(
  store: QuorumStore,
  ...call: Parameters<QuorumStore["compareAndSet"]>
): Promise<boolean> {
  const isSet: unknown = await store.compareAndSet(...call);
  if (typeof isSet === "boolean") return isSet;
  throw new TypeError(`compareAndSet() must return true or false, not ${JSON.stringify(isSet)}`);
}
