import type { Clock, Identity, Random, Timers } from "@coterie/core";
import { Backoff, TRAFFIC } from "@coterie/core";
import { Alarm } from "./alarm.ts";
import { type CallListener, type CallResult, CallTable } from "./call-table.ts";
import { Circuit, type CircuitLimits, type CircuitState } from "./circuit.ts";
import {
  LINK_LIMITS,
  type LinkLimits,
  MOVING_MS,
  SLOW_FRAME_MS,
  TIMEOUT_MS_MAX,
} from "./limits.ts";
import type {
  AnyCall,
  AnyReply,
  Channel,
  ChannelEvents,
  Dialer,
  RequestFrame,
  ResponseFrame,
} from "./ports.ts";
import { Pulse } from "./pulse.ts";

/**
 * - `idle`: nobody has asked for a connection yet.
 * - `connecting`: an attempt to connect has begun, and the other side's hello has not arrived.
 * - `up`: the session is open, and calls are sent.
 * - `down`: the last session broke or the last attempt failed. The next attempt begins after a pause.
 * - `closed`: the link is closed for good.
 */
export type LinkState = "idle" | "connecting" | "up" | "down" | "closed";

export interface PeerLinkOptions<Hello, Call, Reply, Theirs = Hello> {
  /** `host:port` or whatever the dialer understands. */
  readonly address: string;
  readonly dialer: Dialer<RequestFrame<Hello, Call>, ResponseFrame<Theirs, Reply>>;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly random: Random;
  /** Makes this side's hello. Called at each attempt to connect. */
  readonly hello: () => Hello;
  /**
   * Checks the other side's hello. If either side refuses the session, returns a sentence that says why. `identity`:
   * see `Channel`.
   */
  readonly check: (theirs: Theirs, identity: Identity | undefined) => string | undefined;
  /** The approximate size of a call in bytes. Without it only the number of calls is limited. */
  readonly weigh?: (call: Call) => number;
  /**
   * The key that a call is about, if any. With this option, small calls overtake waiting large ones of other keys.
   * Without it, calls are sent in order.
   */
  readonly keyOf?: (call: Call) => Uint8Array | undefined;
  /** Whether a call waits for an event at the peer. It counts neither as in flight nor for the circuit. */
  readonly isLongPoll?: (call: Call) => boolean;
  /**
   * Whether a call or its reply may be on its way for long, because the link is slow. Its timeout is then only for the
   * work of the peer, which must answer when that time is over. The link waits for as long as the session lives, up to
   * five minutes. The call does not count for the circuit, and passes an open one if there is a session.
   */
  readonly isTransfer?: (call: Call) => boolean;
  /**
   * The time between heartbeats while the session is idle. Both ends must get the same from each other's hello. With 0,
   * and by default, the session is never idle.
   */
  readonly idleHeartbeatMs?: (theirs: Theirs) => number;
  /** Whether a call leaves an idle session idle, unless its reply is late. Every other call wakes the session. */
  readonly isUpkeep?: (call: Call) => boolean;
  /** Asked when a pause between attempts to connect ends and no call waits. If true, another pause follows. */
  readonly skipsAttempt?: () => boolean;
  /** See `Dialer.dial`. */
  readonly isCostly?: () => boolean;
  /** Called when the state or its reason has changed. `reason` is a sentence. */
  readonly onState?: (state: LinkState, reason: string) => void;
  /**
   * Called for each frame that arrives, heartbeats included, with the monotonic time. `silentMs` is still the silence
   * that the frame ends. Failure detectors need it. `window`: see `ResponseFrame`.
   */
  readonly onArrival?: (monotonicMs: number, window?: number) => void;
  /** Called at each heartbeat while a session that was idle has not answered since it woke. It may be dead. */
  readonly onDoubt?: () => void;
  /** Called when a reply arrives after its call was given up as `lost`. */
  readonly onLate?: (call: Call, reply: Reply) => void;
  readonly limits?: Partial<LinkLimits>;
  /** Takes the place of `limits.inFlightMax` if that may change. Asked for each frame. */
  readonly inFlightMax?: () => number;
  /** Is added to `limits.connectTimeoutMs` for a peer that may be far away. Asked for each attempt. */
  readonly handshakeMs?: () => number;
  /**
   * If true, waiting calls end as `notSent` when the session breaks or an attempt to connect fails. By default they
   * wait until their deadline.
   */
  readonly failFast?: boolean;
  /**
   * If true, waiting calls end as `notSent` when an open session breaks, so that the caller can ask another peer. For
   * the same reason, calls wait after an idle time until the peer has shown that it is still there. A frame of the last
   * `silenceMs` shows that as well as heartbeats would, so calls do not keep such a session awake.
   */
  readonly failOver?: boolean;
  /** Asked after `check` has refused a session. If true, the calls that wait for one end as not sent. */
  readonly isRefusalFinal?: () => boolean;
  /**
   * With a circuit, the link refuses calls at once while the peer is known not to answer, except urgent ones. Without
   * it they wait.
   */
  readonly circuit?: Partial<CircuitLimits>;
  readonly onCircuit?: (state: CircuitState, reason: string) => void;
}

