import { shareInstances } from "@coterie/core";

/**
 * What went wrong, for programs.
 * - `UNAVAILABLE`: too few replicas answered in time. Nothing was written.
 * - `IN_DOUBT`: fewer than W nodes confirmed the write, and some may have it. The same call with the same `operationId`
 *   is safe. If the error is not `retryable`, no repeat can tell what became of the write.
 * - `OVERLOADED`: refused before anything was done, because there are too many calls, here or at the nodes. An earlier
 *   call with the same operation id may still have been carried out: see `inDoubt`.
 * - `INVALID`: the call can never succeed in this form.
 * - `SCHEMA`: the value does not match the bucket's schema. `cause` has the details.
 * - `UNREADABLE`: the stored bytes are not in the bucket's encoding.
 * - `MODE_MISMATCH`: the bucket exists with another way to resolve conflicts.
 * - `VERSION_MISMATCH`: the key of a linearizable bucket has another version than `ifVersion`, which is in `version`.
 *   For a transaction, `mismatches` names the keys. Nothing was written.
 * - `FENCED`: the key was written with a higher `fence`, by a later holder or under another lock. Nothing was written.
 * - `OUT_OF_RANGE`: an increment would pass its `min` or `max`. `value` has the number, and `expiresAtMs` its expiry.
 *   Nothing was counted.
 * - `NOT_A_NUMBER`: the key of an increment has a value that is no whole number. Nothing was counted.
 * - `LOCKED`: somebody else held the lock for as long as the caller wanted to wait.
 * - `LOCK_LOST`: the cluster did not confirm the lock in time, so another one may take it.
 * - `CURSOR_EXPIRED`: the feed no longer has all changes since the cursor. Take a new one, then load the bucket.
 * - `BEHIND`: the nodes that can be reached lack a write that the bookmark has seen. Nothing was written.
 * - `ABORTED`: the call's signal has ended it. If a write was already sent, it may be carried out.
 * - `WRONG_CLUSTER`: the nodes belong to another cluster, or speak another protocol version.
 * - `FORBIDDEN`: the cluster does not know this user, or the user has no permission to do this.
 * - `CLOSED`: the store was closed. If a write was already sent, it may be carried out.
 */
export type ErrorCode =
  | "UNAVAILABLE"
  | "IN_DOUBT"
  | "OVERLOADED"
  | "INVALID"
  | "SCHEMA"
  | "UNREADABLE"
  | "MODE_MISMATCH"
  | "VERSION_MISMATCH"
  | "FENCED"
  | "OUT_OF_RANGE"
  | "NOT_A_NUMBER"
  | "LOCKED"
  | "LOCK_LOST"
  | "CURSOR_EXPIRED"
  | "BEHIND"
  | "ABORTED"
  | "WRONG_CLUSTER"
  | "FORBIDDEN"
  | "CLOSED";

/** The error with which a node refused. */
export interface NodeRefusal {
  /** The name of the code in the wire contract: `NOT_READY`, `BUCKET_UNKNOWN`, … Newer nodes may have others. */
  readonly code: string;
  readonly message: string;
  /** One replica has refused because of what it holds, such as too many siblings. Others may hold something else. */
  readonly byReplica?: true;
  /** For a commit: the keys that the node has found changed, by their places in the request. */
  readonly mismatches?: readonly { readonly index: number; readonly version: number }[];
  /** For a linearizable write or a commit in doubt: its keys cannot tell its outcome. It is not applied later. */
  readonly cannotTell?: true;
  /** For a linearizable write or a commit that was made void: the floor that a new one needs. The SDK sends it. */
  readonly voidBelow?: number;
  /** For a query of an index that is being built: the share that is done, from 0 to 1. */
  readonly builtShare?: number;
  /** For an increment that would pass its limit: the number that it has found. */
  readonly value?: number;
  /** When that number expires, and how many milliseconds that was from the refusal, by the clocks of the nodes. */
  readonly expiresAtMs?: number;
  readonly expiresInMs?: number;
}

/** A key of a transaction whose condition does not hold. */
export interface KeyMismatch {
  readonly key: string;
  readonly group?: string;
  /** The version that it has. 0: it is absent. */
  readonly version: number;
}

