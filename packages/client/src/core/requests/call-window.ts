import { type Clock, fraction, type Random, type Timer, type Timers } from "@coterie/core";
import { TRAFFIC } from "@coterie/core/internal";
import type { PeerHealth } from "@coterie/peer-session/internal";
import { CallLine, type Waiter } from "./call-line.ts";

/** If the node is heard but ends no call for this time, twice as many may begin. It may wait for a silent replica. */
const DOUBLING_MS = 250;

export interface CallWindowParts {
  readonly clock: Clock;
  readonly timers: Timers;
  readonly random: Random;
  /** The most that the session carries at once. */
  readonly callsMax: number;
  /** The calls that the node has not answered yet. */
  readonly running: () => number;
  readonly health: Pick<PeerHealth, "latency" | "silentMs">;
}

/**
 * How many calls a client may have running at one node, and the line of those that wait. The node tells the window with
 * its answers. A call that waits here costs the node nothing, and can be refused without doubt.
 */
export class CallWindow {
  readonly line = new CallLine();
  readonly #parts: CallWindowParts;
  /** Below 1, the client pauses between its calls. */
  #told = Number.POSITIVE_INFINITY;
  /** Like the congestion window of TCP in its slow start. Infinite for a node that knows no windows. */
  #grown = Number.POSITIVE_INFINITY;
  #grownMs = 0;
  #session: "none" | "open" | "broken" = "none";
  /** When the last frame of the node came. */
  #heardMs = 0;
  /** From 0 to 1, drawn for each call that ends. It rounds the window, and spreads the pauses of many clients. */
  #lot = 0.5;
  #endedMs = Number.NEGATIVE_INFINITY;
  #refusal = { bucket: "", untilMs: Number.NEGATIVE_INFINITY };
  #timer: Timer | undefined;

  constructor(parts: CallWindowParts) {
    this.#parts = parts;
  }

  /** Whether the node has more work than it can do. A hedge would only add to it. */
  get isLimited(): boolean {
    return this.#told !== Number.POSITIVE_INFINITY;
  }

