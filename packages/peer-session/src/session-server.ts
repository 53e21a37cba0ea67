import { assert, type Clock, type Identity, type Timers } from "@coterie/core";
import { Alarm } from "./alarm.ts";
import { Fifo } from "./fifo.ts";
import { LARGE_BYTES, SERVER_LIMITS, type ServerLimits } from "./limits.ts";
import type {
  AnyCall,
  AnyReply,
  Channel,
  ChannelEvents,
  Listener,
  RequestFrame,
  ResponseFrame,
} from "./ports.ts";
import { Pulse } from "./pulse.ts";
import { Tick } from "./tick.ts";

/** A session as handlers see it. Its hello was accepted. */
export interface Session<Theirs> {
  /** The other side's hello. */
  readonly peer: Theirs;
  /** The address of the other end, for messages. */
  readonly from: string;
  /** Who the other end has proved to be. Undefined on connections without encryption. */
  readonly identity: Identity | undefined;
  /** Number of calls that are being handled, or whose reply is not written yet. */
  readonly inFlight: number;
  /** Sends a heartbeat now, so that the other side hears of a new `window`. */
  beat?(): void;
  close(reason: string): void;
}

interface CallContext<Theirs> {
  /**
   * When the caller stops waiting, on the monotonic clock. A later reply is still sent, and the caller gets it as late.
   */
  readonly deadlineMs: number;
  readonly peer: Theirs;
  readonly session: Session<Theirs>;
}

/** The one record of a call, from its arrival until its reply is written. */
export interface OpenCall<Theirs, Call, Reply> extends CallContext<Theirs> {
  readonly call: Call;
  /** When its frame was read, on the monotonic clock. */
  readonly arrivedMs: number;
  /** Sends the reply. A call takes only one. A reply that lacks the id of the call is copied. */
  answer(reply: Reply): void;
  /** Reports a bug to `onFault`, and rejects the call as `failed` unless it has a reply. */
  fail(error: unknown): void;
}

/** Why the server answers a call itself. */
export interface Rejection {
  /**
   * `draining`: the session finishes its calls and takes no new ones.
   * `unread`: see `unreadBytesMax`.
   * `failed`: the handler threw an error, or its reply cannot be encoded. It may have done something. With the others
   * it did not run, or its reply was dropped.
   */
  readonly type: "draining" | "failed" | "tooLarge" | "unread";
  /** A sentence. */
  readonly detail: string;
}

/** The answer to a hello. With `refused` set the session ends after it. */
interface Greeting<Hello> {
  readonly hello: Hello;
  readonly refused?: string | undefined;
}

export interface SessionServerOptions<Hello, Call, Reply, Theirs = Hello> {
  readonly clock: Clock;
  readonly timers: Timers;
  /** Accepts or refuses the hello of the other side. */
  readonly greet: (theirs: Theirs, from: string, identity: Identity | undefined) => Greeting<Hello>;
  /**
   * Carries out one call. Returns the reply, or returns `undefined` and gives it to `context.answer`. The session sets
   * the id of the reply. Calls of a session begin in order, and end in any order.
   */
  readonly handle: (
    call: Call,
    context: OpenCall<Theirs, Call, Reply>,
  ) => Promise<Reply> | Reply | undefined;
  /** Makes the reply for a rejected call. */
  readonly reject: (call: Call, rejection: Rejection) => Reply;
  /** The approximate size of a message in bytes. Without it only the number of messages is limited. */
  readonly weighCall?: (call: Call) => number;
  readonly weighReply?: (reply: Reply) => number;
  /** While replies of this total size wait to be written, further large ones are replaced by a rejection. */
  readonly unreadBytesMax?: number;
  /** Whether a call waits for an event. Until its reply, `inFlightMax` ignores it: the handler must limit these. */
  readonly isLongPoll?: (call: Call) => boolean;
  /** See `PeerLinkOptions.idleHeartbeatMs`. */
  readonly idleHeartbeatMs?: (theirs: Theirs) => number;
  /** Asked for each frame: see `ResponseFrame.window`. */
  readonly window?: (session: Session<Theirs>) => number | undefined;
  /** Asked for each frame: see `ResponseFrame.queueMs`. */
  readonly queueMs?: () => number | undefined;
  readonly onOpen?: (session: Session<Theirs>) => void;
  readonly onClose?: (session: Session<Theirs>, reason: string) => void;
  /** Called for each frame of an accepted session, the hello included, with the monotonic time. */
  readonly onArrival?: (session: Session<Theirs>, monotonicMs: number) => void;
  /** Called when a handler threw an error or its reply cannot be encoded. This is a bug, to be logged. */
  readonly onFault?: (error: unknown, call: Call) => void;
  readonly limits?: Partial<ServerLimits>;
}