export interface ErrorDetail {
  /** Number of answers that were needed. */
  readonly required?: number | undefined;
  /** Number of answers that arrived. */
  readonly received?: number | undefined;
  /** The time after which another call makes sense, in milliseconds. An overloaded node has asked for it. */
  readonly retryAfterMs?: number | undefined;
  /** The operation id of the write: 32 hexadecimal digits. Use it for a retry. */
  readonly operationId?: string | undefined;
  /** Default: true if `code` is `IN_DOUBT`. */
  readonly inDoubt?: boolean | undefined;
  /** Default: this depends on `code`. */
  readonly retryable?: boolean | undefined;
  /** Undefined if no node has refused, or if another error says more. */
  readonly refusal?: NodeRefusal | undefined;
  /** The version that a linearizable key has. 0: it is absent. */
  readonly version?: number | undefined;
  readonly mismatches?: readonly KeyMismatch[] | undefined;
  /** The message without its advice. Default: the whole message. */
  readonly reason?: string | undefined;
  readonly cause?: unknown;
}

const RETRYABLE: ReadonlySet<ErrorCode> = new Set([
  "UNAVAILABLE",
  "IN_DOUBT",
  "OVERLOADED",
  "BEHIND",
]);

/** The only error that this package throws. `message` is a sentence that says what failed and what to do. */
export class CoterieError extends Error {
  static {
    shareInstances(CoterieError, "CoterieError");
  }

  override readonly name = "CoterieError";
  /** What went wrong, for programs. */
  readonly code: ErrorCode;
  /** Whether the same call, with the `operationId` of this error if it has one, may succeed later. */
  readonly retryable: boolean;
  /** Number of answers or durable copies that were needed, if a node has counted them. */
  readonly required: number | undefined;
  /** Number of answers or durable copies that arrived. */
  readonly received: number | undefined;
  /**
   * The time after which another call makes sense, in milliseconds. An overloaded node has asked for it. With
   * `OUT_OF_RANGE`, it is the time until the number expires, by the clocks of the nodes.
   */
  readonly retryAfterMs: number | undefined;
  /** The operation id of the write. A retry with this id is the same write. Counters take none. */
  readonly operationId: string | undefined;
  /** Whether the write may have been carried out. This can also be true for calls that were aborted or closed. */
  readonly inDoubt: boolean;
  /** The error of the node that refused, if one did. */
  readonly refusal: NodeRefusal | undefined;
  /** With `VERSION_MISMATCH`: the version that the key has instead. 0: it is absent. */
  readonly version: number | undefined;
  /** With `VERSION_MISMATCH` of a transaction: at least one key whose condition does not hold. */
  declare readonly mismatches?: readonly KeyMismatch[];
  /** With `OUT_OF_RANGE`: the number that the increment has found. */
  declare readonly value?: number;
  /** With `OUT_OF_RANGE`: when that number expires, in milliseconds since the Unix epoch, if it has an expiry. */
  declare readonly expiresAtMs?: number;
  readonly #reason: string | undefined;

  constructor(code: ErrorCode, message: string, detail: ErrorDetail = {}) {
    super(message, detail.cause === undefined ? undefined : { cause: detail.cause });
    this.code = code;
    this.retryable = detail.retryable ?? RETRYABLE.has(code);
    this.required = detail.required;
    this.received = detail.received;
    this.retryAfterMs = detail.retryAfterMs ?? detail.refusal?.expiresInMs;
    this.operationId = detail.operationId;
    this.inDoubt = detail.inDoubt ?? code === "IN_DOUBT";
    this.refusal = detail.refusal;
    this.version = detail.version;
    if (detail.mismatches !== undefined) this.mismatches = detail.mismatches;
    if (detail.refusal?.value !== undefined) this.value = detail.refusal.value;
    if (detail.refusal?.expiresAtMs !== undefined) this.expiresAtMs = detail.refusal.expiresAtMs;
    this.#reason = detail.reason;
  }

  /** The message without its advice on how to repeat the call. For programs that have advice of their own. */
  get reason(): string {
    return this.#reason ?? this.message;
  }
}

/** Makes the work of a public call reject where it would throw. An `async` function would cost further promises. */
export function rejecting<R>(work: () => Promise<R>): Promise<R> {
  try {
    return work();
  } catch (error) {
    return Promise.reject(error);
  }
}

/** Makes an error whose message ends with advice that only the caller of this very call can follow. */
export function advisedError(
  code: ErrorCode,
  reason: string,
  advice: string,
  detail: ErrorDetail,
): CoterieError {
  return new CoterieError(code, `${reason}: ${advice}`, { ...detail, reason });
}

/**
 * Makes an error without a stack, which takes most of the time of a refusal. For errors that occur by the thousand in
 * an overload.
 */
export function stacklessError(
  code: ErrorCode,
  message: string,
  detail: ErrorDetail,
): CoterieError {
  const { stackTraceLimit } = Error;
  Error.stackTraceLimit = 0;
  try {
    return new CoterieError(code, message, detail);
  } finally {
    Error.stackTraceLimit = stackTraceLimit;
  }
}
