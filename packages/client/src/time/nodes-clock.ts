import type { Clock } from "@coterie/core";
import { SECOND_WRITE_MS } from "@coterie/versions";
import type { GetTopologyResponse } from "@coterie/wire";

/** If this machine's two clocks disagree by more than this since a reading, it has slept or its clock was set. */
const JUMP_MS = 500;
/** `SECOND_WRITE_MS` has room for a date that is ahead by this much. */
const EXACT_MS = 100;
/** A reading with a larger error is too vague to date a write. */
const ERROR_MS_MAX = 2_000;
/** Two clocks drift apart by less than this share of the time. */
const DRIFT = 0.001;
/** A date that is behind by no more than this is right: nodes agree on the time no better. */
const BEHIND_MS = 25;

/** Two times between which that of the cluster lies, in milliseconds since the Unix epoch. */
export interface ClusterTime {
  /** A time that has passed. Only what is old by this time may be forgotten. */
  readonly earliestMs: number;
  /** A time that is not before the present one, to date what happens now. */
  readonly latestMs: number;
}

/** This machine's clocks at one moment. */
export interface OwnTime {
  readonly wallMs: number;
  readonly monotonicMs: number;
}

/** The times that a write needs, all from one look at this machine's clocks. */
export interface Now extends OwnTime {
  /** The date of a write that begins now, with a fraction. 0 if the nodes tell no time. */
  readonly dateMs: number;
  /** Whether the nodes must be asked again before a write gets its date. */
  readonly isVague: boolean;
  /** The date, or 0 if that is vague. */
  readonly nodesMs: number;
}

/** A node has read `nodesMs` from its clock at some moment within `tripMs` after `asked`. */
interface Reading {
  readonly nodesMs: number;
  readonly asked: OwnTime;
  readonly tripMs: number;
}

/**
 * Knows the time of the nodes' clocks, whatever this machine's clock shows, and how far off it may be.
 *
 * The date of a write decides which write wins in an `lww` bucket (docs/decisions/0027). A date that is too early would
 * lose against earlier writes, so this clock errs only towards the future. That does no harm while the write has one
 * copy, because a node takes its own time in place of a future one. A second copy waits until the date has passed, and
 * so does the acknowledgement.
 *
 * The bounds hold from the first answer on, however slow it was. They also hold after this machine has slept, which
 * stops its monotonic clock, and after its wall clock was set. They do not hold after the clocks of the nodes were
 * set ahead, which `wasBehind` finds out.
 */
export class NodesClock implements ClusterTime {
  readonly #clock: Clock;
  /** The most exact reading that no later one contradicts. */
  #best: Reading | undefined;
  /** The time that had passed in the cluster at the last answer, minus the monotonic time then. */
  #passedOffsetMs: number | undefined;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  get ownTime(): OwnTime {
    return { wallMs: this.#clock.nowMs(), monotonicMs: this.#clock.monotonicMs() };
  }

  now(): Now {
    const { wallMs, monotonicMs } = this.ownTime;
    const best = this.#best;
    if (best === undefined) return { wallMs, monotonicMs, dateMs: 0, isVague: false, nodesMs: 0 };
    const { asked, tripMs } = best;
    // The wall clock counts in whole milliseconds, so it may seem to be one ahead.
    const byWallMs = wallMs - asked.wallMs - 1;
    const dateMs = best.nodesMs + Math.max(monotonicMs - asked.monotonicMs, byWallMs);
    const isVague = tripMs > ERROR_MS_MAX || hasJumped(asked, wallMs, monotonicMs);
    return { wallMs, monotonicMs, dateMs, isVague, nodesMs: isVague ? 0 : dateMs };
  }

