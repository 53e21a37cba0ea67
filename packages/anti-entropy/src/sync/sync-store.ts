import { encodeUtf8, losslessJson, withSortedFields, xxh64 } from "@coterie/core";
import { MerkleIndex } from "@coterie/merkle-tree";

/** One side of a `sync`: text keys with JSON values. A `Map` is one. Each method may return a promise. */
export interface SyncStore<T> {
  /** `undefined` or `null` if the key is absent. */
  get(key: string): T | undefined | null | PromiseLike<T | undefined | null>;
  set(key: string, value: T): unknown;
  /** Only the local store of a `mirror` needs this. */
  delete?(key: string): unknown;
  /** All keys with their values. Each sync reads and hashes them once, unless there is an `index`. */
  entries?(): Entries<T> | PromiseLike<Entries<T>>;
  /** An index that the store keeps up to date, also in `set` and `delete`. Both sides must fill theirs in one way. */
  readonly index?: MerkleIndex | undefined;
}

type Entries<T> = Iterable<readonly [string, T]> | AsyncIterable<readonly [string, T]>;

/** Throws a `TypeError` unless `store` is a `SyncStore`. */
export function checkStore(name: string, store: SyncStore<unknown>): void {
  const canList =
    typeof store?.entries === "function" || typeof store?.index?.compare === "function";
  if (canList && typeof store.get === "function" && typeof store.set === "function") return;
  throw new TypeError(
    `${name} must be a Map, or an object with get(key), set(key, value) and entries()`,
  );
}

export async function indexOf(store: SyncStore<unknown>): Promise<MerkleIndex> {
  if (store.index !== undefined) return store.index;
  const index = new MerkleIndex();
  let lastKey: string | undefined;
  await forEachEntry(store, (key, value) => {
    index.set(key, withSortedFields(jsonOf(key, value)));
    lastKey = key;
  });
  if (lastKey !== undefined) await checkGet(store, lastKey);
  return index;
}

async function forEachEntry(
  store: SyncStore<unknown>,
  take: (key: string, value: unknown) => void,
): Promise<void> {
  const add = (entry: readonly [string, unknown]): void => {
    if (!Array.isArray(entry) || entry.length !== 2)
      throw new TypeError("entries() must yield pairs: [key, value]");
    take(entry[0], entry[1]);
  };
  const entries = await store.entries!();
  // Without a pause, because a cursor of a synchronous database blocks its connection.
  if (Symbol.iterator in entries) for (const entry of entries) add(entry);
  else for await (const entry of entries) add(entry);
}

/**
 * Throws if `get` does not find a key that `entries` lists. Such a store would look empty, and a mirror of it would
 * delete keys. The key may just have been deleted, so a second listing decides.
 */
async function checkGet(store: SyncStore<unknown>, key: string): Promise<void> {
  const isFound = (): Promise<boolean> => withValue(store, key, (value) => value !== undefined);
  if (await isFound()) return;
  let isListed = false;
  await forEachEntry(store, (each) => {
    isListed ||= each === key;
  });
  if (isListed && !(await isFound()))
    throw new TypeError(
      `entries() lists ${JSON.stringify(key)}, but get() returns no value for it`,
    );
}

/** Throws a `TypeError` that names the key if JSON would change the value, or if it would look like no value. */
export function jsonOf(key: string, value: unknown): string {
  const name = `the value of ${JSON.stringify(key)}`;
  const json = losslessJson(name, value);
  if (json !== "null") return json;
  throw new TypeError(
    `${name} is null, which stands for an absent key: store an object that contains it`,
  );
}

/** Stands for a value when a writer says what it expects to find. Empty for an absent key. */
export function fingerprintOf(key: string, value: unknown): string {
  if (value === undefined) return "";
  const { high, low } = xxh64(encodeUtf8(withSortedFields(jsonOf(key, value))));
  return `${high.toString(36)}-${low.toString(36)}`;
}

/**
 * Reads a key and lets `change` write it. If the store is synchronous, nothing else can run between the two, so no
 * write of the application is lost.
 */
export async function withValue<T, Result>(
  store: SyncStore<T>,
  key: string,
  change: (value: T | undefined) => Result,
): Promise<Awaited<Result>> {
  const value = store.get(key);
  const isPromise = typeof (value as PromiseLike<T> | undefined)?.then === "function";
  return await change((isPromise ? await value : (value as T | undefined)) ?? undefined);
}
