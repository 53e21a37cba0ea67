import { shareInstances } from "@coterie/core";
import type { CallQueue, QueuedCall } from "../attempts/call-queue.ts";
import { CoterieError } from "../coterie-error.ts";
import { CONCURRENCY, mapConcurrently } from "../map-concurrently.ts";
import type { CallOptions, WriteOptions } from "../options/call-options.ts";
import { checkBound } from "../options/option-checks.ts";
import type { Written } from "../result.ts";
import { type CallLimits, type Waits, waitInTime } from "../time/call-time.ts";
import { type Key, showKey, textOfKey } from "../values/key.ts";
import { snapshot } from "../values/snapshot.ts";

/** Options of calls for many keys. */
export interface ManyOptions {
  /** The highest number of calls at the same time. Default 64. Fewer run if their values would fill the link. */
  readonly concurrency?: number | undefined;
}

export type DeleteManyOptions = ManyOptions & Omit<WriteOptions, "operationId" | "firstAttempt">;

/** A write of `putMany` or `deleteMany` that failed. */
export interface FailedPut {
  readonly key: Key;
  /** If the entry has named one. */
  readonly group?: Key;
  readonly error: CoterieError;
}

/** Thrown by `putMany` and `deleteMany` when all writes have ended and some have failed. */
export class ManyError extends CoterieError {
  static {
    shareInstances(ManyError, "ManyError");
  }

  /** Every write that failed, with its own error. The others were written. */
  readonly failures: readonly FailedPut[];

  constructor(failures: readonly FailedPut[], total: number) {
    const doubt = failures.find((failure) => failure.error.inDoubt);
    const { key, group, error } = doubt ?? failures[0]!;
    const inGroup = group === undefined ? "" : ` of group ${showKey(group)}`;
    const advice =
      error.inDoubt && error.retryable
        ? ": repeat each of them with the operationId of its error, in its entry of putMany or in a call of its own"
        : "";
    super(
      error.code,
      `${failures.length} of ${total} writes failed; ${showKey(key ?? "")}${inGroup}: ${error.reason}. All of them are in \`failures\`${advice}`,
      {
        cause: error,
        required: error.required,
        received: error.received,
        inDoubt: doubt !== undefined,
        retryable: error.retryable,
      },
    );
    this.failures = failures;
  }
}

/** Reads many keys. `get` uses the queue. The first failure is thrown. */
export async function getMany<K extends Key, R>(
  keys: Iterable<K>,
  { concurrency = CONCURRENCY }: ManyOptions,
  queue: CallQueue,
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
  const pairs = mapConcurrently(
    takenNow(keys, (key) => [key, snapshot(key)] as const),
    concurrency,
    async ([key, copy]) => [key, await get(copy)] as const,
    () => queue.end(),
  );
  for await (const [key, read] of pairs) reads.set(key, read);
  return reads;
}

/** Names the key of a write. It may be an entry that was read, with all its fields. */
interface Named extends CallLimits {
  readonly key: Key;
  readonly group?: Key | undefined;
  readonly value?: unknown;
  readonly siblings?: unknown;
}

type Write = () => Promise<Written>;

/** How the writes of a list wait. */
export interface Pacing {
  readonly waits: Waits;
  readonly queue: CallQueue;
  /** For writes that read their key first. */
  readonly receivedBytes?: QueuedCall<Written>["receivedBytes"];
}

interface Writer<E> extends Pacing {
  readonly write: (entry: E) => Promise<Written>;
  /** Gives an entry its place among the writes of its key. Returns what to call instead of `write`. */
  readonly announce?: (entry: E, write: Write) => Write;
}

/** Writes all entries, also if some of them fail. Then throws if any has failed. */
export async function putMany<E extends Named>(
  entries: Iterable<E> | AsyncIterable<E>,
  { concurrency = CONCURRENCY, signal }: ManyOptions & CallOptions,
  { write, waits, queue, receivedBytes, announce = (_, begin) => begin }: Writer<E>,
): Promise<Written[]> {
  checkBound("concurrency", concurrency, 1);
  const writes: Written[] = [];
  const failures: FailedPut[] = [];
  const take = (given: E, copies?: Map<object, unknown>): { entry: E; begin: Write } => {
    try {
      const entry = asWrite(snapshot(given, copies));
      const paced = () =>
        queue.run(() => write(entry), {
          sentBytes: bytesOfEntry(entry),
          receivedBytes,
          timeoutMs: entry?.timeoutMs,
          signal: entry?.signal,
        });
      return { entry, begin: announce(entry, paced) };
    } catch (error) {
      // A getter has thrown, or the key is none. The other entries go on.
      return { entry: given, begin: () => Promise.reject(error) };
    }
  };
  let interruption: CoterieError | undefined;
  // A source that waits for its next entry is left when the call is aborted or the store closes.
  const nextOf = <Next>(next: Promise<Next>): Promise<Next | undefined> =>
    waitInTime(Promise.allSettled([next]), { signal }, waits, "").then(
      () => next,
      (error) => {
        interruption = error;
        return undefined;
      },
    );
  const outcomes = mapConcurrently(
    takenNow(
      Symbol.asyncIterator in Object(entries) ? leavable(entries, nextOf) : entries,
      take,
      signal,
    ),
    concurrency,
    ({ entry, begin }) => begin().catch((cause) => failureOf(entry, cause)),
  );
  for await (const outcome of outcomes) {
    if ("error" in outcome) failures.push(outcome);
    else writes.push(outcome);
  }
  if (failures.length > 0) throw new ManyError(failures, failures.length + writes.length);
  if (interruption === undefined) return writes;
  const { code, cause } = interruption;
  const ended = code === "CLOSED" ? "the store was closed" : "the call was aborted";
  const message = `${ended} before the end of the list, of which ${writes.length} writes were done`;
  throw new CoterieError(code, message, { cause });
}

