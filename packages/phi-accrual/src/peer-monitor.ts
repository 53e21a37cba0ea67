import {
  type Clock,
  checkOptions,
  OPTION,
  type OptionRules,
  optionsFor,
  systemClock,
  systemTimers,
  type Timer,
  type Timers,
} from "@coterie/core";
import {
  DETECTOR_RULES,
  FailureDetector,
  type FailureDetectorOptions,
} from "./failure-detector.ts";
import { outageMsOf } from "./phi-accrual.ts";

/** The options of a `PeerMonitor`. Only the interval has no default. */
export interface PeerMonitorOptions extends FailureDetectorOptions {
  /** Default: those of the event loop. */
  readonly timers?: Pick<Timers, "after">;
}

const RULES: OptionRules<PeerMonitorOptions> = {
  ...DETECTOR_RULES,
  timers: OPTION.withMethods("after"),
};

/** More checks report a silence sooner, and wake the process more often. */
const CHECKS_PER_INTERVAL = 4;

type PeerEvent = "up" | "down";
type Listener = (peer: string) => void;

/**
 * Tells when peers come up and go down, from their heartbeats.
 *
 * It does not blame peers for its own pauses. While this process stands still, their heartbeats wait in a queue. So the
 * detector runs on a clock that stops when a check is overdue, and goes on when the process does.
 */
export class PeerMonitor {
  readonly #detector: FailureDetector;
  readonly #clock: Pick<Clock, "monotonicMs">;
  readonly #timers: Pick<Timers, "after">;
  readonly #checkEveryMs: number;
  readonly #outageMs: number;
  readonly #heardMs = new Map<string, number>();
  readonly #listeners = { up: new Set<Listener>(), down: new Set<Listener>() };
  /** `awaited`: it is watched, but has not been heard yet. */
  readonly #states = new Map<string, PeerEvent | "awaited">();
  /** Set only while a peer can go down. */
  #timer: Timer | undefined;
  #dueMs = Number.POSITIVE_INFINITY;
  #pausedMs = 0;
  #isClosed = false;

  constructor(options: PeerMonitorOptions) {
    checkOptions("PeerMonitor", options, RULES, ["heartbeatIntervalMs"]);
    this.#clock = options.clock ?? systemClock;
    this.#timers = options.timers ?? systemTimers;
    this.#checkEveryMs = options.heartbeatIntervalMs / CHECKS_PER_INTERVAL;
    this.#outageMs = outageMsOf(options);
    this.#detector = new FailureDetector({
      ...optionsFor<FailureDetectorOptions>(DETECTOR_RULES, options),
      clock: { monotonicMs: () => this.#awakeMs() },
    });
  }

  /** The peers that are up, in the order in which they became known. */
  get up(): string[] {
    return [...this.#states.keys()].filter((peer) => this.isUp(peer));
  }

  /** Whether the last event of this peer was `up`. */
  isUp(peer: string): boolean {
    return this.#states.get(peer) === "up";
  }

  /** `up`: a peer is heard for the first time, or again. `down`: its phi has reached the threshold. */
  on(event: "up" | "down", listener: (peer: string) => void): this {
    this.#listenersOf(event, listener).add(listener);
    return this;
  }

  off(event: "up" | "down", listener: (peer: string) => void): this {
    this.#listenersOf(event, listener).delete(listener);
    return this;
  }

  /** To be called when anything arrives from the peer. Any text can name a peer. */
  heartbeat(peer: string): void {
    if (!this.#hear(peer) || this.isUp(peer)) return;
    this.#become(peer, "up");
  }

  /** Begins to wait for a peer, so that it is reported `down` also if it is never heard. */
  watch(peer: string): void {
    if (!this.#states.has(peer) && this.#hear(peer)) this.#states.set(peer, "awaited");
  }

  /** Ends the watch of a peer without an event, and frees its samples. */
  forget(peer: string): void {
    this.#states.delete(peer);
    this.#heardMs.delete(peer);
    this.#detector.forget(peer);
  }

  /** Stops the timer, which keeps a process alive while a peer is up. There are no events after this. */
  close(): void {
    this.#isClosed = true;
    this.#timer?.cancel();
    for (const peer of this.#states.keys()) this.forget(peer);
  }

  /** Returns false if the monitor is closed. */
  #hear(peer: string): boolean {
    if (typeof peer !== "string")
      throw new TypeError(`the name of a peer must be a string, not of type ${typeof peer}`);
    if (this.#isClosed) return false;
    // An outage says nothing of the peer's rhythm. As a sample, it would delay the report of the next one.
    const nowMs = this.#awakeMs();
    if (nowMs - (this.#heardMs.get(peer) ?? nowMs) > this.#outageMs) this.#detector.forget(peer);
    this.#heardMs.set(peer, nowMs);
    this.#detector.heartbeat(peer);
    if (this.#timer === undefined) this.#schedule();
    return true;
  }

  #schedule(): void {
    this.#dueMs = this.#clock.monotonicMs() + this.#checkEveryMs;
    this.#timer = this.#timers.after(this.#checkEveryMs, () => this.#check());
  }

  #check(): void {
    this.#awakeMs();
    this.#timer = undefined;
    this.#dueMs = Number.POSITIVE_INFINITY;
    // Scheduled first, so that a listener that throws does not end the checks.
    if ([...this.#states.values()].some((state) => state !== "down")) this.#schedule();
    for (const [peer, state] of this.#states) {
      if (state !== "down" && !this.#detector.isAlive(peer)) this.#become(peer, "down");
    }
  }

  /** The time without the pauses of this process. A pause is the time by which a check is overdue. */
  #awakeMs(): number {
    const nowMs = this.#clock.monotonicMs();
    if (nowMs > this.#dueMs) {
      this.#pausedMs += nowMs - this.#dueMs;
      this.#dueMs = nowMs;
    }
    return nowMs - this.#pausedMs;
  }

  #become(peer: string, event: PeerEvent): void {
    this.#states.set(peer, event);
    for (const listener of [...this.#listeners[event]]) if (!this.#isClosed) listener(peer);
  }

  #listenersOf(event: PeerEvent, listener: Listener): Set<Listener> {
    if (event !== "up" && event !== "down")
      throw new RangeError(`there is no event "${event}": use "up" or "down"`);
    if (typeof listener !== "function") throw new TypeError("a listener must be a function");
    return this.#listeners[event];
  }
}
