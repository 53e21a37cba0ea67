import { shareInstances } from "@coterie/core";
import type { CallQueue, QueuedCall } from "../attempts/call-queue.ts";
import { CoterieError } from "../coterie-error.ts";
import { CONCURRENCY, type ManyOptions, mapConcurrently } from "../map-concurrently.ts";
import type { WriteOptions } from "../options/call-options.ts";
import { checkBound } from "../options/option-checks.ts";
import type { OptionGate } from "../options/option-table.ts";
import type { Seen } from "../result.ts";
import { type CallLimits, waitInTime } from "../time/call-time.ts";
import {
  type FullKey,
  type Key,
  keyOfEntry,
  type LiveKey,
  showKey,
  textOfKey,
} from "../values/key.ts";
import { snapshot } from "../values/snapshot.ts";
import { ListedByGroup } from "./listed-by-group.ts";
import type { ScanParts } from "./pages.ts";

/** Options of `putMany`. They hold for each entry that does not name its own. */
export interface PutManyOptions
  extends ManyOptions,
    Pick<WriteOptions, "bookmark" | "signal" | "timeoutMs"> {
  /** Called after each entry, in their order, with the numbers of those that are written and have failed so far. */
  readonly onProgress?: ((written: number, failed: number) => void) | undefined;
}

export type DeleteManyOptions = PutManyOptions & Omit<WriteOptions, "operationId" | "firstAttempt">;

/** Names the key of a write. What `keys`, `entries`, a range or a query yields fits. */
export interface KeyEntry {
  readonly key: Key;
  /** Default: none, or the group on which the call is made. */
  readonly group?: Key | undefined;
}

/** What `putMany` and `deleteMany` take. */
export type List<Item> = Iterable<Item> | AsyncIterable<Item>;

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

/** What an entry that was read has seen of its key. */
interface Source {
  readonly context?: Uint8Array | undefined;
  readonly version?: number | undefined;
}

/** An entry, taken apart. `fields` has its value and its options, and those of the list. */
interface Taken extends KeyEntry {
  readonly fields: CallLimits & { readonly value?: unknown; readonly siblings?: unknown };
  readonly source?: Source;
}

/** How one kind of bucket writes an entry. */
export interface Writer<Fields, W> {
  /** `seen` has the context of the entry or its basis as the caller gave it, because a codec knows no copy of it. */
  readonly write: (
    key: FullKey,
    fields: Fields,
    source: Source | undefined,
    seen: Seen,
  ) => Promise<W>;
  /** For writes that read their key first. */
  readonly receivedBytes?: QueuedCall<W>["receivedBytes"];
  /** Gives an entry its place among the writes of its key. Returns what to call instead of `begin`. */
  readonly announce?: (
    key: FullKey,
    fields: WriteOptions,
    begin: () => Promise<W>,
  ) => () => Promise<W>;
}

/**
 * Writes all entries, a page at a time, also if some of them fail. Then throws if any has failed. Each entry takes the
 * way of a single write. Those of a page begin together, and so share their frames and commits.
 */
export async function writeMany<Fields, W>(
  { bucket, gate, group, kvClient, newQueue }: ScanParts & { readonly gate: OptionGate },
  call: "putMany" | "deleteMany",
  entries: List<Key | KeyEntry>,
  options: PutManyOptions,
  { write, receivedBytes, announce = (_, __, begin) => begin }: Writer<Fields, W>,
): Promise<W[]> {
  const { concurrency, onProgress, ...limits } = gate.take(call, options);
  if (concurrency !== undefined) checkBound("concurrency", concurrency, 1);
  if (isKey(entries)) {
    const [list, single] = call === "putMany" ? ["entries", "put"] : ["keys", "delete"];
    const message = `${call} takes a list of ${list}, and got one key: pass [key], or call ${single}`;
    throw new CoterieError("INVALID", message);
  }
  // Each write adds the defaults of the bucket itself, because they depend on its other options.
  const shared = Object.entries(limits).filter(([name]) => options[name as never] !== undefined);
  const { signal } = limits;
  const queue = newQueue(limits);
  const writes: W[] = [];
  const failures: FailedPut[] = [];
  const take = (given: Key | KeyEntry, copies?: Map<object, unknown>) => {
    let entry = given as KeyEntry;
    try {
      const taken = takeApart(snapshot(given, copies), call === "deleteMany", shared);
      const { fields, source } = taken;
      entry = taken;
      if ((taken.group ?? group) === undefined) checkOutsideGroups(given, bucket, call);
      const key = keyOfEntry(taken.key, taken.group, group);
      const { basis, context } = given as KeyEntry & Seen & { readonly basis?: Partial<Seen> };
      const seen = { context: basis?.context ?? context };
      const paced = (): Promise<W> =>
        queue.run(() => write(key, fields as Fields, source, seen), {
          sentBytes: bytesOfEntry(fields),
          receivedBytes,
          timeoutMs: fields.timeoutMs,
          signal: fields.signal,
        });
      return { entry, begin: announce(key, fields, paced) };
    } catch (error) {
      // A getter has thrown, or the key is none. The other entries go on.
      return { entry, begin: (): Promise<W> => Promise.reject(error) };
    }
  };
  let interruption: CoterieError | undefined;
  // A source that waits for its next entry is left when the call is aborted or the store closes.
  const nextOf = <Next>(next: Promise<Next>): Promise<Next | undefined> =>
    waitInTime(Promise.allSettled([next]), { signal }, kvClient.sender, "").then(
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
    concurrency ?? (() => queue.concurrency),
    ({ entry, begin }) =>
      begin().then(
        (written) => ({ written }),
        (cause) => failureOf(entry, cause),
      ),
  );
  for await (const outcome of outcomes) {
    if ("error" in outcome) failures.push(outcome);
    else writes.push(outcome.written);
    onProgress?.(writes.length, failures.length);
  }
  if (failures.length > 0) throw new ManyError(failures, failures.length + writes.length);
  if (interruption === undefined) return writes;
  const { code, cause } = interruption;
  const ended = code === "CLOSED" ? "the store was closed" : "the call was aborted";
  const message = `${ended} before the end of the list, of which ${writes.length} writes were done`;
  throw new CoterieError(code, message, { cause });
}