  /** About how long a new call would wait in the line. */
  get lineMs(): number {
    const size = Math.min(this.#told, this.#parts.running() || 1);
    return ((this.line.length + 1) * (this.#latencyMs + 1)) / size;
  }

  /** Whether a new call may begin at once. Without a bucket: whether any may. */
  hasRoom(monotonicMs: number, bucket: string = this.#refusal.bucket): boolean {
    if (this.line.length > 0) return false;
    const isRefused = bucket === this.#refusal.bucket && monotonicMs < this.#refusal.untilMs;
    return !isRefused && monotonicMs >= this.#opensAtMs(monotonicMs);
  }

  enter(waiter: Waiter, monotonicMs: number): void {
    this.line.enter(waiter);
    if (this.line.length > 1) return;
    this.#grownMs = monotonicMs;
    this.#arm(monotonicMs);
  }

  leave(waiter: Waiter): void {
    this.line.leave(waiter);
    if (this.line.length === 0) this.#timer?.cancel();
  }

  /** To be called when a session has opened. */
  begin(knowsWindows: boolean, monotonicMs: number): void {
    const { callsAtFirst, callsAfterBreak } = TRAFFIC.sdk;
    const calls = this.#session === "broken" ? callsAfterBreak : callsAtFirst;
    this.#grown = knowsWindows ? calls : Number.POSITIVE_INFINITY;
    this.#session = "open";
    this.#endedMs = monotonicMs;
  }

  /** To be called while there is no session. The node may come back cold, and all its clients with a backlog. */
  end(): void {
    if (this.#session === "open") {
      this.#session = "broken";
      this.#told = Number.POSITIVE_INFINITY;
      if (Number.isFinite(this.#grown)) this.#grown = TRAFFIC.sdk.callsAfterBreak;
    }
    this.line.dissolve();
  }

  /** To be called for each frame of the node. */
  tell(window: number | undefined, monotonicMs: number): void {
    this.#told = window !== undefined && window > 0 ? window : Number.POSITIVE_INFINITY;
    this.#heardMs = monotonicMs;
    if (this.line.length > 0) this.#serve(monotonicMs);
  }

  callEnded(monotonicMs: number): void {
    this.#endedMs = monotonicMs;
    if (this.isLimited) this.#lot = fraction(this.#parts.random);
    const wasFull = this.line.length > 0 || this.#parts.running() + 1 >= this.#grown;
    if (wasFull && this.#session === "open" && this.#grown < this.#told) this.#grown++;
    if (this.line.length === 0) return;
    this.#grownMs = monotonicMs;
    this.#serve(monotonicMs);
  }

  /** To be called when the node has refused a call because of its load. */
  noteRefusal(bucket: string, untilMs: number): void {
    // Nodes of earlier releases tell no window. This is about what they take.
    this.#grown = Math.min(this.#grown, this.#parts.running());
    this.#refusal = { bucket, untilMs: Math.max(untilMs, this.#refusal.untilMs) };
  }

  /** When the window lets the next call begin. Infinite if a running one must end first. */
  #opensAtMs(monotonicMs: number): number {
    const running = this.#parts.running();
    const isIdle = running === 0 && monotonicMs - this.#endedMs > TRAFFIC.sdk.idleMs;
    if (isIdle && this.#session === "open" && Number.isFinite(this.#grown))
      this.#grown = TRAFFIC.sdk.callsAtFirst;
    // Further calls would only wait in the socket of a node that stands still, where they can end in doubt.
    else if (Number.isFinite(this.#grown) && this.#stalledMs(monotonicMs) > TRAFFIC.sdk.stallMs)
      this.#grown = Math.min(this.#grown, Math.max(running, TRAFFIC.sdk.callsAfterBreak));
    const size = Math.max(
      1,
      Math.min(this.#grown, Math.floor(this.#told + this.#lot), this.#parts.callsMax),
    );
    if (running >= size) return Number.POSITIVE_INFINITY;
    if (this.#told >= 1) return 0;
    const pauseMs = this.#latencyMs * (1 / this.#told - 1) * (0.5 + this.#lot);
    return this.#endedMs + Math.min(TRAFFIC.sdk.pauseMsMax, pauseMs);
  }

  get #latencyMs(): number {
    return this.#parts.health.latency.meanMs ?? 0;
  }

  /** For how long the node has owed an answer and sent nothing, beyond a round trip. */
  #stalledMs(monotonicMs: number): number {
    const { health } = this.#parts;
    const silentMs = Math.min(monotonicMs - this.#heardMs, health.silentMs(monotonicMs));
    return silentMs - health.latency.roundTripMs;
  }

  #serve(monotonicMs: number): void {
    if (this.#stalledMs(monotonicMs) > TRAFFIC.sdk.freshMs) this.line.forgetTrend();
    const isOpen = (): boolean =>
      monotonicMs >= Math.max(this.#refusal.untilMs, this.#opensAtMs(monotonicMs));
    while (this.line.length > 0 && isOpen()) this.line.beginNext(monotonicMs);
    if (this.line.length > 0 && (this.#timer === undefined || this.#told < 1))
      this.#arm(monotonicMs);
  }

  #arm(monotonicMs: number): void {
    const opensAtMs = Math.max(this.#refusal.untilMs, this.#opensAtMs(monotonicMs));
    const delayMs = Math.min(DOUBLING_MS, Math.max(1, opensAtMs - monotonicMs));
    this.#timer?.cancel();
    this.#timer = this.#parts.timers.after(delayMs, () => {
      const nowMs = this.#parts.clock.monotonicMs();
      this.#timer = undefined;
      const isDue = nowMs + 1 >= this.#grownMs + DOUBLING_MS && this.#heardMs > this.#grownMs;
      if (isDue && this.#grown < this.#told) {
        this.#grown = Math.min(
          2 * this.#grown + 1,
          2 * Math.max(TRAFFIC.sdk.callsAtFirst, this.#parts.running()),
        );
        this.#grownMs = nowMs;
      }
      this.#serve(nowMs);
    });
  }
}
