import { TRAFFIC, xxh64 } from "@coterie/core";
import type { Circuit } from "./circuit.ts";
import { Fifo } from "./fifo.ts";
import { InFlight } from "./in-flight.ts";
import { LARGE_BYTES, type LinkLimits, neededMs, TRAVEL_MS_MAX } from "./limits.ts";
import type { AnyCall, AnyReply } from "./ports.ts";

/**
 * The result of a call. Coordinators depend on the difference between the last two. After `notSent` the other side has
 * certainly not carried out the call. After `lost` it may have.
 */
export type CallResult<Reply> =
  | {
      readonly type: "reply";
      readonly reply: Reply;
      /** From `call()` to the reply. This includes the time until the call was sent. */
      readonly latencyMs: number;
    }
  /**
   * The call has certainly not left this process: there was no connection, the queue was full, or it cannot be encoded.
   */
  | {
      readonly type: "notSent";
      readonly reason: string;
      /** The call can never be sent in this form, because it is too large or cannot be encoded. */
      readonly isUnsendable?: true;
    }
  /** The call was sent and there was no reply, so it may have been carried out. */
  | { readonly type: "lost"; readonly reason: string };

/** Gets the result of a call. It is usually the caller's own record of that call. */
export interface CallListener<Reply> {
  /** Must not throw. It may use the link, and may also close it. */
  onResult(result: CallResult<Reply>): void;
  /** Asked when the call is put into a frame. If it returns false, the call ends as `notSent`. */
  readonly mayLeave?: (() => boolean) | undefined;
}

/** What the table needs of its link. `PeerLinkOptions` explains the optional parts. */
interface CallTableParts<Call, Reply> {
  readonly limits: LinkLimits;
  readonly whyWaiting: () => string;
  /** Gets the results of calls that are not urgent. */
  readonly circuit?: Circuit | undefined;
  readonly failOver?: boolean;
  readonly inFlightMax?: () => number;
  readonly weigh?: (call: Call) => number;
  readonly keyOf?: (call: Call) => Uint8Array | undefined;
  readonly onLate?: (call: Call, reply: Reply) => void;
}

interface Held<Call, Reply> {
  /** 0 while the call waits. */
  id: number;
  readonly call: Call;
  readonly bytes: number;
  readonly madeMs: number;
  readonly deadlineMs: number;
  /** Of a transfer: the time that the peer gets for its work, however long the call has waited. */
  readonly workMs: number | undefined;
  readonly isLongPoll: boolean;
  /** Undefined if the result says nothing about the peer. */
  readonly circuit: Circuit | undefined;
  /** Later calls have higher numbers. */
  readonly order: number;
  /** Set if the call has a key and went into the queue of large calls. */
  key: number | undefined;
  /** On the monotonic clock. Undefined while the call waits. */
  sentMs: number | undefined;
  /** Undefined when the caller has its result. The call may still be in flight then, and its reply comes late. */
  listener: CallListener<Reply> | undefined;
}

/**
 * The calls of one link, waiting and in flight. Invariants:
 * 1. Each call gets exactly one result.
 * 2. A call that `take` has returned is never `notSent`, unless the transport refuses it at once (`failUnsendable`).
 *    A call that `take` has not returned is never `lost`.
 * 3. The number of calls in flight is limited, and late calls count. So a peer that answers nothing gets no further
 *    calls. Long polls do not count.
 * 4. Small calls may overtake large ones, but never one with the same key. Large calls overtake nothing.
 * 5. Only `tell` calls listeners, in the order in which their calls ended. So none finds the link half changed.
 */