/** What the sessions of one server share. They only pass hellos, calls and replies on, so their types do not matter. */
interface Shared {
  readonly options: SessionServerOptions<unknown, AnyCall, AnyReply>;
  readonly limits: ServerLimits;
  readonly tick: Tick;
  /** All that have not ended. */
  readonly sessions: Set<ServerSession>;
  onLastEnd?: () => void;
}

/**
 * The side that accepts sessions. It checks the hello of each session, gives its calls to one handler and puts the
 * replies into frames. It stops reading from a session that has too many calls in flight. The calls that arrive in one
 * turn begin together at its end (see `Tick`).
 */
export class SessionServer<Hello, Call extends AnyCall, Reply extends AnyReply, Theirs = Hello>
  implements Listener<ResponseFrame<Hello, Reply>, RequestFrame<Theirs, Call>>
{
  readonly #shared: Shared;
  #endReason: string | undefined;

  constructor(options: SessionServerOptions<Hello, Call, Reply, Theirs>) {
    this.#shared = {
      options: options as unknown as Shared["options"],
      limits: { ...SERVER_LIMITS, ...options.limits },
      tick: Tick.of(options.timers),
      sessions: new Set(),
    };
  }

  /** Sessions that said hello and were not refused. */
  get sessions(): Session<Theirs>[] {
    return [...this.#shared.sessions].filter((session) => session.isOpen) as Session<Theirs>[];
  }

  accept(
    channel: Channel<ResponseFrame<Hello, Reply>>,
    from: string,
  ): ChannelEvents<RequestFrame<Theirs, Call>> {
    const session = new ServerSession(this.#shared, channel, from);
    this.#shared.sessions.add(session);
    const endReason = this.#endReason;
    if (endReason !== undefined)
      this.#shared.options.timers.endOfTurn(() => session.close(endReason));
    return session;
  }

  /**
   * Rejects new calls and sessions, and closes each session when all its replies are written. After `timeoutMs` the
   * remaining sessions are closed as well. The server cannot be used again.
   */
  async finish(reason: string, timeoutMs: number): Promise<void> {
    this.#endReason = reason;
    const { sessions, tick } = this.#shared;
    if (sessions.size === 0) return;
    const finished = new Promise<void>((resolve) => {
      this.#shared.onLastEnd = resolve;
    });
    const timer = tick.after(timeoutMs, () => this.close(reason));
    for (const session of [...sessions]) session.finish(reason);
    await finished;
    timer.cancel();
  }

  /** Closes all sessions at once, without the replies that are missing. The server cannot be used again. */
  close(reason = "the server was closed"): void {
    this.#endReason ??= reason;
    for (const session of [...this.#shared.sessions]) session.close(reason);
  }
}

class ServedCall implements OpenCall<unknown, AnyCall, AnyReply> {
  readonly session: ServerSession;
  readonly peer: unknown;
  readonly call: AnyCall;
  readonly arrivedMs: number;
  readonly deadlineMs: number;
  isLongPoll = false;
  callBytes = 0;
  reply: AnyReply | undefined;
  replyBytes = 0;

  constructor(session: ServerSession, call: AnyCall, arrivedMs: number, timeoutMs: number) {
    this.session = session;
    this.peer = session.peer;
    this.call = call;
    this.arrivedMs = arrivedMs;
    this.deadlineMs = arrivedMs + timeoutMs;
  }

  begin(): void {
    const { options, isOpen, endReason } = this.session;
    if (!isOpen) return;
    try {
      const handled =
        endReason === undefined
          ? options.handle(this.call, this)
          : options.reject(this.call, { type: "draining", detail: endReason });
      if (handled instanceof Promise) handled.then(this.answer.bind(this), this.fail.bind(this));
      else if (handled !== undefined) this.answer(handled);
    } catch (error) {
      this.fail(error);
    }
  }

  answer(reply: AnyReply): void {
    assert(this.reply === undefined, "a call gets only one reply");
    const { call, session } = this;
    const { weighReply, reject } = session.options;
    this.replyBytes = weighReply?.(reply) ?? 0;
    const rejection = session.whyDropped(this.replyBytes);
    this.reply = rejection === undefined ? reply : reject(call, rejection);
    if (rejection !== undefined) this.replyBytes = weighReply?.(this.reply) ?? 0;
    if (this.reply.id !== call.id) this.reply = { ...this.reply, id: call.id };
    session.queueReply(this);
  }

  fail(error: unknown): void {
    const { onFault, reject } = this.session.options;
    onFault?.(error, this.call);
    const detail = "the handler of this call failed";
    if (this.reply === undefined) this.answer(reject(this.call, { type: "failed", detail }));
  }
}

/**
 * One session that was accepted. Invariants:
 * 1. Each call that was read gets one reply, unless the session ends first.
 * 2. A call is in flight until its reply is *written*. So a caller that sends and never reads reaches its own limit,
 *    and does not use up memory.
 * 3. The other end counts as silent only while this end reads, and only until it has ended its side.
 */
class ServerSession implements ChannelEvents<RequestFrame<unknown, AnyCall>>, Session<unknown> {
  readonly from: string;
  readonly options: Shared["options"];
  readonly limits: ServerLimits;
  identity: Identity | undefined;
  inFlight = 0;
  /** Set when the session ends as soon as nothing is in flight. */
  endReason: string | undefined;
  readonly #shared: Shared;
  readonly #channel: Channel<ResponseFrame<unknown, AnyReply>>;
  readonly #alarm: Alarm;
  #pulse: Pulse;
  readonly #answers = new Fifo<ServedCall>();
  readonly #largeAnswers = new Fifo<ServedCall>();
  #peer: unknown;
  /** Number of frames that were sent and are not written yet. Replies wait until it is 0. */
  #unwritten = 0;
  #flushing = false;
  #paused = false;
  #hasEnded = false;
  #isToldIdle = false;
  #closed = false;
  #longPolls = 0;
  /** The size of the calls in flight with their replies, and of these replies alone. */
  #heldBytes = 0;
  #unreadBytes = 0;
  #writingCount = 0;
  #writingBytes = 0;
  #writingReplyBytes = 0;

  constructor(shared: Shared, channel: Channel<ResponseFrame<unknown, AnyReply>>, from: string) {
    const { options, limits, tick } = shared;
    this.from = from;
    this.#shared = shared;
    this.options = options;
    this.limits = limits;
    this.#channel = channel;
    this.#alarm = new Alarm(options.clock, tick, this.#onAlarm);
    // Until its hello is accepted, nothing counts as a sign of the other end.
    const silenceMs = limits.helloTimeoutMs;
    this.#pulse = new Pulse(options.clock.monotonicMs(), { ...limits, silenceMs });
    this.#arm();
  }

  get peer(): unknown {
    assert(this.#peer !== undefined, "a session is shown to nobody before its hello");
    return this.#peer;
  }

  get isOpen(): boolean {
    return this.#peer !== undefined && !this.#closed;
  }

  frame(frame: RequestFrame<unknown, AnyCall>): void {
    if (this.#closed) return;
    const { options, limits, tick } = this.#shared;
    const monotonicMs = options.clock.monotonicMs();
    if (this.#peer === undefined) {
      // A session that was refused only waits until its last frame is written.
      if (this.endReason === undefined) this.#greet(frame.hello, monotonicMs);
      if (!this.isOpen) return;
    }
    this.#pulse.heardFrame(monotonicMs);
    this.#isToldIdle = frame.idle === true;
    this.#setPace();
    options.onArrival?.(this, monotonicMs);
    for (const call of frame.requests) {
      const timeoutMs = call.timeoutMs > 0 ? call.timeoutMs : limits.timeoutMsDefault;
      const served = new ServedCall(this, call, monotonicMs, timeoutMs);
      served.callBytes = options.weighCall?.(call) ?? 0;
      served.isLongPoll = options.isLongPoll?.(call) === true;
      this.inFlight++;
      if (served.isLongPoll) this.#longPolls++;
      this.#heldBytes += served.callBytes;
      tick.add(served);
    }
    this.#regulate();
  }

  /** The sender cannot see how far its frame has got. Without a word from here, it would send a copy elsewhere. */
  receiving(): void {
    const isSlow = this.isOpen && this.#pulse.heardPart(this.options.clock.monotonicMs());
    if (isSlow && !this.#pulse.isIdle && this.#unwritten === 0)
      this.#send({ responses: [], receiving: true });
  }

  /** The caller has sent its last call and still reads. It gets its replies before the session closes. */
  ended(): void {
    this.#hasEnded = true;
    this.finish("the other end has ended the session");
  }

  closed(reason: string): void {
    this.#shared.tick.beginCalls();
    this.#end(reason);
  }

  close(reason: string): void {
    if (this.#closed) return;
    this.#channel.close(reason, this.inFlight > 0);
    this.#end(reason);
  }

  beat(): void {
    if (this.isOpen) this.#send({ responses: [] });
  }

  /** Rejects calls that arrive from now on, and closes the session when nothing is in flight. */
  finish(reason: string): void {
    this.#shared.tick.beginCalls();
    this.endReason ??= reason;
    this.#closeWhenDone();
  }

  #greet(theirs: unknown, monotonicMs: number): void {
    if (theirs === undefined) {
      this.close("its first frame carries no hello");
      return;
    }
    this.identity = this.#channel.identity;
    const { hello, refused } = this.options.greet(theirs, this.from, this.identity);
    if (refused === undefined) {
      const idleMs = this.options.idleHeartbeatMs?.(theirs);
      this.#pulse = new Pulse(monotonicMs, this.limits, idleMs);
      this.#peer = theirs;
      this.options.onOpen?.(this);
      if (this.#closed) return;
    }
    try {
      this.#send({ hello, responses: [] });
    } catch (error) {
      this.close(`the hello cannot be sent: ${(error as Error).message}`);
    }
    if (refused !== undefined) this.finish(refused);
  }

  /** Undefined if a reply of this size is sent. */
  whyDropped(bytes: number): Rejection | undefined {
    const { replyBytesMax } = this.limits;
    if (bytes > replyBytesMax) {
      const detail = `the reply takes about ${bytes} bytes, the limit is ${replyBytesMax}`;
      return { type: "tooLarge", detail };
    }
    if (bytes < LARGE_BYTES || this.#unreadBytes < (this.options.unreadBytesMax ?? Infinity))
      return undefined;
    return { type: "unread", detail: `replies of ${this.#unreadBytes} bytes are not read yet` };
  }

  queueReply(served: ServedCall): void {
    if (this.#closed) return;
    if (served.isLongPoll) this.#longPolls--;
    this.#heldBytes += served.replyBytes;
    this.#unreadBytes += served.replyBytes;
    (served.replyBytes < LARGE_BYTES ? this.#answers : this.#largeAnswers).push(served);
    this.#regulate();
    if (this.#flushing || this.#unwritten > 0) return;
    this.#flushing = true;
    this.#shared.tick.endOfTurn(this.#flushNow);
  }

  readonly #flushNow = (): void => {
    this.#flushing = false;
    this.#flush();
  };

  /** Small and large replies take turns, a frame each. So the answer to a probe passes the values that wait. */
  #flush(): void {
    if (this.#unwritten > 0 || this.#closed) return;
    if (this.#answers.length > 0) this.#sendFrameOf(this.#answers);
    if (this.#largeAnswers.length > 0) this.#sendFrameOf(this.#largeAnswers);
  }

  #sendFrameOf(queue: Fifo<ServedCall>): void {
    const { frameRepliesMax, frameBytesMax } = this.limits;
    const answers: ServedCall[] = [];
    let bytes = 0;
    for (let next = queue.peek(); next !== undefined; next = queue.peek()) {
      if (answers.length === frameRepliesMax) break;
      if (answers.length > 0 && bytes + next.replyBytes > frameBytesMax) break;
      queue.shift();
      answers.push(next);
      bytes += next.replyBytes;
      this.#writingBytes += next.callBytes + next.replyBytes;
    }
    this.#writingCount += answers.length;
    this.#writingReplyBytes += bytes;
    this.#sendAnswers(answers);
  }

  /**
   * Sends one frame. If the transport refuses it, the frame is halved until the reply at fault is found. Only that
   * reply is replaced by a rejection.
   */
  #sendAnswers(answers: readonly ServedCall[]): void {
    try {
      this.#send({ responses: answers.map(({ reply }) => reply!) });
    } catch (error) {
      if (answers.length > 1) {
        const half = Math.ceil(answers.length / 2);
        this.#sendAnswers(answers.slice(0, half));
        this.#sendAnswers(answers.slice(half));
      } else this.#sendRejection(answers[0]!.call, error);
    }
  }

  #sendRejection(call: AnyCall, error: unknown): void {
    const { onFault, reject } = this.options;
    onFault?.(error, call);
    const detail = `the reply cannot be sent: ${(error as Error).message}`;
    try {
      this.#send({ responses: [{ ...reject(call, { type: "failed", detail }), id: call.id }] });
    } catch {
      // The caller gets no reply, and its call times out. The empty frame is needed so that the call counts as written.
      this.#send({ responses: [] });
    }
  }

  #send(frame: ResponseFrame<unknown, AnyReply>): void {
    const window = this.#peer === undefined ? undefined : this.options.window?.(this);
    if (window !== undefined) frame.window = window;
    const queueMs = this.options.queueMs?.();
    if (queueMs !== undefined) frame.queueMs = queueMs;
    this.#channel.send(frame, this.#written);
    this.#unwritten++;
    this.#pulse.sent(this.options.clock.monotonicMs());
  }

  readonly #written = (): void => {
    if (this.#closed || --this.#unwritten > 0) return;
    this.inFlight -= this.#writingCount;
    this.#heldBytes -= this.#writingBytes;
    this.#unreadBytes -= this.#writingReplyBytes;
    this.#writingCount = 0;
    this.#writingBytes = 0;
    this.#writingReplyBytes = 0;
    this.#flush();
    this.#regulate();
    this.#closeWhenDone();
    this.#arm();
  };

  /** Stops reading at the limit and resumes at half of it, because each pause costs the transport something. */
  #regulate(): void {
    const { inFlightMax, heldBytesMax } = this.limits;
    const inFlight = this.inFlight - this.#longPolls;
    if (!this.#paused) {
      if (inFlight < inFlightMax && this.#heldBytes < heldBytesMax) return;
      this.#paused = true;
      this.#channel.pause();
      this.#setPace();
    } else if (inFlight * 2 <= inFlightMax && this.#heldBytes * 2 <= heldBytesMax) {
      this.#paused = false;
      this.#pulse.heard(this.options.clock.monotonicMs());
      this.#channel.resume();
      this.#setPace();
      this.#arm();
    }
  }

  /** A paused session stays awake, because it would not read the frame that wakes it. */
  #setPace(): void {
    const isIdle = this.#isToldIdle && !this.#paused;
    if (isIdle === this.#pulse.isIdle) return;
    const monotonicMs = this.options.clock.monotonicMs();
    if (isIdle) this.#pulse.rest(monotonicMs);
    else this.#pulse.wake(monotonicMs);
    this.#arm();
  }

  #closeWhenDone(): void {
    if (this.endReason === undefined || this.#closed) return;
    if (this.inFlight === 0 && this.#unwritten === 0) this.close(this.endReason);
  }

  get #expectsFrames(): boolean {
    return !this.#paused && !this.#hasEnded;
  }

  readonly #onAlarm = (monotonicMs: number, lateMs: number): void => {
    const { heartbeatMs, helloTimeoutMs, silenceMs } = this.limits;
    if (lateMs > heartbeatMs) this.#pulse.forgive(monotonicMs);
    if (this.#expectsFrames && monotonicMs >= this.#pulse.silentAtMs) {
      this.close(
        this.isOpen ? `silent for ${silenceMs} ms` : `no hello within ${helloTimeoutMs} ms`,
      );
    } else if (this.#unwritten === 0 && monotonicMs >= this.#pulse.beatDueMs) this.beat();
    this.#arm();
  };

  #arm(): void {
    if (this.#closed) return;
    if (this.#expectsFrames) this.#alarm.by(this.#pulse.silentAtMs);
    if (this.isOpen && this.#unwritten === 0) this.#alarm.by(this.#pulse.beatDueMs);
  }

  #end(reason: string): void {
    if (this.#closed) return;
    this.#closed = true;
    this.#alarm.cancel();
    if (this.#peer !== undefined) this.options.onClose?.(this, reason);
    this.#shared.sessions.delete(this);
    if (this.#shared.sessions.size === 0) this.#shared.onLastEnd?.();
  }
}
