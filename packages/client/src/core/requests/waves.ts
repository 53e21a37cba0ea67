import { type Clock, RecentPeak, type Timer, type Timers } from "@coterie/core";
import type { CallResult } from "@coterie/peer-session";
import {
  type ClientCall,
  type ClientReply,
  weighClientCall,
  weighClientReply,
} from "@coterie/wire";
import { LatencyWindow } from "./latency-window.ts";

/** Reads and writes are judged apart. So a read never waits because the disks are slow for writes. */
export type CallKind = "reads" | "writes";

/** A session in which calls can wait. */
interface WaveLink {
  readonly inFlight: number;
  readonly queued: number;
  release(): void;
}

/** Calls that leave together. */
export interface Wave {
  readonly links: Set<WaveLink>;
  /** Those of its calls that have no result yet. */
  calls: number;
  /** When it leaves at the latest, or when it has left. */
  leavesMs: number;
}

/** With this many calls, a frame is worth its cost. With more, the other nodes would be idle during a burst. */
export const FULL_FRAME_CALLS = 32;
/** A wave leaves when it has this many calls for each one that the nodes still work on. */
const CALLS_PER_UNANSWERED = 2;
/** The nodes count as congested if a typical call spends this long in their queues. */
const CONGESTED_MS = 5;
/** A wave waits for at most this many times that time. Most answers to the last wave have come by then. */
const WAIT_FACTOR = 2;
const WAIT_MS_MAX = 200;
/** The share of its time that a call may wait. */
const WAIT_SHARE = 0.1;
/** A larger call or reply costs more than its frame, and takes long even without a queue. */
const SMALL_BYTES = 8 * 1024;
/** Without a queue, a call may take this many times as long as the fastest one: it may wait for two slow commits. */
const USUAL_FACTOR = 4;
/** The fastest answer counts for this time, up to twice as long. A route or a disk may become slower for good. */
const FASTEST_WINDOW_MS = 30_000;

/**
 * While the nodes are congested, a busy client sends its calls in *waves*. New calls wait in their sessions until most
 * earlier ones are answered, and then leave for all nodes at once. They would have waited in the queues of the nodes
 * anyway. Now they share frames, wake-ups and commits. This is Nagle's algorithm of TCP, for all sessions together.
 *
 * It saves nine nodes without cells a fifth of their CPU (docs/internals/hot-path.md). A call waits only if most recent
 * calls of its kind have spent time in queues. So none waits on an idle cluster, or because a few are slow.
 */
export class Waves {
  readonly #clock: Clock;
  readonly #timers: Timers;
  readonly #callsMin: number;
  readonly #queueTimes = { reads: new LatencyWindow(0), writes: new LatencyWindow(0) };
  /** The calls without a result, those of `#next` included. */
  #calls = 0;
  #next: Wave | undefined;
  #timer: Timer | undefined;
  #looksSoon = false;

  /** A client with up to `callsMin` calls cannot fill frames, and sends each at once. */
  constructor(clock: Clock, timers: Timers, callsMin: number) {
    this.#clock = clock;
    this.#timers = timers;
    this.#callsMin = callsMin;
  }

  /** Whether the client has enough calls to fill frames. */
  get isBusy(): boolean {
    return this.#calls > this.#callsMin;
  }

  /** Notes a new call. Returns the wave for which it must wait, if any. Each call needs an `end`. */
  begin(link: WaveLink, kind: CallKind, timeoutMs: number, monotonicMs: number): Wave | undefined {
    const { medianMs } = this.#queueTimes[kind];
    if (++this.#calls <= this.#callsMin || medianMs < CONGESTED_MS) return undefined;
    // With so many calls for one node, its frames are full without waiting.
    if (link.inFlight + link.queued >= 2 * FULL_FRAME_CALLS) return undefined;
    this.#next ??= { links: new Set(), calls: 0, leavesMs: Number.POSITIVE_INFINITY };
    const wave = this.#next;
    wave.links.add(link);
    wave.calls++;
    const waitMs = Math.min(WAIT_FACTOR * medianMs, WAIT_MS_MAX, WAIT_SHARE * timeoutMs);
    if (monotonicMs + waitMs < wave.leavesMs) {
      wave.leavesMs = monotonicMs + waitMs;
      this.#timer?.cancel();
      this.#timer = this.#timers.after(waitMs, this.#send);
    }
    this.#lookSoon();
    return wave;
  }

  /** Notes the result of a call. `queuedMs`: see `QueueMeter`. Undefined if the result says nothing about that. */
  end(wave: Wave | undefined, kind: CallKind, queuedMs: number | undefined): void {
    this.#calls--;
    if (wave !== undefined) wave.calls--;
    if (queuedMs !== undefined) this.#queueTimes[kind].add(queuedMs);
    if (this.#next !== undefined) this.#lookSoon();
  }

  /** Decides at the end of the turn, because the answers of this turn will cause further calls. */
  #lookSoon(): void {
    if (this.#looksSoon) return;
    this.#looksSoon = true;
    this.#timers.endOfTurn(this.#look);
  }

  readonly #look = (): void => {
    this.#looksSoon = false;
    if (this.#next === undefined) return;
    const { calls, links } = this.#next;
    const isLargeEnough =
      calls >= CALLS_PER_UNANSWERED * (this.#calls - calls) ||
      calls >= FULL_FRAME_CALLS * links.size;
    if (isLargeEnough) this.#send();
  };

  readonly #send = (): void => {
    const wave = this.#next!;
    this.#next = undefined;
    this.#timer!.cancel();
    wave.leavesMs = this.#clock.monotonicMs();
    for (const link of wave.links) link.release();
  };
}

/**
 * Estimates how long a call to one node has spent in queues. It compares the call with the fastest recent one of its
 * kind. So a far node or a slow disk does not look like a queue.
 */
export class QueueMeter {
  /** In calls per millisecond, so that the peak is the fastest call. */
  readonly #speeds = {
    reads: new RecentPeak(FASTEST_WINDOW_MS),
    writes: new RecentPeak(FASTEST_WINDOW_MS),
  };

  /** Undefined for a call that has failed. The wait for a wave does not count, or waves would keep themselves going. */
  queuedMs(
    result: CallResult<ClientReply>,
    kind: CallKind,
    wave: Wave | undefined,
    monotonicMs: number,
  ): number | undefined {
    if (result.type !== "reply" || result.reply.body.case === "error") return undefined;
    if (weighClientReply(result.reply) >= SMALL_BYTES) return 0;
    const speed = this.#speeds[kind];
    // A call may leave before its wave. So only its whole latency is sure not to be too short.
    speed.note(1 / result.latencyMs, monotonicMs);
    const tookMs = wave === undefined ? result.latencyMs : monotonicMs - wave.leavesMs;
    const fastestMs = 1 / speed.at(monotonicMs);
    return tookMs > USUAL_FACTOR * fastestMs ? tookMs - fastestMs : 0;
  }
}

/** Undefined for calls that gain little from sharing a frame, such as a page of a range. They join no wave. */
export function kindOf(call: ClientCall): CallKind | undefined {
  if (weighClientCall(call) >= SMALL_BYTES) return undefined;
  const name = call.body.case;
  if (name === "get") return "reads";
  return name === "put" || name === "delete" || name === "update" ? "writes" : undefined;
}
