import { type Clock, RecentPeak, type Timer, type Timers } from "@coterie/core";

export interface SlownessMonitorParts {
  readonly clock: Clock;
  readonly timers: Timers;
  /** This process or its disk stood still for this long. The node should doubt itself before it suspects others. */
  readonly onLag: (lagMs: number) => void;
  /** Gets a reason when the node becomes degraded, and undefined when it is well again. */
  readonly onChange: (reason: string | undefined) => void;
}

const SAMPLE_INTERVAL_MS = 250;
/** A stall counts for this time, up to twice as long. */
const WINDOW_MS = 2_500;
/**
 * From these values on, the node reports that it is degraded. With lower values, a busy machine would report it all the
 * time.
 */
const LOOP_DEGRADED_MS = 500;
const DISK_DEGRADED_MS = 1_000;
/** Every process has shorter stalls. */
const NOTABLE_MS = 100;
/** Within this time after a stall, the process has read what its sockets hold. */
const BACKLOG_MS = 250;

/**
 * Measures how slow this node is: how late its timers fire (a blocked or paused event loop) and how long commits take.
 * It follows one commit at a time. This costs little, and shows a hanging disk before it answers. A slow node doubts
 * itself rather than suspect others [Lifeguard §IV.A], and reports it.
 */
export class SlownessMonitor {
  readonly #parts: SlownessMonitorParts;
  readonly #loop = new RecentPeak(WINDOW_MS);
  readonly #disk = new RecentPeak(WINDOW_MS);
  #timer: Timer | undefined;
  #dueMs = Number.POSITIVE_INFINITY;
  #wokeMs = Number.NEGATIVE_INFINITY;
  #stoodMs = Number.NEGATIVE_INFINITY;
  #commitBeganMs: number | undefined;
  #degraded: string | undefined;
  #stopped = false;

  constructor(parts: SlownessMonitorParts) {
    this.#parts = parts;
  }

  start(): void {
    if (!this.#stopped) this.#sample();
  }

  stop(): void {
    this.#stopped = true;
    this.#dueMs = Number.POSITIVE_INFINITY;
    this.#timer?.cancel();
  }

  /** Why the node is slow at present, as a sentence. Undefined if it is not. */
  get trouble(): string | undefined {
    return this.#degraded;
  }

  /** The longest recent stall of the event loop or commit, in milliseconds. */
  get slownessMs(): number {
    const monotonicMs = this.#parts.clock.monotonicMs();
    return Math.max(this.#loop.at(monotonicMs), this.#diskMs(monotonicMs));
  }

  /** Whether this process has just stood still. What it reads now may have been sent long ago. */
  get hasJustWoken(): boolean {
    const monotonicMs = this.#parts.clock.monotonicMs();
    return monotonicMs - this.#dueMs > NOTABLE_MS || monotonicMs - this.#wokeMs < BACKLOG_MS;
  }

  /** For how long what this process reads now may have waited in its sockets. */
  backlogMs(monotonicMs: number): number {
    const stoodMs = monotonicMs - this.#wokeMs < BACKLOG_MS ? this.#stoodMs : 0;
    return Math.max(monotonicMs - this.#dueMs, stoodMs);
  }

  /** A write was handed to a shard. Only one is followed at a time. */
  commitBegan(monotonicMs: number): void {
    this.#commitBeganMs = monotonicMs;
  }

  commitEnded(monotonicMs: number): void {
    this.#disk.note(monotonicMs - this.#commitBeganMs!, monotonicMs);
    this.#commitBeganMs = undefined;
  }

  #diskMs(monotonicMs: number): number {
    const pendingMs = this.#commitBeganMs === undefined ? 0 : monotonicMs - this.#commitBeganMs;
    return Math.max(pendingMs, this.#disk.at(monotonicMs));
  }

  #sample(): void {
    const { clock, timers } = this.#parts;
    this.#dueMs = clock.monotonicMs() + SAMPLE_INTERVAL_MS;
    this.#timer = timers.after(SAMPLE_INTERVAL_MS, () => {
      const monotonicMs = clock.monotonicMs();
      this.#judge(Math.max(0, monotonicMs - this.#dueMs), monotonicMs);
      this.#sample();
    });
  }

  #judge(lagMs: number, monotonicMs: number): void {
    const { onLag, onChange } = this.#parts;
    this.#loop.note(lagMs, monotonicMs);
    // The commit may only have waited for this event loop. That says nothing about the disk.
    if (lagMs > NOTABLE_MS) {
      if (this.#commitBeganMs !== undefined) this.#commitBeganMs += lagMs;
      this.#wokeMs = monotonicMs;
      this.#stoodMs = lagMs;
      onLag(lagMs);
    }
    const loopMs = this.#loop.at(monotonicMs);
    const diskMs = this.#diskMs(monotonicMs);
    const was = this.#degraded;
    if (diskMs >= DISK_DEGRADED_MS) {
      onLag(SAMPLE_INTERVAL_MS);
      this.#degraded = `its disk takes ${Math.round(diskMs)} ms to commit`;
    } else if (loopMs >= LOOP_DEGRADED_MS) {
      this.#degraded = `its event loop was busy or stood still for ${Math.round(loopMs)} ms`;
    } else {
      this.#degraded = undefined;
    }
    if ((was === undefined) !== (this.#degraded === undefined)) onChange(this.#degraded);
  }
}
