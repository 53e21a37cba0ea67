import { TRAFFIC } from "@coterie/core";

/** When a circuit opens and how soon it tries again. All times in milliseconds. */
export interface CircuitLimits {
  /**
   * How long calls wait for a peer that was never connected, because it may be starting. A higher value helps peers
   * that start slowly. With a lower one, calls fail sooner while a peer is down.
   */
  readonly newcomerMs: number;
  /** How long calls wait after a session broke, unless an attempt to connect fails before. */
  readonly graceMs: number;
  /** The circuit opens after this many calls in a row without a reply. With a low value it may open by chance. */
  readonly unansweredMax: number;
  /** If not all of these calls are lost yet, the first must be this old. Shorter than the deadlines of most calls. */
  readonly stallMs: number;
  /** The time between two probes of a peer that is connected and does not answer. */
  readonly probeMs: number;
}

const CIRCUIT_LIMITS: CircuitLimits = {
  newcomerMs: 1000,
  graceMs: 250,
  unansweredMax: TRAFFIC.circuit.unansweredMax,
  stallMs: TRAFFIC.circuit.stallMs,
  probeMs: 500,
};

/**
 * - `closed`: calls are sent, or wait a short time for the connection.
 * - `open`: the peer is known not to answer. Calls are refused at once.
 * - `halfOpen`: one probe was sent, which is the hello of a new session or a call. An answer closes the circuit.
 */
export type CircuitState = "closed" | "open" | "halfOpen";

/**
 * A circuit breaker (Nygard, "Release It!"): decides whether a peer gets calls. If it does not answer, a coordinator
 * asks another replica at once and does not wait for a deadline. Pure. Times are monotonic. The circuit opens
 * 1. without a session: when an attempt to connect fails, or `graceMs` after the session broke. A peer that was never
 *    connected first has `newcomerMs`.
 * 2. with a session: when `unansweredMax` calls in a row got no reply, and all of them were lost or the first is
 *    `stallMs` old. So it opens for a process that stands still, and for one that sends heartbeats while its disk
 *    hangs.
 */
export class Circuit {
  readonly #limits: CircuitLimits;
  readonly #onChange: (state: CircuitState, reason: string) => void;
  #state: CircuitState = "closed";
  #reason = "";
  /** Until when calls wait for a connection. Infinity before the first attempt, and while there is a session. */
  #graceEndsMs = Number.POSITIVE_INFINITY;
  #wasDialled = false;
  #hasSession = false;
  #wasConnected = false;
  #unanswered = 0;
  #lost = 0;
  #unansweredSinceMs = 0;
  #probeAtMs = 0;

  constructor(
    limits: Partial<CircuitLimits>,
    onChange: (state: CircuitState, reason: string) => void,
  ) {
    this.#limits = { ...CIRCUIT_LIMITS, ...limits };
    this.#onChange = onChange;
  }

  get state(): CircuitState {
    return this.#state;
  }

  /** A sentence that says why the circuit is not closed. */
  get reason(): string {
    return this.#reason;
  }

  /** When to call `tick` next. */
  get dueMs(): number {
    return this.#state === "closed" ? this.#graceEndsMs : Number.POSITIVE_INFINITY;
  }

  /** Whether a call would be refused now. */
  refuses(monotonicMs: number): boolean {
    this.tick(monotonicMs);
    return this.#state !== "closed" && !(this.#hasSession && monotonicMs >= this.#probeAtMs);
  }

  /** Whether a call may be sent. If the circuit is not closed, this call is the probe. */
  tryCall(monotonicMs: number): boolean {
    if (this.refuses(monotonicMs)) return false;
    if (this.#state !== "closed") {
      this.#probeAtMs = monotonicMs + this.#limits.probeMs;
      this.#enter("halfOpen", this.#reason);
    }
    return true;
  }

  tick(monotonicMs: number): void {
    if (this.#state !== "closed") return;
    const { unansweredMax, stallMs } = this.#limits;
    if (monotonicMs >= this.#graceEndsMs) {
      this.#enter("open", "there is no connection to it");
    } else if (this.#unanswered >= unansweredMax) {
      const silentMs = monotonicMs - this.#unansweredSinceMs;
      if (this.#lost < unansweredMax && silentMs < stallMs) return;
      this.#probeAtMs = monotonicMs + this.#limits.probeMs;
      const count = `${this.#unanswered} calls in a row`;
      this.#enter("open", `it answered none of ${count} for ${Math.round(silentMs)} ms`);
    }
  }

  /** To be called when an attempt to connect begins. If the circuit is open, its hello is the probe. */
  dialled(monotonicMs: number): void {
    if (!this.#wasDialled) this.#graceEndsMs = monotonicMs + this.#limits.newcomerMs;
    this.#wasDialled = true;
    if (this.#state === "open") this.#enter("halfOpen", this.#reason);
  }

  /** To be called when the peer has answered the hello. */
  connected(): void {
    this.#hasSession = true;
    this.#wasConnected = true;
    this.#graceEndsMs = Number.POSITIVE_INFINITY;
    this.#forget();
    this.#enter("closed", "");
  }

  /** To be called when the session broke or an attempt has failed. */
  disconnected(monotonicMs: number, reason: string): void {
    const broke = this.#hasSession;
    this.#hasSession = false;
    this.#forget();
    if (this.#state !== "closed") this.#enter("open", reason);
    else if (broke) this.#graceEndsMs = monotonicMs + this.#limits.graceMs;
    else if (this.#wasConnected || monotonicMs >= this.#graceEndsMs) this.#enter("open", reason);
  }

  /** To be called when a call was sent. */
  sent(monotonicMs: number): void {
    if (this.#unanswered++ === 0) this.#unansweredSinceMs = monotonicMs;
  }

  /** To be called when the transport has refused that call. */
  unsent(): void {
    if (this.#unanswered > 0) this.#unanswered--;
  }

  /** To be called when a call was answered, in time or late. */
  replied(): void {
    this.#forget();
    if (this.#hasSession) this.#enter("closed", "");
  }

  /**
   * To be called when a call that was sent at `sentMs` got no reply within its deadline. It does not count if the peer
   * has answered since it was sent.
   */
  lost(sentMs: number): void {
    if (this.#unanswered > 0 && sentMs >= this.#unansweredSinceMs) this.#lost++;
    if (this.#state === "halfOpen" && this.#hasSession) this.#enter("open", this.#reason);
  }

  /** To be called when this process stood still. Calls that had no reply meanwhile do not count. */
  forgive(monotonicMs: number): void {
    this.#forget();
    if (Number.isFinite(this.#graceEndsMs)) {
      this.#graceEndsMs = Math.max(this.#graceEndsMs, monotonicMs + this.#limits.graceMs);
    }
  }

  #forget(): void {
    this.#unanswered = 0;
    this.#lost = 0;
  }

  #enter(state: CircuitState, reason: string): void {
    this.#reason = reason;
    if (state === this.#state) return;
    this.#state = state;
    this.#onChange(state, reason);
  }
}
