import type { Timer, Timers } from "@coterie/core";
import { CoterieError } from "../coterie-error.ts";
import { onAbort } from "../on-abort.ts";

/** What ends a call, whatever it does. */
export interface CallLimits {
  readonly signal?: AbortSignal | undefined;
  readonly timeoutMs?: number | undefined;
}

/** A call whose time is over still gets this much, so that it fails with a reason. */
export const TIME_MS_MIN = 1;

/** The least time with which a write is tried again. An answer that came too late would turn a refusal into doubt. */
export function writeMsMin(timeoutMs: number, distance: "near" | "far" = "near"): number {
  return Math.max(TIME_MS_MIN, Math.min(distance === "near" ? 100 : 500, timeoutMs / 4));
}

/**
 * For a caller's call that sends several requests. Returns a function that gives the options of the next request, with
 * the time that is left.
 */
export function timeLeft<Options extends CallLimits>(
  clock: { readonly monotonicMs: number },
  options: Options,
  defaultMs: number,
): () => Options & { timeoutMs: number } {
  const { timeoutMs = defaultMs } = options;
  // A wrong limit is passed on to whoever refuses it.
  if (!Number.isFinite(timeoutMs) || timeoutMs <= 0) return () => ({ ...options, timeoutMs });
  const endMs = clock.monotonicMs + timeoutMs;
  const leftMs = (): number => Math.max(TIME_MS_MIN, Math.ceil(endMs - clock.monotonicMs));
  return () => ({ ...options, timeoutMs: leftMs() });
}

/**
 * Waits for work that several calls share, but not after the signal of this call has aborted. The work goes on for the
 * others.
 */
async function waitFor<T>(work: Promise<T>, { signal }: CallLimits): Promise<T> {
  if (signal === undefined) return work;
  let abort = (): void => {};
  const aborted = new Promise<never>((_, reject) => {
    abort = () => {
      const { reason: cause } = signal;
      reject(new CoterieError("ABORTED", "the call was aborted: nothing was done", { cause }));
    };
  });
  if (signal.aborted) abort();
  const stopListening = onAbort(signal, abort);
  try {
    return await Promise.race([aborted, work]);
  } finally {
    stopListening();
  }
}

/** Waits until `work` is done, the call is aborted or its time is over. `late` is the message of the error then. */
export async function waitInTime<T>(
  work: Promise<T>,
  { signal, timeoutMs }: CallLimits,
  timers: Timers,
  late: string,
): Promise<T> {
  if (timeoutMs === undefined) return waitFor(work, { signal });
  let timer: Timer | undefined;
  const ended = new Promise<never>((_, reject) => {
    timer = timers.after(timeoutMs, () => reject(new CoterieError("UNAVAILABLE", late)));
  });
  try {
    return await waitFor(Promise.race([work, ended]), { signal });
  } finally {
    timer?.cancel();
  }
}
