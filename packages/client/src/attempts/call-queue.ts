import {
  ByteWindow,
  type CallInWindow,
  expectedReplyBytes,
  systemClock,
  TRAFFIC,
} from "@coterie/core";
import { CoterieError } from "../coterie-error.ts";
import { CONCURRENCY } from "../map-concurrently.ts";
import type { RawRead } from "../values/raw-value.ts";

/** What a queue should know about a call. A call without any size does not wait for the link. */
export interface QueuedCall<T> {
  /** The size of the values that it sends. */
  readonly sentBytes?: number | undefined;
  /** Tells the size of the values that it has received. The queue expects about the same of the next calls. */
  readonly receivedBytes?: ((result: T) => number) | undefined;
  /** Its time limit, if that is not the one of the queue. */
  readonly timeoutMs?: number | undefined;
  /** Its signal, if that is not the one of the queue. */
  readonly signal?: AbortSignal | undefined;
  /** Whether it may be started again after it has ended in doubt. */
  readonly isRepeatable?: boolean | undefined;
  /** Whether its failure ends the work, so that the calls which wait fail with it. */
  readonly endsWork?: boolean | undefined;
}

/** What a queue knows of its store. */
export interface CallQueueParts {
  /** The time limit of each call. */
  readonly timeoutMs: number;
  readonly monotonicMs: () => number;
  /** Resolves after this time, or when the call or the work is aborted. */
  readonly pause: (ms: number, ofCall: AbortSignal | undefined) => Promise<void>;
  /** Until this time, bytes of any call of the store are on their way. */
  readonly movesUntilMs: () => number;
  /** How many further calls the store has room for, if most of its places stay free for calls of other work. */
  readonly spareCalls: () => number;
  /** The size to expect of an answer. The queues of a bucket share it, so that short work need not find it out. */
  readonly answers: { bytes?: number };
}

/** The calls of a queue may wait behind one another for this share of their time, and for this long at most. */
const QUEUE = { share: 0.25, msMax: 1_000 };
/**
 * A page has at most so many writes, and no more than the nodes do in this time. Other calls may wait behind it for
 * about as long. If a node fails, the store has saved enough retries for a whole page.
 */
const PAGE = { callsMax: TRAFFIC.sdk.retriesSavedMax / 2, ms: 250 };
/** The speed that a link is taken to have until it is measured: 2 Mbit/s. */
const BYTES_PER_MS_AT_FIRST = 256;
/** A request and its answer, without their values. */
const CALL_BYTES = 128;
const REFUSED_WAIT_MS = 100;

interface Waiting {
  /** Older calls go first, also when they are started again. */
  readonly order: number;
  readonly bytes: () => number;
  readonly begin: (place: CallInWindow | undefined) => void;
}

/**
 * Paces the calls of one piece of bulk work. Get a queue from `store.callQueue()`.
 *
 * - A call waits here until the link has room for its bytes. Its time limit begins only then.
 * - The size of an answer is a guess. So a call may still run out of time behind others. If it has done nothing and the
 *   work has made progress meanwhile, it is started again, with less under way.
 * - A call that is refused as `OVERLOADED` is started again when another one has ended, or after the pause that the
 *   refusal asks for. It fails when the work has made no progress for the time limit of a call.
 *
 * A queue from `new CallQueue()` has no time limit to go by. There, a refused call fails if it is the only one.
 */
export class CallQueue {
  readonly #parts: CallQueueParts;
  readonly #bytesAtFirst: number;
  readonly #window: ByteWindow;
  readonly #waiting: Waiting[] = [];
  readonly #refused: (() => void)[] = [];
  #calls = 0;
  #attempts = 0;
  #underWay = 0;
  #pageCalls = CONCURRENCY;
  /** Stands in for the round trip. */
  #fastestMs = Number.POSITIVE_INFINITY;
  #succeededMs = Number.NEGATIVE_INFINITY;
  /** Until then, the answers of calls that ran out of time may still fill the link. */
  #backlogUntilMs = Number.NEGATIVE_INFINITY;
  #failuresInARow = 0;
  #ended: { readonly error: unknown } | undefined;

