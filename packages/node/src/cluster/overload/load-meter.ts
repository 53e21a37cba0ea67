import type { Clock, NodeId, Timers } from "@coterie/core";
import { TRAFFIC } from "@coterie/core";
import type { Busy } from "../peers/peer-load.ts";

/** A timer that fires later than this has waited behind other work. */
export const LOOP_TARGET_MS = 5;
/** The same for the answer of a shard, beyond its syncs. A read of cold pages takes some milliseconds by itself. */
const SHARD_TARGET_MS = 20;
/** A question without an answer after this time may hang at a disk. That is no load. */
const HANGS_MS = 1_000;
/** The event loop is timed once in so many calls, so that a quiet node sets few timers. */
const SAMPLE_CALLS = 16;

/**
 * The *standing delay* of one queue, as in CoDel (Nichols and Jacobson, 2012). A queue that runs empty now and then
 * only smooths bursts. It stands if all its work has waited longer than a target, for `gate.standingMs`.
 */
class StandingDelay {
  readonly #targetMs: number;
  #sinceMs = Number.POSITIVE_INFINITY;
  #queueMs = 0;
  /** Without further samples, the queue counts as empty from this time on. */
  #untilMs = 0;

  constructor(targetMs: number) {
    this.#targetMs = targetMs;
  }

  note(waitedMs: number, monotonicMs: number): void {
    const beganMs = monotonicMs - waitedMs;
    if (waitedMs < this.#targetMs) this.#sinceMs = Number.POSITIVE_INFINITY;
    else if (beganMs > this.#untilMs || beganMs < this.#sinceMs) this.#sinceMs = beganMs;
    this.#queueMs = monotonicMs - this.#sinceMs >= TRAFFIC.gate.standingMs ? waitedMs : 0;
    this.#untilMs = monotonicMs + waitedMs + TRAFFIC.gate.standingMs;
  }

  at(monotonicMs: number): number {
    return monotonicMs < this.#untilMs ? this.#queueMs : 0;
  }
}

/**
 * Measures how long work waits for the event loop and for the shards of this node. Only that is load. The time of a
 * whole request is no measure, because it includes distance and syncs, which any number of requests can share.
 */
export class LoadMeter {
  readonly #self: NodeId;
  readonly #clock: Clock;
  readonly #timers: Timers;
  readonly #questionWaitMs: (monotonicMs: number) => number;
  readonly #loop = new StandingDelay(LOOP_TARGET_MS);
  readonly #shards = new StandingDelay(SHARD_TARGET_MS);
  #calls = 0;
  /** When the timer that times the event loop is due. Infinite without one. */
  #dueMs = Number.POSITIVE_INFINITY;

  /** `questionWaitMs`: how long a range or a scan has waited for its shard so far. */
  constructor(
    self: NodeId,
    clock: Clock,
    timers: Timers,
    questionWaitMs: (monotonicMs: number) => number,
  ) {
    this.#self = self;
    this.#clock = clock;
    this.#timers = timers;
    this.#questionWaitMs = questionWaitMs;
  }

  /** Undefined if no queue of this node stands. A busy event loop also delays the answers of the shards. */
  get busy(): Busy | undefined {
    const monotonicMs = this.#clock.monotonicMs();
    const lagMs = monotonicMs - this.#dueMs;
    if (lagMs >= LOOP_TARGET_MS) this.#loop.note(lagMs, monotonicMs);
    // Behind costly questions, the next answer may be seconds away. The permits must not grow until then.
    const waitMs = this.#questionWaitMs(monotonicMs);
    if (waitMs >= SHARD_TARGET_MS && waitMs < HANGS_MS) this.#shards.note(waitMs, monotonicMs);
    const loopMs = this.#loop.at(monotonicMs);
    const queueMs = Math.max(loopMs, this.#shards.at(monotonicMs));
    if (queueMs === 0) return undefined;
    return {
      what: `${loopMs > 0 ? "the event loop" : "a shard"} of ${this.#self}`,
      queueMs,
      isOwn: true,
    };
  }

  /** To be called for each call of a client or a peer. */
  noteCall(): void {
    if (++this.#calls % SAMPLE_CALLS === 0 && !Number.isFinite(this.#dueMs)) this.#timeLoop();
  }

  /** To be called with the time that some work has waited for its shard, without syncs. */
  noteShardWait(queueMs: number, monotonicMs: number): void {
    this.#shards.note(queueMs, monotonicMs);
  }

  #timeLoop(): void {
    this.#dueMs = this.#clock.monotonicMs() + TRAFFIC.gate.tickMs;
    this.#timers.after(TRAFFIC.gate.tickMs, () => {
      const monotonicMs = this.#clock.monotonicMs();
      const lagMs = monotonicMs - this.#dueMs;
      this.#loop.note(lagMs, monotonicMs);
      this.#dueMs = Number.POSITIVE_INFINITY;
      if (lagMs >= LOOP_TARGET_MS) this.#timeLoop();
    });
  }
}