export class CallTable<Call extends AnyCall, Reply extends AnyReply> {
  readonly #parts: CallTableParts<Call, Reply>;
  readonly #waiting = new Fifo<Held<Call, Reply>>();
  readonly #urgent = new Fifo<Held<Call, Reply>>();
  /** Large calls, and the small ones that must stay behind them. */
  readonly #large = new Fifo<Held<Call, Reply>>();
  /** The number of calls in `#large`, by key. */
  readonly #largeKeys = new Map<number, number>();
  /** How many of the calls in flight are long polls. */
  #longPolls = 0;
  #added = 0;
  readonly #inFlight = new InFlight<Held<Call, Reply>>();
  #heldBytes = 0;
  #largeBytes = 0;
  #dueMs = Number.POSITIVE_INFINITY;
  /** The results that `tell` has yet to pass on. */
  readonly #results = new Fifo<{ listener: CallListener<Reply>; result: CallResult<Reply> }>();

  constructor(parts: CallTableParts<Call, Reply>) {
    this.#parts = parts;
  }

  get inFlight(): number {
    return this.#inFlight.size - this.#longPolls;
  }

  get queued(): number {
    return this.#waiting.length + this.#urgent.length + this.#large.length;
  }

  /** When the oldest call that waits was made. Infinite if there is none. Urgent calls do not count. */
  get oldestMs(): number {
    const oldest = this.#isLargeNext ? this.#large.peek() : this.#waiting.peek();
    return oldest?.madeMs ?? Number.POSITIVE_INFINITY;
  }

  /** The size of the large calls that wait or are in flight. */
  get largeBytes(): number {
    return this.#largeBytes;
  }

  /** When to call `expire` next. `Infinity`: never. */
  get dueMs(): number {
    return this.#dueMs;
  }

