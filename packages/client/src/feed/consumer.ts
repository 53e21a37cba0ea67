// A named consumer of a bucket's feed (docs/feed.md). Its lock lets one process run at a time, and the lock's token
// fences its saved position. A position is saved after all before it is handled, so each change comes at least once.

import { backoffMs, bytesEqual, fromHex, toHex } from "@coterie/core";
import {
  BucketMode,
  CONSUMER_LOCK_PREFIX,
  type ConsumerPosition,
  type ConsumerTask,
  LEASE_BUCKETS,
  lockOfConsumer,
  POSITION_AT_START,
  timestampOf,
  waitsForRingChange,
  withoutCursorAdvice,
} from "@coterie/wire";
import { CoterieError, type ErrorCode } from "../coterie-error.ts";
import { onAbort } from "../on-abort.ts";
import type { ReadOptions } from "../options/call-options.ts";
import {
  checkCallOptions,
  checkIdentifier,
  checkLockOptions,
  refuse,
} from "../options/option-checks.ts";
import type { OptionGate } from "../options/option-table.ts";
import { prefixBytes } from "../ranges/key-range.ts";
import { liveEntries } from "../ranges/live-keys.ts";
import type { ScanParts } from "../ranges/pages.ts";
import type { CallLimits } from "../time/call-time.ts";
import { fullKey, type Key, KeyInGroup, type LiveKey, namesOf, showKey } from "../values/key.ts";
import type { ListOptions } from "../values/shown.ts";
import {
  type Change,
  type Decode,
  DeliveredStates,
  entryOf,
  type Feed,
  type FeedEntry,
  type LargeChange,
} from "./feed.ts";
import { isHandledInTokenOrder } from "./handled-in-token-order.ts";
import {
  KEYS_PER_SAVE,
  keyOfSaved,
  PositionKeeper,
  type Positions,
  savedKeyOf,
} from "./position-keeper.ts";

/** Options of `consume`. `timeoutMs` limits each request, and `signal` stops the consumer. */
export interface ConsumeOptions extends CallLimits, ListOptions {
  /** Where a new consumer begins: with the existing keys (`"start"`, the default), or after them. */
  readonly from?: "start" | "now" | undefined;
  /** Only keys that begin with this prefix are handled. The values of other keys are neither decoded nor checked. */
  readonly prefix?: Key | undefined;
  /** Tells operators who runs the consumer. Default: the name of the host and the id of the process. */
  readonly about?: string | undefined;
  /** How long a process that has crashed keeps the others waiting, in milliseconds. Default 10000. */
  readonly ttlMs?: number | undefined;
  /**
   * Called before the consumer begins with the existing keys: the first time, and after it has missed changes. Keys
   * that were deleted meanwhile never arrive, so a consumer that keeps a copy clears it here. Without `onBegin`, a
   * consumer that has missed changes rejects with `CURSOR_EXPIRED`. With `from: "now"`, the first call tells that all
   * later writes will arrive.
   */
  readonly onBegin?: (() => unknown) | undefined;
  /**
   * Gets each failure after which the consumer tries again, with the key if the failure is one of a key. If it throws,
   * the consumer ends. Default: a warning.
   */
  readonly onRetry?: ((error: unknown, key: LiveKey | undefined) => void) | undefined;
}

/** Handles one key for `consume`. `R` is the result of the bucket's `get`. */
export type ConsumeHandler<R> = (
  entry: FeedEntry<R>,
  /** `attempt` counts the calls for this key from 1 until one succeeds, also across stops, crashes and processes. */
  tenure: TenureTerms & { readonly attempt: number },
) => unknown;

/** What a handler is told of the time in which its process has the consumer's lock. */
type TenureTerms = {
  /** Aborts when the consumer is stopped, and before another process can take over. */
  readonly signal: AbortSignal;
  /** The token of the consumer's lock, for writes to linearizable buckets. */
  readonly fence: number;
};

/** The time in which one process has the consumer's lock. */
interface Tenure extends TenureTerms {
  readonly keeper: PositionKeeper;
  readonly delivered: DeliveredStates;
}