/** The items of a source, until `nextOf` gives up its wait for one. */
async function* leavable<Item>(
  items: Iterable<Item> | AsyncIterable<Item>,
  nextOf: <Next>(next: Promise<Next>) => Promise<Next | undefined>,
): AsyncGenerator<Item> {
  const source = takenAsTheyCome(items, (item) => item, undefined);
  let isWaiting = false;
  try {
    for (;;) {
      const next = await nextOf(source.next());
      isWaiting = next === undefined;
      if (next === undefined || next.done) return;
      yield next.value;
    }
  } finally {
    const ended = source.return(undefined);
    if (isWaiting) ended.catch(() => {});
    else await ended;
  }
}

/** About what a write sends. Its value is encoded only when it begins. */
function bytesOfEntry(entry: Named): number {
  try {
    const { value, siblings } = entry;
    const values: unknown[] = value === undefined && Array.isArray(siblings) ? siblings : [value];
    return values.reduce((sum: number, each) => sum + bytesOfValue(each), 0);
  } catch {
    // The write says what is wrong with the entry.
    return 0;
  }
}

function bytesOfValue(value: unknown): number {
  if (ArrayBuffer.isView(value) || value instanceof ArrayBuffer) return value.byteLength;
  return Buffer.byteLength(typeof value === "string" ? value : (JSON.stringify(value) ?? ""));
}

function failureOf({ key, group }: Named, cause: unknown): FailedPut {
  // Any other error is from the caller's own code, for example a schema.
  const error =
    cause instanceof CoterieError
      ? cause
      : new CoterieError("INVALID", `the value was refused: ${cause}`, { cause });
  return group === undefined ? { key, error } : { key, group, error };
}

const FACTS_OF_READS = ["kind", "receipt", "version", "ageMs", "behind"];

/** Makes a write of an entry that was read. What the caller has changed in it has priority. */
function asWrite<E extends Named>(entry: E): E {
  if (typeof entry !== "object" || !("keyBytes" in entry || "kind" in entry)) return entry;
  const { keyBytes, groupBytes, ...write } = entry as Record<string, unknown>;
  for (const name of FACTS_OF_READS) write[name] = undefined;
  if (write["ttlMs"] !== undefined) write["expiresAtMs"] = write["siblingsExpireAtMs"] = undefined;
  return { ...write, key: exact(entry.key, keyBytes), group: exact(entry.group, groupBytes) } as E;
}

/** The text of a name that is no UTF-8 stands for other bytes. */
function exact(name: Key | undefined, bytes: unknown): Key | undefined {
  if (!(bytes instanceof Uint8Array)) return name;
  const isLossy = typeof name === "string" && name.includes("\ufffd") && name === textOfKey(bytes);
  return isLossy ? bytes : (name ?? bytes);
}

/** Deletes all keys, also if some deletes fail. Then throws if any has failed. */
export function deleteMany(
  keys: Iterable<Key> | AsyncIterable<Key>,
  options: ManyOptions & CallOptions,
  writer: Writer<Named>,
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
    writer,
  );
}

/** A list remembers this many copies, so that a value which many of its entries share is not copied for each. */
const COPIES_MAX = 100_000;

/** Copies the items of a list or a set at once. Other sources may have no end: their items are copied as they come. */
function takenNow<Item, Copy>(
  items: Iterable<Item> | AsyncIterable<Item>,
  copy: (item: Item, copies?: Map<object, unknown>) => Copy,
  signal?: AbortSignal,
): Iterable<Copy> | AsyncIterable<Copy> {
  if (!(Array.isArray(items) || items instanceof Set)) return takenAsTheyCome(items, copy, signal);
  const copies = new Map<object, unknown>();
  return Array.from(items, (item: Item) => {
    if (copies.size > COPIES_MAX) copies.clear();
    return copy(item, copies);
  });
}

async function* takenAsTheyCome<Item, Copy>(
  items: Iterable<Item> | AsyncIterable<Item>,
  copy: (item: Item) => Copy,
  signal: AbortSignal | undefined,
): AsyncGenerator<Copy> {
  for await (const item of items) {
    // The call for this item fails, which tells the caller that the work is not complete.
    const isLast = signal?.aborted;
    yield copy(item);
    if (isLast) return;
  }
}
