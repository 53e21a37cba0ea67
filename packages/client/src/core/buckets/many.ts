import type { CallOptions, WriteOptions } from "../call-options.ts";
import { CoterieError } from "../coterie-error.ts";
import { CONCURRENCY, mapConcurrently } from "../map-concurrently.ts";
import { checkBound } from "../option-checks.ts";
import { CallQueue } from "../requests/call-queue.ts";
import type { Written } from "../result.ts";
import { type Key, showKey } from "../values/key.ts";
import { snapshot } from "../values/snapshot.ts";

/** Options of calls for many keys. */
export interface ManyOptions {
  /** Number of calls at the same time. Default 64. */
  readonly concurrency?: number | undefined;
}

export type DeleteManyOptions = ManyOptions & Omit<WriteOptions, "operationId" | "firstAttempt">;

/** A write of `putMany` or `deleteMany` that failed. */
export interface FailedPut {
  readonly key: Key;
  readonly error: CoterieError;
}

/** Thrown by `putMany` and `deleteMany` when all writes have ended and some have failed. */
export class ManyError extends CoterieError {
  /** Every write that failed, with its own error. The others were written. */
  readonly failures: readonly FailedPut[];

  constructor(failures: readonly FailedPut[], total: number) {
    const doubt = failures.find((failure) => failure.error.inDoubt);
    const { key, error } = doubt ?? failures[0]!;
    super(
      error.code,
      `${failures.length} of ${total} writes failed; ${showKey(key ?? "")}: ${error.message}. All of them are in \`failures\``,
      {
        cause: error,
        required: error.required,
        received: error.received,
        inDoubt: doubt !== undefined,
      },
    );
    this.failures = failures;
  }
}

/** Reads many keys. The first failure is thrown. */
export async function getMany<K extends Key, R>(
  keys: Iterable<K>,
  { concurrency = CONCURRENCY }: ManyOptions,
  get: (key: Key) => Promise<R>,
): Promise<Map<K, R>> {
  checkBound("concurrency", concurrency, 1);
  if (typeof keys === "string") {
    throw new CoterieError(
      "INVALID",
      "getMany takes a list of keys, and got one text: pass [key], or call get",
    );
  }
  const reads = new Map<K, R>();
  const queue = new CallQueue();
  const pairs = mapConcurrently(
    takenNow(keys, (key) => [key, snapshot(key)] as const),
    concurrency,
    async ([key, copy]) => [key, await queue.run(() => get(copy))] as const,
  );
  for await (const [key, read] of pairs) reads.set(key, read);
  return reads;
}

/** Writes all entries, also if some of them fail. Then throws if any has failed. */
export async function putMany<E extends { readonly key: Key }>(
  entries: Iterable<E> | AsyncIterable<E>,
  { concurrency = CONCURRENCY }: ManyOptions & CallOptions,
  put: (entry: E) => Promise<Written>,
): Promise<Written[]> {
  checkBound("concurrency", concurrency, 1);
  const writes: Written[] = [];
  const failures: FailedPut[] = [];
  const queue = new CallQueue();
  const outcomes = mapConcurrently(takenNow(entries, copyOfEntry), concurrency, async (entry) => {
    try {
      return await queue.run(() => put(entry));
    } catch (cause) {
      if (cause instanceof CoterieError) return { key: entry.key, error: cause };
      // The caller's own code failed, for example a schema. The other writes continue, and this failure is reported
      // with the others.
      const error = new CoterieError("INVALID", `the value was refused: ${cause}`, { cause });
      return { key: entry.key, error };
    }
  });
  for await (const outcome of outcomes) {
    if ("error" in outcome) failures.push(outcome);
    else writes.push(outcome);
  }
  if (failures.length > 0) throw new ManyError(failures, failures.length + writes.length);
  return writes;
}

/** Deletes all keys, also if some deletes fail. Then throws if any has failed. */
export function deleteMany(
  keys: Iterable<Key> | AsyncIterable<Key>,
  options: ManyOptions,
  remove: (key: Key) => Promise<Written>,
): Promise<Written[]> {
  if (typeof keys === "string" || ArrayBuffer.isView(keys)) {
    throw new CoterieError(
      "INVALID",
      "deleteMany takes a list of keys, and got one key: pass [key], or call delete",
    );
  }
  return putMany(
    takenNow(keys, (key) => ({ key })),
    options,
    ({ key }) => remove(key),
  );
}

/** A list remembers this many copies, so that a value which many of its entries share is not copied for each. */
const COPIES_MAX = 100_000;

/** Copies the items of a list or a set at once. Other sources may have no end: their items are copied as they come. */
function takenNow<Item, Copy>(
  items: Iterable<Item> | AsyncIterable<Item>,
  copy: (item: Item, copies?: Map<object, unknown>) => Copy,
): Iterable<Copy> | AsyncIterable<Copy> {
  if (!(Array.isArray(items) || items instanceof Set)) return takenAsTheyCome(items, copy);
  const copies = new Map<object, unknown>();
  return Array.from(items, (item: Item) => {
    if (copies.size > COPIES_MAX) copies.clear();
    return copy(item, copies);
  });
}

async function* takenAsTheyCome<Item, Copy>(
  items: Iterable<Item> | AsyncIterable<Item>,
  copy: (item: Item) => Copy,
): AsyncGenerator<Copy> {
  for await (const item of items) yield copy(item);
}

function copyOfEntry<Entry>(entry: Entry, copies?: Map<object, unknown>): Entry {
  try {
    return snapshot(entry, copies);
  } catch {
    // A getter has thrown. The put of this entry reports that, and the others go on.
    return entry;
  }
}