/** The highest number of full frames that are given to the transport before the first of them is written. */
const FRAMES_A_TURN = 4;
/** A call that has waited for this long to be sent shows that the link is full. */
const FULL_MS = 20;
/** A session stays awake for this long after a call or a late reply. */
const AWAKE_MS = 5_000;

/**
 * The side of a session that connects. It connects to one address, and again with backoff when an attempt fails or gets
 * stuck, or when the session breaks or stays silent.
 *
 * Calls of one turn share a frame, or up to `FRAMES_A_TURN` if one is too small for them. While frames are being
 * written, new calls wait and share the next one. So frames grow with the load. No call is sent twice.
 */
export class PeerLink<Hello, Call extends AnyCall, Reply extends AnyReply, Theirs = Hello> {
  readonly #options: PeerLinkOptions<Hello, Call, Reply, Theirs>;
  readonly #limits: LinkLimits;
  readonly #calls: CallTable<Call, Reply>;
  readonly #circuit: Circuit | undefined;
  readonly #backoff: Backoff;
  readonly #alarm: Alarm;
  #address: string;
  #state: LinkState = "idle";
  #reason = "not asked to connect yet";
  /** Why the last session or attempt ended. Undefined while the link is up. */
  #fault: string | undefined;
  #channel: Channel<RequestFrame<Hello, Call>> | undefined;
  /** The number of the present session. Events of earlier ones are ignored. */
  #session = 0;
  #written: () => void = () => {};
  /** Number of frames that were sent and are not written yet. Calls wait until it is 0. */
  #unwritten = 0;
  #flushing = false;
  #pulse: Pulse;
  #awakeUntilMs = Number.NEGATIVE_INFINITY;
  /** The session was idle, and no frame has arrived since. */
  #isWaking = false;
  /** The last frame has said that the session is idle. */
  #hasToldIdle = false;
  /** While `connecting`: when the attempt times out. While `down`: when the next one begins. */
  #attemptMs = 0;
  #connectTimeoutMs = 0;
  #upMs = 0;
  #lastFrameMs = Number.NEGATIVE_INFINITY;
  #movedMs = Number.NEGATIVE_INFINITY;
  #peerQueueMs = 0;

