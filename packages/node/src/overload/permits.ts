import { TRAFFIC } from "@coterie/core/internal";
import { transferMs } from "@coterie/peer-session/internal";
import type { Origin } from "./fair-queue.ts";
import type { SlownessMonitor } from "./slowness-monitor.ts";

/** A request is prompt within `factor` times what its kind takes on an idle node, plus `ms`. */
const PROMPT = { factor: 2, ms: 40 };
/** Beside a quiet bucket, less time is allowed. That bucket waits behind whatever runs. */
const SHARED = { factor: 1.1, ms: 20 };
/** A node whose event loop lags by this much lacks CPU time. More requests would only delay each other. */
const LAG_MS = 100;
/** A request is far from running out of time if it has this many times as much as it takes. */
const PATIENCE = 5;
/** Each permit of a request that ends moves the limit by this much. So the limit can grow by half in a round trip. */
const GAIN = 0.5;
/** The time of a kind on an idle node follows a rise slowly, because other nodes may be keeping the replicas busy. */
const IDLE_WEIGHT = { rise: 1 / 64, fall: 1 / 8 };
/** A request needs about so many turns of the event loop. */
const TURNS = 4;
/** The weight of each permit of the latest request in an average time. */
const NEWEST = 1 / 16;
/** To pass over this many rows, or to carry this many bytes, costs about as much as one small request. */
const PERMIT = { rows: 32, bytes: 8 * 1024 };

/** The permits of a request that passes over these rows, tombstones too, and carries these bytes. */
export function permitsFor(rows: number, bytes: number): number {
  return 1 + Math.floor(rows / PERMIT.rows + bytes / PERMIT.bytes);
}

export type Slowness = Pick<SlownessMonitor, "slownessMs" | "backlogMs">;

/** The permits that one running request has taken. */
export interface Taken {
  readonly permits: number;
  readonly beganMs: number;
  readonly period: number;
  /** Whether so little was running that its time shows no load. */
  readonly wasIdle: boolean;
}

/** A request that was carried out. */
interface Ended {
  readonly kind: string;
  readonly bytes: number;
  readonly timeoutMs: number;
  readonly origin?: Origin | undefined;
}

/**
 * How much work a node runs at a time. Links and shards work in order of arrival, so whatever runs delays all that
 * comes later, and cannot be refused without doubt any more. Therefore the node runs only as much as keeps it busy.
 *
 * The limit grows while requests wait for it and most of them are prompt, and shrinks while most are not. Each kind of
 * request is compared with its own time on an idle node. So a slow disk or a long link raises the limit, and load does
 * not. Efficiency asks for a least limit, which gives way on a node so slow that requests would run out of time.
 * Pure. Times are monotonic.
 */
export class Permits {
  readonly #min: number;
  readonly #slowness: Slowness;
  #limit: number;
  /** The permits that were taken in this period, and in the one before. */
  #young = 0;
  #old = 0;
  #period = 0;
  #periodBeganMs = Number.NEGATIVE_INFINITY;
  /** What each kind of request takes on an idle node, and at present. */
  readonly #kinds = new Map<string, { idleMs: number; tookMs: number; endedMs: number }>();
  #tookMs = 0;

  constructor(min: number, slowness: Slowness) {
    this.#slowness = slowness;
    this.#min = min;
    this.#limit = min;
  }

  get limit(): number {
    return this.#limit;
  }

  /** The average time of recent requests, from their begin to their end. */
  get tookMs(): number {
    return this.#tookMs;
  }

  /** The same for one kind. It fades while none of that kind ends, or the kind could be refused for good. */
  tookMsOf(kind: string, monotonicMs: number): number {
    const ofKind = this.#kinds.get(kind);
    if (ofKind === undefined) return this.#tookMs;
    return ofKind.tookMs / Math.max(1, (monotonicMs - ofKind.endedMs) / TRAFFIC.gate.holdMs);
  }

