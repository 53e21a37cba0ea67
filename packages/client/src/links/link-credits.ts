import { type Clock, fraction, type Random, type Timer, type Timers, TRAFFIC } from "@coterie/core";
import { CallLine, type Waiter } from "./call-line.ts";

const ANY = Number.POSITIVE_INFINITY;
/** With more buckets than this, those without calls are forgotten. */
const LANES_KEPT = 64;

export interface LinkCreditsParts {
  readonly clock: Clock;
  readonly timers: Timers;
  readonly random: Random;
  /** The most that the session carries at once. */
  readonly callsMax: number;
  /** What a call takes at the node, on average. */
  readonly latencyMs: () => number;
}

/** The calls of one bucket at one node. */
class Lane {
  readonly line = new CallLine();
  running = 0;
  /** What the node has said with its last reply. Undefined: that is too long ago to count. */
  credits: number | undefined;
  /** From 0 to 1, drawn for each call that ends. It rounds the credits, and spreads the pauses of many clients. */
  lot = 0.5;
  endedMs = Number.NEGATIVE_INFINITY;
  refusedUntilMs = Number.NEGATIVE_INFINITY;
}

/**
 * How many calls of each bucket a client may have running at one node, and the lines of those that wait. A call that
 * waits here costs the node nothing, and can be refused without doubt.
 *
 * A bucket without calls has the credits that the node's hello has named. Each reply names them anew. Pure.
 */
export class LinkCredits {
  readonly #parts: LinkCreditsParts;
  readonly #lanes = new Map<string, Lane>();
  /** The lanes in which calls may be waiting. */
  readonly #waiting = new Set<Lane>();
  #running = 0;
  #firstCredits = ANY;
  #openedMs = 0;
  /** See `window` of `ConnectResponse`. */
  #window = ANY;
  #timer: { readonly timer: Timer; readonly dueMs: number } | undefined;

  constructor(parts: LinkCreditsParts) {
    this.#parts = parts;
  }

  /** Whether the node has more work than it can do. A hedge would only add to it. */
  get isLimited(): boolean {
    return this.#window !== ANY;
  }

  /** The calls of a bucket that run or wait. */
  callsOf(bucket: string): number {
    const lane = this.#lanes.get(bucket);
    return lane === undefined ? 0 : lane.running + lane.line.length;
  }

  get lines(): CallLine[] {
    return Array.from(this.#waiting, ({ line }) => line);
  }

  /** About how long a new call would wait. 0 if it may begin at once. */
  waitMs(bucket: string, monotonicMs: number): number {
    const lane = this.#laneOf(bucket);
    if (lane.line.length === 0 && monotonicMs >= this.#opensAtMs(lane)) return 0;
    const credits = Math.min(lane.credits ?? ANY, lane.running || 1);
    return ((lane.line.length + 1) * (this.#parts.latencyMs() + 1)) / credits;
  }

  enter(bucket: string, waiter: Waiter, monotonicMs: number): CallLine {
    const lane = this.#laneOf(bucket);
    lane.line.enter(waiter);
    this.#waiting.add(lane);
    this.#serveAt(this.#opensAtMs(lane), monotonicMs);
    return lane.line;
  }

  /** To be called with each hello. A node that names no credits takes any number of calls. */
  begin(credits: number | undefined, monotonicMs: number): void {
    this.#firstCredits = credits ?? ANY;
    this.#openedMs = monotonicMs;
    for (const lane of this.#lanes.values()) lane.credits = undefined;
  }

  /** To be called for each frame of the node. */
  tell(window: number | undefined, monotonicMs: number): void {
    const before = this.#window;
    this.#window = window !== undefined && window > 0 ? window : ANY;
    if (before < 1 && this.#window > before) this.#serve(monotonicMs);
  }

  callBegan(bucket: string): void {
    this.#laneOf(bucket).running++;
    this.#running++;
  }

  /** `reply` is undefined if none came. One that names no credits has those of its frame. */
  callEnded(
    bucket: string,
    reply: { readonly credits?: number | undefined } | undefined,
    monotonicMs: number,
  ): void {
    const lane = this.#laneOf(bucket);
    lane.running--;
    this.#running--;
    lane.endedMs = monotonicMs;
    if (reply !== undefined) lane.credits = reply.credits || this.#window;
    if (this.isLimited) lane.lot = fraction(this.#parts.random);
    if (this.#waiting.size > 0) this.#serve(monotonicMs);
    if (lane.running + lane.line.length > 0) return;
    // What a busy node has said of this bucket stays better than the figure in its frames.
    if (reply?.credits) lane.credits = Math.min(reply.credits, this.#firstCredits);
    else if (lane.credits! >= 1) lane.credits = undefined;
  }

  /** To be called when the node has refused a call because of its load. */
  noteRefusal(bucket: string, untilMs: number): void {
    const lane = this.#laneOf(bucket);
    lane.refusedUntilMs = Math.max(untilMs, lane.refusedUntilMs);
  }

  /** Makes all waiting calls choose their node again. */
  dissolve(): void {
    const { lines } = this;
    this.#waiting.clear();
    this.#timer?.timer.cancel();
    this.#timer = undefined;
    for (const line of lines) line.dissolve();
  }

  /** When the next call of a lane may begin. Infinite if a running one must end first. */
  #opensAtMs({ running, credits: told, lot, endedMs, refusedUntilMs }: Lane): number {
    const credits = told ?? Math.min(this.#firstCredits, this.#window);
    const isFull = running >= Math.max(1, Math.floor(credits + lot));
    if (isFull || this.#running >= this.#parts.callsMax) return Number.POSITIVE_INFINITY;
    // A later frame may have shortened the pause. A new session begins with one, or it would take more than an old one.
    const share = Math.max(credits, this.#window);
    const pauseMs = share < 1 ? this.#parts.latencyMs() * (1 / share - 1) * (0.5 + lot) : -ANY;
    return Math.max(
      refusedUntilMs,
      Math.max(endedMs, this.#openedMs) + Math.min(TRAFFIC.sdk.pauseMsMax, pauseMs),
    );
  }

  /** If the session is full, the bucket with the fewest running calls gets the next place. */
  #serve(monotonicMs: number): void {
    for (;;) {
      let next: Lane | undefined;
      for (const lane of this.#waiting) {
        const opensAtMs = this.#opensAtMs(lane);
        if (lane.line.length === 0) this.#waiting.delete(lane);
        else if (opensAtMs > monotonicMs) this.#serveAt(opensAtMs, monotonicMs);
        else if (next === undefined || lane.running < next.running) next = lane;
      }
      if (next === undefined) return;
      next.line.beginNext(monotonicMs);
    }
  }

  #serveAt(dueMs: number, monotonicMs: number): void {
    if (dueMs >= (this.#timer?.dueMs ?? Number.POSITIVE_INFINITY)) return;
    this.#timer?.timer.cancel();
    const timer = this.#parts.timers.after(Math.max(1, dueMs - monotonicMs), () => {
      this.#timer = undefined;
      this.#serve(this.#parts.clock.monotonicMs());
    });
    this.#timer = { timer, dueMs };
  }

  #laneOf(bucket: string): Lane {
    const known = this.#lanes.get(bucket);
    if (known !== undefined) return known;
    if (this.#lanes.size >= LANES_KEPT)
      for (const [name, { running, line }] of this.#lanes)
        if (running + line.length === 0) this.#lanes.delete(name);
    const lane = new Lane();
    this.#lanes.set(bucket, lane);
    return lane;
  }
}