/** Code of the caller, ready to be called. Undefined if there is nothing to call. */
type Callback = ((attempt: number) => unknown) | undefined;

/**
 * The locks of consumers, and their positions. Both are in one bucket, so they need one permission, and no drop or
 * restore leaves a position with a fence that the lock's tokens never reach.
 */
export interface ConsumerRecords {
  lock(
    name: string,
    options: Pick<ConsumeOptions, "about" | "ttlMs" | "timeoutMs" | "signal">,
  ): Promise<{ readonly token: number; readonly signal: AbortSignal; release(): Promise<void> }>;
  readonly positions: Positions;
}

export interface ConsumerParts extends ScanParts {
  readonly gate: OptionGate;
  readonly feed: Feed;
  readonly onWarning: (sentence: string) => void;
  readonly consumerRecords: () => ConsumerRecords;
}

/** A position names the rest of its page only if these keys have at most this many digits. */
const REST_DIGITS_MAX = 64 * 1024;
const ERROR_LENGTH_MAX = 500;
/** The pause after a failure doubles each time. */
const PAUSE_MS = { first: 100, max: 30_000 };
/** After this time without a break, the timers of the process may run. They renew the lock, or end it. */
const BUSY_MS_MAX = 50;
/** After these, the consumer waits for its next tenure. */
const TURN_ENDS: readonly ErrorCode[] = ["LOCK_LOST", "FENCED", "IN_DOUBT"];

export class Consumer<R> {
  readonly #parts: ConsumerParts;
  readonly #name: string;
  readonly #handler: ConsumeHandler<R>;
  readonly #decode: Decode<R>;
  readonly #options: ConsumeOptions;
  readonly #records: ConsumerRecords;
  /** The key of the lock. That of the position is beside it. */
  readonly #key: string;
  readonly #prefix: Uint8Array;
  /** An error that ends the consumer whatever its code is, such as one that `onRetry` has thrown. */
  #verdict: unknown;
  /** Failures of the cluster since the last progress. */
  #failures = 0;
  #lastBreakMs = 0;