  get earliestMs(): number {
    if (this.#passedOffsetMs === undefined) return this.#clock.nowMs();
    return this.#passedOffsetMs + this.#clock.monotonicMs();
  }

  get latestMs(): number {
    return Math.floor(this.now().dateMs || this.#clock.nowMs());
  }

  /** The best guess of the time, in whole milliseconds. */
  get likeliestMs(): number {
    return this.latestMs - Math.floor((this.#best?.tripMs ?? 0) / 2);
  }

  /** Whether the date of `begun` was too early, if the nodes have reached `reachedMs`. Default: by the last reading. */
  wasBehind(begun: Now, reachedMs = this.now().dateMs - (this.#best?.tripMs ?? 0)): boolean {
    const { wallMs, monotonicMs } = this.ownTime;
    const sinceMs = Math.max(monotonicMs - begun.monotonicMs, wallMs - begun.wallMs);
    return reachedMs > begun.dateMs + sinceMs + BEHIND_MS;
  }

  /**
   * The monotonic time from which on a write with this date may be sent again. The nodes then take each earlier copy
   * for a late one. A date far in the future comes from a wrong clock. For it, the result is always a little ahead. So
   * the first message of a call, which asks once, is sent, and a second one never.
   */
  repeatableAtMs(dateMs: number): number {
    const monotonicMs = this.#clock.monotonicMs();
    if (this.#best === undefined) return monotonicMs;
    const { nodesMs, asked, tripMs } = this.#best;
    const dueMs = asked.monotonicMs + dateMs - nodesMs + Math.max(0, tripMs - EXACT_MS);
    return SECOND_WRITE_MS + (dueMs - monotonicMs > 2 * ERROR_MS_MAX ? monotonicMs : dueMs);
  }

  /**
   * Learns from a node that has just answered with its time. The question has left no sooner than `asked`. Returns
   * whether another question is likely to tell the time better.
   */
  learn(
    { wallMs, passedMs = wallMs }: Pick<GetTopologyResponse, "wallMs" | "passedMs">,
    asked: OwnTime,
  ): boolean {
    const { wallMs: ownMs, monotonicMs } = this.ownTime;
    const before = this.#best;
    const isOutdated = before !== undefined && hasJumped(before.asked, ownMs, monotonicMs);
    if (wallMs <= 0) {
      // The node has heard no other owner. Without a reading, it dates the writes itself.
      if (isOutdated) this.#best = undefined;
      this.#passedOffsetMs ??= -monotonicMs;
      return this.#best === undefined;
    }
    this.#passedOffsetMs = passedMs - monotonicMs;
    const reading = { nodesMs: wallMs, asked, tripMs: monotonicMs - asked.monotonicMs };
    if (before && !isOutdated && isBetter(before, reading)) return false;
    this.#best = reading;
    // Where every answer takes long, two of them take about as long.
    const isUsual = Math.abs(reading.tripMs - (before?.tripMs ?? 0)) < reading.tripMs / 3;
    return reading.tripMs > EXACT_MS && !isUsual;
  }

  /**
   * Learns from the answer to a write whose date was still ahead of `toldMs`, the time of its node. Returns how long
   * the date stays ahead. A node whose clock is behind the others does not make that longer than the reading's error.
   */
  learnFromWrite(dateMs: number, toldMs: number, sentMs: number): number {
    const nodesMs = Math.max(toldMs, this.now().dateMs - (this.#best?.tripMs ?? 0));
    const aheadMs = Math.floor(dateMs) - nodesMs;
    if (aheadMs <= 0) return 0;
    const { wallMs, monotonicMs } = this.ownTime;
    const tripMs = monotonicMs - sentMs;
    this.#best = { nodesMs, asked: { wallMs: wallMs - tripMs, monotonicMs: sentMs }, tripMs };
    return aheadMs;
  }
}

function hasJumped(since: OwnTime, wallMs: number, monotonicMs: number): boolean {
  return Math.abs(wallMs - since.wallMs - (monotonicMs - since.monotonicMs)) > JUMP_MS;
}

/** Whether the older reading is still more exact than the new one, and agrees with it. */
function isBetter(older: Reading, newer: Reading): boolean {
  const ageMs = newer.asked.monotonicMs - older.asked.monotonicMs;
  const aheadMs = newer.nodesMs - older.nodesMs - ageMs;
  const agrees = -older.tripMs - 1 <= aheadMs && aheadMs <= newer.tripMs + 1;
  const jumpedMs = Math.abs(newer.asked.wallMs - older.asked.wallMs - ageMs);
  return agrees && older.tripMs + jumpedMs + DRIFT * ageMs < newer.tripMs;
}
