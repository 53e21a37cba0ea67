import { assert, TRAFFIC } from "@coterie/core";
import { LOOP_TARGET_MS } from "./load-meter.ts";

const { permitsMin, tickMs } = TRAFFIC.gate;

/** So many permits are there in any case. */
const SURE = permitsMin / 4;
/** With a longer queue, the least limit falls in proportion. A request passes several queues, some more than once. */
const LONG_QUEUE_MS = 40;
/** A calm tick leaves room for this many times the running work, plus `permitsMin`. */
const GROWTH = 1.125;
/**
 * Without calm ticks, the limit falls by half in this time. A far replica needs about as long to say that it is idle.
 */
const HALF_LIFE_MS = 250;
/** A request holds at most so many permits, so that small ones can run beside it. */
const HELD_MAX = permitsMin / 2;
/** A request that joins the next batch of its key holds this share of its permits. */
const BATCHED_SHARE = 1 / 8;
/** Large requests stop the growth of the limit for at most so many ticks. */
const UNSEEN_TICKS_MAX = 8;
/** To pass over this many rows, or to carry this many bytes, costs about as much as one small request. */
const PERMIT = { rows: 32, bytes: 8 * 1024 };

/** The permits of a request that passes over these rows, tombstones too, and carries these bytes. */
export function permitsFor(rows: number, bytes: number): number {
  return 1 + Math.floor(rows / PERMIT.rows + bytes / PERMIT.bytes);
}

/**
 * How much work a node runs at a time. Links and shards work in order of arrival, so whatever runs delays all that
 * comes later. Therefore a node runs only as much as keeps it busy.
 *
 * While nothing is busy, each tick adds room, however long the requests take. Otherwise the limit falls to
 * `permitsMin`, which keeps frames and commits efficient. It falls further only if even that makes long queues.
 *
 * In an overload, a calm tick may only mean that the replicas have not yet reported the latest work. Their report takes
 * about as long as a request. So soon after a peer was busy, the limit at most doubles in that time. Pure.
 */
export class Permits {
  #limit = permitsMin;
  #taken = 0;
  /** The work of large requests beyond the permits that they hold. It needs some ticks to show in a queue. */
  #unseenTicks = 0;

  static heldFor(permits: number, joinsBatch: boolean): number {
    return Math.min(permits, HELD_MAX) * (joinsBatch ? BATCHED_SHARE : 1);
  }

  get limit(): number {
    return this.#limit;
  }

  get hasRoom(): boolean {
    return this.#taken < this.#limit;
  }

  /** Whether so much runs that the limit could matter. */
  get needsTicks(): boolean {
    return this.#taken >= SURE;
  }

  take(held: number, permits: number): void {
    this.#taken += held;
    if (permits <= HELD_MAX) return;
    const ticks = (permits - HELD_MAX) / permitsMin;
    this.#unseenTicks = Math.min(UNSEEN_TICKS_MAX, this.#unseenTicks + ticks);
  }

  giveBack(held: number): void {
    this.#taken -= held;
    assert(this.#taken >= 0, "only permits that were taken are given back");
  }

  /**
   * `sinceLastMs` is 0 for the first tick of a series. `queueMs`: see `Busy`. It is 0 if nothing is busy.
   * `doublingMs`: the limit needs at least this time to double. With 0, it grows freely.
   */
  tick(sinceLastMs: number, queueMs: number, doublingMs = 0): void {
    this.#unseenTicks = Math.max(0, this.#unseenTicks - 1);
    // A late tick shows a queue that may be about to stand.
    const isPrompt = sinceLastMs > 0 && sinceLastMs < tickMs + LOOP_TARGET_MS;
    const most = doublingMs > 0 ? this.#limit * 2 ** (sinceLastMs / doublingMs) : Infinity;
    const grown = GROWTH * Math.min(this.#limit, this.#taken) + permitsMin;
    const wanted =
      queueMs === 0 && isPrompt && this.#unseenTicks === 0
        ? Math.max(permitsMin, Math.min(grown, most))
        : Math.max(SURE, permitsMin * Math.min(1, LONG_QUEUE_MS / queueMs));
    const kept = sinceLastMs > 0 ? this.#limit * 2 ** (-sinceLastMs / HALF_LIFE_MS) : 0;
    this.#limit = Math.max(wanted, kept);
  }
}