/** Without its group, such an entry would hit another key of the same name. */
function checkOutsideGroups(entry: Key | KeyEntry, bucket: string, call: string): void {
  if (ListedByGroup.bucketOf((entry as LiveKey).keyBytes) !== bucket) return;
  const message = `a group has listed this entry, which does not name it: call ${call} of that group, or pass \`key\` without \`keyBytes\` for the key outside all groups`;
  throw new CoterieError("INVALID", message);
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
function bytesOfEntry({ value, siblings }: Taken["fields"]): number {
  try {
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

function failureOf(entry: KeyEntry, cause: unknown): FailedPut {
  const { key, group } = Object(entry) as KeyEntry;
  // Any other error is from the caller's own code, for example a schema.
  const error =
    cause instanceof CoterieError
      ? cause
      : new CoterieError("INVALID", `the value was refused: ${cause}`, { cause });
  return group === undefined ? { key, error } : { key, group, error };
}

function isKey(item: unknown): item is Key {
  return typeof item === "string" || ArrayBuffer.isView(item);
}

const FACTS_OF_READS = ["kind", "receipt", "version", "context", "ageMs", "behind"];
/** A delete does not use these fields of a read. */
const FACTS_OF_VALUES = ["siblings", "expiresAtMs", "siblingsExpireAtMs"];

/** If the entry was read, what the caller has changed in it has priority over what the read says. */
function takeApart(
  item: Key | KeyEntry,
  isDelete: boolean,
  shared: readonly (readonly [string, unknown])[],
): Taken {
  const entry = isKey(item) || typeof item !== "object" || item === null ? { key: item } : item;
  const { key, group, keyBytes, groupBytes, ...fields } = entry as KeyEntry &
    Record<string, unknown>;
  const isRead = keyBytes !== undefined || "kind" in fields || "receipt" in fields;
  const source = { context: fields["context"], version: fields["version"] } as Source;
  // With the id of the write that has returned it, the entry would only repeat that write.
  if (fields["kind"] === "written") fields["operationId"] = fields["effect"] = undefined;
  if (isRead) {
    for (const name of FACTS_OF_READS) fields[name] = undefined;
    if (isDelete) for (const name of FACTS_OF_VALUES) fields[name] = undefined;
    if (fields["ttlMs"] !== undefined)
      fields["expiresAtMs"] = fields["siblingsExpireAtMs"] = undefined;
  }
  if (isDelete) fields["value"] = undefined;
  for (const [name, value] of shared) {
    const own = fields[name];
    // The signal of the list stops an entry that has its own, too.
    const hasBoth = own instanceof AbortSignal && value instanceof AbortSignal;
    fields[name] = hasBoth ? AbortSignal.any([own, value]) : (own ?? value);
  }
  const names = { key: exact(key, keyBytes)!, group: exact(group, groupBytes) };
  return isRead ? { fields, source, ...names } : { fields, ...names };
}

/** The text of a name that is no UTF-8 stands for other bytes. */
function exact(name: Key | undefined, bytes: unknown): Key | undefined {
  if (!(bytes instanceof Uint8Array)) return name;
  const isLossy = typeof name === "string" && name.includes("\ufffd") && name === textOfKey(bytes);
  return isLossy ? bytes : (name ?? bytes);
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
