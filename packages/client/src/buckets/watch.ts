import { Backoff, below, bytesEqual } from "@coterie/core";
import type { Sender } from "../attempts/call.ts";
import type { RequestSender } from "../attempts/request-sender.ts";
import { CoterieError } from "../coterie-error.ts";
import { WaitingSender, type Watched } from "../messages/waiting-sender.ts";
import type { RangePage } from "../ranges/group-range.ts";
import type { KeyWithRead } from "../ranges/pages.ts";
import type { RawRead } from "../values/raw-value.ts";

/** What a watch takes besides the options of its read. */
export interface WatchOptions {
  /** Ends the watch, without an error. */
  readonly signal?: AbortSignal | undefined;
  /** Called when a read has failed and the watch tries again. What it throws ends the watch. */
  readonly onRetry?: ((error: CoterieError) => void) | undefined;
}

/** What can be watched. */
interface Subject<State> {
  areSame(a: State, b: State): boolean;
  /** The state after its bucket was dropped. */
  emptied(last: State): State;
}

export const KEY: Subject<RawRead> = {
  areSame: (a, b) =>
    a.version === b.version &&
    areAllSame(
      a.siblings,
      b.siblings,
      (x, y) =>
        x.writtenAtMs === y.writtenAtMs &&
        x.expiresAtMs === y.expiresAtMs &&
        x.encoding === y.encoding &&
        bytesEqual(x.bytes, y.bytes),
    ),
  emptied: ({ receipt, version }) => ({
    siblings: [],
    context: new Uint8Array(0),
    receipt,
    ...(version !== undefined && { version: 0 }),
  }),
};

export const PAGE: Subject<RangePage<KeyWithRead>> = {
  areSame: (a, b) =>
    (a.next === undefined) === (b.next === undefined) &&
    areAllSame(
      a.entries,
      b.entries,
      (x, y) => bytesEqual(x.keyBytes, y.keyBytes) && KEY.areSame(x.read, y.read),
    ),
  emptied: () => ({ entries: [], next: undefined }),
};

interface Watch<Options, State, Shown> {
  readonly sender: RequestSender;
  readonly subject: Subject<State>;
  readonly read: (options: Options, sender: Sender) => Promise<State>;
  readonly show: (state: State) => Shown | Promise<Shown>;
}

/** Waits differ in length, so that watches which begin together do not ask together for ever. */
const WAIT_MS = { min: 20_000, max: 30_000 };
/** The pause between reads that cannot wait. */
const POLL_MS = 1_000;
const RETRY_MS = { first: 50, max: POLL_MS };

/** Yields the present state, and then each new one. It asks only while its caller waits, so nothing queues up. */
export async function* watch<Options extends WatchOptions, State, Shown>(
  options: Options,
  { sender, subject, read, show }: Watch<Options, State, Shown>,
): AsyncGenerator<Shown, void, undefined> {
  const { signal, onRetry } = options;
  let last: State | undefined;
  let watched: Watched | undefined;
  const backoff = new Backoff(RETRY_MS);
  const advance = async (): Promise<State | undefined> => {
    const waitMs = WAIT_MS.min + below(sender.random, WAIT_MS.max - WAIT_MS.min);
    const waiting = new WaitingSender(sender, waitMs, watched);
    try {
      const state = await read(options, waiting);
      watched = waiting.watched;
      return waiting.isUnchanged ? undefined : state;
    } catch (error) {
      const isDropped = error instanceof CoterieError && error.refusal?.code === "BUCKET_UNKNOWN";
      if (!isDropped || last === undefined) throw error;
      watched = undefined;
      return subject.emptied(last);
    }
  };
  while (!signal?.aborted) {
    const state = await advance().catch(asCoterieError);
    if (state instanceof CoterieError) {
      if (signal?.aborted || state.code === "CLOSED") return;
      if (!state.retryable) throw state;
      onRetry?.(state);
      const retryMs = backoff.nextMs();
      await sender.pause(retryMs / 2 + below(sender.random, retryMs), signal);
      continue;
    }
    backoff.reset();
    if (state !== undefined && (last === undefined || !subject.areSame(last, state))) {
      last = state;
      try {
        yield await sender.unlessEnded(show(state), signal);
      } catch (error) {
        if (signal?.aborted || (error instanceof CoterieError && error.code === "CLOSED")) return;
        throw error;
      }
    }
    if (watched === undefined) await sender.pause(POLL_MS, signal);
  }
}

function asCoterieError(error: unknown): CoterieError {
  if (error instanceof CoterieError) return error;
  throw error;
}

function areAllSame<T>(
  a: readonly T[],
  b: readonly T[],
  areSame: (a: T, b: T) => boolean,
): boolean {
  return a.length === b.length && a.every((each, i) => areSame(each, b[i]!));
}
