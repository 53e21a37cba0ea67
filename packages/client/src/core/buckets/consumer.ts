// A named consumer of a bucket's feed (docs/feed.md). Its lock lets one process run at a time, and the lock's token
// fences its saved place. A place is saved after all before it is handled, so each change comes at least once.
import { bytesEqual, fromHex, toHex } from "@coterie/core";
import { BucketMode } from "@coterie/wire";
import { LEASE_BUCKETS, waitsForRingChange, withoutCursorAdvice } from "@coterie/wire/internal";
import type { ReadOptions } from "../call-options.ts";
import { CoterieError, type ErrorCode } from "../coterie-error.ts";
import { onAbort } from "../on-abort.ts";
import { checkCallOptions, checkIdentifier, checkLockOptions, refuse } from "../option-checks.ts";
import type { OptionGate } from "../option-table.ts";
import type { CallLimits } from "../requests/call-time.ts";
import { fullKey, KeyInGroup, type LiveKey, showKey, textOfKey } from "../values/key.ts";
import type { RawRead } from "../values/raw-value.ts";
import type { ListOptions } from "../values/shown.ts";
import { type Decode, entryOf, type Feed, type FeedEntry } from "./feed.ts";
import type { ScanParts } from "./group-range.ts";
import { liveEntries } from "./live-keys.ts";

/** Options of `consume`. `timeoutMs` limits each request, and `signal` stops the consumer. */
export interface ConsumeOptions extends CallLimits, ListOptions {
  /** How long a process that has crashed keeps the others waiting, in milliseconds. Default 10000. */
  readonly ttlMs?: number | undefined;
  /**
   * Called before the consumer begins with the existing keys: the first time, and after its cursor has expired. Keys
   * that were deleted meanwhile never arrive, so a consumer that keeps a copy clears it here.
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
  /** `attempt` is 1 at first, and counts on while the handler fails for this key in this process. */
  turn: Turn & { readonly attempt: number },
) => unknown;

/** The time in which one process has the consumer's lock. */
type Turn = {
  /** Aborts when the consumer is stopped, and before another process can take over. */
  readonly signal: AbortSignal;
  /** The token of the consumer's lock, for writes to linearizable buckets. */
  readonly fence: number;
};

/** How far a consumer has come. */
export interface Place {
  /** A restore brings places to a cluster that does not know their cursors. */
  readonly clusterId: string;
  readonly cursor: string;
  /** Until the existing keys are handled: the last one that is, and its group, in hexadecimal digits. */
  readonly listing?: { readonly after?: string; readonly afterGroup?: string | undefined };
}

/**
 * The locks of consumers, and their places. Both are in one bucket, so they need one permission, and no drop or restore
 * leaves a place with a fence that the lock's tokens never reach.
 */
export interface ConsumerRecords {
  lock(
    name: string,
    options: Pick<ConsumeOptions, "ttlMs" | "timeoutMs" | "signal">,
  ): Promise<{ readonly token: number; readonly signal: AbortSignal; release(): Promise<void> }>;
  readonly places: {
    get(name: string, options: CallLimits): Promise<{ readonly value?: Place; kind: string }>;
    put(name: string, place: Place, options: CallLimits & { fence: number }): Promise<unknown>;
  };
}

export interface ConsumerParts extends ScanParts {
  readonly gate: OptionGate;
  readonly feed: Feed;
  readonly onWarning: (sentence: string) => void;
  readonly consumerRecords: () => ConsumerRecords;
}

/** The most keys that are handled a second time after a crash. */
const KEYS_PER_SAVE = 100;
/** The pause after a failure doubles each time. */
const PAUSE_MS = { first: 100, max: 30_000 };
/** After this time without a break, the timers of the process get their turn. They renew the lock, or end it. */
const BUSY_MS_MAX = 50;
/** After these, the consumer waits for its next turn. */
const TURN_ENDS: readonly ErrorCode[] = ["LOCK_LOST", "FENCED", "IN_DOUBT"];