  add(
    call: Call,
    timeoutMs: number,
    monotonicMs: number,
    listener: CallListener<Reply>,
    urgent: boolean,
    isLongPoll = false,
    isTransfer = false,
  ): void {
    const bytes = this.#parts.weigh?.(call) ?? 0;
    const { callBytesMax } = this.#parts.limits;
    if (bytes > callBytesMax) {
      const reason = `a call of about ${bytes} bytes is above the limit of ${callBytesMax}`;
      this.fail(listener, { type: "notSent", reason, isUnsendable: true });
      return;
    }
    const refused = this.#whyFull(bytes, urgent);
    if (refused !== undefined) {
      this.fail(listener, { type: "notSent", reason: refused });
      return;
    }
    const deadlineMs = monotonicMs + timeoutMs + (isTransfer ? TRAVEL_MS_MAX : 0);
    const held: Held<Call, Reply> = {
      id: 0,
      call,
      bytes,
      madeMs: monotonicMs,
      deadlineMs,
      workMs: isTransfer ? timeoutMs : undefined,
      isLongPoll,
      circuit: urgent || isLongPoll || isTransfer ? undefined : this.#parts.circuit,
      order: this.#added++,
      key: undefined,
      sentMs: undefined,
      listener,
    };
    this.#countBytes(held, 1);
    if (deadlineMs < this.#dueMs) this.#dueMs = deadlineMs;
    if (urgent) this.#urgent.push(held);
    else if (!this.#addToLarge(held)) this.#waiting.push(held);
  }

  /** Gives a call a result that is no reply. Its listener is told in a microtask. */
  fail(listener: CallListener<Reply> | undefined, result: CallResult<Reply>): void {
    if (listener === undefined) return;
    this.#results.push({ listener, result });
    void Promise.resolve().then(this.tell);
  }

  /** Calls the listeners of the calls that have ended. */
  readonly tell = (): void => {
    for (let next = this.#results.shift(); next !== undefined; next = this.#results.shift())
      next.listener.onResult(next.result);
  };

  /** Returns copies of the calls for the next frame, with id and remaining time. From then on they are in flight. */
  take(monotonicMs: number): Call[] {
    const frame: Call[] = [];
    const { urgentMax } = this.#parts.limits;
    const inFlightMax = this.#inFlightMax;
    const bytes = this.#takeFrom(this.#urgent, inFlightMax + urgentMax, frame, 0, monotonicMs);
    // Small calls leave a place for an older large one. Otherwise they could keep it waiting for ever.
    const placesMax = this.#isLargeNext ? inFlightMax - 1 : inFlightMax;
    this.#takeFrom(this.#waiting, placesMax, frame, bytes, monotonicMs);
    return frame;
  }

  /** Like `take`, for a frame of large calls. */
  takeLarge(monotonicMs: number): Call[] {
    const frame: Call[] = [];
    this.#takeFrom(this.#large, this.#inFlightMax, frame, 0, monotonicMs);
    return frame;
  }

  /** Ends the call that `reply` answers, if one is in flight. Call `tell` after the last reply of a frame. */
  settle(reply: Reply, monotonicMs: number): void {
    const held = this.#inFlight.get(reply.id);
    if (held === undefined) return;
    this.#remove(held);
    held.circuit?.replied();
    const { listener } = held;
    const latencyMs = monotonicMs - held.madeMs;
    if (listener === undefined) this.#parts.onLate?.(held.call, reply);
    else this.#results.push({ listener, result: { type: "reply", reply, latencyMs } });
  }

  /** To be called when the transport refuses a call that `take` has just returned. */
  failUnsendable(id: number, reason: string): void {
    const held = this.#inFlight.get(id);
    if (held === undefined) return;
    this.#remove(held);
    held.circuit?.unsent();
    this.fail(held.listener, { type: "notSent", reason, isUnsendable: true });
  }

  /** Ends the calls whose deadline has passed, and computes `dueMs` again. */
  expire(monotonicMs: number): void {
    this.#dueMs = Number.POSITIVE_INFINITY;
    const waits = (held: Held<Call, Reply>): boolean => {
      if (held.deadlineMs > monotonicMs) {
        this.#dueMs = Math.min(this.#dueMs, held.deadlineMs);
        return true;
      }
      this.#refuse(held);
      return false;
    };
    if (this.#large.length > 0) this.#large.filter(waits);
    if (this.#waiting.length > 0) this.#waiting.filter(waits);
    if (this.#urgent.length > 0) this.#urgent.filter(waits);
    this.#inFlight.forEach((held) => {
      if (held.deadlineMs <= monotonicMs && held.listener !== undefined) {
        if (timeoutOf(held) >= TRAFFIC.circuit.timeoutMsMin) held.circuit?.lost(held.sentMs!);
        this.fail(held.listener, { type: "lost", reason: `no reply within ${timeoutOf(held)} ms` });
        held.listener = undefined;
      }
      const { lateMs } = this.#parts.limits;
      const untilMs = held.listener === undefined ? held.deadlineMs + lateMs : held.deadlineMs;
      if (untilMs > monotonicMs) this.#dueMs = Math.min(this.#dueMs, untilMs);
      else this.#remove(held);
    });
  }

  /** To be called when the session broke. Calls in flight are lost, and the others go on waiting. */
  lose(reason: string): void {
    this.#longPolls = 0;
    for (const held of this.#inFlight.takeAll()) {
      this.#countBytes(held, -1);
      this.fail(held.listener, { type: "lost", reason });
    }
  }

  /** Ends all waiting calls as `notSent`, except urgent ones, because the peer does not answer. */
  refuseOrdinary(reason: string): void {
    this.#refuseQueue(this.#waiting, reason);
    this.#refuseQueue(this.#large, reason);
  }

  /** Ends all waiting calls as `notSent`: the link was closed, or nobody wants to wait for the next session. */
  refuseAll(reason: string): void {
    this.#refuseQueue(this.#urgent, reason);
    this.refuseOrdinary(reason);
  }

  get #inFlightMax(): number {
    return this.#parts.inFlightMax?.() ?? this.#parts.limits.inFlightMax;
  }

  #remove(held: Held<Call, Reply>): void {
    this.#inFlight.delete(held);
    this.#countBytes(held, -1);
    if (held.isLongPoll) this.#longPolls--;
  }

  #countBytes({ bytes }: Held<Call, Reply>, step: 1 | -1): void {
    this.#heldBytes += step * bytes;
    if (bytes >= LARGE_BYTES) this.#largeBytes += step * bytes;
  }

  #refuseQueue(queue: Fifo<Held<Call, Reply>>, reason: string): void {
    while (queue.length > 0) this.#refuse(queue.shift()!, reason);
  }