  constructor(
    parts: ConsumerParts,
    name: string,
    handler: ConsumeHandler<R>,
    decode: Decode<R>,
    options: ConsumeOptions,
  ) {
    checkIdentifier("the name of a consumer", name);
    checkCallOptions({ timeoutMs: options.timeoutMs, signal: options.signal });
    checkLockOptions(options);
    if (typeof handler !== "function") refuse("the handler", handler, "a function");
    const { from = "start", prefix = "", about = "" } = options;
    if (from !== "start" && from !== "now")
      refuse("from", from, '"start" or "now". To choose a cursor, use feed');
    if (typeof about !== "string") refuse("about", about, "a text");
    if (parts.bucket === LEASE_BUCKETS.locks)
      refuse("the bucket", parts.bucket, "another one, because consumers write to it themselves");
    this.#parts = parts;
    this.#name = name;
    this.#handler = handler;
    this.#decode = decode;
    this.#options = options;
    this.#records = parts.consumerRecords();
    this.#key = lockOfConsumer({
      bucket: parts.bucket,
      name,
      group: parts.group && toHex(parts.group),
    });
    this.#prefix = prefixBytes(prefix);
  }

  /** Resolves when the signal has aborted or the store is closed, and the handler has returned. */
  async run(): Promise<void> {
    const { sender } = this.#parts.kvClient;
    const { signal } = this.#options;
    const isStopped = (): boolean => sender.closed.aborted || signal?.aborted === true;
    while (!isStopped()) {
      try {
        await this.#runTenure();
      } catch (error) {
        if (error === this.#verdict) throw error;
        if (isStopped()) return;
        if (!mayPass(error)) throw this.#explained(error);
        this.#report(error);
        await this.#pause(pauseMs(++this.#failures), signal);
      }
    }
  }

  async #runTenure(): Promise<void> {
    const { sender } = this.#parts.kvClient;
    const { about, ttlMs, timeoutMs, signal: stop } = this.#options;
    const lock = await this.#records.lock(this.#key, { about, ttlMs, timeoutMs, signal: stop });
    const ended = new AbortController();
    const listeners = [stop, lock.signal].map((each) => {
      if (each?.aborted) ended.abort(each.reason);
      return each && onAbort(each, () => ended.abort(each.reason));
    });
    const { signal } = ended;
    const keeper = new PositionKeeper({
      positions: this.#records.positions,
      sender,
      lock: this.#key,
      fence: lock.token,
      prefix: this.#prefix,
      timeoutMs,
      onReplaced: (error) => ended.abort(error),
    });
    const delivered = new DeliveredStates(sender.tableSize);
    try {
      await this.#follow({ signal, fence: lock.token, keeper, delivered });
    } catch (error) {
      throw signal.aborted && error !== this.#verdict ? signal.reason : error;
    } finally {
      for (const stopListening of listeners) stopListening?.();
      await keeper.close();
      await lock.release();
    }
  }

  /** Ends only by throwing. */
  async #follow(tenure: Tenure): Promise<void> {
    const clusterId = toHex(this.#parts.view.topology.clusterId);
    const saved = await tenure.keeper.open(tenure.signal);
    let position = saved?.clusterId === clusterId ? saved : undefined;
    if (
      position === undefined &&
      saved !== undefined &&
      saved.clusterId !== POSITION_AT_START.clusterId
    )
      this.#endUnlessPrepared("its position was restored from another cluster");
    if (saved === undefined && this.#options.from === "now") {
      position = await tenure.keeper.saveAt({ clusterId, cursor: await this.#firstCursor(tenure) });
      await this.#callOnBegin(tenure);
    } else if (position?.task !== undefined && position.task.key === undefined) {
      // An earlier tenure has ended in that call.
      await this.#callOnBegin(tenure);
    }
    for (;;) {
      position ??= await this.#begin(clusterId, tenure);
      if (position.listing !== undefined) position = await this.#handleExisting(position, tenure);
      position = await this.#handleRest(position, tenure);
      try {
        await this.#handleChanges(position, tenure);
      } catch (error) {
        if (!hasCode(error, "CURSOR_EXPIRED") || error === this.#verdict) throw error;
        this.#endUnlessPrepared(withoutCursorAdvice(error.message), error);
        this.#report(error);
        await this.#pause(pauseMs(++this.#failures), tenure.signal);
        tenure.delivered.clear();
        position = undefined;
      }
    }
  }

  /** The deletes that a consumer has missed never arrive. Only its program or an operator knows if that matters. */
  #endUnlessPrepared(why: string, cause?: unknown): void {
    if (this.#options.onBegin !== undefined) return;
    const { bucket, group } = this.#parts;
    const reset = `coterie consumer reset ${bucket} ${this.#name}${group ? " --group GROUP" : ""} --from start`;
    const message = `${this.#subject} has missed changes, which may include deletes: ${why}. To begin again with all existing keys, pass onBegin and clear your copy there, or run "${reset}"`;
    this.#verdict = new CoterieError("CURSOR_EXPIRED", message, { cause });
    throw this.#verdict;
  }

  /** The cursor comes first, so that the feed has whatever the listing misses. */
  async #begin(clusterId: string, tenure: Tenure): Promise<ConsumerPosition> {
    const cursor = await this.#firstCursor(tenure);
    tenure.keeper.moveTo(() => POSITION_AT_START);
    await this.#callOnBegin(tenure);
    return tenure.keeper.saveAt({ clusterId, cursor, listing: { sinceMs: this.#nowMs } });
  }

  /** Only a bucket without a feed needs the admin permission. */
  #firstCursor(tenure: Tenure): Promise<string> {
    const { feed } = this.#parts;
    const limits = this.#limitsOf(tenure);
    return feed.cursor(limits).catch(async (error) => {
      if (!hasCode(error, "INVALID")) throw error;
      await feed.set("enableFeed", limits);
      return feed.cursor(limits);
    });
  }

  #callOnBegin(tenure: Tenure): Promise<void> {
    const { onBegin } = this.#options;
    return this.#insist(undefined, tenure, async () => onBegin && (() => onBegin()));
  }

  async #handleExisting(
    { clusterId, cursor, listing }: ConsumerPosition,
    tenure: Tenure,
  ): Promise<ConsumerPosition> {
    const { group, view } = this.#parts;
    const { keeper } = tenure;
    const [after, afterGroup] = [listing?.lastKey, listing?.lastGroup].map((hex) =>
      hex === undefined ? undefined : fromHex(hex),
    );
    const earlier = { after: listing?.after, afterGroup: listing?.afterGroup };
    const sinceMs = listing?.sinceMs ?? this.#nowMs;
    await view.refresh();
    const options = { after, afterGroup, prefix: this.#options.prefix, ...this.#freshRead(tenure) };
    let handled = 0;
    for await (const { read, keyBytes, groupBytes } of liveEntries(this.#parts, options)) {
      if (isHandledInTokenOrder(this.#parts, earlier, keyBytes, groupBytes)) continue;
      const inGroup = groupBytes ?? group;
      await this.#handle(
        { key: inGroup ? new KeyInGroup(inGroup, keyBytes) : keyBytes, read },
        tenure,
      );
      const last = {
        ...earlier,
        lastKey: toHex(keyBytes),
        lastGroup: groupBytes && toHex(groupBytes),
        sinceMs,
      };
      keeper.moveTo(() => ({ clusterId, cursor, listing: last }));
      if (++handled % KEYS_PER_SAVE !== 0) continue;
      keeper.dropInherited();
      await keeper.save();
      this.#failures = 0;
    }
    keeper.dropInherited();
    return keeper.saveAt({ clusterId, cursor });
  }

  /**
   * Finishes the page of an earlier tenure. The feed would not give the same page twice, so its keys are read one by
   * one. That needs every region, and the feed does not. So without one, the returned position still has its rest.
   */
  async #handleRest(position: ConsumerPosition, tenure: Tenure): Promise<ConsumerPosition> {
    if (position.rest?.keys === undefined) return position;
    const changes = position.rest.keys
      .map(keyOfSaved)
      .map((key) => ({ key, readWhole: () => this.#readAnew(key, tenure) }));
    try {
      const next = await this.#handlePage(position, changes, position.rest.cursor, tenure);
      tenure.keeper.dropInherited();
      return next;
    } catch (error) {
      const hasRegions = this.#parts.view.topology.regions.length > 1;
      if (!hasRegions || !hasCode(error, "UNAVAILABLE") || error === this.#verdict) throw error;
      tenure.delivered.clear();
      return position;
    }
  }

  async #handleChanges(from: ConsumerPosition, tenure: Tenure): Promise<void> {
    const onRetry = (error: unknown): void => this.#report(error);
    // A page that must be handled again comes in growing parts, so that a short tenure finishes some of them.
    let limit = from.rest === undefined ? KEYS_PER_SAVE : 1;
    const options = { cursor: from.cursor, limit: () => limit, onRetry, ...this.#limitsOf(tenure) };
    let position = from;
    for await (const page of this.#parts.feed.rawPages(options, "named")) {
      if (page.cursor !== position.cursor || page.changes.length > 0) {
        position = await this.#handlePage(position, page.changes, page.cursor, tenure);
        limit = Math.min(2 * limit, KEYS_PER_SAVE);
      }
      if (!page.caughtUp) continue;
      tenure.keeper.dropInherited();
      this.#failures = 0;
    }
  }

  /** Handles the changes between a position and the cursor `next`. */
  async #handlePage(
    { clusterId, cursor }: ConsumerPosition,
    all: readonly (Change | LargeChange)[],
    next: string,
    tenure: Tenure,
  ): Promise<ConsumerPosition> {
    const { keeper, delivered } = tenure;
    // Repeats are dropped first. In the rest of a page, they would be new to the next tenure.
    const changes = all.filter(
      (each) => this.#takes(each.key) && (!("read" in each) || delivered.add(each)),
    );
    for (const [at, each] of changes.entries()) {
      keeper.moveTo(() => ({ clusterId, cursor, rest: restOf(changes.slice(at), next) }));
      const change = "read" in each ? each : await each.readWhole();
      if (change === each || delivered.add(change)) await this.#handle(change, tenure);
    }
    return keeper.saveAt({ clusterId, cursor: next });
  }

  #takes(full: Change["key"]): boolean {
    const wanted = this.#parts.group;
    const { key, group } = full instanceof KeyInGroup ? full : { key: full, group: undefined };
    const isInGroup = wanted === undefined || (group !== undefined && bytesEqual(group, wanted));
    return isInGroup && this.#prefix.every((byte, index) => key[index] === byte);
  }

  /** Each further attempt reads the key anew. So a key that always fails can be corrected or deleted. */
  async #handle(first: Change, tenure: Tenure): Promise<void> {
    const { bucket, kvClient } = this.#parts;
    const { signal, fence } = tenure;
    const skipped = tenure.keeper.takeSkip(first.key);
    if (skipped !== undefined && skipped === timestampOf(first.read.siblings)) {
      tenure.delivered.add(first);
      return;
    }
    return this.#insist(first.key, tenure, async (isFirst) => {
      const change = isFirst ? first : await this.#readAnew(first.key, tenure);
      if (!isFirst) tenure.delivered.add(change);
      const decoding = entryOf(bucket, change, this.#decode, this.#options);
      const entry = await kvClient.sender.unlessEnded(decoding, signal);
      return entry && ((attempt) => this.#handler(entry, { attempt, signal, fence }));
    });
  }

  async #readAnew(key: Change["key"], tenure: Tenure): Promise<Change> {
    const { bucket, kvClient } = this.#parts;
    return { key, read: await kvClient.get(bucket, key, this.#freshRead(tenure)) };
  }

  /** Prepares and calls code of the caller until it succeeds, or the tenure ends. */
  async #insist(
    key: Change["key"] | undefined,
    { signal, keeper }: Tenure,
    prepare: (isFirst: boolean) => Promise<Callback>,
  ): Promise<void> {
    const { sender } = this.#parts.kvClient;
    let task = keeper.beginTask(key && savedKeyOf(key), this.#nowMs);
    let wasFenced = false;
    for (let failures = 0; ;) {
      if (sender.monotonicMs - this.#lastBreakMs > BUSY_MS_MAX) await this.#pause(0, signal);
      sender.throwIfEnded(signal);
      let isSaving = false;
      try {
        const call = await prepare(failures === 0);
        if (call === undefined) break;
        isSaving = true;
        task = await keeper.countCall(task, signal);
        isSaving = false;
        await call(task.attempts);
        // Code that has seen the signal may have returned early, so its key comes again.
        sender.throwIfEnded(signal);
        break;
      } catch (error) {
        if (isSaving) throw error;
        if (signal.aborted) keeper.note(interrupted(task));
        sender.throwIfEnded(signal);
        task = keeper.note({ ...task, error: messageOf(error).slice(0, ERROR_LENGTH_MAX) });
        if (isFenced(error)) {
          // A later holder saves the position before it calls its handler. So if this save succeeds, there is none.
          await keeper.save();
          // One refusal can belong to a lock that the handler has taken and lost.
          if (wasFenced) this.#endAsFenced(error, key);
        }
        wasFenced = isFenced(error);
        this.#report(error, key && namesOf(key));
        await this.#pause(pauseMs(++failures), signal);
      }
    }
    keeper.note(undefined);
  }

  #endAsFenced(cause: unknown, key: Change["key"] | undefined): never {
    const what = key === undefined ? "of onBegin" : `for key ${showKey(key)}`;
    const message = `${this.#subject} ends, because a write ${what} is fenced although the consumer still has its lock. Another consumer or lock fences the written key too, and a key can obey only one. Write shared keys with update, transact or ifVersion, and without fence`;
    this.#verdict = new CoterieError("FENCED", message, { cause });
    throw this.#verdict;
  }

  get #subject(): string {
    return `consumer "${this.#name}" of bucket "${this.#parts.bucket}"`;
  }

  get #nowMs(): number {
    return Math.round(this.#parts.view.nodesClock.likeliestMs);
  }

  async #pause(ms: number, signal: AbortSignal | undefined): Promise<void> {
    const { sender } = this.#parts.kvClient;
    await sender.pause(ms, signal);
    this.#lastBreakMs = sender.monotonicMs;
  }

  #limitsOf({ signal }: Tenure): CallLimits {
    return { signal, timeoutMs: this.#options.timeoutMs };
  }

  /** Reads as the nodes do for the feed, whatever the bucket's R is: no write is missed, and no key goes backwards. */
  #freshRead(tenure: Tenure): ReadOptions {
    const { buckets, ownerCount } = this.#parts.view.topology;
    const known = buckets.get(this.#parts.bucket);
    const limits = this.#limitsOf(tenure);
    if (known === undefined || known.mode === BucketMode.LINEARIZABLE) return limits;
    const r = Math.max(known.rMin, Math.min(known.n, ownerCount) - known.wMin + 1);
    return { r, strict: true, monotonic: true, regions: "each", ...limits };
  }

  #report(error: unknown, key?: LiveKey): void {
    const { onRetry = () => this.#warn(error, key) } = this.#options;
    try {
      onRetry(error, key);
    } catch (verdict) {
      this.#verdict = verdict;
      throw verdict;
    }
  }

  /** A failing key and an expired cursor are told each time, and other failures once. */
  #warn(error: unknown, key: LiveKey | undefined): void {
    const { gate, onWarning } = this.#parts;
    const subject = this.#subject;
    const why = messageOf(error);
    if (key !== undefined)
      onWarning(
        `${subject} tries key ${showKey(fullKey(key.keyBytes, key.groupBytes))} again: ${why}`,
      );
    else if (hasCode(error, "CURSOR_EXPIRED"))
      // The rest of the message is advice for those who keep a cursor themselves.
      onWarning(`${subject} begins again with all keys: ${withoutCursorAdvice(why)}`);
    else gate.warn(`${subject} tries again: ${why}`);
  }

  #explained(error: unknown): unknown {
    if (!hasCode(error, "FORBIDDEN")) return error;
    const { bucket } = this.#parts;
    const needs = `A consumer reads bucket "${bucket}", and reads and writes bucket "${LEASE_BUCKETS.locks}", or only "${LEASE_BUCKETS.locks}/${CONSUMER_LOCK_PREFIX}${bucket}/*". It also needs the admin permission for "${bucket}", unless somebody has run "coterie feed enable ${bucket}"`;
    const detail = { refusal: error.refusal, cause: error };
    return new CoterieError("FORBIDDEN", `${error.message}. ${needs}`, detail);
  }
}

function restOf(
  changes: readonly Pick<Change, "key">[],
  cursor: string,
): Required<ConsumerPosition>["rest"] {
  const keys = changes.map(({ key }) => savedKeyOf(key));
  return keys.join().length <= REST_DIGITS_MAX ? { cursor, keys } : { cursor };
}

/** Any stop can interrupt a call. If that happens to one key again, the runs are too short for it. */
function interrupted(task: ConsumerTask): ConsumerTask {
  const error = task.error ?? "each run was stopped before the handler returned";
  return task.attempts > 1 ? { ...task, error } : task;
}

function messageOf(error: unknown): string {
  return String((error as Partial<Error> | undefined)?.message ?? error);
}

/** A handler may wrap the error of its write. */
function isFenced(error: unknown): boolean {
  return hasCode(error, "FENCED") || (error instanceof Error && hasCode(error.cause, "FENCED"));
}

function hasCode(error: unknown, code: ErrorCode): error is CoterieError {
  return error instanceof CoterieError && error.code === code;
}

/** A dropped bucket may be created again. A ring change holds up a new feed, and a new bucket of locks. */
function mayPass(error: unknown): boolean {
  if (!(error instanceof CoterieError)) return false;
  const { retryable, code, refusal } = error;
  const isRingChanging = waitsForRingChange(refusal);
  return (
    retryable || TURN_ENDS.includes(code) || refusal?.code === "BUCKET_UNKNOWN" || isRingChanging
  );
}

function pauseMs(failures: number): number {
  return backoffMs(PAUSE_MS, failures - 1);
}
