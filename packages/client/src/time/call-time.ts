import type { Timers } from "@coterie/core";
import { advisedError, CoterieError } from "../coterie-error.ts";
import { onAbort } from "../on-abort.ts";

/**
 * A `begun` request needs no credit, and busy nodes begin it before the `new` ones. Otherwise they would do first steps
 * whose second step is refused.
 */
export type Priority = "new" | "begun";

/** What the requests of one call share. */
export interface CallProgress {
  /** The first request that is sent raises it. */
  priority: Priority;
  /** That of the whole call. */
  readonly timeoutMs: number;
}

/** The key of a call's `CallProgress` in its options. As a symbol, it is no option that a user could pass. */
export const PROGRESS: unique symbol = Symbol("progress");

export function progressOf(options: object): CallProgress | undefined {
  return (options as { [PROGRESS]?: CallProgress })[PROGRESS];
}

/** What ends a call, whatever it does. */
export interface CallLimits {
  readonly signal?: AbortSignal | undefined;
  readonly timeoutMs?: number | undefined;
}

/** A call whose time is over still gets this much, so that it fails with a reason. */
export const TIME_MS_MIN = 1;

/**
 * The time that a call must have left to be sent, of `timeoutMs` in all. An answer that came too late would turn a
 * refusal into doubt. `expectedMs` is what the answer will take, as far as that is known.
 */
export function reserveMs(timeoutMs: number, expectedMs = 0, isFar = false): number {
  const leastMs = Math.min(isFar ? 500 : 100, timeoutMs / 4);
  return Math.max(TIME_MS_MIN, leastMs, Math.min(expectedMs, timeoutMs / 2));
}

/** Whether a call can write once more. `left` comes from `CallRecord.left`. */
export function hasTimeToWrite(left: { readonly timeoutMs: number }): boolean {
  return left.timeoutMs > reserveMs((progressOf(left) ?? left).timeoutMs);
}

/** What ends the waits of a store. */
export interface Waits {
  readonly timers: Timers;
  /** Aborts when the store closes. */
  readonly closed: AbortSignal;
}

/**
 * Waits for work that sends no write of this call, until the call is aborted, its time is over or the store closes. The
 * work itself goes on. `late` is the message of the error after the time.
 */
export function waitInTime<T>(
  work: Promise<T>,
  { signal, timeoutMs }: CallLimits,
  { timers, closed }: Waits,
  late: string,
): Promise<T> {
  return new Promise((resolve, reject) => {
    const end = <V>(settle: (value: V) => void, value: V): void => {
      timer?.cancel();
      for (const stop of stops) stop?.();
      settle(value);
    };
    const abort = (): void => end(reject, abortedBy(signal!)(false, undefined));
    const close = (): void => end(reject, closedError(false, undefined));
    const fail = (): void => end(reject, new CoterieError("UNAVAILABLE", late));
    const timer = timeoutMs === undefined ? undefined : timers.after(timeoutMs, fail);
    const stops = [onAbort(closed, close), signal && onAbort(signal, abort)];
    work.then(
      (value) => end(resolve, value),
      (error) => end(reject, error),
    );
    if (closed.aborted) close();
    else if (signal?.aborted) abort();
  });
}

export function closedError(inDoubt: boolean, operationId: string | undefined): CoterieError {
  const message = inDoubt
    ? "the store was closed under the call; its write may have been done all the same"
    : "the store is closed and nothing was done: connect again";
  return new CoterieError("CLOSED", message, { operationId, inDoubt });
}

export function abortedBy({ reason: cause }: AbortSignal): typeof closedError {
  return (inDoubt, operationId) => {
    const detail = { cause, operationId, inDoubt };
    if (!inDoubt)
      return new CoterieError("ABORTED", "the call was aborted: nothing was done", detail);
    const reason =
      "the call was aborted; its write may have been done all the same, or may still be";
    if (operationId === undefined) return new CoterieError("ABORTED", reason, detail);
    const advice = `to finish it, call again with operationId "${operationId}" and another signal`;
    return advisedError("ABORTED", reason, advice, detail);
  };
}