  /** False if the call is small and may overtake all large ones. */
  #addToLarge(held: Held<Call, Reply>): boolean {
    const isSmall = held.bytes < LARGE_BYTES;
    if (this.#parts.keyOf === undefined || (isSmall && this.#large.length === 0)) return false;
    const bytes = this.#parts.keyOf(held.call);
    const key = bytes && xxh64(bytes).low;
    if (isSmall && (key === undefined || !this.#largeKeys.has(key))) return false;
    held.key = key;
    this.#countKey(held, 1);
    this.#large.push(held);
    return true;
  }

  #countKey({ key }: Held<Call, Reply>, step: 1 | -1): void {
    if (key === undefined) return;
    const count = (this.#largeKeys.get(key) ?? 0) + step;
    if (count > 0) this.#largeKeys.set(key, count);
    else this.#largeKeys.delete(key);
  }

  /** Whether the oldest call that waits is in `#large`. Urgent calls do not count. */
  get #isLargeNext(): boolean {
    const large = this.#large.peek();
    return large !== undefined && large.order < (this.#waiting.peek()?.order ?? this.#added);
  }

  #whyFull(bytes: number, urgent: boolean): string | undefined {
    const limits = this.#parts.limits;
    if (
      urgent
        ? this.#urgent.length >= limits.urgentMax
        : this.#waiting.length + this.#large.length >= limits.queuedMax
    ) {
      return `${this.queued} calls are waiting already: ${this.#parts.whyWaiting()}`;
    }
    if (this.#heldBytes + bytes > limits.heldBytesMax) {
      return `${this.#heldBytes} bytes of calls are held already: ${this.#parts.whyWaiting()}`;
    }
    return undefined;
  }

  #takeFrom(
    queue: Fifo<Held<Call, Reply>>,
    inFlightMax: number,
    frame: Call[],
    bytesBefore: number,
    monotonicMs: number,
  ): number {
    const { frameCallsMax, frameBytesMax } = this.#parts.limits;
    let bytes = bytesBefore;
    while (frame.length < frameCallsMax && this.inFlight < inFlightMax) {
      const held = queue.peek();
      if (held === undefined || (queue === this.#large && !this.#isLargeNext)) break;
      if (frame.length > 0 && bytes + held.bytes > frameBytesMax) break;
      queue.shift();
      const isInTime = held.deadlineMs - this.#reserveMsOf(held) > monotonicMs;
      if (!isInTime || held.listener?.mayLeave?.() === false) {
        this.#refuse(held, isInTime ? "its caller has given up" : undefined);
        continue;
      }
      this.#countKey(held, -1);
      this.#inFlight.add(held);
      if (held.isLongPoll) this.#longPolls++;
      held.sentMs = monotonicMs;
      held.circuit?.sent(monotonicMs);
      const timeoutMs = Math.max(1, Math.ceil(held.workMs ?? held.deadlineMs - monotonicMs));
      frame.push({ ...held.call, id: held.id, timeoutMs });
      bytes += held.bytes;
    }
    return bytes;
  }

  /** The least time with which a call is sent. With less, it would end as `lost`. */
  #reserveMsOf(held: Held<Call, Reply>): number {
    if (held.workMs !== undefined) return 0;
    const workMs = this.#parts.failOver ? TRAFFIC.gate.workMs : 0;
    return Math.min(neededMs(workMs, held.bytes), timeoutOf(held) / 4);
  }

  #refuse(held: Held<Call, Reply>, why?: string): void {
    const reason = why ?? `not sent within ${timeoutOf(held)} ms: ${this.#parts.whyWaiting()}`;
    this.#countKey(held, -1);
    this.#countBytes(held, -1);
    this.fail(held.listener, { type: "notSent", reason });
  }
}

function timeoutOf(held: { madeMs: number; deadlineMs: number }): number {
  return Math.round(held.deadlineMs - held.madeMs);
}
