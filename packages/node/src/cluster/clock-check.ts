import { CLOCK_DIFFERENCE_MS_MAX, type Clock, type NodeId } from "@coterie/core";

/** Older readings do not say whether this clock is wrong, because the peer's may have been put right since. */
const FRESH_MS = 60_000;
/**
 * Older readings do not count at all, because monotonic clocks drift apart: by less than `NOTABLE_MS` in this time, if
 * they differ by 100 ppm. Until then, a reading of a node that is away still helps to tell the time.
 */
const KEPT_MS = 24 * 3_600_000;
/** From this difference on, the node reports that its clock is wrong. */
const NOTABLE_MS = 10_000;

interface Heard {
  /** The peer's wall clock minus this node's monotonic clock. */
  readonly offsetMs: number;
  readonly atMs: number;
}

/**
 * Compares this node's wall clock with those of the other nodes. The readings are kept relative to the monotonic clock.
 * So a jump of the own wall clock shows at once, before any peer is heard again.
 */
export class ClockCheck {
  readonly #clock: Clock;
  readonly #onChange: (reason: string | undefined) => void;
  readonly #heard = new Map<NodeId, Heard>();
  /** The offsets of all readings lie between these two. */
  #lowestMs = Number.POSITIVE_INFINITY;
  #highestMs = Number.NEGATIVE_INFINITY;
  /** `trouble`, when a peer was last heard. */
  #known: string | undefined;

  /** `onChange` gets a reason when the clock is found wrong, and undefined when it is right again. */
  constructor(clock: Clock, onChange: (reason: string | undefined) => void) {
    this.#clock = clock;
    this.#onChange = onChange;
  }

  /** A peer's clock showed `wallMs` at some time between `sentMs` (monotonic) and now. */
  hear(peer: NodeId, wallMs: number, sentMs: number): void {
    // Older versions do not send their clock.
    if (wallMs === 0) return;
    const atMs = this.#clock.monotonicMs();
    this.#heard.set(peer, { offsetMs: wallMs - (sentMs + atMs) / 2, atMs });
    const offsets = [...this.#heard.values()].map(({ offsetMs }) => offsetMs);
    this.#lowestMs = Math.min(...offsets);
    this.#highestMs = Math.max(...offsets);
    const before = this.#known;
    const now = this.trouble;
    this.#known = now;
    if ((before === undefined) !== (now === undefined)) this.#onChange(now);
  }

  /** Why stamps of this node cannot be trusted, as a sentence. Undefined if they can. */
  get whyUntrusted(): string | undefined {
    const aheadMs = this.#aheadMs();
    return Math.abs(aheadMs) > CLOCK_DIFFERENCE_MS_MAX ? sentence(aheadMs) : undefined;
  }

  /** Why the clock should be looked at, as a sentence. Undefined if it is right. */
  get trouble(): string | undefined {
    const aheadMs = this.#aheadMs();
    return Math.abs(aheadMs) > NOTABLE_MS ? sentence(aheadMs) : undefined;
  }

  /**
   * The wall time by the clocks of most nodes. It decides what has expired where one node's clock would decide for all,
   * and what it deletes is gone. Of two medians, the earlier time counts. So a single wrong clock can let a value
   * expire late, but never early, also if only two clocks are known.
   *
   * For the same reason, a clock that is ahead is corrected by any difference. One that is behind is corrected only by
   * more than the drift of old readings.
   */
  get clusterMs(): number {
    const [, aheadMs] = this.#mediansMs(KEPT_MS);
    return this.#clock.nowMs() - (aheadMs > 0 || aheadMs < -NOTABLE_MS ? aheadMs : 0);
  }

  /** The earliest of `clusterMs` and the clocks of these nodes. An absent node's runs on from its last reading. */
  slowestMs(nodes: readonly NodeId[]): number {
    const { clusterMs } = this;
    const offsetsMs = nodes.flatMap((id) => this.#heard.get(id)?.offsetMs ?? []);
    return Math.min(clusterMs, this.#clock.monotonicMs() + Math.min(...offsetsMs));
  }

  /**
   * The earlier of two times: that on this node's clock, and that on most clocks if they disagree with it. Either may
   * be right, because all clocks may have jumped since the others were heard. A value has expired if it has by this
   * time.
   */
  get earliestMs(): number {
    const aheadMs = this.#aheadMs();
    return this.#clock.nowMs() - (aheadMs > NOTABLE_MS ? aheadMs : 0);
  }

  /** The later of the two times. A time to live counts from it, so that a wrong clock does not shorten it. */
  get latestMs(): number {
    const aheadMs = this.#aheadMs();
    return this.#clock.nowMs() - (aheadMs < -NOTABLE_MS ? aheadMs : 0);
  }

  /** Of the two times, that on most clocks. For what must be neither early nor late. */
  get likeliestMs(): number {
    const aheadMs = this.#aheadMs();
    return this.#clock.nowMs() - (Math.abs(aheadMs) > NOTABLE_MS ? aheadMs : 0);
  }

  /**
   * How far this clock is ahead of most clocks. Of two medians, the nearer one counts. Every request asks, so this is 0
   * without sorting if no clock differs notably.
   */
  #aheadMs(): number {
    const ownMs = this.#clock.nowMs() - this.#clock.monotonicMs();
    if (Math.max(ownMs - this.#lowestMs, this.#highestMs - ownMs) <= NOTABLE_MS) return 0;
    const [low, high] = this.#mediansMs(FRESH_MS);
    return Math.abs(low) < Math.abs(high) ? low : high;
  }

  /**
   * How far this clock is ahead of the median of all clocks, its own included: the lower and the upper median, which
   * are the same for an odd number of clocks. Readings count up to the age `withinMs`.
   */
  #mediansMs(withinMs: number): readonly [low: number, high: number] {
    const monotonicMs = this.#clock.monotonicMs();
    const ownMs = this.#clock.nowMs() - monotonicMs;
    const all = [0];
    for (const [peer, { offsetMs, atMs }] of this.#heard) {
      const ageMs = monotonicMs - atMs;
      if (ageMs > KEPT_MS) this.#heard.delete(peer);
      else if (ageMs <= withinMs) all.push(ownMs - offsetMs);
    }
    all.sort((a, b) => a - b);
    return [all[(all.length - 1) >> 1]!, all[all.length >> 1]!];
  }
}

function sentence(aheadMs: number): string {
  const way = aheadMs > 0 ? "ahead of" : "behind";
  return `its clock is ${Math.round(Math.abs(aheadMs) / 1_000)} s ${way} those of most nodes`;
}