export class Consumer<R> {
  readonly #parts: ConsumerParts;
  readonly #name: string;
  readonly #handler: ConsumeHandler<R>;
  readonly #decode: Decode<R>;
  readonly #options: ConsumeOptions;
  readonly #records: ConsumerRecords;
  /** The key of the lock. That of the place is beside it. */
  readonly #key: string;
  /** What `onRetry` has thrown. It ends the consumer, whatever its code is. */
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
    if (parts.bucket === LEASE_BUCKETS.locks)
      refuse("the bucket", parts.bucket, "another one, because consumers write to it themselves");
    this.#parts = parts;
    this.#name = name;
    this.#handler = handler;
    this.#decode = decode;
    this.#options = options;
    this.#records = parts.consumerRecords();
    this.#key = `consumer/${parts.bucket}/${name}${parts.group ? `/${toHex(parts.group)}` : ""}`;
  }

  /** Resolves when the signal has aborted or the store is closed, and the handler has returned. */
  async run(): Promise<void> {
    const { sender } = this.#parts.kvClient;
    const { signal } = this.#options;
    const isStopped = (): boolean => sender.closed.aborted || signal?.aborted === true;
    while (!isStopped()) {
      try {
        await this.#takeTurn();
      } catch (error) {
        if (error === this.#verdict) throw error;
        if (isStopped()) return;
        if (!mayPass(error)) throw this.#explained(error);
        this.#report(error);
        await this.#pause(pauseMs(++this.#failures), signal);
      }
    }
  }

  async #takeTurn(): Promise<void> {
    const { ttlMs, timeoutMs, signal: stop } = this.#options;
    const lock = await this.#records.lock(this.#key, { ttlMs, timeoutMs, signal: stop });
    const ended = new AbortController();
    const listeners = [stop, lock.signal].map(
      (each) => each && onAbort(each, () => ended.abort(each.reason)),
    );
    if (stop?.aborted || lock.signal.aborted) ended.abort();
    try {
      await this.#follow({ signal: ended.signal, fence: lock.token });
    } catch (error) {
      throw lock.signal.aborted && error !== this.#verdict ? lock.signal.reason : error;
    } finally {
      for (const stopListening of listeners) stopListening?.();
      await lock.release();
    }
  }

  /** Ends only by throwing. */
  async #follow(turn: Turn): Promise<void> {
    const limits = this.#limitsOf(turn);
    const clusterId = toHex(this.#parts.view.topology.clusterId);
    const { value: saved } = await this.#records.places.get(`${this.#key}:place`, limits);
    // A key refuses an earlier holder only after this one has written it.
    let place = saved?.clusterId === clusterId ? await this.#save(saved, turn) : undefined;
    for (;;) {
      place ??= await this.#begin(clusterId, turn);
      if (place.listing !== undefined) place = await this.#handleExisting(place, turn);
      try {
        await this.#handleChanges(place, turn);
      } catch (error) {
        if (!hasCode(error, "CURSOR_EXPIRED") || error === this.#verdict) throw error;
        this.#report(error);
        await this.#pause(pauseMs(++this.#failures), turn.signal);
        place = undefined;
      }
    }
  }

  /** The cursor comes first, so that the feed has whatever the listing misses. */
  async #begin(clusterId: string, turn: Turn): Promise<Place> {
    const { feed } = this.#parts;
    const limits = this.#limitsOf(turn);
    // Only a bucket without a feed needs the admin permission.
    const cursor = await feed.cursor(limits).catch(async (error) => {
      if (!hasCode(error, "INVALID")) throw error;
      await feed.set("enableFeed", limits);
      return feed.cursor(limits);
    });
    await this.#insist(undefined, turn, async () => this.#options.onBegin?.());
    return this.#save({ clusterId, cursor, listing: {} }, turn);
  }

  async #handleExisting({ listing, ...place }: Place, turn: Turn): Promise<Place> {
    const { group, view } = this.#parts;
    const [after, afterGroup] = [listing?.after, listing?.afterGroup].map((hex) =>
      hex === undefined ? undefined : fromHex(hex),
    );
    await view.refresh();
    const options = { after, afterGroup, ...this.#freshRead(turn) };
    const ofGroup = group && { group: textOfKey(group), groupBytes: group };
    let handled = 0;
    let unsaved: Place | undefined;
    try {
      for await (const { read, ...names } of liveEntries(this.#parts, options)) {
        await this.#handle({ ...ofGroup, ...names }, read, turn);
        const { keyBytes, groupBytes } = names;
        const last = { after: toHex(keyBytes), afterGroup: groupBytes && toHex(groupBytes) };
        unsaved = { listing: last, ...place };
        if (++handled % KEYS_PER_SAVE !== 0) continue;
        await this.#save(unsaved, turn);
        unsaved = undefined;
        this.#failures = 0;
      }
    } catch (error) {
      // Without this, a consumer with short turns would never get beyond its first keys.
      if (unsaved !== undefined) await this.#save(unsaved, turn).catch(() => {});
      throw error;
    }
    return this.#save(place, turn);
  }

  async #handleChanges({ clusterId, cursor }: Place, turn: Turn): Promise<void> {
    const { feed, group } = this.#parts;
    const onRetry = (error: unknown): void => this.#report(error);
    const options = { cursor, limit: KEYS_PER_SAVE, onRetry, ...this.#limitsOf(turn) };
    let saved = cursor;
    for await (const page of feed.pages(options, (read) => read)) {
      for (const { read, expiresAtMs: _, ...names } of page.entries) {
        if (group === undefined || (names.groupBytes && bytesEqual(names.groupBytes, group)))
          await this.#handle(names, read, turn);
      }
      if (page.cursor !== saved) await this.#save({ clusterId, cursor: page.cursor }, turn);
      saved = page.cursor;
      if (page.caughtUp) this.#failures = 0;
    }
  }

  /** Each further attempt reads the key anew. So a key that always fails can be corrected or deleted. */
  #handle(names: LiveKey, first: Omit<RawRead, "receipt">, turn: Turn): Promise<void> {
    const { bucket, kvClient } = this.#parts;
    const { keyBytes, groupBytes } = names;
    const key = groupBytes ? new KeyInGroup(groupBytes, keyBytes) : keyBytes;
    let attempt = 0;
    return this.#insist(names, turn, async (isFirst) => {
      const read = isFirst ? first : await kvClient.get(bucket, key, this.#freshRead(turn));
      const decoding = entryOf(bucket, { key, read }, this.#decode, this.#options);
      const entry = await kvClient.sender.unlessEnded(decoding, turn.signal);
      if (entry !== undefined) await this.#handler(entry, { attempt: ++attempt, ...turn });
    });
  }

  /** Repeats code of the caller until it succeeds, or the turn ends. */
  async #insist(
    key: LiveKey | undefined,
    { signal }: Turn,
    work: (isFirst: boolean) => Promise<unknown>,
  ): Promise<void> {
    const { sender } = this.#parts.kvClient;
    for (let failures = 0; ; ) {
      if (sender.monotonicMs - this.#lastBreakMs > BUSY_MS_MAX) await this.#pause(0, signal);
      sender.throwIfEnded(signal);
      try {
        await work(failures === 0);
        // Code that has seen the signal may have returned early, so its key comes again.
        return sender.throwIfEnded(signal);
      } catch (error) {
        sender.throwIfEnded(signal);
        this.#report(error, key);
        await this.#pause(pauseMs(++failures), signal);
      }
    }
  }

  async #pause(ms: number, signal: AbortSignal | undefined): Promise<void> {
    const { sender } = this.#parts.kvClient;
    await sender.pause(ms, signal);
    this.#lastBreakMs = sender.monotonicMs;
  }

  /** It takes no signal, so a consumer that is stopped still saves what it has done. */
  async #save(place: Place, { fence }: Turn): Promise<Place> {
    const { timeoutMs } = this.#options;
    await this.#records.places.put(`${this.#key}:place`, place, { fence, timeoutMs });
    return place;
  }

  #limitsOf({ signal }: Turn): CallLimits {
    return { signal, timeoutMs: this.#options.timeoutMs };
  }

  /** Reads as the nodes do for the feed, whatever the bucket's R is: no write is missed, and no key goes backwards. */
  #freshRead(turn: Turn): ReadOptions {
    const { buckets, ownerCount } = this.#parts.view.topology;
    const known = buckets.get(this.#parts.bucket);
    const limits = this.#limitsOf(turn);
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
    const { bucket, gate, onWarning } = this.#parts;
    const subject = `consumer "${this.#name}" of bucket "${bucket}"`;
    const why = error instanceof Error ? error.message : String(error);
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
    const needs = `A consumer reads bucket "${bucket}", and reads and writes bucket "${LEASE_BUCKETS.locks}". It also needs the admin permission for "${bucket}", unless somebody has run "coterie feed enable ${bucket}"`;
    const detail = { refusal: error.refusal, cause: error };
    return new CoterieError("FORBIDDEN", `${error.message}. ${needs}`, detail);
  }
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
  return Math.min(PAUSE_MS.max, PAUSE_MS.first * 2 ** (failures - 1));
}
