import type { Clock, Timer, Timers } from "@coterie/core";
import type { Peers } from "../cluster/peers.ts";
import type { Turn } from "./bulkheads.ts";

/** A request with this many places is large: it has 8 keys, or 112 KiB. */
export const LARGE_PLACES = 8;
/** The places of all running ones: 2 to 8 MiB, or one to five transactions of 100 keys. A larger one runs alone. */
const PLACES = { min: 128, max: 512 };
/** There are more places while requests end within this time and these round trips, and fewer while they do not. */
const PROMPT = { ms: 250, trips: 8 };
/** The weight of the latest request in the average time of a request. */
const NEWEST = 1 / 4;
/** A request is begun only if this many times the average is left of its time. */
const RESERVE = 3;
/** The average is not used if no request has ended for this long. So one slow moment does not refuse all later ones. */
const OUTDATED_MS = 1_000;

interface Waiting {
  readonly turn: Turn;
  readonly deadlineMs: number;
  readonly timer: Timer;
}

/**
 * Lets a few large requests for linearizable keys run at a time. Their bytes are copied to each replica in each round,
 * and a round that is slow is repeated. So if a burst ran at once, all of it would end late, and in doubt. The others
 * wait here, where a refusal leaves no doubt. Buckets take turns.
 */
export class LargeRequests {
  readonly #clock: Clock;
  readonly #timers: Timers;
  readonly #peers: Pick<Peers, "longestRoundTripMs">;
  /** The bucket whose turn it is comes first. No queue is empty. */
  readonly #queues = new Map<string, Set<Waiting>>();
  #places = PLACES.min;
  #taken = 0;
  #tookMs = 0;
  #endedMs = Number.NEGATIVE_INFINITY;

  constructor(clock: Clock, timers: Timers, peers: Pick<Peers, "longestRoundTripMs">) {
    this.#clock = clock;
    this.#timers = timers;
    this.#peers = peers;
  }

  /** Begins the request when there is room for it. Returns whether it has to wait. */
  enter(bucket: string, turn: Turn, deadlineMs: number): boolean {
    if (this.#queues.size === 0 && this.#hasRoomFor(turn)) {
      this.#begin(turn, deadlineMs);
      return false;
    }
    const queue = this.#queues.get(bucket) ?? new Set();
    const timer = this.#timers.after(Math.max(0, turn.untilMs - this.#clock.monotonicMs()), () => {
      queue.delete(waiting);
      if (queue.size === 0) this.#queues.delete(bucket);
      turn.refuse();
      this.#advance();
    });
    const waiting = { turn, deadlineMs, timer };
    this.#queues.set(bucket, queue.add(waiting));
    return true;
  }

  #hasRoomFor({ places }: Turn): boolean {
    return this.#taken === 0 || this.#taken + places <= this.#places;
  }

  #begin(turn: Turn, deadlineMs: number): void {
    const beganMs = this.#clock.monotonicMs();
    const isRecent = beganMs - this.#endedMs < OUTDATED_MS;
    if (isRecent && deadlineMs - beganMs < RESERVE * this.#tookMs) {
      turn.refuse();
      return;
    }
    this.#taken += turn.places;
    turn.begin(() => {
      this.#taken -= turn.places;
      this.#adapt(turn, this.#clock.monotonicMs() - beganMs);
      this.#advance();
    });
  }

  #adapt({ places }: Turn, tookMs: number): void {
    this.#endedMs = this.#clock.monotonicMs();
    this.#tookMs += NEWEST * (tookMs - this.#tookMs);
    if (tookMs > PROMPT.ms + PROMPT.trips * this.#peers.longestRoundTripMs)
      this.#places = Math.max(PLACES.min, this.#places - places);
    else if (this.#queues.size > 0) this.#places = Math.min(PLACES.max, this.#places + places / 4);
  }

  #advance(): void {
    // A bucket that is set again comes last, and is visited again.
    for (const [bucket, queue] of this.#queues) {
      const next: Waiting = queue.values().next().value!;
      if (!this.#hasRoomFor(next.turn)) return;
      next.timer.cancel();
      queue.delete(next);
      this.#queues.delete(bucket);
      if (queue.size > 0) this.#queues.set(bucket, queue);
      this.#begin(next.turn, next.deadlineMs);
    }
  }
}