  constructor(options: PeerLinkOptions<Hello, Call, Reply, Theirs>) {
    const limits = { ...LINK_LIMITS, ...options.limits };
    this.#options = options;
    this.#limits = limits;
    this.#address = options.address;
    this.#circuit = options.circuit && new Circuit(options.circuit, this.#onCircuit);
    const whyWaiting = (): string => this.#whyWaiting();
    this.#calls = new CallTable({ ...options, limits, circuit: this.#circuit, whyWaiting });
    this.#backoff = new Backoff(
      { first: limits.backoffMs, max: limits.backoffMaxMs },
      options.random,
    );
    this.#alarm = new Alarm(options.clock, options.timers, this.#onAlarm);
    this.#pulse = new Pulse(0, limits);
  }

  get address(): string {
    return this.#address;
  }

  get state(): LinkState {
    return this.#state;
  }

  /** A sentence that says why the link is in its state. */
  get reason(): string {
    return this.#reason;
  }

  /** Why the last session or attempt has ended, or what holds up the first attempt. Undefined while the link is up. */
  get fault(): string | undefined {
    return this.#fault ?? this.#channel?.obstacle;
  }

  /** Number of calls that were sent and have no reply yet. Calls that were given up count for another `lateMs`. */
  get inFlight(): number {
    return this.#calls.inFlight;
  }

  /** Number of calls that wait for the connection, or until fewer calls are in flight. */
  get queued(): number {
    return this.#calls.queued;
  }

  /** The size of the large calls that have no reply yet. A small call may have to wait behind them. */
  get largeBytes(): number {
    return this.#calls.largeBytes;
  }

  /**
   * Until this monotonic time, a frame counts as crossing a thin link, in either direction. Calls are slow then
   * although the peer is well, and a second copy of one would only share that link.
   */
  get movesUntilMs(): number {
    return this.#movedMs + MOVING_MS;
  }

  /** How long calls wait because the link is full. 0 if it has room, however long it is. */
  get queueMs(): number {
    const monotonicMs = this.#options.clock.monotonicMs();
    const waitedMs = monotonicMs - Math.max(this.#upMs, this.#calls.oldestMs);
    if (waitedMs >= FULL_MS) return waitedMs;
    return monotonicMs < this.movesUntilMs ? SLOW_FRAME_MS : 0;
  }

  /** How long work waits at the peer, as its last frame has said. A peer that misses heartbeats may be too busy to. */
  get peerQueueMs(): number {
    return Math.max(this.#peerQueueMs, this.silentMs - 2 * this.#limits.heartbeatMs);
  }

  /** Whether the peer has missed a heartbeat. */
  get isSilent(): boolean {
    return this.#pulse.hasMissedBeat(this.#options.clock.monotonicMs());
  }

  /** For how long the link has expected a frame in vain. An idle session expects only replies. */
  get silentMs(): number {
    return this.#pulse.silentMs(this.#options.clock.monotonicMs());
  }

  /** The state of the circuit. `closed` if the link has none. */
  get circuit(): CircuitState {
    return this.#circuit?.state ?? "closed";
  }

  /** Whether a call would be refused at once, because the link is closed or the peer is known not to answer. */
  get refusesCalls(): boolean {
    if (this.#state === "closed") return true;
    const monotonicMs = this.#options.clock.monotonicMs();
    return this.#circuitAt(monotonicMs)?.refuses(monotonicMs) ?? false;
  }

  /**
   * Connects now and does not wait for the backoff to end. Useful when there is news that the peer is back. An idle
   * link also connects by itself at the first `call`.
   */
  connect(): void {
    if (this.#state === "idle" || this.#state === "down") this.#dial();
  }

  /** Keeps the session awake as a call does. So if the peer is gone, the link is down after `silenceMs`. */
  wake(monotonicMs: number, forMs = AWAKE_MS): void {
    this.#awakeUntilMs = Math.max(this.#awakeUntilMs, monotonicMs + forMs);
    if (!this.#pulse.isIdle) return;
    this.#pulse.wake(monotonicMs);
    this.#isWaking = true;
    this.#arm();
  }

  /**
   * Sends one call. `listener` gets exactly one result, and never from inside a method of the link. The call may wait
   * for the connection until its deadline. The link sends a copy, so the same object may be given to several links. Its
   * body must not change before the result is there.
   *
   * `urgent` calls overtake waiting ones and have their own limit. Only for a few calls, such as probes.
   */
  send(call: Call, timeoutMs: number, listener: CallListener<Reply>, urgent = false): void {
    if (this.#state === "closed" || !(timeoutMs > 0)) {
      const reason = this.#state === "closed" ? this.#reason : "its deadline had passed already";
      this.#calls.fail(listener, { type: "notSent", reason });
      return;
    }
    if (this.#state === "idle" || this.#options.failFast) this.connect();
    const monotonicMs = this.#options.clock.monotonicMs();
    const isLongPoll = this.#options.isLongPoll?.(call) === true;
    const isTransfer = this.#options.isTransfer?.(call) === true;
    // Neither of them can be the trial call of a circuit.
    const isRefused =
      isLongPoll || isTransfer
        ? this.refusesCalls && !(isTransfer && this.#state === "up")
        : !urgent && this.#circuitAt(monotonicMs)?.tryCall(monotonicMs) === false;
    if (isRefused) {
      this.#calls.fail(listener, { type: "notSent", reason: this.#whyRefused() });
      return;
    }
    const leftMs = Math.min(timeoutMs, TIMEOUT_MS_MAX);
    if (!this.#options.isUpkeep?.(call)) {
      if (isLongPoll) this.wake(monotonicMs, Math.max(AWAKE_MS, leftMs));
      else if (!this.#options.failOver) this.wake(monotonicMs);
      else if (monotonicMs - this.#lastFrameMs > this.#limits.silenceMs) this.wake(monotonicMs, 0);
    }
    // A busy peer asks for no longer pause. So after one, its load is no news.
    if (monotonicMs - this.#lastFrameMs > TRAFFIC.sdk.pauseMsMax + this.#limits.silenceMs)
      this.#pulse.isPatient = false;
    this.#calls.add(call, leftMs, monotonicMs, listener, urgent, isLongPoll, isTransfer);
    this.#alarm.by(this.#calls.dueMs);
    this.#flushAtEndOfTurn();
  }

  /** Like `send`, with a promise for the result. Never rejects. */
  call(call: Call, timeoutMs: number, urgent = false, _isHeld = false): Promise<CallResult<Reply>> {
    return new Promise((onResult) => this.send(call, timeoutMs, { onResult }, urgent));
  }

  /** Ends the calls that still wait as `notSent`, so that their callers can ask another peer. Urgent ones stay. */
  withdraw(reason: string): void {
    this.#calls.refuseOrdinary(reason);
  }

  /**
   * To be called when the peer has a new address. Ends the present session, so that its calls are lost, and connects to
   * the new address at once. An idle link connects at the next `call`.
   */
  readdress(address: string): void {
    if (address === this.#address) return;
    this.#address = address;
    if (this.#state === "idle" || this.#state === "closed") return;
    this.#backoff.reset();
    this.#dialAgain(`the peer moved to ${address}`);
  }

  /** Ends the session, so that its calls are lost, and opens a new one at once. Waiting calls go on waiting. */
  reconnect(reason: string): void {
    if (this.#state === "up") this.#dialAgain(reason);
  }

  /** Closes the link for good. Waiting calls end as `notSent`, and those in flight as `lost`. */
  close(reason = "the link was closed"): void {
    if (this.#state === "closed") return;
    this.#drop(reason);
    this.#alarm.cancel();
    this.#enter("closed", reason);
    this.#calls.refuseAll(reason);
  }

  #dialAgain(reason: string): void {
    this.#drop(reason);
    this.#circuit?.disconnected(this.#options.clock.monotonicMs(), reason);
    this.#dial();
  }

  #dial(): void {
    const { clock, dialer, hello, handshakeMs, isCostly } = this.#options;
    const session = ++this.#session;
    this.#unwritten = 1;
    this.#connectTimeoutMs = this.#limits.connectTimeoutMs + (handshakeMs?.() ?? 0);
    this.#attemptMs = clock.monotonicMs() + this.#connectTimeoutMs;
    const events: ChannelEvents<ResponseFrame<Theirs, Reply>> = {
      frame: (frame) => {
        if (session === this.#session) this.#receive(frame);
      },
      receiving: () => {
        const monotonicMs = clock.monotonicMs();
        if (session === this.#session && this.#pulse.heardPart(monotonicMs))
          this.#movedMs = monotonicMs;
      },
      closed: (reason) => {
        if (session === this.#session) this.#fail(reason);
      },
    };
    const channel = dialer.dial(this.#address, events, isCostly);
    this.#channel = channel;
    this.#written = () => {
      if (session !== this.#session || --this.#unwritten > 0) return;
      this.#flush();
      this.#arm();
    };
    let fault: string | undefined;
    try {
      channel.send({ hello: hello(), requests: [] }, this.#written);
    } catch (error) {
      fault = `the hello cannot be sent: ${(error as Error).message}`;
    }
    this.#circuit?.dialled(clock.monotonicMs());
    this.#enter("connecting", `dialling ${this.#address}`);
    if (fault !== undefined) this.#fail(fault);
    this.#arm();
  }

  #receive(frame: ResponseFrame<Theirs, Reply>): void {
    const monotonicMs = this.#options.clock.monotonicMs();
    if (this.#state === "connecting") {
      const refused =
        frame.hello === undefined
          ? "its first frame carries no hello"
          : this.#options.check(frame.hello, this.#channel?.identity);
      if (refused !== undefined) {
        this.#fail(refused);
        if (this.#options.isRefusalFinal?.()) this.#calls.refuseAll(refused);
        return;
      }
      const idleMs = this.#options.idleHeartbeatMs?.(frame.hello!);
      this.#pulse = new Pulse(monotonicMs, this.#limits, idleMs);
      this.#upMs = monotonicMs;
      this.#circuit?.connected();
      this.#fault = undefined;
      this.#enter("up", `connected to ${this.#address}`);
    }
    this.#options.onArrival?.(monotonicMs, frame.window);
    this.#pulse.heardFrame(monotonicMs);
    this.#pulse.isPatient = frame.window !== undefined;
    if (this.#pulse.isPatient) this.#awakeUntilMs = Math.min(this.#awakeUntilMs, monotonicMs);
    this.#lastFrameMs = monotonicMs;
    if (frame.receiving) this.#movedMs = monotonicMs;
    this.#peerQueueMs = frame.queueMs ?? 0;
    this.#isWaking = false;
    for (const reply of frame.responses) this.#calls.settle(reply, monotonicMs);
    this.#pulse.awaitReply(this.inFlight > 0, monotonicMs);
    this.#flushAtEndOfTurn();
    this.#arm();
    this.#calls.tell();
  }

  get #canFlush(): boolean {
    return this.#unwritten === 0 && this.#state === "up" && this.queued > 0;
  }

  readonly #flushNow = (): void => {
    this.#flushing = false;
    this.#flush();
  };

  #flushAtEndOfTurn(): void {
    if (this.#flushing || !this.#canFlush) return;
    this.#flushing = true;
    this.#options.timers.endOfTurn(this.#flushNow);
  }

  #flush(): void {
    if (!this.#canFlush) return;
    const monotonicMs = this.#options.clock.monotonicMs();
    const { failOver } = this.#options;
    const awaitsPeer = failOver && (this.#isWaking || this.#pulse.hasMissedBeat(monotonicMs));
    if (awaitsPeer || this.#pulse.mayBeGivenUp(monotonicMs)) {
      // Calls on a session that the peer has closed would be in doubt. They wait, and a heartbeat goes first.
      if (monotonicMs >= this.#pulse.beatDueMs) this.#send([], monotonicMs);
      if (!awaitsPeer) this.#alarm.by(this.#pulse.trustedAtMs);
      return;
    }
    // The frame of a lone call can say that the session is idle again, which saves a heartbeat.
    const mayRest = failOver && monotonicMs >= this.#awakeUntilMs;
    // A busy process has long turns. With only one frame in each turn, the link would send too little.
    for (let frames = 0; frames < FRAMES_A_TURN; frames++) {
      const requests = this.#calls.take(monotonicMs);
      if (requests.length === 1 && mayRest) this.#pulse.rest(monotonicMs);
      else if (requests.length > 1 && failOver) this.#tellAwake(monotonicMs);
      if (requests.length > 0) this.#send(requests, monotonicMs);
      if (requests.length < this.#limits.frameCallsMax) break;
    }
    if (this.#calls.queued === 0) return;
    // A frame is read only when all of it has arrived. So large calls come last, in a frame of their own.
    const large = this.#calls.takeLarge(monotonicMs);
    if (large.length === 0) return;
    this.wake(monotonicMs);
    this.#tellAwake(monotonicMs);
    this.#send(large, monotonicMs);
  }

  /** The peer must send heartbeats while a long frame arrives. So it learns before that the session is awake. */
  #tellAwake(monotonicMs: number): void {
    if (this.#hasToldIdle && !this.#pulse.isIdle) this.#send([], monotonicMs);
  }

  /**
   * Sends one frame. If the transport refuses it, the frame is halved until the call at fault is found. Only that call
   * fails.
   */
  #send(requests: Call[], monotonicMs: number): void {
    const frame = this.#pulse.isIdle ? { requests, idle: true } : { requests };
    this.#unwritten++;
    try {
      this.#channel?.send(frame, this.#written);
      this.#hasToldIdle = this.#pulse.isIdle;
      this.#pulse.sent(monotonicMs, this.#options.failOver);
      this.#pulse.awaitReply(this.inFlight > 0, monotonicMs);
      this.#alarm.by(this.#pulse.wakeAtMs);
    } catch (error) {
      this.#unwritten--;
      const [only, second] = requests;
      if (only === undefined) throw error;
      if (second === undefined) {
        this.#calls.failUnsendable(only.id, `the call cannot be sent: ${(error as Error).message}`);
        this.#flushAtEndOfTurn();
        return;
      }
      const half = Math.ceil(requests.length / 2);
      this.#send(requests.slice(0, half), monotonicMs);
      this.#send(requests.slice(half), monotonicMs);
    }
  }

  /** After this process has stood still, calls may come before the alarm that notices it. */
  #circuitAt(monotonicMs: number): Circuit | undefined {
    if (this.#alarm.lateMs(monotonicMs) > this.#limits.heartbeatMs)
      this.#circuit?.forgive(monotonicMs);
    return this.#circuit;
  }

  readonly #onAlarm = (monotonicMs: number, lateMs: number): void => {
    if (lateMs > this.#limits.heartbeatMs) {
      // This process stood still. Frames of the peer may have arrived unread, so its silence proves nothing.
      this.#pulse.forgive(monotonicMs);
      this.#circuit?.forgive(monotonicMs);
      if (this.#state === "connecting") {
        this.#attemptMs = Math.max(this.#attemptMs, monotonicMs + this.#limits.heartbeatMs);
      }
    }
    this.#calls.expire(monotonicMs);
    this.#circuit?.tick(monotonicMs);
    if (monotonicMs >= this.#pulse.wakeAtMs)
      this.wake(monotonicMs, this.#pulse.isPatient ? 0 : AWAKE_MS);
    if (this.#state === "up") this.#keepAlive(monotonicMs);
    else if (monotonicMs >= this.#attemptMs) this.#endWait(monotonicMs);
    this.#flushAtEndOfTurn();
    this.#arm();
  };

  #keepAlive(monotonicMs: number): void {
    if (monotonicMs >= this.#pulse.silentAtMs) {
      this.#fail(`${this.#address} was silent for ${this.#limits.silenceMs} ms`);
    } else if (this.#unwritten === 0 && monotonicMs >= this.#pulse.beatDueMs) {
      const isBusy = this.#isWaking || this.inFlight + this.queued > 0;
      if (!isBusy && monotonicMs >= this.#awakeUntilMs) this.#pulse.rest(monotonicMs);
      this.#send([], monotonicMs);
      if (this.#isWaking && this.#pulse.isUnheard(monotonicMs)) this.#options.onDoubt?.();
    }
  }

  /** Ends an attempt to connect that takes too long, or the pause after one. */
  #endWait(monotonicMs: number): void {
    if (this.#state === "connecting") {
      const silence = `no answer from ${this.#address} within ${this.#connectTimeoutMs} ms`;
      this.#fail(this.#channel?.obstacle ?? silence);
    } else if (this.#state === "down" && this.queued === 0 && this.#options.skipsAttempt?.()) {
      this.#attemptMs = monotonicMs + this.#backoff.nextMs();
    } else if (this.#state === "down") this.#dial();
  }

  /** Sets the timer to the earliest time at which something is due in this state. */
  #arm(): void {
    if (this.#state === "closed") return;
    this.#alarm.by(this.#calls.dueMs);
    if (this.#circuit !== undefined) this.#alarm.by(this.#circuit.dueMs);
    if (this.#state === "up") {
      this.#alarm.by(Math.min(this.#pulse.silentAtMs, this.#pulse.wakeAtMs));
      // While another frame is being written, a heartbeat is useless. `#written` sets the timer again.
      if (this.#unwritten === 0) this.#alarm.by(this.#pulse.beatDueMs);
    } else if (this.#state !== "idle") {
      this.#alarm.by(this.#attemptMs);
    }
  }

  /** Ends the session or the attempt to connect. The next attempt begins after a pause. */
  #fail(reason: string): void {
    const monotonicMs = this.#options.clock.monotonicMs();
    const wasUp = this.#state === "up";
    // Only a session that lasted resets the backoff. Otherwise a session that always breaks at once would be opened
    // again and again without a pause.
    const stood = wasUp && monotonicMs - this.#upMs >= this.#limits.backoffMaxMs;
    if (stood) this.#backoff.reset();
    this.#drop(reason);
    this.#fault = reason;
    this.#attemptMs = monotonicMs + this.#backoff.nextMs();
    this.#enter("down", reason);
    this.#circuit?.disconnected(monotonicMs, reason);
    if (this.#options.failFast || (wasUp && this.#options.failOver)) this.#calls.refuseAll(reason);
    this.#arm();
  }

  #drop(reason: string): void {
    this.#session++;
    // Without a session, all silence counts.
    this.#pulse.wake(this.#options.clock.monotonicMs());
    this.#channel?.close(reason);
    this.#channel = undefined;
    this.#calls.lose(reason);
  }

  #enter(state: LinkState, reason: string): void {
    if (state === this.#state && reason === this.#reason) return;
    this.#state = state;
    this.#reason = reason;
    this.#options.onState?.(state, reason);
  }

  readonly #onCircuit = (state: CircuitState, reason: string): void => {
    if (state === "open") this.#calls.refuseOrdinary(this.#whyRefused());
    this.#options.onCircuit?.(state, reason);
  };

  #whyRefused(): string {
    return `${this.#address} is not asked at present: ${this.#circuit?.reason}`;
  }

  #whyWaiting(): string {
    if (this.#state !== "up") {
      // Why the last attempt failed says more than that another one is on its way.
      return `no connection to ${this.#address}: ${this.fault ?? this.#reason}`;
    }
    if (this.#calls.inFlight === 0) return "this process or its connection was too busy";
    return `${this.#calls.inFlight} calls wait for ${this.#address} to answer`;
  }
}