  constructor(parts?: CallQueueParts) {
    this.#parts = parts ?? {
      timeoutMs: Number.POSITIVE_INFINITY,
      monotonicMs: () => systemClock.monotonicMs(),
      pause: async () => {},
      movesUntilMs: () => Number.NEGATIVE_INFINITY,
      spareCalls: () => 0,
      answers: {},
    };
    // Each call refuses a wrong time limit by itself.
    const queueMs = this.#parts.timeoutMs > 0 ? queueMsOf(this.#parts.timeoutMs) : QUEUE.msMax;
    this.#bytesAtFirst = BYTES_PER_MS_AT_FIRST * queueMs;
    this.#window = new ByteWindow(this.#bytesAtFirst);
  }

  /**
   * How many writes the work should have under way now: a *page*. Writes that begin together share their frames and
   * commits. So the page grows while the nodes answer promptly, and shrinks when they or the store have other work.
   */
  get concurrency(): number {
    const room = this.#underWay + this.#parts.spareCalls();
    return Math.max(CONCURRENCY, Math.floor(Math.min(this.#pageCalls, room)));
  }

  /** Starts the call when there is room for it, perhaps several times. Returns its last outcome. */
  async run<T>(call: () => Promise<T>, about: QueuedCall<T> = {}): Promise<T> {
    const { monotonicMs } = this.#parts;
    const { timeoutMs = this.#parts.timeoutMs } = about;
    const order = this.#calls++;
    let firstMs: number | undefined;
    let wasLate = false;
    const bytes = (): number => this.#expectedBytes(about, wasLate);
    try {
      for (;;) {
        const place = this.#enterNow(bytes()) ?? (await this.#enterInOrder(order, bytes));
        if (place === undefined) throw this.#ended!.error;
        const beganMs = monotonicMs();
        firstMs ??= beganMs;
        const attempt = ++this.#attempts;
        const beganAlone = this.#underWay === 1;
        const pageCalls = this.concurrency;
        try {
          const result = await call();
          this.#succeed(place, about, about.receivedBytes?.(result), beganMs, pageCalls);
          return result;
        } catch (error) {
          this.#underWay--;
          this.#window.end(place);
          if (error instanceof CoterieError && error.retryable) this.#pageCalls = CONCURRENCY;
          if (error instanceof CoterieError && error.code === "OVERLOADED") {
            if (await this.#waitForRoom(error, firstMs, timeoutMs, about.signal)) continue;
          } else if (isUnanswered(error) && monotonicMs() - beganMs >= timeoutMs / 2) {
            this.#noteTimeout(beganAlone && attempt === this.#attempts ? 0 : timeoutMs);
            wasLate = (about.isRepeatable || !error.inDoubt) && this.#progressMs > beganMs;
            if (wasLate) {
              // So that the calls go one by one, until answers show that they are small.
              this.#parts.answers.bytes = Math.max(this.#answerBytes, this.#bytesAtFirst);
              continue;
            }
          }
          if (about.endsWork) this.end(error);
          else if (error instanceof CoterieError && error.retryable) this.#failuresInARow++;
          throw error;
        }
      }
    } finally {
      this.#beginWaiting();
      // One takes the place of this call, and one tries whether there is more room. The last call wakes all.
      for (const wake of this.#refused.splice(0, this.#underWay > 0 ? 2 : this.#refused.length))
        wake();
    }
  }

  /** Starts nothing more. Calls that wait, and later ones, fail with this error. */
  end(error: unknown = new CoterieError("ABORTED", "the work has ended: nothing was done")): void {
    this.#ended ??= { error };
    for (const { begin } of this.#waiting.splice(0)) begin(undefined);
  }

  /** Two calls fit while nothing is known. Two of the largest values cross a thin link within the usual time limit. */
  get #answerBytes(): number {
    return this.#parts.answers.bytes ?? this.#bytesAtFirst / 2 - CALL_BYTES;
  }

  #expectedBytes<T>({ sentBytes, receivedBytes }: QueuedCall<T>, wasLate: boolean): number {
    if (receivedBytes === undefined && !wasLate)
      return sentBytes === undefined ? 0 : Math.ceil(CALL_BYTES + sentBytes);
    return Math.floor(CALL_BYTES + (sentBytes ?? 0) + Math.max(0, this.#answerBytes));
  }

  /**
   * While all calls fail, each failure lets one more run beyond the window. Otherwise, a cluster that is away would
   * cost each large call a time limit of its own.
   */
  #hasRoomFor(bytes: number): boolean {
    return this.#window.hasRoomFor(bytes) || this.#underWay < this.#failuresInARow - 1;
  }

  #enter(bytes: number): CallInWindow {
    this.#underWay++;
    return this.#window.begin(bytes);
  }

  #enterNow(bytes: number): CallInWindow | undefined {
    const isFree = bytes === 0 || (this.#waiting.length === 0 && this.#hasRoomFor(bytes));
    return isFree && this.#ended === undefined ? this.#enter(bytes) : undefined;
  }

  /** Undefined if the queue ends first. */
  async #enterInOrder(order: number, bytes: () => number): Promise<CallInWindow | undefined> {
    if (this.#ended !== undefined) return undefined;
    return new Promise((begin) => {
      const before = this.#waiting.findLastIndex((each) => each.order < order);
      this.#waiting.splice(before + 1, 0, { order, bytes, begin });
      this.#beginWaiting();
    });
  }

  #beginWaiting(): void {
    for (let next = this.#waiting[0]; next !== undefined; next = this.#waiting[0]) {
      const bytes = next.bytes();
      if (!this.#hasRoomFor(bytes)) return;
      this.#waiting.shift()!.begin(this.#enter(bytes));
    }
  }

  #succeed<T>(
    place: CallInWindow,
    { sentBytes, timeoutMs = this.#parts.timeoutMs }: QueuedCall<T>,
    receivedBytes: number | undefined,
    beganMs: number,
    pageCalls: number,
  ): void {
    const { answers, monotonicMs } = this.#parts;
    this.#underWay--;
    this.#failuresInARow = 0;
    this.#succeededMs = monotonicMs();
    if (receivedBytes !== undefined)
      answers.bytes = expectedReplyBytes(answers.bytes, receivedBytes);
    const tookMs = this.#succeededMs - beganMs;
    this.#fastestMs = Math.min(this.#fastestMs, tookMs);
    const waitMs = queueMsOf(Math.max(0, timeoutMs - this.#fastestMs));
    // Even the fastest call may have waited behind another one.
    const targetMs = Math.min(this.#fastestMs + waitMs, timeoutMs / 2);
    if (sentBytes !== undefined || receivedBytes === undefined) {
      // By Little's law. A page grows at most fourfold in a round trip.
      const pageMs = Math.min(targetMs, this.#fastestMs + PAGE.ms);
      const fitting = (pageCalls * pageMs) / Math.max(tookMs, 1);
      this.#pageCalls = Math.min(
        fitting,
        Math.max(CONCURRENCY, this.#pageCalls) + 3,
        PAGE.callsMax,
      );
    }
    const bytes = CALL_BYTES + (sentBytes ?? 0) + (receivedBytes ?? 0);
    const hasSize = sentBytes !== undefined || receivedBytes !== undefined;
    this.#window.end(place, hasSize ? { bytes, tookMs, targetMs } : undefined);
  }

  /** `backlogMs`: for how long the answer that nobody waits for any more may delay the calls after it. */
  #noteTimeout(backlogMs: number): void {
    this.#window.shrinkTo(this.#bytesAtFirst);
    if (backlogMs > 0)
      this.#backlogUntilMs = Math.max(this.#backlogUntilMs, this.#parts.monotonicMs()) + backlogMs;
  }

  /** When a call has last succeeded, or a part of the backlog has arrived. */
  get #progressMs(): number {
    const { movesUntilMs, monotonicMs } = this.#parts;
    const arrivedMs = Math.min(movesUntilMs(), monotonicMs(), this.#backlogUntilMs);
    return Math.max(this.#succeededMs, arrivedMs);
  }

  /** Returns false if the refused call should fail. */
  async #waitForRoom(
    { retryAfterMs }: CoterieError,
    sinceMs: number,
    timeoutMs: number,
    signal: AbortSignal | undefined,
  ): Promise<boolean> {
    const { monotonicMs, pause } = this.#parts;
    this.#beginWaiting();
    const leftMs = Math.max(sinceMs, this.#progressMs) + timeoutMs - monotonicMs();
    if (this.#underWay > 0 && leftMs > 0) {
      await new Promise<void>((wake) => this.#refused.push(wake));
      return true;
    }
    const waitMs = retryAfterMs || REFUSED_WAIT_MS;
    if (!(Number.isFinite(leftMs) && waitMs < leftMs)) return false;
    await pause(waitMs, signal);
    return true;
  }
}

/** A read of one key, in work that ends with its first failure. */
export const READ: QueuedCall<RawRead> = { receivedBytes: bytesOfRead, endsWork: true };

/** What a read has received: for `receivedBytes`. */
export function bytesOfRead({ siblings, context }: RawRead): number {
  return siblings.reduce((sum, { bytes }) => sum + bytes.length, context.length);
}

function queueMsOf(timeoutMs: number): number {
  return Math.min(QUEUE.share * timeoutMs, QUEUE.msMax);
}

/** Whether no node has said anything. If one has refused, the link was not at fault. */
function isUnanswered(error: unknown): error is CoterieError {
  if (!(error instanceof CoterieError) || error.refusal !== undefined) return false;
  return error.retryable && (error.code === "UNAVAILABLE" || error.code === "IN_DOUBT");
}