  taken(monotonicMs: number): number {
    const ageMs = monotonicMs - this.#periodBeganMs;
    if (ageMs < TRAFFIC.gate.holdMs) return this.#old + this.#young;
    // On a slow node, an old request is still work.
    const periods = Math.floor(ageMs / (TRAFFIC.gate.holdMs + TURNS * this.#slowness.slownessMs));
    if (periods > 0) {
      this.#old = periods === 1 ? this.#young : 0;
      this.#young = 0;
      this.#period += Math.min(periods, 2);
      this.#periodBeganMs = monotonicMs;
    }
    return this.#old + this.#young;
  }

  /** A request takes at most half of the least limit. So two large ones run at a time, unless the node is slow. */
  capped(permits: number): number {
    return Math.min(permits, this.#min / 2);
  }

  /** A node whose event loop lags has turned slow before the end of any request can show it. */
  hasRoom(monotonicMs: number): boolean {
    const taken = this.taken(monotonicMs);
    if (taken < this.#min / 4) return true;
    return taken < this.#limit && this.#slowness.backlogMs < TRAFFIC.gate.slowMs;
  }

  isIdle(monotonicMs: number): boolean {
    return this.taken(monotonicMs) < Math.min(this.#min, this.#limit) / 2;
  }

  take(permits: number, beganMs: number): Taken {
    const wasIdle = this.isIdle(beganMs);
    this.#young += permits;
    return { permits, beganMs, period: this.#period, wasIdle };
  }

  giveBack({ permits, period }: Taken, monotonicMs: number): void {
    this.taken(monotonicMs);
    if (period === this.#period) this.#young -= permits;
    else if (period === this.#period - 1) this.#old -= permits;
  }

  /** Learns from a request that was carried out. `isWanted`: others are waiting for permits. */
  learn(
    { permits, beganMs, wasIdle }: Taken,
    { kind, bytes, timeoutMs, origin }: Ended,
    { isWanted, isShared }: { readonly isWanted: boolean; readonly isShared: boolean },
    monotonicMs: number,
  ): void {
    const tookMs = monotonicMs - beganMs;
    const heldMs = Math.min(tookMs, TRAFFIC.gate.holdMs);
    if (!this.#kinds.has(kind))
      this.#kinds.set(kind, { idleMs: 0, tookMs: heldMs, endedMs: monotonicMs });
    const ofKind = this.#kinds.get(kind)!;
    const newest = Math.min(1 / 2, NEWEST * permits);
    this.#tookMs += newest * (heldMs - this.#tookMs);
    const beforeMs = this.tookMsOf(kind, monotonicMs);
    ofKind.tookMs = beforeMs + newest * (heldMs - beforeMs);
    ofKind.endedMs = monotonicMs;
    if (wasIdle) ofKind.idleMs ||= heldMs;
    const { idleMs } = ofKind;
    const weight = tookMs > idleMs ? IDLE_WEIGHT.rise : IDLE_WEIGHT.fall;
    // The first requests of a burst find the node idle, and are then delayed by the rest.
    if (wasIdle && (tookMs < idleMs || this.isIdle(monotonicMs)))
      ofKind.idleMs += weight * (heldMs - idleMs);
    const { factor, ms } = isShared ? SHARED : PROMPT;
    const ownMs = tookMs - transferMs(bytes) / 8;
    // Without CPU time, even the few requests that count as idle have delayed each other.
    const lacksCpu = this.#slowness.backlogMs >= LAG_MS;
    const isPrompt = !lacksCpu && ownMs < factor * idleMs + ms;
    const slowdown = Math.max(1, ownMs / TRAFFIC.gate.slowMs);
    // The node may only be waiting for busy replicas. If it gave way at once, its keys would starve.
    // A client that knows no windows is never patient, because it hedges all slow calls.
    const isPatient = origin?.knowsWindow === true && timeoutMs > PATIENCE * ownMs;
    const givesWayAtOnce = slowdown > 1 && (lacksCpu || !isPatient);
    const least = this.#min / (givesWayAtOnce ? 4 : Math.min(4, slowdown));
    if (this.#limit < least || (isPrompt && isWanted)) this.#limit += GAIN * permits;
    else if (!isPrompt) this.#limit = Math.max(least, this.#limit - GAIN * permits);
  }
}
