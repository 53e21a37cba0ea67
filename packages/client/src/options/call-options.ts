import type { Bookmark } from "../bookmarks/bookmark.ts";

/** How many replicas: one, a majority, or all N. */
export type Level = "one" | "quorum" | "all";

/** Options of every call. */
export interface CallOptions {
  /** Number of replicas by name. Default: the numbers of the bucket. */
  readonly level?: Level | undefined;
  /**
   * With `true`, only primaries count, so R + W > N holds. By default the quorum is sloppy: a fallback may take the
   * place of a primary that cannot be reached.
   */
  readonly strict?: boolean | undefined;
  /**
   * Where the quorum is needed. `local` (default): in the region of this client. `each`: in every region, which takes a
   * round trip to the farthest one and fails while one is away.
   */
  readonly regions?: "local" | "each" | undefined;
  /** Ends the call with `ABORTED`. If a write was already sent, it may still be carried out. */
  readonly signal?: AbortSignal | undefined;
  /**
   * Time limit of the whole call in milliseconds, including retries: above 0, up to 2147483647 (24 days). A longer
   * limit lasts through longer outages. With a shorter one, the caller hears sooner that the call failed.
   */
  readonly timeoutMs?: number | undefined;
}

export interface ReadOptions extends CallOptions {
  /** Number of answers to wait for, from 1 to the bucket's N. It has priority over `level`. */
  readonly r?: number | undefined;
  /**
   * No later monotonic read returns anything older than this one, if it asks for as many answers as this one or more.
   * It costs a write-back before the answer.
   */
  readonly monotonic?: boolean | undefined;
  /** The read includes all that this bookmark has seen of the key, and advances it. Watches refuse it. */
  readonly bookmark?: Bookmark | undefined;
  /**
   * If no node has that. `fail` (default): try until `timeoutMs`, then throw `BEHIND`. `return`: return what there is,
   * with `behind: true`. Only for `get` and `getMany`.
   */
  readonly ifBehind?: "fail" | "return" | undefined;
}

export interface WriteOptions extends CallOptions {
  /** Number of durable copies to wait for, from 1 to the bucket's N. It has priority over `level`. */
  readonly w?: number | undefined;
  /** Notes the write, so that reads with this bookmark find it. An `lww` value or register wins over what was seen. */
  readonly bookmark?: Bookmark | undefined;
  /**
   * 32 hexadecimal digits. If the caller repeats the call with the same id, both are one write. Default: a new id for
   * each call.
   */
  readonly operationId?: string | undefined;
  /**
   * Says that nobody has made a call with this `operationId` before, here or in another process. Then a call that fails
   * can say for certain that nothing was written. Without it, such a call is in doubt, unless this store knows better.
   */
  readonly firstAttempt?: boolean | undefined;
}

/**
 * Options for all calls of a store or a bucket. A call's own option has priority over a bucket's default, and that
 * over the store's. A call that has no such option ignores the default.
 */
export interface CallDefaults
  extends Omit<CallOptions, "signal">,
    Pick<ReadOptions, "r">,
    Pick<WriteOptions, "w"> {}

export interface PutOptions extends WriteOptions {
  /** When the value expires, in whole milliseconds since the Unix epoch. Default, and 0: as defined for the bucket. */
  readonly expiresAtMs?: number | undefined;
  /**
   * How long the value lives in milliseconds, by the time of the cluster. It cannot be used together with
   * `expiresAtMs`.
   */
  readonly ttlMs?: number | undefined;
}

/** Without `ttlMs` and `expiresAtMs`, a touch uses the ttl of the bucket. `level` holds for its read and its write. */
export type TouchOptions = Omit<PutOptions, "operationId" | "firstAttempt">;

/** Options of every call for a linearizable key. A majority of its replicas always takes part. */
export interface LinearizableCallOptions {
  /** Changes nothing here: a linearizable key always keeps the promise of a bookmark. */
  readonly bookmark?: Bookmark | undefined;
  /** Ends the call with `ABORTED`. If a write was already sent, it may still be carried out. */
  readonly signal?: AbortSignal | undefined;
  /** Time limit of the whole call in milliseconds, including retries: above 0, up to 2147483647 (24 days). */
  readonly timeoutMs?: number | undefined;
}

export interface LinearizableWriteOptions extends LinearizableCallOptions {
  /**
   * Write only if the key has this version, which a read or a write has returned. 0: only if the key is absent.
   * Otherwise the call fails with `VERSION_MISMATCH`. Default: replace whatever is there.
   */
  readonly ifVersion?: number | undefined;
  /**
   * The `token` of a lock. The key keeps the highest one and refuses writes with a lower one as `FENCED`. So a program
   * that was paused while it held the lock cannot write once its successor has written.
   */
  readonly fence?: number | undefined;
  /**
   * Repeats a write that ended in doubt: the `operationId` of its error. Everything else must be the same as in the
   * first call. The answer then says whether the write was carried out. In another process, it does so only for a write
   * with an `ifVersion` above 0. Default: a new id for each call.
   */
  readonly operationId?: string | undefined;
  /**
   * Says that nobody has made a call with this `operationId` before, here or in another process. Then a call that fails
   * can say for certain that nothing was written. Without it, such a call is in doubt, unless this store knows better.
   */
  readonly firstAttempt?: boolean | undefined;
}

export interface LinearizablePutOptions extends LinearizableWriteOptions {
  /** When the value expires, in whole milliseconds since the Unix epoch. Default, and 0: never. */
  readonly expiresAtMs?: number | undefined;
  /** How long the value lives in milliseconds. It cannot be used together with `expiresAtMs`. */
  readonly ttlMs?: number | undefined;
}

export interface IncrementOptions extends Omit<LinearizableWriteOptions, "ifVersion"> {
  /** If the new number would be below this one, the call fails with `OUT_OF_RANGE`, unless it raises the number. */
  readonly min?: number | undefined;
  /** If the new number would be above this one, the call fails with `OUT_OF_RANGE`, unless it lowers the number. */
  readonly max?: number | undefined;
  /**
   * How long a number without an expiry, such as a new one, lives from this increment on, in milliseconds.
   * An increment never changes an expiry that the number has.
   */
  readonly ttlMs?: number | undefined;
  /**
   * With an `operationId` of your own, lets any process repeat the call: a recent version of the key, the same in all
   * repeats. If the key has changed too often since that version, the call is in doubt and counts nothing.
   */
  readonly sinceVersion?: number | undefined;
}
